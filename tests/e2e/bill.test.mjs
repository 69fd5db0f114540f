// SPDX-License-Identifier: Apache-2.0
// F91: each day, the books are compared with the providers' bills. The tests share one installation and
// its calendar, and run in order. tests/unit/test_findings.c judges many drawn months.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, statSync, utimesSync } from 'node:fs';
import test, { after } from 'node:test';
import { gzipSync } from 'node:zlib';
import Anthropic from '@anthropic-ai/sdk';
import OpenAI, { toFile } from 'openai';
import { ADMIN_KEY, Billed, INPUT, KEYS, MODELS, OUTPUT, listen } from './lib/bill.mjs';
import { DAY_MS } from './lib/exports.mjs';
import { reload } from './lib/reload.mjs';
import { chat } from './lib/tenant.mjs';
import { onTerminal } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const rig = await Billed.start({ after });
const m = rig.machine;
const screen = async (args, dialogue) => (await onTerminal('holdfastctl', [...args, '--config', m.dir], { env: m.env, dialogue })).shown;
const causesOf = ({ open }) => open.map(({ cause, subject }) => `${cause} ${subject}`.trim()).sort();
const setPrice = (model, input, output) => rig.control(`account/price?model=${model}&in=${input * INPUT}&out=${output * OUTPUT}`);
const usualCalls = () => Promise.all(MODELS.map((model) => rig.call(model)));

/** Runs `act` and the usual calls tomorrow, and returns the reports of the first day on which that day is judged. */
async function judge(act = () => {}) {
    await rig.moveTo(1);
    await act();
    await rig.clock.pass(10_000); // The edge loads new prices and providers.
    await usualCalls();
    await rig.moveTo(2);
    return rig.fetch();
}

/** Each open finding gets its line and its alert, and is then accepted. */
async function settle({ open }) {
    const ids = open.map(({ id }) => id).sort();
    const { bill, lines } = await rig.status();
    assert.deepEqual([bill, lines.map(({ subject }) => subject)], ['differs', ids]);
    assert.doesNotMatch(JSON.stringify(lines), /\$|key_\d|gpt|claude/);
    await rig.alerted(ids);
    assert.deepEqual((await rig.fetch(...ids.flatMap((id) => ['--accept', id]))).open, []);
    assert.deepEqual(await rig.status(), { bill: 'tolerated', through: rig.today(-2), lines: [] });
}

async function submitBatches() {
    const client = { apiKey: m.key, maxRetries: 0 };
    const openai = new OpenAI({ ...client, baseURL: m.stands.base_url });
    const line = { custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body: chat('gpt-a') };
    const file = await openai.files.create({ purpose: 'batch', file: await toFile(Buffer.from(`${JSON.stringify(line)}\n`), 'lines.jsonl') });
    await openai.batches.create({ input_file_id: file.id, endpoint: line.url, completion_window: '24h' });
    await new Anthropic({ ...client, baseURL: m.stands.url }).messages.batches.create({ requests: [{ custom_id: 'a', params: chat('claude-c') }] });
}

async function endBatches() {
    await rig.control('batches/end');
    await until('the batches to be settled', async () => {
        await rig.clock.pass(30_000, { stepMs: 30_000 });
        return (await m.ctl('status')).open_holds === 0;
    });
}

