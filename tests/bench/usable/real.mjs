// SPDX-License-Identifier: Apache-2.0
// A real agent reads one file after the other, until its first call is refused.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { agents, runAgent, skip } from '../../e2e/agents/errand.mjs';
import { blockOf } from '../../e2e/lib/clients.mjs';
import { temporary } from '../../e2e/lib/place.mjs';
import { DONE, TASK, resultOf } from './conversations.mjs';

const PARTS = 1000;
const DEADLINE_MS = 30 * 60_000;
const LINES = {
    claude_code: (stands) => `${stands.claude_code.join('\n')} -p "${TASK}"`,
    codex: (stands) => `${stands.codex.join('\n')} exec --skip-git-repo-check "${TASK}"`,
    gemini_cli: (stands) => `EDGE=${stands.url} KEY=${stands.api_key}\n${blockOf('gemini')}\ngemini --skip-trust -p "${TASK}"`,
};

/** Gemini CLI asks a model from time to time whether it is in a loop. */
const noLoop = ({ text }) => text.includes('unproductive_state_confidence')
    && { text: '{"unproductive_state_analysis": "It reads on.", "unproductive_state_confidence": 0}' };

export function homeWithParts(t) {
    const home = temporary(t);
    for (let n = 0; n < PARTS; n++) {
        writeFileSync(join(home, `part-${n}`), resultOf(n).replaceAll('. ', '.\n'));
    }
    return home;
}

export function realAgent(site, agent, options) {
    if (skip) {
        throw new Error('the real agents need a network with only loopback: use tests/isolate');
    }
    const { stands } = site.machine;
    const home = homeWithParts(site.t);
    return site.spend({ ...options, aside: (request) => noLoop(request) || agents[agent].aside(request) }, async ({ url, key, refused }) => {
        const lines = LINES[agent](stands).replaceAll(stands.url, url).replaceAll(stands.api_key, key);
        for (let task = 1; !refused(); task++) {
            const { stdout } = await runAgent(home, lines.replace(TASK, `${TASK} This is task ${task}.`), DEADLINE_MS);
            if (!refused() && !stdout.includes(DONE)) {
                throw new Error(`${agent} has failed: ${stdout.slice(-2000)}`);
            }
        }
    });
}
