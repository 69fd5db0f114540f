// SPDX-License-Identifier: Apache-2.0
// Single calls, the newest first, and the search for one.
import { get, getPages, onStatus } from '../api.js';
import { causeOf, earlierTries, hasFailed, triesList } from '../failure.js';
import { capital, clock, count, day, duration, exactDollars, fineDollars, money, second, sum, zone } from '../format.js';
import { periodOf } from '../period.js';
import { reasonOf, refusalFacts, refusedBy } from '../refusal.js';
import { DIMENSIONS, csvButton, filterChips, filtersOf, gapBanner, markTwins, nameOf } from '../report.js';
import { linkHere } from '../route.js';
import { h } from '../ui/dom.js';
import { tell } from '../ui/form.js';
import { badge, banner, card, empty, facts, heading, muted, oneLine, pager, picker, rowActions, searchBox, table } from '../ui/parts.js';
import { sortedPart } from '../ui/sort.js';
import { refusingBudget } from './refusal-budget.js';

const SHOW = { '': 'All calls', settled: 'Charged', refused: 'Refused', failed: 'Failed or refused', released: 'Not charged' };
const EVENTS = {
    settled: ['Charged', 'good'], released: ['Not charged', ''], refused: ['Refused', 'bad'],
    assumed: ['Charged without reported usage', 'warn'], corrected: ['Corrected', ''], adjusted: ['Credited back', ''],
};
const SMALL_LAPTOP = matchMedia('(820px <= width < 1340px)');
const CAUSES_SHOWN = 6;
const PASTED_MAX = 160; // characters that surely fit into a parameter
const NO_ID = 'Paste the request id, the x-holdfast-hold header or the receipt from a response, or the whole error.';
const ID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|ledger_index\D{1,5}\d+|\d+:\d+:[0-9a-f]{64}|\breq_[\w-]{1,124}/i;

const verdictOf = (call) => (hasFailed(call) ? ['Failed', 'bad'] : EVENTS[call.event]);

function remark(call) {
    if (hasFailed(call)) {
        return causeOf(call.tries?.at(-1)?.cause ?? call.reason, call.status);
    }
    if (call.repeats) {
        return `${reasonOf(call)} (${count(call.repeats)}× since ${clock(call.since)})`;
    }
    if (call.reason) {
        return reasonOf(call) + (call.refused > 1 ? ` (${count(call.refused)}×)` : '');
    }
    return call.status >= 400 ? `Error ${call.status}` : call.estimated && 'Estimated';
}

const result = (call) => [verdictOf(call)[0], remark(call)].filter(Boolean).join(': ');
const timeOf = (call) => `${second(call.time)} ${zone()}`;

/** The lines that add up to the charge. Only a call that was searched for has them. @param {import('../../answers.ts').Row<'calls'>} call */
const billOf = ({ bill }) => bill && [
    h('ul.bill', bill.lines?.map(({ text, amount_nanos: nanos }) => h('li', h('span', capital(text ?? '')), h('span.amount', exactDollars(nanos))))),
    bill.note && h('p.note', bill.note),
];

const factsOf = async (call, me) => [
    ...call.tries?.length > 0 ? [['Attempts', triesList(call)]] : refusalFacts(call, await refusingBudget(call, me)),
    ['Charged', call.event !== 'refused' && exactDollars(call.spent_nanos)],
    ['Calculation', billOf(call)],
    ['Included fee', !call.bill && call.fee_nanos && exactDollars(call.fee_nanos)],
    ...Object.entries(DIMENSIONS).map(([name, title]) => [title, call[name] && nameOf(call, name)]),
    ['Tokens', call.calls && `${count(call.input_tokens)} in (${count(call.cached_tokens)} cached), ${count(call.output_tokens)} out`],
    ['Duration', call.took_ms && duration(call.took_ms)],
    [call.event === 'refused' ? 'Request id' : 'Hold', call.hold && h('code', call.hold)],
];

