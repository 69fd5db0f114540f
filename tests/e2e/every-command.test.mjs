// SPDX-License-Identifier: Apache-2.0
// Runs every command of holdfastctl by the ledger's port and by the admin API (--url), and compares the
// two. A command that changes something runs on two clusters with the same history, one for each way.
// A command that only reads runs both ways on one cluster, in each of its formats.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PRICES = { small: priced({ input_cost_per_token: 1e-6, output_cost_per_token: 2e-6, max_input_tokens: 9000, max_output_tokens: 4096 }) };

// In all rows, "! CODE" is the error that is expected. HOLD and TODAY stand for those of the one call.
// "+ FIELD" names a field that holdfastctl adds only by the ledger's port (tools/ctl/notice.c).
// "+ *" means that it adds the whole record.
const CHANGES = [
    'org create --name gone', 'org delete --org gone --confirm gone', 'org pause --reason unpaid', 'org resume',
    'org set --time-zone Europe/Amsterdam + name billing_day fee_ppm allow_unpriced allow_unbounded',
    'settings set --title Acme', 'team create --name lab', 'team create --name gone', 'team set --team lab --models small',
    'team delete --team gone', 'team delete --team Lab ! TEAM_UNKNOWN',
    'member invite --email bo@example.com --team lab', 'member import --file people.csv --send', 'invite revoke --invite bo@example.com',
    'member set --member ann@example.com --team lab', 'member remove --member 9 ! MEMBER_UNKNOWN',
    'key create --label old --team lab --env Prod', 'key set --key old --env test', 'key rotate --key old', 'key revoke --key 2', 'child revoke --child 9 ! KEY_UNKNOWN',
    'customer block --name Globex', 'customer block --name gone', 'customer unblock --name gone',
    'deposit --amount 5 --reference first', 'grant --amount 1', 'refund --amount 1', 'chargeback --amount 1',
    'adjust --hold HOLD --amount 0.000001', 'rebate --day TODAY --key web --cost 0.000001', 'hold end --hold HOLD --charge 0 ! HOLD_CLOSED',
    'plan create --name pro --fee-ppm 20000', 'plan create --name old --fee-ppm 1', 'plan assign --name pro --days 9', 'plan cancel',
    'plan retire --name old', 'payment abandon --payment 1 ! NOT_FOUND', 'topup set --threshold 5 --amount 10 --cap 50 ! NO_CARD', 'topup off',
    'budget put --scope customer --subject * --limit 5 --window absolute --label each --count-spent', 'budget put --budget each --limit 6',
    'budget put --scope agent --subject gone --limit 5', 'budget delete --budget 2', 'budget raise --budget each --name globex --by 1 + *',
    'limit put --scope key --subject web --rpm 9', 'limit put --scope org --parallel 5', 'limit delete --scope org',
    'guardrail put --name strict --pii redact + *', 'guardrail put --name gone --pii flag + *', 'guardrail bind --name gone --scope org',
    'guardrail unbind --scope org', 'guardrail delete --name gone', 'guardrail bind --name strict --scope team --subject lab',
    'prompt put --scope key --subject web --text Hello.', 'prompt put --scope org --text Hello.', 'prompt delete --scope org',
    'batch set --max-requests 9', 'channel put --kind email --label mail --to ops@example.com + next',
    'channel put --kind webhook --label hook --to https://hook.invalid/', 'channel test --channel hook + next',
    'channel confirm --channel mail --code wrong ! FORBIDDEN', 'outbox retry --channel hook', 'channel delete --channel mail',
    'token create --label gone', 'token revoke --token gone', 'service revoke --service gone', 'apply org.yaml',
];

