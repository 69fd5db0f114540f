// SPDX-License-Identifier: Apache-2.0
// F33, F36: every operation, by every kind of credential, in its own and in another org, at the ledger's
// port and over HTTP. The table is typed from the design and the docs. Never compute it from the code.
// A new command, query or route needs a row here, and a request in lib/requests.mjs.
import assert from 'node:assert/strict';
import { appendFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import Ajv2020 from 'ajv/dist/2020.js';
import { Admin } from './lib/admin.mjs';
import { Cast, LEAVERS } from './lib/cast.mjs';
import { Cluster } from './lib/cluster.mjs';
import { freePorts, root } from './lib/place.mjs';
import { Port, credential, sha256, uuidText } from './lib/port.mjs';
import { Clock } from './lib/released.mjs';
import { REQUESTS } from './lib/requests.mjs';
import { PRICES, routesFor, sendRoute } from './lib/routes.mjs';
import { edgesReady, importPrices } from './lib/tenant.mjs';
import { COMMANDS, QUERIES } from './lib/wire.mjs';

// --- who there is. A user's name stands for a session; a stale one began more than 15 minutes ago ---

const OPERATOR = ['operator token', 'operator session'];
const OWNERS = ['owner', 'stale owner'];
const ADMINS = ['admin', 'stale admin'];
const USERS = [...OWNERS, ...ADMINS, 'member', 'viewer'];
const ADMIN_LOGINS = ['admin token', 'session of an admin token', 'token of a user', 'session of an admin link'];
const VIEWER_LOGINS = ['viewer token', 'session of a viewer token', 'session of a viewer link'];
const TOKENS = ['admin token', 'viewer token', 'token of a user'];
const KEYS = ['shared key', 'personal key', 'another key']; // the last one is a shared key that has made nothing
const CALLERS = [...KEYS, 'child key']; // it is a child of the personal key
const otherKeys = (key) => KEYS.filter((name) => name !== key);
const SERVICES = ['mail service', 'people service', 'billing service', 'batch service', 'providers service'];
const LINKS = ['unused admin link', 'unused operator link', 'unused link of a user'];
const LEFT_LOGINS = ['removed user', 'deactivated user', ...LEAVERS.flatMap((name) => [`token of the ${name}`, `cookie from the token of the ${name}`])];
/** A leaver's key gets this code where a working key may. Over HTTP it gets it before its rights are asked for. */
const LEFT_KEYS = { 'key of the removed user': 'KEY_REVOKED', 'key of the idle user': 'KEY_STOPPED', 'key of the deactivated user': 'KEY_REVOKED' };
const STRANGERS = [...LEFT_LOGINS, 'nothing'];

const MANAGERS = [...OPERATOR, ...OWNERS, ...ADMINS, ...ADMIN_LOGINS];
const AUDITORS = [...MANAGERS, ...VIEWER_LOGINS];
const READERS = [...AUDITORS, 'member', 'viewer'];
const KNOWN = [...READERS, ...CALLERS, ...SERVICES, 'invitation', 'scim token'];
const EVERYBODY = [...KNOWN, ...LINKS, ...STRANGERS, ...Object.keys(LEFT_KEYS)];
const WITHOUT_ORG = [...OPERATOR, ...SERVICES, 'unused operator link', ...STRANGERS];

// --- who may what ---
// In another org, only those may who have no org. All others get FORBIDDEN; strangers: UNAUTHENTICATED.
// FRESH: a stale session that is listed gets NOT_FRESH. but: other codes, and who gets them.
// http: what differs over HTTP. OPEN: the route reads no credential.

const FRESH = { fresh: true };
const OPEN = { open: true };
const NO_CHILD_OVER_HTTP = { http: { but: { FORBIDDEN: ['child key'] } } };
const RIGHTS = [
    // The cluster, and the operator's terms
    [[], ['genesis'], { but: { ALREADY_INITIALISED: EVERYBODY } }],
    [['operator token'], ['feature_level', 'cluster_transfer', 'cluster_add', 'cluster_remove', 'cluster_set_time', 'operator_rotate',
        'service_make', 'link_make', 'member_link', 'outbox_resume', 'vault_replace', 'setting_note']],
    [[], ['operator_reset'], { but: { VERSION_CONFLICT: EVERYBODY } }], // It needs a signature: see lost-machine.test.mjs.
    [OPERATOR, ['org_create', 'org_set', 'audit of the cluster', 'deposit', 'grant', 'refund', 'chargeback',
        'adjust', 'rebate', 'hold_end', 'unconfirmed', 'services', 'service_revoke', 'org_resume after the operator\'s pause']],
    [['operator session'], ['org_open']],
    [[...OPERATOR, 'people service'], ['orgs of the cluster']],
    [EVERYBODY, ['totals', 'courier', 'edges']],
    [EVERYBODY, ['heads']],
    [['operator token'], ['head_close']],
    [KNOWN, ['whoami', 'price/active', 'provider/models'], NO_CHILD_OVER_HTTP],
    [KNOWN.filter((name) => name !== 'child key'), ['repeat']],
    [[...MANAGERS, 'member', 'viewer', 'providers service'], ['repeat_end']],
    [EVERYBODY, ['prices'], { http: { may: KNOWN, ...NO_CHILD_OVER_HTTP.http } }],

    // Providers. The service's token has no HMAC, so only the ledger accepts it
    [['providers service'], ['providers_put']],
    [['operator token', 'providers service'], ['price_import']],
    [EVERYBODY, ['providers']],
    [[...OPERATOR, 'providers service', 'people service'], ['audit of the providers']],
    [OPERATOR, ['cluster', 'provider/list', 'provider/changes', 'provider/presets', 'provider/show', 'provider/test']],
    [[], ['provider/add', 'provider/set', 'provider/remove', 'provider/route', 'provider/apply', 'provider/adopt', 'provider/rollback'],
        { but: { edit_token_needed: KNOWN } }],
    [[], ['price/set', 'price/rollback'], { but: { edit_token_needed: KNOWN } }],
    [['nothing'], ['try'], OPEN], // Like a call, it reads only an API key: see try-and-price.test.mjs.

    // Reading
    [READERS, ['members', 'members by number', 'people', 'holds', 'limits', 'customers', 'guardrails', 'guardrails by name', 'bindings', 'prompts',
        'channels', 'alerts', 'facts', 'live', 'gaps', 'provisional', 'attention', 'member_budgets', 'refusing']],
    [READERS, ['usage', 'calls'], { http: { may: [...READERS, ...KEYS] } }], // for a key, the edge asks about that key
    [[...READERS, ...KEYS], ['keys', 'notes', 'calendar', 'budgets', 'budget', 'usage of the own key', 'calls of the own key']],
    [READERS, ['caller', 'caller by name']],
    [[...READERS, ...CALLERS], ['left']], // A key always gets the rows about itself.
    [[...READERS, 'shared key'], ['usage of the shared key', 'calls of the shared key']],
    [[...READERS, 'shared key'], ['budget of the shared key'], { but: { BUDGET_UNKNOWN: otherKeys('shared key') } }],
    [[...READERS, 'people service'], ['orgs', 'teams']],
    [[...READERS, 'mail service'], ['items']],
    [AUDITORS, ['audit', 'refusals']],
    [MANAGERS, ['month']],
    [OPERATOR, ['statement/all']],
    [[...READERS, ...KEYS], ['usage/compare']],
    [AUDITORS, ['export of members']],
    [[...AUDITORS, ...KEYS], ['export of usage', 'export of calls']],

    // Keys. What a member makes is always a personal key
    [[...MANAGERS, 'member'], ['key_create', 'key_rotate of the own key', 'key_revoke of the own key']],
    [[...OWNERS, ...ADMINS, 'member'], ['key_create of a personal key'], { but: { MEMBER_UNKNOWN: [...OPERATOR, ...ADMIN_LOGINS] } }],
    [MANAGERS, ['key_create with a budget', 'key_create for another member', 'key_set of the own key', 'key_rotate of a shared key',
        'key_rotate of another member\'s key', 'key_revoke of a shared key', 'key_revoke of another member\'s key']],

    // Child keys. A key reaches only its descendants
    [CALLERS, ['child_create']],
    [READERS, ['children']],
    [[...READERS, 'personal key', 'child key'], ['child below the child key'], { but: { KEY_UNKNOWN: otherKeys('personal key') } }],
    [[...READERS, 'personal key'], ['child beside the child key'], { but: { KEY_UNKNOWN: [...otherKeys('personal key'), 'child key'] } }],
    [['personal key', 'child key'], ['child_revoke below the child key'], { but: { KEY_UNKNOWN: otherKeys('personal key') } }],
    [['personal key'], ['child_revoke beside the child key'], { but: { KEY_UNKNOWN: [...otherKeys('personal key'), 'child key'] } }],
    [[...MANAGERS, 'member'], ['child_end under the member\'s key']],
    [MANAGERS, ['child_end under another member\'s key', 'child_end under a shared key']],

    // Managing an org
    [MANAGERS, ['org_pause', 'org_resume', 'org_set of low_balance', 'people_set', 'people_set that turns sso_only on',
        'team_create', 'team_set', 'team_delete', 'customer_block', 'customer_unblock', 'note_put',
        'budget_put', 'budget_raise', 'budget_delete', 'limit_put', 'limit_delete', 'guardrail_put', 'guardrail_delete', 'guardrail_bind',
        'guardrail_bind of none', 'prompt_put', 'prompt_put of none', 'channel_put', 'channel_test', 'channel_confirm', 'channel_delete', 'outbox_retry']],
    [[...OPERATOR, ...OWNERS], ['org_delete'], FRESH],

    // Payments and plans. Only a billing edge tells the ledger what Stripe has done
    [OPERATOR, ['plan_put', 'plan_retire', 'plan_assign', 'payment_abandon', 'plans of the cluster']],
    [[...OPERATOR, ...OWNERS], ['payment_start', 'payment/portal', 'topup_set', 'plan_cancel'], FRESH],
    [[...OPERATOR, ...OWNERS], ['topup_off']],
    [['billing service'], ['payments_due', 'stripe', 'payment_try', 'payment_report', 'payment_wake']],
    [READERS, ['plans']],
    [[...READERS, ...CALLERS], ['topup'], NO_CHILD_OVER_HTTP],
    [[...READERS, 'billing service'], ['billing']],
    [[...AUDITORS, 'billing service'], ['payments', 'payments by number']],
    [AUDITORS, ['payment/check']],
    [KNOWN, ['payment/offer']],

    // People and tokens. Nobody gives or takes a role above their own; tokens and an org's links only member and viewer
    [MANAGERS, ['tokens', 'token_revoke', 'invites', 'invite_make of member', 'invite_revoke of member', 'member_set to member',
        'member_set from member', 'member/import',
        'member_set that blocks member', 'member_remove of member']],
    [[...OPERATOR, ...OWNERS, ...ADMINS, 'session of an admin link'], ['token_create', 'people_set that turns sso_only off'], FRESH],
    [[...OPERATOR, ...OWNERS, ...ADMINS], ['invite_make of admin', 'member_set to admin', 'member_set from admin',
        'member_set that blocks admin', 'member_remove of admin'], FRESH],
    [[...OPERATOR, ...OWNERS], ['invite_make of owner', 'member_set to owner', 'member_set from owner',
        'member_set that blocks owner', 'member_remove of owner'], FRESH],
    [[...OPERATOR, ...OWNERS, ...ADMINS], ['invite_revoke of admin']],
    [[...OPERATOR, ...OWNERS], ['invite_revoke of owner']],

    // SCIM. Its token can deactivate owners, so no admin makes one
    [[...OPERATOR, ...OWNERS], ['token_create of scim'], FRESH],
    [['scim token'], ['scim_users', 'scim_put', 'scim_delete']],

    // Signing in, and the own account
    [USERS, ['account_set', 'sessions', 'sessions_end']],
    [[...OWNERS, ...ADMINS, 'member'], ['terminal/show', 'terminal/confirm']],
    [USERS, ['member_leave'], FRESH],
    [USERS, ['password_set'], { ...FRESH, http: { namesNoOrg: true } }],
    [[...LINKS, ...TOKENS], ['session_start'], { http: { but: { UNAUTHENTICATED: CALLERS } } }],
    [EVERYBODY.filter((name) => name.includes('session')).concat(USERS), ['session_end'], { http: { but: { OK: LEFT_LOGINS } } }],
    [['invitation'], ['invite_accept'], { http: { but: { UNAUTHENTICATED: [...CALLERS, ...TOKENS] } } }],
    [['invitation'], ['invite/show'], { but: { UNAUTHENTICATED: KNOWN.filter((name) => name !== 'invitation') } }],
    [['people service'], ['link_ask', 'password_use', 'sso_use', 'org_found', 'vault_check']],
    [['nothing'], ['openapi.json', 'operations', 'uuid', 'ca', 'sign-in/methods', 'sign-in/password', 'sign-in/link', 'sign-up/ask', 'sign-up/show', 'sign-up/finish',
        'sso/start', 'sso/finish'], OPEN],

    // Calls and alerts. To end a hold, its token is enough
    [CALLERS, ['reserve', 'tally']],
    [[...CALLERS, ...OPERATOR], ['rules']],
    [[...CALLERS, 'operator token'], ['extend with the hold\'s token']],
    [[], ['extend with another token'], { but: { UNAUTHORISED_HOLD: [...CALLERS, 'operator token'] } }],
    [EVERYBODY, ['settle with the hold\'s token', 'release with the hold\'s token']],
    [[], ['settle with another token', 'release with another token'], { but: { UNAUTHORISED_HOLD: EVERYBODY } }],
    [EVERYBODY, ['batch_open with the hold\'s token', 'batch_note with the hold\'s token']],
    [[], ['batch_open with another token', 'batch_note with another token'], { but: { UNAUTHORISED_HOLD: EVERYBODY } }],
    [['batch service'], ['batches_due', 'batch_take', 'batch_find', 'batch_settle', 'batch_keep', 'batch_store']],
    [[...READERS, ...KEYS, 'batch service'], ['batches']],
    [[...READERS, 'shared key', 'batch service'], ['batches by number'], { but: { NOT_FOUND: otherKeys('shared key') } }],
    [[...READERS, 'personal key', 'batch service'], ['batches by number, of a personal key'], { but: { NOT_FOUND: otherKeys('personal key') } }],
    [KEYS, ['batch_use of a shared key\'s batch']],
    [['personal key'], ['batch_use of a personal key\'s batch'], { but: { NOT_FOUND: otherKeys('personal key') } }],
    [[...READERS, ...KEYS], ['batch_quota']],
    [OPERATOR, ['batch_set of the quota']],
    [MANAGERS, ['batch_set of shared_list']],
    [['mail service', 'operator token'], ['outbox', 'duty', 'outbox_lease', 'outbox_report']],
];
/** An edge does not pass these on. */
const NOT_OVER_HTTP = ['operator token', 'scim token', ...SERVICES];

// --- the rest carries the table out ---

const rows = RIGHTS.flatMap(([may, names, rules]) => names.map((name) => ({ name, kind: name.split(' ')[0], ...REQUESTS[name], rules: { may, ...rules } })));
const atPort = rows.filter(({ kind }) => kind in COMMANDS || kind in QUERIES);
const overHttp = rows.filter(({ route }) => route).map((row) => ({ ...row, gets: row.httpGets ?? row.gets, rules: { ...row.rules, ...row.rules.http } }));

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
const clock = new Clock(cluster);
clock.set(Date.now() - 25 * 3600e3);
await cluster.init();
await cluster.startNode(1);
const port = await Port.open({ after }, cluster, clock);
const site = { port, operator: cluster.operatorToken(), mail: credential('sv'), people: credential('sv'), billing: credential('sv'), batches: credential('sv'), providers: credential('sv'), nowhere: `127.0.0.1:${await freePorts(1)}` };
await port.all([[site.mail, 1], [site.people, 2], [site.billing, 4], [site.batches, 8], [site.providers, 16]].map(([text, rights]) => ['service_make', { cred: site.operator }, { name: `s${rights}`, rights, secret: sha256(text) }]));
const unused = Array.from({ length: atPort.length + overHttp.length + 28 }, () => new Cast(site));
for (const cast of unused) {
    await cast.found();
}
clock.set(Date.now() - 16 * 60e3);
for (const cast of unused) {
    await cast.begin();
}
clock.set(Date.now());
writeFileSync(join(cluster.dir, 'providers.key'), 'ab'.repeat(32), { mode: 0o600 });
writeFileSync(join(cluster.dir, 'people.token'), site.people, { mode: 0o600 });
writeFileSync(join(cluster.dir, 'edge-1.conf'), `${readFileSync(join(cluster.dir, 'edge-1.conf'), 'utf8').replace('[edge]\n', '[edge]\nlitellm_routes = true\nproviders_key = providers.key\n')}
[people]\ntoken_file = people.token\n`);
/** The edge checks the vault after its start. That line of the audit trail must not fall into a row's check. */
async function startEdge() {
    await cluster.startEdge(1);
    await cluster.edges.get(1).waitLine(/sign_in_ready/);
}
await startEdge();
await importPrices(cluster, PRICES);
const newCast = () => unused.pop().complete();
const foreign = await newCast();

/** A client of the edge. */
function client(text) {
    const anybody = new Admin(cluster.made.web, { 'sec-fetch-site': 'same-origin' });
    return text === '' ? anybody : text.startsWith('wb-') ? anybody.with({ cookie: `holdfast=${text}` }) : anybody.bearer(text);
}
const document = await client(foreign.cred.owner).ok('operations');
const operationOf = (route) => document.paths[`/admin/v1/${route}`];
const inTable = (route) => Object.values(operationOf(route) ?? {}).some((one) => one['x-roles'] && one.responses[200].content);
const besideTable = globSync(join(root, 'edge/**/*.c')).flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/"\/admin\/v1\/([\w/.-]+)",\s*"([A-Z]+)"/g)]);
/** Of every route that the edge describes or serves. */
const methods = new Map([
    ...Object.entries(document.paths).map(([path, { post }]) => [path.slice('/admin/v1/'.length), post ? 'POST' : 'GET']),
    ...besideTable.map(([, route, method]) => [route, method]),
]);
const fieldsOf = (fields, on) => (typeof fields === 'function' ? fields(on) : fields ?? on.it ?? {});

