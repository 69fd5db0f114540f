// SPDX-License-Identifier: Apache-2.0
// F59: heads, and the proof of one charge. Each proof is checked by holdfast-replay and by the dashboard's
// script. The tests build on each other. With HOLDFAST_PICTURES=FOLDER the page's states are saved there.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFileSync, copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { checkProof } from '../../edge/web/app/proof.js';
import { sha256 as pagesSha256 } from '../../edge/web/app/sha256.js';
import { Cluster } from './lib/cluster.mjs';
import { LOOKS, WITH_DASHBOARD, assertAccessible, launchBrowser, titled } from './lib/dashboard.mjs';
import { program } from './lib/place.mjs';
import { Port, sha256, uuidText } from './lib/port.mjs';
import { Program, run } from './lib/process.mjs';
import { files } from './lib/programs.mjs';
import { WebReceiver, addCourier, environment } from './lib/receivers.mjs';
import { Clock, openFixture } from './lib/released.mjs';
import { Tenant, chat, closingComment, importPrices, nanos, post, priced, readLog } from './lib/tenant.mjs';
import { screenOf } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';
import { bytesOf } from './lib/wire.mjs';

const HOUR = 3600e3;
const cluster = Cluster.make({ after }, { ...WITH_DASHBOARD, env: environment });
await cluster.init();
const clock = new Clock(cluster);
await cluster.startAll();
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.0015' }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '10', args: ['--fee-ppm', '40000'] });
const other = await Tenant.create(cluster, 'other', { deposit: '10' });
const [key, othersKey] = [(await acme.key('k')).api_key, (await other.key('k')).api_key];
const port = await Port.open({ after }, cluster, clock);

const replay = (...args) => run(program('holdfast-replay'), args, { check: false });
const heads = async (of = cluster) => (await of.ctl('heads')).heads;
const closeHead = async (of = cluster) => (await of.ctl('heads', 'close')).hash;
const call = (body = {}, headers = {}) => post(cluster.edgeUrl(1), key, chat('flat', body), { headers });
const receiptOf = ({ headers }) => headers['x-holdfast-receipt'];

function save(content, name = 'charge.proof') {
    writeFileSync(join(cluster.dir, name), content);
    return join(cluster.dir, name);
}

/** more: --data is node 1's, and --org is acme. */
function make(receipt, more) {
    const unless = (option, value) => (more.includes(option) ? [] : [option, value]);
    return replay(...unless('--data', cluster.dataDir(1)), ...unless('--org', acme.org), '--prove', String(receipt), ...more);
}

/** Makes a proof, and returns what both checkers say of it, and its text. */
async function prove(receipt, head, ...more) {
    const made = await make(receipt, more);
    assert.equal(made.status, 0, made.stderr);
    const { status, json, stderr } = await replay('--check-proof', save(made.stdout), '--head', head, '--json');
    assert.equal(status, 0, stderr);
    const { charged, cost, fee, index, ...rest } = checkProof(made.stdout, head);
    assert.deepEqual({ result: 'proven', exit: 0, charged: json.charged, charged_nanos: Number(charged), cost_nanos: Number(cost),
        fee_nanos: Number(fee), index: Number(index), ...rest }, json);
    return { ...json, text: made.stdout };
}

async function notMade(receipt, why, ...more) {
    const { status, stdout, stderr } = await make(receipt, more);
    assert.match(stderr, why);
    assert.deepEqual([status > 0, stdout], [true, '']);
}

/** A direct client's hold of a thousandth of a dollar. */
function newHold(tenant, cred, ttl = 600e6, on = port) {
    const [id, token] = [on.newId(), randomBytes(32)];
    return { id: uuidText(id), token, tenant,
        reserve: ['reserve', { cred, id }, { token, ttl_us: ttl, candidates: [{ amount: 1e6 }] }],
        end: (kind, body) => [kind, { org: tenant.org }, { hold: id, token, ...body }] };
}

let first; // the proof of the first call

