// SPDX-License-Identifier: Apache-2.0
// Finds the warnings and errors that the C source logs, for the reference pages.
import { code } from './constants.mjs';

// The name follows its level. Both may be the first branch of a condition, and the level may have a second branch.
const EVENT = /BASE_LOG_(?<level>WARN|ERROR)(?: : \w+)?,\s+(?:[\w>-]+\s+\? )?"(?<name>[^"]+)"/g;

/** These functions and tables take a name, and log it at a fixed level. */
const INDIRECT = [
    ['warn', /poller_job_log\(\s*j, true, "(\w+)"/g],
    ['warn', /(?:log_hold|complain)\(x, "(\w+)"/g],
    ['warn', /\[EDGE_\w+\] = \{"\w+", "(\w+_keeps?_\w+)"\}/g],
    ['error', /\.trouble_event = "(\w+)"/g],
];

/** Returns { name, level } for each place in the file that logs a warning or an error under a literal name. */
export function eventsOf(file) {
    const text = code(file).replaceAll(/"\n\s*"/g, ''); // C joins adjacent strings.
    return [
        ...[...text.matchAll(EVENT)].map(({ groups }) => ({ name: groups.name, level: groups.level.toLowerCase() })),
        ...INDIRECT.flatMap(([level, pattern]) => [...text.matchAll(pattern)].map(([, name]) => ({ name, level }))),
    ];
}
