// SPDX-License-Identifier: Apache-2.0
// The sentences and tables of docs/reference/performance.md that have figures. A figure that was not measured is NaN,
// and a line with a NaN is left out.
import { HOLDFAST } from './ledger.mjs';
import { commonRounds, ratios, REACHED, series } from './pairs.mjs';
import { GATEWAYS } from './peers.mjs';
import { figure, median } from './table.mjs';

const USED = 0.5; // of a core in the sizing; the rest is for peaks
const DAY_SECONDS = 86_400;
const STATE_DAYS = 7;
const CALLS_MB = 2048; // the default of [report] calls_mb

/** Rounds to two significant digits. */
function about(value) {
    const rounded = Number(value.toPrecision(2));
    return rounded < 1000 ? String(rounded) : figure(rounded);
}

const times = (ratio) => `${about(ratio)}×`;
const measuredOnly = (lines) => lines.filter((line) => !/NaN|Infinity/.test(line));
const list = (lines) => measuredOnly(lines).map((line) => `- ${line}`).join('\n');

function table(head, rows) {
    const lines = measuredOnly(rows.map((row) => `| ${row.join(' | ')} |`));
    return lines.length > 0 ? [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...lines].join('\n') : '';
}

/**
 * Reads figures by scenario, id of the row, and key. atRate has a figure only if Holdfast has reached that rate.
 * calm leaves out stalled runs.
 */
function readerOf(results) {
    const result = (name) => results.find((one) => one.name === name) ?? { rows: [], settings: {} };
    const at = (name, id, key) => median(series(result(name), id, key));
    return {
        result,
        at,
        atRate: (name, rate, key, id = HOLDFAST) => (at(name, `${id}, ${rate}`, 'per_second') >= REACHED * rate ? at(name, `${id}, ${rate}`, key) : NaN),
        calm: (name, id, key) => median(series(result(name), id, key).filter((_, i) => !series(result(name), id, 'stalled')[i])),
        most: (name, ids, key) => Math.max(...ids.flatMap((id) => series(result(name), id, key))),
        ratio: (name, id, otherId, key) => median(ratios(result(name), id, otherId, key)),
    };
}

function headlines({ result, at, atRate, calm, most, ratio }) {
    const served = (id) => about(at('agent', id, 'per_cpu_second'));
    const later = (key) => about(at('first-byte', HOLDFAST, key) - at('first-byte', 'direct', key));
    const p99 = measuredOnly([` The p99 is ${about(calm('offered', `${HOLDFAST}, 1000`, 'reserve_p99'))} ms.`]).join('');
    return list([
        `**Small calls:** ${about(at('small', HOLDFAST, 'per_second'))} a second, with 16-word responses and every hold and charge written to disk.`,
        `**Coding agents:** one second of edge CPU serves ${served(HOLDFAST)} turns of 200 KB. It serves ${served(`${HOLDFAST}, redacted`)} `
            + `with redaction, and ${served(`${HOLDFAST}, translated`)} with translation to another API.`,
        `**Streams:** one second of CPU relays ${about(at('streams', HOLDFAST, 'per_cpu_second'))} events.`,
        `**Added latency:** on an idle system, the first byte of a stream arrives ${later('small')} ms later than without a gateway, or ${later('large')} ms for a turn of 200 KB.`,
        `**The ledger alone** holds and charges ${about(at('cycles', HOLDFAST, 'per_second'))} calls a second.`,
        `**A hold** takes a median of ${about(atRate('offered', 1000, 'reserve_p50'))} ms at 1,000 calls a second.${p99}`,
        `**An old ledger** whose state is ${result('old').settings.times_memory} times its memory runs at ${about(result('old').settings.aged ? 100 * ratio('old', 'old', 'new', 'per_second') : NaN)} % `
            + 'of the speed of a new one.',
        `**If the leader dies,** calls resume after ${about(at('failover', 'kills', 'gap') / 1000)} s.`,
        `**A crashed node** was ready again within ${about(most('restart', ['light', 'full'], 'ready') / 1000)} s.`,
    ]);
}

function comparison({ result, at }) {
    const orDash = (value, unit = '') => (Number.isFinite(value) ? about(value) + unit : '–');
    const compared = [HOLDFAST, ...GATEWAYS];
    const beside = (name, id, key) => median(series(commonRounds(result(name), [...compared, 'direct'], key), id, key));
    const work = (name, id) => beside(name, id, 'per_cpu_second');
    const rows = result('small').rows.filter(({ id }) => compared.includes(id)).map(({ id, name }) => [
        name,
        id === HOLDFAST ? 'yes' : 'no',
        ...['small', 'agent', 'streams'].map((scenario) => orDash(work(scenario, id))),
        ...['small', 'large'].map((key) => orDash(beside('first-byte', id, key) - beside('first-byte', 'direct', key), ' ms later')),
    ]);
    const withLedger = (name) => about(1e6 / (1e6 / work(name, HOLDFAST) + at(name, HOLDFAST, 'ledger_us')));
    return measuredOnly([
        table(['gateway', 'budgets enforced', 'small calls', 'turns of 200 KB', 'stream events', 'first byte, small call', 'first byte, turn'], rows),
        `The Holdfast row counts only the edge. Including all three nodes, one CPU second serves ${withLedger('small')} small calls or ${withLedger('agent')} turns.`,
    ]).join('\n\n');
}

