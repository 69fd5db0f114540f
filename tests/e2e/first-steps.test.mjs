// SPDX-License-Identifier: Apache-2.0
// What a person sees in a terminal after installing: setup, status, completion, a mistyped run, replay and joins.
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { type } from './lib/pages.mjs';
import { program, root } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { FREE_PORTS, Machine, childrenOf, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const mock = await startMock({ after });
const first = new Machine({ after }, mock);
await first.setup(...FREE_PORTS);
await first.run();

const onTerminal = async (words, { dialogue = [], env = {} } = {}) => (await run('python3',
    [join(root, 'tests/e2e/lib/terminal.py'), JSON.stringify(dialogue), ...words],
    { cwd: first.home, env: { ...first.env, HOLDFAST_CTL_CONF: first.dir, ...env } })).json;

const screen = async (command, env) => (await onTerminal([program('holdfastctl'), ...command.split(' ')], { env })).shown;
const RESELLING = /\b(balance|credit|funding|drawn|plans?\b|customer|operator)/i;

/** Starts `setup --run` on a terminal, and returns its lines once the welcome and the edge's log are there. */
async function setUpAndRun(t, flags) {
    let terminal;
    t.after(async () => {
        process.kill(childrenOf(terminal.pid).holdfastctl, 'SIGTERM');
        assert.equal((await terminal.exited).code, 0);
    });
    const machine = new Machine(t, mock);
    terminal = new Program('script', ['-qefc', `exec holdfastctl setup --yes --run --dir ${machine.dir} ${flags}`, '/dev/null'],
        { cwd: first.home, env: { ...machine.env, SHELL: '/bin/sh' } });
    await terminal.waitLine(/^Holdfast runs until/);
    await terminal.waitLine(/prices_loaded/);
    return terminal.lines.join('\n');
}

test('F67_setup_run_prints_the_welcome_before_the_log', async (t) => {
    const [welcome, log] = (await setUpAndRun(t, FREE_PORTS.join(' '))).split('Holdfast runs until');
    assert.doesNotMatch(welcome, /"level"|^ready /m);
    assert.match(welcome, /Claude Code works with providers other than Anthropic/);
    assert.match(log, /^ready node=/m);
    assert.ok(existsSync(/asks for the edit token:\s+cat (\S+)/.exec(welcome)[1]));
    assert.doesNotMatch(welcome, RESELLING);
});

test('F67_bash_completes_names_and_never_expands_them', async () => {
    const odd = 'odd $(touch expanded) "name"';
    await first.ctl('team', 'create', '--name', 'data science');
    await first.ctl('member', 'invite', '--email', 'lead@example.com', '--mail', 'no');
    for (const label of [odd, 'old']) {
        await first.ctl('key', 'create', '--label', label);
    }
    await first.ctl('key', 'revoke', '--key', 'old');
    const cases = [
        ['budget put --budget mo', 'monthly'],
        ['budget put --budget=mo', '--budget=monthly'],
        ['budget put --scope team --subject data\\ s', 'data science'],
        ['budget put --window wee', 'weekly'],
        ['key create --budget mo', 'mo'],
        ['key revoke o', odd],
        ['invite revoke --invite lead@ex', 'lead@example.com'],
        ['usage --org ma', 'main'],
        ["usage --org 'main' --team d", 'data science'],
        ['usage --org other --team d', 'd'],
        ['usage --config nowhere --team d', 'd'],
    ];
    // The function prints the completed word. The script gives a busy machine more time for the names.
    writeFileSync(join(first.home, 'bashrc'), `PS1='[ready]: ' HISTFILE=
        source <(holdfastctl completion bash | sed 's/completion names/& --timeout 20/')
        holdfastctl() { echo "got <\${*: -1}>"; }`);
    const lines = [...cases.map(([line]) => `holdfastctl ${line}\t\n`), 'exit\n'];
    const { shown } = await onTerminal(['/bin/bash', '--rcfile', 'bashrc'],
        { dialogue: lines.map((line) => ['[ready', line]), env: { TERM: 'dumb', INPUTRC: '/dev/null', COLUMNS: '200' } });
    assert.deepEqual([...shown.matchAll(/got <(.*)>/g)].map(([, word]) => word), cases.map(([, word]) => word));
    assert.equal(existsSync(join(first.home, 'expanded')), false);
});

test('F67_a_missing_program_gets_only_its_cause', async () => {
    const words = [program('holdfast-run'), '--url', first.stands.url, '--budget', '1', '--', '/no/such/program'];
    const { shown, status } = await onTerminal(words);
    assert.deepEqual([shown, status], ['holdfast-run: /no/such/program: No such file or directory\n', 127]);
    assert.match((await onTerminal(words, { env: { HOLDFAST_PLAIN: '1' } })).shown, / spent \$0\.00 /);
});

test('F67_the_table_of_replay_has_the_spend', async () => {
    const cost = (await first.call()).headers.get('x-holdfast-request-cost');
    await first.started.at(-1).end(); // The node writes a checkpoint when it stops.
    const { shown } = await onTerminal([program('holdfast-replay'), '--data', first.file('data/node')]);
    const spend = await onTerminal([program('holdfast-replay'), '--data', first.file('data/node'), '--spend']);
    await first.run();
    assert.match(shown, new RegExp(`name +spend +sum +balance +drift +status\nmain +${cost} +0.00 +0.00 +0 +ok$`, 'm'));
    assert.doesNotMatch(stripVTControlCharacters(shown + spend.shown), /.{81}/);
    assert.match(spend.shown, /name +spend +fee +given_back/);
});

test('F47_status_begins_with_whether_something_needs_attention', async () => {
    const begins = (sentence) => until(sentence, async () => (await screen('status')).startsWith(sentence));
    await begins('Nothing needs attention.\n\nnotices ');
    assert.doesNotMatch(await screen('status'), /^attention|.{81}/m);
    assert.match(await screen('status', { HOLDFAST_PLAIN: '1' }), /^attention +No backup/m);
    await first.ctl('backup', '--copied', 'yes');
    await begins('Nothing needs attention.\n\nspend ');
    await first.ctl('org', 'pause');
    assert.notEqual((await first.call()).status, 200);
    assert.deepEqual((await first.ctl('status', '--check')).paused_orgs, [{ org: (await first.ctl('org', 'show')).org, name: 'main' }]);
    assert.match(await screen('status'), /^paused_orgs +main$/m);
    assert.match(await screen('status', { HOLDFAST_PLAIN: '1' }), /^paused_orgs +main$/m);
    await begins('Every call of the last minute was refused or failed');
    assert.match(await screen('status --details'), /^all_well +yes$/m);
    assert.match(await screen('status', { HOLDFAST_PLAIN: '1' }), /^cluster /);
    await first.ctl('org', 'resume');
    assert.equal((await first.call()).status, 200);
    await begins('Nothing needs attention.');
    assert.deepEqual((await first.ctl('status')).paused_orgs, []);
    await first.ctl('org', 'pause');
    await begins('Nothing needs attention, but an organisation is paused.');
    await first.ctl('org', 'resume');

    const edge = childrenOf(first.started.at(-1).pid)['holdfast-edge'];
    assert.equal((await first.call(undefined, { metadata: { mock_status: '401' } })).status, 502);
    process.kill(edge, 'SIGSTOP'); // Its next report would tell of the failure.
    const shown = await screen('status').finally(() => process.kill(edge, 'SIGCONT'));
    assert.match(shown, /^(One thing needs attention\.\s+attention +)?The provider openai refused the gateway's key/);

    await first.started.at(-1).end();
    assert.match(await screen('status'), /^The ledger needs attention: .*\n\nattention +\S[^]*\nquorum +no\n[^]*\n1 .* unreachable/);
    await first.run();
});

test('F102 status shows a terminal the spend, the providers and the backup, and Raft only on request', async () => {
    await first.ctl('price', 'set', 'gpt-costly', '--per-request', '0.25');
    await until('the price', async () => (await first.call('gpt-costly')).headers.get('x-holdfast-request-cost') === '0.25');
    const shown = await until('the spend and the report of the edge', async () => /^spend +\$0\.25 this month\nproviders [^]*/m.exec(await screen('status'))?.[0]);
    assert.deepEqual(shown.match(/^\w+/gm).filter((label) => !['last_backup', 'audited'].includes(label)), ['spend', 'providers', 'backup', 'bill', 'edges', 'ledger']);
    for (const option of ['--details', '--strict', '--history']) {
        assert.match(await screen(`status ${option}`), /^term +\d[^]*^1 .* leader +ok/m, option);
    }
    assert.doesNotMatch(await screen('status', { HOLDFAST_PLAIN: '1' }), /^(spend|ledger) /m);
});

test('F47_one_company_reads_of_credit_only_after_a_deposit', async () => {
    for (const command of ['status', 'web', 'org show', 'org list', 'usage', 'calls', 'budget list', 'budget show monthly', 'key list']) {
        assert.doesNotMatch(await screen(command), RESELLING, command);
    }
    assert.match(await screen('org show', { HOLDFAST_PLAIN: '1' }), /^credit_line +unlimited$/m);
    assert.match(await screen('budget delete monthly'), /^! no budget caps the whole organisation/);
    await first.ctl('deposit', '--amount', '5');
    assert.match(await screen('org show'), /^balance +\$[45][^]*^credit_line +unlimited$/m);
});

test('F67_a_join_tells_what_the_cluster_survives_and_is_no_warning', async (t) => {
    await type([first], 'sudo holdfastctl grow --hosts 10.0.0.1,10.0.0.2,10.0.0.3');
    await type([first], 'sudo systemctl restart holdfast-edge.service holdfast-ledger.service');
    assert.match(await setUpAndRun(t, '--join machine-2'), /2 of 3 nodes: join the next machine/);
    const [line] = await first.started.at(-1).waitLine(/.*the members of the cluster change.*"result":0.*/);
    assert.equal(JSON.parse(line).level, 'info');
    assert.match(await setUpAndRun(t, '--join machine-3'), /3 nodes; it survives the loss of 1/);
});
