// SPDX-License-Identifier: Apache-2.0
// F85: a name identifies a record. With --update, a script can run twice.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { join, secretOf, startWithPeople, stranger } from './lib/people.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { WebReceiver } from './lib/receivers.mjs';
import { chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PRICES = { small: priced({ input_cost_per_token: 1e-6, output_cost_per_token: 2e-6, max_input_tokens: 9000, max_output_tokens: 4096 }) };

async function makeOrg(cluster, name, byUrl = false) {
    await cluster.ctl('org', 'create', '--name', name, '--credit-line', '1000', '--time-zone', 'Asia/Tokyo');
    const token = (await cluster.ctl('token', 'create', '--org', name, '--label', 'script')).admin_token;
    const env = { ...cluster.env, HOLDFAST_CTL_CONF: `${cluster.dir}/ctl.conf`, HOLDFAST_ORG: name, HOLDFAST_TOKEN: token, HOLDFAST_ADMIN_URL: byUrl ? cluster.made.web : '' };
    const command = (line) => run(program('holdfastctl'), line.split(' '), { env, check: false });
    const ok = async (line) => {
        const { status, json, stderr } = await command(`${line} --json`);
        assert.equal(status, 0, `${line}: ${stderr}`);
        return json;
    };
    return {
        ok, command,
        api: new Admin(cluster.made.web).bearer(token),
        refuses: async (line, message) => assert.match(Object.values((await command(`${line} --json`)).json.error ?? {}).join(': '), message),
        limits: async () => (await ok('budget list')).budgets.filter((row) => !row.deleted).map((row) => row.limit),
    };
}

test('F85_a_name_identifies_a_record', async (t) => {
    const { cluster } = await startWithPeople(t);
    const web = await WebReceiver.start(t, cluster);
    await importPrices(cluster, PRICES);
    const call = async (key) => (await post(cluster.edgeUrl(1), key, chat('small'))).status;

    await t.test('requests at the same moment leave one budget', async () => {
        const { api, limits } = await makeOrg(cluster, 'racing');
        const atOnce = (...request) => Promise.all([1, 2, 3, 4].map(() => api.send(...request)));
        await atOnce('budget/list'); // This opens the connections.
        for (const more of [{ window: 'daily' }, { label: 'all' }]) {
            const answers = await atOnce('budget/put', { scope: 'org', limit: '5', update: true, ...more });
            const done = answers.filter(({ code }) => code !== 'ambiguous').map(({ json }) => json);
            assert.deepEqual(new Set(done.map(({ budget }) => typeof budget)), new Set(['number']));
            assert.deepEqual([new Set(done.map(({ budget }) => budget)).size, done.filter(({ existed }) => !existed).length], [1, 1]);
        }
        assert.deepEqual(await limits(), ['5.00', '5.00']);
    });

    for (const name of ['direct', 'remote']) {
        await t.test(`a script that runs again makes no twin and changes no secret: ${name}`, async () => {
            const { ok, limits } = await makeOrg(cluster, name, name === 'remote');
            const script = async (n) => {
                const answers = [];
                for (const line of [
                    `key create app --budget ${n} --env e${n}`, `channel put ops --kind webhook --to ${web.url(`/${name}${n}`)}`,
                    `team create lab --models small,m${n}`, `member invite ann@${name}.example --team lab`,
                    `budget put --scope team --subject lab --limit ${n}0`, `budget put --budget all --scope org --limit ${n}00`,
                    `budget put --scope org --mode alert_only --limit ${n}1`, `budget put --scope member --subject ann@${name}.example --limit ${n}2`,
                    `channel put --kind webhook --to ${web.url('/unnamed')}`,
                ]) {
                    answers.push(await ok(`${line} --update`));
                }
                return answers;
            };
            const first = await script(5), again = [...await script(5), ...await script(8)];
            assert.deepEqual(first.filter((answer) => answer.existed !== false), []);
            assert.deepEqual(again.filter((answer) => !answer.existed || answer.api_key || answer.secret || answer.link), []);
            assert.deepEqual(again.slice(0, 4).map((answer) => answer.index), [0, 0, 0, 0]);
            assert.deepEqual(await limits(), ['8.00', '80.00', '800.00', '81.00', '82.00']);
            assert.deepEqual((await ok('team list')).teams.map((row) => row.models), [['small', 'm8']]);
            assert.deepEqual((await ok('key list')).keys.map((row) => row.env), ['e8']);
            assert.equal(await call(first[0].api_key), 200);
            await ok('channel test ops');
            const [{ headers, body }] = await web.wait(`/${name}8`);
            const signature = createHmac('sha256', Buffer.from(first[1].secret.replace('whsec_', ''), 'base64'))
                .update(`${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`).digest('base64');
            assert.equal(headers['webhook-signature'], `v1,${signature}`);
        });
    }

    await t.test('orgs, tokens and plans; what cannot be updated is an error', async () => {
        const { ok, refuses, api, limits } = await makeOrg(cluster, 'errors');
        assert.equal((await ok('org create errors --update --billing-day 5')).org, (await ok('org show errors')).org);
        assert.equal((await ok('org show')).billing_day, 5);
        const { uuid } = await ok('uuid');
        for (const line of ['org create fresh', 'token create ci --expires 30d', 'plan create pro --fee 4%', `budget put all --scope org --limit 9 --id ${uuid}`]) {
            assert.deepEqual([(await ok(`${line} --update`)).existed, (await ok(`${line} --update`)).existed], [false, true]);
        }
        for (const line of ['limit put --scope org --rpm 5', 'guardrail put strict --pii flag', 'prompt put --scope org --text hi', 'budget put all --limit 7']) {
            await ok(`${line} --update`);
        }
        await refuses('token create ci --role viewer --update', /conflict: .*role cannot be changed/);
        await refuses('plan create pro --fee 5% --update', /conflict: .*fee_ppm cannot be changed/);
        await refuses('budget put all --scope agent --subject bot --limit 1 --update', /conflict: .*another subject/);
        await refuses('budget put new --limit 1 --update', /--scope is missing/);
        await refuses('key create --update', /--label is missing/);
        assert.deepEqual(await limits(), ['7.00']);
        await ok('team create lab');
        await ok('team create lab');
        const { status, text } = await api.send('team/create', { name: 'lab', update: true });
        assert.equal(status, 409);
        assert.match(text, /ambiguous.*2 teams match \(1, 2\)/);
        await ok('team set 2 --name a');
        assert.equal((await api.ok('team/create', { name: 'a', update: true })).team, 2);
    });

    await t.test("another team's key is not taken for the wanted one", async () => {
        const { ok, refuses, limits } = await makeOrg(cluster, 'teams');
        await ok('team create lab');
        await ok('team create shop');
        await ok('key create prod --team lab --budget 5 --update');
        await refuses('key create prod --team shop --budget 500 --update', /conflict: key 1 .*another team/);
        await ok('key create prod --team shop --budget 500');
        assert.equal((await ok('key create prod --team shop --budget 600 --update')).key, 2);
        assert.deepEqual(await limits(), ['5.00', '600.00']);
    });

    await t.test('an invitation that is replaced keeps the role and team that are left out', async () => {
        const { ok } = await makeOrg(cluster, 'invitations');
        const { team } = await ok('team create lab');
        for (const [name, first, second] of [['di', '--role viewer', '--team lab'], ['ed', '--team lab', '--role viewer']]) {
            await ok(`member invite ${name}@example.com --mail no ${first}`);
            const answer = await ok(`member invite ${name}@example.com --mail no ${second} --update`);
            assert.deepEqual([answer.role, answer.team], ['viewer', team]);
            await stranger(cluster.made.web).ok('invite/accept', { token: secretOf(answer.link) });
        }
        assert.deepEqual((await ok('member list')).members.map((row) => [row.role, row.team]), [['viewer', team], ['viewer', team]]);
    });

    await t.test('a twin is announced first, with the limit that still binds', async () => {
        const { ok } = await makeOrg(cluster, 'twins');
        const put = async (options) => (await ok(`budget put --scope agent --subject bot ${options}`)).notice ?? '';
        await put('--limit 100 --mode alert_only');
        assert.doesNotMatch(await put('--limit 500'), /fit both|binds/);
        assert.match(await put('--limit 800 --label second'), /^The budget of \$500.00 a month still binds.*\ndelete that budget: .* --budget "#2"/);
        assert.match(await put('--budget 3 --limit 900'), /^The budget of \$500.00 a month still binds/);
        assert.doesNotMatch(await put('--limit 400 --label third'), /binds/);
        assert.doesNotMatch(await put('--limit 900 --mode alert_only'), /fit both|binds/);
    });

    await t.test("an invited person's budget binds the first call, and keys follow their member", async () => {
        const { ok, refuses } = await makeOrg(cluster, 'people');
        const { link } = await ok('member invite --email bo@example.com --mail no');
        await ok('budget put --scope member --subject bo@example.com --limit 0 --label bo');
        await refuses('budget put --scope member --subject nobody@example.com --limit 0', /no such member/);
        assert.deepEqual((await ok('member list')).members, []);
        await stranger(cluster.made.web).ok('invite/accept', { token: secretOf(link) });
        const key = (await ok('key create --member bo@example.com')).api_key;
        assert.equal(await call(key), 402);
        await ok('budget delete bo');
        await ok('team create lab');
        assert.match((await ok('member invite bo@example.com --team lab --update')).notice, /holdfastctl member set --member "#1" --move-keys/);
        assert.equal((await ok('member set 1 --move-keys')).notice, undefined);
        assert.equal(await call(key), 200);
        await ok('budget create --scope team --subject lab --limit 0');
        assert.equal(await call(key), 402);
    });

    await t.test('keys of one name are told apart; the forms that people try', async () => {
        const { ok, refuses, command } = await makeOrg(cluster, 'laptops');
        const member = await join(cluster, 'laptops', 'cy@example.com'), own = { label: 'laptop', models: ['small'], update: true };
        const keys = [await ok('key create --label laptop'), await member.ok('key/create', own)];
        assert.equal((await member.ok('key/create', own)).public, keys[1].public);
        assert.equal((await ok('key create laptop --update')).public, keys[0].public);
        for (const key of keys) {
            assert.equal(await call(key.api_key), 200);
        }
        await until('both calls', async () => (await ok('usage --by key')).usage.length === 2);
        const { usage, period } = await ok('usage --by key,model --since yesterday');
        assert.deepEqual(new Set(usage.map((row) => [row.key_public, row.key_email, row.model])),
            new Set([[keys[0].public, null, 'small'], [keys[1].public, 'cy@example.com', 'small']]));
        assert.match(period.since, /T15:00:00/);
        assert.deepEqual(new Set((await ok('calls')).calls.map((row) => row.key_public)), new Set(keys.map((key) => key.public)));
        assert.doesNotMatch((await command('usage --by key --since today --csv')).stdout, /^$|key_public|key_email/);
        await refuses('usage --by key,model --and team', /at most two/);
        await refuses('key revoke laptop', /2 keys are called/);
        await refuses('key revoke 1 2', /unexpected argument: 2/);
        await refuses('budget put --scope org --limit 1 000', /unexpected argument: 000/);
        await refuses('key set 1 --budget 5', /budget put --update --scope key/);
        await refuses('key show laptop', /2 keys are called/);
        await ok(`key delete ${keys[0].public}`);
        assert.equal((await ok('key revoke laptop')).key, keys[1].key);
    });
});
