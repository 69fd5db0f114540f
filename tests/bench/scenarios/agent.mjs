// SPDX-License-Identifier: Apache-2.0
// The turns of coding agents: long sessions that grow, with tools and streamed answers. Each Holdfast serves them in
// three ways: as they are, with values redacted, and translated from Anthropic's messages to a chat. This release also
// translates them to a response.
import assert from 'node:assert/strict';
import { post } from '../../e2e/lib/tenant.mjs';
import { agentTurn, conversation, STREAMED } from '../lib/bodies.mjs';
import { calls, reconfigure, warmUp, WHOLE_MESSAGE_STREAM, WHOLE_STREAM } from '../lib/calls.mjs';
import { alternating, judgeWork, noteRuns, noteShares } from '../lib/pairs.mjs';
import { GATEWAYS, OLD, RELAY } from '../lib/peers.mjs';
import { profile } from '../lib/profile.mjs';
import { DIRECT, HOLDFAST, setStage, variant } from '../lib/stage.mjs';
import { KEEP_ALIVE_MS, OTHER_MODEL } from '../lib/web.mjs';

const BYTES = 200_000;
const COMPOSED_MODEL = 'composed-model';

async function redacted(target) {
    const { tenant, key } = await target.web.org('guarded');
    await tenant.ctl('guardrail', 'put', '--name', 'all', '--pii', 'redact', '--secrets', 'redact', '--injection', 'flag');
    await tenant.ctl('guardrail', 'bind', '--name', 'all', '--scope', 'org');
    const { headers } = await post(target.url, key, agentTurn(BYTES));
    assert.match(headers['x-holdfast-guardrail'], /pii=redact, secrets=redact/);
    return variant(target, 'redacted', { key });
}

/** The provider of OTHER_MODEL then speaks only chat completions. */
async function translated(target, provider, args) {
    await reconfigure(target, '[provider other]', '[provider other]\ndialects = chat');
    return variant(target, 'translated', { url: `${target.url}/v1/messages`, args,
        pids: () => ({ ...target.pids(), provider: provider.pid }) });
}

/** The same provider, under another name, speaks only responses. */
async function composed(target, provider, args) {
    await reconfigure(target, '[provider other]', [
        '[provider composed]', `base_url = ${provider.url}/v1`, `ca = ${provider.ca}`, `keep_alive_ms = ${KEEP_ALIVE_MS}`,
        'api_key_env = HOLDFAST_E2E_PROVIDER_KEY', 'dialects = responses',
        `[route ${COMPOSED_MODEL}]`, 'provider = composed', `price_model = ${OTHER_MODEL}`, '[provider other]',
    ].join('\n'));
    return variant(target, 'translated to a response', { url: `${target.url}/v1/messages`, args,
        pids: () => ({ ...target.pids(), provider: provider.pid }) });
}

export default {
    name: 'agent',
    title: 'Turns of a coding agent',
    comparesReleases: true,
    async run(ctx) {
        const { result } = ctx;
        const agents = ctx.quick ? 2 : 16;
        const stage = await setStage(ctx, { asIf: STREAMED, providers: 2, relay: true });
        const chat = ['--clients', agents, ...conversation(stage, BYTES), ...WHOLE_STREAM];
        const messages = (model) => ['--clients', agents, ...conversation(stage, BYTES, { api: 'messages', model }), ...WHOLE_MESSAGE_STREAM];
        const holdfasts = stage.targets.filter(({ web }) => web);
        const targets = [ // The two rows of a pair follow each other.
            ...holdfasts,
            ...await Promise.all(holdfasts.map(redacted)),
            ...await Promise.all(holdfasts.map((target) => translated(target, stage.providers[1], messages(OTHER_MODEL)))),
            await composed(holdfasts.find(({ id }) => id === HOLDFAST), stage.providers[1], messages(COMPOSED_MODEL)),
            ...stage.targets.filter(({ id, web }) => !web && id !== DIRECT),
        ];
        for (const target of targets) {
            await warmUp(ctx, [target], target.args ?? chat);
        }
        result.about = `${agents} sessions, each of about 200 KB: a system prompt, 12 tool definitions, and about 70 tool calls with their `
            + 'results. The text has source code, escapes, and characters that are not ASCII. Each turn adds a call, and a result that was '
            + 'never sent before. The response is a stream of 20 events without pauses.';
        result.columns = [
            { key: 'per_second', head: 'turns/s' },
            { key: 'per_cpu_second', head: 'turns for each CPU second' },
            { key: 'p99', head: 'p99, ms', digits: 1, single: true, tail: true },
            { key: 'ledger_us', head: "ledger's CPU a turn, µs", single: true },
        ];
        result.rows = await alternating(ctx, targets.map((target) => ({ ...target, measure: () => calls(ctx, target, target.args ?? chat) })));
        result.notes.push('Redacted: a guardrail redacts personal data and secrets, and flags prompt injection. Every tenth result has '
            + 'three email addresses and a key', "Translated: the agent sends Anthropic's messages, and the provider receives Chat Completions",
        'Translated to a response: the provider receives the same messages in the Responses API',
        ...targets.flatMap((target) => target.note ?? []));
        noteShares(result, HOLDFAST, [RELAY, ...GATEWAYS]);
        noteShares(result, `${HOLDFAST}, redacted`, [RELAY, 'nginx']);
        noteRuns(result);
        for (const target of targets.filter(({ id }) => id.startsWith(HOLDFAST))) {
            await profile(ctx, target, target.args ?? chat).catch(ctx.fail);
        }
    },
    judge(result) {
        judgeWork(result, 'plain turns', HOLDFAST, 0.95);
        judgeWork(result, 'redacted turns', `${HOLDFAST}, redacted`, 0.95, `${OLD}, redacted`);
        judgeWork(result, 'translated turns', `${HOLDFAST}, translated`, 0.95, `${OLD}, translated`);
    },
};
