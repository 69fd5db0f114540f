// SPDX-License-Identifier: Apache-2.0
// holdfastctl reconcile (F57) with the files that people download: those of the consoles, those that are
// too old, and coarse ones before fine ones. The tests share the ledger, and run in order.
// HOLDFAST_CHAOS_SEED draws other calls and cuts.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Cluster } from './lib/cluster.mjs';
import {
    DAY_MS, HOUR_MS, anthropicAnalytics, anthropicConsole, anthropicReports, dateFile, dateOf, openaiConsole, openaiExports,
} from './lib/exports.mjs';
import { Port } from './lib/port.mjs';
import { Clock } from './lib/released.mjs';
import { SOURCE, Tenant, UNIT, dollars, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const FIRST = Math.ceil(Date.now() / DAY_MS) * DAY_MS;
const time = (days, hours = 0) => FIRST + days * DAY_MS + hours * HOUR_MS;
const day = (n) => dateOf(time(n));
const RANGE = { since: FIRST, until: time(4), limit: 2 }; // The last day has no calls.
const NOW = time(14, 9);
const draw = fixedChance(41);
const costOf = ({ input, cached = 0, output }) => (input - cached) * 1000 + cached * 100 + output * 4000;
const sum = (lines) => lines.reduce((all, { cost }) => all + cost, 0);

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
const clock = new Clock(cluster);
await cluster.startNode(1);
const port = await Port.open({ after }, cluster, clock);
const prices = priced({
    input_cost_per_token: dollars(1000), cache_read_input_token_cost: dollars(100), output_cost_per_token: dollars(4000),
    input_cost_per_token_priority: dollars(2000), output_cost_per_token_priority: dollars(8000),
    input_cost_per_token_above_200k_tokens: dollars(1000),
});
await importPrices(cluster, { big: prices, small: prices });
const acme = await Tenant.create(cluster, 'acme', { deposit: '1000', args: ['--fee-ppm', '100000'] });
const { api_key: apiKey } = await acme.key('app');

/** @type {import('./lib/exports.mjs').Line[]} */
const bill = [];
async function call(ms, model, estimated) {
    clock.set(ms);
    const truth = { input: 20_000 + draw.below(40_000), cached: draw.below(10_000), output: 500 + draw.below(2000) };
    const { input, cached = 0, output } = estimated ? { input: 3 * truth.input, output: 3 * truth.output } : truth;
    const hold = { hold: port.newId(), token: randomBytes(32) };
    await port.all([['reserve', { cred: apiKey, id: hold.hold },
        { token: hold.token, price_version: 1, ttl_us: 600e6, customer: draw.of(['ann', 'bob']), candidates: [{ model, amount: 900e6 }] }]]);
    await port.all([['settle', { org: acme.org }, {
        ...hold, source: estimated ? SOURCE.estimate : SOURCE.usage, status: 200, took_ms: 5, provider: 'p',
        units: [{ unit: UNIT.input, n: input - cached }, { unit: UNIT.output, n: output }, { unit: UNIT.cacheRead, n: cached }],
    }]]);
    bill.push({ time: ms, model, ...truth, cost: costOf(truth) });
}
// Days 0 and 1 have an exact and an estimated call of each model. Day 2 has a call in each hour.
for (const n of [0, 1]) {
    for (const [i, model] of ['big', 'big', 'small', 'small'].entries()) {
        await call(time(n, 9 + i), model, i % 2 === 1);
    }
}
for (let hour = 0; hour < 24; hour++) {
    await call(time(2, hour + 0.5), draw.of(['big', 'small']), hour > 20 || draw.below(4) > 0);
}
clock.set(NOW);

let files = 0;
/** The file has the date of a copy that was made just now, unless `ms` is given. */
function file(content, ms = NOW) {
    const path = join(cluster.dir, `export-${++files}`);
    writeFileSync(path, typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content));
    dateFile(path, ms);
    return path;
}
const filesOf = ({ usage, cost }, ms = NOW) => [...usage, ...cost].map((content) => file(content, ms));
const reconcile = (...args) => cluster.tryCtl('reconcile', '--provider', 'p', ...args);
async function report(...args) {
    const { json, stderr } = await reconcile(...args);
    assert.ok(json.days, stderr);
    return json;
}
const dueOf = async (...args) => (await report(...args)).days.map((row) => row.due_nanos);
const calm = bill.filter((line) => line.time < time(2));
const CALM = { ...RANGE, until: time(2) };

