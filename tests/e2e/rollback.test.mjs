// SPDX-License-Identifier: Apache-2.0
// An installation is upgraded and used without `cluster upgrade`. It then goes back to the last release, and serves calls.
// So no command may write by itself what that release cannot read.
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { after } from 'node:test';
import { LAST_RELEASE } from '../released/releases.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { lastReleasePrograms } from './lib/released.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { aheadFormat } from './lib/state-file.mjs';
import { Tenant, priced } from './lib/tenant.mjs';

const NEW = dirname(program('holdfastctl'));
const PRICE = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '2e-6', max_input_tokens: 100_000, max_output_tokens: 4096 });
const SUFFIXED = 'acme/large:nitro'; // OpenRouter's row of the base model prices it only under cap_hosts.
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

async function setUp(t) {
    const machine = new Machine(t, mock);
    await machine.install(lastReleasePrograms());
    await machine.setup(...FREE_PORTS);
    writeFileSync(join(machine.home, 'provider.key'), PROVIDER_KEY);
    return machine;
}

/** The provider gets the model PRESET-model. */
function add(machine, preset) {
    return machine.ctl('provider', 'add', `${preset}-1`, '--preset', preset, '--base-url', `${mock}/v1`,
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

test(`rollback to ${LAST_RELEASE.version} serves calls after each preset, the everyday commands and a restore`, async (t) => {
    const machine = await setUp(t);
    await switchTo(machine, NEW);
    const presets = await presetsOf(machine);
    const models = [machine.stands.model, ...presets.map((preset) => `${preset}-model`)];
    writeFileSync(join(machine.home, 'prices.json'), JSON.stringify(Object.fromEntries([...models, 'openrouter/acme/large'].map((model) => [model, PRICE]))));
    await commands(machine, 'holdfastctl price import prices.json');
    for (const preset of presets) {
        await add(machine, preset);
    }
    await machine.ctl('provider', 'route', SUFFIXED, '--to', 'openrouter-1');
    await assertServes(machine, [machine.stands.model, SUFFIXED]);
    await commands(machine, EVERYDAY);
    await machine.install(NEW);
    await commands(machine, `mv holdfast/data/node lost
        holdfastctl setup --dir holdfast --restore kept
        cp -r holdfast grown
        holdfastctl grow --dir grown --hosts 127.0.0.1,127.0.0.2,127.0.0.3
        holdfastctl add-edge --dir grown --host 127.0.0.4`);

    await switchTo(machine, lastReleasePrograms());
    assert.equal((await machine.ctl('cluster', 'status')).level, LAST_RELEASE.level);
    await assertServes(machine, [...models, 'best', SUFFIXED]);
    await commands(machine, AFTERWARDS);
});

test('F117 0.24.0 and this version read each other\'s write-ahead file after a crash, until the level is raised', async (t) => {
    const old = lastReleasePrograms();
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
