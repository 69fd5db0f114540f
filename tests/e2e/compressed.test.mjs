// SPDX-License-Identifier: Apache-2.0
// Request bodies in gzip and zstd. The limits count the decoded bytes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { connect } from 'node:tls';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { Flood, MIB } from './lib/flood.mjs';
import { Tenant, chat, post } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const MAX_BODY = 8 * MIB;
const flood = await Flood.start({ after }, `max_body = ${MAX_BODY}\nmemory = ${128 * MIB}\n`);
const tenant = await Tenant.create(flood.cluster, 'acme', { deposit: '1000' });
const { api_key: key } = await tenant.key('k');

const SHORT = JSON.stringify(chat('tiny'));
const HARD_TO_COMPRESS = createHash('shake256', { outputLength: 300_000 }).digest('hex');
const head = (coding, more) => `POST /v1/chat/completions HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${key}\r\n`
    + `content-encoding: ${coding}\r\n${more}\r\n\r\n`;
const send = (coding, body, path, headers) => post(flood.url, key, body, { path, headers: { 'content-encoding': coding, ...headers } });
const isEmpty = async () => await flood.metric('memory_used_bytes') === await flood.metric('memory_rules_bytes');

/** Starts a call whose body does not end. */
function begin(coding, apiKey, path, headers) {
    const all = { authorization: `Bearer ${apiKey}`, 'content-encoding': coding, ...headers };
    return request(`${flood.url}${path}`, { method: 'POST', agent: false, headers: all }).on('error', () => {});
}

for (const [coding, compress] of Object.entries({ gzip: gzipSync, zstd: zstdCompressSync })) {
    test(`F83_a_body_in_${coding}_is_served_like_a_plain_one`, async () => {
        for (const body of [SHORT, JSON.stringify(chat('tiny', { text: HARD_TO_COMPRESS }))]) {
            const { usage } = JSON.parse((await post(flood.url, key, body)).body);
            const twoFrames = Buffer.concat([compress(body.slice(0, 20)), compress(body.slice(20))]);
            for (const packed of [compress(body), twoFrames]) {
                const answer = await send(coding, packed);
                assert.equal(answer.status, 200, answer.body.toString());
                assert.equal(JSON.parse(answer.body).usage.prompt_tokens, usage.prompt_tokens);
            }
        }
    });

    test(`F83_${coding}_in_chunks_of_one_byte_leaves_the_next_request_intact`, async () => {
        const packed = compress(SHORT.padEnd(MIB)).toString('latin1');
        const chunks = [...packed].map((byte) => `1\r\n${byte}\r\n`).join('');
        const socket = connect({ host: '127.0.0.1', port: Number(new URL(flood.url).port) });
        socket.write(`${head(coding, 'transfer-encoding: chunked')}${chunks}0\r\n\r\n`
            + `${head(coding, `connection: close\r\ncontent-length: ${packed.length}`)}${packed}`, 'latin1');
        const answers = await within('two answers', text(socket));
        assert.deepEqual(answers.match(/HTTP\/1\.1 \d+/g), ['HTTP/1.1 200', 'HTTP/1.1 200']);
    });

    test(`F83_${coding}_that_is_too_long_or_damaged_is_refused_with_its_cause`, async () => {
        const good = compress(SHORT);
        for (const [body, status, cause] of [
            [compress('[]'.padEnd(MAX_BODY)), 400, /must be a JSON object/],
            [compress('[]'.padEnd(MAX_BODY + 1)), 413, /after decompression: the limit is 8388608 bytes \(max_body\)/],
            [good.subarray(0, -1), 400, /ends too early/],
            [Buffer.concat([good, Buffer.from('more')]), 400, /not valid for its Content-Encoding/],
            [SHORT, 400, /not valid for its Content-Encoding/],
            ['', 400, /body is empty/],
        ]) {
            const answer = await send(coding, body);
            assert.match(answer.body.toString(), cause);
            assert.equal(answer.status, status);
        }
    });

    test(`F56_a_stranger_is_refused_before_a_byte_of_${coding}_is_read`, async () => {
        for (const path of ['/v1/chat/completions', '/v1/batches', '/v1/files']) {
            const call = begin(coding, key.replace(/.{8}$/, 'AAAAAAAA'), path, { 'content-length': 100 });
            call.flushHeaders();
            const [answer] = await within('a refusal', once(call, 'response'));
            assert.equal(answer.statusCode, 401);
            call.destroy();
        }
    });

    test(`F36_the_memory_budget_counts_what_${coding}_decodes`, async () => {
        const packed = compress(' '.repeat(MAX_BODY));
        const calls = Array.from({ length: 9 }, () => begin(coding, key, '/v1/chat/completions'));
        calls.forEach((call) => call.write(packed));
        const [answer] = await within('a refusal', Promise.any(calls.map((call) => once(call, 'response'))));
        assert.equal(answer.statusCode, 503);
        assert.match(await text(answer), /memory/);
        calls.forEach((call) => call.destroy());
        await until('the memory to be free', isEmpty);
    });

    test(`F83_a_batch_is_uploaded_and_created_in_${coding}`, async () => {
        const endpoint = '/v1/chat/completions';
        const lines = [HARD_TO_COMPRESS, 'word '.repeat(200_000), 'hi']
            .map((said, i) => JSON.stringify({ custom_id: `c${i}`, method: 'POST', url: endpoint, body: chat('tiny', { text: said }) }));
        const form = new FormData();
        form.append('purpose', 'batch');
        form.append('file', new Blob([lines.join('\n')]), 'in.jsonl');
        const upload = new Response(form);
        const file = await send(coding, compress(await upload.bytes()), '/v1/files', { 'content-type': upload.headers.get('content-type') });
        assert.equal(file.status, 200, file.body.toString());
        const order = { input_file_id: JSON.parse(file.body).id, endpoint, completion_window: '24h' };
        const batch = await send(coding, compress(JSON.stringify(order)), '/v1/batches');
        assert.equal(JSON.parse(batch.body).request_counts?.total, lines.length, batch.body.toString());
    });
}

test('F36_a_zstd_frame_cannot_ask_for_a_large_window', async () => {
    const [sixteenMib, oldFormat] = ['28b52ffd0070010000', '27b52ffd0088c00000'].map((hex) => Buffer.from(hex, 'hex'));
    assert.match((await send('zstd', sixteenMib)).body.toString(), /window .* the limit is 8 MiB/);
    assert.match((await send('zstd', oldFormat)).body.toString(), /not valid/);
});
