// SPDX-License-Identifier: Apache-2.0
// An installation is upgraded and used without `cluster upgrade`. It then goes back to its release, and serves calls.
// So no command may write by itself what that release cannot read.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import test, { after } from 'node:test';
import { releasesWithLevel } from '../released/releases.mjs';
import { Cluster } from './lib/cluster.mjs';
import { linesUnder } from './lib/manual.mjs';
import { type } from './lib/pages.mjs';
import { secretOf, signedIn, stranger } from './lib/people.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { oldPrograms } from './lib/released.mjs';
import { sendRoute } from './lib/routes.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { aheadFormat } from './lib/state-file.mjs';
import { Tenant, priced } from './lib/tenant.mjs';

const NEW = dirname(program('holdfastctl'));
const PRICE = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '2e-6', max_input_tokens: 100_000, max_output_tokens: 4096 });
const mock = await startMock({ after });

const EVERYDAY = `
holdfastctl provider set openrouter-1 --set price_factor=2
holdfastctl provider route best --to anthropic-1=anthropic-model,xai-1=xai-model --set price_model=gpt-4o-mini
holdfastctl provider show > providers.conf
holdfastctl provider apply providers.conf
holdfastctl price set own --input 1 --output 2
holdfastctl team create --name lab
holdfastctl key create --label ci --team lab --budget 5
holdfastctl member invite --email ann@example.com --team lab --mail no
holdfastctl budget put --scope member --subject '*' --window monthly --limit 9
holdfastctl limit put --scope team --subject lab --rpm 100
holdfastctl guardrail put --name strict --pii redact
holdfastctl export > org.yaml
holdfastctl daily --dir holdfast
holdfastctl backup --dir holdfast --to "$PWD/kept"`;

/** They read what the new version has left. */
const AFTERWARDS = `
holdfastctl status --strict --wait 20
holdfastctl provider set anthropic-1 --set price_factor=2
holdfastctl apply org.yaml --dry-run
holdfastctl daily --dir holdfast
holdfast-replay --data kept
holdfast-edge --config edge-10/edge.conf --check
holdfast-edge --config machine-2/edge.conf --check
mkdir machine-2/data
holdfast-ledger --config machine-2/node.conf --check`;

const commands = (machine, script) => machine.shell(script, { HOLDFAST_CTL_CONF: machine.dir });

async function switchTo(machine, bin) {
    await machine.install(bin);
    await machine.run();
}

async function setUp(t, release) {
    const machine = new Machine(t, mock);
    await machine.install(oldPrograms(release));
    await machine.setup(...FREE_PORTS);
    writeFileSync(join(machine.home, 'provider.key'), PROVIDER_KEY);
    return machine;
}

/** The provider gets the model PRESET-model. */
function add(machine, preset, number = 1) {
    return machine.ctl('provider', 'add', `${preset}-${number}`, '--preset', preset, '--base-url', `${mock}/v1`,
        '--key-file', join(machine.home, 'provider.key'), '--models', `${preset}-model`);
}

async function assertServes(machine, models) {
    for (const model of models) {
        const response = await machine.call(model);
        assert.equal(response.status, 200, `${model}: ${await response.text()}`);
    }
}

/** The error for an unknown preset names all of them. */
async function presetsOf(machine) {
    const said = await commands(machine, 'holdfastctl provider add unknown 2>&1 || true');
    return /one of ((?:\w+, )+\w+)/.exec(said)[1].split(', ');
}

