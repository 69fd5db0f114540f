// SPDX-License-Identifier: Apache-2.0
// The benchmark's runner in its smallest form: every scenario measures something, nothing fails, and
// what it writes is what the tables are made of. Its figures are not looked at.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { warmUp } from '../bench/lib/calls.mjs';
import { chart } from '../bench/lib/chart.mjs';
import { family } from '../bench/lib/machine.mjs';
import { alternating, judge, ratios } from '../bench/lib/pairs.mjs';
import { makeAuthority } from './lib/authority.mjs';
import { program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { until } from './lib/wait.mjs';

const bench = join(root, 'tests/bench/run');
const env = { HOLDFAST_BIN: join(program('holdfast-bench'), '..') };

test('every_scenario_of_the_benchmark_runs', async () => {
    const names = (await run(bench, ['--list'], { env })).stdout.trim().split('\n').map((line) => line.split(' ')[0]);
    assert.ok(names.length >= 9);
    const { stdout } = await run(bench, ['--quick', '--markdown'], { env, deadlineMs: 240_000 });
    for (const name of names) {
        const result = JSON.parse(readFileSync(join(root, 'build/bench/quick', `${name}.json`), 'utf8'));
        assert.ok(stdout.includes(`### ${result.title}`), name);
        assert.ok(result.machine.cores > 0 && result.versions.node && result.settings.quick);
        assert.ok(result.rows.length > 0, name);
        for (const row of result.rows) {
            const { key } = result.columns[0];
            assert.ok(row.summary[key].median > 0, `${name}: ${row.name}: ${key}`);
            assert.equal(row.runs.reduce((sum, one) => sum + (one.failed ?? 0), 0), 0, `${name}: ${row.name}: failures`);
        }
    }
});

test('a_verdict_is_the_median_of_the_ratios_of_alternating_pairs', async () => {
    const order = [];
    const row = (id, figures) => ({ id, name: id, measure: (round) => order.push(id) && { per_cpu_second: figures[round] } });
    const rows = await alternating({ runs: 4 }, [row('holdfast', [10, 40, 90, undefined]), row('nginx', [10, 20, 10, 1])]);
    assert.deepEqual(order, ['holdfast', 'nginx', 'nginx', 'holdfast', 'holdfast', 'nginx', 'nginx', 'holdfast']);
    const result = { rows, verdicts: [] };
    for (const [peer, least] of [['nginx', 1.5], ['nginx', 2], ['not chosen', 1]]) {
        judge(result, 'goal', ratios(result, 'holdfast', peer, 'per_cpu_second'), { least });
    }
    judge(result, 'goal', [1, 2, 9, NaN], { most: 2 });
    const text = '2.00 (1.00 to 9.00); 1 of 4 rounds failed'; // that round counts against the bar
    assert.deepEqual(result.verdicts.map(({ measured, met }) => [measured, met]), [[text, true], [text, false], [text, false]]);
    const svg = chart(['small', 'agent', 'streams'].map((name) => ({ name, rows })));
    const [ours, theirs] = [...svg.matchAll(/width="(\d+)" height="16"/g)].map(([, width]) => Number(width));
    assert.equal(Math.round(ours / theirs), 4);
});

test('no_bar_is_met_without_its_measurement', async () => {
    async function verdicts(scenario, names, runs) {
        const result = { rows: names.map((name) => ({ name, runs })), verdicts: [] };
        (await import(`../bench/scenarios/${scenario}.mjs`)).default.judge(result);
        return result.verdicts;
    }
    const good = { per_second: 50_000, p50: 1, reserve_p50: 1, reserve_p99: 1, gap: 1, growth: 0, served: 1000, cpu: 1 };
    const idle = { ...good, per_second: 0, served: 0, cpu: Infinity }; // nothing was served, so nothing was slow
    const names = ['reserve', 'settle', 'bare LMDB', 'loopback round trip, mutual'];
    for (const scenario of ['burst', 'failover', 'keys', 'lone', 'offered', 'slow', 'soak']) {
        for (const [runs, met] of [[[good], true], [[idle], false], [[good, {}, {}], false]]) {
            assert.deepEqual(new Set((await verdicts(scenario, names, runs)).map((one) => one.met)), new Set([met]), scenario);
        }
    }
    assert.deepEqual(await verdicts('keys', ['1,000 keys', '100,000 keys'], [good]),
        [{ goal: 'the rows up to 100,000 keys within 25 % of each other', measured: '0 %', met: true }]);
});

test('the_load_grows_its_conversations_and_counts_only_whole_answers', async (t) => {
    const { ca, cert, key } = await makeAuthority(t);
    const chats = new Map(); // of each connection
    let served = 0;
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, async (request, answer) => {
        const { messages } = await json(request);
        chats.set(request.socket, [...chats.get(request.socket) ?? [], messages.map((one) => one.content)]);
        answer.write('the ');
        answer.end(served++ % 2 ? 'beginning' : 'end');
    }).listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    const body = join(temporary(t), 'body.json');
    writeFileSync(body, JSON.stringify({ messages: [...'abcde'].map((letter) => ({ content: letter.repeat(9000) })), model: 'm' }));
    const load = (...more) => run(program('holdfast-bench'), ['http', '--url', `https://127.0.0.1:${server.address().port}`, '--json',
        '--clients', '2', '--warmup', '0', '--seconds', '1', '--body', body, ...more], { env: { HOLDFAST_API_KEY: 'k' }, check: false });

    const { json: figures } = await load('--ca', ca, '--turns', '3', '--expect', 'the end', '--watch', String(process.pid));
    assert.deepEqual([figures.calls, figures.counts['answer not as expected']], [Math.ceil(served / 2), Math.floor(served / 2)]);
    assert.ok(figures.watched_cpu_seconds[0] > 0);
    const turns = [...chats.values()].flat();
    assert.equal(new Set(turns.map((messages) => messages.at(-1))).size, turns.length, 'each last message is new');
    for (const chat of chats.values()) {
        for (const [i, next] of chat.slice(1).entries()) {
            assert.deepEqual(next.slice(0, -1), chat[i].length === 5 ? chat[i].slice(0, 2) : chat[i]);
        }
    }

    assert.match((await load('--ca', ca, '--turns', '6')).stderr, /--turns: the body needs so many messages/);
    assert.match((await load('--ca', (await makeAuthority(t)).ca)).stderr, /certificate is not of this CA/);
});

