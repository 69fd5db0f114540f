// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 19: routing suffixes, holds above a call's need, mails about the
// budget of a personal key, and the list of added edges. service.mjs calls it while its edge runs. `w` is the World of make.mjs.
import assert from 'node:assert/strict';
import { join as invited } from '../e2e/lib/people.mjs';
import { sha256 } from './direct.mjs';
import { CENT, HOUR_US, hold, reserve, settle } from './holds.mjs';

/** The commands whose output is saved in fixture.json, as pairs of an org and a command. */
export const ROUTING_READS = ['hold list', 'alert list', 'usage --since YEAR-03-01 --until YEAR-04-01 --by model'].map((words) => ['wonka', words]);

/** The candidates of a call to a model with this routing suffix. */
export const suffixed = (suffix, amount) => ({ candidates: [{ model: `vendor/routed:${suffix}`, price: 'small', amount }] });

async function routingSuffixes(w) {
    await w.key('wonka', 'routed');
    await w.ctl('wonka', 'budget put --scope model --subject vendor/routed --window monthly --limit 0.06 --label routed');
    await w.send(settle(await hold(w, null, 'routed', suffixed('nitro', 5 * CENT))));
    await w.send(reserve(w, 'routed', suffixed('floor', 7 * CENT)), 'REQUEST_EXCEEDS_BUDGET');
}

/**
 * Each hold is within a twentieth of the remaining budget, but all three together are not. So from level 20 on, the later ones get
 * less. Two of them stay open.
 */
async function largerHolds(w) {
    const wanting = (cents) => ({ ttl_us: 12 * HOUR_US, candidates: [{ model: 'small', amount: CENT, wanted: cents * CENT }] });
    await w.key('wonka', 'roomy', '--budget 10 --window monthly');
    const first = await hold(w, null, 'roomy', wanting(40));
    await hold(w, 'as wanted', 'roomy', wanting(40));
    await hold(w, 'less than wanted', 'roomy', wanting(81));
    assert.equal((await w.ctl('wonka', 'org show')).held_nanos, (w.level >= 20 ? 40 + 8.3125 + 1 : 40 + 40 + 46) * CENT);
    await w.send(settle(first));
}

async function keyMail(w, relay) {
    await w.ctl('wonka', 'settings set --budget-mails yes');
    const owner = await invited(w.cluster, w.orgs.wonka, 'key-owner@example.com', 'member');
    const { key, api_key: apiKey } = await owner.ok('key/create', { label: 'mailed' });
    w.keys.mailed = { org: w.orgs.wonka, key, api_key: apiKey };
    await w.ctl('wonka', `budget put --scope key --subject ${key} --window monthly --limit 0.0501 --label mailed`);
    await w.send(settle(await hold(w, null, 'mailed')));
    await w.send(reserve(w, 'mailed'), 'BUDGET_EXCEEDED');
    await relay.mailTo(owner.email, ({ fields }) => /refused/.test(fields.subject));
}

/** The command that writes the first entry in the list of added edges. `operator` is the head of the command. */
export const firstAddedEdge = (operator, machine) =>
    ['setting_note', operator, { name: 'added_edge/0', machine, place: `${sha256(`edge-${machine}`).toString('hex')} edge.example.com` }];

/** relay: the edge's mail server. */
export async function routingService(w, relay) {
    await w.org('wonka', '--fee-ppm 0 --ceiling strict');
    await w.ctl('wonka', 'deposit --amount 100');
    await routingSuffixes(w);
    await keyMail(w, relay);
    await largerHolds(w);
    await w.send(firstAddedEdge(w.operator(), 10));
    await w.send(firstAddedEdge(w.operator(), 11), 'VERSION_CONFLICT');
}
