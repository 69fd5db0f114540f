// SPDX-License-Identifier: Apache-2.0
// The routes under /admin/v1/provider, and how an edge loads what they store.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, rmSync } from 'node:fs';
import test, { after } from 'node:test';
import Ajv2020 from 'ajv/dist/2020.js';
import { Admin } from './lib/admin.mjs';
import { answerSchema } from './lib/described.mjs';
import { join as joinOrg } from './lib/people.mjs';
import { Port, credential } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { hangUp, redated, reload } from './lib/reload.mjs';
import { metricsOf } from './lib/scripted.mjs';
import { SharedProviders, Upstream } from './lib/shared-providers.mjs';
import { Tenant, chat, edgesReady, post } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const upstream = await Upstream.start({ after });

/** A cluster whose provider `a` serves all models, in version 1. */
async function start(t, options) {
    const site = await SharedProviders.start(t, upstream, options);
    await site.change('add', upstream.provider('a'));
    return site;
}

/** Checks that a change is refused, and that it stores no version. */
async function refused(site, verb, body, status, message, sender = site.editor) {
    const { version } = await site.list();
    const answer = await sender.send(`provider/${verb}`, body);
    assert.equal(answer.status, status, answer.text);
    assert.match(`${answer.code}: ${answer.json.error.message}`, message);
    assert.doesNotMatch(answer.text, /secret-key/);
    assert.equal((await site.list()).version, version);
}

/** The section of a provider for an edge's file. */
function inFile(site, name, at) {
    site.write(`${at}.key`, upstream.key(at));
    return `[provider ${name}]\nbase_url = ${upstream.url(at)}\napi_key_file = ${at}.key\n`;
}

const edgeReports = (site, version, error) => until(`an edge to report ${error}`, async () =>
    (await site.list()).edges.some((edge) => edge.version === version && error.test(edge.error)));
const costOf = async (site, model) => (await post(site.cluster.edgeUrl(1), site.apiKey, chat(model))).headers['x-holdfast-request-cost'];
const check = (site, ...args) => run(site.cluster.program('holdfast-edge'), ['--config', site.path('edge-1.conf'), '--check', ...args], { check: false });

test('a new key reaches three edges, and 100 running streams end with the old one', async (t) => {
    const site = await start(t, { edges: 3 });
    const { promise, resolve: finish } = Promise.withResolvers();
    t.after(finish);
    upstream.gate = promise;
    upstream.requests.length = 0;
    const streams = Array.from({ length: 100 }, (_, i) => post(site.cluster.edgeUrl(1 + i % 3), site.apiKey, chat('flat', { stream: true })));
    await until('all streams to run', () => upstream.requests.length === 100);
    const answer = await site.change('set', { name: 'a', api_key: upstream.key('a', 2) });
    assert.deepEqual([answer.version, answer.summary, answer.keys_changed, answer.moved], [2, 'set a: api_key', ['a'], []]);
    for (const n of [1, 2, 3]) {
        assert.equal(await site.servedBy('flat', n), 'a');
        assert.equal(upstream.requests.at(-1).key, upstream.key('a', 2));
    }
    finish();
    for (const { body } of await Promise.all(streams)) {
        assert.match(String(body), /cost=0\.00002\b/);
    }
    await until('three reports', async () => (await site.list()).edges.filter(({ version }) => version === 2).length === 3);
});