/** A file as Excel saves it again in Germany, or in the USA. */
const inGerman = (text) => `\ufeff${text.replace(/"[^"]*"|,/g, (it) => (it === ',' ? ';' : it.slice(1, -1))).replace(/(\d)\.0(?=[;\n])/g, '$1')
    .replace(/(?<=;\d+)\.(?=\d)/g, ',').replace(/(\d{4})-(\d\d)-(\d\d)(?!T)/g, '$3.$2.$1').replaceAll('False', 'FALSCH').replaceAll('\n', '\r\n')}`;
const inAmerican = (text) => Buffer.from(text.replace(/(\d{4})-0?(\d+)-0?(\d+)(T[\d:+]+)?/g, '$2/$3/$1').replaceAll('≤', '=').replaceAll('\n', '\r\n'), 'latin1');
const resaved = ({ usage, cost }, save) => filesOf({ usage: usage.map(save), cost: cost.map(save) });

test('F57_the_files_of_the_consoles_are_known_by_their_header', async () => {
    const expected = await report(...filesOf(openaiExports(bill, RANGE)));
    assert.deepEqual(expected.days.map((row) => row.due_nanos > 0), [true, true, true, false]);
    const openai = openaiConsole(bill, RANGE);
    const unused = file(openai.usage[0].replace(/^((?:[^,\n]*,){3}[^,\n]*).*$/gm, '$1'));
    const [big, small] = ['big', 'small'].map((name) => openaiConsole(bill.filter(({ model }) => model === name), RANGE, name));
    const forms = {
        'as downloaded, with a kind without use': [...filesOf(openai), unused],
        'by the hour': filesOf(openaiConsole(bill, { ...RANGE, width: HOUR_MS })),
        'with a map that leaves out the cached tokens': [...filesOf(openai), '--map', 'day=start_time,cost=amount_value'],
        'from a German Excel': resaved(openai, inGerman),
        'from an American Excel': resaved(openai, inAmerican),
        'for each project': [...filesOf(big), ...filesOf(small)],
        'joined, with their byte order marks': [file(inGerman(big.cost[0]) + inGerman(small.cost[0])), file(openai.usage[0])],
    };
    for (const [name, args] of Object.entries(forms)) {
        assert.deepEqual(await report(...args), expected, name);
    }

    // A rounded cost may be half a cent too low, so the rebates are up to a cent smaller for each row.
    const anthropic = anthropicConsole(calm, CALM);
    const due = await dueOf(...filesOf(anthropic));
    due.forEach((nanos, i) => assert.ok(nanos <= expected.days[i].due_nanos && nanos > expected.days[i].due_nanos - 20e6, `${due}`));
    assert.deepEqual(await dueOf(...resaved(anthropic, inGerman)), due);
    assert.deepEqual(await dueOf(...resaved(anthropic, inAmerican), '--dates', 'mdy'), due);
    const laterDay = `${inAmerican(anthropic.cost[0])}12/31/2099,Default,,,,0.00,\r\n`;
    assert.equal((await report(file(laterDay), '--until', day(2))).days.length, 2, 'one date shows that the month comes first');
    const workspaces = ['big', 'small'].flatMap((name) => filesOf(anthropicConsole(calm.filter(({ model }) => model === name), CALM, name)));
    assert.deepEqual(await dueOf(...workspaces), due);

    const cases = [
        [[file(openai.cost[0].replaceAll('usd', 'eur'))], 'line 2: amount_currency \'eur\' is not USD'],
        [[file(openai.cost[0]), file(inGerman(openai.cost[0]))], 'put their rows into one file'],
        [[file(big.cost[0]), file(openaiConsole(bill, RANGE, '').cost[0])], 'both have the cost'],
        [[file(openai.usage[0].replaceAll(',big,', ',,'))], 'grouped by model'],
        [[file(openaiConsole(bill, { ...RANGE, width: 2 * DAY_MS }).usage[0])], 'is on another day'],
        [[file(openaiConsole(bill, { since: time(0, 12), until: time(4), width: HOUR_MS }).usage[0])], 'give the next day as --since'],
        [[file(openai.cost[0].replace(/[\d.]+,usd/, ',usd'))], 'amount_value \'\' is empty'],
        [[unused], 'the exports have no tokens and no cost'],
        [[...filesOf(openai), '--downloaded', day(20)], '--downloaded is in the future'],
    ];
    for (const [args, message] of cases) {
        const { status, stderr } = await reconcile(...args);
        assert.ok(status === 2 && stderr.includes(message), `${status} ${stderr}; expected: ${message}`);
    }
});