/** Each way sends the row's request for cells of {me, org}, and returns their codes. */
const PORT = {
    async send(row, cells, on) {
        const requests = cells.map(({ me, org }) => [row.kind, { cred: on.cast.cred[me], org: row.newOrg ? uuidText(port.newId()) : org, ...row.head?.() }, fieldsOf(row.body, { ...on, me })]);
        const codes = [];
        if (row.kind in COMMANDS) {
            for (const some of row.alone ? requests.map((one) => [one]) : [requests]) {
                codes.push(...(await port.batch(some)).map(({ code }) => code));
            }
            return codes;
        }
        for (const [kind, head, { of, name, after: from, ...body }] of requests) {
            codes.push((await port.query(kind, { ...head, of, name, after: from }, { until_us: Date.now() * 1000, since_us: (Date.now() - 60e3) * 1000, ...body })).code);
        }
        return codes;
    },
};

const ajv = new Ajv2020({ strict: false });
const schemas = new Map();
function fitsDocument(route, answer) {
    const { get, post } = operationOf(route);
    if (!schemas.has(route)) {
        schemas.set(route, ajv.compile({ ...(get ?? post).responses[200].content['application/json'].schema, components: document.components }));
    }
    return schemas.get(route)(answer) || ajv.errorsText(schemas.get(route).errors);
}

