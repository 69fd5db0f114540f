// SPDX-License-Identifier: Apache-2.0
// The turns of coding agents: long conversations that grow, with streamed answers. Each Holdfast also serves an
// org with guardrails.
import { conversation, STREAMED } from '../lib/bodies.mjs';
import { calls, warmUp, WHOLE_STREAM } from '../lib/calls.mjs';
import { alternating, judge, judgeGateways, noteRuns, ratios } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';

const guarded = (id) => `${id}, guardrails`;

async function withGuardrails(target) {
    const { tenant, key } = await target.web.org('guarded');
    await tenant.ctl('guardrail', 'put', '--name', 'all', '--pii', 'redact', '--secrets', 'redact', '--injection', 'flag');
    await tenant.ctl('guardrail', 'bind', '--name', 'all', '--scope', 'org');
    return { ...target, id: guarded(target.id), name: guarded(target.name), key };
}

export default {
    name: 'agent',
    title: 'Turns of a coding agent',
    async run(ctx) {
        const { result } = ctx;
        const agents = ctx.quick ? 2 : 16;
        const stage = await setStage(ctx, { asIf: STREAMED });
        const holdfasts = stage.targets.filter((target) => target.web);
        const targets = stage.targets.toSpliced(1 + holdfasts.length, 0, ...await Promise.all(holdfasts.map(withGuardrails)));
        const args = ['--clients', agents, ...conversation(stage, 200_000), ...WHOLE_STREAM];
        await warmUp(ctx, targets, args);
        result.about = `${agents} conversations, each of about 200 KB of source code in 100 messages. Each turn adds a message that was `
            + 'never sent before. The answer is a stream of 20 events without pauses.';
        result.columns = [
            { key: 'per_second', head: 'turns/s' },
            { key: 'per_cpu_second', head: 'turns for each CPU second' },
            { key: 'p99', head: 'p99, ms', digits: 1, single: true },
            { key: 'ledger_us', head: "ledger's CPU a turn, µs", single: true },
        ];
        result.rows = await alternating(ctx, targets.map((target) => ({ ...target, measure: () => calls(ctx, target, args) })));
        result.notes.push('The guardrails redact personal data and secrets, and flag prompt injection. '
            + 'The text is ASCII, has no tools, and has nothing to redact',
            ...targets.flatMap((target) => target.note ?? []));
        noteRuns(result);
        judge(result, `agent turns for each CPU second: at least 3 times ${OLD}'s`, ratios(result, HOLDFAST, OLD, 'per_cpu_second'), { least: 3 });
        judge(result, `agent turns with guardrails for each CPU second: at least 4 times ${OLD}'s`,
            ratios(result, guarded(HOLDFAST), guarded(OLD), 'per_cpu_second'), { least: 4 });
        judgeGateways(result, HOLDFAST, 'agent turns');
    },
};
