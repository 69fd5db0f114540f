// SPDX-License-Identifier: Apache-2.0
// A well-formed request for each row of the matrix of rights. Who may send it is in rights.test.mjs.
import { randomBytes } from 'node:crypto';
import { ABSOLUTE, DOLLAR, SCOPE_ORG, newChild } from './cast.mjs';
import { ROLE, credential, named, sha256, uuidText, word } from './port.mjs';
import { until } from './wait.mjs';
import { bytesOf, encode } from './wire.mjs';

/**
 * The name of a request begins with its kind of command or query, if it has one.
 * @typedef {object} Request
 * @property {string} [route] under /admin/v1
 * @property {(cast: Cast) => Promise<object>} [prepare] makes what the request is about: `it`
 * @property {object|Fields} [body] at the ledger's port. Default: `it`
 * @property {object|Fields} [http] at the route. Default: the same
 * @property {() => object} [head] more fields of the command's head
 * @property {boolean} [noOrg] it names no org
 * @property {boolean} [newOrg] it names the org that it makes
 * @property {boolean} [alone] the leader takes only one at a time
 * @property {boolean} [asToken] the route takes the credential as the field `token`
 * @property {boolean} [last] nothing more can be done in the org afterwards
 * @property {string} [gets] the code that those get who may send it, if it cannot succeed here
 * @typedef {(on: {cast: Cast, it: object, me: string}) => object} Fields me: the sender's name
 */

const SCOPE_TEAM = 2;
const secret = () => sha256(credential('wb'));
const email = () => `${word()}@example.com`;
const money = (route) => ({ route, body: { amount: DOLLAR }, http: { amount: '1' } });
const org = { scope: SCOPE_ORG };
const making = (kind, field, body) => async (cast) => ({ [field]: await cast.make(kind, body(cast)) });

const newKey = (more = () => ({})) => (on) => ({ ...named(credential('sk')), ...more(on) });
const ownKey = ({ cast, it, me }) => ({ key: cast.key[me] ?? it.key });
const keyOfAnother = async (cast) => ({ key: await cast.make('key_create', { ...named(credential('sk')), member: await cast.join('member') }) });
const sharedKey = making('key_create', 'key', newKey());
const rotation = (key) => ({ route: 'key/rotate', body: newKey(key), http: key });
const ownNumber = ({ cast, me }) => cast.key[['personal key', 'another key'].includes(me) ? me : 'shared key'];
async function childOf(cast, cred) {
    await cast.port.all([['child_create', { cred }, newChild()]]);
    return { child: (await cast.port.query('children', cast.head)).rows[0].child };
}
const childBelow = (name) => (cast) => childOf(cast, cast.cred[name]);
async function childOfTheMember(cast) {
    const text = credential('sk');
    await cast.make('key_create', { ...named(text), member: cast.user.member });
    return childOf(cast, text);
}
const readChild = (name) => ({ prepare: childBelow(name), body: ({ it }) => ({ after: it.child }) });

const budget = { ...org, window: ABSOLUTE, limit: 90 * DOLLAR, mode: 1, status: 402 };
const aBudget = making('budget_put', 'budget', () => budget);
const aGuardrail = async (cast) => {
    const it = { name: word() };
    await cast.make('guardrail_put', it);
    return it;
};
const bound = async (cast) => void await cast.make('guardrail_bind', { ...org, ...await aGuardrail(cast) });
const channel = () => ({ kind: 4, label: word(), hint: 'example.com', sealed: randomBytes(60) });
const aChannel = making('channel_put', 'channel', channel);

