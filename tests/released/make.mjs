// SPDX-License-Identifier: Apache-2.0
// Makes the stored cluster of the last release with that release's programs. See README.md.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { temporary } from '../e2e/lib/place.mjs';
import { environment } from '../e2e/lib/receivers.mjs';
import { Clock, adoptJournals, lastReleasePrograms, moveArchiveMark } from '../e2e/lib/released.mjs';
import { FLAG, nodesAgree, readLog } from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { AGENT_READS } from './agents.mjs';
import { BUDGET_READS } from './budgets.mjs';
import { CEILING_READS } from './ceiling.mjs';
import { Direct } from './direct.mjs';
import { history } from './history.mjs';
import { LATER_READS } from './later.mjs';
import { LEAD_READS } from './leads.mjs';
import { LAST_RELEASE } from './releases.mjs';
import { ROUTING_READS } from './routing.mjs';
import { SERVICE_READS } from './service.mjs';
import { TIER_READS } from './tiers.mjs';

const NODES = [1, 2, 3];
const YEAR = new Date().getUTCFullYear() - 1; // so the history is over

/** The cluster in which the history happens, and what fixture.json will say of it. */
class World {
    orgs = {};
    keys = {};
    tokens = {};
    holds = {};
    receipts = [];
    service; // what service.mjs leaves for the tests
    priceVersion = 0;
    scratch = temporary();
    #endings = [];

    /** As a test's: it runs when the fixture is made. */
    after(ending) {
        this.#endings.push(ending);
    }

    async end() {
        for (const ending of this.#endings) {
            await ending();
        }
    }

    async start(release) {
        const bin = lastReleasePrograms();
        const hasWeb = execFileSync(join(bin, 'holdfastctl'), ['init', '--help']).includes('--web-port');
        const initArgs = ['--plain-http', ...hasWeb ? ['--web-port', '0'] : []];
        this.cluster = new Cluster(temporary(), { nodes: 3, edges: 1, bin, initArgs, env: environment });
        this.clock = new Clock(this.cluster);
        this.clock.set(`${YEAR}-01-27T09:00Z`);
        await this.cluster.init();
        NODES.forEach((n) => appendFileSync(this.conf(n), '\n[limits]\nsegment_mb = 1\n'));
        appendFileSync(this.conf(3), '\n[log]\narchive = archive\nkeep_mb = 1\n');
        this.direct = await Direct.make(release, this.cluster, this.clock);
        await this.travel('01-27T09:10');
        this.level = (await this.cluster.ctl('cluster', 'status')).level;
    }

    conf(n) {
        return join(this.cluster.dir, `node-${n}.conf`);
    }

    has(command) {
        return command in this.direct.kinds;
    }

    /** Stops the nodes, and starts them at another time of the year. */
    async travel(time) {
        await Promise.all([...this.cluster.nodes.keys()].map((n) => this.cluster.endNode(n)));
        this.clock.set(`${YEAR}-${time}Z`);
        await Promise.all(NODES.map((n) => this.cluster.startNode(n)));
        await this.cluster.leader();
        await nodesAgree(this.cluster);
        await this.direct.connect();
    }

    /** Waits until the org has only so many open holds. None expires in the first 30 seconds of a leader. */
    async expire(org, left) {
        await until(`holds of ${org} to expire`, async () => (await this.ctl(org, 'org show')).open_holds === left,
            { everyMs: 500, deadlineMs: 90_000 });
    }

    async lead(n) {
        if (await this.cluster.leader() !== n) {
            await nodesAgree(this.cluster);
            await this.ctl(null, `cluster transfer --to ${n}`);
        }
        await this.direct.connect();
    }

    async startEdge() {
        await this.cluster.startEdge(1);
        await this.cluster.edges.get(1).waitHttp(`${this.cluster.edgeUrl(1)}/readyz`);
    }