test('F91 nothing is fetched before --connect, which stores only a key that works', async () => {
    await rig.call('gpt-a');
    await rig.call('claude-c');
    await rig.callAround(KEYS.openai, 'gpt-a'); // The key was in use before Holdfast had it.
    assert.equal((await rig.ctl('daily')).status, 0);
    assert.match((await rig.ctl('reconcile', '--fetch')).stderr, /no account is connected/);
    for (const [args, cause] of [[['--base-url', 'http://192.0.2.1'], /expected https/], [['--ours', KEYS.openai], /not a secret key/], [['--apply'], /--connect takes no --apply/]]) {
        const { status, stderr } = await rig.ctl('reconcile', '--connect', 'openai', '--key-file', rig.keyFile, ...args,
            ...args.includes('--base-url') ? [] : ['--base-url', rig.relay]);
        assert.deepEqual([status, cause.test(stderr)], [2, true], stderr);
    }
    await m.shell('mkdir of-init && touch of-init/node-1.conf');
    for (const folder of ['of-init', 'of-compose']) {
        const { stderr } = await rig.connect('openai', '--dir', `${m.home}/${folder}`);
        assert.match(stderr, /has no node that 'holdfastctl setup' has installed.*compare exported files/);
    }
    assert.deepEqual([rig.requests.length, (await rig.status()).bill], [0, 'off']);
    const ofCalls = await rig.ctl('reconcile', '--connect', 'openai', '--key-file', m.file('keys/openai'), '--base-url', rig.relay, '--ours', 'key_1');
    assert.match(ofCalls.stderr, /needs an admin key/);
    assert.match((await rig.connect('anthropic')).stderr, /apikey_2 {2}sk-\.\.\.fast {2}Key 2\n.*give --ours ID/);
    assert.ok(!existsSync(m.file('openai-reporting.key')) && !existsSync(m.file('anthropic-reporting.key')));

    const shown = await screen(['reconcile', '--connect', 'openai', '--base-url', `${rig.relay}/v1`],
        [['admin key', `${ADMIN_KEY}\n`], ['numbers of the keys', '7\n'], ['numbers of the keys', '1\n']]);
    rig.printed += shown;
    assert.match(shown, /expected numbers of the list[^]*is connected[^]*No day can be compared yet/);
    assert.equal((await rig.connect('anthropic', '--ours', 'apikey_2')).status, 0);
    assert.deepEqual(await rig.status(), { bill: 'waiting', through: null, lines: [] });
});

test('F91 a small installation is told of a difference below the threshold', async () => {
    await rig.moveTo(1);
    await rig.control('account/item?name=storage&nanos=400000000&key=1');
    await rig.moveTo(1);
    assert.equal((await rig.fetch()).openai.bill, 'waiting');
    await rig.moveTo(1);
    const { openai, anthropic } = await rig.fetch();
    assert.deepEqual([openai.bill, anthropic.bill, openai.findings.map(({ status }) => status)], ['tolerated', 'agrees', ['small']]);
    assert.match(await screen(['status']), /only small or accepted differences up to/);
    await rig.control('account/item?name=storage&nanos=-400000000&key=1&days_ago=2');
    assert.equal((await rig.fetch()).openai.bill, 'agrees');
});

test('F91 thirty days with broken streams, and calls and batches across midnight, give no finding', async () => {
    await rig.control('batches/wait');
    for (let day = 0; day < 30; day++) {
        await Promise.all([usualCalls(), rig.call(MODELS[day % 3], { stream: true, metadata: { mock_cut_after: String(3 + day % 9) } }),
            rig.call(MODELS[(day + 1) % 3], { metadata: { mock_cached_tokens: '60' } })]);
        if (day % 10 === 3) {
            await submitBatches();
        }
        if (day % 10 === 7) {
            await rig.moveTo(0, 23.998);
            const received = async () => (await (await fetch(`${rig.mock}/mock/stats`)).json()).in_flight > 0;
            const crossing = rig.call('gpt-b', { metadata: { mock_latency_ms: '20000' } });
            await until('the call to reach the provider', received);
            await rig.clock.pass(25_000);
            await crossing;
            await rig.moveTo(0);
        } else {
            await rig.moveTo(1, day % 10 === 3 ? 6 : 10);
        }
        if (day % 10 === 3) {
            await endBatches();
        }
    }
    await rig.moveTo(1);
    const books = async () => [await m.ctl('org', 'show'), await m.ctl('price', 'versions'), await m.ctl('budget', 'list')];
    const before = await books();
    const { status, stdout } = await rig.ctl('daily', '--if-due');
    assert.equal(status, 0);
    assert.match(stdout, /^openai: The books agree with the bill[^]*^anthropic: The books agree with the bill/m);
    assert.deepEqual(await books(), before);
    const requests = rig.requests.length;
    assert.deepEqual([(await rig.ctl('daily', '--if-due')).stdout, rig.requests.length], ['', requests]);
    assert.deepEqual(await rig.status(), { bill: 'agrees', through: rig.today(-2), lines: [] });
    assert.match(await screen(['status']), new RegExp(`agrees up to ${rig.today(-2)}`));
    assert.deepEqual(rig.alerts, []);
});

