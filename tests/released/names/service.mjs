// SPDX-License-Identifier: Apache-2.0
// The second part of the tour: people, payments, batches and
// the operator's tools. It has a cluster of its own, so that the first part keeps its answers. A command
// of the first part gets a variant here.
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { startProvider } from '../../e2e/lib/oidc.mjs';
import { addBilling } from '../../e2e/lib/payments.mjs';
import { linkIn, secretOf } from '../../e2e/lib/people.mjs';
import { freePorts } from '../../e2e/lib/place.mjs';
import { addCourier, startReceivers } from '../../e2e/lib/receivers.mjs';
import { Clock } from '../../e2e/lib/released.mjs';
import { CORE } from '../../e2e/lib/scim.mjs';
import { FREE_PORTS } from '../../e2e/lib/set-up.mjs';
import { startStripe } from '../../e2e/lib/stripe.mjs';
import { edgesReady, priced } from '../../e2e/lib/tenant.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { nameProvidersKey } from '../agents.mjs';
import { gatherChildren, gatherOrgFile, gatherProviders } from './agents.mjs';
import { gatherBatches, gatherInteractions, gatherLaterApis, gatherLitellm } from './apis.mjs';
import { gatherCeiling, gatherRestoredMachine } from './ceiling.mjs';
import { gatherDailyJob, gatherLaterBudgets, gatherLaterPages, gatherTiers } from './daily.mjs';
import { addAnswer, ask, gatherMetrics } from './http.mjs';
import { gatherLeads, gatherLostMachine, gatherTerminalSignIn } from './leads.mjs';
import { PRICES, each } from './tour.mjs';

const PASSWORD = 'a-password-for-tests-only';
const cookieOf = ({ headers }) => ({ cookie: headers.getSetCookie()[0].split(';')[0] });

export class ServiceTour {
    /** commands: a Commands, whose cluster has one node. */
    constructor(t, commands) {
        Object.assign(this, { t, commands, names: commands.names, cluster: commands.cluster });
        this.ctl = commands.ctl.bind(commands);
    }

    write(name, text) {
        writeFileSync(join(this.cluster.dir, name), text, { mode: 0o600 });
    }

    /** A request to the admin API that must succeed. headers: a member's cookie; without them nobody is signed in. */
    async web(path, body, headers = { cookie: '' }, place = '') {
        const answer = await this.commands.request(path, body, { headers, place });
        if (answer.status !== 200) {
            throw new Error(`${answer.route}: ${answer.text}`);
        }
        return answer;
    }

    async start() {
        const { cluster, t } = this, conf = join(cluster.dir, 'edge-1.conf');
        [this.metrics] = await freePorts(1);
        Object.assign(cluster.env, { HOLDFAST_SESSION_FILE: join(cluster.dir, 'session'), HOLDFAST_ORG: '', HOLDFAST_ADMIN_URL: '' });
        await cluster.init();
        await cluster.startNode(1);
        await cluster.leader();
        for (const name of ['people', 'billing', 'batches']) {
            await cluster.ctl('service', 'make', '--name', name, '--rights', name, '--out', join(cluster.dir, `${name}.token`));
        }
        [this.stripe, this.provider, this.receivers] = await Promise.all([startStripe(t), startProvider(t), startReceivers(t, cluster)]);
        await addBilling(cluster, this.stripe);
        addCourier(cluster, 1, this.receivers, 10_000);
        const text = readFileSync(conf, 'utf8').replace('[edge]\n', `$&metrics = 127.0.0.1:${this.metrics}\nsettle_wait_ms = 10000\n`)
            .replace('[ledger]\n', '$&reserve_timeout_ms = 10000\n');
        writeFileSync(conf, text + this.provider.section(text, 'org = acme\nmember = groups:staff'));
        appendFileSync(conf, `[people]\ntoken_file = people.token\nsign_up = open\nshow_links = true\n[batches]\ntoken_file = batches.token\npoll_ms = 100
[otel]\nendpoint = http://127.0.0.1:9\nsample_percent = 0\n`);
        appendFileSync(conf, '[people]\nterminal_sign_in = true\n');
        this.write('prices.json', JSON.stringify({
            ...PRICES, whisper: priced({ mode: 'audio_transcription', input_cost_per_second: 1e-4 }),
            rerank: priced({ mode: 'rerank', input_cost_per_token: 1e-6, max_input_tokens: 8000 }),
        }));
        await cluster.ctl('price', 'import', join(cluster.dir, 'prices.json'));
        if (await this.ctl('provider init')) {
            nameProvidersKey(cluster);
        }
        await cluster.startEdge(1);
        await edgesReady(cluster);
        await this.commands.signIn(cluster.made.web);
    }