    /** Keeps the first receipts of each command and code. */
    #keep(command, code, { index, ordinal, chain }) {
        if (index && chain && this.receipts.filter((one) => one.command === command && one.code === code).length < 2) {
            this.receipts.push({ command, code, receipt: `${index}:${ordinal}:${chain}` });
        }
    }

    /** The arguments of holdfastctl. `words` is split at blanks; `more` is not. */
    args(org, words, ...more) {
        return [...words.trim().split(/ +/), ...more, ...(org ? ['--org', this.orgs[org]] : [])];
    }

    async refused(code, org, words, ...more) {
        const { json, stderr } = await this.cluster.tryCtl(...this.args(org, words, ...more));
        assert.equal(json.error?.code ?? 'OK', code, `${words}: ${stderr}`);
        this.#keep(words.split(' --')[0], code, json);
        return json;
    }

    ctl(org, words, ...more) {
        return this.refused('OK', org, words, ...more);
    }

    async org(name, words) {
        this.orgs[name] = (await this.ctl(null, `org create --name ${name} ${words}`)).org;
    }

    async key(org, label, words = '') {
        const { key, api_key } = await this.ctl(org, `key create --label ${label} ${words}`);
        this.keys[label] = { org: this.orgs[org], key, api_key };
    }

    /** The head of a command of the operator. */
    operator(org) {
        return { org: this.orgs[org], cred: this.cluster.operatorToken() };
    }

    /** Sends one command directly. code: the result that it must have; null: any. */
    async send(command, code = 'OK') {
        let [result] = await this.direct.send([command]);
        if (result.code === 'STALE_CONFIG' && code !== 'STALE_CONFIG') { // as an edge does, learn the version of the rules
            const [name, head, body] = command;
            [result] = await this.direct.send([[name, head, { ...body, rules_version: result.body[2] }]]);
        }
        assert.equal(result.code, code ?? result.code, `${command[0]} at entry ${result.index}: ${result.code}`);
        this.#keep(command[0], result.code, result);
        return result;
    }
}

/** Every list and show command of the release, with its answer. */
async function answers(w) {
    const asked = [];
    const ask = async (org, words) => {
        const args = w.args(org, words);
        asked.push({ args, json: await w.cluster.ctl(...args) });
        return asked.at(-1).json;
    };
    for (const words of ['org list', 'audit --group', 'whoami', ...(w.has('service_make') ? ['service list'] : [])]) {
        await ask(null, words);
    }
    for (const { model } of (await ask(null, 'price list')).prices) {
        await ask(null, `price show ${model}`);
    }
    for (const org of Object.keys(w.orgs)) {
        for (const words of ['org show', 'team list', 'key list', 'budget list', 'audit']) {
            await ask(org, words);
        }
    }
    if (!w.has('hold_end')) {
        return asked;
    }
    const span = `--since ${YEAR}-01-01 --until ${YEAR}-04-01`;
    await until('the usage store', async () => (await w.cluster.ctl('status')).nodes.every((node) => node.usage_lag === 0));
    for (const org of ['acme', 'globex', 'initech']) {
        for (const words of ['hold list', 'alert list', 'outbox list', `usage ${span} --step day`, `calls ${span} --limit 60`]) {
            await ask(org, words);
        }
        const { budgets } = await w.cluster.ctl(...w.args(org, 'budget list'));
        for (const { budget } of budgets.filter((one) => one.scope === 'customer' && one.subject === '*')) {
            await ask(org, `budget show --budget ${budget} --name ann`);
        }
    }
    for (const words of ['customer list', 'limit list', 'guardrail list', 'guardrail show --name strict', 'guardrail bindings',
        'prompt list', 'channel list', 'token list', 'budget show --budget tight', 'gaps', `facts ${span} --limit 60`,
        `usage ${span} --by model --and customer --top 3`, `usage --since ${YEAR}-03-02 --until ${YEAR}-03-05 --step hour`,
        `usage --since ${YEAR}-03-04T10:00:00Z --until ${YEAR}-03-04T10:10:00Z --step minute`,
        ...'team key customer user agent session env model provider'.split(' ').map((by) => `usage ${span} --by ${by}`)]) {
        await ask('acme', words);
    }
    const readsFromLevel = [[7, SERVICE_READS], [9, LATER_READS], [12, AGENT_READS], [15, BUDGET_READS], [17, LEAD_READS], [18, CEILING_READS],
        [19, ROUTING_READS], [20, TIER_READS]];
    for (const [org, words] of readsFromLevel.filter(([level]) => w.level >= level).flatMap(([, reads]) => reads)) {
        await ask(org, words.replaceAll('YEAR', YEAR));
    }
    return asked;
}

