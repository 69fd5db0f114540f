// SPDX-License-Identifier: Apache-2.0
// Configuration keys. Each candidate is written into a good file with the value "?". A program knows
// the key unless it answers "unknown key".
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../e2e/lib/process.mjs';

const check = (cluster, program, name) => [cluster.program(program), ['--config', join(cluster.dir, name), '--check']];
const bare = (...sections) => Object.fromEntries(sections.map((section) => [section, '']));

/** For each file: who reads it, and its sections with the least that they need beyond what init wrote. */
export function firstSections(cluster) {
    const ledger = check(cluster, 'holdfast-ledger', 'node-1.conf');
    return {
        'cluster.conf': { reader: ledger, sections: bare('cluster', 'node 1') },
        'node-1.conf': { reader: ledger, sections: bare('node', 'tls', 'raft', 'limits', 'log', 'report', 'backup') },
        'ctl.conf': {
            reader: [cluster.program('holdfastctl'), ['whoami', '--config', cluster.dir]],
            sections: bare('ledger', 'operator', 'web'),
        },
        'edge-1.conf': {
            reader: check(cluster, 'holdfast-edge', 'edge-1.conf'),
            sections: {
                ...bare('edge', 'tls', 'ledger', 'web', 'courier', 'provider mock', 'route *'),
                'target other mock': 'priority = 2\n',
                'alias best': 'models = small\n',
                'pattern staff': 'expression = EMP-[0-9]+\n',
                'moderator judge': `base_url = ${cluster.providerUrl}\n`,
            },
        },
    };
}

/** The same for the sections that service.mjs writes, and for keys that only some kinds have. */
export const serviceSections = (cluster) => ({
    'edge-1.conf': {
        reader: check(cluster, 'holdfast-edge', 'edge-1.conf'),
        sections: {
            ...bare('people', 'sso corp', 'billing', 'batches', 'otel'),
            'moderator judge': `base_url = ${cluster.providerUrl}\nkind = chat\nmodel = small\n`,
            'moderator analyzer': `base_url = ${cluster.providerUrl}\nkind = presidio\n`,
            'provider cloud': `base_url = ${cluster.providerUrl}\nkind = azure\ntoken_url = http://127.0.0.1:9/token
entra_tenant = t\nentra_client_id = c\nentra_client_secret_file = stripe.key\n`,
        },
    },
});

export const outboundSection = (cluster) => ({
    'edge-1.conf': { reader: check(cluster, 'holdfast-edge', 'edge-1.conf'), sections: bare('outbound') },
});

/** The keys that the section has in the text. */
function keysIn(text, section) {
    const bodies = text.split(/^\[/m).filter((part) => part.startsWith(`${section}]`));
    return [...bodies.join('\n').matchAll(/^(\w+) *=/gm)].map(([, key]) => key);
}

/** candidates(place): the keys to try. The cluster must run. */
export async function gatherConfig(names, cluster, files, candidates) {
    for (const [file, { reader, sections }] of Object.entries(files)) {
        const path = join(cluster.dir, file);
        const original = readFileSync(path, 'utf8');
        const read = (text) => {
            writeFileSync(path, text);
            return run(...reader, { env: cluster.env, check: false });
        };
        for (const [section, needed] of Object.entries(sections)) {
            const place = `configuration ${file} ${section.split(' ')[0]}`;
            const good = `${original}\n[${section}]\n${needed}`;
            if ((await read(needed ? good : original)).status !== 0) {
                continue;
            }
            const written = keysIn(good, section);
            for (const key of new Set([...written, ...candidates(place)])) {
                if (written.includes(key) || !(await read(`${good}${key} = ?\n`)).stderr.includes(`unknown key '${key}'`)) {
                    names.add(place, key);
                }
            }
        }
        writeFileSync(path, original);
    }
}
