// SPDX-License-Identifier: Apache-2.0
// What a node writes once its ledger is old in hours. The usage store keeps six hours of sums by minute, and until
// then, each drain touches more pages than the last.
//
// Many clients first age the ledger while only its date moves. One client then calls for a simulated hour in which the
// timers run, too. That hour has twelve whole drain periods and one hourly cleanup. The last rows run in real time.
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { HOLDFAST, releases } from '../lib/ledger.mjs';
import { judge, noteRuns, series, soundRatios } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { SimulatedNode } from '../lib/simulated.mjs';
import { figure } from '../lib/table.mjs';
import { perCall } from '../lib/writes.mjs';

const RATE = 20; // calls a second
const HIGH_RATE = 1000;
const KEYS = 1000;
const DAY_SECONDS = 86_400;
const KB_MOST = 55;
const REFRESH_MS = 1500; // as in edge/web/app/main.js
const AGEING = { rate: RATE, clients: 256, timers: false };
const STEADY = { rate: RATE, clients: 1, timers: true, stepMs: 200 }; // A jump of 500 ms would start a checkpoint.

/**
 * In seconds. `settling` contains the drain of what ageing has left. `watched` has about ten checkpoints, so that one
 * more or less hardly matters. At HIGH_RATE, the spool is large soon after `high`.
 */
const FULL = { age: 7 * 3600, settling: 450, counted: 3600, watched: 240, high: 55 };
const QUICK = { age: 60, settling: 1, counted: 5, watched: 0.5, high: 0.5 };

/** @param {SimulatedNode} node @param {string} file @returns {number} */
const megabytes = (node, file) => statSync(join(node.ledger.cluster.dataDir(1), file)).size / 1e6;

/** Returns a function that asks for a report, which drains the spool. @param {SimulatedNode} node */
async function reporterOf({ ledger: { cluster } }) {
    const { orgs } = await cluster.ctl('org', 'list');
    return () => cluster.ctl('usage', '--org', orgs[0].org, '--month', 'this');
}

/** @param {SimulatedNode} node @param {typeof FULL} seconds */
async function measureHour(node, seconds) {
    await node.pass(seconds.age, AGEING);
    node.ctx.say(`${figure(seconds.age / 3600)} hours have passed`);
    await node.pass(seconds.settling, STEADY);
    const end = node.counter.start();
    const load = await node.pass(seconds.counted, STEADY);
    const written = end(seconds.counted);
    return { ...load, ...written, ...perCall(written, load.calls) };
}

/** The job backs up the node and audits all its calls. @param {SimulatedNode} node */
async function measureJob(node) {
    return { state_mb: megabytes(node, 'state/data.mdb'), usage_mb: megabytes(node, 'usage/usage.sqlite'), job_mb: await node.dailyJob() / 1e6 };
}

/**
 * Counts from one report to another, so that every call of the run is drained.
 * @param {SimulatedNode} node @param {{rate: number, seconds: number, watched?: boolean}} load
 */
async function measureRealTime(node, { rate, seconds, watched }) {
    const report = await reporterOf(node);
    await report();
    const end = node.counter.start();
    async function watch() {
        for (let ms = REFRESH_MS; ms < seconds * 1000; ms += REFRESH_MS) {
            await Promise.all([report(), pause(REFRESH_MS)]);
        }
    }
    const [{ per_second, failed, bench }] = await Promise.all([
        node.ledger.cycles(node.population, { rate, seconds, warmup: 0, timer: false }), watched && watch()]);
    const asked = performance.now();
    await report();
    const written = end(seconds);
    return { per_second, failed, report_ms: performance.now() - asked, ...written, ...perCall(written, bench.counts['settle OK']) };
}

export default {
    name: 'aged',
    title: 'Writes after seven hours',
    long: true,
    runs: 1,
    comparesReleases: true,
    async run(ctx) {
        const { result, quick } = ctx;
        const [seconds, keys] = quick ? [QUICK, 20] : [FULL, KEYS];
        const populations = [{ id: 'one', name: 'one org', orgs: 1, keysPerOrg: keys }, { id: 'many', name: `${figure(keys)} orgs`, orgs: keys }];
        const cases = await Promise.all(releases(ctx).flatMap((release) => populations.map(async ({ id, name, ...population }) => ({
            id: `${release.id}, ${id}`,
            name: `${release.name}, ${name}`,
            isOurs: release.id === HOLDFAST,
            node: await SimulatedNode.start(ctx, { bin: release.bin, ...population }),
        }))));
        const row = async (id, name, measuring) => ({ id, name, runs: [await measuring.catch(ctx.fail)] });
        const hours = await Promise.all(cases.map(({ id, name, node, isOurs }) => row(`${id}, ${RATE}`, `${name}, ${RATE}/s`,
            measureHour(node, seconds).then(async (hour) => ({ ...hour, ...isOurs && await measureJob(node) })))));
        const watched = await Promise.all(cases.map(({ id, name, node }) =>
            row(`${id}, watched, ${RATE}`, `${name}, ${RATE}/s, dashboard`, measureRealTime(node, { rate: RATE, seconds: seconds.watched, watched: true }))));
        const busy = cases.find(({ id }) => id === `${HOLDFAST}, many`);
        const high = await row(`${busy.id}, ${HIGH_RATE}`, `${busy.name}, ${figure(HIGH_RATE)}/s`,
            measureRealTime(busy.node, { rate: HIGH_RATE, seconds: seconds.high }));
        result.rows = [...hours, ...watched, high];
        result.about = `One node with ${figure(keys)} equally busy keys, after seven simulated hours at ${RATE} calls a second. `
            + 'The first rows count a further simulated hour, and the others run in real time. '
            + `"Dashboard" requests a report every ${REFRESH_MS / 1000} seconds, as an open page does. `
            + 'The daily job is counted separately. It audits all eight hours, and its temporary files count in full.';
        result.settings.job_days = (seconds.age + seconds.settling + seconds.counted) / DAY_SECONDS;
        result.columns = [
            { key: 'per_second', head: 'calls/s' },
            { key: 'kb', head: 'KB a call', digits: 1 },
            { key: 'call_flushes', head: 'flushes a call', digits: 2 },
            { key: 'gb_a_day', head: 'GB a day' },
            { key: 'report_ms', head: 'last report, ms' },
            { key: 'job_mb', head: 'daily job, MB' },
            { key: 'state_mb', head: 'state, MB' },
            { key: 'usage_mb', head: 'usage store, MB' },
        ];
        noteRuns(result);
    },
    judge(result) {
        judge(result, `written for each call over ${figure(KEYS)} orgs: at most ${KB_MOST} KB`,
            series(result, `${HOLDFAST}, many, ${RATE}`, 'kb'), { most: KB_MOST, unit: ' KB' });
        for (const [row, where, most] of [['one', 'in one org', 1], ['one, watched', 'in one org with a dashboard', 1.05],
            ['many, watched', `over ${figure(KEYS)} orgs with a dashboard`, 1.05]]) {
            judge(result, `written for each call ${where}: at most ${most} times ${OLD_NAME}'s`,
                soundRatios(result, `${HOLDFAST}, ${row}, ${RATE}`, `${OLD}, ${row}, ${RATE}`, 'kb', RATE), { most });
        }
    },
};
