// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 17: a team's lead, finance, members who see only their own
// figures, and sign-ins from a terminal. service.mjs calls it while its edge runs. `w` is the World of make.mjs.
import assert from 'node:assert/strict';
import { join as invited } from '../e2e/lib/people.mjs';
import { CENT, hold, reserve, settle } from './holds.mjs';

export const DEVICE_GRANT = 'urn:ietf:params:oauth:grant-type:device_code';

/** [org, command] of the answers that fixture.json keeps about this part. */
export const LEAD_READS = ['member list', 'settings show', 'budget members', 'budget list --member dev@example.com', 'alert list',
    'usage --since YEAR-01-01 --until YEAR-04-01 --step month'].map((words) => ['tyrell', words]);

async function oauth(w, path, form) {
    const answer = await fetch(`${w.cluster.edgeUrl(1)}/oauth/${path}`, { method: 'POST', body: new URLSearchParams(form) });
    const json = await answer.json();
    assert.equal(answer.status, 200, JSON.stringify(json));
    return json;
}

/** Signs a member in from a terminal. fixture.json lists the key under `name`. */
export async function signIn(w, org, person, name) {
    const grant = await oauth(w, 'device_authorization', { device_name: 'laptop' });
    await person.ok('terminal/confirm', { ticket: grant.verification_uri.split('ticket=')[1], code: grant.user_code });
    const { access_token: apiKey } = await oauth(w, 'token', { grant_type: DEVICE_GRANT, device_code: grant.device_code });
    w.keys[name] = { org: w.orgs[org], api_key: apiKey };
}

export async function leadService(w) {
    const tyrell = (words) => w.ctl('tyrell', words);
    const member = (name, ...more) => invited(w.cluster, w.orgs.tyrell, `${name}@example.com`, 'member', more);
    await w.org('tyrell', '--fee-ppm 0');
    await tyrell('deposit --amount 10');
    await tyrell('team create --name red');
    await tyrell('budget put --scope team --subject red --window monthly --limit 1 --label red');
    const { budget } = await tyrell('budget put --scope member --subject * --window monthly --limit 0.03 --label each');
    const lead = await member('lead', '--team', 'red'), dev = await member('dev', '--team', 'red'), finance = await member('finance');
    await tyrell(`member set --member ${lead.email} --lead yes`);
    await tyrell(`member set --member ${finance.email} --finance yes`);
    await tyrell('settings set --members-see own');

    await signIn(w, 'tyrell', dev, 'signed in');
    await signIn(w, 'tyrell', dev, 'signed out');
    await oauth(w, 'revoke', { token: w.keys['signed out'].api_key });
    await w.send(settle(await hold(w, null, 'signed in', { amount: CENT })));
    await w.send(reserve(w, 'signed in'), 'REQUEST_EXCEEDS_BUDGET');
    await lead.ok('budget/raise', { budget, name: String(dev.member), by: '0.50' });
    await w.send(settle(await hold(w, null, 'signed in')));
    w.service.sessions = { lead: lead.headers, dev: dev.headers, finance: finance.headers };
}
