// SPDX-License-Identifier: Apache-2.0
// The sentences and tables of docs/reference/performance.md that have figures. A figure that was not measured is NaN,
// and a line with a NaN is left out.
import { HOLDFAST } from './ledger.mjs';
import { ratios, REACHED, series } from './pairs.mjs';
import { figure, median } from './table.mjs';

const USED = 0.5; // of a core in the sizing; the rest is for peaks

/** Rounds to two significant digits. */
function about(value) {
    const rounded = Number(value.toPrecision(2));
    return rounded < 1000 ? String(rounded) : figure(rounded);
}

const measuredOnly = (lines) => lines.filter((line) => !/NaN|Infinity/.test(line));
const list = (lines) => measuredOnly(lines).map((line) => `- ${line}`).join('\n');

function table(head, rows) {
    const lines = measuredOnly(rows.map((row) => `| ${row.join(' | ')} |`));
    return lines.length > 0 ? [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...lines].join('\n') : '';
}

/** Reads figures by scenario, id of the row, and key. atRate has a figure only if Holdfast has reached that rate. */
function readerOf(results) {
    const result = (name) => results.find((one) => one.name === name) ?? { rows: [], settings: {} };
    const at = (name, id, key) => median(series(result(name), id, key));
    return {
        result,
        at,
        atRate: (name, rate, key) => (at(name, `${HOLDFAST}, ${rate}`, 'per_second') >= REACHED * rate ? at(name, `${HOLDFAST}, ${rate}`, key) : NaN),
        most: (name, ids, key) => Math.max(...ids.flatMap((id) => series(result(name), id, key))),
        ratio: (name, id, otherId, key) => median(ratios(result(name), id, otherId, key)),
    };
}

function headlines({ result, at, atRate, most, ratio }) {
    const turns = (id) => about(at('agent', id, 'per_cpu_second'));
    const later = (key) => about(at('first-byte', HOLDFAST, key) - at('first-byte', 'direct', key));
    const beside = (peer) => ['small', 'agent', 'streams'].map((name) => about(ratio(name, HOLDFAST, peer, 'per_cpu_second')));
    const reserve = (key) => about(atRate('offered', 1000, key));
    return list([
        `**Small calls:** ${about(at('small', HOLDFAST, 'per_second'))} a second, with answers of 16 words. The money for each is held and then charged, both on disk.`,
        `**Coding agents:** one second of an edge's CPU serves ${turns(HOLDFAST)} turns of 200 KB. It serves ${turns(`${HOLDFAST}, redacted`)} `
            + `with redaction, and ${turns(`${HOLDFAST}, translated`)} with translation to another API.`,
        `**Streams:** one second of CPU relays ${about(at('streams', HOLDFAST, 'per_cpu_second'))} events.`,
        `**Delay:** without other load, a stream's first byte comes ${later('small')} ms later than without a gateway, or ${later('large')} ms for a turn of 200 KB.`,
        ...[['nginx', 'nginx'], ['portkey', 'Portkey'], ['litellm', 'LiteLLM']].map(([id, name]) => {
            const [small, agent, streams] = beside(id);
            return `**Beside ${name},** which holds no money here, an edge serves ${small} times the small calls, ${agent} times the turns `
                + `and ${streams} times the events with the same CPU. The ledger's CPU is extra.`;
        }),
        `**The ledger alone** holds and charges ${about(at('cycles', HOLDFAST, 'per_second'))} calls a second.`,
        `**A hold** takes ${reserve('reserve_p50')} ms at 1,000 calls a second. The p99 is ${reserve('reserve_p99')} ms.`,
        `**With ${figure(at('keys', 'many', 'keys'))} keys,** the ledger has ${about(100 * ratio('keys', 'many', 'few', 'per_second'))} % `
            + `of its speed with 1,000: ${about(at('keys', 'many', 'per_second'))} calls a second, each with a random key.`,
        `**An old ledger** whose state is four times its memory has ${about(result('old').settings.aged ? 100 * ratio('old', 'old', 'new', 'per_second') : NaN)} % `
            + "of a new one's speed.",
        `**If the leader dies,** calls go on after ${about(at('failover', 'kills', 'gap') / 1000)} s.`,
        `**A crashed node** was ready again within ${about(most('restart', ['light', 'full'], 'ready') / 1000)} s.`,
    ]);
}

function sizing({ at, atRate, most }) {
    const served = (name, id) => about(USED * at(name, id, 'per_cpu_second'));
    const cores = (rate) => [`up to ${figure(rate)} calls a second`, `${about(atRate('offered', rate, 'cores') / USED)} cores of each ledger node`];
    return table(['for', 'plan'], [
        [`${served('small', HOLDFAST)} small calls a second`, 'one core of an edge'],
        [`${served('agent', HOLDFAST)} agent turns a second, or ${served('agent', `${HOLDFAST}, redacted`)} with redaction`, 'one core of an edge'],
        [`${served('streams', HOLDFAST)} events a second, at 20 a second in each stream`, 'one core of an edge'],
        ['1,000 open streams', `${about(at('streams', HOLDFAST, 'kib') * 1000 / 1024)} MiB at an edge`],
        cores(1000),
        cores(10_000),
        ...['few', 'many'].map((id) => [`${figure(at('keys', id, 'keys'))} keys with budgets`, `${about(most('keys', [id], 'own') / 1024)} GiB on each ledger node`]),
    ]);
}

const disk = ({ atRate }) => table(['calls a second', 'written for each call', 'a day', 'a year', 'writes a second (IOPS)', 'flushes a second'],
    [20, 200, 400, 1000].map((rate) => {
        const [kb, gb, requests, flushes] = ['kb', 'gb_a_day', 'requests', 'flushes'].map((key) => atRate('writes', rate, key));
        return [figure(rate), `${about(kb)} KB`, `${about(gb)} GB`, `${about(gb * 365 / 1000)} TB`, about(requests), about(flushes)];
    }));

const overhead = ({ result, at }) => measuredOnly(["With the file system's own writes, the disk got "
    + `${about(result('writes').settings.disk_share ?? NaN)} times these bytes.`,
`On the test machine's virtual disk, a lone hold takes ${about(at('first-byte', HOLDFAST, 'commit'))} ms.`]).join(' ');

const ceiling = ({ at }) => measuredOnly([`With 1,024 clients, the ledger alone reaches ${about(at('cycles', HOLDFAST, 'per_second'))} calls a second `
    + `over 1,000 organisations, and ${about(at('cycles', 'hot', 'per_second'))} for a single one.`]).join('');

function far({ at }) {
    const added = (key) => figure(at('far', 'far', key) - at('far', 'near', key));
    return measuredOnly([`A round trip of ${at('far', 'far', 'round_trip')} ms to the leader adds ${added('first')} ms to a stream's first byte, `
        + `${added('stream')} ms to its end, and ${added('whole')} ms to a non-streaming response.`]).join('');
}

/** The blocks of the page, by their names. */
export function buyersFigures(results) {
    const reader = readerOf(results);
    return Object.fromEntries([headlines, sizing, disk, overhead, ceiling, far].map((block) => [block.name, block(reader)]));
}
