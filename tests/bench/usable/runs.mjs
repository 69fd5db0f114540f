// SPDX-License-Identifier: Apache-2.0
// The runs of the benchmark, with the shares that they must reach.
import { PDF, SCREENSHOT, converse, shapes } from './conversations.mjs';

/** The least percent of a budget, by agent and dollars. */
export const TARGETS = { claude_code: { 5: 85, 20: 95 }, codex: { 5: 78, 20: 93 }, gemini_cli: { 5: 80, 20: 93 }, subagents: { 5: 80 } };
/** The same for one endless task with $5. Claude Code and Codex must leave the price of a full cache miss. */
export const ENDLESS_TARGETS = { claude_code: 79, codex: 76, gemini_cli: 90 };
export const MANY_EDGES = 20;
export const SCALED = { edges: 3, workers: 2 };
export const SCALED_POINTS = 5;
export const FILE_TURNS = 60;

/** With `count_input = all`, a run may leave this many dollars. */
export const mostLeft = ({ needed, piece }) => 1.15 * needed + piece;

export const alone = (site, agent, options) => site.spend(options, (client) => converse(client, shapes[agent], {}));

/** The answers take time, so that the calls' holds overlap. */
export const subagents = (site, options) => site.spend({ answerMs: 50, ...options }, (client) => Promise.all(
    ['a', 'b', 'c', 'd', 'e'].map((name) => converse(client, shapes.claude_code, { name, stops: client.refused }))));

export const withFiles = (site, options) => site.spend(options,
    (client) => converse(client, shapes.claude_code, { results: { 2: PDF, 50: SCREENSHOT }, stops: (n) => n === FILE_TURNS }));
