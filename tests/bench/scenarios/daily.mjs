// SPDX-License-Identifier: Apache-2.0
// What the daily backup and audit add to a hold's latency. The job runs again and again during the whole
// measurement, on the leader, and writes to the disk of the three nodes.
import { join } from 'node:path';
import { until } from '../../e2e/lib/wait.mjs';
import { CYCLES, Ledger } from '../lib/ledger.mjs';
import { alternating, judge, noteRuns, series, soundRatios, spread } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

const RATE = 1000; // cycles a second
const FILLING = { rate: 10_000, seconds: 10, drain: true };
const LONGER = 2; // 3 s by default

export default {
    name: 'daily',
    title: 'Holds beside the daily backup and audit',
    async run(ctx) {
        const { result, quick } = ctx;
        const ledger = await Ledger.start(ctx);
        const { cluster } = ledger;
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        if (!quick) {
            await ledger.cycles(many, FILLING);
        }
        const node = await cluster.leader();
        const rate = quick ? RATE / 2 : RATE;
        const alone = () => ledger.cycles(many, { rate, seconds: ctx.seconds * LONGER });
        async function job() {
            const started = performance.now();
            const { status, stdout, stderr } = await cluster.ledger('daily', node, '--to', join(cluster.dir, 'backups'));
            if (status !== 0) {
                throw new Error(`the daily job has failed: ${stdout}${stderr}`);
            }
            return (performance.now() - started) / 1000;
        }
        async function beside() {
            let measuring = true;
            async function repeatJob() {
                const firstSeconds = await job();
                while (measuring) {
                    await job();
                }
                return firstSeconds;
            }
            const [seconds, figures] = await Promise.all([repeatJob(), alone().finally(() => { measuring = false; })]);
            return { ...figures, job_seconds: seconds, others: undefined }; // The job would count as a disturbance.
        }
        await until('a first checkpoint', async () => (await cluster.ctl('status')).nodes.every((one) => one.checkpoint_index > 0));
        await job();
        result.rows = await alternating(ctx, [
            { id: 'alone', name: 'without the job', measure: alone },
            { id: 'beside', name: 'beside the job', measure: beside },
        ]);
        result.about = `${figure(rate)} calls a second on three nodes, which share one disk with the leader's job.`;
        result.columns = [CYCLES[0], { key: 'reserve_p50', head: 'reserve p50, ms', digits: 2 }, CYCLES[2],
            { key: 'job_seconds', head: 'one job, s', digits: 1, single: true }];
        const usual = series(result, 'alone', 'reserve_p50');
        const added = series(result, 'beside', 'reserve_p50').map((ms, round) => ms - usual[round]);
        result.notes.push(`While it runs, the job adds ${spread(added, ' ms')} to a hold's median. `
            + `The ratio is ${spread(soundRatios(result, 'beside', 'alone', 'reserve_p50'))}`);
        await ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        judge(result, 'no call fails beside the daily job', [series(result, 'beside', 'failed').reduce((sum, n) => sum + n, 0)], { most: 0 });
    },
};
