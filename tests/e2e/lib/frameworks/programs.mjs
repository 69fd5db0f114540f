// SPDX-License-Identifier: Apache-2.0
// The programs that users write with a framework, one in each row.
import { STEPS, prose } from './model.mjs';

/**
 * @typedef {object} Program
 * @property {string} name
 * @property {number} calls The calls that it makes if none fails.
 * @property {number} breaks The call that the provider breaks in one of the runs.
 * @property {number} tokens The length of each answer.
 * @property {Partial<import('./frameworks.mjs').Options>} [options]
 * @property {(cell: import('./check.mjs').Cell) => boolean} [fits] Limits the cells that have this program.
 * @property {(converse: () => import('./frameworks.mjs').Ask, name: string) => Promise<string[]>} run Returns
 *     the answers. The first question of each conversation must contain `name`.
 */

const PARALLEL_CALLS = 20;
const LONG_CHAT_TURNS = 24;

/** Neither the edge nor the mock looks inside a PDF. */
const PDF = Buffer.from(`%PDF-1.4\n% ${prose(8000)}\n%%EOF\n`).toString('base64');

/** Returns a program's `run` that asks so many questions in one conversation, the first with this PDF. */
function chatOf(turns, pdf) {
    return async (converse, name) => {
        const ask = converse();
        const answers = [await ask(`This is ${name}. What does the harbour log say?`, pdf)];
        while (answers.length < turns) {
            answers.push(await ask(`What happened on day ${answers.length}?`));
        }
        return answers;
    };
}

/** Like Promise.all, but a failure waits for the other calls, so that the bill is complete. */
async function fanOut(converse, name) {
    const answers = Array.from({ length: PARALLEL_CALLS }, (_, day) => converse()(`This is ${name}. Describe day ${day} at the harbour.`));
    await Promise.allSettled(answers);
    return Promise.all(answers);
}

const isAtResponses = ({ framework, provider }) => framework.usesResponses && provider.name === 'openai';

/** @type {Program[]} */
export const PROGRAMS = [
    { name: 'tool-loop', calls: STEPS, breaks: 8, tokens: 500, options: { hasTool: true }, run: chatOf(1) },
    { name: 'parallel', calls: PARALLEL_CALLS, breaks: 10, tokens: 500, run: fanOut },
    { name: 'pdf-chat', calls: 3, breaks: 2, tokens: 500, run: chatOf(3, PDF) },
    { name: 'chained-chat', calls: LONG_CHAT_TURNS, breaks: 21, tokens: 100, options: { isChained: true }, fits: isAtResponses, run: chatOf(LONG_CHAT_TURNS) },
    // The model never uses the search. Only a stream shows that before it breaks, so any other call pays for the searches.
    {
        name: 'search-chat', calls: 3, breaks: 2, tokens: 500, options: { isChained: true, offersSearch: true },
        fits: (cell) => isAtResponses(cell) && cell.streams, run: chatOf(3),
    },
];
