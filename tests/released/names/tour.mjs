// SPDX-License-Identifier: Apache-2.0
// One short life of a cluster, in which each command runs at least once. The stored list of names was
// made by this tour: add steps, but keep what the present ones answer.
import { appendFileSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';
import { addCourier, startReceivers } from '../../e2e/lib/receivers.mjs';
import { chat, edgesReady, mockStats, nodesAgree, priced } from '../../e2e/lib/tenant.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { addAnswer, ask, gatherEdge, gatherMetrics } from './http.mjs';

export const PRICES = {
    small: priced({ input_cost_per_token: 1e-6, output_cost_per_token: 2e-6, max_input_tokens: 100000, max_output_tokens: 4096 }),
    large: priced({
        input_cost_per_token: 2e-6, output_cost_per_token: 8e-6, cache_read_input_token_cost: 1e-6, input_cost_per_token_priority: 4e-6,
        input_cost_per_token_above_128k_tokens: 4e-6, max_input_tokens: 400000, max_output_tokens: 8192,
    }),
    picture: priced({ mode: 'image_generation', output_cost_per_image: 0.01 }),
    voice: priced({ mode: 'audio_speech', input_cost_per_character: 1e-5 }),
    priceless: priced({}),
};

/** `status` compares the chains only of nodes that are at the same entry. */
const compared = ({ json }) => json.chains_agree !== null;

export async function each(lines, send) {
    for (const line of lines) {
        await send(line);
    }
}

export class Tour {
    /** commands: a Commands. */
    constructor(t, commands) {
        Object.assign(this, { t, commands, names: commands.names, cluster: commands.cluster });
        this.ctl = commands.ctl.bind(commands);
    }

    path(name) {
        return join(this.cluster.dir, name);
    }

    async start() {
        const { cluster } = this;
        const [web, edge, node] = await freePorts(3);
        this.ports = { web, edge, node };
        cluster.initArgs = ['--web-port', String(web)];
        await cluster.init();
        this.names.addJson('json holdfastctl init', cluster.made);
        const edit = (name, from, to) => writeFileSync(this.path(name), readFileSync(this.path(name), 'utf8').replace(from, to));
        edit('edge-1.conf', '[edge]\n', `$&metrics = 127.0.0.1:${edge}\nsettle_wait_ms = 10000\n`);
        edit('edge-1.conf', '[ledger]\n', '$&reserve_timeout_ms = 10000\n');
        edit('node-1.conf', '[node]\n', `$&metrics = 127.0.0.1:${node}\n`);
        appendFileSync(this.path('node-1.conf'), '\n[log]\narchive = archive\n[limits]\nsegment_mb = 1\n');
        appendFileSync(this.path('edge-1.conf'), '\n[route small]\nprovider = mock\n');
        await Promise.all([1, 2, 3].map((n) => cluster.startNode(n)));
        await this.lead(1);
        this.receivers = await startReceivers(this.t, cluster);
        addCourier(cluster, 1, this.receivers, 10000);
        edit('edge-1.conf', '[provider mock]\n', '$&dialects = chat completions embeddings messages responses images audio moderations\n');
        writeFileSync(this.path('prices.json'), JSON.stringify(PRICES));
        await this.ctl('price import prices.json --dry-run --skipped', ' --dry-run');
        await each(['price import prices.json', 'price list', 'price show large', 'price show nothing # no price'], this.ctl);
        await cluster.startEdge(1);
        await edgesReady(cluster);
    }

    async lead(n) {
        await nodesAgree(this.cluster);
        if (await this.cluster.leader() !== n) {
            await this.cluster.ctl('cluster', 'transfer', '--to', String(n));
        }
    }

    /** Makes an org with one record of each kind. send: Commands.ctl or .admin. */
    async makeOrg(send, name) {
        const org = (line) => send(line.replace(/( #|$)/, ` --org ${name}$1`));
        await send(`org create --name ${name} --fee-ppm 50000`);
        // Near the end of its window a new budget has no forecast_from. So this month begins today.
        await each([`org set --billing-day ${Math.min(new Date().getUTCDate(), 28)}`, 'deposit --amount 100 --reference first', 'grant --amount 1', 'refund --amount 1',
            'chargeback --amount 1', 'deposit --amount 1 --reference first # refused', 'deposit --amount much # bad amount',
            'org pause --reason unpaid', 'org resume', 'team create --name search', 'team create --name gone'], org);
        const keys = {};
        for (const words of ['web --team search --env prod', 'narrow --models large --expires 30d', 'tight', 'revoked', 'slow', 'guarded', 'stolen']) {
            keys[words.split(' ')[0]] = (await org(`key create --label ${words}`))?.api_key;
        }
        keys.guarded = (await org('key rotate --key 6'))?.api_key; // b675346 takes keys by number
        await each(['key revoke --key 4', 'team delete --team gone',
            'budget put --scope key --subject 3 --limit 0.000000001 --window daily --label tight',
            'budget put --scope customer --subject * --limit 5', 'budget put --scope agent --subject gone --limit 5', 'budget delete --budget 3',
            'budget put --scope key --subject web --limit 0.001 --mode alert_only --alert-at 1', 'budget put --scope agent --subject idle --limit 5',
            'key set --key narrow --env test', 'budget raise --budget 2 --name ann --by 1', 'customer block --name mallory',
            'customer block --name trent', 'customer unblock --name trent', 'limit put --scope key --subject slow --rpm 1 --tpm 9000 --strict yes',
            'limit put --scope org --parallel 50', 'limit delete --scope org',
            'guardrail put --name strict --pii redact --words block --word-list zebra', 'guardrail put --name gone --pii flag',
            'guardrail bind --name gone --scope org', 'guardrail unbind --scope org', 'guardrail delete --name gone',
            'guardrail bind --name strict --scope key --subject guarded', 'prompt put --scope key --subject guarded --text Hello.',
            'prompt put --scope org --text Hello.', 'prompt delete --scope org',
            'token create --label ann', 'token create --label gone', 'token revoke --token gone'], org);
        return { name, send, keys, org };
    }

    async alerts({ org, name }) {
        const { relay, web } = this.receivers;
        await org(`channel put --kind email --label mail --to ${name}@example.com`);
        const [, code] = /^Code: (\S+)/m.exec((await relay.mailTo(`${name}@example.com`)).text);
        await each([`channel confirm --channel mail --code ${code}`, 'channel delete --channel mail',
            `channel put --kind webhook --label hook --to ${web.url(`/${name}`)}`, 'channel test --channel hook'], org);
        const [{ json, headers }] = await web.wait(`/${name}`);
        this.names.addJson('json webhook', json);
        Object.keys(headers).filter((one) => one.startsWith('webhook-')).forEach((one) => this.names.add('head webhook', one));
    }

    /** A call that the provider never answers leaves a hold open. */
    async openHold(key) {
        const { received } = await mockStats(this.cluster);
        const stop = new AbortController();
        fetch(`${this.cluster.edgeUrl(1)}/v1/chat/completions`, {
            method: 'POST', signal: stop.signal, headers: { 'authorization': `Bearer ${key}`, 'content-type': 'application/json' },
            body: JSON.stringify(chat('small', { metadata: { mock_hang: '1' } })),
        }).catch(() => {});
        await until('the call to reach the provider', async () => (await mockStats(this.cluster)).received > received);
        return stop;
    }

    /** Calls at the edge, and what is decided about their holds. others: keys of other orgs. */
    async spend({ keys, org }, others) {
        const headers = await gatherEdge(this.names, this.cluster, { ...keys, ...others });
        this.receipt = headers.get('x-holdfast-receipt');
        await org(`adjust --hold ${headers.get('x-holdfast-hold')} --amount 0.000001`);
        const stop = await this.openHold(keys.stolen);
        await org('key revoke --key stolen');
        const { holds } = await org('hold list') ?? {};
        await each([`hold end --hold ${holds?.[0]?.hold} --charge 0`, 'hold release --key stolen'], org);
        stop.abort();
    }

    /** An edge reports its own refusals only once a second (edge/settle/tally.h). The last one was a guardrail's. */
    async awaitRefusals({ name }) {
        const isBlocked = ({ refusal }) => refusal?.guardrail !== undefined;
        await until(`the refusals of ${name}`, async () => (await this.cluster.ctl('calls', '--org', name)).calls.some(isBlocked));
    }

    async read({ name, send, org }) {
        await each(['org show', 'team list', 'key list', 'budget list', 'audit', 'budget show --budget 2 --name ann', 'customer list',
            'limit list', 'guardrail list', 'guardrail show --name strict', 'guardrail bindings', 'prompt list', 'token list',
            'channel list', 'alert list', 'usage', 'calls', 'facts', 'live', 'gaps'], org);
        await send(`usage --org ${name} --by team --and model --step day`, ' --by');
        await each(['org list', 'whoami', 'service list', 'org show --org nobody # unknown org'], send);
    }

    /** holdfastctl and the admin API take the same steps, each with an org of its own. */
    async tenants() {
        const { commands, cluster } = this;
        const others = {};
        for (const name of ['poor', 'paused']) {
            await cluster.ctl('org', 'create', '--name', name);
            others[name] = (await cluster.ctl('key', 'create', '--org', name)).api_key;
        }
        await cluster.ctl('org', 'pause', '--org', 'paused');
        await each(['service make --name one --out one.token', 'service make --name two --out two.token', 'service revoke --service one'], this.ctl);
        const ways = { acme: this.ctl, globex: commands.admin.bind(commands) };
        await commands.signIn(`http://127.0.0.1:${this.ports.web}`);
        const orgs = await Promise.all(Object.entries(ways).map(([name, send]) => this.makeOrg(send, name)));
        await each(orgs, (one) => this.spend(one, others));
        await Promise.all(orgs.map((one) => this.alerts(one)));
        await each(orgs, (one) => this.awaitRefusals(one));
        await until('the usage store', async () => (await cluster.ctl('status')).nodes.every((node) => node.usage_lag === 0));
        await Promise.all(orgs.map((one) => this.read(one)));
        writeFileSync(this.path('key.txt'), orgs[0].keys.web);
        await this.ctl('audit --group', ' --group');
        await this.ctl('whoami --token-file key.txt', ' with a key');
        await gatherMetrics(this.names, 'holdfast-edge', this.ports.edge);
        await this.lead(1); // only a leader has the metrics of its peers
        await gatherMetrics(this.names, 'holdfast-ledger', this.ports.node);
        await commands.admin('service revoke --service two');
        await commands.request('uuid');
        await commands.request('nothing');
        await commands.request('org/list', undefined, { place: ', from another site', headers: { 'sec-fetch-site': 'cross-site' } });
        await commands.request('session/end', {});
        await commands.request('whoami', undefined, { place: ', signed out' });
        await ask(this.names, 'dashboard', `http://127.0.0.1:${this.ports.web}/`);
    }

    /** The edge with the courier has ended, so the item stays. */
    async outbox() {
        await this.ctl('channel put --org poor --kind email --label mail --to poor@example.com');
        await each(['outbox list --org poor', 'outbox retry --org poor --channel mail', 'outbox resume'], this.ctl);
    }

    async tools() {
        const { commands, cluster } = this;
        addAnswer(this.names, 'holdfast-mock GET /mock/stats', JSON.stringify(await mockStats(cluster)));
        writeFileSync(this.path('prompt.txt'), 'Write to ann@example.com.');
        const brief = '--model small --clients 1 --seconds 1 --warmup 0.1';
        const edge = `--url ${cluster.edgeUrl(1)} --ca certs/web-ca.crt --key-file key.txt ${brief}`;
        await commands.program('holdfast-edge scan prompt.txt # it finds something');
        await Promise.all([`http ${edge}`, `streams ${edge} --interval 20`, `ledger --config ctl.conf ${brief}`]
            .map((line) => commands.program(`holdfast-bench ${line}`, '', ({ status }) => status === 0))); // on a busy machine, a second may see no call
        await each(['uuid', 'web', 'certs init --out new', 'certs issue --out new --kind ctl --name ann', 'certs revoke ann --out new',
            'certs show new', 'org list --config nowhere # no configuration', 'org create # no name'], this.ctl);
    }

    /** Only a full segment of the log is archived. */
    async fillSegment() {
        let round = 0;
        await until('a file in the archive', async () => {
            const many = Array.from({ length: 4000 }, (_, i) => [`${round}-${i}`.padEnd(120, 'x'), PRICES.small]);
            if (round++ < 3) {
                writeFileSync(this.path('prices.json'), JSON.stringify(Object.fromEntries(many)));
                await this.cluster.ctl('price', 'import', this.path('prices.json'));
            }
            return readdirSync(this.path('archive')).some((name) => name.endsWith('.hflog'));
        });
    }

    async storage() {
        const { cluster } = this;
        await cluster.endEdge(1);
        await this.outbox();
        await this.lead(1);
        await this.ctl('status --strict --wait 20', '', compared);
        await each(['cluster status', 'cluster upgrade', 'cluster transfer --to 2', 'cluster set-time --reason test # clocks are right'], this.ctl);
        await cluster.endNode(3);
        rmSync(cluster.dataDir(3), { recursive: true, force: true });
        await this.commands.program('holdfast-ledger seed --config node-3.conf');
        await cluster.startNode(3);
        await this.ctl('cluster remove --node 3');
        await cluster.endNode(3);
        rmSync(cluster.dataDir(3), { recursive: true, force: true });
        await cluster.ledger('init', 3, '--join');
        await cluster.startNode(3);
        await this.ctl('cluster add --node 3 --timeout 20');
        if (await this.ctl('token rotate --out new.token')) {
            renameSync(this.path('new.token'), this.path('operator.token'));
        }
        await this.fillSegment();
        await this.lead(1);
        await cluster.endNode(3);
        await this.ctl('status', ' with a node down', compared);
        await Promise.all([1, 2].map((n) => cluster.endNode(n)));
        await Promise.all([this.ctl('org list --timeout 1 # no ledger'), this.offline()]);
    }

    async offline() {
        const { cluster } = this;
        const program = (line, variant) => this.commands.program(line, variant);
        const replay = 'holdfast-replay --data data/node-1';
        await program(`${replay} --verify-receipt ${this.receipt}`);
        await each(['--transactions', '--log', '--rates'], (flag) => program(`${replay} ${flag}`, ` ${flag}`));
        this.names.places.delete('json holdfast-replay --log: extend'); // only a slow call extends its hold
        const lease = this.names.places.get('json holdfast-replay --log: outbox_lease');
        lease?.forEach((_, name) => name.includes('.outages[]') && lease.delete(name)); // a fast tour ends before the first verdict
        await run(cluster.program('holdfastctl'), ['init', '--out', this.path('restored'), '--ports', 'auto', '--provider-url', cluster.providerUrl]);
        await each([`${replay} --expect-head 2:${this.receipt.split(':')[2]} # another head`,
            ...['backup --config node-1.conf --to backup', 'backup --config node-1.conf --to backup # it exists',
                'restore --config restored/node-1.conf --from nothing # no backup', 'restore --config restored/node-1.conf --from backup',
                'archive --from archive', 'archive --from nothing # no archive', 'seed --config node-1.conf # not empty',
            ].map((line) => `holdfast-ledger ${line}`)], program);
    }
}
