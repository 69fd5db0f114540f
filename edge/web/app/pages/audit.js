// SPDX-License-Identifier: Apache-2.0
// Who changed what. The ledger writes a record's state as words and name=value pairs.
import { get, numbered } from '../api.js';
import { capital, clock, date, exactDollars, keyName, second, zone } from '../format.js';
import { csvButton } from '../report.js';
import { h } from '../ui/dom.js';
import { card, empty, heading, muted, named, pager, table } from '../ui/parts.js';
import { budgetName } from './budgets.js';

const NOUNS = { org: 'organisation', channel: 'alert recipient', limit: 'rate limit', token: 'admin token', link: 'sign-in link' };
const VERBS = { put: 'saved', set: 'changed', make: 'created', bind: 'applied or removed' };
const ACTIONS = {
    deposit: 'Money added', grant: 'Credit granted', refund: 'Money refunded', adjust: 'Charge corrected',
    chargeback: 'Payment taken back', org_pause: 'All calls paused', org_resume: 'Calls resumed',
    session_start: 'Signed in', session_end: 'Signed out', org_open: 'Opened by the operator',
};
const WORDS = {
    label: 'name', soft: 'soft limit', rpm: 'calls a minute', tpm: 'tokens a minute', parallel: 'calls at once', public: 'key id',
    org: 'whole organisation', env: 'environment', pii: 'personal data', hard_block: 'refuses calls', auto_downgrade: 'cheaper model',
};

/** "key_rotate" is "Key rotated". */
function actionName(action) {
    const [noun, verb = 'set'] = action.split('_');
    return ACTIONS[action] ?? capital(`${NOUNS[noun] ?? noun} ${VERBS[verb] ?? verb.replace(/e?d?$/, 'ed')}`);
}

/** name -> value. A word or a quoted text alone has the value ''. */
function pairs(state) {
    const found = state.matchAll(/("(?:\\.|[^"\\])*"|[^\s=]+)(?:=((?:"(?:\\.|[^"\\])*"|\S)*))?/g);
    return new Map([...found].map(([, name, value = '']) => [name, value]));
}

function plain(value) {
    if (/^[\d-]+T[\d:.]+Z$/.test(value) && Date.parse(value)) {
        return `${date(value)}, ${clock(value)}`;
    }
    return /^\d+\.\d+$/.test(value) ? exactDollars(value * 1e9) : value.replace(/^"([^"]*)"$/, '$1');
}

/** The record's state. If it was edited, what changed stands out. */
function change(entry, names) {
    const [before, after] = [pairs(entry.before), pairs(entry.after)];
    const wasEdited = [...before.keys()].some((name) => after.has(name));
    const item = ([name, value]) => {
        const title = name.startsWith('"') ? plain(name) : WORDS[name] ?? name.replaceAll('_', ' ');
        const show = (text) => names[name]?.get(text) ?? plain(text);
        const pair = value ? [muted(`${title} `), show(value)] : title;
        if (!wasEdited || before.get(name) === after.get(name)) {
            const isUnset = name !== 'limit' && /^(""|none|0|0\.00)$/.test(value);
            return !isUnset && name !== 'actor' && h('li', pair);
        }
        if (before.has(name) && after.has(name)) {
            return h('li', muted(`${title} `), h('strong', `${show(before.get(name))} → ${show(value)}`));
        }
        return h('li', h(after.has(name) ? 'strong' : 'del', pair));
    };
    const isRecord = [...before.values()].some(Boolean); // not a single word, such as "paused"
    return h('ul.pairs', [...new Map([...(isRecord ? before : []), ...after])].map(item));
}

export async function auditPage({ query }) {
    const { audit, next } = await get('audit', { latest: 'yes', after: query.after });
    const states = audit.flatMap((entry) => [pairs(entry.before), pairs(entry.after)]);
    const [teams, keys, budgets] = await Promise.all(['team', 'key', 'budget']
        .map((noun) => numbered(noun, states.map((state) => Number(state.get(noun))))));
    const names = {
        team: new Map(teams.map((team) => [String(team.team), team.name])),
        key: new Map(keys.map((key) => [String(key.key), keyName(key)])),
        budget: new Map(budgets.map((budget) => [String(budget.budget), budgetName(budget)])),
    };
    return [
        heading('Audit log', 'Every change to money and settings. Entries cannot be edited or deleted.', csvButton('audit')),
        card({}, table([
            ['Action', (entry) => named(actionName(entry.action)), 'when'],
            ['Details', (entry) => [change(entry, names), entry.reason && h('div.note', `Reason: ${entry.reason}`)], 'wide'],
            ['By', (entry) => [entry.who || capital(entry.role), h('div.note', entry.ip)], 'when'],
            [`Time (${zone()})`, (entry) => second(entry.time), 'when'],
        ], audit, { ifEmpty: empty('No older entries') }), pager(next)),
    ];
}
