// SPDX-License-Identifier: Apache-2.0
// Helpers for the machines of set-up.mjs, once `grow` has opened their edges.
import { readFileSync } from 'node:fs';
import { program } from './place.mjs';
import { run } from './process.mjs';
import { childrenOf, isAlive } from './set-up.mjs';
import { chat, post } from './tenant.mjs';
import { until } from './wait.mjs';

export const GUIDE = 'operate/three-machines.md';
export const RESTART = 'sudo systemctl restart holdfast-edge.service holdfast-ledger.service';

export const textOf = (machine, name) => readFileSync(machine.file(name), 'utf8');

/** All edges have the port of the first machine. */
export const edgeUrl = (first, host) => `https://${host}:${new URL(first.stands.url).port}`;

/** Returns the status of one call to the edge at 127.0.0.N. */
export const callAt = async (first, n) => (await post(edgeUrl(first, `127.0.0.${n}`), first.key, chat('gpt-4o-mini'), { agent: false })).status;

/** Runs `grow`, and returns what it prints with --json. */
export const grow = async (machine, flags) => JSON.parse(await machine.shell(`rm -rf machine-* && holdfastctl grow --dir holdfast --json ${flags}`));

/** Ends a machine's programs at once, as a power cut does. */
export async function cutPower(machine) {
    const keeper = machine.started.at(-1), children = Object.values(childrenOf(keeper.pid));
    await keeper.kill();
    await until('the node and the edge to end', () => !children.some(isAlive));
}

/** Returns the report of a replay of the machine's node, which must succeed. */
export const replay = async (machine) => (await run(program('holdfast-replay'), ['--data', machine.file('data/node'), '--json'])).json;