test('F91 the official SDKs read the same bill from the mock', async () => {
    const { openai: ofOpenai, anthropic: ofAnthropic } = await rig.fetch();
    const [since, end] = [Date.parse(ofOpenai.days[0].day), Date.parse(rig.today(-1))];
    assert.equal(end - since, 30 * DAY_MS);
    const { usage, projects } = new OpenAI({ apiKey: 'none', adminAPIKey: ADMIN_KEY, baseURL: `${rig.mock}/v1` }).admin.organization;
    const results = async (route, more) => {
        const page = await usage[route]({ start_time: since / 1000, end_time: end / 1000, ...more });
        return [...page.data.flatMap((bucket) => bucket.results), ...page.has_more ? await results(route, { ...more, page: page.next_page }) : []];
    };
    const sum = (rows, of) => rows.reduce((all, row) => all + Number(of(row)), 0);
    const costs = await results('costs', { group_by: ['line_item'] });
    assert.equal(sum(costs, (row) => row.amount.value).toFixed(2), Number(ofOpenai.billed).toFixed(2));
    assert.equal(costs[0].api_key_id, null);
    const output = sum(await results('completions', { api_key_ids: ['key_1'], group_by: ['model', 'batch'] }), (row) => row.output_tokens / (row.batch ? 2 : 1));
    assert.equal(output * OUTPUT / 1e9, sum(costs.filter((row) => row.line_item.endsWith('output_tokens')), (row) => row.amount.value));
    assert.deepEqual((await Array.fromAsync(projects.apiKeys.list('proj_1'))).map(({ id }) => id), ['key_1', 'key_2']);
    await assert.rejects(results('completions', { limit: 32 }), { status: 400 });

    const client = new Anthropic({ apiKey: ADMIN_KEY, baseURL: rig.mock });
    const rows = (route, more) => Array.fromAsync(client.beta.organization.analytics[route]
        .list({ starting_at: new Date(since).toISOString(), ending_at: new Date(end).toISOString(), time_bucket_width: '1d', ...more }));
    assert.equal((sum(await rows('cost', { group_by: ['token_type'] }), (row) => row.cost.amount) / 100).toFixed(2), Number(ofAnthropic.billed).toFixed(2));
    assert.equal(sum(await rows('usage'), (row) => row.usage.requests), 30 + 10 + 10 + 3);
    assert.equal((await Array.fromAsync(client.organization.apiKeys.list())).length, 2);
    await assert.rejects(rows('usage', { group_by: ['api_key_id', 'model', 'service_tier', 'context_window', 'inference_geo', 'speed'] }), /at most 5/);
    await assert.rejects(rows('cost', { starting_at: new Date(since - 2 * DAY_MS).toISOString() }), /31 days/);
});

