// SPDX-License-Identifier: Apache-2.0
// holdfast-run after `setup`: a command spends only its own budget, and the printed cost is the ledger's.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './lib/set-up.mjs';
import { nanos } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const mock = new Program(program('holdfast-mock'), ['--port', '0']);
after(() => mock.end());
const [, mockUrl] = await mock.waitLine(/^holdfast-mock listening on (\S+)/);
const machine = new Machine({ after }, mockUrl, { ANTHROPIC_API_KEY: PROVIDER_KEY });
const { url, model } = await machine.setup(...FREE_PORTS);
await machine.run();
const bin = join(machine.home, 'bin');
mkdirSync(bin);
const env = { ...machine.env, PATH: `${bin}:${machine.env.PATH}`, HOLDFAST_CTL_CONF: machine.dir, HOLDFAST_URL: url };

const script = (name, text) => writeFileSync(join(bin, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
const bodyWith = (metadata) => JSON.stringify({ model, max_tokens: 60_000, messages: [{ role: 'user', content: 'Go on.' }], metadata });
const capped = (words, more = {}) => run(program('holdfast-run'), words, { env: { ...env, ...more }, check: false, deadlineMs: 60_000 });
const keyOf = async (stderr) => (await machine.ctl('key', 'list')).keys.find(({ label }) => label === /run-[0-9a-f]{12}/.exec(stderr)[0]);
const budgetOf = async ({ key }) => (await machine.ctl('budget', 'list')).budgets.find(({ scope, subject }) => scope === 'key' && subject === key);

script('call', `exec curl -sN --fail-with-body "$ANTHROPIC_BASE_URL/v1/messages" -H "Authorization: Bearer $ANTHROPIC_AUTH_TOKEN" \\
    -H 'anthropic-version: 2023-06-01' --json "$1"`);

// These two tests come first, because the long answers of later ones raise a stream's first hold.
test('F84_a_stream_that_the_budget_has_cut_is_reported', async () => {
    const body = { ...JSON.parse(bodyWith({ mock_tokens: 60_000, mock_interval_ms: 1 })), stream: true };
    body.thinking = { type: 'enabled', budget_tokens: 59_000 }; // This keeps the bound from being lowered.
    const { stdout, stderr } = await capped(['--budget', '0.02', '--', 'call', JSON.stringify(body)]);
    assert.match(stdout, /too little for the rest of this call/);
    assert.match(stderr, /^holdfast-run: responses that a budget or limit has cut short: 1\n.*; calls: 1, refused: 0\n$/);
});

test('F84_a_stream_that_reaches_its_lowered_bound_is_reported', async () => {
    const body = { ...JSON.parse(bodyWith({ mock_tokens: 60_000 })), max_tokens: undefined, stream: true };
    const { stdout, stderr } = await capped(['--budget', '0.02', '--', 'call', JSON.stringify(body)]);
    assert.match(stdout, /event: error.*holdfast ended=budget_/s);
    assert.doesNotMatch(stdout, /message_stop/);
    assert.match(stderr, /^holdfast-run: responses that a budget or limit has cut short: 1\n.*; calls: 1, refused: 0\n$/);
});

test('F49_an_agent_run_as_written_stops_below_five_dollars', async () => {
    script('claude', `while call '${bodyWith({ mock_tokens: 60_000 })}' >answer || grep -q output_limit_reached answer; do :; done; cat answer; exit 3`);
    const [, line] = /```sh\n(.*)/.exec(readFileSync(join(root, 'docs/guides/agents.md'), 'utf8'));
    const { status, stdout, stderr } = await run('bash', ['-c', line], { env, cwd: machine.home, check: false, deadlineMs: 60_000 });
    const key = await keyOf(stderr);
    assert.equal(status, 3);
    assert.ok(key.revoked && key.spent > 4 && key.spent <= 5, key.spent);
    assert.match(stdout, new RegExp(`'${key.label}' budget has \\$0\\.\\d+ of \\$5.00 left`));
    const { usage: [{ calls }] } = await machine.ctl('usage', '--key', key.label);
    assert.equal(stderr, `holdfast-run: ${key.label} spent $${key.spent} of $5.00; calls: ${calls}, refused: 1\n`);
    assert.ok((await budgetOf(key))?.deleted ?? true, 'the budget no longer counts for the limit of budgets');
});

test('F49_with_an_admin_token_the_official_sdks_call_and_see_no_other_credential', async () => {
    const none = join(machine.home, 'none.conf');
    const { admin_token: token } = await machine.ctl('token', 'create', '--role', 'admin', '--label', 'ci');
    const sdks = `import Anthropic from '@anthropic-ai/sdk'; import OpenAI from 'openai';
        const asked = { model: '${model}', max_tokens: 20, messages: [{ role: 'user', content: 'Hello' }] };
        await new Anthropic().messages.create(asked);
        await new OpenAI().chat.completions.create(asked);
        console.log(JSON.stringify(process.env));`;
    const { status, stdout, stderr } = await run(program('holdfast-run'),
        ['--budget', '1', '--url', `${url}/v1/`, '--', process.execPath, '--input-type=module', '-e', sdks], {
            cwd: import.meta.dirname, check: false, deadlineMs: 60_000,
            env: { ...env, HOLDFAST_CTL_CONF: none, HOLDFAST_URL: 'http://127.0.0.1:9', GOOGLE_API_KEY: PROVIDER_KEY, HOLDFAST_TOKEN: token,
                HOLDFAST_ADMIN_URL: new URL((await machine.ctl('web')).link).origin },
        });
    assert.equal(status, 0, stderr);
    assert.match(stderr, /calls: 2, refused: 0\n$/);
    assert.ok(!stdout.includes(token) && !stdout.includes(PROVIDER_KEY));
    const seen = JSON.parse(stdout), key = await keyOf(stderr);
    assert.deepEqual([seen.HOLDFAST_URL, seen.GOOGLE_GEMINI_BASE_URL, seen.GEMINI_API_KEY], [url, url, seen.HOLDFAST_API_KEY]);
    assert.ok(key.revoked && seen.HOLDFAST_API_KEY.includes(key.public));
});

/** Starts holdfast-run with a command that waits. Returns the program, and the key that the command got. */
async function waiting(t) {
    const job = new Program(program('holdfast-run'), ['--budget', '5', '--', 'sh', '-c', 'echo "$HOLDFAST_API_KEY"; exec tail -f /dev/null'], { env });
    t.after(() => job.end());
    const [secret] = await job.waitLine(/^sk-hf-.*/);
    return { job, secret, key: async () => (await machine.ctl('key', 'list')).keys.find((one) => secret.includes(one.public)) };
}

test('F49_a_signal_reaches_the_command_and_the_key_still_ends', async (t) => {
    const { job, key } = await waiting(t);
    assert.equal((await job.end({ deadlineMs: 60_000 })).code, 143);
    assert.ok((await key()).revoked);
    assert.match(job.story(), /no call used the key: check --url, its CA, and the command's own settings/);
});

test('F49_without_a_key_nothing_runs_and_a_command_that_fails_to_start_leaves_no_key', async () => {
    const ran = join(machine.home, 'ran');
    const refused = await capped(['--budget', '1', '--member', 'nobody@example.com', '--', 'touch', ran]);
    assert.deepEqual([refused.status, existsSync(ran)], [125, false]);
    assert.match(refused.stderr, /^holdfastctl: .*member.*\nholdfast-run: nothing was run\n$/);
    for (const [command, status] of [['/no/such/program', 127], [machine.home, 126]]) {
        const failed = await capped(['--budget', '1', '--', command]);
        assert.equal(failed.status, status);
        assert.ok(failed.stderr.trim().split('\n').at(-1).startsWith(`holdfast-run: ${command}: `), failed.stderr);
        assert.doesNotMatch(failed.stderr, /no call used/);
        assert.ok((await keyOf(failed.stderr)).revoked);
    }
});

test('F49_only_holdfastctl_runs_under_sudo', async () => {
    script('sudo', 'echo "sudo ${1##*/} $2" >&2; exec "$@"');
    const { status, stderr } = await capped(['--sudo', '--budget', '1', '--', 'true']);
    assert.equal(status, 0, stderr);
    assert.deepEqual(stderr.match(/(?<=^sudo ).*/gm), ['key', 'key', 'budget', 'usage', 'budget'].map((noun) => `holdfastctl ${noun}`));
});

test('F75_the_address_and_the_ca_are_those_of_the_installation', async (t) => {
    const other = new Machine(t, mockUrl, { ANTHROPIC_API_KEY: PROVIDER_KEY });
    await other.setup(...FREE_PORTS, '--listen', '127.0.0.2');
    await other.start('run').waitLine(/prices_loaded/);
    const words = ['--budget', '5', '--', 'sh', '-c', 'echo "$HOLDFAST_URL $NODE_EXTRA_CA_CERTS"; call "$0" >/dev/null', bodyWith({})];
    for (const [installation, scheme] of [[machine, 'http:'], [other, 'https:']]) {
        const { stdout, stderr } = await capped(words, { HOLDFAST_URL: '', HOLDFAST_CTL_CONF: installation.dir, NODE_EXTRA_CA_CERTS: '' });
        const [address, bundle] = stdout.split(/\s/);
        assert.match(stderr, /^[^\n]*; calls: 1, refused: 0\n$/);
        assert.deepEqual([address, new URL(address).protocol, existsSync(bundle)], [installation.stands.url, scheme, false]);
    }
    const mixed = await capped(words, { HOLDFAST_CTL_CONF: other.dir });
    assert.deepEqual([mixed.status, mixed.stdout], [125, '']);
    assert.match(mixed.stderr, /is not the installation that holdfastctl manages/);
});

test('F75_nothing_runs_if_no_edge_is_at_the_address', async () => {
    for (const [address, cause] of [['http://127.0.0.1:9', /^holdfast-run: cannot connect to /], [mockUrl, /is not Holdfast's API/]]) {
        const { status, stdout, stderr } = await capped(['--budget', '1', '--url', address, '--', 'echo', 'ran']);
        assert.deepEqual([status, stdout], [125, '']);
        assert.match(stderr, cause);
    }
});

test('F75_an_admin_gets_a_child_only_on_request_or_inside_a_child', async () => {
    const isChild = async (...words) => (await capped([...words, '--budget', '1', '--', 'printenv', 'HOLDFAST_API_KEY'], { HOLDFAST_API_KEY: machine.key }))
        .stdout.match(/^sk-hf-\w+-(child_)?/)[1] !== undefined;
    const inChild = ['--child', '--budget', '1', '--', program('holdfast-run')];
    assert.deepEqual([await isChild(), await isChild('--child'), await isChild(...inChild)], [false, true, true]);
    assert.ok(await isChild(...inChild, '--org', 'main'));
    const escaped = await capped([...inChild, '--org', 'other', '--budget', '9', '--', 'true'], { HOLDFAST_API_KEY: machine.key });
    assert.equal(escaped.status, 125);
    assert.match(escaped.stderr, /is a child key, and --org would bypass its budget/);
});

test('a run inside the run of an admin counts in the outer budget', async () => {
    const inner = (...words) => capped(['--budget', '0.50', '--', program('holdfast-run'), '--budget', '5', ...words]);
    const { org } = await machine.ctl('org', 'show');
    for (const more of [[], ['--sudo'], ['--org', 'main'], ['--org', org.toUpperCase()]]) {
        const { stderr } = await inner(...more, '--', 'call', bodyWith({ mock_tokens: 100 }).replace('60000', '100'));
        assert.match(stderr, /^.* spent (\$0\.0*[1-9]\d*) of \$5\.00.*\n.* spent \1 of \$0\.50; calls: 1, refused: 0\n$/);
    }
    const escaped = await inner('--org', 'other', '--', 'true');
    assert.equal(escaped.status, 125);
    assert.match(escaped.stderr, /the key of another run, and --org would bypass its budget/);
});

test('a run says that it ignores the key of the user', async () => {
    const { stderr } = await capped(['--budget', '1', '--', 'true'], { HOLDFAST_API_KEY: machine.key });
    assert.match(stderr, /guardrails of \$HOLDFAST_API_KEY do not apply; with --child they do/);
});

test('an inner run takes a pattern of models, and the outer list still binds', async () => {
    const inner = (outerModels, innerModels, ...command) => capped(['--budget', '1', '--models', outerModels, '--',
        program('holdfast-run'), '--budget', '1', '--models', innerModels, '--', ...command]);
    const call = ['call', bodyWith({}).replace('60000', '16')];
    assert.match((await inner(model, 'claude-*', ...call)).stdout, /"type":"message"/);
    assert.match((await inner(model, 'gpt-*', ...call)).stdout, /model_not_allowed/);
    assert.match((await inner('gpt-4o', 'claude-*', ...call)).stdout, /model_not_allowed/);
    const listed = await inner(model, 'claude-*', 'sh', '-c', 'curl -s "$OPENAI_BASE_URL/models" -H "Authorization: Bearer $OPENAI_API_KEY"');
    assert.deepEqual(JSON.parse(listed.stdout).data.map(({ id }) => id), [model]);
});

test('for an admin, a silent default address is only a warning', async () => {
    const { admin_token: token } = await machine.ctl('token', 'create', '--role', 'admin', '--label', 'remote');
    const { status, stdout, stderr } = await capped(['--budget', '1', '--', 'echo', 'ran'],
        { HOLDFAST_URL: '', HOLDFAST_TOKEN: token, HOLDFAST_ADMIN_URL: new URL((await machine.ctl('web')).link).origin });
    assert.deepEqual([status, stdout], [0, 'ran\n'], stderr);
    assert.match(stderr, /^holdfast-run: cannot connect to http:\/\/127.0.0.1:7406/);
});

test('F75_whoever_lacks_an_admins_rights_gets_a_child', async () => {
    const { admin_token: token } = await machine.ctl('token', 'create', '--role', 'viewer', '--label', 'reports');
    const { status, stdout, stderr } = await capped(['--budget', '1', '--', 'printenv', 'HOLDFAST_API_KEY'],
        { HOLDFAST_API_KEY: machine.key, HOLDFAST_TOKEN: token, HOLDFAST_ADMIN_URL: new URL((await machine.ctl('web')).link).origin });
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^sk-hf-\w+-child_/);
});

test('F97_whoever_lacks_an_admins_rights_gets_the_stored_key_with_its_address', async (t) => {
    const { admin_token: token } = await machine.ctl('token', 'create', '--role', 'viewer', '--label', 'laptop');
    const home = temporary(t), conf = machine.file('viewer.conf'), signedInAt = url.replace('127.0.0.1', 'localhost');
    mkdirSync(`${home}/.holdfast`);
    writeFileSync(`${home}/.holdfast/key`, `${signedInAt}\n${machine.key}\n`);
    writeFileSync(`${home}/token`, token, { mode: 0o600 });
    writeFileSync(conf, readFileSync(machine.file('ctl.conf'), 'utf8').replace(/^token_file.*/m, `token_file = ${home}/token`));
    const viewer = { HOME: home, HOLDFAST_URL: '', HOLDFAST_CTL_CONF: conf };
    const shown = await run(program('holdfastctl'), ['expose', '--show', '--json'], { env: { ...env, ...viewer } });
    assert.equal(JSON.parse(shown.stdout).local_api_url, url, 'the run finds this address first');
    const { stdout, stderr } = await capped(['--budget', '1', '--', 'printenv', 'HOLDFAST_URL'], viewer);
    assert.equal(stdout, `${signedInAt}\n`, stderr);
    assert.match(stderr, /gets a child of ~\/.holdfast\/key/);
});

test('F75_with_an_unknown_credential_the_error_names_the_other_way', async () => {
    const { admin_token: token } = await machine.ctl('token', 'create', '--role', 'viewer', '--label', 'old');
    const { status, stderr } = await capped(['--budget', '1', '--', 'true'], {
        HOLDFAST_API_KEY: machine.key, HOLDFAST_TOKEN: token.replace(/.{20}$/, 'A'.repeat(20)), HOLDFAST_ADMIN_URL: new URL((await machine.ctl('web')).link).origin,
    });
    assert.equal(status, 125);
    assert.match(stderr, /with --child, the run needs only \$HOLDFAST_API_KEY/);
});

test('F75_the_table_of_budgets_has_no_ended_runs_on_a_terminal', async () => {
    const [name] = /run-[0-9a-f]{12}/.exec((await capped(['--budget', '1', '--', 'true'])).stderr);
    const { stdout } = await run(program('holdfastctl'), ['budget', 'list'], { env });
    assert.ok(stdout.includes(name), stdout);
    const { shown } = (await run('python3', [join(root, 'tests/e2e/lib/terminal.py'), '[]', program('holdfastctl'), 'budget', 'list'], { env })).json;
    assert.ok(shown.includes('monthly') && !shown.includes(name), shown);
    assert.ok((await machine.ctl('budget', 'list')).budgets.some(({ label }) => label === name));
});

test('holdfast-run tells a terminal once that it waits for an open call', async () => {
    const body = JSON.stringify({ ...JSON.parse(bodyWith({ mock_tokens: 60, mock_interval_ms: 100 })), stream: true });
    script('leave', `trap '' HUP; mkfifo begun; call "$1" 2>&1 </dev/null | { read -r _; echo >begun; cat; } &>/dev/null & read -r _ <begun`);
    const words = [join(root, 'tests/e2e/lib/terminal.py'), '[]', program('holdfast-run'), '--budget', '5', '--', 'leave', body];
    const { shown } = (await run('python3', words, { env, cwd: machine.home, deadlineMs: 60_000 })).json;
    assert.equal(shown.match(/waiting up to 10 seconds for open calls to end/g)?.length, 1, shown);
});

/** metadata: for the mock. */
const send = (secret, metadata, more) => fetch(`${url}/v1/messages`, {
    method: 'POST', body: JSON.stringify({ ...JSON.parse(bodyWith(metadata)), ...more }),
    headers: { authorization: `Bearer ${secret}`, 'anthropic-version': '2023-06-01', 'content-type': 'application/json' },
});

// This test comes last, because it ends the provider.
test('F49_a_call_that_outlives_the_command_is_waited_for_or_named', async (t) => {
    const [waited, named] = [await waiting(t), await waiting(t)];
    const endless = send(named.secret, { mock_hang: '1' });
    await until('a hold', async () => (await budgetOf(await named.key())).held_nanos > 0);
    const slow = await send(waited.secret, { mock_tokens: 20, mock_interval_ms: 100 }, { stream: true });
    await Promise.all([slow.text(), ...[waited, named].map(({ job }) => job.end({ deadlineMs: 60_000 }))]);
    const { spent } = await waited.key(), budget = await budgetOf(await named.key());
    assert.ok(nanos(spent) > 0 && waited.job.story().includes(`spent $${spent} of $5.00; calls: 1,`), waited.job.story());
    assert.ok(named.job.story().includes(`$${budget.held} more is held for open calls`) && !budget.deleted, named.job.story());
    await mock.end({ signal: 'SIGKILL' });
    assert.equal((await endless).ok, false);
});
