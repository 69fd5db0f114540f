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
import { outcomes } from '../bench/lib/ledger.mjs';
import { family } from '../bench/lib/machine.mjs';
import { writePages, writeScenario } from '../bench/lib/pages.mjs';
import { alternating, judge, noteRuns, ratios } from '../bench/lib/pairs.mjs';
import { OLD, OLD_NAME } from '../bench/lib/peers.mjs';
import { divide } from '../bench/lib/profile.mjs';
import { withStalls } from '../bench/lib/stalls.mjs';
import { plain } from '../bench/lib/table.mjs';
import { holdsBetween } from '../bench/scenarios/edges.mjs';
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
    assert.match(buyers, /^\| 20 \| 1,000 \| [\d.,]+ KB \| [\d.,]+ GB \| [\d.,]+ GB \|/m);
    assert.match(buyers, /^A round trip of 40 ms to the leader adds -?\d+ ms/m);
    assert.match(buyers, /Without calls,.*\n.*With one call a second,.* [\d.]+ GB a day/);
    assert.match(buyers, /An idle edge.* -?[\d.]+ ms.*\n.*A cold edge.* 20 calls .* [\d.,]+ ms/);
    assert.match(tables, /^\| bare libcurl relay \| \d/m);
    assert.match(tables, /^\| 100 keys, Zipf \| \d/m);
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

test('gateways_are_compared_only_over_rounds_in_which_all_ran', (t) => {
    const { docs, read } = copyOfPages(t);
    const row = (id, ...figures) => ({ id, name: id, runs: figures.map((figure) => ({ per_cpu_second: figure })) });
    const small = {
        name: 'small', title: 'small', when: '1', command: 'small', versions: {}, machine: {}, settings: {}, notes: [], columns: [],
        rows: [row('holdfast', 100, 900, 100, 900, 900), row('nginx', 200, undefined, 200), row('portkey', undefined)],
    };
    writePages(docs, [small], ['small']);
    assert.match(read()[0], /^\| holdfast \| yes \| 100 \|.*\n\| nginx \| no \| 200 \|.*\n\| portkey \| no \| – \|/m);
    assert.deepEqual([...chart([small]).matchAll(/>(\d+)<\/text>/g)].map(([, figure]) => figure), ['100', '200']);
});

test('a_repeated_command_is_no_failure_and_each_failure_has_its_kind', () => {
    const counts = { 'reserve OK': 5000, 'settle OK': 5000, 'answered as duplicate': 1024, 'unavailable': 3, 'unfinished': 0 };
    const result = { rows: [{ name: 'keys', runs: [outcomes(counts)] }], notes: [] };
    noteRuns(result);
    assert.deepEqual(result.notes, ['keys: 3 commands or calls failed, and do not count; unavailable: 3',
        'keys: 1,024 commands were sent again, and got their first answer']);
});

/** Lets a scenario judge rows, which are given as {id: runs}. */
async function judged(scenario, runsById, settings = {}) {
    const rows = Object.entries(runsById).map(([id, runs]) => ({ id, name: id, runs }));
    const result = { rows, settings, notes: [], verdicts: [] };
    (await import(`../bench/scenarios/${scenario}.mjs`)).default.judge(result);
    return { ...result, met: [...new Set(result.verdicts.map((verdict) => verdict.met))] };
}

test('no_bar_is_met_without_its_measurement', async () => {
    const good = { per_second: 1000, failed: 0, ready: 1, kb: 6 };
    for (const scenario of ['restart', 'writes']) {
        for (const [runs, met] of [[[good], true], [[{ ...good, per_second: 0 }], false], [[good, {}, {}], false],
            [[{ ...good, ready: 3001, kb: 20 }], false]]) {
            assert.deepEqual((await judged(scenario, { 'holdfast, 1000': runs })).met, [met], scenario);
        }
    }
    for (const [limited, grown, aged] of [[true, 0, true], [false, 0, false], [true, 9, false]]) {
        assert.equal((await judged('old', { old: [{ grown }], new: [{ grown: 10 }] }, { limited })).settings.aged, aged);
    }
});

test('no_comparison_is_met_without_both_of_its_rows', async () => {
    const good = { per_second: 50_000, per_cpu_second: 2, failed: 0, kb: 1, gb_a_day: 0, reserve_p50: 1, reserve_p99: 1, rise: 1, kib: 1 };
    const worse = { per_second: 20_000, per_cpu_second: 1, failed: 0, kb: 4, gb_a_day: 1, reserve_p50: 4, reserve_p99: 4, rise: 4, kib: 4 };
    const endings = { agent: ['', ', redacted', ', translated'], small: [''], streams: [''], cycles: [''], neighbours: [''], offered: [', 1000'], quiet: [', 1', ', used', ', idle'] };
    async function met(scenario, ours, theirs) {
        const rows = endings[scenario].flatMap((end) => [[`holdfast${end}`, [ours]], [`${OLD}${end}`, theirs ? [theirs] : []]]);
        return (await judged(scenario, Object.fromEntries(rows))).met;
    }
    for (const scenario of Object.keys(endings)) {
        for (const [ours, theirs, expected] of [[good, worse, true], [worse, good, false], [good, null, null], [{}, worse, false], [good, {}, false]]) {
            assert.deepEqual(await met(scenario, ours, theirs), [expected], scenario);
        }
    }
    for (const scenario of ['cycles', 'offered']) {
        for (const runs of [[{ ...good, failed: 1 }, worse], [{ ...good, per_second: 10 }, worse], [good, { ...worse, per_second: 0 }]]) {
            assert.deepEqual(await met(scenario, ...runs), [false], scenario);
        }
    }
});

