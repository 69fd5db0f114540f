// SPDX-License-Identifier: Apache-2.0
// The benchmark's runner in its smallest form: every scenario measures something, nothing fails, and
// what it writes is what the tables are made of. Its figures are not looked at.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { warmUp } from '../bench/lib/calls.mjs';
import { chart } from '../bench/lib/chart.mjs';
import { family } from '../bench/lib/machine.mjs';
import { writePages } from '../bench/lib/pages.mjs';
import { alternating, judge, ratios } from '../bench/lib/pairs.mjs';
import { divide } from '../bench/lib/profile.mjs';
import { makeAuthority } from './lib/authority.mjs';
import { preloading, program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { until } from './lib/wait.mjs';

const bench = join(root, 'tests/bench/run');
const env = { HOLDFAST_BIN: join(program('holdfast-bench'), '..') };

/** A copy of the manual's two pages with figures. read() returns their texts. */
function copyOfPages(t) {
    const docs = temporary(t);
    const pages = ['reference/performance.md', 'develop/benchmarks.md'];
    pages.forEach((page) => cpSync(join(root, 'docs', page), join(docs, page)));
    return { docs, read: () => pages.map((page) => readFileSync(join(docs, page), 'utf8')) };
}

test('every_scenario_of_the_benchmark_runs', async (t) => {
    const names = (await run(bench, ['--list'], { env })).stdout.trim().split('\n').map((line) => line.split(' ')[0]);
    assert.ok(names.length >= 9);
    const halves = [0, 1].map((half) => names.filter((_, i) => i % 2 === half).join());
    await Promise.all(halves.map((half) => run(bench, ['--quick', '--only', half], { env, deadlineMs: 240_000 })));
    const { docs, read } = copyOfPages(t);
    await run(bench, ['--quick', '--report', '--into', docs], { env });
    const [buyers, tables] = read();
    assert.match(buyers, /^\| 20 \| [\d.,]+ KB \|/m);
    assert.match(buyers, /^A round trip of 40 ms to the leader adds -?\d+ ms/m);
    for (const name of names) {
        const result = JSON.parse(readFileSync(join(root, 'build/bench/quick', `${name}-0.json`), 'utf8'));
        assert.ok(tables.includes(`### ${result.title}`), name);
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
    assert.deepEqual(result.verdicts.map(({ measured, met }) => [measured, met]), [[text, true], [text, false], [undefined, null], [text, false]]);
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
    const good = { per_second: 50_000, p50: 1, reserve_p50: 1, reserve_p99: 1, gap: 1, ready: 1, growth: 0, served: 1000, cpu: 1 };
    const idle = { ...good, per_second: 0, served: 0, cpu: Infinity }; // nothing was served, so nothing was slow
    const names = ['reserve', 'settle', 'bare LMDB', 'loopback round trip, mutual'];
    for (const scenario of ['burst', 'failover', 'lone', 'restart', 'slow', 'soak']) {
        for (const [runs, met] of [[[good], true], [[idle], false], [[good, {}, {}], false]]) {
            assert.deepEqual(new Set((await verdicts(scenario, names, runs)).map((one) => one.met)), new Set([met]), scenario);
        }
    }
});

test('no_comparison_is_met_without_both_of_its_rows', async () => {
    const good = { per_second: 50_000, failed: 0, kb: 1, reserve_p99: 1, keys: 1e6, made: 1, own: 1, grown: 0 };
    const worse = { ...good, per_second: 20_000, kb: 4, reserve_p99: 4 };
    async function met(scenario, [ours, theirs], [run, other], settings = { limited: true }) {
        const rows = [...ours.map((id) => ({ id, runs: [run] })), ...other ? theirs.map((id) => ({ id, runs: [other] })) : []];
        const result = { rows, settings, notes: [], verdicts: [] };
        (await import(`../bench/scenarios/${scenario}.mjs`)).default.judge(result);
        return result.verdicts.map((verdict) => verdict.met);
    }
    const atRates = (...rates) => ['holdfast', 'dafd1f6'].map((id) => rates.map((rate) => `${id}, ${rate}`));
    const pairs = { writes: atRates(20, 1000), offered: atRates(1000, 10_000), cycles: [['holdfast'], ['dafd1f6']], old: [['old'], ['new']] };
    for (const [scenario, ids] of Object.entries(pairs)) {
        for (const [runs, expected] of [[[good, worse], true], [[worse, good], false], [[good], null], [[{ ...good, failed: 1 }, worse], false],
            [[{ ...good, per_second: 10 }, worse], false], [[good, { ...worse, per_second: 0 }], false]]) {
            assert.deepEqual(new Set(await met(scenario, ids, runs)), new Set([expected]), scenario);
        }
    }
    assert.deepEqual(await met('writes', pairs.writes, [{ ...good, kb: 0 }, worse]), [false, false], 'nothing was counted');
    assert.deepEqual(await met('old', pairs.old, [good, worse], { limited: false }), [null]);
    assert.deepEqual(await met('old', pairs.old, [{ ...good, grown: 9 }, { ...worse, grown: 10 }]), [null]);
    assert.deepEqual(await met('keys', [['many'], ['few']], [good, worse]), [true, true, true]);
    assert.deepEqual(await met('keys', [['many'], ['few']], [{ ...good, keys: 200_000 }, worse]), [null, null, null]);
});

test('the_pages_have_only_figures_of_the_newest_programs', (t) => {
    const { docs, read } = copyOfPages(t);
    const result = (name, when, programs, perSecond) => ({
        name, title: name, when, command: name, versions: { programs }, machine: {}, settings: {}, notes: [],
        columns: [{ key: 'per_second', head: 'rate' }],
        rows: ['holdfast', 'nginx'].map((id) => ({ id, name: id, runs: [{ per_second: perSecond, per_cpu_second: perSecond }] })),
        verdicts: [{ goal: `fast ${name}`, measured: String(perSecond), met: perSecond > 8000 }],
    });
    const names = ['small', 'cycles'];
    const runs = [result('small', '1', 'before', 7700)];
    writePages(docs, runs, names);
    assert.match(read()[0], /Small calls:\*\* 7,700 a second/);
    assert.ok(existsSync(join(docs, 'reference/performance.svg')));

    runs.push(result('cycles', '2', 'now', 6600), result('cycles', '3', 'now', 8800));
    assert.deepEqual(writePages(docs, runs, names), ['small']);
    const [buyers, tables] = read();
    assert.match(buyers, /holds and charges 8,800 calls/);
    assert.match(tables, /\| fast cycles \| 8800; earlier, missed: 6600 \| met \|/);
    assert.doesNotMatch(buyers + tables, /7,?700|NaN|fast small|performance\.svg\)/);
    assert.ok(!existsSync(join(docs, 'reference/performance.svg')));
});

test('a_profile_gives_each_sample_to_one_part', () => {
    const stacks = ['ksys_write SSL_write curl_multi_socket_action', 'ksys_write uv_run', 'edge_to_chat_request exchange_bound', 'uv_run'];
    const text = stacks.map((stack) => `\n${stack.split(' ').map((name) => `\t 4f ${name}\n`).join('')}\n`).join('');
    assert.deepEqual(divide(text, 100),
        { libcurl: 25, parsing: 0, 'guardrails, translation': 25, 'bounding the cost': 0, 'other I/O and TLS': 25, 'the rest': 25 });
});

test('writes_are_counted_in_whole_pages_of_regular_files', async (t) => {
    const [counts, file] = ['counts', 'file'].map((name) => join(temporary(t), name));
    writeFileSync(counts, Buffer.alloc(24));
    const dd = (...args) => run('dd', ['if=/dev/zero', 'status=none', ...args],
        { env: { ...preloading('bench-writes.so'), HOLDFAST_WRITES: counts } });
    await dd(`of=${file}`, 'bs=1000', 'count=9', 'conv=fdatasync'); // three pages in one piece
    await dd(`of=${file}`, 'bs=100', 'count=2', 'oflag=dsync'); // one page twice
    await dd('of=/dev/null', 'count=5');
    assert.deepEqual([0, 8, 16].map((at) => Number(readFileSync(counts).readBigUInt64LE(at))), [5 * 4096, 3, 3]);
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

    const step = (id) => [{ content: [{ call: id }] }, { content: [{ result: id, text: '@'.repeat(12) }] }];
    writeFileSync(body, JSON.stringify({ messages: [1, 2, 3].flatMap(step), model: 'm' }));
    chats.clear();
    await load('--ca', ca, '--turns', '2');
    const steps = [...chats.values()].flat();
    assert.deepEqual(new Set(steps.map((messages) => messages.length)), new Set([4, 6]), 'a call comes with its result');
    assert.equal(new Set(steps.map((messages) => messages.at(-1)[0].text)).size, steps.length);
    assert.match((await load('--ca', ca, '--turns', '4')).stderr, /--turns: the body needs so many messages/);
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