/** The rows of a list have no bill, so the call is read again. */
async function withBill(call) {
    const { calls } = call.event === 'refused' ? { calls: [] } : await get('calls', { call: String(call.id) });
    return { ...call, bill: calls.find(({ id }) => id === call.id)?.bill };
}

const details = async (call, me) => tell('Call', timeOf(call), facts(['Result', result(call)], ...await factsOf(await withBill(call), me)),
    call.hold && call.spent_nanos > 0 && h('p.note', 'The Holdfast operator can use the hold ID to create a proof of this charge. ', h('a', { href: '#/proof' }, 'Check a proof')));

function idBox() {
    const box = searchBox('Find a call by its id');
    box.placeholder = 'Find by id';
    return box;
}

/** A whole error is too long for the API, so only its id is sent. */
async function search(pasted) {
    const id = (pasted.length > PASTED_MAX ? ID.exec(pasted)?.[0] ?? pasted.slice(0, PASTED_MAX) : pasted).replace(/\s+/g, ' ');
    const { rows: calls, notice } = await getPages('calls', { call: id });
    return { calls, notice: notice?.split('\n').map((line) => `${capital(line)}.`).join(' ') };
}

async function found(pasted, me) {
    const { calls, notice } = await search(pasted).catch(onStatus(400, { calls: [], notice: NO_ID }));
    return calls.length === 0 ? card({}, empty('No call found', notice)) : [
        notice && banner('warn', notice),
        await Promise.all(calls.map(async (call) => card({ title: result(call), about: timeOf(call) }, h('div.list', facts(...await factsOf(call, me)))))),
    ];
}

/** Equal refusals of one day become one row: the newest, with their number in `repeats` and the first one's time in `since`. */
function foldRefusals(calls) {
    const likeness = (call) => JSON.stringify([day(call.time), call.key_number, call.customer, call.model, call.provider, call.reason, call.refusal?.budget, refusedBy(call)]);
    const groups = Map.groupBy(calls, (call) => (call.event === 'refused' ? likeness(call) : call));
    return [...groups.values()].map((rows) =>
        (rows.length === 1 ? rows[0] : { ...rows[0], repeats: sum(rows, (call) => call.refused), since: rows.at(-1).time }));
}

const resultCell = (call) => h('div.verdict', badge(...verdictOf(call)),
    [remark(call), call.refusal && refusedBy(call), earlierTries(call)].filter(Boolean).map((text) => h('span.note', text)));

/** A personal key's call is the member's. Details names the key. @param {import('../../answers.ts').Row<'calls'>} call */
const whoOf = (call) => call.email || nameOf(call, 'key');

/** A column of names is left out if no call has one, and so are the figures if all calls were refused. Names come before the duration. */
function columnsFor(calls, me) {
    const names = Object.entries({
        Customer: (call) => call.customer, Model: (call) => call.model, Provider: (call) => call.provider,
    }).filter(([, of]) => calls.some(of));
    const hasRoom = names.length < 3 || !SMALL_LAPTOP.matches;
    const figures = [
        ...hasRoom ? [['Duration', (call) => call.took_ms > 0 && duration(call.took_ms), 'number', (call) => call.took_ms ?? 0]] : [],
        ['Tokens', (call) => count(call.input_tokens + call.output_tokens), 'number', (call) => call.input_tokens + call.output_tokens],
        ['Cost', (call) => money(call.spent_nanos, fineDollars), 'number amount', (call) => call.spent_nanos],
    ];
    return [
        [`Time (${zone()})`, (call) => second(call.time), 'when', (call) => Date.parse(call.time)],
        ['Who', whoOf, 'who', whoOf],
        ...names.map(([title, of]) => [title, (call) => oneLine(of(call)), '', (call) => of(call) ?? '']),
        ['Result', resultCell, 'wide'],
        ...calls.every((call) => call.event === 'refused') ? [] : figures,
        ['Actions', (call) => rowActions(second(call.time), { Details: () => details(call, me) }), 'buttons'],
    ];
}