const HTTP = {
    strangers: NOT_OVER_HTTP,
    async one(row, { me, org }, on) {
        const fields = fieldsOf(row.http ?? row.body, { ...on, me });
        const text = on.cast.cred[me];
        const changes = methods.get(row.route) === 'POST';
        const path = `${row.route}?${new URLSearchParams({ ...(org ? { org } : {}), ...(changes ? {} : fields) })}`;
        const { status, code, json } = await (row.asToken ? client('').send(path, { ...fields, token: text }) : client(text).send(path, changes ? fields : undefined));
        if (status !== 200) {
            return code === 'invalid' ? json.error.message : code;
        }
        const fits = json === undefined || !inTable(row.route) || fitsDocument(row.route, json);
        return fits === true ? 'OK' : fits;
    },
    async send(row, cells, on) {
        const codes = [];
        for (let i = 0; i < cells.length; i += 8) {
            codes.push(...await Promise.all(cells.slice(i, i + 8).map((cell) => this.one(row, cell, on))));
        }
        return codes;
    },
};

function expected(way, row, me, own) {
    if (!(me in LEFT_KEYS) || [row.rules.may, ...Object.values(row.rules.but ?? {})].includes(EVERYBODY)) {
        return byTable(way, row, me, own);
    }
    const ofKey = byTable(way, row, 'personal key', own);
    const keyIsChecked = way === HTTP
        ? !['session_start', 'session_end', 'invite_accept', 'invite/show'].includes(row.kind)
        : row.kind in QUERIES && rows.some(({ kind, rules }) => kind === row.kind && rules.may.includes('personal key'));
    return keyIsChecked || ofKey === (row.gets ?? 'OK') ? LEFT_KEYS[me] : ofKey;
}

