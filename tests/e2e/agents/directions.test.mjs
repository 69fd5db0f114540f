// SPDX-License-Identifier: Apache-2.0
// F89: the real agents, set up by their pages in docs/clients, finish a task at a provider that lacks
// their API and refuses what the real one refuses. `tests/run --only agents` runs this file.
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { SEALS, refusalOf } from '../lib/api-rules.mjs';
import { blockOf } from '../lib/clients.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { temporary } from '../lib/place.mjs';
import { USAGE, startProvider } from '../lib/scripted-apis.mjs';
import { Tenant, importPrices, nanos, priced } from '../lib/tenant.mjs';
import { DONE, NOTE, runAgent, skip } from './errand.mjs';

const COST_NANOS = USAGE.input * 2000 + USAGE.cached * 200 + USAGE.output * 10_000;
const READ = { command: 'cat note', description: 'Read the note' };
const OPENCODE = join(import.meta.dirname, `node_modules/opencode-linux-${process.arch}/bin/opencode`);

/** keys: of the provider. api: in which it must get the task. seals: the agent keeps the reasoning. */
const TRIALS = {
    codex_with_only_messages: {
        model: 'claude-sonnet-5', keys: 'kind = anthropic', api: 'messages', seals: true, tool: { name: 'exec_command', input: { cmd: READ.command } },
        lines: `${blockOf('codex', 1)} exec --skip-git-repo-check --dangerously-bypass-approvals-and-sandbox "Read the note."`,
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

for (const [name, { model, keys, api, seals, tool, lines }] of Object.entries(TRIALS)) {
    test(`F89_${name}`, { skip }, async (t) => {
        const provider = await startProvider(t, (request) => {
            const calls = request.body.tools?.length > 0 && !request.text.includes('call_the_note');
            return refusalOf(request) ?? { ...calls ? { call: { id: 'call_the_note', ...tool } } : { text: DONE }, signature: SEALS[api](1) };
        });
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
        const { status, stdout } = await runAgent(home, `${settings}\n${lines}`, 150_000);
        assert.ok(status === 0 && stdout.includes(DONE), stdout);
        const last = provider.served.find(({ text }) => text.includes(NOTE));
        assert.equal(last.api, api);
        assert.ok(!seals || last.text.includes(`"${SEALS[api](1)}"`), 'the model has not got its reasoning back');
        assert.equal((await acme.quiet()).balance_nanos, nanos('10') - provider.served.length * COST_NANOS);
    });
}