test('a fallback gets calls only when the first target fails, and the list shows both', async (t) => {
    const site = await start(t);
    const b = upstream.provider('b', { models: ['*', 'free'] });
    const tried = await site.editor.ok('provider/add', { ...b, dry_run: true });
    assert.equal((await site.list()).version, 1);
    assert.deepEqual(tried.moved, [{ model: '*', from: ['a'], to: ['a', 'b'] }, { model: 'free', from: ['a'], to: ['b'] }]);
    assert.deepEqual(tried.unpriced, ['free']);
    assert.deepEqual(await site.change('add', b), { ...tried, version: 2, dry_run: false });
    upstream.requests.length = 0;
    await Promise.all(Array.from({ length: 30 }, (_, i) => post(site.cluster.edgeUrl(1), site.apiKey, chat('flat', { text: `talk ${i}` }))));
    assert.deepEqual(upstream.requests.map(({ name }) => name), Array(30).fill('a'));

    await site.change('route', { model: '*', to: ['a', 'b'], settings: ['price_factor=2'] });
    await site.change('route', { model: 'flat', to: ['b=other', 'a'] });
    assert.equal(await costOf(site, 'flat'), '0.00004');
    assert.deepEqual(upstream.requests.at(-1), { name: 'b', path: '/chat/completions', key: upstream.key('b'), model: 'other' });
    upstream.failing.set('b', 401);
    t.after(() => upstream.failing.clear());
    assert.equal(await site.servedBy(), 'a');
    const list = await until('the health', async () => {
        const answer = await site.list();
        return answer.providers.map(({ state }) => state).join() === 'ok,failing' && answer;
    });
    assert.match(list.providers[1].last_error.message, /Nothing for the API key \[secret\]/);
    assert.deepEqual(list.routes.map(({ model, targets }) => [model, ...targets.map((one) => `${one.provider} ${one.price_row} ${one.state}`)]),
        [['*', 'a * ok', 'b * failing'], ['flat', 'b other failing', 'a flat ok'], ['free', 'b null failing']]);

    const description = await new Admin(site.editor.url).ok('openapi.json');
    const ajv = new Ajv2020({ strict: false });
    for (const [verb, answer] of Object.entries({ list, add: tried, presets: await site.editor.ok('provider/presets') })) {
        const schema = answerSchema(description, `provider/${verb}`);
        assert.ok(ajv.validate({ ...schema, additionalProperties: false }, answer), ajv.errorsText());
    }
    const removed = await site.change('remove', { name: 'b' });
    assert.deepEqual(removed.moved.map(({ model, to }) => `${model} ${to}`), ['* a', 'flat a', 'free a']);
});

