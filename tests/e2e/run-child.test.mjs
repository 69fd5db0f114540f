// SPDX-License-Identifier: Apache-2.0
// The recipes of docs/guides/agents.md on a laptop that has only an address, a CA and a key.
// agents/ceiling.test.mjs runs those for the real agents.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { linesUnder } from './lib/manual.mjs';
import { program, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, importPrices, priced } from './lib/tenant.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1' }), long: priced({ input_cost_per_token: '1e-9', output_cost_per_token: '0.001' }) });
const org = await Tenant.create(cluster, 'acme', { deposit: '100' });
const home = temporary({ after });

const recipe = (heading, language) => linesUnder('guides/agents.md', heading, language).join('\n');
const script = (name, text) => writeFileSync(join(home, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
const callWith = (body) => `curl -sN --fail-with-body "$ANTHROPIC_BASE_URL/v1/messages" -H "Authorization: Bearer $ANTHROPIC_AUTH_TOKEN" --json '${JSON.stringify(body)}'`;
script('review', callWith(chat('flat')));
script('claude', 'while review >answer; do :; done; cat answer; echo; exit 3');

/** Runs shell lines on the laptop. */
function type(key, lines, more = {}, cwd = home) {
    const variables = {
        PATH: [home, dirname(program('holdfast-run')), dirname(process.execPath), process.env.PATH].join(':'), HOME: home, HOLDFAST_CTL_CONF: join(home, 'none'),
        HOLDFAST_URL: cluster.edgeUrl(1), HOLDFAST_API_KEY: key, SSL_CERT_FILE: join(cluster.dir, 'certs/web-ca.crt'),
        SSL_CERT_DIR: undefined, NODE_EXTRA_CA_CERTS: undefined, CURL_CA_BUNDLE: undefined, REQUESTS_CA_BUNDLE: undefined, ...more,
    };
    return run('sh', ['-c', lines], { env: variables, cwd, check: false, deadlineMs: 60_000 });
}

const newKey = async (label, budget = '10') => (await org.key(label, '--budget', budget, '--window', 'absolute')).api_key;
const childrenOf = async (label) => (await org.ctl('child', 'list', '--key', label)).children;

test('F75_a_run_stops_at_its_budget_and_prints_the_cost', async () => {
    const { status, stdout, stderr } = await type(await newKey('laptop'), recipe('Claude Code'));
    const [child] = await childrenOf('laptop');
    assert.equal(stderr, `holdfast-run: ${child.label} spent $5.00 of $5.00; calls: 5, refused: 1\n`);
    assert.deepEqual([status, child.state, child.spent, child.session], [3, 'revoked', '5.00', child.label]);
    assert.ok(stdout.includes(`Child key '${child.label}' budget has $0.00 of $5.00 left`), stdout);
});

test('F75_the_command_does_not_get_the_parent_key', async () => {
    const key = await newKey('hidden');
    const { stdout, stderr } = await type(`${key}\n`, 'holdfast-run --budget 1 -- env', { HEADER: `Bearer ${key}`, HOLDFAST_TOKEN: 'a-token', OTHER: 'kept' });
    assert.deepEqual([key, 'a-token', 'OTHER=kept'].map((text) => stdout.includes(text)), [false, false, true]);
    assert.match(stderr, /no call used the key/);
});

test('F75_a_stream_that_the_budget_has_cut_is_reported', async () => {
    const stream = callWith(chat('long', { stream: true, max_tokens: 60_000, metadata: { mock_tokens: 60_000, mock_interval_ms: 1 } }));
    const { stdout, stderr } = await type(await newKey('stream'), 'holdfast-run --budget 1.5 -- sh -c "$CALL"', { CALL: stream });
    assert.match(stdout, /Child key .* too little for the rest of this call.* Start again with a larger budget/);
    assert.match(stderr, /^holdfast-run: responses that a budget or limit has cut short: 1\n.*; calls: 1, refused: 0\n$/);
});

test('F75_a_run_names_what_write_offs_have_taken', async () => {
    const strict = await Tenant.create(cluster, 'strict', { deposit: '100', args: ['--overrun-limit', '0'] });
    const call = callWith(chat('long', { max_tokens: 10, metadata: { mock_prompt_tokens: 2_000_000_000 } }));
    const { stderr } = await type((await strict.key('ci')).api_key, 'holdfast-run --budget 1 -- sh -c "$CALL"', { CALL: call });
    assert.match(stderr, /\$0\.9\d+ of the budget went to write-offs\n.* spent \$0\.0\d+ of \$1\.00/);
});

test('F75_a_run_says_that_its_key_has_expired', async () => {
    const outlive = 'until curl -s "$HOLDFAST_URL/v1/models/flat" -H "Authorization: Bearer $HOLDFAST_API_KEY" | grep -q key_expired; do :; done';
    const { stderr } = await type(await newKey('short'), 'holdfast-run --budget 1 --expires 1s -- sh -c "$WAIT"', { WAIT: outlive });
    assert.match(stderr, /^holdfast-run: the key expired before the command ended; see --expires\n.* spent \$0.00 of .*\n$/);
});

test('F75_an_inner_run_says_that_its_key_has_ended_with_the_outer_one', async () => {
    script('end-parent', `api() { curl -s -H "Authorization: Bearer $(cat parent)" "$@"; }
        api -X DELETE "$HOLDFAST_URL/v1/keys/$(api "$HOLDFAST_URL/v1/key" | sed 's/.*"child":\\([0-9]*\\).*/\\1/')"`);
    script('outer', 'printenv HOLDFAST_API_KEY >parent; holdfast-run --budget 1 -- end-parent');
    const { stderr } = await type(await newKey('nested'), 'holdfast-run --budget 1 -- outer');
    assert.match(stderr, /^holdfast-run: run-\w+ has ended with its parent key/);
    assert.doesNotMatch(stderr, /may work/);
});

test('F75_failed_calls_are_not_blamed_on_the_settings_alone', async () => {
    const failing = callWith(chat('flat', { metadata: { mock_status: '400' } }));
    const { stderr } = await type(await newKey('failing'), 'holdfast-run --budget 1 -- sh -c "$CALL"', { CALL: failing });
    assert.doesNotMatch(stderr, /no call used the key:/);
    assert.match(stderr, /spent \$0.00 of/);
});

test('F76_a_ci_job_starts_whole_or_not_at_all', async () => {
    const key = await newKey('ci', '2.50');
    const job = () => type(key, recipe('A CI job'), { CI_JOB_ID: '7' });
    const [served, refused] = [await job(), await job()];
    assert.deepEqual([served.status, refused.status, refused.stdout], [0, 125, '']);
    assert.match(refused.stderr, /^holdfast-run: Key 'ci' budget has \$1.50 of \$2.50 left, too little for a child key of \$2.00/);
    assert.deepEqual((await childrenOf('ci')).map(({ session, spent }) => [session, spent]), [['job-7', '1.00']]);
});

test('F74_curl_alone_caps_a_run', async () => {
    const { status } = await type(await newKey('curl'), recipe('With only curl'));
    const [{ state, spent }] = await childrenOf('curl');
    assert.deepEqual([status, state, spent], [3, 'revoked', '5.00']);
});

test('F74_curl_alone_hides_the_parent_key_and_ends_the_child_after_a_signal', async (t) => {
    const key = await newKey('signal'), folder = temporary(t);
    writeFileSync(join(folder, 'claude'), '#!/bin/sh\nenv; kill $PPID\n', { mode: 0o755 });
    const { stdout } = await type(key, `PATH=${folder}:$PATH\n${recipe('With only curl')}`, { OPENAI_API_KEY: key, GEMINI_API_KEY: key });
    assert.deepEqual([stdout.includes(key), (await childrenOf('signal'))[0].state], [false, 'revoked']);
});

test('F74_a_program_gives_each_subagent_a_budget', async () => {
    const { stdout, stderr } = await type(await newKey('program'), 'holdfast-run --budget 5 -- node --input-type=module -e "$PROGRAM"',
        { PROGRAM: recipe('A budget for each subagent', 'js'), MODEL: 'flat' }, import.meta.dirname);
    assert.match(stderr, /spent \$3.00 of \$5.00; calls: 3, refused: 0\n$/);
    assert.deepEqual(stdout.trim().split('\n').sort(), ['code: $1.00', 'plan: $1.00', 'review: $1.00']);
});

test('F77_a_paid_tool_counts_in_the_run', async () => {
    const { stdout, stderr } = await type(await newKey('tool'), 'holdfast-run --budget 5 -- sh -c "$TOOL"', { TOOL: `AGENT_KEY=$HOLDFAST_API_KEY\n${recipe('Paid tools')}` });
    assert.equal(JSON.parse(stdout).cost, '0.04');
    assert.match(stderr, /spent \$0.04 of \$5.00; calls: 1,/);
});

test('F75_each_error_names_its_one_cause', async () => {
    const key = await newKey('errors');
    const page = (await org.key('page', '--children', '0')).api_key;
    for (const [options, variables, cause] of [
        ['', { HOLDFAST_API_KEY: '' }, /there is no key: set .* 'holdfastctl setup'/],
        ['--set-aside', { HOLDFAST_API_KEY: '' }, /--set-aside needs your API key/],
        ['', { HOLDFAST_API_KEY: `${key.slice(0, 19)}${'A'.repeat(43)}` }, /\$HOLDFAST_API_KEY: The API key is not known/],
        ['', { HOLDFAST_API_KEY: page }, /may not make child keys/],
        ['', { HOLDFAST_URL: 'http://127.0.0.1:9' }, /cannot connect to http:\/\/127.0.0.1:9/],
        ['', { SSL_CERT_FILE: undefined }, /certificate .* is not accepted/],
        ['--expires 8d', {}, /'expires': expected a time within 7 days/],
        ['--member ann@example.com', {}, /--member needs an admin's rights/],
    ]) {
        const { status, stdout, stderr } = await type(key, `holdfast-run --budget 1 ${options} -- echo ran`, variables);
        const [line, ...rest] = stderr.trim().split('\n');
        assert.match(line, cause);
        assert.deepEqual([status, stdout, rest], [125, '', ['holdfast-run: nothing was run']]);
    }
});