const READS = [
    'org list', 'org show', 'org show --org nobody ! ORG_UNKNOWN', 'settings show', 'member list', 'member show --member ann@example.com',
    'invite list --all', 'team list', 'key list', 'key show --key 1', 'child list', 'customer list', 'customer show --name ann',
    'billing show', 'payment list', 'payment show --payment 1 ! NOT_FOUND',
    'plan all', 'plan list', 'budget list', 'budget members', 'budget show --budget each --name globex', 'limit list', 'guardrail list',
    'guardrail show --name strict', 'guardrail bindings', 'prompt list', 'hold list', 'batch list', 'batch show --batch 1 ! NOT_FOUND',
    'batch quota', 'statement', 'statement --customer globex --markup 20%', 'usage --by key', 'usage --customer Globex --since 2025-01-01',
    'statement --invoice --number 7', 'statement all', 'usage compare --month 2025-01', 'calls --key web', 'facts', 'gaps', 'alert list', 'channel list', 'outbox list', 'token list',
    'service list', 'audit --group', 'audit --group --org acme ! usage',
    'refusals', 'attention', 'price list', 'price show small', 'heads', 'export',
];

// The answers of these depend on the way, the time or chance. So each row has only the error code, or
// '' for success, by the ledger's port and by the admin API. `usage`: the admin API lacks the command.
const OTHERS = [
    ['audit', '', ''], // Only the operator's session also has the installation's changes (audit-changes.test.mjs).
    ['whoami', '', ''], ['live', '', ''], ['uuid', '', ''], ['status', '', 'usage'], ['web', '', 'usage'],
    ['init --out new', '', ''], ['certs init --out ca', '', ''], ['certs issue --out ca --kind ctl --name ann', '', ''],
    ['certs revoke ann --out ca', '', ''], ['certs show ca', '', ''], ['certs renew --dir nowhere', 'not_set_up', 'not_set_up'],
    ['setup --dir people.csv/x', 'files', 'usage'], ['run --dir nowhere', 'not_set_up', 'not_set_up'],
    ['grow --dir nowhere --hosts 127.0.0.1,127.0.0.2,127.0.0.3', 'not_set_up', 'not_set_up'],
    ['backup --dir nowhere', 'not_set_up', 'usage'], ['daily --dir nowhere', 'not_set_up', 'usage'], ['replay --dir nowhere', 'not_set_up', 'usage'],
    ['expose --show', '', ''], ['mail --dir nowhere --to ann@example.com', 'not_set_up', 'usage'],
    ['completion bash', 'usage', 'usage'], ['completion zsh', 'usage', 'usage'], ['completion fish', 'usage', 'usage'], // They refuse --json.
    ['completion names holdfastctl key revoke', '', ''],
    ['add-edge --dir nowhere --port 7416', 'not_set_up', 'not_set_up'],
    ['cluster status', '', 'usage'], ['cluster transfer --to 1', '', 'usage'], ['cluster upgrade', '', 'usage'],
    ['cluster add --node 2', 'config', 'usage'], ['cluster remove --node 2', 'CLUSTER_NOT_READY', 'usage'],
    ['cluster set-time --reason test', 'CLUSTER_NOT_READY', 'usage'], ['cluster forget mail_server', 'NOT_FOUND', 'usage'],
    ['price import prices.json', '', 'usage'], ['price update --from CATALOGUE --yes', '', 'usage'],
    ['price set mine --input 1 --output 2', '', 'edit_token_needed'], ['price rollback', '', 'edit_token_needed'], ['price versions', '', 'usage'],
    ['price rebate', '', 'usage'], ['reconcile --provider mock bill.csv', 'provider', 'usage'],
    ['import litellm config.yaml --org acme --edge edge-1.conf', '', 'usage'], ['heads close', '', 'usage'], ['hold release --key 2', '', 'usage'],
    ['outbox resume', '', 'usage'], ['service make --name new --out new.token', '', 'usage'],
    // These always call an edge. Here they lack edit.token, and the operator's session may only read.
    ...['add gpu --preset vllm --base-url http://127.0.0.1:9/v1', 'set gpu --models a', 'route a --to gpu', 'remove gpu', 'apply edge-1.conf', 'rollback']
        .map((words) => [`provider ${words}`, 'config', 'edit_token_needed']),
    ['provider list', 'config', ''], ['provider show', 'config', 'no_providers_key'], ['provider test gpu', 'config', 'NOT_FOUND'],
    ['provider adopt edge-1.conf', 'config', 'config'], ['provider keys', '', ''], ['provider init', '', 'usage'],
    ['login --link MEMBER', '', ''], ['account set --name Ann', 'FORBIDDEN', ''], ['account sessions', 'FORBIDDEN', ''], ['account end', 'FORBIDDEN', ''],
    ['account password --remove', 'sign_in_off', 'sign_in_off'], ['payment start --amount 7', 'payments_off', 'payments_off'],
    ['payment portal', 'payments_off', 'payments_off'],
    ['member link --member 1', '', 'FORBIDDEN'], ['account leave', 'FORBIDDEN', ''], ['logout', '', ''],
    ['vault replace --out new.key --reason lost', '', 'usage'], ['token rotate --out next.token', '', 'usage'],
    ['token reset --out reset.token', '', 'usage'],
];

