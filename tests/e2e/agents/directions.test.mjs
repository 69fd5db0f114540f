// SPDX-License-Identifier: Apache-2.0
// F89: the real agents, set up by their pages in docs/clients, finish a task at a provider that lacks
// their API and refuses what the real one refuses. `tests/run --only agents` runs this file.
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { SEALS, refusalOf } from '../lib/api-rules.mjs';
import { blockOf } from '../lib/clients.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { temporary } from '../lib/place.mjs';
import { USAGE, startProvider } from '../lib/scripted-apis.mjs';
import { Tenant, importPrices, nanos, priced } from '../lib/tenant.mjs';
import { DONE, NOTE, runAgent, skip } from './errand.mjs';

const COST_NANOS = USAGE.input * 2000 + USAGE.cached * 200 + USAGE.output * 10_000;
const READ = { command: 'cat note', description: 'Read the note' };
const CODEX = `${blockOf('codex', 1)} exec --skip-git-repo-check --dangerously-bypass-approvals-and-sandbox`;
const OPENCODE = join(import.meta.dirname, `node_modules/opencode-linux-${process.arch}/bin/opencode`);

/** keys: of the provider. api: in which it must get the task. seals: the agent keeps the reasoning. */
const TRIALS = {
    codex_with_only_messages: {
        model: 'claude-sonnet-5', keys: 'kind = anthropic', api: 'messages', seals: true, tool: { name: 'exec_command', input: { cmd: READ.command } },
        lines: `${CODEX} "Read the note."`,
    },
    claude_code_with_only_responses: {
        model: 'gpt-6-astra', keys: 'kind = openai\ndialects = responses', api: 'responses', seals: true, tool: { name: 'Bash', input: READ },
        lines: `${blockOf('claude-code', 1)}\nclaude -p "Read the note." --dangerously-skip-permissions`,
    },
    opencode_with_a_model_that_takes_tools_only_in_responses: {
        model: 'gpt-6-astra', keys: 'kind = openai', api: 'responses', tool: { name: 'bash', input: READ },
        lines: `${blockOf('opencode')}\n${OPENCODE} run --auto --title test "Read the note."`,
    },
};

/** Starts an edge before the provider. `work` runs an agent's lines, always in the same home, and expects this answer. */
async function startSite(t, provider, model, keys) {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    appendFileSync(join(cluster.dir, 'edge-1.conf'), `\n[provider p]\nbase_url = ${provider.url}/v1\n${keys}\n[route ${model}]\nprovider = p\n`);
    await cluster.startAll();
    await importPrices(cluster, { [model]: priced({ input_cost_per_token: '2e-6', cache_read_input_token_cost: '2e-7', output_cost_per_token: '1e-5' }) });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
    const { api_key: key } = await acme.key('agent');
    const home = temporary(t);
    const ca = join(cluster.dir, 'certs/web-ca.crt');
    writeFileSync(join(home, 'note'), NOTE);

    const settings = `export EDGE=${cluster.edgeUrl(1)} KEY=${key} MODEL=${model} NODE_EXTRA_CA_CERTS=${ca} SSL_CERT_FILE=${ca} IS_SANDBOX=1`;
    async function work(lines, answer) {
        const { status, stdout } = await runAgent(home, `${settings}\n${lines}`, 150_000);
        assert.ok(status === 0 && stdout.includes(answer), `status ${status}\n${stdout}`);
    }
    return { acme, work };
}

for (const [name, { model, keys, api, seals, tool, lines }] of Object.entries(TRIALS)) {
    test(`F89_${name}`, { skip }, async (t) => {
        const provider = await startProvider(t, (request) => {
            const calls = request.body.tools?.length > 0 && !request.text.includes('call_the_note');
            return refusalOf(request) ?? { ...calls ? { call: { id: 'call_the_note', ...tool } } : { text: DONE }, signature: SEALS[api](1) };
        });
        const { acme, work } = await startSite(t, provider, model, keys);
        await work(lines, DONE);
        const last = provider.served.find(({ text }) => text.includes(NOTE));
        assert.equal(last.api, api);
        assert.ok(!seals || last.text.includes(`"${SEALS[api](1)}"`), 'the model has not got its reasoning back');
        assert.equal((await acme.quiet()).balance_nanos, nanos('10') - provider.served.length * COST_NANOS);
    });
}