    /** Makes an org with members, a plan and payments. send: Commands.ctl or .admin. */
    async makeOrg(send, name) {
        const org = (line, variant) => send(line.replace(/( #|$)/, ` --org ${name}$1`), variant);
        const { cluster, stripe } = this, at = `@${name}.example.com`;
        const { org: uuid } = await cluster.ctl('org', 'create', '--name', name);
        const { api_key: key } = await cluster.ctl('key', 'create', '--org', name, '--label', 'web');
        await cluster.ctl('team', 'create', '--org', name, '--name', 'lab');
        const invited = async (who, role) => {
            const { link } = await org(`member invite --email ${who}${at} --role ${role} --team lab --mail no`);
            await this.web('invite/show', { token: secretOf(link) });
            return cookieOf(await this.web('invite/accept', { token: secretOf(link), name: who }));
        };
        const owner = await invited('ann', 'owner');
        await invited('bo', 'member');
        await invited('cy', 'member');
        await each([`settings set --title ${name}`, 'settings show', `member set --member bo${at} --role admin`, `member remove --member cy${at}`,
            `member invite --email di${at} --mail no`, 'invite list', `invite revoke --invite di${at}`, 'member list', `member show --member bo${at}`,
            'member show --member 99 # unknown member'], org);
        await each([`plan create --name ${name}-pro --fee-ppm 20000 --prepayment 20 --days 30`, `plan create --name ${name}-old --fee-ppm 1`], send);
        await org(`plan assign --name ${name}-old --days 9`);
        await send(`plan retire --name ${name}-old`);
        const { json: { payment, url } } = await this.web('payment/start', { amount: '20', plan: `${name}-pro`, save_card: true }, owner);
        stripe.pay(url);
        await this.web('payment/check', { payment }, owner);
        await until('the payment', async () => { // no webhook is sent, because a late event would give it a next try
            const { state, next_try: next } = await cluster.ctl('payment', 'show', '--org', name, '--payment', '1');
            return state === 'paid' && next === null;
        });
        await each(['topup set --threshold 5 --amount 10 --cap 50', 'billing show', 'plan list', 'payment list', 'payment show --payment 1',
            'topup off', 'plan cancel'], org);
        await org('org set --credit-line 5 --time-zone Europe/Amsterdam', ' --credit-line');
        await this.web('payment/start', { amount: '6' }, owner);
        await org('payment abandon --payment 2');
        return { name, uuid, send, org, key, owner, email: `ann${at}` };
    }

    /** What only a member's browser does. */
    async browser({ owner, email }) {
        const web = this.web.bind(this);
        await web('account/password', { password: PASSWORD }, owner);
        await web('account/set', { name: 'Ann' }, owner);
        await web('sign-in/password', { email, password: PASSWORD });
        await this.commands.request('sign-in/password', { email, password: 'not-her-password' }, { place: ', wrong' });
        await each(['account/sessions', 'payment/offer', 'price/active'], (path) => web(path, undefined, owner));
        await web('key/create', { label: 'laptop', personal: true }, owner, ', of a member');
        await each(['whoami', 'key/list', 'org/show'], (path) => web(path, undefined, owner, ', of a member'));
        await each(['account/end', 'payment/portal'], (path) => web(path, {}, owner));
        await web('member/import', { csv: 'email,role\nflo@example.com,member\n' }, owner);
        await web('sign-in/methods');
        await web('sign-in/link', { email });
        await web('sign-up/ask', { email: 'eve@example.org' });
        const token = secretOf(linkIn(await this.receivers.relay.mailTo('eve@example.org')));
        await web('sign-up/show', { token });
        await web('sign-up/finish', { token, title: 'Eve' });
        this.provider.accounts.fay = { email: 'fay@example.com', email_verified: true, groups: ['staff'] };
        const started = await web('sso/start', { name: 'corp' });
        const callback = await fetch(await this.provider.logIn(started.json.url, { account: 'fay' }), { redirect: 'manual' });
        const posted = Object.fromEntries(new URLSearchParams(callback.headers.get('location').replace('/#/sso/', '')));
        await web('account/leave', {}, cookieOf(await web('sso/finish', posted, cookieOf(started))));
    }

    /** What a member does with holdfastctl. */
    async terminal({ name, email }) {
        const member = (line, variant) => this.ctl(`${line} --url ${this.cluster.made.web}`, variant);
        const { link } = await this.ctl(`member link --org ${name} --member ${email}`);
        this.write('password', `${PASSWORD}\n`);
        this.write('people.csv', 'email,role\ngil@example.com,member\n');
        await each([`login --link ${link}`, 'account password --password-file password', 'account set --name Ann', 'account sessions', 'account end',
            'member import --file people.csv', 'payment start --amount 7', 'payment portal', 'logout'], member);
        await member(`login --link ${(await this.cluster.ctl('member', 'link', '--org', name, '--member', '2')).link}`);
        await member('whoami', ' of a member');
        await member('account leave');
    }

    async reports({ org, key, name }) {
        const { cluster } = this;
        this.receipt = (await gatherLaterApis(this.names, cluster, key)).get('x-holdfast-receipt');
        await gatherBatches(this.names, cluster, key, name);
        await until('the usage store', async () => (await cluster.ctl('status')).nodes[0].usage_lag === 0);
        this.day = new Date().toISOString().slice(0, 10);
        await each(['batch list', 'batch show --batch 1', 'statement', 'usage compare', 'refusals',
            `rebate --day ${this.day} --key web --cost 0.000001`], org);
        await org('statement --customer ann --markup 20%', ' --customer');
    }

    /** Access rules, SCIM and provisional prices. */
    async later({ org, send, name }) {
        await each(['team set --team lab --models small', 'batch set --shared-list yes', 'batch quota'], org);
        await send('statement all');
        const { scim_url: url, admin_token: token } = await org('token create --label directory --role scim', ' --role scim');
        const headers = { authorization: `Bearer ${token}` }, user = { schemas: [CORE], userName: `gus@${name}.example.com`, externalId: 'gus' };
        for (const [path, body] of [['/Users', user], ['/Users'], ['/Users/999'], ['/ServiceProviderConfig'], ['/ResourceTypes'], ['/Schemas']]) {
            const place = `SCIM ${body ? 'POST' : 'GET'} ${path}`;
            addAnswer(this.names, place, (await ask(this.names, place, url + path, { headers, body })).text);
        }
    }

    async tenants() {
        const { commands, cluster } = this;
        const orgs = await Promise.all([this.makeOrg(this.ctl, 'globex'), this.makeOrg(commands.admin.bind(commands), 'acme')]);
        await commands.admin('plan all');
        await Promise.all([this.terminal(orgs[0]), this.browser(orgs[1])]);
        await each(orgs, (one) => this.reports(one));
        this.proven = orgs[1].uuid;
        await gatherLitellm(this.names, cluster, (await cluster.ctl('token', 'create', '--org', 'acme', '--label', 'scripts')).admin_token);
        await each(orgs, (one) => this.later(one));
        await this.ctl('price rebate');
        await each(orgs, (one) => gatherChildren(this, one));
        await gatherProviders(this);
        await gatherOrgFile(this);
        await each(orgs, gatherLaterBudgets);
        await gatherLaterPages(this);
        await each(orgs, gatherLeads);
        await gatherTerminalSignIn(this, orgs[1]);
        await each(orgs, gatherCeiling);
        await gatherInteractions(this.names, cluster, orgs[0].key);
        await each(orgs, gatherTiers);
        for (const { send, name } of orgs) {
            await cluster.ctl('org', 'create', '--name', `${name}-gone`);
            await send(`org delete --org ${name}-gone --confirm ${name}-gone`);
        }
        await gatherMetrics(this.names, 'holdfast-edge', this.metrics);
    }

    async operator() {
        const { cluster, commands } = this;
        this.write('bill.csv', `day,model,input_tokens,output_tokens,cost\n${this.day},small,900000,900000,2.70\n`);
        this.write('config.yaml', `model_list:\n  - model_name: chat\n    litellm_params:\n      model: openai/small
      api_base: ${cluster.providerUrl}\n      api_key: none\n`);
        const catalogue = createServer((_, response) => response.end(JSON.stringify({ small: { ...PRICES.small, input_cost_per_token: 1.5e-6 } })));
        await once(catalogue.listen(0, '127.0.0.1'), 'listening');
        this.t.after(() => catalogue.close());
        await each(['import litellm config.yaml --org acme --edge edge-1.conf', 'price set mine --input 1 --output 2',
            `price update --from http://127.0.0.1:${catalogue.address().port}/prices.json --yes`, 'price rollback', 'price versions', 'heads close', 'heads'], this.ctl);
        const { heads } = addAnswer(this.names, 'dashboard GET /heads', (await ask(this.names, 'dashboard GET /heads', `${cluster.made.web}/heads`)).text);
        await cluster.endEdge(1);
        await gatherLostMachine(this);
        await cluster.endNode(1);
        await commands.program(`holdfast-replay --data data/node-1 --prove ${this.receipt} --org ${this.proven} --out charge.proof`, ' --prove');
        await commands.program(`holdfast-replay --check-proof charge.proof --head ${heads.at(-1).hash}`, ' --check-proof');
        await commands.program('holdfast-ledger prepare --config node-1.conf');
        new Clock(cluster).set(Date.now() + 2 * 86_400e3); // only a day that has ended is compared with a bill
        await cluster.startNode(1);
        await cluster.leader();
        await this.ctl('vault replace --out new.key --reason lost');
        await until('the usage store', async () => (await cluster.ctl('status')).nodes[0].usage_lag === 0);
        await this.ctl('reconcile --provider mock bill.csv --total 2.70 --tolerance 100%');
        appendFileSync(join(cluster.dir, 'bill.csv'), `${this.day},mine,1,,0\n`); // an empty cell gets a warning
        await this.ctl('reconcile --provider mock bill.csv --total 2.70 --tolerance 100%');
    }

    /** The one provider is the mock. */
    async setUp() {
        const { cluster } = this;
        Object.assign(cluster.env, {
            OPENAI_API_KEY: 'sk-of-the-mock', OPENAI_BASE_URL: cluster.providerUrl, ANTHROPIC_API_KEY: '', ANTHROPIC_BASE_URL: 'http://127.0.0.1:9',
        });
        await this.ctl(`setup --dir machine ${FREE_PORTS.join(' ')}`);
        await gatherDailyJob(this);
        await gatherRestoredMachine(this);
        await each(['grow --dir machine --hosts 127.0.0.1,127.0.0.2,127.0.0.3',
            'add-edge --dir machine --host 127.0.0.4', 'certs renew --dir machine', 'expose --dir machine --host localhost --listen 127.0.0.1'], this.ctl);
        await this.ctl('certs renew --dir machine --name edge-10', ' --name');
        await this.ctl('certs revoke edge-10 --out machine/certs --config machine', ' of an added edge');
    }
}