/** Maps each command that can be run, as "key list", to its help. */
async function allCommands(words = [], found = new Map()) {
    const { stdout } = await run(program('holdfastctl'), words.length > 0 ? [...words, '--help'] : ['help', 'all']);
    const below = [.../^commands:\n((?: .*\n)+)/m.exec(stdout)?.[1].matchAll(/^ {2}([a-z-]+) {2}/gm) ?? []];
    if (below.length === 0 || stdout.startsWith(`usage: holdfastctl ${words.join(' ')} [options]`)) {
        found.set(words.join(' '), stdout);
    }
    for (const [, word] of below) {
        await allCommands([...words, word], found);
    }
    return found;
}

/** Starts a cluster with an org, a member and one call. Returns the two ways to run a line there. */
async function start(t) {
    const cluster = await Cluster.start(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
    const catalogue = createServer((_, response) => response.end(JSON.stringify(PRICES)));
    await once(catalogue.listen(0, '127.0.0.1'), 'listening');
    t.after(() => catalogue.close());
    const path = (name) => join(cluster.dir, name), values = { CATALOGUE: `http://127.0.0.1:${catalogue.address().port}/prices.json` };
    const env = {
        ...cluster.env, HOLDFAST_CTL_CONF: path('ctl.conf'), HOLDFAST_SESSION_FILE: path('session'), HOLDFAST_ORG: 'acme',
        HOLDFAST_ADMIN_URL: '', HOLDFAST_TOKEN: '', OPENAI_API_KEY: '', ANTHROPIC_API_KEY: '',
    };
    const byPort = (line) => run(program('holdfastctl'), line.trim().split(/ +/).map((word) => values[word] ?? word), { cwd: cluster.dir, env, check: false });
    const acme = (...args) => cluster.ctl(...args, '--org', 'acme');
    writeFileSync(path('people.csv'), 'email,team\nann@example.com,\ncy@example.com,lab\n');
    writeFileSync(path('org.yaml'), 'version: 1\nteams:\n- name: filed\nrate_limits:\n- {scope: team, subject: filed, rpm: 5}\n');
    writeFileSync(path('bill.csv'), 'day,model,input_tokens,output_tokens,cost\n2025-01-01,small,0,0,0\n');
    writeFileSync(path('config.yaml'), `model_list:\n- model_name: chat\n  litellm_params: {model: openai/small, api_key: none, api_base: "${cluster.providerUrl}"}\n`);
    await importPrices(cluster, PRICES);
    await cluster.ctl('org', 'create', '--name', 'acme');
    await cluster.ctl('service', 'make', '--name', 'gone', '--out', path('gone.token'));
    await acme('deposit', '--amount', '10');
    await post(cluster.edgeUrl(1), (await acme('key', 'create', '--label', 'web')).api_key, chat('small', { metadata: { customer_id: 'globex' } }));
    await byPort(`login --link ${(await acme('member', 'invite', '--email', 'ann@example.com')).link}`);
    await byPort(`login --link ${(await cluster.ctl('web')).link}`);
    const { hold, time } = await until('the call to be listed', async () => (await acme('calls')).calls[0]);
    Object.assign(values, { HOLD: hold, TODAY: time.slice(0, 10), MEMBER: (await acme('member', 'link', '--member', '1')).link });
    return { byPort, byUrl: (line) => byPort(`${line} --url ${cluster.made.web}`) };
}

const codeOf = ({ status, json }) => json?.error?.code ?? (status === 0 ? '' : `status ${status}`);

/** What two clusters with the same history must agree in. Only the ledger's port shows links here. */
function comparable(json) {
    const byChance = ['org', 'hold', 'index', 'ordinal', 'chain', 'public', 'api_key', 'admin_token', 'secret'];
    const text = JSON.stringify(json, (name, value) => name === 'link' ? undefined : byChance.includes(name) ? typeof value : value);
    return JSON.parse(text.replace('. Or give each person the link yourself', '').replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME'));
}

/** Runs a row both ways with --json. Returns both answers, or nothing if the row expects an error. */
async function runRow(row, byPort, byUrl) {
    const [line, code = ''] = row.split(' + ')[0].split(' ! ');
    const [port, url] = await Promise.all([byPort(`${line} --json`), byUrl(`${line} --json`)]);
    assert.deepEqual([codeOf(port), codeOf(url)], [code, code], `${codeOf(port)}: ${port.stderr}${codeOf(url)}: ${url.stderr}`);
    assert.equal(url.status, port.status);
    assert.doesNotMatch(port.stderr, /is no page/, 'the message of another query');
    return code ? undefined : [port.json, url.json];
}

test('every command of holdfastctl, by the port of the ledger and by the admin API', async (t) => {
    const [commands, first, second] = await Promise.all([allCommands(), start(t), start(t)]);
    const commandOf = (row) => [2, 1].map((n) => row.split(' ', n).join(' ')).find((words) => commands.has(words));
    const covered = new Set([...CHANGES, ...READS, ...OTHERS.map(([line]) => line)].map(commandOf));
    assert.deepEqual(covered, new Set(commands.keys()));

    for (const row of CHANGES) {
        await t.test(row, async () => {
            const [port, url] = (await runRow(row, first.byPort, second.byUrl) ?? [{}, {}]).map(comparable);
            const added = row.endsWith(' + *') ? Object.keys(port).filter((name) => !(name in url)) : row.split(' + ')[1]?.split(' ');
            added?.forEach((name) => delete port[name]);
            assert.deepEqual(url, port);
        });
    }
    await until('the rebate to be listed', async () => (await second.byPort('facts --json')).json.facts.length >= 3);
    for (const row of READS) {
        await t.test(row, async () => {
            const [port, url] = await runRow(row, second.byPort, second.byUrl) ?? [];
            assert.deepEqual(url, port);
            for (const format of port ? ['', '--csv', '--html'].filter((flag) => commands.get(commandOf(row)).includes(`\n  ${flag}`)) : []) {
                const both = await Promise.all([second.byUrl, second.byPort].map((way) => way(`${row} ${format}`)));
                // An edge's CSV has no place for notes about the period, so only the notices about names compare.
                assert.deepEqual(...both.map(({ status, stdout, stderr }) => ({ format, status, stdout, notices: stderr.match(/notice: .*/g) })));
            }
        });
    }
    await t.test('the admin API cannot take --uuid, and holdfastctl says so', async () => {
        assert.match((await second.byUrl('org create --name given --uuid HOLD')).stderr, /--url ignores --uuid/);
    });
    for (const [line, ...codes] of OTHERS) {
        await t.test(line, async () => {
            const both = await Promise.all([first.byPort(`${line} --json`), second.byUrl(`${line} --json`)]);
            assert.deepEqual(both.map(codeOf), codes, both.map((one) => `${codeOf(one)}: ${one.stderr}`).join(' | '));
        });
    }
});
