// SPDX-License-Identifier: Apache-2.0
// Single calls, the newest first.
import { get } from '../api.js';
import { capital, count, duration, exactDollars, fineDollars, money, second, zone } from '../format.js';
import { periodOf } from '../period.js';
import { DIMENSIONS, csvButton, filterChips, filtersOf, gapBanner, nameOf } from '../report.js';
import { linkHere } from '../route.js';
import { h } from '../ui/dom.js';
import { tell } from '../ui/form.js';
import { badge, card, empty, heading, named, pager, picker, rowActions, table } from '../ui/parts.js';

const SHOW = { '': 'All calls', settled: 'Charged', refused: 'Refused', released: 'Not charged' };
const EVENTS = {
    settled: ['Charged', 'good'], released: ['Not charged', ''], refused: ['Refused', 'bad'],
    assumed: ['Charged without a report', 'warn'], corrected: ['Corrected', ''], adjusted: ['Credited back', ''],
};
// The ledger's codes that do not read as words.
const REASONS = {
    limit_requests: 'Too many calls', limit_tokens: 'Too many tokens', limit_parallel: 'Too many at once',
    budget_in_flight: 'Budget is on hold', credit_in_flight: 'Balance is on hold', insufficient_credit: 'Out of money',
};

function remark(call) {
    if (call.reason) {
        const code = call.reason.toLowerCase();
        const reason = Object.hasOwn(REASONS, code) ? REASONS[code] : capital(code.replaceAll('_', ' '));
        return reason + (call.refused > 1 ? ` (${count(call.refused)}×)` : '');
    }
    return call.status >= 400 ? `Error ${call.status}` : call.estimated && 'Estimated';
}

const details = (call) => tell('Call', `${second(call.time)} ${zone()}`, h('dl.facts', [
    ['Result', [EVENTS[call.event][0], remark(call)].filter(Boolean).join(': ')],
    ['Charged', exactDollars(call.spent_nanos)],
    ['Of that, fee', call.fee_nanos && exactDollars(call.fee_nanos)],
    ...Object.entries(DIMENSIONS).map(([name, title]) => [title, call[name] && nameOf(call, name)]),
    ['Tokens', call.calls && `${count(call.input_tokens)} in (${count(call.cached_tokens)} cached), ${count(call.output_tokens)} out`],
    ['Took', call.took_ms && duration(call.took_ms)],
    ['Hold', call.hold && h('code', call.hold)],
].map(([title, value]) => Boolean(value) && [h('dt', title), h('dd', value)])));

export async function callsPage({ org, query, can }) {
    const period = periodOf(org);
    const filters = { ...filtersOf(query), event: query.event };
    const [{ calls, next }, chips, gaps] = await Promise.all([
        get('calls', { ...period.range, ...filters, partial: true, after: query.after }), filterChips(filtersOf(query)), gapBanner(period, { sums: false })]);
    return [
        heading('Calls', 'Each call and its cost. Prompts and answers are not stored.',
            picker('Show', 'event', SHOW, query.event), period.picker, can('export') && csvButton('calls', period, { ...filters, with_member: true }),
            h('a.button', { href: linkHere({ frozen: query.frozen ? undefined : 'yes' }) }, query.frozen ? 'Show new calls' : 'Freeze the list')),
        gaps,
        h('div.actions', chips),
        card({}, table([
            [`Time (${zone()})`, (call) => second(call.time), 'when'],
            ['Key', (call) => named(nameOf(call, 'key'), call.email || call.team)],
            ['Customer', (call) => call.customer || null],
            ['Model', (call) => call.model || null],
            ['Result', (call) => [badge(...EVENTS[call.event]), h('div.note', remark(call))]],
            ['Tokens', (call) => count(call.input_tokens + call.output_tokens), 'number'],
            ['Cost', (call) => money(call.spent_nanos, fineDollars), 'number'],
            ['Actions', (call) => rowActions(second(call.time), { Details: () => details(call) }), 'buttons'],
        ], calls, { ifEmpty: empty('No calls found', next ? 'There may be older ones.' : 'Try a longer period.') }), pager(next)),
    ];
}
