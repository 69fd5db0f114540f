// SPDX-License-Identifier: Apache-2.0
// F27: the edge and the provider read the same recording and the same form. FFmpeg stands for the
// provider's decoder. HOLDFAST_RECORDINGS is the number of changed files of each encoding, and
// HOLDFAST_SEED chooses the changes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { root } from './lib/place.mjs';
import { SECONDS, changed, decodedSeconds, disguised, encodeAll, encodeLoudAac, indexedFiles, packed, skipWithoutFfmpeg, tagHead } from './lib/recordings.mjs';
import { Tenant, nanos, post } from './lib/tenant.mjs';

const SECOND = 100_000; // nano-dollars, of whisper-1
const SEGMENTS = [{ start: 0, end: 1.5, text: ' Hold "fast"' }, { start: 1.5, end: 3661.04, text: ' to it.' }];

// Like Groq, this provider reports only in verbose_json. Like vLLM for some models, it may refuse that.
let got;
const provider = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    got = await new Response(await buffer(request), { headers: request.headers }).formData();
    const verbose = got.get('response_format') === 'verbose_json';
    const refuses = verbose && got.get('model') === 'brief-whisper';
    const more = verbose ? { task: 'transcribe', language: 'english', duration: Number(got.get('heard')), segments: SEGMENTS } : {};
    response.writeHead(refuses ? 400 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(
        refuses ? { message: 'This model does not support verbose_json.' } : { ...more, text: 'Hold "fast" to it.', x_groq: { id: 'a' } }));
}).listen(0, '127.0.0.1').unref();
await once(provider, 'listening');

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
appendFileSync(join(cluster.dir, 'edge-1.conf'), `
[provider listener]\nbase_url = http://127.0.0.1:${provider.address().port}
[route whisper-1]\nprovider = listener
[route brief-whisper]\nprovider = listener\nprice_model = whisper-1
`);
await cluster.startAll();
await cluster.ctl('price', 'import', '--built-in');
const acme = await Tenant.create(cluster, 'acme', { deposit: '10000' });
async function keyWith(budget) {
    const { key, api_key: secret } = await acme.key(`up-to-${budget}`);
    await acme.budget('key', key, budget);
    return secret;
}
const [rich, cent, poor] = [await keyWith('10000'), await keyWith('0.01'), await keyWith('0.00005')];

async function send(key, bytes, fields = {}, api = 'translations') {
    const form = new FormData();
    Object.entries({ model: 'whisper-1', file: new Blob([bytes], { type: 'multipart/mixed; boundary=a' }), ...fields }).forEach((field) => form.append(...field));
    const request = new Response(form);
    const { status, headers, body } = await post(cluster.edgeUrl(1), key, Buffer.from(await request.arrayBuffer()),
        { path: `/v1/audio/${api}`, headers: { 'content-type': request.headers.get('content-type') } });
    return { status, said: body.toString(), seconds: nanos(headers['x-holdfast-request-cost'] ?? '0') / SECOND };
}

/** Returns the seconds that a call would hold, by the refusal of a budget. Infinity: it has no bound. */
async function heldSeconds(bytes) {
    const { error } = JSON.parse((await send(poor, bytes)).said);
    return error.code === 'unbounded_request' ? Infinity : (error.needed_nanos ?? assert.fail(error.message)) / SECOND;
}

// A silent frame of MP3 at 8 kbit/s has 72 bytes and lasts 72 ms.
const mp3 = (seconds) => Buffer.alloc(Math.round(seconds / 0.072) * 72, Buffer.from('ffe318c0'.padEnd(144, '0'), 'hex'));
const hidden = Buffer.concat([tagHead(mp3(3599).length, 255), mp3(3600)]);
const picture = createHash('shake256', { outputLength: 300_000 }).digest();
const song = Buffer.concat([tagHead(picture.length), picture, mp3(59.9)]);

test('F27_an_hour_behind_a_false_tag_is_held_and_charged', async () => {
    for (const api of ['transcriptions', 'translations']) {
        assert.equal((await send(cent, hidden, {}, api)).status, 402);
        assert.equal((await send(rich, hidden, { heard: 3600 }, api)).seconds, 3600);
        assert.equal((await send(rich, hidden, { model: 'brief-whisper' }, api)).seconds, 3600, 'The frames count without a report.');
    }
});

