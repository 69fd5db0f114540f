// SPDX-License-Identifier: Apache-2.0
// The time until a stream's first byte, over one connection. What a gateway adds is that time, less the provider's
// own. For Holdfast, one commit of its ledger is taken off too. All of these are medians of the same round.
import { conversation, smallChat, STREAMED } from '../lib/bodies.mjs';
import { calls, warmUp } from '../lib/calls.mjs';
import { Ledger } from '../lib/ledger.mjs';
import { alternating, judge, meets, noteRuns, series, spread } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { DIRECT, HOLDFAST, setStage } from '../lib/stage.mjs';

const ANSWER = { ...STREAMED, metadata: { mock_tokens: 1, mock_interval_ms: 1 } }; // the first event comes alone
const LARGE_MOST_MS = 1.5;

/** Returns a function that measures a lone reserve, in ms. */
async function commitOf(ctx, web, time) {
    const ledger = new Ledger(ctx, web.cluster);
    const population = await ledger.prepare('commit', 1);
    return async () => (await ledger.cycles(population, { clients: 1, inFlight: 1, ...time })).reserve_p50;
}

function judgeLarge(result) {
    const [ours, old] = [HOLDFAST, OLD].map((id) => series(result, id, 'large_added'));
    const shares = old.map((ms, i) => ours[i] / Math.max(ms, 0));
    result.verdicts.push({
        goal: `added to the first byte of a turn of 200 KB, beyond one commit: at most ${LARGE_MOST_MS} ms, or a third of ${OLD}'s`,
        measured: spread(ours, ' ms') + (shares.length > 0 ? `; ${spread(shares)} of ${OLD}'s` : ''),
        met: meets(ours, { most: LARGE_MOST_MS }) || meets(shares, { most: 1 / 3 }),
    });
}

export default {
    name: 'first-byte',
    title: 'Time to the first byte of a stream',
    async run(ctx) {
        const { result } = ctx;
        const stage = await setStage(ctx, { asIf: ANSWER, peers: [OLD, 'nginx'] });
        const time = { seconds: Math.max(0.5, ctx.seconds / 3), warmup: 0.1 };
        const one = ['--clients', 1, '--stream', '--expect', '"stop"', '--expect', 'data: [DONE]'];
        const loads = [[...one, '--body', stage.file('small', smallChat(STREAMED))], [...one, ...conversation(stage, 200_000)]];
        await warmUp(ctx, stage.targets, loads[1]);
        const cases = [];
        for (const target of stage.targets) {
            const commit = target.web && await commitOf(ctx, target.web, time);
            const measure = async () => {
                const [small, large] = [await calls(ctx, target, loads[0], time), await calls(ctx, target, loads[1], time)];
                return { small: small.first, large: large.first, commit: await commit?.(),
                    failed: small.failed + large.failed, others: Math.max(small.others, large.others) };
            };
            cases.push({ ...target, measure });
        }
        result.about = 'One connection; medians in ms. "Added" is beyond the time of the provider directly, and beyond one commit of the ledger. '
            + 'One commit is the whole time of a lone reserve, with its way to the leader and back.';
        result.columns = [
            { key: 'small', head: 'small chat', digits: 2, single: true },
            { key: 'small_added', head: 'added', digits: 2, single: true },
            { key: 'large', head: 'turn of 200 KB', digits: 2, single: true },
            { key: 'large_added', head: 'added', digits: 2, single: true },
            { key: 'commit', head: 'one commit', digits: 2, single: true },
        ];
        result.rows = await alternating(ctx, cases);
        for (const { runs } of result.rows.filter((row) => row.id !== DIRECT)) {
            for (const key of ['small', 'large']) {
                series(result, DIRECT, key).forEach((direct, i) => {
                    runs[i][`${key}_added`] = runs[i][key] - direct - (runs[i].commit ?? 0);
                });
            }
        }
        noteRuns(result);
        judge(result, 'added to the first byte of a small chat, beyond one commit: at most 0.5 ms',
            series(result, HOLDFAST, 'small_added'), { most: 0.5, unit: ' ms' });
        judgeLarge(result);
    },
};
