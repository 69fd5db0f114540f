// SPDX-License-Identifier: Apache-2.0
// F83: what Claude Code, Codex and Gemini CLI can do at the provider, they can do through an edge
// (../lib/differential.mjs). Each agent first reads a file, so it meets the scenario in the middle of
// its task. `tests/run --only agents` runs this in a network that has only loopback.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { blockOf } from '../lib/clients.mjs';
import { Comparison } from '../lib/differential.mjs';
import { temporary } from '../lib/place.mjs';
import { run } from '../lib/process.mjs';
import { ANSWER, FOREIGN_REASONING, SCENARIOS, WITH_LITTLE_MONEY } from '../lib/scenarios.mjs';
import { GEMINI_SETTINGS, folders, skip } from './errand.mjs';

const NOTE = 'The note says hello.\n'.repeat(1000); // long enough to be worth a compaction

// By the names of their pages in docs/clients. start and compacting follow the page's lines.
// signs: the agent's API has signed reasoning that another provider refuses.
const agents = {
    'claude-code': {
        start: '\nclaude -p "$PROMPT"',
        compacting: '\nclaude -p "$PROMPT"\nclaude -c -p /compact\nclaude -c -p "Go on."',
        reads: (file) => ({ name: 'Read', input: { file_path: file } }),
        signs: true,
    },
    codex: {
        // Only with its built-in provider does Codex use all of OpenAI's API, such as compaction.
        lines: 'codex login --with-api-key <<< "$KEY"\ncodex -c openai_base_url="$EDGE/v1"',
        start: ' exec --skip-git-repo-check "$PROMPT"',
        compacting: ' -c model_auto_compact_token_limit=5000 exec --skip-git-repo-check "$PROMPT"',
        reads: (file) => ({
            name: 'exec',
            input: file.endsWith('.png') ? `image(await tools.view_image({ path: "${file}" }))` : `text(await tools.exec_command({ cmd: "cat ${file}" }))`,
        }),
        signs: true,
        fails: /429|failover/,
    },
    gemini: {
        start: '\ngemini --skip-trust --model gemini-2.5-pro -p "$PROMPT"',
        compacting: '\ngemini --skip-trust --model gemini-2.5-pro -p "$PROMPT"\ngemini --skip-trust --model gemini-2.5-pro --resume latest -p "Go on."',
        reads: (file) => ({ name: 'read_file', input: { file_path: file } }),
        fails: /drop_in_mid_stream/,
    },
};

const fileOf = ({ image }) => (image ? 'screen.png' : 'note');

function clientOf(t, name) {
    const { lines = blockOf(name), start, compacting, reads, fails } = agents[name];
    return {
        fails,
        opening: (scenario) => ({ signature: scenario.signature, call: { id: 'call_the_file', ...reads(fileOf(scenario)) } }),
        async ask({ url, key }, prompt, scenario) {
            const home = temporary(t);
            mkdirSync(join(home, '.gemini'));
            writeFileSync(join(home, '.gemini/settings.json'),
                JSON.stringify({ ...GEMINI_SETTINGS, ...scenario.compacts && { model: { compressionThreshold: 0.004 } } }));
            writeFileSync(join(home, fileOf(scenario)), scenario.image ?? NOTE);
            const { status, stdout, stderr } = await run('env', [
                '-i', `PATH=${folders.join(':')}:${process.env.PATH}`, `HOME=${home}`, `CLAUDE_CODE_TMPDIR=${home}`, `EDGE=${url}`, `KEY=${key}`, `PROMPT=${prompt}`,
                'bash', '-ec', `exec </dev/null\n${lines}${scenario.compacts ? compacting : start}`,
            ], { cwd: home, check: false, deadlineMs: 150_000 });
            assert.equal(status, 0, stdout + stderr);
            return stdout.trimEnd().slice(-ANSWER.length); // The text of a broken try may come first.
        },
    };
}

// The scenarios with little money are about holds that grow.
const atGateway = !skip && await Comparison.start({ after });
const atVendor = !skip && await Comparison.start({ after }, { stops: true });
for (const [name, { signs }] of Object.entries(agents)) {
    for (const scenario of [...SCENARIOS, ...WITH_LITTLE_MONEY]) {
        const comparison = scenario.budget ? atVendor : atGateway;
        test(`F83_${name}_and_${scenario.name}`, { skip }, (t) => comparison.compare(scenario, { [name]: clientOf(t, name) }));
    }
    if (signs) {
        test(`F83_${name}_and_${FOREIGN_REASONING.name}`, { skip }, async (t) => {
            await (await Comparison.start(t, { failover: true })).compare(FOREIGN_REASONING, { [name]: clientOf(t, name) });
        });
    }
}
