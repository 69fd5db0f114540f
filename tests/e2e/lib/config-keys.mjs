// SPDX-License-Identifier: Apache-2.0
// Finds the configuration keys in the C source, for the sections that have no schema in proto/provider.
// A key is identified as "FILE SECTION KEY", such as "node raft gather_ms" for a key in node.conf.
import { code, evaluate } from './constants.mjs';

/** For each source file: the configuration file that it reads, and the section for calls that specify none. */
const READERS = {
    'edge/base/batches_config.c': ['edge', 'batches'],
    'edge/base/billing_config.c': ['edge', 'billing'],
    'edge/base/config.c': ['edge', 'edge'],
    'edge/base/guard_config.c': ['edge', 'moderator'],
    'edge/base/origins.c': ['edge', 'edge'],
    'edge/base/otel_config.c': ['edge', 'otel'],
    'edge/base/people_config.c': ['edge', 'people'],
    'edge/base/web_config.c': ['edge', 'web'],
    'edge/courier/config.c': ['edge', 'courier'],
    'edge/oidc/sso_config.c': ['edge', 'sso'],
    'ledger/node/config.c': ['node', 'node'],
    'proto/base/outbound.c': ['edge', 'outbound'],
    'proto/base/proxy.c': ['edge', 'outbound'],
    'proto/client/former.c': ['node', 'node'],
};
/** These keys belong to a different section than the other keys of their source file. */
const OTHER_SECTION = { expression: 'pattern' };

// The ways in which the source reads a key.
const GETTER = /base_conf_(?:get|given|need|int|text|bool|path_of|address)\([^,]+,\s+(?:"(?<section>\w+)"|[^,]+),\s+"(?<key>\w+)"/g;
const WRAPPER = /\bread_(?:listen|secret|text)\((?:\w+,\s+)+"(?<key>\w+)"/g;
const PATH_ROW = /\{"(?<key>\w+)", &c->\w+\}(?=[^]*?base_conf_path_of\(\w+, "(?<section>\w+)")/g;
const SETTING_ROW = /\{"(?<key>\w+)", read_\w+, AT\(/g;
const CONSTANT = /const char key\[\] = "(?<key>\w+)"/gi;
const SECRET = /edge_secret_read\([^"]+"(?<key>\w+)"/g;
const NUMBER_ROW = /\{"(?<key>\w+)", &[^,}]+, (?<preset>[^,]+), (?<least>[^,]+), (?<most>[^}]+)\}/g;
const NUMBER_CALL = /read_\w+\(f, "(?<section>\w+)", "(?<key>\w+)", (?<least>[^,]+), (?<most>[^,]+), (?<preset>[^,]+),/g;

/** The matches of a pattern in all readers. `rest` is the source from the match onwards. */
function findAll(pattern) {
    return Object.entries(READERS).flatMap(([source, [file, usual]]) => {
        const text = code(source);
        return [...text.matchAll(pattern)].map(({ groups, index }) => {
            const section = groups.section ?? OTHER_SECTION[groups.key] ?? usual;
            return { ...groups, source, file, section, rest: text.slice(index) };
        });
    });
}

const idOf = ({ file, section, key }) => `${file} ${section} ${key}`;

/** Without these keys, a program adapts the value by itself, which it does not do for any number. */
const AUTOMATIC = ['gather_ms', 'cache_records', 'checkpoint_ms', 'default_max_output'];

/** Maps each numeric key to "DEFAULT (LEAST–MOST)". */
export function numericKeys() {
    const rows = findAll(NUMBER_ROW).map((row) => ({ ...row, section: /base_conf_ints\(conf, "(\w+)"/.exec(row.rest)?.[1] ?? row.section }));
    const [, least] = /"timeout_ms", (\w+)/.exec(code('edge/service/section.c'));
    const timeouts = findAll(/edge_section_read_server\((?:[^,]+,\s+){3}(?<preset>\w+),\s+(?<most>\w+)/g)
        .map((call) => ({ ...call, key: 'timeout_ms', least }));
    const calls = findAll(NUMBER_CALL).filter(({ key }) => key !== 'id'); // It is required, so it has no default.
    return new Map([...rows, ...timeouts, ...calls].map((one) => {
        const value = (name) => evaluate(one.source, one[name]);
        const usual = AUTOMATIC.includes(one.key) ? 'auto' : value('preset');
        return [idOf(one), `${usual} (${value('least')}–${value('most')})`];
    }));
}

/** The keys that the readers ask for by name. */
export function namedKeys() {
    const secrets = findAll(SECRET).map(idOf).flatMap((id) => [`${id}_file`, `${id}_env`]);
    const others = [GETTER, WRAPPER, PATH_ROW, SETTING_ROW, CONSTANT].flatMap(findAll).map(idOf);
    return [...new Set(others), ...secrets];
}