test('F59_the_last_charge_of_a_quiet_cluster_gets_its_head_and_its_proof', async () => {
    const answer = await call();
    await notMade(receiptOf(answer), /no head yet.*due at \S+:\d\dZ/);
    await cluster.killNode(1);
    await cluster.startNode(1);
    await cluster.leader();
    clock.set(clock.now() + HOUR);
    const [head] = await until('a head', async () => (await heads()).length > 0 && heads());

    first = await prove(receiptOf(answer), head.hash);
    assert.deepEqual([first.org, first.hold, first.charged_nanos, first.fee_nanos, first.how],
        [acme.org, answer.headers['x-holdfast-hold'], nanos(answer.headers['x-holdfast-request-cost']), 60_000, 'settled']);
    const { stdout } = await replay('--check-proof', save(first.text), '--head', head.hash);
    assert.match(stdout, new RegExp(`^Proven.*${acme.org}.*${first.hold}.*\\$0.00156 .*${first.time}`, 's'));

    const row = await until('the row of the call', async () => (await acme.ctl('calls')).calls[0]);
    assert.equal(row.time, first.time);
    for (const name of [row.id, row.hold, receiptOf(answer).split(':', 2).join(':')]) {
        assert.equal((await prove(name, head.hash)).text, first.text);
    }
    clock.set(clock.now() + 2 * HOUR);
    assert.equal((await cluster.ctl('heads', 'close')).head, 2, 'an hour without entries has no head');
});

test('F59_any_change_fails_and_an_editor_changes_nothing', async () => {
    const check = (content, head = first.head.hash) => replay('--check-proof', save(content), '--head', head);
    const changed = (at, bit) => first.text.slice(0, at) + String.fromCharCode(first.text.charCodeAt(at) ^ bit) + first.text.slice(at + 1);
    for (let at = 0; at < first.text.length; at++) {
        [1, 2, 0x20].forEach((bit) => assert.throws(() => checkProof(changed(at, bit), first.head.hash), `byte ${at}`));
    }
    for (const { index } of first.text.matchAll(/^.|.$/gm)) {
        assert.equal((await check(changed(index, 1))).status, 1, `byte ${index}`);
    }
    const later = (await heads())[1].hash;
    for (const [text, head, why] of [
        [first.text, later, /leads to another head/], [first.text.replace('left', 'right'), undefined, /was changed/],
        [first.text.slice(0, first.text.indexOf('end ')), undefined, /cut off/], ['{}', undefined, /is no proof/],
    ]) {
        assert.match((await check(text, head)).stderr, why);
        assert.throws(() => checkProof(text, head ?? first.head.hash), why);
    }
    for (const text of [`\ufeff${first.text.replaceAll('\n', '\r\n')}`, first.text.trim(), `\n${first.text.replaceAll('\n', ' \n\n  ')}`]) {
        assert.equal((await check(text)).status, 0);
        assert.equal(checkProof(text, first.head.hash).hold, first.hold);
    }
    assert.equal((await prove(first.hold, later, '--head', later)).head.number, 2);
    await notMade(first.hold, /neither that one nor one of the 1 after it/, '--head', 'f'.repeat(64));
    for (let n = 0; n < 200; n++) {
        const bytes = randomBytes(n);
        assert.deepEqual(pagesSha256([...bytes]), [...sha256(bytes)]);
    }
});