function byTable(way, { rules, gets }, me, own) {
    const other = own && Object.keys(rules.but ?? {}).find((code) => rules.but[code].includes(me));
    if (way.strangers?.includes(me)) {
        return 'UNAUTHENTICATED';
    }
    if (other || !own || !rules.may.includes(me)) {
        return other || (STRANGERS.includes(me) ? 'UNAUTHENTICATED' : 'FORBIDDEN');
    }
    return rules.fresh && me.startsWith('stale') ? 'NOT_FRESH' : gets ?? 'OK';
}

function cellsOf(way, row, cast) {
    const { may, but = {}, open, namesNoOrg } = row.rules;
    const byCredential = !row.noOrg && !namesNoOrg && ![may, ...Object.values(but)].includes(EVERYBODY);
    return [
        ...(open ? may : EVERYBODY).map((me) => ({ me, own: true, org: row.noOrg ? undefined : cast.org })),
        ...EVERYBODY.filter((me) => byCredential && !WITHOUT_ORG.includes(me)).map((me) => ({ me, own: false, org: foreign.org })),
    ].map((cell) => ({ ...cell, wanted: expected(way, row, cell.me, cell.own) }));
}

const auditLines = new Map();
async function countAuditLines(org) {
    const { rows: lines, next } = await port.query('audit', { cred: site.operator, org, after: auditLines.get(org) });
    auditLines.set(org, lines.at(-1)?.number ?? auditLines.get(org));
    return next ? countAuditLines(org) : auditLines.get(org);
}

