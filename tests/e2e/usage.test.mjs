// SPDX-License-Identifier: Apache-2.0
// Who spent what (F40): reports are equal to the books, whatever happens to the nodes. The tests go on from each other.
// HOLDFAST_USAGE_KILLS=100 makes the long proof.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test, { after } from 'node:test';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Load } from './lib/load.mjs';
import { linesUnder } from './lib/manual.mjs';
import { program, root } from './lib/place.mjs';
import { skipWithoutPostgres, startPostgres } from './lib/postgres.mjs';
import { Program, run } from './lib/process.mjs';
import { Tenant, chat, importPrices, nanos, nodesAgree, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const NODES = [1, 2, 3];
const cluster = Cluster.make({ after }, { nodes: 3, edges: 1, initArgs: ['--web-port', '0'] });
const conf = (n) => join(cluster.dir, `node-${n}.conf`);
const storeOf = (n) => join(cluster.dataDir(n), 'usage', 'usage.sqlite');
await cluster.init();
for (const n of NODES) { // many checkpoints, so that a kill often meets one
    appendFileSync(conf(n), `\n[limits]\ncheckpoint_ms = ${n === 1 ? 10 : 100}\n[report]\nusage = on\n`);
}
await cluster.startAll();
await importPrices(cluster, { flat: priced({ input_cost_per_token: '0.000000151', output_cost_per_token: '0.000000607' }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '100', args: ['--fee-ppm', '33333'] });
const poor = await Tenant.create(cluster, 'poor');
await acme.ctl('team', 'create', '--name', 'research');
const key = await acme.key('notebook', '--team', 'research');
const FORMULA = '=HYPERLINK("x"),;@y';

const call = (more, apiKey = key.api_key) => post(cluster.edgeUrl(1), apiKey, chat('flat', more), { headers: {
    'x-holdfast-user': 'ada', 'x-holdfast-agent': 'coder', 'x-holdfast-session': 's1', 'x-holdfast-env': 'test' } });
const usage = async (...args) => (await acme.ctl('usage', ...args)).usage;
const refusal = async (...args) => (await acme.tryCtl(...args)).json.error?.code;
const status = async (n) => (await cluster.ctl('status')).nodes[n - 1];
const has = (row, wanted) => assert.deepEqual(Object.fromEntries(Object.keys(wanted).map((name) => [name, row[name]])), wanted);

const page = readFileSync(join(root, 'docs/guides/reports.md'), 'utf8');
const documented = (words) => [...page.matchAll(/^```\w+\n([^]*?)^```$/gm)].find((block) => block[1].includes(words))[1];
const rebuildNode1 = linesUnder('operate/recovery.md', 'Rebuild the usage store').join('\n').replaceAll(/ \/\S*\/node\b/g, ' data/node-1');
assert.doesNotMatch(rebuildNode1, / \//, 'it removes nothing outside the folder of the cluster');
const shell = async (script, env) => (await run('bash', ['-e', '-c', script], { cwd: cluster.dir, deadlineMs: 120_000,
    env: { PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`, HOLDFAST_CTL_CONF: '', ...env } })).stdout;

const draw = fixedChance(1);

async function lead(n) {
    await until(`node ${n} leads`, async () => await cluster.leader() === n
        || void await cluster.tryCtl('cluster', 'transfer', '--to', String(n)));
}

/** Node 1 starts again with another [report], and leads. */
async function restart(report, meanwhile) {
    await cluster.endNode(1);
    writeFileSync(conf(1), readFileSync(conf(1), 'utf8').replace(/\[report\][^]*/, `[report]\n${report}\n`));
    await meanwhile?.();
    await cluster.startNode(1);
    await lead(1);
}

/** Compares the node's report with replay's own books. Returns a detailed one. */
async function equalsBooks(n) {
    await lead(n);
    const { orgs: [{ accounts_with_tail_nanos: books }], reports } = (await cluster.replay(n, '--org', acme.org)).json;
    assert.equal(reports.result, 'equal');
    const [total] = await usage();
    has(total, { cost_nanos: books.usage, fee_nanos: books.fees, spent_nanos: nanos('100') - books.available });
    return [await usage('--by', 'customer', '--and', 'model', '--step', 'minute'), await acme.ctl('calls', '--limit', '300')];
}

test('F40_a_call_is_in_every_report_at_once', async () => {
    const { headers } = await call({ user: 'globex', metadata: { mock_prompt_tokens: '9', mock_cached_tokens: '4', mock_latency_ms: '40' } });
    const spent = nanos(headers['x-holdfast-request-cost']);
    const [one] = (await acme.ctl('calls')).calls;
    const names = { team: 'research', key: 'notebook', customer: 'globex', user: 'ada', agent: 'coder', session: 's1', env: 'test',
        model: 'flat', provider: /\[provider (\S+)\]/.exec(readFileSync(join(cluster.dir, 'edge-1.conf'), 'utf8'))[1] };
    const figures = { spent_nanos: spent, calls: 1, errors: 0, input_tokens: 9, cached_tokens: 4, output_tokens: 16 };
    has(one, { ...names, ...figures, hold: headers['x-holdfast-hold'], event: 'settled', status: 200 });
    assert.ok(one.took_ms >= one.first_byte_ms && one.first_byte_ms >= 30);
    for (const [by, name] of Object.entries(names)) {
        has((await usage('--by', by, `--${by}`, name, '--since', '1h'))[0], { [by]: name, ...figures, mean_ms: one.took_ms });
    }
    await acme.ctl('adjust', '--hold', one.hold, '--amount', '0.000000007');
    has((await usage('--customer', 'globex'))[0], { spent_nanos: spent - 7, calls: 1 });
    assert.equal(statSync(storeOf(1)).mode & 0o777, 0o600);
});

test('F40_F46_errors_and_refusals_count_once_wherever_they_are_decided', async () => {
    assert.equal((await call({ metadata: { mock_status: '400' } })).status, 400);
    const strict = await acme.key('strict');
    await acme.ctl('guardrail', 'put', '--name', 'words', '--words', 'block', '--word-list', 'plugh');
    await acme.ctl('guardrail', 'bind', '--name', 'words', '--scope', 'key', '--subject', 'strict');
    await acme.ctl('limit', 'put', '--scope', 'key', '--subject', 'strict', '--rpm', '1');
    assert.equal((await call({ text: 'plugh' }, strict.api_key)).status, 400);
    for (let i = 0; i <= 20; i++) { // the edge refuses most of them alone
        assert.equal((await call({}, strict.api_key)).status, i ? 429 : 200);
    }
    assert.equal((await call({}, (await poor.key('theirs')).api_key)).status, 402);
    await until('the tally', async () => (await usage())[0].refused >= 21);
    has((await usage('--agent', 'coder'))[0], { calls: 3, errors: 1, refused: 21 });
    has(await acme.ctl('live'), { opened: 3, settled: 2, released: 1, refused_402: 0, refused_429: 20, blocked: 1, drift_nanos: 0 });
    has(await poor.ctl('live'), { opened: 0, refused_402: 1, negative_attempts: 1 });
    const { calls } = await acme.ctl('calls', '--failed');
    assert.deepEqual(new Set(calls.map((one) => `${one.event} ${one.status} ${one.reason}`)),
        new Set(['released 400 ', 'refused 400 guardrail_blocked', 'refused 429 limit_requests']));
});

test('F36_an_org_sees_its_own_usage_and_a_key_none', async () => {
    assert.deepEqual((await poor.ctl('usage', '--by', 'key')).usage.map((row) => [row.key, row.spent_nanos]), [['theirs', 0]]);
    assert.deepEqual((await poor.ctl('facts')).facts.map((row) => row.org), [poor.org]);
    const file = join(cluster.dir, 'key.token');
    writeFileSync(file, key.api_key, { mode: 0o600 });
    for (const query of ['usage', 'calls', 'facts', 'live', 'gaps']) {
        assert.equal(await refusal(query, '--token-file', file), 'FORBIDDEN');
    }
});

test('F40_the_documented_reports_run_and_no_name_is_a_formula', async () => {
    await call({ user: FORMULA });
    assert.match(await shell(documented('--since 7d --csv'), { HOLDFAST_ORG: 'acme' }), /^email,member,spent,cost,fee,/m);
    const printed = await shell('holdfastctl usage --org acme --by customer --since 7d --csv');
    assert.match(printed, /^customer,spent,cost,fee,/m);
    assert.ok(printed.includes('\n"\'=HYPERLINK(""x""),;\'@y",0.0000'), printed);
    const { admin_token: token } = await acme.ctl('token', 'create', '--label', 'finance', '--role', 'viewer');
    const get = (more) => fetch(cluster.made.web + /`GET (\S+)`/.exec(page)[1] + more, { headers: { authorization: `Bearer ${token}` } });
    assert.equal(await (await get('')).text(), await shell('holdfastctl usage --org acme --by member --csv'));
    assert.equal((await get(`&org=${poor.org}`)).status, 403);
    assert.match(await shell('holdfastctl calls --org acme --event adjusted --csv'), /,-0\.000000007,/);
});

test('F40_every_node_equals_the_books_after_kill_9', async (t) => {
    const load = new Load(cluster, [{ apiKey: key.api_key, clients: 4 }]);
    t.after(() => load.stop());
    for (let i = 0; i < Number(process.env.HOLDFAST_USAGE_KILLS ?? 3); i++) {
        await load.servedMore(90 + draw.below(30));
        const victims = i % 3 === 2 ? NODES : [1 + (await cluster.leader() + i % 3 - 1) % 3];
        const asking = acme.tryCtl('usage'); // the leader's store is being written
        await load.servedMore(1 + draw.below(20));
        await Promise.all(victims.map((n) => cluster.killNode(n)));
        await Promise.all([asking, ...victims.map((n) => cluster.startNode(n))]);
    }
    await load.stop();
    await acme.quiet();
    await nodesAgree(cluster);
    const report = await equalsBooks(3);
    assert.deepEqual(await equalsBooks(2), report);
    assert.deepEqual(await equalsBooks(1), report);
    assert.deepEqual((await usage('--by', 'model')).filter((row) => row.calls).map((row) => row.model), ['flat']);
});

test('F40_facts_are_loaded_into_postgresql_as_documented', { skip: skipWithoutPostgres }, async (t) => {
    const { bin, socket } = await startPostgres(t);
    const env = { PGHOST: socket, PGUSER: 'postgres', ORG: acme.org, PATH: `${dirname(program('holdfastctl'))}:${bin}:${process.env.PATH}` };
    const sql = async (SQL) => (await shell('psql -Atc "$SQL"', { ...env, SQL })).trim();
    await until('PostgreSQL', () => sql('SELECT 1').catch(() => false));
    await sql(documented('CREATE TABLE'));
    assert.match(await shell(documented('COPY'), env), /^COPY \d{3,}/);
    await call({ user: FORMULA });
    assert.equal(await shell(documented('COPY'), env), 'COPY 1\n');
    assert.equal(await sql("SELECT coalesce(customer, ''), (sum(spent) * 1e9)::bigint, sum(calls) FROM facts GROUP BY 1 ORDER BY 2 DESC"),
        (await usage('--by', 'customer')).map((row) => `${row.customer}|${row.spent_nanos}|${row.calls}`).join('\n'));
    const lines = (await shell('holdfastctl facts --org acme --ndjson')).trim().split('\n');
    assert.equal(lines.map((line) => JSON.parse(line).id).join('\n'), await sql('SELECT id FROM facts ORDER BY id'));
});

test('F40_facts_are_followed_through_a_change_of_leader_and_a_restart_of_the_edge', async (t) => {
    const env = { HOLDFAST_CTL_CONF: '', HOLDFAST_TOKEN: (await acme.ctl('token', 'create', '--label', 'feed', '--role', 'viewer')).admin_token };
    const { id } = (await acme.ctl('calls', '--limit', '260')).calls.at(-1); // more than a page
    const commands = ['--ndjson', `--csv --url ${cluster.made.web}`].map((how) => `facts --org acme --since 1h --after ${id} ${how}`);
    const followers = commands.map((words) => new Program(program('holdfastctl'), [...words.split(' '), '--follow'], { cwd: cluster.dir, env }));
    t.after(() => Promise.all(followers.map((one) => one.kill())));
    const allPrint = async (user) => {
        await until('a call', async () => (await call({ user })).status === 200);
        await Promise.all(followers.map((one) => one.waitLine(new RegExp(user))));
    };
    await allPrint('before-it');
    await acme.quiet();
    const leader = await cluster.leader();
    await Promise.all([cluster.endNode(leader), cluster.killEdge(1)]);
    await followers[1].waitLine(/trying again/);
    await cluster.startEdge(1);
    await allPrint('after-it');
    await cluster.startNode(leader);
    for (const [i, signal] of ['SIGINT', 'SIGTERM'].entries()) {
        assert.equal((await followers[i].end({ signal })).code, 0);
        const rows = followers[i].lines.filter((line) => !line.endsWith('trying again'));
        const all = (await shell(`holdfastctl ${commands[i]}`, env)).split('\n');
        assert.deepEqual(rows, all.slice(0, rows.length));
    }
    for (const filter of ['', '--customer nobody']) { // the pipe is closed while it writes, and while it waits
        assert.match(await shell(`set -o pipefail; holdfastctl facts --org acme --follow --csv ${filter} | head -n 1`), /^id,time,/);
    }
});

test('F40_money_does_not_wait_for_a_store_that_is_stuck', async (t) => {
    await restart('backlog_mb = 1\nclose_gaps = false');
    const lock = new DatabaseSync(storeOf(1));
    lock.exec('PRAGMA busy_timeout = 20000; BEGIN IMMEDIATE');
    const load = new Load(cluster, [{ apiKey: key.api_key, clients: 8 }]);
    t.after(() => load.stop());
    await cluster.nodes.get(1).waitLine(/facts about usage are dropped/, { deadlineMs: 90_000 });
    await load.servedMore(20);
    await load.stop();
    assert.deepEqual(Object.keys(load.answers()), ['200']);
    assert.ok((await status(1)).usage_lag > 100);
    lock.close();
    await acme.quiet();
    await lead(1);
    assert.equal(await refusal('usage'), 'USAGE_INCOMPLETE');
    assert.equal((await acme.ctl('gaps')).gaps.length, 1);
    assert.deepEqual([(await status(1)).usage_gaps, (await status(2)).usage_gaps], [1, 0]);
    assert.ok((await status(1)).usage_lag < 100);
    assert.match(await shell('holdfastctl status'), /USAGE LAG +USAGE GAPS .* WHY$/m);
    assert.ok((await usage('--partial'))[0].cost_nanos < (await acme.show()).usage_nanos);
});

test('F40_usage_can_be_off_and_is_rebuilt_as_documented', async () => {
    await restart('usage = off');
    assert.equal((await call()).status, 200);
    assert.equal(await refusal('usage'), 'USAGE_OFF');
    has(await status(1), { usage_lag: undefined, usage_gaps: undefined });
    await restart('usage = on', () => shell(rebuildNode1));
    assert.deepEqual(await equalsBooks(1), await equalsBooks(2));
});

test('F40_F43_a_seeded_node_tells_what_it_lacks_until_it_is_rebuilt', async () => {
    await restart('usage = on', async () => { // with usage = off, seed copies no usage store
        rmSync(cluster.dataDir(1), { recursive: true });
        await shell('sed "s/^usage = on/usage = off/" node-1.conf >off.conf && holdfast-ledger seed --config off.conf');
    });
    assert.deepEqual((await acme.ctl('gaps')).gaps.map((gap) => gap.since), [null]);
    assert.equal(await refusal('facts'), 'USAGE_INCOMPLETE');
    await restart('usage = on', () => shell(`holdfast-ledger backup --config node-2.conf --to backup
        ${rebuildNode1.replace('holdfast-replay', '$& --archive backup/log')}`));
    const rebuilt = await usage('--by', 'customer');
    await lead(2);
    assert.deepEqual(rebuilt, await usage('--by', 'customer'));
});