for (const { commit, version, level } of releasesWithLevel(15)) {
    test(`rollback to ${version} serves calls after each preset, the everyday commands and a restore`, async (t) => {
        const machine = await setUp(t, commit);
        await switchTo(machine, NEW);
        const presets = await presetsOf(machine);
        const models = [machine.stands.model, ...presets.map((preset) => `${preset}-model`)];
        writeFileSync(join(machine.home, 'prices.json'), JSON.stringify(Object.fromEntries(models.map((model) => [model, PRICE]))));
        await commands(machine, 'holdfastctl price import prices.json');
        for (const preset of presets) {
            await add(machine, preset);
        }
        await assertServes(machine, [machine.stands.model]);
        await commands(machine, EVERYDAY);
        await machine.install(NEW);
        await commands(machine, `mv holdfast/data/node lost
            holdfastctl setup --dir holdfast --restore kept
            cp -r holdfast grown
            holdfastctl grow --dir grown --hosts 127.0.0.1,127.0.0.2,127.0.0.3
            holdfastctl add-edge --dir grown --host 127.0.0.4`);

        await switchTo(machine, oldPrograms(commit));
        assert.equal((await machine.ctl('cluster', 'status')).level, level);
        await assertServes(machine, [...models, 'best']);
        await commands(machine, AFTERWARDS);
    });
}

test('after a crash around `cluster upgrade`, 0.22.0 has every entry, or refuses and changes nothing', async (t) => {
    const old = oldPrograms('38e9f2d8');
    const cluster = Cluster.make(t, { nodes: 1, edges: 0, bin: old });
    await cluster.init();
    const config = join(cluster.dir, 'node-1.conf'), data = cluster.dataDir(1);
    appendFileSync(config, '\n[limits]\ncheckpoint_ms = 3600000\n'); // Only a clean stop stores the level.
    await cluster.startAll();
    await Tenant.create(cluster, 'first', { deposit: '1' });
    await cluster.endNode(1);
    cluster.bin = NEW;
    const lastIndex = async () => (await cluster.replay(1)).json.last.index;
    const usesFile = () => existsSync(join(data, 'log/AHEAD'));
    const contents = () => readdirSync(data, { recursive: true }).filter((name) => /data\.mdb$|AHEAD$/.test(name)).sort()
        .map((name) => `${name} ${createHash('sha256').update(readFileSync(join(data, name))).digest('hex')}`);

    await cluster.startAll();
    await Tenant.create(cluster, 'below', { deposit: '1' });
    await cluster.killNode(1);
    assert.ok(!usesFile());
    const oldReplay = await run(join(old, 'holdfast-replay'), ['--data', data, '--json']);
    assert.equal(oldReplay.json.last.index, await lastIndex());

    await cluster.startAll();
    await cluster.ctl('cluster', 'upgrade');
    await Tenant.create(cluster, 'raised', { deposit: '1' });
    await cluster.killNode(1);
    assert.ok(!usesFile(), 'no checkpoint has the level, so every entry must be in a segment');

    await cluster.startAll();
    await Tenant.create(cluster, 'stored', { deposit: '1' });
    await cluster.endNode(1);
    await cluster.startAll();
    await Tenant.create(cluster, 'ahead', { deposit: '1' });
    await cluster.killNode(1);
    assert.ok(usesFile());
    const before = contents();
    const refused = await run(join(old, 'holdfast-ledger'), ['--config', config], { env: cluster.env, check: false });
    assert.notEqual(refused.status, 0);
    assert.match(refused.stdout + refused.stderr, /run a newer version/);
    assert.deepEqual(contents(), before);
    assert.equal((await cluster.replay(1)).json.orgs.length, 5);
});

