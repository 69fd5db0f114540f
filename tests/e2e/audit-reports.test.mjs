// SPDX-License-Identifier: Apache-2.0
// F94: an audit compares the usage store with the log. unit/test_usage_store.c has the ways in which honest stores differ.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test, { after } from 'node:test';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Cluster } from './lib/cluster.mjs';
import { reportOf } from './lib/daily.mjs';
import { program } from './lib/place.mjs';
import { Port, uuidText } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { Clock } from './lib/released.mjs';
import { SOURCE, Tenant, importPrices, priced } from './lib/tenant.mjs';

const CHANGES = Number(process.env.HOLDFAST_USAGE_CHANGES ?? 40);
const draw = fixedChance(1), any = draw.of;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 0, providerUrl: 'http://127.0.0.1:9/v1' });
const clock = new Clock(cluster);
clock.set('2031-02-20T12:00Z');
await cluster.init();
appendFileSync(join(cluster.dir, 'node-1.conf'), '\n[backup]\ndaily = true\nfolder = backups\n[limits]\ndisk_free_mb = 8\ndisk_free_percent = 0\n');
await cluster.startAll();
await importPrices(cluster, { small: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
let port = await Port.open({ after }, cluster, clock);
const acme = await Tenant.create(cluster, 'acme', { deposit: '100', args: ['--allow-provider-cost', 'yes', '--fee-ppm', '40000', '--time-zone', 'Europe/Amsterdam'] });
const keys = [];
for (const team of ['research', 'support']) {
    await acme.ctl('team', 'create', '--name', team);
    keys.push((await acme.key(team, '--team', team)).api_key);
}

const storeOf = (dir) => join(dir, 'usage/usage.sqlite');
const at = (name) => join(cluster.dir, name);
const replay = (data, ...args) => run(program('holdfast-replay'), ['--data', data, ...args]);
const reportsOf = async (data, ...args) => (await replay(data, '--json', ...args)).json.reports;
const summary = ({ result, not_checked: notChecked }) => [result, ...Object.keys(notChecked)].join(' ');

async function hold(key = any(keys)) {
    const it = { hold: port.newId(), token: randomBytes(32) };
    await port.all([['reserve', { cred: key, id: it.hold },
        { token: it.token, ttl_us: 600e6, price_version: 1, customer: any(['globex', 'initech']), candidates: [{ model: 'small', amount: 1e8 }] }]]);
    return it;
}

async function settle(it) {
    const units = [{ unit: 0, n: 1 + draw.below(900) }];
    await port.all([['settle', { org: acme.org }, { ...it, source: SOURCE.provider, provider: 'openai', cost: 1e7 + draw.below(1e6), units }]]);
    return it;
}

async function workAt(time) {
    clock.set(`2031-${time}Z`);
    for (const key of [...keys, keys[0]]) {
        await settle(await hold(key));
    }
}

async function backUp(name) {
    const { status, stderr } = await cluster.ledger('backup', 1, '--to', at(name));
    assert.equal(status, 0, stderr);
    return at(name);
}

function edit(dir, change) {
    const db = new DatabaseSync(storeOf(dir));
    try {
        return change(db);
    } finally {
        db.close();
    }
}

function copyOf(backup, change) {
    rmSync(at('copy'), { recursive: true, force: true });
    cpSync(backup, at('copy'), { recursive: true });
    change(at('copy'));
    return at('copy');
}

async function whileStopped(action) {
    await cluster.endNode(1);
    await action();
    await cluster.startNode(1);
    port = await Port.open({ after }, cluster, clock);
}

// Monday's backup has last month, a 23-hour day, and two calls that change after it.
await workAt('02-20T12:00');
await workAt('02-28T23:30');
await workAt('03-30T09:00');
await workAt('03-31T09:00');
const [running, charged] = [await hold(), await settle(await hold())];
const monday = await backUp('monday');
await settle(running);
await workAt('04-01T09:00');
await acme.ctl('adjust', '--hold', uuidText(charged.hold), '--amount', '0.001');
await acme.ctl('rebate', '--day', '2031-03-31', '--key', 'support', '--model', 'small', '--provider', 'openai', '--cost', '0.002', '--fee', '0');
const tuesday = await backUp('tuesday');

test('F94_an_honest_store_agrees_with_the_log', async () => {
    for (const [data, ...args] of [[monday], [tuesday], [cluster.dataDir(1)], [tuesday, '--from-backup', monday], [tuesday, '--from-backup', tuesday]]) {
        assert.equal(summary(await reportsOf(data, ...args)), 'equal', `${data} ${args}`);
    }
    const withStoreOf = (other) => (copy) => cpSync(storeOf(other), storeOf(copy));
    const withoutStore = (copy) => rmSync(storeOf(copy));
    assert.equal(summary(await reportsOf(copyOf(tuesday, withStoreOf(monday)))), 'equal');
    assert.equal(summary(await reportsOf(at('copy'), '--from-backup', tuesday)), 'equal start');
    assert.equal(summary(await reportsOf(tuesday, '--from-backup', at('copy'))), 'equal start');
    assert.equal(summary(await reportsOf(copyOf(monday, withStoreOf(tuesday)))), 'equal ahead');
    assert.equal(summary(await reportsOf(tuesday, '--from-backup', at('copy'))), 'equal');
    assert.equal(summary(await reportsOf(copyOf(monday, withoutStore))), 'not_checked');
    assert.match(summary(await reportsOf(tuesday, '--from-backup', at('copy'))), /^equal start( names)?$/);
    copyOf(monday, (copy) => edit(copy, (db) => db.exec('DELETE FROM bundles')));
    assert.match((await reportsOf(tuesday, '--from-backup', at('copy'))).cause, /of the start is damaged/);
});

test('F94_a_restored_store_agrees_whether_it_was_copied_or_made_again', async (t) => {
    const spare = Cluster.make(t, { nodes: 1, edges: 0, providerUrl: 'http://127.0.0.1:9/v1' });
    await spare.init();
    Object.assign(spare.env, cluster.env);
    for (const backup of [tuesday, copyOf(tuesday, (copy) => rmSync(storeOf(copy)))]) {
        rmSync(spare.dataDir(1), { recursive: true, force: true });
        const { status, stderr } = await spare.ledger('restore', 1, '--from', backup);
        assert.equal(status, 0, stderr);
        spare.started.add(1);
        await spare.startNode(1);
        await spare.endNode(1);
        for (const args of [[], ['--from-backup', monday]]) {
            assert.equal(summary(await reportsOf(spare.dataDir(1), ...args)), 'equal');
        }
    }
});

/** The lowest bit of each byte matters. Higher ones may lie beyond a figure's 64 bits. */
function flipped(bytes) {
    const changed = Buffer.from(bytes);
    changed[draw.below(changed.length)] ^= 1;
    return changed;
}

/** The columns of each table that reports read, with a way to change each. */
const later = (time) => time + any([1n, 60_000_000n, 86_400_000_000n]);
const COLUMNS = {
    sums: { sum: flipped, who: flipped, time: later, series: (series) => series + 1000n },
    bundles: { bytes: flipped, time: later, series: (series) => series + 4n },
    books: { org: flipped, utc_offset: (code) => code + 7n },
};
const KEYS = { sums: ['series', 'time', 'who'], bundles: ['rowid'], books: ['book'] };

/** Changes, deletes or repeats one row, and returns what it did. */
function changeOneRow(db) {
    const table = any(['sums', 'sums', 'bundles', 'bundles', 'bundles', 'books']), key = KEYS[table];
    const select = db.prepare(`SELECT ${table === 'bundles' ? 'rowid, ' : ''}* FROM ${table}`);
    select.setReadBigInts(true);
    const row = any(select.all()), where = `WHERE ${key.map((name) => `${name} = ?`).join(' AND ')}`, values = key.map((name) => row[name]);
    const how = any([...Object.keys(COLUMNS[table]), 'delete', ...(table === 'bundles' ? ['repeat', 'bytes', 'bytes'] : [])]);
    if (how === 'delete') {
        db.prepare(`DELETE FROM ${table} ${where}`).run(...values);
    } else if (how === 'repeat') {
        db.prepare(`INSERT INTO bundles SELECT * FROM bundles ${where}`).run(...values);
    } else {
        db.prepare(`UPDATE OR REPLACE ${table} SET ${how} = ? ${where}`).run(COLUMNS[table][how](row[how]), ...values);
    }
    return `${table}, ${how}, ${values}`;
}

test('F94_an_audit_finds_each_change_of_one_row', async () => {
    const { digest } = (await replay(tuesday, '--json')).json, months = new Set();
    for (let i = 0; i < CHANGES; i++) {
        let what;
        const copy = copyOf(tuesday, (dir) => { what = edit(dir, changeOneRow); });
        for (const { json } of await Promise.all([replay(copy, '--json'), replay(copy, '--json', '--from-backup', monday)])) {
            assert.deepEqual([json.reports.result, json.digest], ['differ', digest], `change ${i}: ${what}`);
            months.add(json.reports.differences[0]?.day.slice(0, 7));
        }
    }
    assert.ok(['2031-02', '2031-03', '2031-04'].every((month) => months.has(month)), [...months].join());
});

/** Each row of a bundle has the sizes of its names and its sum, and then begins with its team's number. */
function swapTeams(db, beforeMs) {
    for (const { rowid, bytes } of db.prepare('SELECT rowid, bytes FROM bundles WHERE time < ?').all(beforeMs * 1000)) {
        const rows = Buffer.from(bytes);
        for (let i = 0; i < rows.length; i += 4 + rows.readUInt16LE(i) + rows.readUInt16LE(i + 2)) {
            rows[i + 4] = 3 - rows[i + 4];
        }
        db.prepare('UPDATE bundles SET bytes = ? WHERE rowid = ?').run(rows, rowid);
    }
}

test('F94_the_daily_audit_names_a_difference_until_its_command_has_fixed_the_store', async () => {
    const data = cluster.dataDir(1);
    const invoice = async () => (await acme.ctl('statement', '--month', '2031-02', '--team', 'support')).lines;
    let day = 1;
    async function daily() {
        await workAt(`04-0${++day}T09:00`);
        return (await cluster.ledger('daily', 1, '--json')).json;
    }
    const basis = (answer) => [answer.state, reportOf(answer).start.basis];
    const honest = await invoice(), first = await daily();
    // Earlier releases have not checked the store, so their backups cannot vouch for it.
    const report = join(first.backup, 'AUDIT.json');
    writeFileSync(report, JSON.stringify({ ...JSON.parse(readFileSync(report)), reports: undefined }));
    assert.deepEqual(basis(await daily()), ['ok', 'genesis']);
    assert.deepEqual(basis(await daily()), ['ok', 'digest']);

    await whileStopped(() => edit(data, (db) => swapTeams(db, Date.parse('2031-02-21'))));
    assert.equal((await invoice())[0].calls, 2 * honest[0].calls);
    for (const answer of [await daily(), await daily()]) {
        assert.equal(answer.state, 'flawed');
        assert.match(answer.problem, /differs from the log on 2031-02-20; 'holdfastctl replay'/);
        assert.ok(!answer.drift);
    }
    const { stdout, stderr } = await replay(data);
    assert.match(stdout, /^reports +DIFFER: .* on 1 day\n +2031-02-20, org \S+, team \d "\w+", model "small", provider "openai"\n(.*\n)* +has calls 2, not 1$/m);
    assert.match(stdout, /^result +internally consistent\n(.*\n)* +but the reports DIFFER/m);
    assert.match(stderr, /warning: the usage store differs/);
    const { fix } = await reportsOf(data);
    assert.ok(stdout.includes(fix));
    await whileStopped(() => run('sh', ['-c', fix], { env: { ...cluster.env, PATH: `${dirname(program('holdfast-replay'))}:${process.env.PATH}` } }));
    assert.deepEqual(await invoice(), honest);
    const fixed = await daily();
    assert.deepEqual([fixed.state, summary(reportOf(fixed).reports)], ['ok', 'equal']);
});
