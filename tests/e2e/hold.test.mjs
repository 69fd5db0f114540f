// SPDX-License-Identifier: Apache-2.0
// holdfast-hold: money for a job whose calls do not go through an edge (F63).
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { redated } from './lib/reload.mjs';
import { Tenant, nanos, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 3, edges: 0 });
const conf = join(cluster.dir, 'ctl.conf');
let orgs = 0;

/** An org with $10; hold(args, script) runs a shell script while money is held. */
async function payer() {
    const tenant = await Tenant.create(cluster, `payer-${++orgs}`, { deposit: '10' });
    const key = await tenant.key('k');
    const env = { HOLDFAST_API_KEY: key.api_key };
    const hold = (max, command, more = []) =>
        run(program('holdfast-hold'), ['--config', conf, '--max', max, ...more, '--', ...command], { env, check: false });
    return { tenant, key, env, hold, spent: async () => (await tenant.quiet()).usage_nanos };
}

test('F63_a_job_is_charged_what_it_reports', async () => {
    const { hold, spent } = await payer();
    const done = await hold('2.50', ['sh', '-c', 'echo 0.40 >"$HOLDFAST_COST_FILE"; echo 1.25 >>"$HOLDFAST_COST_FILE"; exit 7']);
    assert.equal(done.status, 7, 'the exit status is the job\'s');
    assert.match(done.stderr, /^holdfast-hold: charged \$1\.25, released \$1\.25 \(hold [0-9a-f-]{36}\)\n$/);
    assert.equal(await spent(), nanos('1.25'));
});

test('F63_a_cost_counts_as_programs_print_floats_and_is_rounded_up', async () => {
    const { hold, spent } = await payer();
    let sum = 0;
    for (const [printed, charged] of [['1e-05', '0.00001'], ['2.5E-7 USD', '0.00000025'], ['0.30000000000000004', '0.300000001'], ['-0.0', '0'], ['+.5', '0.5']]) {
        await hold('1', ['sh', '-c', `echo ${printed} >"$HOLDFAST_COST_FILE"`]);
        sum += nanos(charged);
        assert.equal(await spent(), sum, printed);
    }
    assert.match((await hold('1', ['sh', '-c', 'echo -1e-05 >"$HOLDFAST_COST_FILE"'])).stderr, /the whole \$1\.00/);
});

test('F63_a_job_that_reports_nothing_or_nonsense_or_too_much_costs_the_maximum', async () => {
    const { hold, spent } = await payer();
    assert.match((await hold('1', ['true'])).stderr, /did not say what it cost: the whole \$1\.00 is charged/);
    assert.match((await hold('1', ['sh', '-c', 'echo much >"$HOLDFAST_COST_FILE"'])).stderr, /'much'.*the whole \$1\.00/);
    assert.match((await hold('1', ['sh', '-c', 'echo 5 >"$HOLDFAST_COST_FILE"'])).stderr, /cost \$5\.00, more than was held: \$1\.00/);
    assert.equal(await spent(), nanos('3'));
});

test('F63_no_money_no_job', async (t) => {
    const { hold, spent, tenant, key } = await payer();
    const ran = join(temporary(t), 'ran');
    const refused = await hold('10.01', ['touch', ran]);
    assert.equal(refused.status, 125);
    assert.match(refused.stderr, /INSUFFICIENT_CREDIT/);
    await tenant.budget('key', key.key, '0.50');
    const bounded = await hold('0.51', ['touch', ran]);
    assert.equal(bounded.status, 125);
    assert.match(bounded.stderr, /BUDGET|BUDGET_EXCEEDED|REQUEST_EXCEEDS_BUDGET/);
    assert.ok(!existsSync(ran));
    const missing = await hold('0.50', ['/no/such/program']);
    assert.equal(missing.status, 127);
    assert.match(missing.stderr, /nothing is charged/);
    assert.equal(await spent(), 0);
});

