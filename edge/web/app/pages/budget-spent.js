// SPDX-License-Identifier: Apache-2.0
// What a budget's form shows below the limit: the spending so far in the window, and whether the budget will count it.
// Both come from dry runs.
import { get, numbered } from '../api.js';
import { THIS, keyName, money, percent } from '../format.js';
import { nanosOf } from '../raise-amount.js';
import { h } from '../ui/dom.js';
import { checkField, follower } from '../ui/form.js';
import { bar } from '../ui/parts.js';
import { dryRun } from '../ui/preview.js';

/**
 * @typedef {import('../ui/preview.js').Preview & { counted?: boolean }} Counted the answer to a dry run
 * @typedef {{ window: keyof typeof THIS, limit?: string }} Values of the form
 * @typedef {{ name?: string, nanos: number }} Spender only the highest one under a budget for each key, member or name has a name
 * @typedef {{ spender: Spender, counts: boolean }} Spent `counts` tells whether the budget counts the spending unless told otherwise
 */

const TYPING_MS = 250; // The spending is looked up once the person stops typing.

/** NaN if no amount is typed yet. @param {string} [text] */
function typedNanos(text = '') {
    try {
        return Number(nanosOf(text));
    } catch {
        return NaN;
    }
}

/** @param {object} request @returns {Promise<Counted>} */
const preview = (request) => dryRun('budget/put', request);

/** @param {Counted} answer @returns {Promise<Spender>} */
async function spenderIn({ effects = [] }) {
    const count = /** @type {{ subject?: object, after?: string } | undefined} */ (effects.find(({ kind }) => kind === 'count'));
    const { name, member, key } = /** @type {{ name?: string, member?: number, key?: number }} */ (count?.subject ?? {});
    const nanos = typedNanos(String(count?.after ?? 0));
    if (key) {
        return { name: (await numbered('key', [key])).map(keyName)[0], nanos };
    }
    return { name: member ? (await get('member/show', { member: `#${member}` })).email ?? undefined : name, nanos };
}

/** Returns null if the usage store does not answer. @param {object} request for `budget/put` @returns {Promise<Spent | null>} */
export async function spentUnder(request) {
    const usual = await preview(request);
    const counted = usual.counted ? usual : await preview({ ...request, count_spent: true });
    return counted.counted ? { spender: await spenderIn(counted), counts: Boolean(usual.counted || usual.existed) } : null;
}

/** @param {Values} values @param {Spender} [spender] undefined while it is looked up */
function spentMeter(values, spender) {
    const { name, nanos } = spender ?? { nanos: 0 };
    const limit = typedNanos(values.limit);
    const hasShare = limit > 0 && nanos > 0;
    return h('div', bar(hasShare ? nanos / limit : 0, nanos > 0 && nanos >= limit ? 'bad' : 'good'), h('div.spread.note',
        h('span', 'Already spent ', THIS[values.window], ': ', spender ? h('strong', money(nanos)) : '…', name && ` by ${name}, who spent most`),
        h('span', hasShare && percent(nanos / limit))));
}

/**
 * Put `meter` into the form, and `box` if the budget is new. The form works even if the usage store does not answer.
 * The box shows what the admin API would do. `choice()` is undefined until the person changes it.
 * @param {(values: any) => object | null} requestOf gets the form's values. null: they do not say yet which calls they mean
 * @param {(request: any) => Promise<Spent | null>} [lookUp]
 */
export function spentSoFar(requestOf, lookUp = spentUnder) {
    const meter = follower(onValues);
    const box = checkField(null, 'Count what was already spent in this window', true);
    const input = /** @type {HTMLInputElement} */ (box.querySelector('input'));
    let asked = '';
    let timer = 0;
    /** @type {boolean | undefined} */
    let chosen;
    /** @type {Values} */
    let values;
    /** @type {Spent | null | undefined} null: not known; undefined: not known yet */
    let spent;
    input.addEventListener('change', () => { chosen = input.checked; });

    const draw = () => meter.replaceChildren(...(spent === null ? [] : [spentMeter(values, spent?.spender)]));

    /** @param {object | null} request */
    async function load(request) {
        const mine = asked;
        const answer = request && await lookUp(request).catch(() => null);
        if (mine === asked) {
            spent = answer;
            input.checked = chosen ?? spent?.counts ?? true;
            draw();
        }
    }

    /** @param {Values} now */
    function onValues(now) {
        const request = requestOf(now);
        values = now;
        if (JSON.stringify(request) !== asked) {
            clearTimeout(timer);
            timer = window.setTimeout(() => load(request), asked ? TYPING_MS : 0);
            asked = JSON.stringify(request);
        }
        draw();
    }

    return { meter, box, choice: () => chosen };
}