const STILL_DONE = 'The note has not changed.';
const thought = (n, thinking) => ({ type: 'thinking', thinking, signature: SEALS.messages(n) });
const said = (text) => ({ type: 'text', text });
const shell = (n, cmd) => ({ type: 'tool_use', id: `toolu_01A09q90qw90lq917835lq${n}`, name: 'exec_command', input: { cmd } });

/** Claude's turns in the task, and then in its resumption. Its newest models leave a thought's text empty unless they are asked for it. */
const TURNS = [
    [thought(1, 'I need the note.'), shell(1, 'ls'), thought(2, 'Now I read it.'), shell(2, 'cat note')],
    [thought(3, ''), said('I will count its words.'), shell(3, 'wc -w note'), thought(4, ''), said('And its lines.'), shell(4, 'wc -l note')],
    [thought(5, 'That is all.'), said(DONE)],
    [{ type: 'redacted_thinking', data: SEALS.messages(6) }, shell(5, 'ls'), thought(7, ''), thought(8, 'Once more.'), shell(6, 'cat note')],
    [thought(9, ''), said(STILL_DONE)],
];

/** Anthropic's documentation of errors has these words. */
const MODIFIED = '`thinking` or `redacted_thinking` blocks in the latest assistant message cannot be modified. '
    + 'These blocks must remain as they were in the original response.';

function turnsOfClaude({ messages }) {
    const unmarked = ({ cache_control: _, ...block }) => block;
    return messages.filter(({ role }) => role === 'assistant').map(({ content }) => (Array.isArray(content) ? content.map(unmarked) : [said(content)]));
}

/** Like Anthropic, this Claude accepts its last turn as it wrote it, or without any thinking. */
function thinkBetweenCalls(request) {
    const { messages } = request.body;
    const turns = turnsOfClaude(request.body);
    const [got, written] = [turns.at(-1) ?? [], TURNS[turns.length - 1]];
    const isThinking = ({ type }) => type.endsWith('thinking');
    if (got.some(isThinking) && !isDeepStrictEqual(got, written)) {
        const place = `messages.${messages.findLastIndex(({ role }) => role === 'assistant')}.content.${got.findIndex((block, i) => !isDeepStrictEqual(block, written[i]))}`;
        return { error: { status: 400, type: 'invalid_request_error', message: `${place}: ${MODIFIED}` } };
    }
    // The common rules know only one thought.
    const thoughtless = messages.map(({ role, content }) => ({ role, content: Array.isArray(content) ? content.filter((block) => !isThinking(block)) : content }));
    return refusalOf({ ...request, body: { ...request.body, messages: thoughtless } }) ?? { blocks: TURNS[turns.length] };
}

test('F89_codex_finishes_and_resumes_a_task_on_a_claude_that_thinks_between_its_calls', { skip }, async (t) => {
    const provider = await startProvider(t, thinkBetweenCalls);
    const { acme, work } = await startSite(t, provider, 'claude-opus-5-5', 'kind = anthropic');
    await work(`${CODEX} "Read the note."`, DONE);
    await work(`${CODEX} resume --last "Read it again."`, STILL_DONE);

    // The edge repeats a refused call without the thinking, so Codex's success alone would prove too little.
    assert.deepEqual(provider.served.map(({ body }) => turnsOfClaude(body)), TURNS.map((_, n) => TURNS.slice(0, n)));
    assert.equal(provider.served.at(-1).text.split(NOTE).length - 1, 2, 'the results of `cat note` that Claude has got');
    assert.equal((await acme.quiet()).balance_nanos, nanos('10') - TURNS.length * COST_NANOS);
});
