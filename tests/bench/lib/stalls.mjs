// SPDX-License-Identifier: Apache-2.0
// Runs the timer of ../stalls.c beside a load. The p99 of a stalled run is the machine's, and not the program's.
import { program } from '../../e2e/lib/place.mjs';
import { Program } from '../../e2e/lib/process.mjs';
import { cpuSeconds } from './machine.mjs';

/** A run is stalled if stalls took this share of its time. They then delay half of the calls above its p99. */
const STALLED_SHARE = 0.005;

/**
 * Returns the figures of measure(), with `stalls` as the timer prints them, and with `stalled`.
 * @param {(timerSeconds: () => number) => Promise<object>} measure gets a function that tells the timer's own CPU time
 */
export async function withStalls(measure) {
    const timer = new Program(program('bench-stalls'));
    let run;
    try {
        await timer.waitLine(/^ready$/);
        run = await measure(() => cpuSeconds(timer.pid));
    } finally {
        await timer.end();
    }
    if (timer.exit.code !== 0) {
        throw new Error(timer.story());
    }
    const stalls = JSON.parse(timer.lines.at(-1));
    return { ...run, stalls, stalled: stalls.total_ms >= STALLED_SHARE * stalls.watched_ms };
}

/** The stalls of a run that consists of these parts. */
export function stallsOf(...parts) {
    const [{ stalls }] = parts.toSorted((a, b) => b.stalls.longest_ms - a.stalls.longest_ms);
    return { stalls, stalled: parts.some((part) => part.stalled) };
}
