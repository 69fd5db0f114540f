// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 18: the strict ceiling, patterns in a key's models, rate limits
// of models and providers, blocks by a lead, and mailed refusals. service.mjs calls it while its edge runs. `w` is the
// World of make.mjs.
import { join as invited, secretOf } from '../e2e/lib/people.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { makeChild } from './agents.mjs';
import { CENT, HOUR_US, hold, release, reserve, settle } from './holds.mjs';
import { signIn } from './leads.mjs';

const RESERVE_GROWS = 4, COST_HOLD = 3; // proto/message/command.h

/** The commands whose output is saved in fixture.json, as pairs of an org and a command. */
export const CEILING_READS = ['limit list', 'child list', 'hold list', 'member list', 'invite list --all', 'alert list',
    'usage --since YEAR-03-01 --until YEAR-04-01 --by team'].map((words) => ['soylent', words]);

const member = (w, name, role, ...more) => invited(w.cluster, w.orgs.soylent, `${name}@example.com`, role, more);

async function strictCeiling(w) {
    await w.refused('CEILING_CONFLICT', 'soylent', 'org set --allow-unpriced yes');
    await w.key('soylent', 'streams', '--budget 0.12 --window monthly');
    const stream = await hold(w, null, 'streams', { flags: RESERVE_GROWS });
    await w.send(reserve(w, 'streams'), 'BUDGET_IN_FLIGHT'); // Only the room that is kept for the stream refuses this call.
    await w.send(settle(stream, { source: COST_HOLD }));
}

async function patterns(w) {
    await w.key('soylent', 'patterned', '--models *small,*large');
    await makeChild(w, 'patterned', 'patterned child', { models: ['*small'] });
    await w.send(settle(await hold(w, null, 'patterned child')));
    await w.send(reserve(w, 'patterned', { model: 'flat' }), 'MODEL_NOT_ALLOWED');
}

/** A call fails over to the provider "spare". Its hold stays open, and fills that provider's limit. */
async function rateLimits(w) {
    const at = (provider) => ({ candidates: [{ model: 'large', amount: 5 * CENT, provider }] });
    await w.key('soylent', 'limited');
    for (const words of ['put --scope provider --subject spare --parallel 1', 'put --scope model --subject * --tpm 900000',
        'put --scope key --subject limited --models lar*,tiered --rpm 1', 'put --scope org --models flat --rpm 5',
        'delete --scope org --models flat']) {
        await w.ctl('soylent', `limit ${words}`);
    }
    const failed = await hold(w, null, 'limited', at('mock'));
    await w.send(release(failed));
    await hold(w, 'failed over', 'limited', { ...at('spare'), replaces: failed.hold, ttl_us: 12 * HOUR_US });
    await w.send(reserve(w, 'limited', at('mock')), 'LIMIT_REQUESTS');
    await w.send(reserve(w, 'patterned', { ...at('spare'), reroutes_limited: true }), 'LIMIT_PARALLEL');
}

async function blocks(w, lead) {
    for (const label of ['lead-blocked', 'admin-blocked']) {
        await w.key('soylent', label, '--team green');
        await lead.ok('key/set', { key: label, blocked: true });
    }
    await w.ctl('soylent', 'key set --key admin-blocked --blocked yes');
    const barred = await member(w, 'barred', 'member', '--team', 'green');
    await barred.ok('key/create', { label: 'barred' });
    await lead.ok('key/set', { key: 'barred', blocked: true });
    w.service.sessions.barred = barred.headers;
}

/** A member's sign-in follows the member into the lead's team. The lead hears of a refusal, and the member of the raise. */
async function mailedRefusal(w, lead, relay) {
    const { budget } = await w.ctl('soylent', 'budget put --scope member --subject * --window monthly --limit 0.03 --label each');
    const mover = await member(w, 'mover', 'member', '--team', 'yellow');
    await signIn(w, 'soylent', mover, 'moved');
    await w.ctl('soylent', `member set --member ${mover.email} --team green`);
    await w.send(reserve(w, 'moved'), 'REQUEST_EXCEEDS_BUDGET');
    await relay.mailTo(lead.email);
    await lead.ok('budget/raise', { budget, name: String(mover.member), by: '0.50' });
    await relay.mailTo(mover.email, ({ fields }) => /raise/i.test(fields.subject));
    await w.send(settle(await hold(w, null, 'moved')));
}

/** The edge's configuration names soylent as the operator's org. relay: the edge's mail server. */
export async function ceilingService(w, relay) {
    const soylent = (words) => w.ctl('soylent', words);
    await w.org('soylent', '--fee-ppm 0 --ceiling strict --refusal-mail yes');
    const owner = await member(w, 'owner', 'owner');
    await until("an owner of the operator's org to set its time zone", async () =>
        (await owner.send('org/set', { time_zone: 'Asia/Tokyo' })).status === 200, { everyMs: 1000 });
    await soylent('deposit --amount 10');
    await soylent('team create --name green');
    await soylent('team create --name yellow');
    await soylent('budget put --scope team --subject green --window monthly --limit 1 --label green');
    const lead = await member(w, 'green-lead', 'member', '--team', 'green', '--lead', 'yes');
    const { link } = await soylent('member invite --email next-lead@example.com --team yellow --lead yes --finance yes --mail no');
    w.service.sessions['invited lead'] = lead.headers;
    w.service.leadInvitation = secretOf(link);

    await strictCeiling(w);
    await patterns(w);
    await rateLimits(w);
    await blocks(w, lead);
    await mailedRefusal(w, lead, relay);
}