test('F59_F36_each_way_to_end_a_call_has_a_proof_that_shows_nothing_else', async (t) => {
    const own = await Port.open(t, cluster, clock);
    const holds = Array.from({ length: 11 }, (_, i) => (i % 2 ? newHold(other, othersKey) : newHold(acme, key)));
    const [lost, othersLost, late, ended] = [newHold(acme, key, 1e6), newHold(other, othersKey, 1e6), newHold(acme, key, 1e6), newHold(acme, key, 1e6)];
    const released = newHold(acme, key);
    await own.all([...holds, lost, othersLost, late, ended, released].map(({ reserve }) => reserve));
    await notMade(holds[0].id, /still open/);
    const settled = await own.batch(holds.map((hold, i) => hold.end('settle', { source: 1, cost: 1000 * (i + 1) })));
    assert.equal(new Set(settled.map(({ index }) => index)).size, 1, 'both orgs are in one entry');
    const [again] = await own.batch([holds[0].end('settle', { source: 1, cost: 5 })]);
    await own.all([released.end('release')]);
    const stream = closingComment((await call({ stream: true })).body.toString());
    const refused = await own.batch([['reserve', { cred: key }, { token: randomBytes(32), ttl_us: 1e6, candidates: [{ amount: 1e15 }] }]]);

    const reach = (count) => until('holds to expire', async () => (await acme.ctl('hold', 'list')).holds.length === count);
    clock.set(clock.now() + 60e3);
    await reach(3);
    assert.match(await screenOf(acme, 'hold list'), /^HOLD +HELD +KEY +ENDS BY ITSELF.*\n([\da-f-]{36} +\$0\.\d+ .*\n){3}/m);
    assert.match(await screenOf(acme, `hold end --hold ${ended.id} --charge 0.0005`), /^Ended the hold: charged \$0\.0005, released \$0\.\d+$/m);
    clock.set(clock.now() + 25 * HOUR);
    await until('the ledger to end the holds', async () => (await acme.show()).held_nanos === 0);
    const assumed = await prove(late.id, await closeHead(), '--head', (await heads()).at(-1).hash);
    assert.deepEqual([assumed.how, assumed.charged_nanos], ['assumed', 1_040_000]);
    await own.all([late.end('settle', { source: 1, cost: 100 })]);
    const head = await closeHead();

    const { commands: log } = await readLog(cluster, 1);
    const placeOf = (id) => log.filter((line) => JSON.stringify(line).includes(id)).map(({ index, ordinal }) => `${index}:${ordinal}`)[0];
    const wanted = [
        ...holds.map((hold, i) => [hold.id, hold, 'settled', (i + 1) * (i % 2 ? 1000 : 1040)]),
        [`${again.index}:0`, holds[0], 'settled', 1040], [placeOf(holds[2].id), holds[2], 'settled', 3120],
        [placeOf(lost.id), lost, 'assumed', 1_040_000], [othersLost.id, othersLost, 'assumed', 1e6], [late.id, late, 'settled', 104],
        [ended.id, ended, 'operator', 500_000], [released.id, released, 'released', 0],
    ];
    const all = [...holds, lost, othersLost, late, ended, released];
    const secrets = [...[key, othersKey, cluster.operatorToken()].flatMap((text) => [Buffer.from(text), sha256(text)]), ...all.map(({ token }) => token)];
    for (const [name, hold, how, amount] of wanted) {
        const proof = await prove(name, head, '--head', head, '--org', hold.tenant.org);
        assert.deepEqual([proof.org, proof.hold, proof.how, proof.charged_nanos], [hold.tenant.org, hold.id, how, amount]);
        const digits = proof.text.replaceAll(/^\S+ |\n/gm, '');
        const shown = (list) => list.filter((bytes) => digits.includes(bytes.toString('hex'))).map(uuidText);
        assert.deepEqual(shown([acme.org, other.org, ...all.map(({ id }) => id)].map(bytesOf)), [hold.tenant.org, hold.id]);
        assert.deepEqual(shown(secrets), []);
    }
    assert.equal((await prove(stream.receipt, head, '--head', head)).charged_nanos, nanos(stream.cost));
    for (const name of [placeOf(holds[1].id), holds[1].id, `${settled[0].index}:${log.find(({ command }) => command.body.hold === holds[1].id).ordinal}`]) {
        await notMade(name, /organisation/);
        const { status, stdout, stderr } = await replay('--data', cluster.dataDir(1), '--prove', name);
        assert.deepEqual([status, stdout], [2, '']);
        assert.match(stderr, /--prove needs --org/);
    }
    await notMade(`${refused[0].index}:0`, /refused/);
    await notMade(`${again.index}:0:${'1'.repeat(64)}`, /another chain.*another cluster/);
    await notMade(`999999:0:${'1'.repeat(64)}`, /log ends at.*another cluster/);
    await notMade(uuidText(own.newId()), /no charge for that call/);
    await notMade('3:0', /not that of a call/);
});

test('F59_heads_go_on_after_the_time_is_set_back', async (t) => {
    const own = await Port.open(t, cluster, clock);
    clock.set(clock.now() + 100 * HOUR);
    await acme.ctl('deposit', '--amount', '1');
    clock.set(clock.now() - 100 * HOUR);
    await cluster.ctl('cluster', 'set-time', '--reason', 'a wrong clock');
    const hold = newHold(acme, key);
    await own.all([hold.reserve]);
    await own.all([hold.end('settle', { source: 1, cost: 100 })]);
    const [then, before] = [clock.now(), (await heads()).length];
    clock.set(then + HOUR);
    const head = await until('a head', async () => (await heads())[before]);
    assert.ok(Math.abs(Date.parse((await prove(hold.id, head.hash)).time) - then) < 60e3, 'the proof has the time of day');
});