test('F63_the_ctl_conf_of_a_cluster_with_a_dashboard_is_read_without_the_operators_files', async (t) => {
    const { env, spent } = await payer();
    const [made, machine] = [temporary(t), temporary(t)];
    await cluster.ctl('init', '--out', made, '--ports', 'auto', '--web-port', '0', '--provider-url', cluster.providerUrl);
    cpSync(join(made, 'ctl.conf'), join(machine, 'ctl.conf'));
    for (const name of ['cluster.conf', 'certs']) {
        cpSync(join(cluster.dir, name), join(machine, name), { recursive: true });
    }
    const hold = (config) => run(program('holdfast-hold'), ['--config', config, '--max', '1', '--', 'true'], { env, check: false });
    for (const config of [join(machine, 'ctl.conf'), machine]) {
        const { status, stderr } = await hold(config);
        assert.equal(status, 0, stderr);
    }
    assert.equal(await spent(), nanos('2'));
    writeFileSync(join(machine, 'ctl.conf'), 'urll = x\n', { flag: 'a' });
    assert.match((await hold(machine)).stderr, /unknown key 'urll' in \[web\]/);
});

test('F63_a_missing_certificate_is_named_at_once', async (t) => {
    const { env } = await payer();
    const wrong = join(temporary(t), 'ctl.conf');
    writeFileSync(wrong, `[ledger]\ncluster = ${join(cluster.dir, 'cluster.conf')}\nca = no.crt\ncert = no.pem\n`);
    const { status, stderr } = await run(program('holdfast-hold'),
        ['--config', wrong, '--max', '1', '--timeout', '1h', '--', 'true'], { env, check: false });
    assert.equal(status, 125);
    assert.match(stderr, /not started: .*no\.(pem|crt): No such file/);
});

test('F120_an_expired_certificate_is_named_as_the_cause', async (t) => {
    const { env } = await payer();
    const dir = temporary(t);
    for (const name of ['ctl.conf', 'cluster.conf', 'certs']) {
        cpSync(join(cluster.dir, name), join(dir, name), { recursive: true });
    }
    const certificate = join(dir, 'certs/ctl.pem');
    writeFileSync(certificate, redated(readFileSync(certificate, 'utf8'), 2020, 2021));
    const args = ['--config', join(dir, 'ctl.conf'), '--max', '1', '--timeout', '5', '--', 'true'];
    const { status, stderr } = await run(program('holdfast-hold'), args, { env, check: false });
    assert.equal(status, 125);
    assert.match(stderr, /our certificate has expired/);
});

test('F63_a_job_outlives_the_leader_and_is_charged_once', async (t) => {
    const { env, spent, tenant } = await payer();
    const goes = join(temporary(t), 'goes');
    const script = 'trap "echo 0.75 >$HOLDFAST_COST_FILE; exit 3" TERM; touch "$0"; while :; do sleep 0.05; done';
    const job = new Program(program('holdfast-hold'), ['--config', conf, '--max', '2', '--', 'sh', '-c', script, goes], { env });
    t.after(() => job.end());
    await until('the job to run', () => existsSync(goes));
    assert.equal((await tenant.show()).held_nanos, nanos('2'));
    const leader = await cluster.leader();
    await cluster.killNode(leader);
    job.signal('SIGTERM'); // it is passed on to the job
    assert.deepEqual(await job.exited, { code: 3, signal: null });
    await cluster.startNode(leader);
    assert.equal(await spent(), nanos('0.75'));
    assert.equal((await tenant.show()).settled, 1);
});

/**
 * @param {string} config
 * @param {string} apiKey
 * @param {...string} options
 */
function startEndlessJob(config, apiKey, ...options) {
    const job = new Program(program('holdfast-hold'),
        ['--config', config, ...options, '--max', '1', '--', 'sh', '-c', 'echo running && exec tail -f /dev/null'],
        { env: { HOLDFAST_API_KEY: apiKey } });
    const sockets = () => readdirSync(`/proc/${job.pid}/fd`).filter((fd) => Number(fd) > 2)
        .map((fd) => readlinkSync(`/proc/${job.pid}/fd/${fd}`)).filter((target) => target.startsWith('socket:'));
    return { job, sockets };
}

