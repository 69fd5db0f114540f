// SPDX-License-Identifier: Apache-2.0
// The row of the page Settings that names the organisation's ceiling. The ledger lets only the operator change it.
import { post } from '../api.js';
import { ask, secretBox } from './form.js';
import { banner, button, setting } from './parts.js';

/** @import { Me, Org } from '../../answers.ts' */

const STRICT = 'The bill never exceeds a hard budget, as long as the provider keeps to the catalogue’s prices and the request’s limits, '
    + 'adds no input, and does not bill refused calls.';
const STANDARD = 'A stream holds money as it runs, and a call that ends without reported usage is charged an estimate, so the bill can exceed a budget in rare cases.';

/** The settings that the strict ceiling excludes. @type {[field: keyof Org, title: string][]} */
const EXCLUDED = [
    ['allow_unpriced', 'calls to models without a price'],
    ['provisional_prices', 'provisional prices for new models'],
    ['allow_unbounded', 'calls without an upper bound'],
    ['waive_unconfirmed', 'waiving unconfirmed holds'],
];

/** @param {Org} org */
const excludedOf = (org) => EXCLUDED.filter(([field]) => org[field]);

/** @param {Org} org */
const strictCommand = (org) => [`sudo holdfastctl org set --org ${org.org} --ceiling strict`,
    ...excludedOf(org).map(([field]) => `--${field.replaceAll('_', '-')} no`)].join(' ');

/** @param {Org} org */
function makeStrict(org) {
    const excluded = excludedOf(org);
    ask({
        title: 'Use the strict ceiling?',
        about: `${STRICT} In return, each call holds its maximum cost, so fewer calls fit a small budget at the same time. A call that `
            + 'ends without reported usage is charged its full hold.',
        fields: excluded.length > 0 && banner('warn', `This also turns off: ${excluded.map(([, title]) => title).join('; ')}.`, null),
        submit: 'Use the strict ceiling', needs: 'access', done: 'The ceiling is strict.',
        send: () => post('org/set', { ceiling: 'strict', ...Object.fromEntries(excluded.map(([field]) => [field, false])) }),
    });
}

const makeStandard = () => ask({
    title: 'Use the standard ceiling?', about: STANDARD, submit: 'Use the standard ceiling', needs: 'access', done: 'The ceiling is standard.',
    send: () => post('org/set', { ceiling: 'standard' }),
});

/** @param {Org} org @param {Me} me */
export function ceilingSetting(org, me) {
    const isOperator = me.role === 'operator';
    if (org.ceiling === 'strict') {
        return setting('Ceiling', 'Strict', STRICT, isOperator && button('Change ceiling', makeStandard));
    }
    return setting('Ceiling', 'Standard', [STANDARD, !isOperator && [' This command on the server makes it strict:', secretBox(strictCommand(org))]],
        isOperator && button('Change ceiling', () => makeStrict(org)));
}
