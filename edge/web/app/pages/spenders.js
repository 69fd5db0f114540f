// SPDX-License-Identifier: Apache-2.0
// The Overview's reports: who spends most, on what, and whose calls were refused.
import { money, plural, zone } from '../format.js';
import { MEASURES, gapBanner, nameLink, nameOf, totalOf, usage, usageChart } from '../report.js';
import { link } from '../route.js';
import { h } from '../ui/dom.js';
import { bar, card, oneLine } from '../ui/parts.js';

/** @import { Me, Row } from '../../answers.ts' */
/**
 * @typedef {ReturnType<typeof import('../period.js').periodOf>} Period
 * @typedef {'team' | 'member' | 'key' | 'customer' | 'model'} Dimension
 * @typedef {{ by: Dimension, all: Row<'usage'>[], top: Row<'usage'>[] }} Ranking `top` has only rows with a name and a cost
 * @typedef {{ row: Row<'usage'>, by: Dimension, note?: string }} Entry
 */

const TOP = 5;
const KEYS_READ = 100; // The top spenders may have several personal keys each, which rank above a shared key.

/** @param {Dimension} by @param {Row<'usage'>[]} all the highest spend first @returns {Ranking} */
const rankingOf = (by, all) => ({ by, all, top: all.filter((row) => row.spent_nanos > 0 && row[by === 'key' ? 'key_number' : by]).slice(0, TOP) });

/** Asks for one row more than is shown, because calls without a name have a row, too. @param {Period} period @param {Dimension} by */
const ranking = async (period, by) => rankingOf(by, await usage(period, { by, top: TOP + 1 }));

/** @param {string} title @param {HTMLElement} action @param {Entry[]} entries the highest spend first */
const rankingCard = (title, action, entries) => entries.length > 0 && card({ title, action },
    h('ul.list.ranking', entries.map(({ row, by, note }) => h('li',
        h('div.spread', h('span.name.one-line', { title: nameOf(row, by) }, nameLink(row, by), note && h('span.note', ` ${note}`)), money(row.spent_nanos)),
        bar(row.spent_nanos / entries[0].row.spent_nanos)))));

/** @param {Ranking} ranked */
function topCard({ by, top }) {
    const href = by === 'customer' ? link('customers') : link('usage', { by });
    return rankingCard(`Top ${by}s`, h('a', { href }, `All ${by}s`), top.map((row) => ({ row, by })));
}

/** People and shared keys in one list, as on the page Teams. @param {Row<'usage'>[]} members @param {Row<'usage'>[]} sharedKeys */
function spendersCard(members, sharedKeys) {
    /** @type {Entry[]} */
    const entries = [
        ...members.map((row) => /** @type {Entry} */ ({ row, by: 'member' })),
        ...sharedKeys.map((row) => /** @type {Entry} */ ({ row, by: 'key', note: 'Shared key' })),
    ];
    return rankingCard('Top spenders', h('a', { href: link('teams') }, 'All spenders'),
        entries.sort((a, b) => b.row.spent_nanos - a.row.spent_nanos).slice(0, TOP));
}

/** The chart is by member if members have spent at least half; otherwise by key. @param {Period} period @param {Me} me */
export async function spendReports(period, me) {
    // The requests go in two groups, because the edge refuses a person who has too many under way.
    const [teams, members, keyRows] = await Promise.all([ranking(period, 'team'), ranking(period, 'member'), usage(period, { by: 'key,member', top: KEYS_READ })]);
    const [customers, models, problem] = await Promise.all([ranking(period, 'customer'), ranking(period, 'model'), gapBanner(period)]);
    if (me.sees === 'own') {
        members.top = []; // One person is no ranking.
    }
    const keys = rankingOf('key', keyRows);
    const sharedKeys = rankingOf('key', keyRows.filter((row) => !row.member)).top;
    const total = totalOf(models.all);
    const ofMembers = totalOf(members.all.filter((row) => row.member || row.other)).spent_nanos;
    const main = members.top.length > 0 && 2 * ofMembers >= total.spent_nanos ? members : keys;
    const { by } = teams.top.length > 1 ? teams : main;
    return {
        total,
        problem,
        spenders: members.top.length > 0 && sharedKeys.length > 0 ? spendersCard(members.top, sharedKeys) : topCard(main),
        chart: card({ title: `Spend by ${by}`, action: h('span.note', `By ${period.step}, ${zone()}`) }, await usageChart(period, by, MEASURES.spent)),
        rankings: [customers, models].map(topCard),
    };
}

/** Counts refusals of every cause, such as rate limits and guardrails. @param {Period} period */
export async function refusedKeysCard(period) {
    const rows = (await usage(period, { by: 'key' })).filter((row) => row.refused > 0 && row.key_number).sort((a, b) => b.refused - a.refused);
    return rows.length > 0 && card({ title: 'Most refused keys', action: h('span.note', period.title) },
        h('ul.list', rows.slice(0, TOP).map((row) => h('li.spread',
            h('span.name', oneLine(nameOf(row, 'key'))),
            h('a', { href: link('calls', { event: 'refused', key: `#${row.key_number}` }) }, plural(row.refused, 'call'))))));
}
