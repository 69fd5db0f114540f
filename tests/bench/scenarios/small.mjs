// SPDX-License-Identifier: Apache-2.0
// Small calls as fast as possible, through each gateway and to the provider directly.
import { calls, warmUp, WHOLE } from '../lib/calls.mjs';
import { alternating, judge, judgeGateways, noteRuns, ratios } from '../lib/pairs.mjs';
import { profile } from '../lib/profile.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';

export default {
    name: 'small',
    title: 'Small calls',
    async run(ctx) {
        const { result } = ctx;
        const connections = ctx.quick ? 8 : 64;
        const { targets } = await setStage(ctx);
        const args = ['--clients', connections, ...WHOLE];
        await warmUp(ctx, targets, args);
        result.about = `${connections} connections. Each sends a short chat, waits for the answer of 16 words, and sends again.`;
        result.columns = [
            { key: 'per_second', head: 'calls/s' },
            { key: 'per_cpu_second', head: 'calls for each CPU second' },
            { key: 'p99', head: 'p99, ms', digits: 1, single: true },
            { key: 'ledger_us', head: "ledger's CPU a call, µs", single: true },
        ];
        result.rows = await alternating(ctx, targets.map((target) => ({ ...target, measure: () => calls(ctx, target, args) })));
        result.notes.push(...targets.flatMap((target) => target.note ?? []));
        noteRuns(result);
        judge(result, "small calls for each CPU second: at least 0.5 of nginx's", ratios(result, HOLDFAST, 'nginx', 'per_cpu_second'), { least: 0.5 });
        await profile(ctx, targets.find(({ id }) => id === HOLDFAST), args, 0.5);
        judgeGateways(result, HOLDFAST, 'small calls');
    },
};
