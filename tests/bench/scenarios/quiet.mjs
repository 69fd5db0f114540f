// SPDX-License-Identifier: Apache-2.0
// What a quiet installation writes: with no call at all, and with so few that each command is a commit of its own.
//
// These counts do not depend on the machine's speed. So each run has an installation of its own, and all run at the
// same time. That allows runs of minutes, which contain the periodic checkpoints several times.
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { program } from '../../e2e/lib/place.mjs';
import { Program, run } from '../../e2e/lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from '../../e2e/lib/set-up.mjs';
import { HOLDFAST, releases } from '../lib/ledger.mjs';
import { FEW_RUNS, judge, noteRuns, series, soundRatios } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';
import { countedLedger, perCall, WriteCounter } from '../lib/writes.mjs';

const LONGER = 80; // 120 s by default
const SETTLING = 1 / 3; // of that time. An idle installation is counted only when the work of its start is on disk
const IDLE_MORE_GB = 0.01; // An idle run can write nothing, so it has no ratio.
const SETUP_MS = 90_000;

/** Starts what `holdfastctl setup` makes. Returns {machine, counter}. */
async function startSetup(ctx, mock, bin) {
    const ctl = bin ? join(bin, 'holdfastctl') : program('holdfastctl');
    const machine = new Machine(ctx.t, mock);
    const counter = new WriteCounter(ctx);
    const { dir, env } = machine;
    machine.stands = (await run(ctl, ['setup', '--dir', dir, '--json', ...FREE_PORTS], { env, deadlineMs: SETUP_MS })).json;
    machine.key = machine.stands.api_key;
    machine.started.push(new Program(ctl, ['run', '--dir', dir], { env: { ...env, ...counter.env } }));
    await machine.serves();
    return { machine, counter };
}

/** Sends calls through the edge, one a second, and counts up to a clean stop. Returns the function that measures this. */
async function startUsed(ctx, mock, bin) {
    const { machine, counter } = await startSetup(ctx, mock, bin);
    const isServed = async (second) => {
        await pause(second * 1000);
        const response = await machine.call();
        await response.arrayBuffer();
        return response.ok;
    };
    return async (seconds) => {
        const end = counter.start();
        const calls = await Promise.all(Array.from({ length: seconds }, (_, second) => isServed(second)));
        await machine.started[0].end();
        const served = calls.filter(Boolean).length;
        const written = end(seconds);
        return { ...written, per_second: served / seconds, failed: calls.length - served, ...perCall(written, served) };
    };
}

/** Leaves the installation idle. Returns a function that measures its writes. */
async function startIdle(ctx, mock, bin) {
    const { machine, counter } = await startSetup(ctx, mock, bin);
    return async (seconds) => {
        const counted = seconds * (1 - SETTLING);
        await pause(seconds * SETTLING * 1000);
        const end = counter.start();
        await pause(counted * 1000);
        const written = end(counted);
        await machine.serves(); // A dead installation would write nothing, too.
        return written;
    };
}

/** Starts a node for calls at a rate. Returns the function that measures it. */
async function startCalls(ctx, { bin, rate, orgs }) {
    const ledger = await countedLedger({ ...ctx, say() {} }, { bin, nodes: 1, orgs });
    await ledger.start();
    return (seconds) => ledger.measure({ rate, seconds, timer: false });
}

function casesOf(ctx, mock) {
    const orgs = ctx.quick ? 20 : 1000;
    return [
        ...releases(ctx).map(({ id, name, bin }) =>
            ({ id: `${id}, idle`, name: `${name}, setup, idle`, start: () => startIdle(ctx, mock, bin) })),
        ...releases(ctx).map(({ id, name, bin }) =>
            ({ id: `${id}, used`, name: `${name}, setup, 1/s`, start: () => startUsed(ctx, mock, bin) })),
        ...releases(ctx).map(({ id, name, bin }) =>
            ({ id: `${id}, 1`, name: `${name}, 1/s, ${figure(orgs)} orgs`, start: () => startCalls(ctx, { bin, rate: 1, orgs }) })),
        ...releases(ctx).map(({ id, name, bin }) =>
            ({ id: `${id}, 20`, name: `${name}, 20/s, ${figure(orgs)} orgs`, runs: FEW_RUNS, start: () => startCalls(ctx, { bin, rate: 20, orgs }) })),
    ];
}

export default {
    name: 'quiet',
    title: 'Writes of a quiet installation',
    comparesReleases: true,
    async run(ctx) {
        const { result } = ctx;
        const seconds = ctx.quick ? 2 : Math.round(ctx.seconds * LONGER);
        const cases = casesOf(ctx, await startMock(ctx.t)).map((one) => ({ runs: ctx.runs, ...one, measures: [] }));
        for (let round = 0; round < ctx.runs; round++) {
            await Promise.all(cases.filter(({ runs }) => round < runs).map(async (one) => one.measures.push(await one.start())));
        }
        ctx.say(`counting for ${figure(seconds)} s`);
        ctx.shareMachine();
        result.rows = await Promise.all(cases.map(async ({ id, name, measures }) =>
            ({ id, name, runs: await Promise.all(measures.map((measure) => measure(seconds).catch(ctx.fail))) })));
        result.about = '"Setup" rows count every program that `holdfastctl setup` starts, and the other rows count one node. All ledgers '
            + 'are new, and writes include the last checkpoint. The runs take place concurrently, in separate installations.';
        result.columns = [
            { key: 'seconds', head: 'counted, s', single: true },
            { key: 'kb', head: 'KB a call', digits: 1 },
            { key: 'call_flushes', head: 'flushes a call', digits: 2, single: true },
            { key: 'gb_a_day', head: 'GB a day', digits: 3 },
            { key: 'flushes', head: 'flushes/s', digits: 2, single: true },
        ];
        result.notes.push('An idle installation also renews a lease every 15 minutes, and records the head of its log every hour. '
            + 'This measurement is too short to include those writes');
        noteRuns(result);
    },
    judge(result) {
        for (const [row, where] of [['used', 'by a setup'], ['1', 'over 1,000 orgs']]) {
            judge(result, `written for each call at one a second, ${where}: at most 1.05 times ${OLD_NAME}'s`,
                soundRatios(result, `${HOLDFAST}, ${row}`, `${OLD}, ${row}`, 'kb', 1), { most: 1.05 });
        }
        const idle = (id) => series(result, `${id}, idle`, 'gb_a_day');
        judge(result, `written by an idle setup: at most ${IDLE_MORE_GB} GB a day more than by ${OLD_NAME}`,
            idle(OLD).map((old, round) => idle(HOLDFAST)[round] - old), { most: IDLE_MORE_GB, unit: ' GB' });
    },
};
