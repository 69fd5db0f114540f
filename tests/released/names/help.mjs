// SPDX-License-Identifier: Apache-2.0
// Commands, flags and environment variables, from the --help of each program and command.
import { run } from '../../e2e/lib/process.mjs';

const PROGRAMS = ['holdfastctl', 'holdfast-ledger', 'holdfast-edge', 'holdfast-replay', 'holdfast-hold', 'holdfast-run', 'holdfast-bench', 'holdfast-mock'];

const all = (text, pattern) => [...text.matchAll(pattern)].map(([, first]) => first);

/** The words that may follow `words`. b675346 has no heading "commands:", and names some only as usage. */
function commandsIn(help, words) {
    const listed = /^commands:\n((?: .*\n)+)/m.exec(help)?.[1] ?? (/^usage: .* (COMMAND|ACTION) /.test(help) ? help : '');
    const used = all(help.split('\n\n')[0], new RegExp(`^(?:usage:)? +${words.join(' ')} ([a-z][a-z|-]*)(?= |$)`, 'gm'));
    return new Set([...all(listed, /^ {2}([a-z][a-z-]*) {2}/gm), ...used.flatMap((one) => one.split('|'))]);
}

/** b675346's holdfast-bench has one text, with a paragraph for each command. Returns those of one. */
function paragraphsOf(help, command) {
    const heads = new RegExp(`^(usage:|all$|${command} ${command === 'streams' ? '|http ' : ''})`, 'm');
    return help.split('\n\n').filter((paragraph) => heads.test(paragraph)).join('\n\n');
}

/** A flag counts where the help defines it, not where a sentence mentions it. */
function addFlags(names, words, help) {
    const place = `flags ${words.join(' ')}`;
    const usage = all(help.split('\n\n')[0], new RegExp(`^(?:usage:)? +${words.join(' ')} ([^a-z].*(?:\\n +\\[.*)?)`, 'gm'));
    const shared = words.length > 1 && /^ +holdfast.* \[--json\]$/m.test(help); // one text for several commands
    for (const definition of [...usage, ...shared ? [] : all(help, /^ {2}(-.*?)(?: {2}|$)/gm)]) {
        for (const [, flag, value] of definition.replace(/[[\]]/g, ' ').matchAll(/(?:^| )(--?[a-z][a-z0-9-]*)(?: ([A-Z0-9']\S*|\S+\|\S+))?/g)) {
            names.add(place, flag, value ? 'value' : 'switch');
            if (/^[a-z0-9_]+(\|[a-z0-9_]+)+$/.test(value)) {
                value.split('|').forEach((choice) => names.add(place, `${flag} ${choice}`));
            }
        }
    }
    for (const [, flag] of help.matchAll(/\balso (--[a-z-]+)\)?$/gm)) {
        names.add(place, flag, 'value');
    }
}

async function addCommand(names, cluster, words, inherited) {
    const first = await run(cluster.program(words[0]), [...words.slice(1), '--help'], { check: false });
    const isOverview = first.stdout.includes(`'${words[0]} help all'`);
    const { status, stdout } = isOverview ? await run(cluster.program(words[0]), ['help', 'all']) : first;
    if (status !== 0) {
        return;
    }
    names.add('commands', words.join(' '));
    all(stdout, /\$(HOLDFAST_\w+)/g).forEach((variable) => names.add(`environment ${words[0]}`, variable));
    const commands = commandsIn(stdout, words);
    const runsItself = stdout.startsWith(`usage: ${words.join(' ')} [options]`);
    if (commands.size === 0 || words.length === 1 || runsItself) {
        addFlags(names, words, /^all$/m.test(stdout) ? paragraphsOf(stdout, words[1] ?? 'all') : `${stdout}\n${inherited}`);
    }
    const common = inherited + (/^(?:Common options|options of every command):\n(?: .*\n)+/m.exec(stdout)?.[0] ?? '');
    await Promise.all([...commands].map((command) => addCommand(names, cluster, [...words, command], common)));
}

export async function gatherHelp(names, cluster) {
    for (const program of PROGRAMS) {
        await addCommand(names, cluster, [program], '');
    }
}