test('a_gateway_may_answer_its_first_calls_after_the_warm_up', async (t) => {
    const { ca, cert, key } = await makeAuthority(t);
    let served = 0;
    const late = (request, answer) => setTimeout(() => answer.end(String(served++)), 600);
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, late).listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    await warmUp({ seconds: 0.5 }, [{ url: `https://127.0.0.1:${server.address().port}`, ca, key: 'k' }], ['--clients', 1]);
    assert.equal(served, 1);
});

test('what_the_benchmark_does_not_know_is_refused', async () => {
    for (const [option, why] of [['--only=nothing', /unknown scenario: nothing/], ['--runs=1.5', /expected a whole number/],
        ['--seconds=Infinity', /expected a number/], ['--keys=9000000', /from 100000 to 5000000/]]) {
        const { status, stderr } = await run(bench, [option, '--list'], { env, check: false });
        assert.equal(status, 2);
        assert.match(stderr, why);
    }
});

/** Whether the process runs; a zombie does not. */
const runs = (pid) => cmdline(pid) !== '';
function cmdline(pid) {
    try {
        return readFileSync(`/proc/${pid}/cmdline`, 'latin1');
    } catch {
        return '';
    }
}

/** Whether it is the load generator, past its set-up: then it has threads. */
const isLoad = (pid) => cmdline(pid).includes('--reuse') && readdirSync(`/proc/${pid}/task`).length > 1;

test('an_interrupted_benchmark_ends_what_it_started', async (t) => {
    const runner = new Program(bench, ['--only', 'lone', '--runs', '1', '--seconds', '60', '--no-build'], { env });
    t.after(() => runner.kill());
    const started = await until('the load to run', () => {
        const pids = family(runner.pid).slice(1);
        return pids.some(isLoad) && pids;
    });
    assert.ok(started.length >= 4, 'three nodes and the load');
    runner.signal('SIGINT');
    assert.equal((await runner.exited).code, 130, runner.story());
    await until('all of it to end', () => !started.some(runs), { deadlineMs: 5000 });
});