/** What any change shows in: the audit trails, and the orgs' money, holds and counts of calls. */
async function state(cast) {
    const seen = [await countAuditLines()];
    for (const { org, head } of [cast, foreign]) {
        seen.push(await countAuditLines(org), (await port.query('orgs', head)).rows[0]);
    }
    return seen;
}

/** Each FORBIDDEN of the ledger is counted once for the sender's org, and nothing else is. */
async function miscounted(way, row, cast, refused) {
    const byEdge = ({ me, own }) => (row.kind === 'export' && ['member', 'viewer', 'invitation'].includes(me))
        || (way === HTTP && me === 'child key' && !['session_end', 'password_set'].includes(row.kind))
        || (/^(provider\/|terminal\/|cluster$)/.test(row.kind) && KNOWN.includes(me))
        || (row.kind === 'payment/portal' && own && READERS.includes(me));
    const forbidden = refused.filter((cell) => cell.wanted === 'FORBIDDEN' && !WITHOUT_ORG.includes(cell.me) && !byEdge(cell));
    const { rights, other_orgs: others } = (await port.query('refusals', cast.head)).rows[0];
    const ofOthers = forbidden.filter(({ own }) => !own || row.newOrg || row.name === 'orgs of the cluster');
    const split = way === HTTP || others === ofOthers.length; // an edge's first question names no org
    return rights + others === forbidden.length && split ? [] : [`${row.name}: ${forbidden.length} refusals are counted as ${rights} and ${others}`];
}