test('F27_a_picture_is_held_for_but_not_charged', async () => {
    assert.deepEqual([await heldSeconds(mp3(59.9)), await heldSeconds(song)], [60, 362]);
    assert.equal((await send(cent, mp3(59.9), { heard: 59.9 })).seconds, 60);
    assert.equal((await send(rich, song, { heard: 58.2 })).seconds, 59);
    assert.equal((await send(rich, song, { model: 'brief-whisper' })).seconds, 60);
    for (const fields of [{ stream: 'True' }, { response_format: 'JSON' }, { 'include[]': 'logprobs' }]) {
        assert.equal((await send(rich, song, fields)).seconds, 362, 'A client that prevents the report pays the hold.');
    }
});

test('F27_the_refusal_of_another_codec_names_those_that_are_served', async () => {
    const { said } = await send(rich, readFileSync(join(root, 'tests/samples/audio/alac.m4a')));
    assert.match(said, /M4A with AAC.*without video/);
});

test('F27_the_client_gets_its_format_from_the_report', async () => {
    const formats = {
        json: '{"text":"Hold \\"fast\\" to it.","x_groq":{"id":"a"}}',
        text: 'Hold "fast" to it.\n',
        srt: '1\n00:00:00,000 --> 00:00:01,500\nHold "fast"\n\n2\n00:00:01,500 --> 01:01:01,040\nto it.\n\n',
        vtt: 'WEBVTT\n\n00:00:00.000 --> 00:00:01.500\nHold "fast"\n\n00:00:01.500 --> 01:01:01.040\nto it.\n\n',
    };
    for (const api of ['transcriptions', 'translations']) {
        for (const [format, said] of Object.entries(formats)) {
            assert.deepEqual(await send(rich, song, { response_format: format, heard: 7, stream: 'false' }, api), { status: 200, said, seconds: 7 });
        }
    }
    assert.equal((await send(rich, song, { model: 'brief-whisper', response_format: 'text' })).said, formats.text);
});

test('F27_a_field_that_decides_the_cost_has_one_spelling', async () => {
    const names = ['model[]', 'model[0]', 'Model[]', '[model]', 'model]', 'model.a', 'file[]', 'FILE', 'stream[]', 'response_format[]',
        'response.format', 'service_tier[]', 'Service_Tier', 'user[]', 'file_id[]'];
    for (const name of names) {
        assert.match((await send(rich, mp3(1), { [name]: 'x' })).said, /"duplicate_key"/, name);
    }
    for (const name of ['url[]', 'provider[only][]', 'models[0]']) {
        assert.match((await send(rich, mp3(1), { [name]: 'x' })).said, /"unbounded_request"/, name);
    }
    const usual = { 'timestamp_granularities[]': 'word', 'include[]': 'logprobs', 'chunking_strategy[type]': 'server_vad', 'languages[]': 'en',
        'known_speaker_names[]': 'a', 'known_speaker_references[]': 'data:audio/wav;base64,AAAA', stream_include_usage: 'true', model_id: 'a' };
    await send(rich, mp3(1), { ...usual, model: new File(['whisper-1'], 'model') }, 'transcriptions');
    assert.deepEqual(Object.fromEntries([...got].slice(0, -1)), { model: 'whisper-1', ...usual });
    assert.equal(got.get('file').type, 'audio/mpeg');
    const { body } = await post(cluster.edgeUrl(1), rich, { model: 'gpt-4o-mini', 'model\0': 'gpt-4o', messages: [{}] });
    assert.match(body.toString(), /"duplicate_key"/);
});

