// SPDX-License-Identifier: Apache-2.0
// Small calls as fast as possible, through each gateway and to the provider directly.
import { calls, warmUp, WHOLE } from '../lib/calls.mjs';
import { alternating, judgeWork, noteRuns, noteShares } from '../lib/pairs.mjs';
import { GATEWAYS, RELAY } from '../lib/peers.mjs';
import { profile } from '../lib/profile.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';

export default {
    name: 'small',
    title: 'Small calls',
    comparesReleases: true,
    async run(ctx) {
        const { result } = ctx;
        const connections = ctx.quick ? 8 : 64;
        const { targets } = await setStage(ctx, { relay: true });
        const args = ['--clients', connections, ...WHOLE];
        await warmUp(ctx, targets, args);
        result.about = `${connections} connections. Each sends a short chat, waits for the 16-word response, and repeats.`;
        result.columns = [
            { key: 'per_second', head: 'calls/s' },
            { key: 'per_cpu_second', head: 'calls for each CPU second' },
            { key: 'p99', head: 'p99, ms', digits: 1, single: true, tail: true },
            { key: 'ledger_us', head: "ledger's CPU a call, µs", single: true },
        ];
        result.rows = await alternating(ctx, targets.map((target) => ({ ...target, measure: () => calls(ctx, target, args) })));
        result.notes.push(...targets.flatMap((target) => target.note ?? []));
        noteShares(result, HOLDFAST, [RELAY, ...GATEWAYS]);
        noteRuns(result);
        await profile(ctx, targets.find(({ id }) => id === HOLDFAST), args).catch(ctx.fail);
    },
    judge(result) {
        judgeWork(result, 'small calls', HOLDFAST, 0.95);
    },
};