/** Returns a line for each cell of the row that is not as the table says. */
async function check(way, row) {
    const cast = await newCast();
    const wrong = [];
    const send = async (cells, on) => (await way.send(row, cells, on)).forEach((code, i) => {
        const { me, own, wanted } = cells[i];
        if (code !== wanted) {
            wrong.push(`${row.name}, by ${me}${own ? '' : ' in another org'}: ${code}, not ${wanted}`);
        }
    });
    const cells = cellsOf(way, row, cast);
    const allowed = cells.filter(({ wanted }) => wanted === (row.gets ?? 'OK'));
    const refused = cells.filter((cell) => !allowed.includes(cell));
    if (refused.length > 0) {
        const it = await row.prepare?.(cast);
        const before = await state(cast);
        await send(refused, { cast, it });
        if (!isDeepStrictEqual(await state(cast), before)) {
            wrong.push(`${row.name}: a refused request has changed something`);
        }
    }
    for (const cell of allowed) {
        const its = row.last ? await newCast() : cast;
        await send([{ ...cell, org: cell.org && its.org }], { cast: its, it: await row.prepare?.(its) });
    }
    return wrong.length > 0 ? wrong : miscounted(way, row, cast, refused);
}

async function checkAll(t, way, some) {
    const wrong = [];
    for (const row of some) {
        wrong.push(...await check(way, row).catch((error) => [`${row.name}: ${error.message}`]));
    }
    assert.equal(wrong.length, 0, wrong.join('\n'));
    t.diagnostic(`${some.length} requests, by ${EVERYBODY.length} credentials`);
}

