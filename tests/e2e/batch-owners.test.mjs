// SPDX-License-Identifier: Apache-2.0
// docs/guides/batches.md: whose a batch is, and what a key may take of the provider's account without paying.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { text as textOf } from 'node:stream/consumers';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { OpenAI, toFile } from 'openai';
import { Admin } from './lib/admin.mjs';
import { AS_BILLED, Batches } from './lib/batches.mjs';
import { WITH_DASHBOARD, assertAccessible, launchBrowser } from './lib/dashboard.mjs';
import { join } from './lib/people.mjs';
import { Port } from './lib/port.mjs';
import { Clock, openFixture } from './lib/released.mjs';
import { Tenant, edgesReady, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const CHAT = '/v1/chat/completions';
const ask = (content, more) => ({ model: 'tiny', max_tokens: 8, messages: [{ role: 'user', content }], ...more });
const line = (id, body) => JSON.stringify({ custom_id: id, method: 'POST', url: CHAT, body });
const ids = async (pages) => (await Array.fromAsync(pages)).map(({ id }) => id);
const refused = (promise, status, code, message = /./) => assert.rejects(promise, (error) => {
    const body = error.error.error ?? error.error;
    assert.deepEqual([error.status, body.code ?? body.details.error_code], [status, code], error.message);
    assert.match(body.message, message);
    return true;
});

/** Both SDKs with one key. */
function clientsOf(cluster, apiKey, edge = 1, maxRetries = 0) {
    const openai = cluster.openai(edge, apiKey, { maxRetries });
    const claude = new Anthropic({ baseURL: cluster.edgeUrl(edge), apiKey, maxRetries }).messages.batches;
    const it = {
        apiKey, openai, claude,
        at: (n, retries) => clientsOf(cluster, apiKey, n, retries),
        upload: async (text = line('a', ask('hi')), more = {}) => openai.files.create({ file: await toFile(Buffer.from(text), 'in.jsonl'), purpose: 'batch', ...more }),
        order: (file, more) => openai.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h', ...more }),
        inline: (params = ask('hi'), id = 'a') => claude.create({ requests: [{ custom_id: id, params }] }),
        lists: async () => [await ids(openai.batches.list()), await ids(claude.list())],
        /** One of each kind of id. */
        async make() {
            const file = await it.upload(`${line('a', ask('hi'))}\n${line('b', ask('hi', { metadata: { mock_status: '400' } }))}`);
            const batch = await openai.batches.retrieve((await it.order(file, { metadata: { run: 'payroll' } })).id);
            return { file: file.id, batch: batch.id, output: batch.output_file_id, errors: batch.error_file_id, inline: (await it.inline()).id };
        },
    };
    return it;
}

/** An org with two shared keys, two keys of Ann and one of Bob. */
async function company(cluster) {
    const tenant = await Tenant.create(cluster, `org-${randomUUID()}`, { deposit: '100' });
    const [annUser, bobUser] = [await join(cluster, tenant.org, `${randomUUID()}@example.com`), await join(cluster, tenant.org, `${randomUUID()}@example.com`)];
    const key = async (label, user) => clientsOf(cluster, (await tenant.key(label, ...(user ? ['--member', String(user.member)] : []))).api_key);
    return { tenant, bobUser, payroll: await key('payroll'), cent: await key('cent'), ann: await key('ann', annUser), ann2: await key('ann2', annUser), bob: await key('bob', bobUser) };
}

/** Each operation on these ids, as [id, function]. Those that delete come last. */
const operations = ({ openai, claude, order }, made) => [
    ...[made.file, made.output, made.errors].flatMap((id) => [[id, () => openai.files.retrieve(id)], [id, () => openai.files.content(id)]]),
    [made.file, () => order({ id: made.file })],
    [made.batch, () => openai.batches.retrieve(made.batch)],
    [made.batch, () => openai.batches.cancel(made.batch)],
    [made.inline, () => claude.retrieve(made.inline)],
    [made.inline, () => claude.cancel(made.inline)],
    [made.inline, () => claude._client.get(`/v1/messages/batches/${made.inline}/results`).asResponse()],
    [made.inline, () => claude.delete(made.inline)],
    ...[made.file, made.output, made.errors].map((id) => [id, () => openai.files.delete(id)]),
];
/** The status and message of each, without the id. */
async function outcomes(list) {
    const all = [];
    for (const [id, act] of list) {
        all.push(await act().then(() => 'OK', (error) => error.message.replaceAll(id, 'ID')));
    }
    return all;
}
const unknown = (made) => Object.fromEntries(Object.entries(made).map(([name, id]) => [name, `x${id}`]));

let clock;
const rig = await Batches.start({ after }, { ...WITH_DASHBOARD, nodes: 1, edges: 2, models: { 'tiny-20260101': AS_BILLED }, prepare: (made) => clock = new Clock(made) });
const { cluster } = rig;
/** The requests that have reached the provider. */
const seen = [];
const watch = async ({ method, url }) => void seen.push(`${method} ${url}`);
rig.meddle = watch;

test('F78_a_batch_counts_in_the_budget_of_its_provider', async () => {
    const tenant = await Tenant.create(cluster, 'by-provider', { deposit: '100' });
    const client = clientsOf(cluster, (await tenant.key('any')).api_key);
    await tenant.budget('provider', 'mock', '1');
    await client.inline();
    const counted = await until('the settlement', async () => (await tenant.ctl('budget', 'list')).budgets.find((budget) => budget.spent_nanos > 0));
    assert.deepEqual([counted.held_nanos, counted.spent_nanos], [0, ...rig.bill().values()]);

    const file = await client.upload();
    await tenant.budget('provider', '*', '0.000001');
    await refused(client.inline(), 402, 'request_exceeds_budget', /rovider 'mock'/);
    await refused(client.order(file), 402, 'request_exceeds_budget', /rovider 'mock'/);
    assert.equal(rig.bill().size, 1);
});

test('a_budget_for_a_model_binds_a_batch_of_its_dated_name', async () => {
    const tenant = await Tenant.create(cluster, 'dated', { deposit: '100' }), dated = ask('hi', { model: 'tiny-20260101' });
    const client = clientsOf(cluster, (await tenant.key('any')).api_key);
    const file = await client.upload(line('a', dated));
    await tenant.budget('model', 'tiny', '0.000001');
    await refused(client.inline(dated), 402, 'request_exceeds_budget');
    await refused(client.order(file), 402, 'request_exceeds_budget');
});

test('F72_a_key_lists_only_its_own_batches_or_its_members', async (t) => {
    const { tenant, bobUser, payroll, cent, ann, ann2, bob } = await company(cluster);
    const [shared, personal] = [await payroll.make(), await ann.make()];
    const listed = (...made) => [made.map(({ batch }) => batch), made.map(({ inline }) => inline)];
    const rotated = clientsOf(cluster, (await tenant.ctl('key', 'rotate', '--key', 'payroll')).api_key, 2);
    assert.deepEqual([await rotated.lists(), await ann2.at(2).lists()], [listed(shared), listed(personal)]);
    assert.deepEqual([await cent.lists(), await bob.lists()], [listed(), listed()]);

    const admin = ({ apiKey }) => new Admin(cluster.made.web).bearer(apiKey);
    const numbers = async (client) => (await admin(client).ok('batch/list')).batches.map(({ batch }) => batch);
    assert.deepEqual([await numbers(rotated), await numbers(ann2), await numbers(cent), await numbers(bob)], [[2, 1], [4, 3], [], []]);
    for (const batch of [1, 3]) {
        const [other, none] = [await admin(cent).send(`batch/show?batch=${batch}`), await admin(cent).send('batch/show?batch=99')];
        assert.deepEqual([other.status, other.text], [404, none.text]);
        assert.match(other.text, /no such batch/);
    }
    await tenant.quiet();
    const port = await Port.open(t, cluster, clock);
    const told = [(await port.query('batches', { cred: cent.apiKey, org: tenant.org })).rows, await bobUser.ok('batch/list'), await tenant.ctl('audit')];
    told.push(await bobUser.ok('calls'), await bobUser.ok('hold/list'));
    assert.equal(told[1].batches.length, 4, 'a member sees what they cost');
    for (const id of Object.values({ ...shared, personal: personal.batch })) {
        assert.ok(!JSON.stringify(told).includes(id.slice(0, id.indexOf('_hf'))), id);
    }

    await tenant.ctl('batch', 'set', '--shared-list', 'yes');
    assert.deepEqual([await cent.lists(), await ann.lists(), await numbers(bob)], [listed(shared), listed(personal, shared), [2, 1]]);
    await refused(cent.openai.batches.retrieve(personal.batch), 404, 'batch_not_found');
});

test('F72_a_personal_keys_ids_are_closed_and_a_shared_keys_work', async () => {
    const { tenant, payroll, cent, ann, ann2, bob } = await company(cluster);
    const [personal, shared, forBob] = [await ann.make(), await payroll.make(), await payroll.make()];
    await tenant.quiet();
    const before = seen.length;
    for (const other of [cent, bob]) {
        const got = await outcomes(operations(other, personal));
        assert.deepEqual(got, await outcomes(operations(other, unknown(personal))));
        assert.ok(got.every((one) => one.startsWith('404')), got.join('\n'));
    }
    assert.equal(seen.length, before);
    for (const [client, made] of [[ann2.at(2), personal], [cent, shared], [bob, forBob]]) {
        const failed = (await outcomes(operations(client, made))).filter((one) => one !== 'OK');
        assert.deepEqual(failed.filter((one) => !/cancel/i.test(one)), []);
    }
});

test('F72_a_personal_keys_stored_response_is_closed_too', async () => {
    const { payroll, cent, ann, ann2, bob } = await company(cluster);
    const create = ({ openai }, more) => openai.responses.create({ model: 'tiny', input: 'hi', max_output_tokens: 16, ...more });
    const events = await Array.fromAsync(await create(ann, { stream: true }));
    for (const { id, output } of [await create(ann), events.at(-1).response]) {
        for (const other of [cent, bob]) {
            await refused(other.openai.responses.retrieve(id), 404, 'response_not_found');
            await refused(other.openai.responses.delete(id), 404, 'response_not_found');
            await refused(create(other, { previous_response_id: id }), 400, 'previous_response_not_found');
            await refused(create(other, { input: [{ type: 'item_reference', id: output[0].id }] }), 400, 'item_not_found');
        }
        assert.equal((await create(ann2, { previous_response_id: id })).object, 'response');
    }
    const shared = await create(payroll);
    for (const other of [cent, bob]) {
        assert.equal((await create(other, { previous_response_id: shared.id })).object, 'response');
    }
});

test('F72_a_key_from_an_admin_who_has_left_makes_calls_but_reads_nothing_of_its_member', async () => {
    const { tenant, bobUser: dan, payroll, bob: byOperator } = await company(cluster);
    const respond = ({ openai }, more) => openai.responses.create({ model: 'tiny', input: 'hi', max_output_tokens: 16, ...more });
    const keyOf = async (by, path, body) => {
        const { key, api_key } = await by.ok(path, body);
        return Object.assign(clientsOf(cluster, api_key), { key });
    };
    const admin = ({ apiKey }) => new Admin(cluster.made.web).bearer(apiKey);
    const own = await keyOf(dan, 'key/create', { label: 'own' });
    const [made, stored, shared] = [await own.make(), await respond(own), await respond(payroll)];
    const reads = async (client) => {
        assert.deepEqual(await client.lists(), [[made.batch], [made.inline]]);
        assert.match(await (await client.openai.files.content(made.file)).text(), /"hi"/);
        await respond(client, { previous_response_id: stored.id });
    };
    for (const leave of [['remove'], ['set', '--role', 'member'], ['set', '--blocked', 'yes']]) {
        const fay = await join(cluster, tenant.org, `${randomUUID()}@example.com`, 'admin');
        const token = admin({ apiKey: (await fay.ok('token/create', { label: randomUUID() })).admin_token });
        const byFay = await keyOf(fay, 'key/create', { member: dan.member });
        const byDan = await keyOf(dan, 'key/create', {});
        const byToken = await keyOf(token, 'key/rotate', { key: byDan.key, overlap: '1h' });
        await reads(byFay);
        await tenant.ctl('member', ...leave, '--member', fay.email);
        const marked = async () => (await dan.ok('key/list')).keys.filter((row) => row.maker_left).map(({ key }) => key);
        const flagged = await marked();
        const rotated = await keyOf(dan, 'key/rotate', { key: byFay.key, overlap: '1h' });

        for (const copy of [byFay, byToken]) {
            for (const [, act] of [[0, copy.lists], [0, copy.upload], ...operations(copy, made)]) {
                await refused(act(), 403, 'key_maker_left', /Rotate it yourself/);
            }
            assert.deepEqual([(await admin(copy).ok('batch/list')).batches, (await admin(copy).send('batch/show?batch=1')).status], [[], 404]);
            await refused(copy.openai.responses.retrieve(stored.id), 404, 'response_not_found');
            await refused(respond(copy, { previous_response_id: stored.id }), 400, 'previous_response_not_found');
            const next = await respond(copy, { previous_response_id: shared.id });
            await respond(copy, { previous_response_id: next.id });
            await refused(payroll.openai.responses.retrieve(next.id), 404, 'response_not_found');
        }
        for (const client of [own, byOperator, byDan, rotated]) {
            await reads(client);
        }
        await dan.ok('key/revoke', { key: byToken.key });
        assert.deepEqual([flagged, await marked()], [[byFay.key, byToken.key], []]);
    }
});

test('F72_ended_batches_need_no_request_and_the_rest_counts', async () => {
    const { tenant, payroll, cent } = await company(cluster);
    const file = await payroll.upload();
    const long = Object.fromEntries(Array.from({ length: 14 }, (_, i) => [`${i}`.padEnd(64, 'k'), 'é'.repeat(512)]));
    const batches = [await payroll.order(file, { metadata: long }), await payroll.order(file)].reverse();
    const inline = await payroll.inline();
    await tenant.quiet();
    await cluster.endEdge(2);
    await cluster.startEdge(2);
    await edgesReady(cluster);
    await tenant.ctl('limit', 'put', '--scope', 'key', '--subject', 'payroll', '--rpm', '5');
    await tenant.ctl('batch', 'set', '--max-requests', '4');
    let before = seen.length;
    const { openai, claude } = payroll.at(2);
    for (let i = 0; i < 20; i++) {
        assert.deepEqual(await payroll.at(1 + i % 2).lists(), [batches.map(({ id }) => id), [inline.id]]);
    }
    const ended = await cent.openai.batches.retrieve(batches[1].id);
    assert.deepEqual([ended.status, ended.input_file_id, ended.metadata, ended.request_counts], ['completed', file.id, long, { total: 1, completed: 1, failed: 0 }]);
    assert.deepEqual((await openai.batches.list()).data[1], ended);
    assert.equal((await claude.retrieve(inline.id)).results_url, `${cluster.edgeUrl(2)}/v1/messages/batches/${inline.id}/results`);
    assert.deepEqual(seen.slice(before), []);
    assert.equal((await Array.fromAsync(await claude.results(inline.id))).length, 1);
    await claude.delete(inline.id);
    assert.deepEqual([await ids(payroll.claude.list()), seen.length - before], [[], 2]);

    await tenant.ctl('batch', 'set', '--max-requests', '1');
    await rig.control('wait');
    const running = await cent.make();
    const made = { ...running, output: ended.output_file_id, errors: ended.output_file_id };
    const mine = () => seen.filter((one) => !/^GET \/v1(\/messages)?\/batches\/[^/]*$/.test(one)).length; // the poller asks that, too
    before = mine();
    const all = operations(cent.at(2), made).filter((_, i) => ![6, 12].includes(i)); // a creation is paid; a running batch is not deleted
    for (const one of await outcomes([...all, ['-', () => cent.openai.batches.list()], ['-', () => cent.claude.list()]])) {
        assert.match(one, /^429.*the limit is 1 a minute for a key or member/);
    }
    assert.equal(mine(), before);
    await assert.rejects(cent.openai.files.retrieve(file.id), (error) => Number(error.headers.get('retry-after')) > 30);
    await rig.control('end');
    await tenant.quiet();
    assert.equal((await cent.openai.batches.retrieve(running.batch)).status, 'completed');
});

test('F72_the_default_limit_lets_a_slow_key_poll', async () => {
    const { tenant, payroll } = await company(cluster);
    await tenant.ctl('limit', 'put', '--scope', 'key', '--subject', 'payroll', '--rpm', '5');
    await rig.control('wait');
    const batch = await payroll.order(await payroll.upload());
    for (let i = 0; i < 60; i++) {
        assert.equal((await payroll.openai.batches.retrieve(batch.id)).status, 'in_progress');
    }
    await rig.control('end');
});

test('F72_texts_and_tiers_of_a_batch_have_limits', async () => {
    const { tenant, payroll } = await company(cluster);
    const file = await payroll.upload(line('é'.repeat(512), ask('hi')));
    const before = seen.filter((one) => one.startsWith('POST')).length;
    await refused(payroll.upload(line('x'.repeat(513), ask('hi'))), 400, 'string_above_max_length', /^Line 1 .*the limit is 512 characters/);
    await refused(payroll.inline(ask('hi'), 'x'.repeat(513)), 400, 'string_above_max_length', /^requests\[0\]/);
    for (const metadata of [{ a: 'x'.repeat(513) }, { ['x'.repeat(65)]: 'a' }]) {
        await refused(payroll.order(file, { metadata }), 400, 'invalid_value', /512 characters.*at most 64/);
    }
    for (const seconds of [3599, 2592001]) {
        await refused(payroll.upload(undefined, { expires_after: { anchor: 'created_at', seconds } }), 400, 'invalid_value', /from 3600 to 2592000/);
    }
    for (const tier of ['priority', 'fast', 'gold', 7]) {
        await refused(payroll.upload(line('a', ask('hi', { service_tier: tier }))), 400, 'not_served', /'service_tier'/);
        await refused(payroll.inline(ask('hi', { service_tier: tier })), 400, 'not_served', /'service_tier'/);
    }
    assert.equal(seen.filter((one) => one.startsWith('POST')).length, before);
    await payroll.upload(['auto', 'default', 'flex', null].map((tier, i) => line(`${i}`, ask('hi', { service_tier: tier }))).join('\n'));
    await payroll.inline(ask('hi', { service_tier: 'standard_only' }));
    await rig.control('end');
    await tenant.quiet();
});

test('F72_a_413_names_the_limit_that_was_passed', async () => {
    const { payroll } = await company(cluster);
    for (const headers of [{}, { 'content-length': 40 << 20 }]) {
        const { status, body } = await post(cluster.edgeUrl(1), payroll.apiKey, 'x'.repeat(17_000), { path: '/v1/batches', headers });
        assert.equal(status, 413);
        assert.match(JSON.parse(body).error.message, /the limit is 16384 bytes$/);
    }
    const chunked = await fetch(`${cluster.edgeUrl(1)}/v1/batches`, { method: 'POST', body: new Blob(['x'.repeat(17_000)]).stream(), duplex: 'half' });
    assert.match((await chunked.json()).error.message, /the limit is 16384 bytes$/);
    const { body } = await post(cluster.edgeUrl(1), payroll.apiKey, '', { headers: { 'content-length': 40 << 20 } });
    assert.match(JSON.parse(body).error.message, /the limit is 33554432 bytes \(max_body\)$/);
});

test('F72_an_admin_sees_the_stored_bytes_and_shares_the_list', async (t) => {
    const { tenant, payroll } = await company(cluster);
    await payroll.upload();
    const admin = await join(cluster, tenant.org, `${randomUUID()}@example.com`, 'admin');
    assert.equal((await admin.send('batch/set', { max_stored_bytes: 1e12 })).status, 403);
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage();
    await page.goto((await tenant.ctl('web')).link);
    await page.getByRole('link', { name: 'Settings' }).click();
    const card = page.locator('.card', { hasText: 'Lists of batches' });
    await card.getByText('4 KiB of 10 GiB').waitFor();
    await assertAccessible(page);
    await card.getByRole('button').click();
    await page.getByRole('dialog').getByRole('button', { name: 'Share the list' }).click();
    await until('the setting', async () => (await tenant.ctl('batch', 'quota')).shared_list);
});

// It moves the clock, so it is the last one with this cluster.
test('F72_an_org_stores_no_more_than_its_quota', async () => {
    const { tenant, payroll, ann } = await company(cluster);
    const stored = async () => (await tenant.ctl('batch', 'quota')).stored_bytes;
    const text = line('a', ask('x'.repeat(30_000)));
    assert.deepEqual(await tenant.ctl('batch', 'quota'), { stored_bytes: 0, max_stored_bytes: 10 * 2 ** 30, max_requests: 300, shared_list: false });
    await tenant.ctl('batch', 'set', '--max-stored-bytes', '100000');
    const tries = await Promise.allSettled(Array.from({ length: 8 }, (_, i) => payroll.at(1 + i % 2).upload(text)));
    const files = tries.flatMap(({ value }) => value ?? []);
    assert.deepEqual([files.length, await stored()], [3, 3 * files[0].bytes]);
    await cluster.endNode(1);
    await cluster.startNode(1);
    await cluster.leader();
    await edgesReady(cluster);
    await refused(ann.upload(text), 413, 'storage_quota_exceeded', new RegExp(`store 100000 bytes.*stores ${3 * files[0].bytes}`));
    await refused(ann.inline(ask('x'.repeat(30_000))), 413, 'storage_quota_exceeded', /a member who has left.*batch set --max-stored-bytes$/);
    await payroll.at(2).openai.files.delete(files[0].id);
    await assert.rejects(payroll.openai.files.delete(files[0].id), { status: 404 });
    assert.equal(await stored(), 2 * files[0].bytes, 'it comes back once');

    const inline = await ann.inline(ask('x'.repeat(30_000)));
    await refused(ann.upload(text), 413, 'storage_quota_exceeded');
    await rig.control('end');
    await tenant.quiet();
    await ann.claude.delete(inline.id);
    const forms = [];
    rig.meddle = async (from, response) => from.method === 'POST' && Boolean(forms.push(await textOf(from)) && response.writeHead(400).end('{}'));
    await assert.rejects(ann.upload(text), { status: 400 });
    await assert.rejects(ann.inline(), { status: 400 });
    rig.meddle = watch;
    assert.match(forms[0], /name="expires_after\[seconds\]"\r\n\r\n2592000\r\n/, 'the provider deletes it by itself');
    await until('what the provider has refused', async () => await stored() === 2 * files[0].bytes);

    await ann.upload(text, { expires_after: { anchor: 'created_at', seconds: 3600 } });
    for (const [hours, left] of [[0, 3], [2, 2], [719, 2], [721, 0]]) {
        clock.set(Date.now() + hours * 3600e3);
        await until(`${left} files after ${hours} hours`, async () => await stored() === left * files[0].bytes);
    }
});

/**
 * The mock lacks the files and batches of a fixture, and chooses its own ids. So this makes equal ones there,
 * and lets the relay exchange the ids. `stored` has the provider's ids of each earlier make().
 */
async function recreateAtMock(t, stored) {
    const atMock = { edgeUrl: () => rig.mock.origin, openai: (_, apiKey) => new OpenAI({ baseURL: rig.mock.href, apiKey }) };
    const toMock = [];
    for (const oldIds of stored) {
        const clients = clientsOf(atMock, 'mock-provider-key');
        const made = await clients.make();
        await rig.control('end'); // Earlier tests have told the mock to keep its batches running.
        ({ output_file_id: made.output, error_file_id: made.errors } = await clients.openai.batches.retrieve(made.batch));
        toMock.push(...Object.entries(oldIds).map(([name, id]) => [id, made[name]]));
    }
    const fromMock = toMock.map((pair) => pair.toReversed());
    const exchange = (text, pairs) => pairs.reduce((result, [from, to]) => result.replaceAll(from, to), text);
    rig.meddle = async (request, response) => {
        const body = exchange(await textOf(request), toMock) || undefined;
        const answer = await fetch(new URL(exchange(request.url, toMock), rig.mock), { method: request.method, headers: request.headers, body });
        response.writeHead(answer.status, { 'content-type': answer.headers.get('content-type') }).end(exchange(await answer.text(), fromMock));
        return true;
    };
    t.after(() => rig.meddle = watch);
}

test('F72_ids_of_an_earlier_release_keep_working_and_are_closed', async (t) => {
    const { cluster: old, stored } = await openFixture(t, 'dafd1f6', { name: 'batches', providerUrl: cluster.providerUrl });
    const [cent, ann, bob] = ['cent', 'ann', 'bob'].map((label) => clientsOf(old, stored.keys[label]));
    const [shared, personal] = [stored.shared.ids, stored.personal.ids];
    await recreateAtMock(t, [stored.shared.atProvider, stored.personal.atProvider]);
    await old.startAll();
    await edgesReady(old);

    assert.deepEqual(await ann.lists(), [[personal.batch], [personal.inline]]);
    assert.deepEqual(await cent.lists(), [[], []]);
    const known = (made) => operations(bob, made).filter(([id]) => id !== made.file); // nobody knows whose an old input file is
    assert.deepEqual(await outcomes(known(personal)), await outcomes(known(unknown(personal))));
    assert.ok((await cent.openai.files.delete(shared.output)).deleted);
    assert.deepEqual((await outcomes(operations(ann, personal))).filter((one) => one !== 'OK' && !/cancel/i.test(one)), []);
});