test('F57_an_export_that_is_cut_at_any_hour_gives_no_rebate_for_that_day', async () => {
    const plain = (lines) => ({ usage: [], cost: [`day,model,service_tier,input_tokens,cached_tokens,output_tokens,cost\n${lines.map((line) =>
        [dateOf(line.time), line.model, 'default', line.input, line.cached, line.output, dollars(line.cost)]).join('\n')}`] });
    const onlyLast = ['--since', day(2), '--until', day(3), '--tolerance', '10000%', '--apply'];
    const before = await acme.show();
    for (const form of [openaiExports, openaiConsole, anthropicReports, anthropicConsole, anthropicAnalytics, plain]) {
        for (let hour = 1; hour < 24; hour++) {
            const cut = time(2, hour);
            const lines = bill.filter((line) => line.time < cut);
            // Either the file is a later copy, or calls from outside stand in for each missing one.
            const hidden = draw.below(2) === 0;
            const outside = hidden ? bill.slice(lines.length).map((line) => ({ ...line, time: cut - 1, output: line.output + 1 })) : [];
            const all = [...lines, ...outside.map((line) => ({ ...line, cost: line.cost / 2 }))];
            const range = { ...RANGE, limit: 200, width: draw.of([HOUR_MS, DAY_MS]), refreshed: cut };
            const exported = filesOf(form(all, range), hidden ? cut : NOW);
            // A total that was noted at the download is cut, too. Only the file's date shows that.
            const noted = ['--total', dollars(sum((hidden ? all : bill).filter((line) => line.time >= time(2))))];
            await Promise.all([form === anthropicAnalytics ? ['--total', '0.01'] : [], noted].map(async (total) => {
                const { status, json, stderr } = await reconcile(...exported, ...total, ...onlyLast);
                const what = `seed ${draw.seed}, ${form.name}, hour ${hour}, hidden ${hidden}, ${total}: ${status} ${stderr}`;
                assert.ok(status === 1 ? json.rebates_sent === 0 && /gets no rebate/.test(stderr) : status === 2 && /too early|is missing/.test(stderr), what);
            }));
        }
    }
    assert.equal((await acme.show()).usage_nanos, before.usage_nanos);
});