test('F64_a_chat_holds_the_window_for_sound_that_only_looks_dense', async () => {
    const wav = () => readFileSync(join(root, 'tests/samples/audio/silence.wav'));
    const aac = Buffer.alloc(1100, 'fff16c40017ffc01182007', 'hex');
    const slow = wav().fill(0, 24, 28).fill(1, 24, 25).fill(6, 20, 21).fill(0xff, 34, 36); // A-law, one sample of 65,535 bits a second
    const flac = readFileSync(join(root, 'tests/samples/audio/silence.flac'));
    const files = [[wav(), false], [mp3(3), false], [slow, true], [Buffer.concat([wav().subarray(0, 44), aac]), true],
        [Buffer.concat([tagHead(0, 4, 0x10), mp3(1).subarray(0, 10), flac]), true]];
    for (const [bytes, fills] of files) {
        const content = [{ type: 'input_audio', input_audio: { format: 'wav', data: bytes.toString('base64') } }];
        const { body } = await post(cluster.edgeUrl(1), poor, { model: 'gpt-4o-mini', messages: [{ role: 'user', content }] });
        assert.equal(/window/.test(body), fills, body.toString());
    }
});

test('F27_each_frame_of_ordinary_aac_counts_once', { skip: skipWithoutFfmpeg }, async () => {
    for (const [i, bytes] of (await encodeLoudAac(cluster.dir)).entries()) {
        assert.equal((await send(rich, bytes, { model: 'brief-whisper' })).seconds, 3, `file ${i}`);
    }
});

test('F27_the_hold_and_the_estimate_are_never_below_what_ffmpeg_decodes', { skip: skipWithoutFfmpeg }, async (t) => {
    let state = Number(process.env.HOLDFAST_SEED ?? 1);
    const draw = (below) => {
        state = (Math.imul(state, 1103515245) + 12345) >>> 0;
        return (state >>> 8) % below;
    };
    const all = Object.entries(await encodeAll(cluster.dir));
    const honest = all.filter(([name]) => !name.startsWith('bare'));
    for (const [name, bytes] of honest) {
        assert.ok(await heldSeconds(bytes) <= SECONDS + 2, name);
    }
    const indexes = indexedFiles(Object.fromEntries(all)['indexed.m4a']);
    for (const [name, bytes] of Object.entries(indexes.hiding)) {
        assert.equal(await heldSeconds(bytes), Infinity, name);
    }
    const wavHead = readFileSync(join(root, 'tests/samples/audio/silence.wav')).subarray(0, 44).fill(0xff, 40);
    wavHead.set([1, 0, 2, 0, 0x44, 0xac, 0, 0, 0x10, 0xb1, 2, 0, 4, 0, 16, 0], 20); // 16 bits, stereo, 44,100 a second
    function* files() {
        yield* honest;
        yield* Object.entries(packed(Object.fromEntries(all)['one-frame.flac']));
        yield* Object.entries(indexes.inOrder);
        yield* Object.entries(disguised(Object.fromEntries(all), mp3(3 * SECONDS)));
        const fragments = Buffer.from(Object.fromEntries(all)['fragments.m4a']);
        const size = fragments.indexOf('stsc') - 4;
        yield ['large-box.m4a', fragments.fill(0xff, size, size + 1)];
        for (const [name, bytes] of all.filter(([one]) => /bare|mp3/.test(one))) {
            yield [`${name}.wav`, Buffer.concat([wavHead, bytes])];
            yield [`${name}.mp3`, Buffer.concat([tagHead(bytes.length, 255), bytes, mp3(0.2)])];
        }
        for (let i = 0; i < Number(process.env.HOLDFAST_RECORDINGS ?? 6); i++) {
            yield* honest.map(([name, bytes]) => [`${i}.${name}`, changed(bytes, draw)]);
        }
    }
    const [waiting, short, counts] = [files(), [], { files: 0, refused: 0, decoded: 0 }];
    await Promise.all([0, 1].map(async () => {
        for (const [name, bytes] of waiting) {
            const held = await heldSeconds(bytes);
            const decoded = held === Infinity ? 0 : await decodedSeconds(join(cluster.dir, `try.${name}`), bytes, held + 9);
            counts.files++;
            counts.refused += held === Infinity;
            counts.decoded += decoded > 0;
            const charged = decoded === 0 ? 0 : (await send(rich, bytes, { model: 'brief-whisper' })).seconds;
            if (decoded > Math.min(held, charged)) {
                short.push(`${name}: held ${held} s, charged ${charged} s, decoded ${decoded} s`);
            }
        }
    }));
    t.diagnostic(JSON.stringify(counts));
    assert.deepEqual(short, []);
    assert.ok(counts.decoded > counts.files / 3);
});
