// SPDX-License-Identifier: Apache-2.0
// Many long streams at a steady pace: the CPU of an event, the memory of a stream, and the delay of an event.
// The mock writes into each event when it was sent.
import { smallChat, STREAMED } from '../lib/bodies.mjs';
import { endless, streams } from '../lib/calls.mjs';
import { alternating, judge, judgeWork, noteRuns, noteShares, ratios } from '../lib/pairs.mjs';
import { GATEWAYS, OLD, OLD_NAME } from '../lib/peers.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';
import { figure } from '../lib/table.mjs';

const INTERVAL_MS = 50;
const SHARE = { portkey: 0.5, litellm: 0.04 }; // of the streams. These keep them busy; with more, a slow machine never opens the last

export default {
    name: 'streams',
    title: 'Many long streams',
    comparesReleases: true,
    async run(ctx) {
        const { result } = ctx;
        const stage = await setStage(ctx, { asIf: endless(INTERVAL_MS) });
        const body = stage.file('stream', smallChat({ ...STREAMED, max_tokens: 100_000 }));
        const cases = [];
        for (const target of stage.targets) {
            const load = { count: Math.ceil(ctx.streams * (SHARE[target.id] ?? 1)), body };
            const once = async (own, more) => {
                const run = await streams(own, target, { ...load, ...more });
                await stage.providers[0].restart(); // some gateways read on after the client has left
                return run;
            };
            const { mib: before } = await once({ ...ctx, say() {} }, { count: 1, seconds: 0.5 });
            const measure = async (round) => { // only the first round finds a process that has no memory left over
                const run = await once(ctx);
                return { ...run, kib: round === 0 ? (run.mib - before) * 1024 / (load.count - 1) : undefined };
            };
            cases.push({ ...target, measure });
        }
        result.about = `${figure(ctx.streams)} open streams. Each receives an event every ${INTERVAL_MS} ms.`;
        result.columns = [
            { key: 'streams', head: 'streams', single: true },
            { key: 'per_second', head: 'events/s', single: true },
            { key: 'per_cpu_second', head: 'events for each CPU second' },
            { key: 'delay_p99', head: 'delay p99, ms', digits: 1, single: true, tail: true },
            { key: 'kib', head: 'KiB a stream', single: true },
        ];
        result.rows = await alternating(ctx, cases);
        result.notes.push(...stage.targets.flatMap((target) => target.note ?? []));
        noteShares(result, HOLDFAST, GATEWAYS);
        noteRuns(result);
    },
    judge(result) {
        judgeWork(result, 'stream events', HOLDFAST, 0.95);
        judge(result, `memory of an open stream: at most 1.1 times ${OLD_NAME}'s`, ratios(result, HOLDFAST, OLD, 'kib').slice(0, 1), { most: 1.1 });
    },
};