/** A refused call has no figures, so its cause takes their place. */
function cellsOfRefusal(columns) {
    const kept = columns.filter(([, , style]) => !style.startsWith('number'));
    const span = 1 + columns.length - kept.length;
    return kept.map(([title, content, style]) => [title, content, style, null, content === resultCell && span]);
}

/** Counts the failed and refused calls by their cause. One row can stand for several refusals. */
function causesCard(calls, areAll) {
    const titleOf = (call) => (hasFailed(call) ? [call.provider, remark(call)].filter(Boolean).join(': ') : reasonOf(call));
    const causes = [...Map.groupBy(calls.filter((call) => hasFailed(call) || call.event === 'refused'), titleOf)]
        .map(([title, rows]) => ({ title, n: sum(rows, (call) => call.refused || 1) })).sort((a, b) => b.n - a.n);
    return causes.length > 0 && card({ title: 'Most frequent causes', about: !areAll && 'Among the calls on this page.' },
        h('ul.list.causes', causes.slice(0, CAUSES_SHOWN).map(({ title, n }) => h('li', h('strong', `${count(n)}×`), ` ${title}`))));
}

/** The ledger sorts by cost. @type {Record<string, [order: string, words: string]>} */
const ORDERS = { '-Cost': ['costliest', 'most expensive'], Cost: ['cheapest', 'cheapest'] };
const ORDERED_MAX = 256; // calls that the ledger gives in an order

/** An edge or node that is not upgraded refuses the order. Then only the newest page is sorted, and the table says so. */
async function readCalls(request, { sort, after }) {
    const [order, words] = Object.hasOwn(ORDERS, sort ?? '') ? ORDERS[sort] : [];
    const ordered = order && await getPages('calls', { ...request, order }).catch(onStatus(400, null));
    if (!ordered) {
        return get('calls', { ...request, after });
    }
    const isCut = ordered.rows.length >= ORDERED_MAX;
    return { calls: ordered.rows, isOrdered: true, part: isCut && muted(`The ${count(ORDERED_MAX)} ${words} calls of this period.`) };
}

export async function callsPage({ org, query, me, can }) {
    const head = (...actions) => heading('Calls', 'Each call and its cost. Prompts and responses are not stored.', idBox(), actions);
    if (query.find?.trim()) {
        return [head(h('a.button', { href: linkHere({ find: undefined }) }, 'Show all calls')), await found(query.find, me)];
    }
    const period = periodOf(org);
    const filters = { ...filtersOf(query), ...(query.event === 'failed' ? { failed: true } : { event: query.event }) };
    const [{ calls, next, isOrdered, part }, chips, gaps] = await Promise.all([
        readCalls({ ...period.range, ...filters, partial: true }, query), filterChips(filtersOf(query)), gapBanner(period, { sums: false })]);
    const columns = columnsFor(calls, me);
    return [
        head(picker('Show', 'event', SHOW, query.event), period.picker, can('export') && csvButton('calls', period, { ...filters, with_member: true }),
            h('a.button', { href: linkHere({ frozen: query.frozen ? undefined : 'yes' }) }, query.frozen ? 'Resume updates' : 'Pause updates')),
        gaps,
        h('div.actions', chips),
        query.event && causesCard(calls, isOrdered ? !part : !next && !query.after),
        card({}, table(columns, markTwins(query.event ? foldRefusals(calls) : calls), {
            cellsOf: (call) => (call.event === 'refused' ? cellsOfRefusal(columns) : columns),
            style: 'dense', foot: !isOrdered && pager(next), part: isOrdered ? part : Boolean(next || query.after) && sortedPart(),
            ifEmpty: empty('No calls found', next ? 'There may be older ones.' : 'Try a longer period.'),
        })),
    ];
}