test('F117 0.24.0 and this version read each other\'s write-ahead file after a crash, until the level is raised', async (t) => {
    const old = oldPrograms('63c1f8ae');
    const cluster = Cluster.make(t, { nodes: 1, edges: 0, bin: old });
    await cluster.init();
    const config = join(cluster.dir, 'node-1.conf'), log = join(cluster.dataDir(1), 'log');
    appendFileSync(config, '\n[limits]\ncheckpoint_ms = 3600000\n'); // Only a clean stop stores the level.
    await cluster.startAll();
    await Tenant.create(cluster, 'first', { deposit: '1' });
    await cluster.endNode(1);
    let orgs = (await cluster.replay(1)).json.orgs.length;
    async function writeAndCrash(bin, format) {
        cluster.bin = bin;
        await cluster.startAll();
        await Tenant.create(cluster, `org-${++orgs}`, { deposit: '1' });
        await cluster.killNode(1);
        assert.equal(aheadFormat(log), format);
        assert.equal((await cluster.replay(1)).json.orgs.length, orgs);
    }
    for (const bin of [old, NEW, old, NEW]) {
        await writeAndCrash(bin, 1);
    }

    await cluster.startAll();
    await cluster.ctl('cluster', 'upgrade');
    await cluster.endNode(1);
    await writeAndCrash(NEW, 2);
    const refused = await run(join(old, 'holdfast-ledger'), ['--config', config], { env: cluster.env, check: false });
    assert.match(refused.stdout + refused.stderr, /run a newer version/);
    assert.ok(!existsSync(join(cluster.dataDir(1), 'REPAIRED')));
});

test('provider changes warn of what 0.21.0 wrote at level 15, the manual removes it, and new defaults wait for level 16', async (t) => {
    const machine = await setUp(t, '11b6b659');
    const settings = async () => (await machine.ctl('provider', 'show')).text.match(/^(cache_marks|trust_cost) = .*/gm) ?? [];
    const advice = ({ warnings }) => String(warnings).match(/provider set \S+ --set \w+=\w*/g) ?? [];
    await switchTo(machine, oldPrograms('db718756'));
    await add(machine, 'anthropic');
    await add(machine, 'xai');

    await switchTo(machine, NEW);
    assert.deepEqual(advice(await add(machine, 'xai', 2)),
        ['provider set xai-2 --set trust_cost=auto', 'provider set anthropic-1 --set cache_marks=', 'provider set xai-1 --set trust_cost=']);
    assert.equal(advice(await add(machine, 'perplexity'))[0], 'provider set perplexity-1 --set trust_cost=auto');
    assert.deepEqual(await settings(), ['cache_marks = add', 'trust_cost = auto'], 'an upgrade changes no setting');
    for (const line of linesUnder('operate/upgrade-notes.md', 'Remove newer provider settings')) {
        await type([machine], line);
    }
    await switchTo(machine, oldPrograms('11b6b659'));
    await assertServes(machine, [machine.stands.model]);

    await switchTo(machine, NEW);
    await machine.ctl('cluster', 'upgrade', '--level', '16');
    assert.deepEqual([advice(await add(machine, 'anthropic', 2)), advice(await add(machine, 'xai', 3))], [[], []]);
    assert.deepEqual(await settings(), ['cache_marks = add', 'trust_cost = auto']);
});

test('a price that was set with 0.21.0 stays when other calls begin to pay for the answering model', async (t) => {
    const server = createServer((request, response) => request.resume().on('end', () => {
        response.setHeader('content-type', 'application/json');
        response.end(JSON.stringify({ model: 'gpt-4o', choices: [], usage: { prompt_tokens: 10, completion_tokens: 10 } }));
    })).listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close().closeAllConnections());
    const machine = new Machine(t, `http://127.0.0.1:${server.address().port}`);
    await machine.install(oldPrograms('db718756'));
    await machine.setup(...FREE_PORTS);
    await machine.run();
    await machine.ctl('price', 'set', 'gpt-5.6', '--input', '1', '--output', '1');
    const costOf = async (model) => Number((await machine.call(model)).headers.get('x-holdfast-request-cost')).toFixed(7);

    await switchTo(machine, NEW);
    assert.deepEqual([await costOf('gpt-5.6'), await costOf('gpt-4o-mini')], ['0.0000200', '0.0000075']);
    await machine.ctl('cluster', 'upgrade');
    await machine.ctl('provider', 'list'); // The edge first reads the newest prices.
    assert.deepEqual([await costOf('gpt-5.6'), await costOf('gpt-4o-mini')], ['0.0000200', '0.0001250']);
});