function turns({ at, ratio }) {
    const ms = (key) => `${about(at('turns', HOLDFAST, key))} ms`;
    return list([
        `**A whole turn** of 200 KB, with 500 events at 70 a second, costs a busy edge ${ms('cpu')} of CPU.`,
        `**Compared with nginx,** which forwards each event immediately, that is ${about(ratio('turns', HOLDFAST, 'nginx', 'cpu'))} times the CPU.`,
        `**Under the strict ceiling,** a turn costs ${figure(ratio('turns', `${HOLDFAST}, strict`, HOLDFAST, 'cpu'), 2)} times the CPU of a standard turn.`,
        `**An event** takes a median of ${ms('delay_p50')} from the provider to the client. The p99 is ${ms('delay_p99')}.`,
    ]);
}

function quiet({ at, atRate }) {
    const idle = (key) => at('quiet', `${HOLDFAST}, idle`, key);
    const written = idle('bytes') === 0
        ? `wrote nothing in the ${about(idle('seconds'))} seconds measured`
        : `writes ${about(idle('gb_a_day') * 1000)} MB a day`;
    const used = (key) => at('quiet', `${HOLDFAST}, used`, key);
    return list([
        `**Without calls,** an installation of \`holdfastctl setup\` ${written}.`,
        `**With one call a second,** day and night, it writes ${about(used('kb'))} KB per call, or ${about(used('gb_a_day'))} GB a day.`,
        `**Spread over 1,000 organisations,** the same load writes ${about(atRate('quiet', 1, 'kb') / used('kb'))} times as much.`,
    ]);
}

/** What three decisions of the design cost. */
function costs({ at, ratio }) {
    const share = (id) => about(100 * ratio('keys', id, 'few', 'per_second'));
    return list([
        '**Each commit writes a whole page** of the write-ahead file, and its entries are written again to LMDB. '
            + 'The [writes per call](../reference/performance.md#disks) are therefore highest at low load.',
        '**A connection to a provider carries one call at a time,** even with HTTP/2, because libcurl resent requests with multiplexing. '
            + `${figure(at('burst', 'HTTP/2', 'served'))} concurrent calls need ${figure(at('burst', 'HTTP/2', 'connections'))} connections. `
            + `A call on a new connection takes ${about(at('burst', 'HTTP/2', 'cpu'))} ms of CPU.`,
        `**Very many keys slow the ledger down.** With ${figure(at('keys', 'many', 'keys'))} keys instead of 1,000, throughput falls to ${share('zipf')} % `
            + `if a few keys make most calls (Zipf's law), and to ${share('many')} % if all keys are used equally.`,
    ]);
}

function sizing({ at, atRate, most }) {
    const served = (name, id) => about(USED * at(name, id, 'per_cpu_second'));
    const cores = (rate) => [`up to ${figure(rate)} calls a second`, `${about(atRate('offered', rate, 'cores') / USED)} cores per node`];
    return table(['Load', 'Allow'], [
        [`${served('small', HOLDFAST)} small calls a second`, 'one edge core'],
        [`${served('agent', HOLDFAST)} agent turns a second, or ${served('agent', `${HOLDFAST}, redacted`)} with redaction`, 'one edge core'],
        [`${served('streams', HOLDFAST)} events a second, at 20 a second in each stream`, 'one edge core'],
        ['1,000 open streams', `${about(at('streams', HOLDFAST, 'kib') * 1000 / 1024)} MiB at an edge`],
        cores(1000),
        cores(10_000),
        ...['few', 'many'].map((id) => [`${figure(at('keys', id, 'keys'))} keys with budgets`, `${about(most('keys', [id], 'own') / 1024)} GiB per node`]),
    ]);
}

/** The scenario that measures the writes of a new ledger at this rate. */
const writesScenario = (rate) => (rate < 200 ? 'quiet' : 'writes');

function disk({ atRate }) {
    const row = (rate) => {
        const [kb, requests, flushes] = ['kb', 'requests', 'flushes'].map((key) => atRate(writesScenario(rate), rate, key));
        return [figure(rate), `${about(kb)} KB`, about(requests), about(flushes)];
    };
    return table(['Calls per second', 'Written per call', 'Write IOPS', 'Flushes per second'], [20, 200, 400, 1000].map(row));
}

