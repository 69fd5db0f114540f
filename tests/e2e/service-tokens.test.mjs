// SPDX-License-Identifier: Apache-2.0
// All services of an edge take a new token in the same way: by themselves, and on SIGHUP.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { reload, replace } from './lib/reload.mjs';
import { until } from './lib/wait.mjs';

const RIGHTS = ['mail', 'people', 'billing', 'batches'];
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
await cluster.init();
await cluster.startNode(1);
const file = (name) => `${cluster.dir}/${name}`;
const conf = file('edge-1.conf');
const edit = (from, to) => replace(conf, readFileSync(conf, 'utf8').replaceAll(from, to));
const writeTokens = (suffix, textOf) => RIGHTS.forEach((right) => replace(file(`${right}.${suffix}`), textOf(right)));
const good = (right) => readFileSync(file(`${right}.made`));
for (const right of RIGHTS) {
    await cluster.ctl('service', 'make', '--name', right, '--rights', right, '--out', file(`${right}.made`));
}
writeTokens('first', () => 'unknown');
replace(file('stripe.key'), 'sk_test_none');
replace(file('stripe.whsec'), 'whsec_none');
edit('[edge]\n', '[edge]\nmetrics = 127.0.0.1:0\n');
appendFileSync(conf, `[courier]\ntoken_file = mail.first\nvault = vault.key\n[people]\ntoken_file = people.first
[batches]\ntoken_file = batches.first\n[billing]\ntoken_file = billing.first\nsecret_key_file = stripe.key
webhook_secret_file = stripe.whsec\napi_url = http://127.0.0.1:1\n`);
await cluster.startEdge(1);
const edge = cluster.edges.get(1);
const [, port] = await edge.waitLine(/metrics_listening.*"port":(\d+)/);

const logged = (...events) => Promise.all(events.map((event) => edge.waitLine(new RegExp(`"event":"${event}"`))));
async function gauges() {
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    return text.match(/(?<=^holdfast_edge_\w+_unavailable )\d/gm).join('');
}
async function allRefused() {
    await logged('courier_refused', 'sign_in_unavailable', 'payments_unavailable', 'batch_poller_unavailable');
    assert.equal(await gauges(), '111');
}
async function allAccepted() {
    await logged('courier_on_duty', 'sign_in_ready', 'payments_ready');
    await until('no trouble', async () => await gauges() === '000');
}

test('each service reads a new token without a signal, and keeps it if the file turns bad', async () => {
    await allRefused();
    writeTokens('first', good);
    await allAccepted();
    writeTokens('first', () => '');
    await logged('courier_keeps_secret', 'sign_in_keeps_token', 'payments_keep_token', 'batch_poller_keeps_token');
    assert.equal(await gauges(), '000');
});

test('each service takes another token_file on SIGHUP, and then watches that file', async () => {
    writeTokens('second', () => 'unknown');
    edit('.first', '.second');
    await reload(edge);
    await allRefused();
    assert.doesNotMatch(edge.lines.join('\n'), /restart_needed/);
    writeTokens('second', good);
    await allAccepted();
});

test('a reload says that removing a section with only a token_file needs a restart', async () => {
    edit('[people]\ntoken_file = people.second\n', '');
    await reload(edge);
    await edge.waitLine(/restart_needed.*\[people\] on or off/);
});
