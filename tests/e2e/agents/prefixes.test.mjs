// SPDX-License-Identifier: Apache-2.0
// What a provider has billed lowers the next hold of each real agent. If an agent's new version
// fails here, the message names the field that edge/dialect/turn.c or prefix.c must learn.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import test from 'node:test';
import { program } from '../lib/place.mjs';
import { run } from '../lib/process.mjs';
import { Site, agents, skip } from './errand.mjs';
import { USAGE } from '../lib/scripted-apis.mjs';

/** The reserve commands in the log of a machine's node. */
async function reservesOf(machine) {
    const [, data] = /^data = (.*)$/m.exec(readFileSync(machine.file('node.conf'), 'utf8'));
    const { stdout } = await run(program('holdfast-replay'), ['--data', resolve(machine.dir, data), '--json', '--log']);
    return stdout.trim().split('\n').map((line) => JSON.parse(line).command).filter((command) => command?.command === 'reserve');
}

for (const [name, agent] of Object.entries(agents)) {
    test(`F84_the_billed_prefix_of_${name}_counts_once`, { skip }, async (t) => {
        const site = await Site.start(t, agent);
        await site.work();
        await site.keeper.end();
        assert.deepEqual(site.keeper.lines.filter((line) => /prefix_off|input_above_bound/.test(line)), []);

        // The last turn has about 40 KB or more, of which only one tool call and its result are new.
        const { body } = (await reservesOf(site.machine)).at(-1);
        const billed = USAGE.input + USAGE.cached;
        assert.ok(body.cached_tokens >= billed && body.cached_tokens < billed + 2000, JSON.stringify(body));
    });
}
