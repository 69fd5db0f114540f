// SPDX-License-Identifier: Apache-2.0
// The row of the page Settings that names the organisation's time zone. The zone decides where billed months end.
// So the ledger lets only the operator change it, and the owners of the operator's own organisation.
import { ApiError, post } from '../api.js';
import { zone } from '../format.js';
import { ask, secretBox, textField } from './form.js';
import { datalist } from './names.js';
import { button, setting } from './parts.js';

/** @import { Me, Org } from '../../answers.ts' */

const ABOUT = 'Budgets and reports use this time zone for days and months.';

const browserZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** @param {Org} org @param {string} name of the zone */
const command = (org, name) => `sudo holdfastctl org set --org ${org.org} --time-zone ${name.replaceAll(' ', '')}`;

/** The ledger refuses an owner if no courier has named the operator's organisation. @param {Org} org @param {string} name */
async function send(org, name) {
    try {
        return await post('org/set', { time_zone: name });
    } catch (error) {
        if (error instanceof ApiError && error.status === 403) {
            throw new Error(`${error.message} This command on the server sets the zone: ${command(org, name)}`, { cause: error });
        }
        throw error;
    }
}

/** While the zone is still UTC, the form proposes the browser's zone. @param {Org} org */
const change = (org) => ask({
    title: 'Time zone', about: 'Spending so far still counts in each budget.', submit: 'Save', needs: 'access', done: 'Saved.',
    fields: [
        textField('time_zone', 'Time zone', {
            value: org.time_zone === 'UTC' ? browserZone() : org.time_zone, required: true, list: 'time-zones',
            hint: 'A name such as Europe/Amsterdam, or an offset such as +05:30.',
        }),
        datalist('time-zones', Intl.supportedValuesOf('timeZone')),
    ],
    send: (/** @type {{ time_zone: string }} */ values) => send(org, values.time_zone),
});

/** @param {Org} org @param {Me} me */
export function zoneSetting(org, me) {
    if (me.role === 'operator' || (me.role === 'owner' && me.sees_providers)) {
        return setting('Time zone', zone(), ABOUT, button('Change time zone', () => change(org)));
    }
    return setting('Time zone', zone(), [ABOUT, ' This command on the server sets it:', secretBox(command(org, browserZone()))]);
}