/** The writes with a long log, relative to the table of disk(). */
function wear({ atRate }) {
    const relative = (rate, id) => times(atRate('writes', rate, 'kb', id) / atRate('writes', rate, 'kb'));
    return table(['Calls per second', 'Long log', 'Long log with `gather_ms = 10`'],
        [200, 1000].map((rate) => [figure(rate), relative(rate, 'old log'), relative(rate, 'gathered')]));
}

/** The writes of an old ledger. Its daily job audits one day, and copies a week of state twice and a full usage store once. */
function aged({ result, at, atRate }) {
    function jobMbAt20(orgs) {
        const daily = (key) => at('aged', `${HOLDFAST}, ${orgs}, 20`, key) / result('aged').settings.job_days;
        return daily('job_mb') + 2 * (STATE_DAYS - 1) * daily('state_mb');
    }
    function row(rate, orgs, name) {
        const [kb, gb] = ['kb', 'gb_a_day'].map((key) => atRate('aged', rate, key, `${HOLDFAST}, ${orgs}`));
        const furtherMb = (rate / 20 - 1) * jobMbAt20('one'); // Further calls add no sums of organisations.
        const job = (jobMbAt20(orgs) + furtherMb + CALLS_MB) / 1000;
        return [figure(rate), name, `${about(kb)} KB`, `${about(gb)} GB`, `${about(job)} GB`, `${about((gb + job) * 365 / 1000)} TB`];
    }
    const watched = (orgs) => about(atRate('aged', 20, 'kb', `${HOLDFAST}, ${orgs}, watched`));
    return [
        table(['Calls per second', 'Organisations', 'Written per call', 'Per day', 'Daily job', 'Total per year'],
            [row(20, 'one', '1'), row(20, 'many', '1,000'), row(1000, 'many', '1,000')]),
        ...measuredOnly([`While a dashboard is open, the leader writes ${watched('one')} KB per call for one organisation at 20 calls per second, `
            + `and ${watched('many')} KB for 1,000.`]),
    ].filter(Boolean).join('\n\n');
}

/** The space that a node needs at a steady load. The state keeps a call for a week. */
function space({ at }) {
    const size = (bytes) => (bytes < 1e12 ? `${about(bytes / 1e9)} GB` : `${about(bytes / 1e12)} TB`);
    const row = (rate) => {
        const [log, state] = ['log', 'state'].map((part) => at('space', HOLDFAST, part) * rate * DAY_SECONDS);
        return [figure(rate), size(STATE_DAYS * state), size(log), size(365 * log)];
    };
    return table(['Calls per second', 'State', 'Log per day', 'Log per year'], [1, 10, 1000].map(row));
}

const overhead = ({ result, at }) => measuredOnly(['Including file system overhead, the disk wrote '
    + `${about(result('writes').settings.disk_share ?? NaN)} times as much.`,
`On the test machine's virtual disk, an uncontended hold takes ${about(at('first-byte', HOLDFAST, 'commit'))} ms.`]).join(' ');

const ceiling = ({ at }) => measuredOnly([`With 1,024 clients, the ledger alone reaches ${about(at('cycles', HOLDFAST, 'per_second'))} calls a second `
    + `over 1,000 organisations, and ${about(at('cycles', 'hot', 'per_second'))} for a single one.`]).join('');

function far({ at }) {
    const added = (key) => figure(at('far', 'far', key) - at('far', 'near', key));
    return measuredOnly([`A round trip of ${at('far', 'far', 'round_trip')} ms to the leader adds ${added('first')} ms to a stream's first byte, `
        + `${added('stream')} ms to its end, and ${added('whole')} ms to a non-streaming response.`]).join('');
}

function edges({ result, at }) {
    const { rows, settings: { rate = NaN, idle_edge_ms, cold, cold_stall_ms } } = result('edges');
    const reached = rows.filter(({ id }) => at('edges', id, 'per_second') >= REACHED * rate);
    const relative = ({ id }) => [id, ...['hold_p50', 'ledger_us', 'kb'].map((key) => times(at('edges', id, key) / at('edges', 1, key)))];
    return [
        table([`Edges sharing ${figure(rate)} calls per second`, 'Median hold latency', 'Ledger CPU', 'Disk writes'],
            reached.filter(({ id }) => id > 1).map(relative)),
        list([
            `**An idle edge** costs the leader ${about(idle_edge_ms ?? NaN)} ms of CPU a second.`,
            `**A cold edge** that receives ${figure(cold?.calls ?? NaN)} calls at once stalls for a median of ${about(cold_stall_ms ?? NaN)} ms.`,
        ]),
    ].filter(Boolean).join('\n\n');
}

/** The blocks of the page, by their names. A block with the name of a scenario reads no other one. */
export function buyersFigures(results) {
    const reader = readerOf(results);
    return Object.fromEntries([headlines, comparison, turns, quiet, costs, sizing, aged, disk, wear, space, overhead, ceiling, far, edges].map((block) => [block.name, block(reader)]));
}