test('F59_strangers_read_the_heads_and_the_courier_posts_each', async (t) => {
    const own = await Port.open(t, cluster, clock);
    const follower = new Program(program('holdfastctl'), ['heads', '--follow', '--url', cluster.made.web], { name: 'follow', env: cluster.env });
    t.after(() => follower.kill());
    const secret = `whsec_${randomBytes(32).toString('base64')}`;
    const web = await WebReceiver.start(t, cluster);
    await cluster.ctl('service', 'make', '--name', 'courier', '--out', join(cluster.dir, 'courier.token'));
    web.answers.set('/heads', (response) => response.writeHead(web.got.length === 2 ? 500 : 200).end());
    await follower.waitLine(/"number":1,/);
    await cluster.endEdge(1);
    addCourier(cluster, 1, { relay: { url: 'smtp://127.0.0.1:9' } }, 2000);
    appendFileSync(join(cluster.dir, 'edge-1.conf'), `heads_url = ${web.url('/heads')}\nheads_secret_file = ${save(secret, 'heads.secret')}\n`);
    await cluster.startEdge(1);
    const some = await heads();
    await web.wait('/heads', some.length + 1);
    await cluster.endEdge(1);
    const next = await closeHead();
    await cluster.startEdge(1);
    const got = await web.wait('/heads', some.length + 2);
    assert.deepEqual(got.map(({ json }) => json.head), [some[0], some[1], ...some.slice(1), (await heads()).at(-1)]);
    const { headers, body } = got.at(-1);
    assert.equal(headers['webhook-signature'], new Webhook(secret).sign(next, new Date(headers['webhook-timestamp'] * 1000), body));

    for (let i = 0; i < 260; i++) {
        await own.all([['head_close', { cred: cluster.operatorToken() }]]);
    }
    const all = await heads();
    all.slice(1).forEach((head, i) => assert.deepEqual([head.number, head.previous, head.first], [i + 2, all[i].hash, all[i].last + 1]));
    await follower.waitLine(new RegExp(all.at(-1).hash));
    assert.deepEqual((await run(program('holdfastctl'), ['heads', '--json', '--url', cluster.made.web], { env: cluster.env })).json.heads, all);
    const get = (query) => fetch(`${cluster.made.web}/heads${query}`);
    assert.deepEqual(await (await get('?after=100')).json(), { heads: all.slice(100, 200), next: 200, latest: all.length });
    for (const query of ['?after=-1', '?after=x', '?limit=5']) {
        assert.equal((await get(query)).status, 400);
    }

    // However often strangers ask, the edge asks the ledger once a second. A question would show each new head.
    const [began, seen] = [performance.now(), new Set()];
    for (let i = 0; i < 40; i++) {
        await own.all([['head_close', { cred: cluster.operatorToken() }]]);
        seen.add((await (await get(`?after=${i}`)).json()).latest);
    }
    assert.ok(seen.size <= 2 + (performance.now() - began) / 1000, `${seen.size} questions`);
});

test('F59_the_page_checks_a_proof_without_a_session_and_without_WebCrypto', async (t) => {
    const browser = await launchBrowser('--host-resolver-rules=MAP holdfast.test 127.0.0.1');
    t.after(() => browser.close());
    const page = await browser.newPage();
    const look = async (name) => {
        for (const [colorScheme, viewport] of LOOKS) {
            await Promise.all([page.emulateMedia({ colorScheme }), page.setViewportSize(viewport)]);
            await assertAccessible(page);
            if (process.env.HOLDFAST_PICTURES) {
                await page.screenshot({ path: join(process.env.HOLDFAST_PICTURES, `${name}-${viewport.width}-${colorScheme}.png`) });
            }
        }
    };
    const check = async (head) => {
        await page.getByLabel('Hash of the head').fill(head);
        await page.getByRole('button', { name: 'Check', exact: true }).click();
    };
    await page.goto(`${cluster.made.web.replace(/127\.0\.0\.1|localhost/, 'holdfast.test')}/#/proof`);
    await titled(page, 'Check a proof');
    assert.equal(await page.evaluate('typeof crypto.subtle'), 'undefined');
    await page.getByLabel('Proof', { exact: true }).setInputFiles(save(Buffer.from(`\ufeff${first.text}`, 'utf16le')));
    await check('0'.repeat(64));
    await page.getByText('leads to another head').waitFor();
    await look('proof-refused');
    await check(` ${first.head.hash.toUpperCase()}`);
    await titled(page, 'The charge is proven');
    assert.match(await page.locator('dl').innerText(), new RegExp(`\\$0.00156 \\(cost \\$0.0015, fee \\$0.00006\\).*${acme.org}.*${first.hold}`, 's'));
    await look('proof-proven');
});