const reserve = (token) => ({ token, ttl_us: 600e6, candidates: [{ amount: 1000 }] });
async function aHold(cast, cred = cast.cred['shared key']) {
    const it = { hold: cast.port.newId(), token: randomBytes(32) };
    await cast.port.all([['reserve', { cred, id: it.hold }, reserve(it.token)]]);
    return it;
}
async function aCharge(cast) {
    const it = await aHold(cast);
    await cast.make('settle', { ...it, source: 1, cost: 1000 });
    return { hold: it.hold, amount: 1000 };
}
async function aRebate(cast) {
    await aCharge(cast);
    return { day_us: 86400e6, key: 1, model: word(), cost: 1000 };
}
async function aStuckHold(cast) {
    const text = credential('sk');
    const key = await cast.make('key_create', named(text));
    const { hold } = await aHold(cast, text);
    await cast.make('key_revoke', { key });
    return { hold };
}
const BATCH = { provider: 'mock', api: 'chat', lines: 1, create_us: 600e6 };
async function aBatch(cast, cred) {
    const it = await aHold(cast, cred);
    await cast.make('batch_open', { ...it, ...BATCH });
    return { ...it, id: word() };
}
/** The org's batch 1 is one of that key. */
const firstBatchOf = (key) => async (cast) => cast.batch ??= await aBatch(cast, cast.cred[key]);
const showBatchOf = (key) => ({ route: 'batch/show', prepare: firstBatchOf(key), body: { of: 1 }, http: { batch: 1 } });
const ofBatch = (more) => ({ prepare: aBatch, body: ({ it }) => ({ hold: it.hold, ...more }) });
const ofHold = (kind, more, prepare = aHold) => ({
    [`${kind} with the hold's token`]: { prepare, body: ({ it }) => ({ ...it, ...more }) },
    [`${kind} with another token`]: { prepare, body: ({ it }) => ({ ...it, ...more, token: randomBytes(32) }) },
});

const aUser = (role) => async (cast) => ({ member: await cast.join(role) });
const bySso = (cast, role, session = credential('wb')) =>
    ({ ...cast.port.person(), identity: randomBytes(32), role_rules: true, role: ROLE[role], secret: sha256(session) });
const forRoles = (request) => Object.assign({}, ...['member', 'admin', 'owner'].map(request));
const lease = ({ cast }) => ({ cluster: bytesOf(cast.port.cluster.made.cluster), holder: 7, ttl_us: 600e6 });
async function timeAhead(cast) {
    cast.port.clock.set(Date.now() + 120e3);
    await cast.make('team_create', { name: word() });
    cast.port.clock.set(Date.now());
}
async function ssoOnly(cast) {
    const session = credential('wb');
    await cast.port.all([['sso_use', { cred: cast.site.people, org: cast.org }, bySso(cast, 'admin', session)]]);
    await cast.port.all([['people_set', { cred: session }, { sso_only: true }]]);
}
const aPlan = async ({ port, site }) => {
    const it = { name: word() };
    await port.all([['plan_put', { cred: site.operator }, { ...it, prepayment: 5 * DOLLAR, days: 30 }]]);
    return it;
};
const checkout = (cast) => ({ cluster: lease({ cast }).cluster, amount: 5 * DOLLAR, save_card: true });
const aPayment = making('payment_start', 'payment', checkout);
/** A payment that has saved a card and bought a plan. */
async function aPaidPayment(cast) {
    const payment = await cast.make('payment_start', { ...checkout(cast), plan: (await aPlan(cast)).name });
    const id = `pi_${word()}`;
    await cast.port.all([['payment_report', { cred: cast.site.billing, org: cast.org },
        { payment, turn: 1, found: 3, intent: id, amount: 5 * DOLLAR, currency: 'usd', card_saved: true }]]);
    return { payment, id };
}
async function aDuePayment(cast) {
    const { payment, id } = await aPaidPayment(cast);
    await cast.port.all([['payment_wake', { cred: cast.site.billing }, { id }]]);
    return { payment, cluster: lease({ cast }).cluster };
}
const list = (route, more) => ({ route, ...more });
const cluster = (body, gets) => ({ noOrg: true, body, gets });