test('F91 a bad reply is an error, and leaves the last outcome', async (t) => {
    const elsewhere = [];
    const other = await listen(t, (request, response) => response.end(String(elsewhere.push(request))));
    const send = (response, status, body, headers) => response.writeHead(status, headers).end(typeof body === 'object' && !Buffer.isBuffer(body) ? JSON.stringify(body) : body);
    const bomb = gzipSync(Buffer.alloc(65 << 20, ' '), { level: 1 });
    const cases = [
        [/status 500: down\?\[2J/, (request, response) => request.url.includes('page=') && send(response, 500, { error: { message: 'down\x1b[2J' } })],
        [/repeats the cursor/, async (request, response, page) => send(response, 200, { ...await page(), has_more: true, next_page: 'page/+=1' })],
        [/no usable 'next_page'/, async (request, response, page) => send(response, 200, { ...await page(), has_more: true, next_page: null })],
        [/429/, (request, response) => send(response, 429, '')],
        [/is empty/, (request, response) => send(response, 200, '')],
        [/lacks the day.*is empty, although Holdfast has made calls/, (request, response) => send(response, 200, { data: [], has_more: false })],
        [/larger than 64 MiB/, (request, response) => send(response, 200, bomb, { 'content-encoding': 'gzip' })],
        [/redirects/, (request, response) => send(response, 307, '', { location: other })],
        [/status 400\b/, (request, response) => send(response, 400, { error: { message: `bad key ${ADMIN_KEY}` } })],
    ];
    const before = await rig.status();
    await rig.moveTo(1);
    for (const [cause, meddle] of cases) {
        rig.meddle = meddle;
        const { status, stdout, stderr } = await rig.ctl('reconcile', '--fetch');
        assert.deepEqual([status, stdout], [3, ''], stderr);
        assert.match(stderr, new RegExp(`openai: .*${cause.source}`));
        assert.match(stderr, /anthropic: /);
    }
    assert.deepEqual([await rig.status(), elsewhere], [before, []]);

    await m.ctl('backup', '--daily', 'on');
    const daily = await rig.ctl('daily', '--json');
    assert.deepEqual([daily.status, daily.json.state], [1, 'ok']);
    await rig.moveTo(2, 12);
    assert.match((await rig.status()).lines[0].text, /no try has succeeded since/);
    rig.meddle = null;
    await m.shell('mv holdfast/data/backups holdfast/kept && touch holdfast/data/backups');
    assert.match((await rig.ctl('daily')).stdout, /backup of node 1: failed[^]*The books agree/);
    await m.ctl('backup', '--daily', 'off');

    rig.meddle = (request, response) => request.url.includes('/organizations/') && send(response, 401, '');
    assert.match((await rig.ctl('reconcile', '--fetch')).stdout, /^openai: The books agree/);
    const { bill, lines } = await rig.status();
    assert.deepEqual([bill, lines.map(({ text }) => text)], ['failing', ['The bill of anthropic cannot be read: the provider refuses the reporting key.']]);
    rig.meddle = null;
    await rig.fetch();
    assert.equal((await rig.status()).bill, 'agrees');
});

test('F91 late data are waited for, and a revised day changes its finding', async () => {
    await rig.control('account/lag?hours=50');
    await rig.moveTo(1);
    await rig.call('claude-c');
    await rig.moveTo(2);
    const late = await rig.fetch();
    assert.deepEqual([late.open, late.anthropic.bill_agrees_through], [[], rig.today(-3)]);
    await rig.control('account/lag?hours=6');
    await rig.control('account/item?name=%1B%5D0;storage&nanos=7000000000&key=1&days_ago=2');
    await rig.control('account/item?name=session_usage&nanos=9000000000&anthropic=1&days_ago=2');
    const { open } = await rig.fetch();
    assert.deepEqual(open.map(({ cause, text }) => `${cause} ${text.split(': ')[1]}`), ['unexplained \'?]0;storage\' $7.00.', 'unexplained \'(no key)\' $9.00.']);
    assert.equal((await rig.status()).through, rig.today(-3));
    await rig.control('account/item?name=%1B%5D0;storage&nanos=-7000000000&key=1&days_ago=2');
    await rig.control('account/item?name=session_usage&nanos=-4000000000&anthropic=1&days_ago=2');
    const revised = await rig.fetch();
    assert.deepEqual(revised.open.map(({ id, difference }) => [id, difference]), [[open[1].id, '5.00']]);
    await settle(revised);
});

test('F91 another key is named, and can be expected', async () => {
    const found = await judge(() => rig.callAround('sk-of-a-script', 'gpt-a'));
    assert.deepEqual([causesOf(found), found.open[0].difference], [['other_key key_3'], '40.00']);
    assert.match(found.open[0].text, /If a provider of Holdfast has it, connect again with --ours/);
    await rig.alerted([found.open[0].id]);
    await m.shell(found.open[0].command);
    const later = await judge(() => rig.callAround('sk-of-a-script', 'gpt-a'));
    assert.deepEqual([later.open, later.openai.other_keys], [[], '80.00']);
    assert.match((await rig.ctl('reconcile', '--accept', 'openai-000000')).stderr, /no such open finding/);
});

test('F91 our key elsewhere is to be rotated', async () => {
    const found = await judge(() => rig.callAround(KEYS.anthropic, 'claude-c'));
    assert.deepEqual([causesOf(found), found.open[0].difference], [['elsewhere'], '40.00']);
    await settle(found);
    assert.match(rig.alerts.findLast(({ name }) => name === found.open[0].id).advice, /Rotate the key/);
});

test('F91 a wrong price comes with the command that corrects it', async () => {
    const found = await judge(() => setPrice('gpt-b', 1, 2));
    assert.deepEqual(causesOf(found), ['price gpt-b']);
    assert.match(found.open[0].text, /A million tokens of output cost \$500000(\.00)?, and our price is \$250000/);
    await m.shell(found.open[0].command);
    const later = await judge();
    assert.deepEqual(later.open.map(({ id, last_day: day, command }) => [id, day, command]), [[found.open[0].id, found.open[0].last_day, undefined]]);
    await settle(later);
});

test('F91 errors that cancel each other are both reported', async () => {
    const found = await judge(async () => {
        await setPrice('gpt-a', 3, 1);
        await setPrice('gpt-b', 1, 1.5);
    });
    assert.deepEqual(found.open.map(({ subject, difference }) => [subject, difference]).sort(), [['gpt-a', '2.00'], ['gpt-b', '-2.00']]);
    await Promise.all([setPrice('gpt-a', 1, 1), setPrice('gpt-b', 1, 2)]);
    await settle(found);
});

test('F91 a discount on everything is one finding, and price_factor ends it', async () => {
    await m.ctl('provider', 'adopt');
    await reload(rig.programs[1]); // A keeper or systemd would do this.
    const found = await judge(async () => {
        await Promise.all([setPrice('gpt-a', 0.8, 0.8), setPrice('gpt-b', 0.8, 1.6), setPrice('claude-c', 0.8, 0.8)]);
        await usualCalls();
    });
    assert.deepEqual(causesOf(found), ['factor', 'factor']);
    for (const { text, command } of found.open) {
        assert.match(text, /price_factor = 0\.8,/);
        await m.shell(command);
    }
    const again = await rig.fetch(); // The ratio must not be applied to the corrected factor.
    assert.deepEqual(again.open.map(({ command }) => command), [undefined, undefined]);
    assert.match(again.open[0].text, new RegExp(`only days from ${rig.today(1)} on count`));
    await settle(found);
    const later = await judge(() => setPrice('claude-c', 1.6, 0.8).then(usualCalls));
    assert.deepEqual(causesOf(later), ['price claude-c']);
    assert.match(later.open[0].command, /price set claude-c --input 20000(\.00)? --cache-write 25000(\.00)? /);
    await m.shell(later.open[0].command);
    await settle(later);
});

test('F91 a key that has what ours lacks is asked about', async () => {
    const found = await judge(() => m.shell('holdfastctl provider set openai --key-file - --config holdfast <<< sk-rotated-at-openai'));
    assert.deepEqual(causesOf(found), ['rotated key_4']);
    await rig.alerted([found.open[0].id]);
    await m.shell(found.open[0].command);
    assert.deepEqual((await rig.fetch()).open, []);
});

test('F94 one setting leaves out all other keys, and a second discount multiplies the factor', async () => {
    const found = await judge(async () => {
        await Promise.all(['sk-of-ada', 'sk-of-bob'].map((key) => rig.callAround(key, 'gpt-a')));
        await Promise.all([setPrice('gpt-a', 0.4, 0.4), setPrice('gpt-b', 0.4, 0.8)]);
    });
    assert.deepEqual(causesOf(found), ['factor', 'other_key key_5', 'other_key key_6']);
    const left = await rig.fetch('--expect', 'other-keys');
    assert.deepEqual(left.open.map(({ command }) => /price_factor=\S+/.exec(command)[0]), ['price_factor=0.4']);
    const { models, charged, billed } = left.openai;
    const sum = (field) => models.reduce((all, row) => all + row[`${field}_nanos`], 0) / 1e9;
    assert.deepEqual([models.map(({ model }) => model).sort(), sum('charged'), sum('billed')], [['gpt-a', 'gpt-b'], Number(charged), Number(billed)]);
    assert.match((await rig.ctl('reconcile', '--fetch')).stdout, /^ {2}gpt-b: charged \$[\d.]+, billed \$[\d.]+$/m);
    const edited = new Date(rig.clock.now()); // An edit may have removed a route's factor.
    utimesSync(m.file('edge.conf'), edited, edited);
    assert.deepEqual((await rig.fetch()).open.map(({ command }) => command), [undefined]);
    await Promise.all([setPrice('gpt-a', 0.8, 0.8), setPrice('gpt-b', 0.8, 1.6)]);
    await rig.fetch('--accept', left.open[0].id);
});

test('F91 without single calls, sums are compared, and a finding keeps its id', async () => {
    const found = await judge(() => rig.callAround('sk-rotated-at-openai', 'gpt-a'));
    assert.deepEqual(causesOf(found), ['elsewhere']);
    await Promise.all(rig.programs.map((each) => each.end()));
    rig.printed += rig.programs.flatMap(({ lines }) => lines).join('\n');
    appendFileSync(m.file('node.conf'), '[report]\ncalls_mb = 0\n');
    await rig.startPrograms();
    await judge();
    await until('the calls to be pruned', async () => /USAGE_INCOMPLETE/i.test((await rig.ctl('facts')).stderr));
    const pruned = await rig.fetch();
    assert.deepEqual(pruned.open.map(({ id }) => id), [found.open[0].id]);
    assert.match(pruned.open[0].text, /only sums were compared/);
    await settle(pruned);
    await judge();
    await rig.control('account/item?name=credit&nanos=400000000000&key=1&days_ago=2');
    const { open } = await rig.fetch();
    assert.deepEqual(open.map(({ cause }) => cause), ['unexplained']);
    assert.match(open[0].text, /only sums were compared/);
});

test('F91 each finding has alerted once, and only the operator\'s files have the key', async () => {
    const names = rig.alerts.filter(({ kind }) => kind === 'trouble').map(({ name }) => name);
    assert.deepEqual(names, [...new Set(names)]);
    assert.deepEqual([...new Set(rig.requests.map(({ method }) => method))], ['GET']);
    await m.shell(`holdfastctl backup --dir holdfast --to backup; holdfastctl add-edge --dir holdfast --port 1
        holdfastctl grow --dir holdfast --hosts 127.0.0.1,127.0.0.2,127.0.0.3 --share-ca --open-edge`);
    const { stdout } = spawnSync('grep', ['-rlF', '-e', ADMIN_KEY.slice(9), m.home], { encoding: 'utf8' });
    const files = ['anthropic', 'openai'].map((name) => m.file(`${name}-reporting.key`));
    assert.deepEqual(stdout.trim().split('\n').sort(), [rig.keyFile, ...files]);
    assert.deepEqual(files.map((file) => statSync(file).mode & 0o777), [0o600, 0o600]);
    assert.ok(!(rig.printed + JSON.stringify(rig.alerts) + rig.requests.map(({ url }) => url)).includes(ADMIN_KEY.slice(9)));

    chmodSync(files[0], 0o640);
    assert.match((await rig.ctl('reconcile', '--fetch')).stderr, /open to other users/);
    await rig.ctl('reconcile', '--disconnect', 'anthropic');
    await rig.ctl('reconcile', '--disconnect', 'openai');
    assert.deepEqual([files.some(existsSync), await rig.status()], [false, { bill: 'off', through: null, lines: [] }]);
});
