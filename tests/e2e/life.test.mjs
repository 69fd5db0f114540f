// SPDX-License-Identifier: Apache-2.0
// F93, F94, F99: an operator's life. Ordinary events follow each other, with only the manual's commands.
// After each one, calls are served, a key can be revoked, the charges equal the bill, and an audit begins at entry 1.
// While `status` lists no fault, a cluster of three also loses a machine, and no charge.
// lib/life has the events and these checks. tests/README.md says how to run other lives.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { LAST_RELEASE } from '../released/releases.mjs';
import { check } from './lib/life/checks.mjs';
import { EVENTS, canHappen, drawEvent } from './lib/life/events.mjs';
import { Life } from './lib/life/life.mjs';
import { todaysPrograms } from './lib/life/time.mjs';
import { root } from './lib/place.mjs';
import { lastReleasePrograms } from './lib/released.mjs';

const FIXED_LIVES = [
    '1:grow,backup,upgrade,replace,boot-old,boot-copy,move,cut-edge,restore,months,lose-config',
    '2:retention,grow,rotate,survivor,boot-old,grow,stop-edges,shrink,flip',
];
const DRAWN_EVENTS = 10;
const LIVES_AT_ONCE = 2;

/** Reads a seed or a range of seeds. After a colon comes the number of events to draw, or a list of their names. */
function plansOf(text) {
    const [, first, last = first, length = DRAWN_EVENTS, names] = /^(\d+)(?:-(\d+))?(?::(\d+)|:([a-z,-]+))?$/.exec(text) ?? [];
    assert.ok(first && Number(first) <= Number(last), `HOLDFAST_LIVES: expected a value such as 7, 1-20:15 or 2:grow,move, not "${text}"`);
    const events = names?.split(',') ?? Array(Number(length)).fill(null);
    for (const name of events.filter(Boolean)) {
        assert.ok(name in EVENTS, `HOLDFAST_LIVES: "${name}" is none of ${Object.keys(EVENTS).join(', ')}`);
    }
    return Array.from({ length: last - first + 1 }, (_, i) => ({ seed: Number(first) + i, events }));
}

/** A life with an odd seed begins on the last release, if the git history has it. */
function firstPrograms(seed) {
    const release = LAST_RELEASE.commit;
    if (seed % 2 === 1 && spawnSync('git', ['-C', root, 'cat-file', '-e', `${release}^{commit}`]).status === 0) {
        return lastReleasePrograms();
    }
    return todaysPrograms();
}

async function live(t, { seed, events }, bin) {
    const life = new Life();
    try {
        await life.begin(t, seed, bin);
        await check(life);
        for (const [i, given] of events.entries()) {
            const name = given ?? drawEvent(life), start = performance.now();
            life.story.push(`${i + 1}. ${name}`);
            if (name === 'upgrade' && bin === todaysPrograms()) {
                life.tell('left out without the git history');
                continue;
            }
            assert.ok(canHappen(life, name), 'this event cannot happen now');
            await EVENTS[name].happen(life);
            await check(life);
            life.tell(`${Math.round((performance.now() - start) / 1000)} s`);
        }
    } catch (error) {
        const logs = life.machines.map((machine) => machine.keeper.story(6));
        throw new Error([`the life with the seed ${seed} has failed:`, ...life.story, error.message, ...logs].join('\n'), { cause: error });
    }
    life.story.forEach((line) => t.diagnostic(line));
    assert.ok(process.env.HOLDFAST_LIVES || life.lossesSurvived > 0, 'status has always listed a fault, so no loss was tried');
}

describe('F93_F94_an_operators_life', { concurrency: LIVES_AT_ONCE }, () => {
    for (const plan of (process.env.HOLDFAST_LIVES?.split(' ') ?? FIXED_LIVES).flatMap(plansOf)) {
        const bin = firstPrograms(plan.seed);
        test(`seed ${plan.seed}`, (t) => live(t, plan, bin));
    }
});