test('F57_the_last_day_of_an_export_needs_evidence', async () => {
    const paid = async (...args) => (await dueOf(...args)).slice(0, 3).map((nanos) => nanos > 0);
    const busy = filesOf(anthropicConsole(bill, RANGE));
    assert.deepEqual(await paid(...busy), [true, true, false], 'without a count, the tokens fit fewer calls too');
    assert.deepEqual(await paid(...busy, '--downloaded', day(3)), [true, true, false], 'the provider may lag');
    assert.deepEqual(await paid(...busy, '--downloaded', day(4)), [true, true, true]);
    assert.deepEqual(await paid(...filesOf(anthropicReports(bill, RANGE)), '--total', dollars(sum(bill))), [true, true, true], 'the invoice agrees');
    const uncounted = filesOf(openaiConsole(bill.slice(0, -1), RANGE));
    const oneModel = ['--skip-model', bill.at(-1).model === 'big' ? 'small' : 'big'];
    assert.deepEqual(await paid(...uncounted, ...oneModel, '--downloaded', day(4)), [true, true, false], 'a date does not excuse a missing request');
    assert.deepEqual(await paid(...uncounted, ...oneModel, '--total', dollars(sum(bill.slice(0, -1)))), [true, true, true], 'the provider has not counted it');
    assert.deepEqual(await paid(...filesOf(openaiConsole(bill, RANGE), time(2, 23)), '--downloaded', day(4)), [true, true, false], 'the file is older');

    // A copy of an early export has the right count by chance, but another day shows outside use.
    const outside = (ms) => ({ ...bill.at(-1), time: ms, input: 10, cached: 0, output: 1, cost: 14_000 });
    assert.deepEqual(await paid(...filesOf(openaiConsole([outside(time(0, 1)), ...bill.slice(0, -1), outside(time(2, 1))], RANGE))), [true, true, false]);
    // A later download does not vouch for an earlier one.
    const early = bill.slice(0, -1);
    const later = [outside(time(4, 1))];
    const next = { since: time(4), until: time(5) };
    assert.deepEqual(await paid(...filesOf(anthropicReports(early, RANGE)), ...filesOf(anthropicReports(later, next))), [true, true, false]);
    const [a, b] = [anthropicConsole(early, RANGE), anthropicConsole(later, next)];
    assert.deepEqual(await paid(file(a.usage[0] + b.usage[0]), file(a.cost[0] + b.cost[0])), [true, true, false]);
    // The files of one workspace are older than all its calls of day 1, which the other's files do not show.
    const other = [...calm.filter((line, i) => i !== 5 && i !== 1), ...bill.slice(calm.length)];
    assert.deepEqual(await paid(...filesOf(anthropicConsole(other, RANGE, 'a')), ...filesOf(anthropicConsole([calm[1]], RANGE, 'b'))), [true, false, false]);
    // The usage is whole, but the cost is early, and the provider's prices are above ours.
    const higher = (lines) => openaiConsole(lines.map((line) => ({ ...line, cost: Math.round(line.cost * 1.2) })), RANGE);
    assert.deepEqual(await paid(...filesOf({ usage: higher(bill).usage, cost: higher(bill.slice(0, -4)).cost })), [true, true, false]);
});

test('F57_an_outside_call_in_place_of_the_last_one_gives_no_rebate', async () => {
    const outside = { ...bill.at(-1), time: time(2, 1), input: 50, cached: 0, output: 10, cost: 90_000 };
    const { status, json, stderr } = await reconcile(...filesOf(openaiExports([...bill.slice(0, -1), outside], RANGE)), '--since', day(2), '--apply');
    assert.deepEqual([status, json.rebates_sent], [1, 0]);
    assert.match(stderr, /gets no rebate.*--downloaded.*--total/);
});

test('F57_a_last_day_that_looks_whole_fails_only_by_its_tolerance', async () => {
    const { status, json, stderr } = await reconcile(...filesOf(openaiExports(bill, RANGE)), '--since', day(2), '--apply', '--tolerance', '900%');
    assert.deepEqual([status, json.rebates_sent], [0, 0]);
    assert.match(stderr, /gets no rebate.*--downloaded.*--total/);
});

