// SPDX-License-Identifier: Apache-2.0
// Finds the stalls of an edge's loop, by asking for /healthz again and again on one open connection. It asks on a thread
// of its own, because the time in which the runner is busy would count as the edge's.
import { once } from 'node:events';
import { Agent, get } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';

const EVERY_MS = 5;

/** @param {string} url */
async function askUntilTold(url) {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    async function ask() {
        const asked = performance.now();
        const [answer] = await once(get(url, { agent }), 'response');
        await once(answer.resume(), 'end');
        return performance.now() - asked;
    }
    let [longest, told] = [0, false];
    parentPort.once('message', () => { told = true; });
    await ask();
    parentPort.postMessage('connected');
    while (!told) {
        longest = Math.max(longest, await ask());
        await pause(EVERY_MS);
    }
    parentPort.postMessage(longest);
}

/**
 * Returns the figures of measure(), with `health`: the longest wait for /healthz meanwhile, in ms.
 * @param {string} edgeUrl an address with plain HTTP
 * @param {() => Promise<object>} measure
 */
export async function withHealth(edgeUrl, measure) {
    const thread = new Worker(new URL(import.meta.url), { workerData: `${edgeUrl}/healthz` });
    try {
        await once(thread, 'message');
        const [[health], run] = await Promise.all([once(thread, 'message'), measure().finally(() => thread.postMessage('end'))]);
        return { ...run, health };
    } finally {
        await thread.terminate();
    }
}

if (!isMainThread) {
    await askUntilTold(workerData);
}