/** All nodes end with the same log. Node 2 is killed, and its state lacks the last entries. */
async function stop(w) {
    const { cluster } = w;
    await w.lead(1);
    await cluster.endNode(2);
    const conf = readFileSync(w.conf(2), 'utf8');
    writeFileSync(w.conf(2), `${conf}checkpoint_ms = 60000\n`);
    await cluster.startNode(2);
    writeFileSync(w.conf(2), conf);
    await w.ctl('globex', 'deposit --amount 1.5');
    await w.ctl('globex', 'team create --name last');
    await w.direct.close();
    await nodesAgree(cluster);
    const asked = await answers(w);
    const { nodes: [{ applied_index: index, chain }] } = await nodesAgree(cluster);
    await cluster.killNode(2);
    await cluster.endNode(3);
    await cluster.stop();
    return { stopped: new Date(w.clock.now()).toISOString(), head: { index, chain }, answers: asked };
}

async function prove(w, head) {
    const { cluster } = w;
    const replays = [];
    for (const n of NODES) {
        const { status, json, stderr } = await cluster.replay(n, '--expect-head', `${head.index}:${head.chain}`,
            ...(n === 3 ? ['--archive', join(cluster.dir, 'archive')] : []));
        assert.equal(status, 0, stderr);
        replays.push(json);
    }
    assert.equal((await cluster.replay(3)).status, 2, 'the log of node 3 is not trimmed');
    const { commands } = await readLog(cluster, 1);
    const used = new Set(commands.map(({ command }) => command.command));
    assert.deepEqual(Object.keys(w.direct.kinds).filter((kind) => !used.has(kind)), [], 'history.mjs lacks these commands');
    assert.ok(commands.some(({ result }) => result.flags & FLAG.late), 'no settlement was late');
    const backup = await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'backup'), '--json');
    assert.equal(backup.json.index, head.index, backup.stderr);
    if (w.service) {
        const { receipt, org } = w.service.proven;
        const proof = await cluster.replay(1, '--prove', receipt, '--org', org, '--out', join(cluster.dir, 'charge.proof'));
        assert.equal(proof.status, 0, proof.stderr);
    }
    return { replays, backup: backup.json };
}

function pack(dir, file) {
    adoptJournals(join(dir, 'data/edge-1'), '');
    moveArchiveMark(dir, 'archive');
    const names = readdirSync(dir).filter((name) => !/\.(log|shim)$/.test(name));
    const tar = execFileSync('tar', ['-c', '--sparse', '--sort=name', '--owner=0', '--group=0', '--numeric-owner', '-C', dir, ...names],
        { maxBuffer: 1 << 28 });
    assert.ok(!tar.includes(dir), 'a file names the folder in which it was made');
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, execFileSync('xz', ['-9e'], { input: tar }));
}

const release = LAST_RELEASE.commit;
const file = join(import.meta.dirname, release, 'cluster.tar.xz');
if (existsSync(file)) {
    console.error(`${file} exists. A fixture is made only once.`);
    process.exit(1);
}
const w = new World();
await w.start(release);
await history(w);
const stopped = await stop(w);
const { orgs, keys, tokens, holds, receipts, service, cluster: { dir } } = w;
const fixture = { release, orgs, keys, tokens, holds, receipts, service, ...stopped, ...await prove(w, stopped.head) };
writeFileSync(join(dir, 'fixture.json'), JSON.stringify(fixture, null, 1).replaceAll(`${dir}/`, ''));
await w.end();
pack(dir, file);
console.log(`${file}: ${stopped.head.index} entries, ${statSync(file).size} bytes`);