test('F107_holdfast_hold_has_no_connection_while_its_job_runs', async (t) => {
    const { key, spent } = await payer();
    const folder = temporary(t);
    for (const name of ['ctl.conf', 'certs']) {
        cpSync(join(cluster.dir, name), join(folder, name), { recursive: true });
    }
    writeFileSync(join(folder, 'cluster.conf'), readFileSync(join(cluster.dir, 'cluster.conf'), 'utf8').replaceAll('127.0.0.1', 'localhost'));
    await cluster.ctl('status', '--strict', '--wait', '30');
    // Each node has two addresses, because it announces itself by its IP address.
    await cluster.ctl('cluster', 'transfer', '--to', '2');
    await cluster.ctl('status', '--strict', '--wait', '30');
    const { job, sockets } = startEndlessJob(join(folder, 'ctl.conf'), key.api_key);
    try {
        await job.waitLine(/running/);
        await until('the connections to end', () => sockets().length === 0);
    } finally {
        await job.end();
    }
    assert.equal(await spent(), nanos('1'));
});

test('F107_holdfast_hold_leaves_no_connection_after_an_outage', async (t) => {
    const single = await Cluster.start(t, { nodes: 1, edges: 0 });
    const key = await (await Tenant.create(single, 'patient', { deposit: '10' })).key('k');
    const node = single.nodes.get(1);
    node.signal('SIGSTOP');
    const { job, sockets } = startEndlessJob(join(single.dir, 'ctl.conf'), key.api_key, '--timeout', '60');
    try {
        const seen = new Set();
        await until('two attempts to time out', () => {
            sockets().forEach((socket) => seen.add(socket));
            return seen.size >= 3;
        });
        node.signal('SIGCONT');
        await job.waitLine(/running/);
        await until('the connections to end', () => sockets().length === 0);
    } finally {
        node.signal('SIGCONT');
        await job.end();
    }
});

test('F63_a_job_is_charged_although_its_certificate_has_gone', async (t) => {
    const { env, spent } = await payer();
    const folder = temporary(t);
    for (const name of ['ctl.conf', 'cluster.conf', 'certs']) {
        cpSync(join(cluster.dir, name), join(folder, name), { recursive: true });
    }
    await run(program('holdfast-hold'), ['--config', folder, '--max', '1', '--', 'rm', '-r', join(folder, 'certs')], { env });
    assert.equal(await spent(), nanos('1'));
});

test('F63_the_client_of_the_documentation_works', async (t) => {
    const { env, spent } = await payer();
    const folder = temporary(t);
    const library = existsSync('/usr/include/msgpack/pack.h') && (await run('sh', ['-c', 'ls /usr/lib/*/libmsgpack-c.so'], { check: false })).status === 0
        ? '-lmsgpack-c' : '-lmsgpackc';
    await run('cc', ['-Wall', '-Werror', join(root, 'docs/examples/client.c'), '-o', 'client', '-lnng', library, '-lcrypto'], { cwd: folder });
    const leader = await cluster.leader();
    const text = readFileSync(join(cluster.dir, 'cluster.conf'), 'utf8');
    const [, address] = new RegExp(`\\[node ${leader}\\][^[]*?^client *= *(\\S+)`, 'm').exec(text);
    const [, uuid] = /^uuid *= *(\S+)/m.exec(text);
    const certs = join(cluster.dir, 'certs');
    const [, ca, cert] = /^ca *= *(\S+)[\s\S]*^cert *= *(\S+)/m.exec(readFileSync(conf, 'utf8'));
    assert.ok(existsSync(certs));
    const said = await run(join(folder, 'client'), [`tls+tcp://${address}`, `node-${leader}.ledger.holdfast`,
        join(cluster.dir, ca), join(cluster.dir, cert), uuid], { env });
    assert.equal(said.stdout, 'reserve: code 0\nsettle: code 0\n');
    assert.equal(await spent(), nanos('0.10'));
});

test('F63_every_reserve_has_a_deadline_so_a_late_copy_holds_nothing', async () => {
    const { commands } = await readLog(cluster, await cluster.leader());
    const seconds = commands.filter((c) => c.command.command === 'reserve').map((r) => r.command.head.deadline_us / 1e6 - Date.parse(r.time) / 1000);
    assert.ok(seconds.length > 1);
    assert.ok(seconds.every((s) => s > 0 && s < 60), `${seconds}`);
});