test('F59_F43_F45_a_seeded_node_a_backup_and_a_restored_cluster_give_proofs', async (t) => {
    const three = await Cluster.start(t, { edges: 0, providerUrl: cluster.providerUrl });
    const tenant = await Tenant.create(three, 'acme', { deposit: '1' });
    const { api_key: cred } = await tenant.key('k');
    async function charge(on) {
        const own = await Port.open(t, on);
        const hold = newHold(tenant, cred, 600e6, own);
        await own.all([hold.reserve]);
        await own.all([hold.end('settle', { source: 1, cost: 7 })]);
        return hold.id;
    }
    async function backUp(on, n, name) {
        const { index } = await tenant.cluster.ctl('deposit', '--org', tenant.org, '--amount', '1');
        const to = join(on.dir, name);
        return until('a backup', async () => {
            rmSync(to, { recursive: true, force: true });
            return (await on.ledger('backup', n, '--to', to, '--json')).json.index >= index && to;
        }, { everyMs: 200 });
    }
    const leader = await three.leader();
    const lost = 1 + leader % 3;
    const early = await charge(three);
    await three.killNode(lost);
    rmSync(three.dataDir(lost), { recursive: true });
    assert.equal((await three.ledger('seed', lost)).status, 0);
    // A node with a retention fetches the older entries only while it has this folder.
    rmSync(join(three.dataDir(lost), 'history'), { recursive: true });
    appendFileSync(join(three.dir, `node-${lost}.conf`), '\n[log]\nkeep_hours = 1000\ntrim_unarchived = true\n');
    await three.startNode(lost);
    const backup = await backUp(three, leader, 'before');
    const hold = await charge(three);
    await until('the seeded node to lead', async () => (await three.tryCtl('cluster', 'transfer', '--to', String(lost))).status === 0 && await three.leader() === lost);
    const head = await closeHead(three);
    const whole = await backUp(three, leader, 'after');
    const from = (dir, ...more) => ['--head', head, '--org', tenant.org, '--data', dir, ...more];
    const { text } = await prove(hold, head, ...from(whole));
    await prove(early, head, ...from(three.dataDir(leader)));
    assert.equal((await prove(hold, head, ...from(three.dataDir(lost), '--from-backup', backup))).text, text);
    await notMade(hold, /lacks entry 1.*--from-backup/, ...from(three.dataDir(lost)));
    await notMade(early, /from before the backup/, ...from(whole, '--from-backup', backup));
    await notMade(hold, /does not continue the backup|term is older/, '--from-backup', backup);

    const restored = Cluster.make(t, { nodes: 1, edges: 0, providerUrl: cluster.providerUrl });
    await restored.init();
    copyFileSync(join(three.dir, files.operatorToken), join(restored.dir, files.operatorToken));
    assert.equal((await restored.ledger('restore', 1, '--from', whole)).status, 0);
    await restored.startAll();
    const later = await closeHead(restored);
    assert.equal((await prove(hold, later, '--head', later, '--org', tenant.org, '--data', restored.dataDir(1))).charged_nanos, 7);
});

test('F59_F65_the_heads_of_an_old_log_begin_where_its_level_was_raised', async (t) => {
    const { cluster: old } = await openFixture(t, 'de8a761');
    await old.startAll();
    await closeHead(old);
    const { commands } = await readLog(old, 1);
    const { index, ordinal, command: settle } = commands.find(({ command, result }) => command.command === 'settle' && result.code === 'OK');
    const raised = commands.findLast(({ command }) => command.command === 'feature_level');
    assert.equal((await heads(old))[0].first, raised.index);
    await notMade(`${index}:${ordinal}`, /before feature level 6/, '--org', settle.head.org, '--data', old.dataDir(1));
});