/** @type {Record<string, Request>} */
export const REQUESTS = {
    genesis: cluster(() => ({ cluster: randomBytes(16), machine: 1, seed: randomBytes(32), operator_hash: randomBytes(32) })),
    feature_level: cluster({ level: 6 }, 'VERSION_CONFLICT'),
    cluster_transfer: cluster({ node: 1 }),
    cluster_add: { ...cluster(({ cast }) => ({ node: 2, address: cast.site.nowhere })), alone: true },
    cluster_remove: { ...cluster({ node: 2 }), alone: true,
        prepare: ({ port }) => until('node 2 to be added', async () => (await port.batch([['cluster_remove', {}, { node: 2 }]]))[0].code !== 'CLUSTER_NOT_READY') },
    cluster_set_time: { ...cluster(() => ({ time_us: Date.now() * 1000 })), prepare: timeAhead },
    operator_rotate: cluster(({ cast }) => ({ secret: sha256(cast.site.operator) }), 'KEY_EXISTS'),
    operator_reset: cluster(() => ({ secret: secret(), challenge: randomBytes(16), signature: randomBytes(64) })),
    setting_note: cluster({ name: 'mail_server' }, 'NOT_FOUND'),
    price_import: cluster({ version: 9, first: 1, count: 1, rows: encode(['m', 0, 0, []]) }, 'VERSION_CONFLICT'),
    providers_put: cluster({ version: 9, sealed: randomBytes(40) }, 'VERSION_CONFLICT'),
    providers: { noOrg: true },
    'provider/test': list('provider/test', { noOrg: true, http: { name: 'mock' } }),
    ...Object.fromEntries(['list', 'presets', 'show', 'add', 'set', 'remove', 'route', 'apply', 'adopt', 'rollback']
        .map((verb) => [`provider/${verb}`, list(`provider/${verb}`, { noOrg: true })])),
    cluster: list('cluster', { noOrg: true }),
    'price/set': list('price/set', { noOrg: true }),
    'price/rollback': list('price/rollback', { noOrg: true }),
    try: list('try', { noOrg: true, gets: 'invalid_api_key' }),
    vault_check: cluster(({ cast }) => ({ vault: cast.port.vault })),
    vault_replace: cluster(({ cast }) => ({ vault: cast.port.vault })),
    service_make: cluster(() => ({ name: word(), rights: 1, secret: secret() })),
    service_revoke: { route: 'service/revoke', noOrg: true,
        prepare: async ({ port, site }) => ({ service: (await port.all([['service_make', { cred: site.operator }, { name: word(), rights: 1, secret: secret() }]]))[0] }) },
    services: list('service/list', { noOrg: true }),
    totals: { noOrg: true },
    courier: {},
    edges: {},
    heads: { noOrg: true },
    head_close: cluster({}),
    prices: list('price/list', { noOrg: true }),
    'provider/models': list('provider/models', { noOrg: true }),
    'provider/changes': list('provider/changes', { noOrg: true }),
    'price/active': list('price/active', { noOrg: true }),
    whoami: list('whoami', { noOrg: true }),
    repeat: { noOrg: true, body: () => ({ name: secret().toString('hex') }) },
    repeat_end: { noOrg: true, body: { status: 200 }, head: () => ({ attempt: [{ key: secret(), answer: randomBytes(50) }] }) },

    org_create: { route: 'org/create', noOrg: true, newOrg: true, body: () => ({ name: word() }) },
    'orgs of the cluster': list('org/list', { noOrg: true }),
    orgs: list('org/show'),
    org_set: { route: 'org/set', body: { fee_ppm: 5 } },
    'org_set of low_balance': { route: 'org/set', body: { low_balance: DOLLAR }, http: { low_balance: '1' } },
    org_pause: { route: 'org/pause' },
    org_resume: { route: 'org/resume', prepare: async (cast) => void await cast.port.all([['org_pause', { cred: cast.cred.maker }]]) },
    'org_resume after the operator\'s pause': { route: 'org/resume', prepare: async (cast) => void await cast.make('org_pause') },
    org_open: { gets: 'ORG_EXISTS' }, // the cast has opened it
    calendar: {},
    month: list('statement'),
    'statement/all': list('statement/all', { noOrg: true }),
    'usage/compare': list('usage/compare'),
    org_delete: { route: 'org/delete', last: true, body: ({ cast }) => ({ name: cast.name }), http: ({ cast }) => ({ confirm: cast.name }) },
    people: list('settings/show'),
    people_set: { route: 'settings/set', body: { invite_days: 3 } },
    'people_set that turns sso_only on': { route: 'settings/set', body: { sso_only: true }, gets: 'SSO_REQUIRED' },
    'people_set that turns sso_only off': { route: 'settings/set', prepare: ssoOnly, body: { sso_only: false } },
    audit: list('audit'),
    'audit of the cluster': { noOrg: true },
    'audit of the providers': { noOrg: true, body: { of: 2 } },
    refusals: list('refusals'),

    ...Object.fromEntries(['deposit', 'grant', 'refund', 'chargeback'].map((kind) => [kind, money(kind)])),
    adjust: { route: 'adjust', prepare: aCharge, http: ({ it }) => ({ hold: uuidText(it.hold), amount: '0.000001' }) },
    rebate: { route: 'rebate', prepare: aRebate, http: ({ it }) => ({ day: '1970-01-02', key: it.key, model: it.model, cost: '0.000001' }) },
    hold_end: { route: 'hold/end', prepare: aStuckHold, http: ({ it }) => ({ hold: uuidText(it.hold), charge: '0' }) },
    holds: list('hold/list'),
    unconfirmed: {},
    reserve: { body: () => reserve(randomBytes(32)) },
    tally: { body: { calls: 1, status: 400 } },
    rules: {},
    ...ofHold('settle', { source: 1, cost: 1 }),
    ...ofHold('release'),
    ...ofHold('extend', { ttl_us: 700e6 }),
    ...ofHold('batch_open', BATCH),
    ...ofHold('batch_note', {}, aBatch),
    batch_take: ofBatch({ rest_us: 600e6, keep: true }),
    batch_find: ofBatch(),
    batch_settle: ofBatch(),
    batches_due: { noOrg: true },
    batches: list('batch/list'),
    'batches by number': showBatchOf('shared key'),
    'batches by number, of a personal key': showBatchOf('personal key'),
    'batch_use of a shared key\'s batch': { prepare: firstBatchOf('shared key'), body: { batch: 1, requests: 1 } },
    'batch_use of a personal key\'s batch': { prepare: firstBatchOf('personal key'), body: { batch: 1, requests: 1 } },
    batch_keep: { prepare: firstBatchOf('shared key'), body: { batch: 1, object: randomBytes(60) } },
    batch_store: { body: { name: 1, bytes: 1, ttl_us: 600e6 } },
    batch_quota: list('batch/quota'),
    'batch_set of the quota': { route: 'batch/set', body: { max_requests: 5 } },
    'batch_set of shared_list': { route: 'batch/set', body: { shared_list: true } },
    'usage of the shared key': { body: { key: 1 } },
    'calls of the shared key': { body: { key: 1 } },
    'budget of the shared key': list('budget/show', { body: { of: 1 }, http: { budget: '#1' } }),

    plan_put: { route: 'plan/create', noOrg: true, body: () => ({ name: word(), fee_ppm: 1 }) },
    plan_retire: { route: 'plan/retire', noOrg: true, prepare: aPlan },
    plan_assign: { route: 'plan/assign', prepare: aPlan },
    plan_cancel: { route: 'plan/cancel', prepare: aPaidPayment, body: {} },
    plans: list('plan/list'),
    'plans of the cluster': list('plan/all', { noOrg: true }),
    billing: list('billing/show'),
    payment_start: { route: 'payment/start', body: ({ cast }) => checkout(cast), http: { amount: '5' }, httpGets: 'stripe_failed' },
    'payment/offer': list('payment/offer', { noOrg: true }),
    'payment/check': { route: 'payment/check', prepare: async (cast) => cast.payment ??= await aPayment(cast), http: { payment: 1 } },
    'payment/portal': { route: 'payment/portal', http: {}, gets: 'no_customer' },
    payment_try: { prepare: aDuePayment },
    payment_report: { prepare: aPayment, body: ({ it }) => ({ ...it, turn: 1, found: 2 }) },
    payment_wake: { noOrg: true, prepare: aPaidPayment, body: ({ it }) => ({ id: it.id }) },
    payment_abandon: { route: 'payment/abandon', body: { payment: 99 }, gets: 'NOT_FOUND' },
    payments_due: { noOrg: true },
    stripe: { noOrg: true },
    payments: list('payment/list'),
    'payments by number': list('payment/show', { prepare: async (cast) => cast.payment ??= await aPayment(cast), body: { of: 1 }, http: { payment: 1 } }),
    topup: {},
    topup_set: { route: 'topup/set', prepare: aPaidPayment, body: { threshold: 1, amount: 5 * DOLLAR, cap: 5 * DOLLAR },
        http: { threshold: '0.01', amount: '5', cap: '5' } },
    topup_off: { route: 'topup/off' },

    team_create: { route: 'team/create', body: () => ({ name: word() }) },
    team_set: { route: 'team/set', prepare: making('team_create', 'team', () => ({ name: word() })),
        body: ({ it }) => ({ ...it, blocked: true }), http: ({ it }) => ({ ...it, blocked: true }) },
    team_delete: { route: 'team/delete', prepare: making('team_create', 'team', () => ({ name: word() })) },
    teams: list('team/list'),
    keys: list('key/list'),
    key_create: { route: 'key/create', body: newKey(), http: {} },
    'key_create of a personal key': { route: 'key/create', body: newKey(() => ({ personal: true })), http: { personal: true } },
    'key_create with a budget': { route: 'key/create', body: newKey(() => ({ window: ABSOLUTE, budget: DOLLAR })), http: { budget: '1' } },
    'key_create for another member': { route: 'key/create', prepare: aUser('member'), body: newKey(({ it }) => it), http: ({ it }) => it },
    'key_set of the own key': { route: 'key/set', prepare: sharedKey, body: (on) => ({ ...ownKey(on), env: 'dev' }) },
    'key_rotate of the own key': { ...rotation(ownKey), prepare: sharedKey },
    'key_rotate of a shared key': { ...rotation(({ it }) => it), prepare: sharedKey },
    'key_rotate of another member\'s key': { ...rotation(({ it }) => it), prepare: keyOfAnother },
    'key_revoke of the own key': { route: 'key/revoke', prepare: sharedKey, body: ownKey },
    'key_revoke of a shared key': { route: 'key/revoke', prepare: sharedKey },
    'key_revoke of another member\'s key': { route: 'key/revoke', prepare: keyOfAnother },
    child_create: { body: () => newChild() },
    children: list('child/list'),
    'child below the child key': readChild('child key'),
    'child beside the child key': readChild('personal key'),
    'child_revoke below the child key': { prepare: childBelow('child key') },
    'child_revoke beside the child key': { prepare: childBelow('personal key') },
    'child_end under the member\'s key': { route: 'child/revoke', prepare: childOfTheMember },
    'child_end under another member\'s key': { route: 'child/revoke', prepare: childBelow('personal key') },
    'child_end under a shared key': { route: 'child/revoke', prepare: childBelow('shared key') },
    customer_block: { route: 'customer/block', body: () => ({ name: word() }) },
    customer_unblock: { route: 'customer/unblock', body: { name: 'ann' }, prepare: async (cast) => void await cast.make('customer_block', { name: 'ann' }) },
    customers: list('customer/list'),
    note_put: { body: () => ({ kind: 3, id: word(), text: Buffer.from('{}') }) },
    notes: { body: { of: 1 } },

    budget_put: { route: 'budget/put', prepare: making('team_create', 'subject', () => ({ name: word() })),
        body: ({ it }) => ({ ...budget, ...it, scope: SCOPE_TEAM }), http: ({ it }) => ({ ...it, scope: 'team', limit: '90' }) },
    budget_raise: { route: 'budget/raise', body: { budget: 1, amount: DOLLAR }, http: { budget: 1, by: '1' } },
    budget_delete: { route: 'budget/delete', prepare: aBudget },
    budgets: list('budget/list'),
    member_budgets: list('budget/members'),
    refusing: {},
    caller: list('key/show', { body: { of: 1 }, http: { key: '#1' } }),
    'caller by name': list('customer/show', { body: { name: 'ann' } }),
    left: { body: { of: 1 } },
    budget: list('budget/show', { body: (on) => ({ of: ownNumber(on) }), http: (on) => ({ budget: `#${ownNumber(on)}` }) }),
    limit_put: { route: 'limit/put', body: { ...org, rpm: 5 }, http: { scope: 'org', rpm: 5 } },
    limit_delete: { route: 'limit/delete', body: org, http: { scope: 'org' }, prepare: async (cast) => void await cast.make('limit_put', { ...org, rpm: 5 }) },
    limits: list('limit/list'),
    guardrail_put: { route: 'guardrail/put', body: { name: 'g' }, http: { name: 'g', pii: 'flag' } },
    guardrail_delete: { route: 'guardrail/delete', prepare: aGuardrail },
    guardrail_bind: { route: 'guardrail/bind', prepare: aGuardrail, body: ({ it }) => ({ ...org, ...it }), http: ({ it }) => ({ scope: 'org', ...it }) },
    'guardrail_bind of none': { route: 'guardrail/unbind', prepare: bound, body: org, http: { scope: 'org' } },
    guardrails: list('guardrail/list'),
    'guardrails by name': list('guardrail/show', { prepare: aGuardrail }),
    bindings: list('guardrail/bindings'),
    prompt_put: { route: 'prompt/put', body: { ...org, text: Buffer.from('Be brief.') }, http: { scope: 'org', text: 'Be brief.' } },
    'prompt_put of none': { route: 'prompt/delete', body: org, http: { scope: 'org' },
        prepare: async (cast) => void await cast.make('prompt_put', { ...org, text: Buffer.from('x') }) },
    prompts: list('prompt/list'),

    channel_put: { route: 'channel/put', body: channel, http: ({ cast }) => ({ kind: 'webhook', to: `https://${cast.site.nowhere}/${word()}` }) },
    channel_test: { route: 'channel/test', prepare: aChannel },
    channel_confirm: { route: 'channel/confirm', prepare: aChannel, body: ({ it }) => ({ ...it, code: secret() }), http: ({ it }) => ({ ...it, code: 'x' }) },
    channel_delete: { route: 'channel/delete', prepare: aChannel },
    channels: list('channel/list'),
    alerts: list('alert/list'),
    items: list('outbox/list'),
    outbox: { noOrg: true },
    duty: { noOrg: true },
    outbox_retry: { route: 'outbox/retry' },
    outbox_lease: cluster(lease),
    outbox_report: { ...cluster({ holder: 7, reports: [{ item: 9999, outcome: 1 }] }),
        prepare: async (cast) => void await cast.port.all([['outbox_lease', { cred: cast.site.mail }, lease({ cast })]]) },
    outbox_resume: cluster((on) => ({ cluster: lease(on).cluster })),

    usage: list('usage'),
    'usage of the own key': list('usage', { body: (on) => ({ key: ownNumber(on) }), http: (on) => ({ key: `#${ownNumber(on)}` }) }),
    calls: list('calls'),
    'calls of the own key': list('calls', { body: (on) => ({ key: ownNumber(on) }), http: (on) => ({ key: `#${ownNumber(on)}` }) }),
    facts: list('facts'),
    live: list('live'),
    gaps: list('gaps'),
    attention: list('attention'),
    provisional: {},
    'export of usage': { route: 'usage', http: { format: 'csv' } },
    'export of calls': { route: 'calls', http: { format: 'ndjson' } },
    'export of members': { route: 'member/list', http: { format: 'excel' } },

    token_create: { route: 'token/create', body: () => ({ ...named(credential('ad')), label: word(), role: ROLE.admin }), http: () => ({ label: word() }) },
    'token_create of scim': { route: 'token/create', last: true, body: () => ({ ...named(credential('sc')), label: word(), role: ROLE.scim }),
        http: () => ({ label: word(), role: 'scim' }) },
    scim_users: {},
    scim_put: { body: ({ cast }) => cast.port.person(email()) },
    scim_delete: { prepare: aUser('admin') },
    token_revoke: { route: 'token/revoke', prepare: making('token_create', 'token', () => ({ ...named(credential('ad')), label: word(), role: ROLE.admin })) },
    tokens: list('token/list'),
    link_make: { body: () => ({ secret: secret(), role: ROLE.admin, ttl_s: 60 }) },
    session_start: { route: 'session/start', noOrg: true, asToken: true, body: () => ({ secret: secret() }), http: {} },
    session_end: { route: 'session/end', noOrg: true },

    members: list('member/list'),
    'members by number': list('member/show', { body: { of: 1 }, http: { member: '#1' } }),
    invites: list('invite/list'),
    ...forRoles((role) => ({
        [`invite_make of ${role}`]: { route: 'member/invite', body: ({ cast }) => cast.port.invitation(role), http: () => ({ email: email(), role }) },
        [`invite_revoke of ${role}`]: { route: 'invite/revoke', prepare: making('invite_make', 'invite', (cast) => cast.port.invitation(role)) },
        [`member_set to ${role}`]: { route: 'member/set', prepare: aUser('viewer'),
            body: ({ it }) => ({ ...it, role: ROLE[role] }), http: ({ it }) => ({ ...it, role }) },
        [`member_set from ${role}`]: { route: 'member/set', prepare: aUser(role),
            body: ({ it }) => ({ ...it, role: ROLE.viewer }), http: ({ it }) => ({ ...it, role: 'viewer' }) },
        [`member_set that blocks ${role}`]: { route: 'member/set', prepare: aUser(role),
            body: ({ it }) => ({ ...it, blocked: true }), http: ({ it }) => ({ ...it, blocked: true }) },
        [`member_remove of ${role}`]: { route: 'member/remove', prepare: aUser(role) },
    })),
    'member/import': { route: 'member/import', http: () => ({ csv: `email\n${email()}\n`, send: true }) },
    member_link: { route: 'member/link', prepare: aUser('member'), body: ({ it }) => ({ ...it, secret: secret(), ttl_s: 60 }), http: ({ it }) => it },
    'invite/show': { route: 'invite/show', noOrg: true, asToken: true },
    invite_accept: { route: 'invite/accept', noOrg: true, asToken: true, body: () => ({ secret: secret() }), http: { name: 'Ann' } },
    member_leave: { route: 'account/leave', prepare: async (cast) => void await cast.join('owner') },
    account_set: { route: 'account/set', body: ({ cast }) => ({ vault: cast.port.vault, name: randomBytes(45) }), http: { name: 'Ann' } },
    password_set: { route: 'account/password', body: ({ cast }) => ({ vault: cast.port.vault, proof: secret() }), http: { password: '' } },
    sessions: list('account/sessions'),
    sessions_end: { route: 'account/end' },

    link_ask: cluster(({ cast }) => ({ vault: cast.port.vault, person: cast.port.person().person, secret: secret(), sign_up: true })),
    password_use: cluster(({ cast }) => ({ vault: cast.port.vault, person: cast.port.person().person, proof: secret(), secret: secret() }), 'SIGN_IN_FAILED'),
    sso_use: { body: ({ cast }) => bySso(cast, 'member') },
    org_found: { noOrg: true, newOrg: true, body: ({ cast }) => ({ ...cast.port.person(), title: 'New', most_a_day: 9, secret: secret() }) },

    ...Object.fromEntries(['terminal/show', 'terminal/confirm'].map((route) => [route, { route, noOrg: true, http: { ticket: 'none' }, gets: 'grant_unknown' }])),

    ...Object.fromEntries(Object.entries({
        'openapi.json': [],
        'operations': [],
        'uuid': [],
        'ca': [],
        'sign-in/methods': [],
        'sso/start': [{ name: 'none' }, 'sso_unknown'],
        'sign-in/password': [{ email: email(), password: 'fifteen bytes or more' }, 'SIGN_IN_FAILED'],
        'sign-in/link': [{ email: email() }, 'mail_off'],
        'sign-up/ask': [{ email: email() }, 'sign_up_closed'],
        'sign-up/show': [{ token: 'none' }, 'sign_up_closed'],
        'sign-up/finish': [{ token: 'none', title: 'New', name: 'Ann' }, 'sign_up_closed'],
        'sso/finish': [{ code: 'c', state: 's' }, 'sso_state'],
    }).map(([route, [http, gets]]) => [route, { route, noOrg: true, http, gets }])),
};
