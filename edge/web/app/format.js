// SPDX-License-Identifier: Apache-2.0
// Figures, times and names as people read them. Amounts are nano-dollars.
import { SCOPES } from './scopes.js';
import { h } from './ui/dom.js';
import { localOf } from './zone.js';

const numbers = (options) => new Intl.NumberFormat('en-US', options).format;
const USD = { style: 'currency', currency: 'USD' };
const inCents = numbers(USD);
const inTwoDigits = numbers({ ...USD, maximumSignificantDigits: 2 });
const inMillionths = numbers({ ...USD, minimumFractionDigits: 6 });
const inFull = numbers({ ...USD, maximumFractionDigits: 9 });

export const count = numbers();
export const roughly = numbers({ notation: 'compact', maximumFractionDigits: 1 });
export const percent = (share) => (share > 0 && share < 0.01 ? '<1%' : `${Math.round(share * 100)}%`);
export const plural = (n, word) => `${count(n)} ${word}${n === 1 ? '' : 's'}`;
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
export const sentence = (text) => capital(text).replace(/(?<![.?!])$/, '.');
export const duration = (ms) => (ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`);
export const sum = (rows, value) => rows.reduce((total, row) => total + value(row), 0);

/** Cents, except below one cent: many calls cost less, and must not look free. */
export const dollars = (nanos) => (nanos !== 0 && Math.abs(nanos) < 1e7 ? inTwoDigits : inCents)(nanos / 1e9);
export const fineDollars = (nanos) => inMillionths(nanos / 1e9);
export const exactDollars = (nanos) => inFull(nanos / 1e9);

/** A rounded amount that shows all its digits under the pointer. */
export const money = (nanos, format = dollars) => h('data', { value: nanos, title: exactDollars(nanos) }, format(nanos));

// Times are those of the organisation, whose days its budgets follow; not those of the browser.
export { zone } from './zone.js';

function times(options) {
    const { format } = new Intl.DateTimeFormat('en-US', { timeZone: 'UTC', hourCycle: 'h23', ...options });
    return (time) => format(localOf(new Date(time).getTime()));
}

const DAY = { month: 'short', day: 'numeric' };
const CLOCK = { hour: '2-digit', minute: '2-digit' };
export const day = times(DAY);
export const date = times({ ...DAY, year: 'numeric' });
export const clock = times(CLOCK);
export const minute = times({ ...DAY, ...CLOCK });
export const second = times({ ...DAY, ...CLOCK, second: '2-digit' });

// A budget's window after an amount.
export const THIS = { monthly: 'this month', weekly: 'this week', daily: 'today', hourly: 'this hour', absolute: 'in total' };
export const PER = { monthly: 'a month', weekly: 'a week', daily: 'a day', hourly: 'an hour', absolute: 'in total' };

/** Whom a budget, limit or guardrail is for: "Team Research", "Each customer". */
export function whose({ scope, name, email, key = 0, selector = '', team_name: team = '' }) {
    if (scope === 'org') {
        return SCOPES.org;
    }
    const ofTeam = team ? ` of ${team}` : '';
    if (name === '*' && !key) {
        return `Each ${SCOPES[scope].toLowerCase()}${ofTeam}`;
    }
    return `${SCOPES[scope]} ${email || name || (key ? `#${key}` : name)}${selector === '*' && scope !== 'member' ? ofTeam : ''}`;
}

/** A name for a command line, if no shell can misread it; else the number or id. */
export const word = (name, id) => (/^[a-z][\w.@+-]*$/i.test(name ?? '') ? name : id);

/** A paid tool is charged like a model, but has no price in the catalogue. */
export const isTool = (model) => model?.startsWith('tool:');

export const keyName = (key) => key.label || `Key ${key.public}`;
/** How a key's text begins. That of a key from LiteLLM is not known. @param {{public: string}} key */
export const keyStart = (key) => (key.public.startsWith('ll') ? key.public : `sk-hf-${key.public}`);