test('no_p99_of_a_stalled_run_is_judged', async () => {
    const [low, high, stalled] = [{ rise: 1 }, { rise: 4 }, { rise: 90, stalled: true }];
    assert.deepEqual((await judged('neighbours', { holdfast: [low, stalled], [OLD]: [high, high] })).met, [true]);
    const result = await judged('neighbours', { holdfast: [low, stalled], [OLD]: [stalled, stalled] });
    const text = plain({ ...result, columns: [{ key: 'rise', head: 'rise', tail: true, single: true }] });
    assert.match(text, new RegExp(`^holdfast +1\n${OLD} +90, stalled\n {2}not judged: .* 2 of 2 pairs were stalled$`, 'm'));
});

test('the_timer_reports_a_time_in_which_it_could_not_run', async () => {
    const { stalls } = await withStalls(async () => {
        const timer = family(process.pid).find((pid) => cmdline(pid).includes('bench-stalls'));
        const isStopped = (task) => readFileSync(`/proc/${timer}/task/${task}/stat`, 'latin1').includes(') T ');
        process.kill(timer, 'SIGSTOP');
        await until('the timer to stand still', () => readdirSync(`/proc/${timer}/task`).every(isStopped));
        const since = performance.now();
        await until('the stall to last 100 ms', () => performance.now() - since >= 100);
        process.kill(timer, 'SIGCONT');
    });
    assert.ok(stalls.count > 0 && stalls.longest_ms >= 50, JSON.stringify(stalls));
});

test('an_error_in_one_row_leaves_the_figures_of_the_others', async () => {
    const errors = [];
    const fail = (error) => errors.push(error.message) && { error: error.message };
    const rows = await alternating({ runs: 4, fail }, [
        { name: 'broken', measure: (round) => Promise.reject(new Error(`round ${round}`)) },
        { name: 'short', runs: 3, measure: (round) => ({ round }) },
    ]);
    const result = { rows, notes: [] };
    noteRuns(result);
    assert.deepEqual(errors, ['round 0', 'round 1']);
    assert.deepEqual(rows[1].runs, [{ round: 0 }, { round: 1 }, { round: 2 }]);
    assert.deepEqual(result.notes, ['broken: 4 of 4 runs ended with an error, and have no figures']);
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
    runs.at(-1).rows.push({ id: OLD, name: `Holdfast ${OLD_NAME}`, runs: [{ per_second: 7700 }] });
    assert.deepEqual(writePages(docs, runs, names), ['small']);
    const [buyers, tables] = read();
    assert.match(buyers, /holds and charges 8,800 calls/);
    assert.match(tables, /\| holdfast \| 8,800 \|/);
    assert.doesNotMatch(buyers + tables, /7,?700|6,?600|NaN|undefined times|fast (small|cycles)|performance\.svg\)/);
    assert.ok(!existsSync(join(docs, 'reference/performance.svg')));
});

test('one_scenario_changes_only_its_own_figures', (t) => {
    const { docs, read } = copyOfPages(t);
    const write = (kb) => writeScenario(docs, {
        name: 'edges', title: 'Few and many edges at the same total load', when: '2030-01-01', command: 'edges', versions: {}, machine: {}, notes: [],
        settings: { rate: 1000 }, columns: [{ key: 'kb', head: 'KB' }],
        rows: [
            { id: 1, name: '1 edge', runs: [{ per_second: 1000, hold_p50: 4, ledger_us: 200, kb: 1 }] },
            { id: 16, name: '16 edges', runs: [{ per_second: 1000, hold_p50: 2, ledger_us: 600, kb }] },
        ],
    });
    const others = () => read().map((page) => page.replace(/<!-- bench edges -->[^]*?<!-- end -->|### Few and many edges[^]*?(?=### |<!-- end)/, ''));
    const before = others();
    write(7700);
    write(8800);
    assert.deepEqual(others(), before);
    assert.match(read()[0], /^\| 16 \| 0\.5× \| 3× \| 8,800× \|$/m);
    assert.match(read()[1], /^\| 16 edges \| 8,800 \|$/m);
    assert.doesNotMatch(read().join(), /7,700/);
});

test('the_median_of_holds_is_interpolated_within_its_bucket', () => {
    const histogram = (...counts) => new Map(['0.001', '0.002', '0.004', '+Inf', 'sum'].map((key, i) => [key, counts[i]]));
    assert.deepEqual(holdsBetween(histogram(5, 5, 5, 5, 1), histogram(5, 30, 80, 105, 1.5)), { hold_p50: 3, hold_mean: 5 });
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

/** Whether it is the load generator, past its set-up: then it has threads besides the six of libnng. */
const isLoad = (pid) => cmdline(pid).includes('--reuse') && readdirSync(`/proc/${pid}/task`).length > 1 + 6;

test('an_interrupted_benchmark_ends_what_it_started', async (t) => {
    const runner = new Program(bench, ['--only', 'lone', '--runs', '1', '--seconds', '60', '--no-build'], { env });
    t.after(() => runner.kill());
    const started = await until('the load to run', () => {
        const pids = family(runner.pid).slice(1);
        return pids.some(isLoad) && pids;
    });
    assert.ok(started.length >= 4, 'three nodes and the load');
    const environment = readFileSync(`/proc/${started.find(isLoad)}/environ`, 'latin1');
    assert.match(environment, /\bOPENSSL_CONF=[^=]*tests\/bench\/openssl\.cnf/);
    runner.signal('SIGINT');
    assert.equal((await runner.exited).code, 130, runner.story());
    await until('all of it to end', () => !started.some(runs), { deadlineMs: 5000 });
});