test('a paid fallback cannot get the price of an own server, and one that has it needs attention', async (t) => {
    const site = await start(t);
    const same = /would have the same price at mistral as at your own server vllm.*price_model.*price set mistral\//;
    const mistral = upstream.provider('mistral', { models: ['flat'] });
    await site.change('add', upstream.provider('vllm', { models: ['flat'] }));
    await refused(site, 'add', { ...mistral, force: true }, 400, same);
    await site.change('add', { ...mistral, models: ['other'] });
    assert.deepEqual((await site.change('route', { model: 'flat', to: ['mistral=other', 'vllm'] })).warnings, []);
    await refused(site, 'route', { model: 'flat', to: ['mistral=mine', 'vllm'] }, 400, same);
    await site.cluster.ctl('price', 'set', 'qwen3', '--input', '0.2', '--output', '0.6');
    await refused(site, 'route', { model: 'qw*', to: ['vllm', 'mistral=mine'] }, 400, same);
    await refused(site, 'route', { model: 'qw*', to: ['vllm', 'mistral'] }, 400, /your server's target a price_model.*price set mistral\/qwen3 /);
    await site.cluster.ctl('price', 'set', 'mistral/qwen3', '--input', '2', '--output', '6');
    await site.change('route', { model: 'qw*', to: ['vllm', 'mistral'] });
    await site.change('add', upstream.provider('host', { preset: 'other' }));
    await refused(site, 'route', { model: 'flat', to: ['vllm', 'host'] }, 400, /same price at host as at your own server vllm/);
    await site.change('route', { model: 'flat', to: ['vllm', 'mistral=mine'], settings: ['price_model=flat'] });

    await site.change('route', { model: 'late', to: ['vllm', 'mistral=mine'] });
    const lines = async () => (await site.cluster.ctl('status')).attention.filter(({ subject }) => subject === 'mistral/mine');
    await site.cluster.ctl('price', 'set', 'late', '--input', '1', '--output', '2');
    const [line] = await until('a line', async () => (await lines()).length > 0 && lines());
    assert.match(line.text, /late has the same price at mistral as at your own server vllm/);
    await site.change('set', { name: 'mistral', api_key: upstream.key('mistral', 2) });
    assert.equal(await site.servedBy('late'), 'vllm');
    await refused(site, 'route', { model: 'late', to: ['vllm', 'mistral=bigger'] }, 400, same);
    await site.cluster.ctl('price', 'set', 'mistral/mine', '--input', '5', '--output', '25');
    await until('the line to end', async () => (await lines()).length === 0);
});

test('an own server and a paid fallback share a built-in price, but not one that was lowered by hand', async (t) => {
    const site = await start(t), { cluster } = site, model = 'mistral-small-latest';
    await cluster.ctl('price', 'import', '--built-in', '--merge');
    await site.change('add', upstream.provider('vllm', { models: ['flat'] }));
    await site.change('add', upstream.provider('mistral', { models: ['other'] }));
    for (const name of [model, 'mistral-medium*']) {
        assert.deepEqual((await site.change('route', { model: name, to: ['vllm', 'mistral'] })).warnings, []);
    }
    await cluster.ctl('price', 'set', model, '--input', '9', '--output', '0.01');
    const subjects = async () => (await cluster.ctl('status')).attention.filter(({ text }) => /own server/.test(text)).map(({ subject }) => subject);
    await until('a line', async () => (await subjects()).includes(`mistral/${model}`));
    assert.deepEqual(await subjects(), [`mistral/${model}`]);
    await site.change('route', { model: 'whisper-1', to: ['vllm', 'mistral'] });
    await cluster.ctl('price', 'set', 'whisper-1', '--per-second', '0.000001');
    await until('a line for a price without tokens', async () => (await subjects()).includes('mistral/whisper-1'));
});

test('apply tells old and new values but no secret, and refuses a key that is none', async (t) => {
    const site = await start(t);
    await site.change('set', { name: 'a', settings: ['price_factor=1.5', 'http2=true'] });
    const { text } = await site.editor.ok('provider/show');
    const withKey = (key) => text.replace('; api_key is set', `api_key = ${key}`);
    const edited = withKey(upstream.key('a', 2)).replace('= 1.5', '= 0.15').replace('http2 = true\n', '');
    const answer = await site.editor.ok('provider/apply', { text: `${edited}[alias best]\nmodels = flat\n`, dry_run: true });
    assert.deepEqual(answer.settings_changed.map(({ section, key, from, to }) => `${section} ${key} ${from} ${to}`), [
        'provider a price_factor 1.5 0.15', 'provider a api_key [secret] [secret]', 'alias best models null flat', 'provider a http2 true null']);
    for (const key of ['${OPENAI_API_KEY}', '$KEY', '{{ key }}', '<your key>', 'sk-...']) {
        await refused(site, 'apply', { text: withKey(key), force: true }, 400, /\[provider a\] api_key is a placeholder/);
    }
    for (const key of ['YOUR_API_KEY', 'sk-your-openai-key-here', 'changeme', 'REPLACE_ME']) {
        await refused(site, 'apply', { text: withKey(key) }, 400, /\[provider a\] api_key looks like a placeholder/);
    }
    await refused(site, 'apply', { text: withKey('sk-your-key-7Qchangeme') }, 422, /^key_refused/);
    assert.deepEqual((await site.editor.ok('provider/apply', { text: withKey('changeme'), force: true, dry_run: true })).keys_changed, ['a']);
    const header = await site.editor.ok('provider/set', { name: 'a', settings: ['header=X-Team: lab'], dry_run: true });
    assert.deepEqual([header.keys_changed, header.settings_changed.map(({ key }) => key)], [[], ['header']]);
    assert.equal(answer.check.result, 'ok');
    const twoKeys = `${withKey(upstream.key('a', 2))}[provider b]\nbase_url = ${upstream.url('b')}\napi_key = ${upstream.key('nobody')}\n`;
    await refused(site, 'apply', { text: twoKeys }, 422, /^key_refused: b refuses the key/);
    assert.match((await site.editor.ok('provider/apply', { text: twoKeys, force: true, dry_run: true })).warnings[0], /^b refuses the key/);
    assert.equal((await site.editor.ok('provider/apply', { text })).check, null);
    await refused(site, 'apply', { text: withKey('') }, 400, /\[provider a\] api_key is empty/);
    assert.deepEqual((await site.change('apply', { text: withKey(''), force: true })).keys_changed, ['a']);
});

test('a refused key stops a change unless it is forced, and other failures only warn', async (t) => {
    const site = await start(t);
    const wrong = { name: 'a', api_key: upstream.key('nobody') };
    await refused(site, 'set', wrong, 422, /^key_refused: a refuses the key \(status 401\): Nothing for the API key \[secret\]$/);
    await site.change('set', { ...wrong, force: true });
    assert.equal((await site.editor.ok('provider/test', { name: 'a' })).check.result, 'refused');
    assert.deepEqual((await site.change('rollback')).keys_changed, ['a']);
    assert.equal(await site.servedBy(), 'a');

    t.after(() => upstream.failing.clear());
    upstream.failing.set('b', 400);
    await refused(site, 'add', upstream.provider('b', { preset: 'gemini' }), 422, /status 400/);
    upstream.failing.set('b', 503);
    assert.match((await site.change('add', upstream.provider('b'))).warnings.join('\n'), /status 503.*\nb serves no model/);
    await site.change('add', upstream.provider('openrouter'));
    assert.equal(upstream.requests.at(-1).path, '/key');
    assert.match((await site.editor.ok('provider/show')).text, /^kind = openrouter$/m);
    const { moved, check: checked } = await site.change('add', upstream.provider('anthropic'));
    assert.deepEqual([moved, checked.result], [[{ model: 'claude-*', from: ['a'], to: ['anthropic'] }], 'ok']);
    assert.doesNotMatch((await site.editor.ok('provider/show')).text, /count_input|cache_marks|trust_cost|cap_hosts/, 'no default is written');
});

test('a secret is never shown, and goes only to the URL that it came with', async (t) => {
    const site = await start(t);
    await site.change('set', { name: 'a', settings: ['header_2=X-Extra: secret-key', 'query=k=secret-key'] });
    const { text } = await site.editor.ok('provider/show');
    assert.doesNotMatch(text + JSON.stringify(await site.list()), /secret-key|id_secret =/);
    assert.equal((await site.change('apply', { text })).changed, false);
    const moved = upstream.provider('elsewhere', { name: 'a' });
    await refused(site, 'set', { name: 'a', base_url: moved.base_url, force: true }, 400, /a new base_url needs/);
    await refused(site, 'set', { name: 'a', settings: [`base_url=${moved.base_url}`] }, 400, /a new base_url needs/);
    await refused(site, 'apply', { text: text.replace(upstream.url('a'), moved.base_url) }, 400, /a new base_url needs/);
    await refused(site, 'set', { name: 'a', settings: ['header=host: elsewhere.invalid'] }, 400, /a new Host header needs/);
    await refused(site, 'set', moved, 400, /needs the header_2 again/);
    assert.deepEqual(upstream.requests.filter(({ name }) => name === 'elsewhere'), []);
    await site.change('set', { ...moved, settings: ['header_2=', 'query='] });
    assert.equal(await site.servedBy(), 'elsewhere');
    assert.equal(upstream.requests.at(-1).path, '/chat/completions');
});

test('bad input is refused with its cause', async (t) => {
    const site = await start(t);
    const head = `\n[provider a]\nbase_url = ${upstream.url('a')}\n`;
    for (const line of [`api_key_file = ${site.path('providers.key')}`, `ca = ${site.path('none.crt')}`, 'api_key_env = HOLDFAST_E2E_PROVIDER_KEY',
        `proxy = http://127.0.0.1:${upstream.port}`, `token_url = ${upstream.url('a')}`, '[edge]', 'colour = red', 'nonsense', 'http2 = perhaps', '[target m b]']) {
        await refused(site, 'apply', { text: `${head}${line}\n` }, 400, /^invalid: document:4: /);
    }
    await site.change('apply', { text: `${head}[route flat]\nprovider = a\n[alias best]\nmodels = flat\n` });
    assert.deepEqual([await site.servedBy('best'), await site.servedBy('other')], ['a', 404]);
    for (const [verb, body, status, message] of [
        ['apply', { text: '' }, 400, /has no section/],
        ['apply', { text: `${head}${';\n'.repeat(25_000)}` }, 400, /the limit is 49152/],
        ['set', { name: 'a', settings: [`ca=${site.path('none.crt')}`] }, 400, /\[provider a\] ca: /],
        ['set', { name: 'a', api_key: 'secret-key\nhttp2 = true' }, 400, /line end/],
        ['set', { name: 'a', api_key: '' }, 400, /api_key is empty/],
        ['set', { name: 'a', settings: ['secret-key'] }, 400, /expected KEY=VALUE/],
        ['set', { name: 'b' }, 404, /no shared provider 'b'/],
        ['set?dry_run=true', { name: 'a' }, 400, /no such parameter/],
        ['set', { name: 'a', dry_run: 'true' }, 400, /expected true or false/],
        ['add', upstream.provider('a'), 409, /^provider_exists/],
        ['add', upstream.provider('b', { name: upstream.url('b') }), 400, /name: expected/],
        ['add', upstream.provider('b', { base_url: 'http://', preset: 'vllm' }), 400, /base_url: expected http/],
        ['add', { name: 'vllm' }, 400, /base_url is missing/],
        ['add', { name: 'b' }, 400, /preset: expected one of openai/],
        ['route', { model: 'm', to: ['a', 'a'] }, 400, /twice/],
        ['route', { model: 'm]\n[edge', to: ['a'] }, 400, /has a '\]'/],
        ['route', { model: 'm' }, 400, /to is missing/],
        ['remove', { name: 'a' }, 409, /^provider_in_use: \[alias best\]/],
        ['rollback', { to: 9 }, 404, /no version 9/]]) {
        await refused(site, verb, body, status, message);
    }
});

test('one of two changes from the same version wins, and 16 versions are kept', async (t) => {
    const site = await start(t);
    const { text } = await site.editor.ok('provider/show');
    const answers = await Promise.all(['x', 'y'].map((model) => site.editor.send('provider/apply', { text: `${text}[target ${model} a]\n` })));
    assert.deepEqual(answers.map(({ code, json }) => code ?? json.version).sort(), [2, 'VERSION_CONFLICT']);
    for (let version = 3; version <= 17; version++) {
        await site.editor.ok('provider/route', { model: `m${version}`, to: ['a'] });
    }
    await refused(site, 'rollback', { to: 1 }, 404, /the last 16 are kept/);
    const second = await site.editor.ok('provider/show?version=2');
    await site.change('rollback', { to: 2 });
    assert.equal((await site.editor.ok('provider/show')).text, second.text.replace('version 2', 'version 18'));
});

test('only the edit token changes providers, and only the operator\'s people see them', async (t) => {
    const site = await start(t);
    const { cluster } = site;
    const anybody = new Admin(cluster.made.web);
    const operator = await anybody.session((await cluster.ctl('web')).link);
    const owner = await joinOrg(cluster, 'acme', 'owner@example.com', 'owner');
    const admin = await joinOrg(cluster, 'acme', 'admin@example.com', 'admin');
    const tenant = await joinOrg(cluster, (await Tenant.create(cluster, 'tenant')).org, 'tenant@example.com', 'owner');
    for (const [who, status] of [[operator, 200], [owner, 200], [admin, 403], [tenant, 403]]) {
        assert.equal((await who.send('provider/list')).status, status);
        assert.equal((await who.ok('whoami')).sees_providers ?? false, status === 200);
        await refused(site, 'remove', { name: 'a' }, 403, /^edit_token_needed/, who);
    }
    const withoutHmac = credential('sv');
    await site.register(t, withoutHmac, 'other');
    await refused(site, 'remove', { name: 'a' }, 401, /not the edit token/, anybody.bearer(withoutHmac));
    await cluster.ctl('service', 'revoke', '--service', 'editor');
    assert.equal((await site.editor.send('provider/remove', { name: 'a' })).status, 401);
});

test('an edge keeps its version if the ledger has a changed, repeated or lower one', async (t) => {
    const site = await start(t);
    const { cluster } = site;
    await cluster.endNode(1);
    cpSync(cluster.dataDir(1), site.path('earlier'), { recursive: true });
    await cluster.startNode(1);
    const port = await Port.open(t, cluster);
    const [{ sealed }] = (await port.query('providers', {})).rows;
    for (const [version, bytes] of [[2, sealed], [3, Buffer.from(sealed.with(30, sealed[30] ^ 1))]]) {
        await port.all([['providers_put', { cred: site.token }, { version, sealed: bytes }]]);
        await edgeReports(site, 1, new RegExp(`version ${version} is unreadable`));
        assert.equal(await site.servedBy(), 'a');
    }
    await refused(site, 'remove', { name: 'a' }, 409, /^providers_unreadable/);
    await site.change('rollback', { to: 1 });
    await cluster.endNode(1);
    rmSync(cluster.dataDir(1), { recursive: true });
    renameSync(site.path('earlier'), cluster.dataDir(1));
    await cluster.startNode(1);
    await edgeReports(site, 4, /offers version 1, which is older/);
    await refused(site, 'rollback', { to: 1 }, 409, /older than version 4/);
});

/** Sets how long the calls of edge n wait for the ledger. */
function setWait(site, n, ms) {
    const name = `edge-${n}.conf`;
    site.write(name, readFileSync(site.path(name), 'utf8').replace('[ledger]\n', `$&reserve_timeout_ms = ${ms}\n`));
}

test('edge lets calls wait while it starts, until it has loaded or stops, or reserve_timeout_ms has passed', async (t) => {
    const site = await start(t, { edges: 4 });
    const { cluster, apiKey } = site;
    const [shared, local, impatient, stopping] = [1, 2, 3, 4];
    site.write('batches.token', site.token);
    site.configure(shared, '[batches]\ntoken_file = batches.token\n');
    site.configure(local, `${inFile(site, 'own', 'own')}[target flat own]\n`, '');
    site.configure(stopping, '[edge]\nmetrics = 127.0.0.1:0\n');
    await cluster.stop();
    await Promise.all([shared, local, impatient, stopping].map((n) => {
        setWait(site, n, n === impatient ? 500 : 60_000);
        return cluster.startEdge(n);
    }));
    const url = cluster.edgeUrl(shared);
    const send = (path, options) => fetch(url + path, { headers: { authorization: `Bearer ${apiKey}` }, ...options });
    const leaving = new AbortController();
    const left = post(url, apiKey, chat('other'), { signal: leaving.signal });
    const calls = [shared, local].map((n) => site.servedBy('flat', n));
    const models = send('/v1/models/flat');
    const upload = send('/v1/files', { method: 'POST', body: 'not a form' });
    const stopped = site.servedBy('flat', stopping);
    const requestsBefore = upstream.requests.length;

    assert.equal(await within('the timeout', site.servedBy('flat', impatient)), 503);
    assert.equal((await within('/readyz', send('/readyz'))).status, 503);
    assert.equal((await within('a malformed key', post(url, 'no-key', chat('flat')))).status, 401);
    leaving.abort();
    await assert.rejects(left);
    // An edge that stops closes the connections on which it has read no request.
    await until('the edge to read its call', async () => /^holdfast_edge_request_body_bytes [1-9]/m.test(await metricsOf(cluster, stopping)));
    await cluster.endEdge(stopping);
    assert.equal(await stopped, 503);

    await cluster.startNode(1);
    assert.deepEqual(await Promise.all(calls), ['a', 'own']);
    assert.deepEqual([(await models).status, (await upload).status], [200, 400]);
    assert.deepEqual(upstream.requests.slice(requestsBefore).flatMap(({ model }) => model ?? []), ['flat', 'flat']);
});

test('an edge with another key answers 503, and one without a key serves its file', async (t) => {
    const site = await start(t, { edges: 3 });
    const { cluster } = site;
    const own = `${inFile(site, 'own', 'own')}[target flat own]\n`;
    site.write('another.key', 'ab'.repeat(32));
    site.configure(2, own, 'providers_key = another.key');
    setWait(site, 2, 60_000);
    site.configure(3, own, '');
    await Promise.all([2, 3].map((n) => cluster.endEdge(n).then(() => cluster.startEdge(n))));
    await cluster.edges.get(3).waitHttp(`${cluster.edgeUrl(3)}/readyz`);
    assert.deepEqual([await within('the refusal', site.servedBy('flat', 2)), await site.servedBy('flat', 3), await site.servedBy('other', 3)], [503, 'own', 404]);
    for (const path of ['/readyz', '/v1/models']) {
        assert.equal((await fetch(cluster.edgeUrl(2) + path, { headers: { authorization: `Bearer ${site.apiKey}` } })).status, 503);
    }
    await edgeReports(site, 0, /unreadable/);
    await until('two edges in the list', async () => (await site.list()).edges.length === 2);
    site.configure(3);
    assert.match((await hangUp(cluster.edges.get(3))).cause, /providers_key needs a restart/);
});

test('the file wins by whole names, and a new version reads no file', async (t) => {
    const site = await start(t);
    const edge = site.cluster.edges.get(1);
    await site.change('set', { name: 'a', settings: ['price_factor=3'] });
    await site.change('add', upstream.provider('b', { settings: ['price_factor=2'] }));
    await site.change('route', { model: 'other', to: ['a'] });
    site.configure(1, '[target other nobody]\n');
    assert.match((await hangUp(edge)).cause, /edge-1.conf:\d+: .*no \[provider nobody\]/);
    assert.equal((await check(site)).status, 2);
    site.configure(1, `${inFile(site, 'a', 'own')}[target other b]\n`);
    await reload(edge);
    assert.deepEqual([await site.servedBy(), await costOf(site, 'flat'), await site.servedBy('other'), await costOf(site, 'other')], ['own', '0.00002', 'b', '0.00004']);
    const { providers, routes } = await site.list();
    assert.deepEqual([...providers, ...routes].map((one) => `${one.name ?? one.model} ${one.source} ${one.replaced}`),
        ['a file true', 'b shared false', '* shared false', 'other file true']);
    await refused(site, 'remove', { name: 'b' }, 400, /could not load that: .*no \[provider b\]/);

    site.configure(1, '[provider half');
    rmSync(site.path('own.key'));
    site.write('certs/edge-1-web.crt', redated(readFileSync(site.path('certs/edge-1-web.crt'), 'utf8'), 2001, 2002));
    assert.equal((await hangUp(edge)).event, 'reload_failed');
    const { warnings } = await site.change('route', { model: 'new', to: ['b=flat'] });
    assert.deepEqual(warnings, []); // It does not touch what the file replaces.
    const touched = await site.editor.ok('provider/route', { model: 'other', to: ['b=flat'], dry_run: true });
    assert.match(touched.warnings.join(), /has its own \[route other].*provider adopt/);
    assert.deepEqual([await site.servedBy('new'), await site.servedBy()], ['b', 'own']);
});

test('the ids of stored responses outlive adopt, a new key and a restart', async (t) => {
    const site = await start(t);
    const { cluster } = site;
    const section = inFile(site, 'own', 'own');
    site.configure(1, `${section}[target other own]\n`);
    await reload(cluster.edges.get(1));
    const stored = await Promise.all(['flat', 'other'].map((model) => post(cluster.edgeUrl(1), site.apiKey, { model, input: 'hi', max_output_tokens: 16 }, { path: '/v1/responses' })));
    await site.change('adopt', { text: `${section.replace(/api_key_file.*/, `api_key = ${upstream.key('own')}`)}[target other own]\n` });
    site.configure(1);
    for (const name of ['a', 'own']) {
        await site.change('set', { name, api_key: upstream.key(name, 2) });
    }
    await cluster.endEdge(1);
    await cluster.startEdge(1);
    await edgesReady(cluster);
    for (const [i, name] of ['a', 'own'].entries()) {
        const answer = await fetch(`${cluster.edgeUrl(1)}/v1/responses/${JSON.parse(stored[i].body).id}`, { headers: { authorization: `Bearer ${site.apiKey}` } });
        assert.equal(answer.status, 200, await answer.text());
        assert.equal(upstream.requests.at(-1).key, upstream.key(name, 2));
    }
});

test('--probe calls the shared providers', async (t) => {
    const site = await start(t);
    upstream.requests.length = 0;
    const { stdout, stderr } = await check(site, '--probe', '--model', 'flat');
    assert.match(stdout, /^1 target: /m, stderr);
    assert.ok(upstream.requests.some(({ model, key }) => model === 'flat' && key === upstream.key('a')));
});
