// SPDX-License-Identifier: Apache-2.0
// What needs attention: the same list as in `holdfastctl status`, as far as this person may see it.
import { get } from '../api.js';
import { capital, count, minute, sentence, zone } from '../format.js';
import { link } from '../route.js';
import { withoutCommands } from '../ui/command-line.js';
import { h } from '../ui/dom.js';
import { badge, banner, card } from '../ui/parts.js';

/** @import { Me, Row } from '../../answers.ts' */

const LINES_OPEN = 5; // Further lines are folded away.

/** The page on which each kind of trouble is fixed. @type {[kinds: string[], page: string, title: string][]} */
const PLACES = [
    [['provider', 'credential', 'ceiling_conflict'], 'providers', 'Providers'],
    [['edge', 'no_edge', 'node', 'clock', 'disk', 'certificate', 'certificate_name', 'level', 'history', 'backup', 'drift', 'operator_org',
        'unconfirmed_holds', 'full_edge', 'refused_edge', 'old_edge', 'bill', 'lost_setting', 'lone_mail', 'local_backup', 'two_voters',
        'unreachable_node', 'archive', 'old_level', 'missing_edge', 'unjoined_node', 'mixed_versions', 'damage', 'repaired',
        'unlike_edges'], 'cluster', 'Cluster'],
    [['no_prices', 'provisional_price', 'unknown_model', 'low_price'], 'models', 'Models and prices'],
    [['channel', 'dropped_alerts'], 'alerts', 'Alerts'],
    [['topup'], 'billing', 'Billing'],
    [['write_off', 'lifted_default'], 'budgets', 'Budgets'],
    [['key', 'set_aside'], 'keys', 'API keys'],
    [['narrow_guardrail', 'hidden_check', 'stuck_guardrail'], 'guardrails', 'Guardrails'],
    [['sso_name'], 'teams', 'Teams'],
    [['token'], 'access', 'Admin tokens'],
];

/** The API puts commands between single quotes. @param {string} text */
const withCode = (text) => text.split(/'(holdfast[^']*)'/).map((part, i) => (i % 2 === 1 ? h('code', part) : part));

/** @type {Record<string, string>} */
const TONES = { critical: 'bad', warning: 'warn' };

/** @param {string | null} kind */
const placeOf = (kind) => PLACES.find(([kinds]) => kinds.includes(kind ?? '')) ?? [];

/** @param {Row<'attention'>} line @param {Me} me @param {string} [here] */
function item({ kind, severity, org, since, text, advice }, me, here) {
    const [, page, title] = placeOf(kind);
    const hasLink = page && page !== here && (me.sees_providers || !['providers', 'cluster'].includes(page));
    return h('li',
        badge(capital(severity), TONES[severity ?? '']),
        h('div', h('p.name', sentence(withoutCommands(text))), h('p.note', since && `Since ${minute(since)} ${zone()}. `, withCode(sentence(withoutCommands(advice))))),
        hasLink && h('a', { href: link(page, me.role === 'operator' && org ? { org } : {}) }, `Open ${title}`));
}

/**
 * The page must load even if this list does not.
 * @param {Me} me @param {string} [here] Only the lines of this page are shown.
 * @param {(line: Row<'attention'>) => boolean} [isOver] whether the page knows that a trouble has ended
 */
export async function attentionCard(me, here, isOver) {
    const answer = await get('attention').catch((/** @type {Error} */ error) => error);
    if (answer instanceof Error) {
        return banner('warn', `Health warnings are not available. ${answer.message}`, null);
    }
    const items = answer.attention.filter((line) => (!here || placeOf(line.kind)[1] === here) && !isOver?.(line)).map((line) => item(line, me, here));
    return items.length > 0 && card({ title: 'Needs attention' },
        h('ul.attention', items.slice(0, LINES_OPEN)),
        items.length > LINES_OPEN && h('details', h('summary', `${count(items.length - LINES_OPEN)} more`), h('ul.attention', items.slice(LINES_OPEN))));
}