test('F57_dates_of_spreadsheets_are_read_and_an_empty_count_is_named', async () => {
    const sheet = (date, output = '1') => file(`day,model,input_tokens,output_tokens\n"${date}",big,5,${output}\n`);
    const [, dd, month, year] = new Date(time(3)).toUTCString().split(' ');
    const number = time(3) / DAY_MS + 25_569;
    for (const date of [`${dd} ${month} ${year}`, `${dd}-${month}-${year.slice(2)}`, `${month} ${dd}, ${year} 23:30`, number, `${number},75`]) {
        const json = await report(sheet(date), '--since', day(2), '--skip-model', 'big', '--skip-model', 'small');
        assert.deepEqual([json.days.at(-1).day, json.warnings], [day(3), undefined], `${date}`);
    }
    for (const date of [`${month} ${year}`, `31 Feb ${year}`, '12345']) {
        assert.match((await reconcile(sheet(date))).stderr, /is no date/);
    }
    assert.match((await reconcile(sheet(day(3), ''))).stderr, /line 2: an empty cell of tokens counts as 0/);
});

test('F57_a_total_that_is_less_than_a_cent_higher_counts_at_most_once', async () => {
    const exact = filesOf(openaiExports(bill, RANGE));
    const due = await dueOf(...exact);
    const inCents = Math.ceil(sum(bill) / 1e7) * 1e7;
    assert.ok(inCents > sum(bill));
    assert.deepEqual(await dueOf(...exact, '--total', dollars(inCents)), due);
    const { json, stderr } = await reconcile(...exact, '--total', dollars(sum(bill) + 4_000_001));
    const charges = json.days.reduce((all, row) => all + row.charged_nanos - row.due_nanos, 0);
    assert.ok(charges >= sum(bill) + 4_000_001 && charges < sum(bill) + 4_000_100, `${charges} for a bill of ${sum(bill)}`);
    assert.match(stderr, /--total is \$0\.004000001 above the cost export/);
});

test('F57_a_finer_export_completes_a_rebate', async () => {
    let rebates = 0;
    const apply = async (...runs) => {
        const before = await acme.show();
        for (const json of await Promise.all(runs.map((args) => report(...args, '--downloaded', day(4), '--apply')))) {
            rebates += json.rebates_sent;
        }
        await until('usage to have the rebates', async () => (await acme.ctl('facts', '--event', 'adjusted')).facts.length === rebates);
        const now = await acme.show();
        assert.ok(now.usage_nanos >= sum(bill), 'the charges are below the bill');
        return before.usage_nanos - now.usage_nanos;
    };
    const coarse = filesOf(openaiConsole(bill.map((line) => ({ ...line, tier: '' })), RANGE));
    const rounded = filesOf(anthropicConsole(bill, RANGE));
    const fine = filesOf(openaiExports(bill, RANGE));
    assert.ok(await apply(coarse) > 0);
    assert.equal(await apply(coarse), 0);
    assert.ok(await apply(rounded, rounded) > 0);
    assert.ok(await apply(fine, fine, fine) > 0);
    const { usage_nanos: usage, fees_nanos: fees } = await acme.show();
    assert.ok(usage - sum(bill) < 20 && Math.abs(fees - usage / 10) < 40, `${usage} and ${fees} for a bill of ${sum(bill)}`);
    assert.equal(await apply(fine, coarse, rounded), 0);
    const replay = await cluster.replay(1);
    assert.deepEqual([replay.status, replay.json.drift_nanos], [0, 0]);
});

test('F57_half_a_cent_for_each_row_is_rounding', async () => {
    // Each day has 20 rows, and each row has lost almost half a cent.
    const costs = [0, 1].map((n) => sum(calm.filter((line) => dateOf(line.time) === day(n))));
    const rows = costs.flatMap((cost, n) => Array.from({ length: 20 }, (_, i) => `${day(n)},${i === 0 ? (cost / 1e9 - 0.08).toFixed(2) : '0.00'}`));
    const args = [file(anthropicConsole(calm, CALM).usage[0]), file(`usage_date_utc,cost_usd\n${rows.join('\n')}`), '--total'];
    const { status, json } = await reconcile(...args, dollars(sum(calm)), '--apply');
    assert.deepEqual([status, json.rebates_sent, json.days[0].causes], [0, 0, ['estimates', 'rounding']]);
    assert.match((await reconcile(...args, dollars(sum(calm) + 70e6))).stderr, /but --total says/);
});
