// SPDX-License-Identifier: Apache-2.0
// An org with one credential of every kind, for the matrix of rights. Each user's session is of
// another user, so that no request of one changes what another may do.
import { ROLE, credential, named, sha256, uuidText, word } from './port.mjs';

export const DOLLAR = 1e9;
export const SCOPE_ORG = 1;
export const ABSOLUTE = 1;
/** Each was an admin, and has left behind a key, a token, and a cookie that came from the token. */
export const LEAVERS = ['removed user', 'idle user', 'deactivated user'];
const DEACTIVATE = 2;
/** The body of a child_create. */
export const newChild = (text = credential('sk')) => ({ secret: sha256(text), ttl_us: 3600e6, budget: DOLLAR });

export class Cast {
    /** @type {Record<string, string>} the credentials' texts, by the names in the matrix */
    cred = {};
    /** @type {Record<string, number>} the users' numbers */
    user = {};
    /** @type {Record<string, number>} the number of each user's personal key, and of each key */
    key = {};

    /** site: {port, operator, mail, people, billing, batches, nowhere}: the ledger's port, the cluster's own tokens, and an unused address. */
    constructor(site) {
        this.site = site;
        this.port = site.port;
        this.org = uuidText(this.port.newId());
        this.name = `org ${word()}`;
    }

    /** The head of the operator's requests. */
    get head() {
        return { cred: this.site.operator, org: this.org };
    }

    /** A command of the operator. Returns the number of what it has made. */
    async make(kind, body) {
        return (await this.port.all([[kind, this.head, body]]))[0];
    }

    /** Returns a new user's number. */
    async join(role) {
        return (await this.port.join(this.head, [{ role }]))[0];
    }

    #new(name, kind) {
        return this.cred[name] = credential(kind);
    }

    async #users(roles) {
        const people = Object.entries(roles).map(([name, role]) => ({ role, session: this.#new(name, 'wb') }));
        const numbers = await this.port.join(this.head, people);
        Object.keys(roles).forEach((name, i) => this.user[name] = numbers[i]);
    }

    /** It must come more than a day before complete(). */
    async found() {
        await this.make('org_create', { name: this.name });
        const session = credential('wb');
        [this.user['idle user']] = await this.port.all([['sso_use', { cred: this.site.people, org: this.org },
            { ...this.port.person(), identity: sha256(session), role_rules: true, role: ROLE.admin, secret: sha256(session) }]]);
        await this.port.all([this.#token('token of the idle user', 'admin', { cred: session })]);
    }

    /** It must come more than 15 minutes before complete(). */
    async begin() {
        await this.#users({ 'stale owner': 'owner', 'stale admin': 'admin' });
        return this;
    }

    #token(name, role, head = this.head) {
        return ['token_create', head, { ...named(this.#new(name, 'ad')), label: name, role: ROLE[role] }];
    }

    #link(name, role) {
        return ['link_make', role === 'operator' ? { cred: this.site.operator } : this.head,
            { secret: sha256(this.#new(name, 'wb')), role: ROLE[role], ttl_s: 600 }];
    }

    #session(name, from) {
        const cred = this.cred[from];
        return ['session_start', { cred }, { secret: sha256(this.#new(name, 'wb')) }];
    }

    #key(name, body, text = credential('sk')) {
        this.key[name] = Object.keys(this.key).length + 1;
        return ['key_create', this.head, { ...named(text), ...body }];
    }

    async complete() {
        const { head, site } = this;
        Object.assign(this.cred, { 'operator token': site.operator, 'mail service': site.mail, 'people service': site.people, 'billing service': site.billing,
            'batch service': site.batches, 'providers service': site.providers, nothing: '' });
        await this.#users({ owner: 'owner', admin: 'admin', member: 'member', viewer: 'member', 'removed user': 'admin', maker: 'admin',
            'deactivated user': 'admin' });
        await this.port.all([
            ['deposit', head, { amount: 100 * DOLLAR }],
            this.#key('shared key', { window: ABSOLUTE, budget: 50 * DOLLAR }, this.#new('shared key', 'sk')),
            this.#key('personal key', { member: this.user.maker, window: ABSOLUTE, budget: 50 * DOLLAR }, this.#new('personal key', 'sk')),
            this.#key('another key', { window: ABSOLUTE, budget: 50 * DOLLAR }, this.#new('another key', 'sk')),
            ...['stale owner', 'stale admin', 'owner', 'admin', 'member', 'viewer'].map((name) => this.#key(name, { member: this.user[name] })),
            ['member_set', head, { member: this.user.viewer, role: ROLE.viewer }],
            ...LEAVERS.map((name) => this.#key(`key of the ${name}`, { member: this.user[name] }, this.#new(`key of the ${name}`, 'sk'))),
            ...['removed user', 'deactivated user'].map((name) => this.#token(`token of the ${name}`, 'admin', { cred: this.cred[name] })),
            this.#token('admin token', 'admin'),
            this.#token('viewer token', 'viewer'),
            this.#token('token of a user', 'admin', { cred: this.cred.maker }),
            this.#link('session of an admin link', 'admin'),
            this.#link('session of a viewer link', 'viewer'),
            this.#link('operator session', 'operator'),
            this.#link('unused admin link', 'admin'),
            this.#link('unused operator link', 'operator'),
            ['member_link', head, { member: this.user.maker, secret: sha256(this.#new('unused link of a user', 'wb')), ttl_s: 600 }],
            ['invite_make', head, this.port.invitation('admin', this.#new('invitation', 'wb'))],
        ]);
        await this.port.all([
            ['child_create', { cred: this.cred['personal key'] }, newChild(this.#new('child key', 'sk'))],
            this.#session('session of an admin token', 'admin token'),
            this.#session('session of a viewer token', 'viewer token'),
            ...LEAVERS.map((name) => this.#session(`cookie from the token of the ${name}`, `token of the ${name}`)),
            ...['session of an admin link', 'session of a viewer link', 'operator session'].map((name) => this.#session(name, name)),
        ]);
        await this.port.all([['org_open', { ...head, cred: this.cred['operator session'] }]]);
        await this.#letLeaversGo();
        return this;
    }

    async #letLeaversGo() {
        const { head, port, user } = this;
        const scim = this.#new('scim token', 'sc');
        await port.all([
            ['member_remove', head, { member: user['removed user'] }],
            ['people_set', head, { key_days: 1 }],
            ['token_create', head, { ...named(scim), label: 'offboarding', role: ROLE.scim }],
        ]);
        await port.all([['scim_put', { cred: scim }, { vault: port.vault, member: user['deactivated user'], turn: DEACTIVATE }]]);
    }
}