test('F33_every_command_query_and_route_has_a_row', () => {
    assert.deepEqual(rows.map(({ name }) => name).sort(), Object.keys(REQUESTS).sort());
    assert.deepEqual(Object.keys({ ...COMMANDS, ...QUERIES }).filter((kind) => !atPort.some((row) => row.kind === kind)), []);
    assert.ok(besideTable.length >= 9, 'the routes beside the table are found');
    assert.deepEqual([...methods.keys()].filter((route) => !overHttp.some((row) => row.route === route)), []);
});

test('F47_the_openapi_document_names_the_roles_of_the_table', () => {
    const senders = { operator: 'operator session', admin: 'admin token', viewer: 'viewer token', key: 'shared key' };
    const byRequest = ['org/set', 'batch/set', 'token/create', 'member/link'];
    for (const route of [...methods.keys()].filter((one) => inTable(one) && !byRequest.includes(one))) {
        const may = overHttp.filter((row) => row.route === route).flatMap(({ rules }) => rules.may);
        const { 'x-roles': roles, 'x-user-roles': ofUsers } = Object.values(operationOf(route))[0];
        assert.deepEqual(roles, Object.keys(senders).filter((role) => may.includes(senders[role])), route);
        assert.deepEqual(ofUsers, ['owner', 'admin', 'member', 'viewer'].filter((role) => may.includes(role)), route);
    }
});

test('F33_F36_the_matrix_at_the_ledgers_port', (t) => checkAll(t, PORT, atPort));

// [billing] comes only now. Before, the edge would take the due payments of the rows above.
test('F33_F36_the_matrix_over_http', async (t) => {
    for (const [name, text] of [['billing.token', site.billing], ['stripe.key', 'sk_test_none'], ['stripe.whsec', 'whsec_none']]) {
        writeFileSync(join(cluster.dir, name), text, { mode: 0o600 });
    }
    appendFileSync(join(cluster.dir, 'edge-1.conf'), '[billing]\ntoken_file = billing.token\nsecret_key_file = stripe.key\n'
        + `webhook_secret_file = stripe.whsec\napi_url = http://${site.nowhere}\n`);
    await cluster.killEdge(1);
    await startEdge();
    await checkAll(t, HTTP, overHttp);
});

test('F33_only_a_scim_token_reaches_scim', async () => {
    const { cred, user } = await newCast();
    const id = user.member;
    for (const [method, path, status] of [['GET', 'Users', 200], ['POST', 'Users', 201], ['GET', `Users/${id}`, 200], ['PUT', `Users/${id}`, 200],
        ['PATCH', `Users/${id}`, 200], ['DELETE', `Users/${id}`, 204], ['GET', 'Groups', 200], ['GET', 'Schemas', 200]]) {
        const body = JSON.stringify({ userName: `${method}@example.com`, Operations: [{ op: 'replace', path: 'active', value: false }] });
        const send = (me) => fetch(`${cluster.made.web}/scim/v2/${path}`, { method, body: method[0] === 'P' ? body : undefined,
            headers: { authorization: `Bearer ${cred[me]}`, cookie: `holdfast=${cred[me]}`, 'sec-fetch-site': 'same-origin' } });
        for (const me of EVERYBODY) {
            const answer = await send(me);
            assert.equal(answer.status, me === 'scim token' ? status : 401, `${method} ${path}, by ${me}: ${await answer.text()}`);
        }
    }
});