test('sign-in works at level 19 despite a block from level 17, but not after a later block', async (t) => {
    const machine = await setUp(t, 'db718756');
    await switchTo(machine, NEW);
    async function signIn(person) {
        const request = { method: 'POST', body: new URLSearchParams({ client_id: 'holdfast' }) };
        const grant = await (await fetch(new URL('/oauth/device_authorization', machine.stands.base_url), request)).json();
        return person.send('terminal/confirm', { ticket: grant.verification_uri.split('ticket=')[1], code: grant.user_code });
    }
    async function withBlockedKey(email) {
        const { link } = await machine.ctl('member', 'invite', '--email', email, '--mail', 'no'), web = new URL(link).origin;
        const person = signedIn(web, await stranger(web).send('invite/accept', { token: secretOf(link) }));
        const { label } = (await signIn(person)).json;
        await machine.ctl('key', 'set', '--key', label, '--blocked', 'yes');
        return Object.assign(person, { label });
    }
    const [ann, bob] = [await withBlockedKey('ann@example.com'), await withBlockedKey('bob@example.com')];
    await machine.ctl('cluster', 'upgrade', '--level', '18');
    const eve = await withBlockedKey('eve@example.com');
    assert.equal((await signIn(ann)).status, 403, 'level 18 keeps its rule');
    await machine.ctl('cluster', 'upgrade');
    assert.equal((await signIn(ann)).status, 200);
    assert.match((await signIn(eve)).json.error.message, /ask an admin to revoke that key/);

    await machine.ctl('key', 'set', '--key', ann.label, '--label', 'lost', '--blocked', 'yes');
    machine.key = (await machine.ctl('key', 'rotate', '--key', bob.label)).api_key;
    assert.deepEqual([(await signIn(ann)).status, (await signIn(bob)).status, (await machine.call()).status], [200, 200, 401]);
    await machine.ctl('key', 'set', '--key', 'lost', '--blocked', 'no');
    await machine.ctl('key', 'set', '--key', 'lost', '--blocked', 'yes');
    assert.equal((await signIn(ann)).status, 403);
});

test("below level 18 a child's patterns become names, and a key's pattern works from the raise on", async (t) => {
    const machine = await setUp(t, 'db718756'), root = machine.key;
    await switchTo(machine, NEW);
    async function cut(parent, ...models) {
        const route = { method: 'POST', path: '/v1/keys', body: { budget: '1', models } };
        return JSON.parse((await sendRoute(new URL(machine.stands.base_url).origin, parent, route)).text);
    }
    const { api_key: narrow } = await cut(root, 'gpt-4o', 'gpt-4o-mini');
    assert.deepEqual((await cut(narrow, '*-mini')).models, ['gpt-4o-mini']);
    const none = await cut(narrow, 'o1*');
    assert.deepEqual([none.models, none.notice], [['(none)'], 'No model that the parent key can call matches the pattern.']);
    const named = Array.from({ length: 15 }, (_, i) => `a${i}`), full = await cut(root, ...named, 'gpt-4o*');
    assert.deepEqual([full.models, full.notice.split(',')[0]], [[...named, 'gpt-4o'], 'A child key has at most 16 models']);

    const key = await machine.ctl('key', 'create', '--label', 'pattern', '--models', 'gpt-4o*');
    assert.match(key.notice, /until 'holdfastctl cluster upgrade'/);
    machine.key = key.api_key;
    assert.equal((await machine.call('gpt-4o-mini')).status, 403);
    await machine.ctl('cluster', 'upgrade');
    assert.deepEqual((await cut(narrow, '*-mini')).models, ['*-mini']);
    await assertServes(machine, ['gpt-4o-mini']);
});

test("provider add reads OpenRouter's list only from level 18 on, where its rows take no model from a key", async (t) => {
    const machine = await setUp(t, 'db718756');
    await switchTo(machine, NEW);
    assert.match(String((await add(machine, 'openrouter')).warnings), /prices were not read: they need feature level 18/);
    await machine.ctl('cluster', 'upgrade');
    assert.doesNotMatch(String((await add(machine, 'openrouter', 2)).warnings), /feature level/);
});