// [batches] comes last, for the same reason.
test('F33_a_leaver_gets_401_on_every_route_of_calls_and_of_litellm', async () => {
    writeFileSync(join(cluster.dir, 'batches.token'), site.batches, { mode: 0o600 });
    appendFileSync(join(cluster.dir, 'edge-1.conf'), '[batches]\ntoken_file = batches.token\n');
    await cluster.killEdge(1);
    await startEdge();
    await edgesReady(cluster);
    const { cred } = await newCast();
    const send = (me, route) => sendRoute(cluster.edgeUrl(1), cred[me], route);
    for (const route of await routesFor(cluster.edgeUrl(1), cred['personal key'])) {
        assert.notEqual((await send('personal key', route)).status, 401, route.name);
        for (const [me, code] of Object.entries(LEFT_KEYS)) {
            const { status, text } = await send(me, route);
            assert.equal(status, 401, `${route.name}, by ${me}: ${text}`);
            assert.match(text, code === 'KEY_STOPPED' ? /has not signed in for too long/ : /revoked/, route.name);
        }
    }
    const inTables = /\{(?:"(\/[\w/]+)"|LITELLM_REGENERATE), "(GET|POST)", (?:LITELLM_HAS\((\w+)\))?/g; // the path, the method, and the field that it needs
    const ofLitellm = globSync(join(root, 'edge/litellm/*.c')).flatMap((file) => [...readFileSync(file, 'utf8').matchAll(inTables)]);
    assert.ok(ofLitellm.length >= 28, 'the routes of LiteLLM are found');
    for (const [, path = '/key/regenerate', method, field] of ofLitellm) {
        const fields = field ? { [field]: field.endsWith('s') ? ['x'] : 'x' } : {};
        const route = method === 'POST' ? { method, path, body: fields } : { method, path: `${path}?${new URLSearchParams(fields)}` };
        assert.notEqual((await send('token of a user', route)).status, 401, path);
        for (const me of LEAVERS.flatMap((name) => [`token of the ${name}`, `key of the ${name}`])) {
            const { status, text } = await send(me, route);
            assert.equal(status, 401, `${path}, by ${me}: ${text}`);
            assert.equal(/has not signed in for too long/.test(text), me.includes('idle'), text);
        }
    }
});

test('F33_another_key_of_the_org_reaches_nothing_of_a_personal_key_on_any_route_of_calls', async () => {
    const { cred } = await newCast();
    const send = (me, route) => sendRoute(cluster.edgeUrl(1), cred[me], route);
    const routes = await routesFor(cluster.edgeUrl(1), cred['personal key']);
    const create = (path) => routes.find((route) => route.name === `post ${path}`);
    const make = async (route) => JSON.parse((await send('personal key', route)).text).id ?? assert.fail(route.name);
    const file = await make(create('/v1/files'));
    const order = { ...create('/v1/batches'), body: { ...create('/v1/batches').body, input_file_id: file } };
    const ids = { '/v1/files/': file, '/v1/batches/': await make(order), '/v1/messages/batches/': await make(create('/v1/messages/batches')) };
    for (const one of [order, ...routes]) {
        const route = { ...one, path: one.path.replace(/^(.*\/)unknown/, (_, front) => front + ids[front]) };
        const namesId = one === order || route.path.includes('_hf');
        const { status, text } = await send('another key', route);
        if (namesId) {
            assert.equal(status, 404, `${route.name}: ${text}`);
            assert.match(text, /organisation has no/);
            assert.doesNotMatch((await send('personal key', route)).text, /organisation has no/, route.name);
        } else {
            assert.deepEqual(Object.values(ids).filter((id) => text.includes(id.slice(0, id.indexOf('_hf')))), [], route.name);
        }
    }
});

test('F74_a_child_key_gets_403_on_every_route_of_files_and_batches', async () => {
    const { cred } = await newCast();
    const routes = (await routesFor(cluster.edgeUrl(1), cred['personal key'])).filter(({ path }) => /\/(files|batches)/.test(path));
    assert.ok(routes.length >= 14, 'the routes are found');
    for (const route of routes) {
        const { status, text } = await sendRoute(cluster.edgeUrl(1), cred['child key'], route);
        assert.deepEqual([status, JSON.parse(text).error.message], [403, 'A child key cannot use batches and files.'], route.name);
    }
});
