// SPDX-License-Identifier: Apache-2.0
// Builds the quirks that several providers of Chat Completions share. The rows of providers.mjs give their sources.
import { chat } from './apis/chat.mjs';

/**
 * @typedef {import('./providers.mjs').Quirk} Quirk
 * @typedef {import('./apis/common.mjs').Rejection} Rejection
 */

/** Returns the deltas of an event, or the messages of a non-streaming response. */
const saidIn = (part) => (part.choices ?? []).map((choice) => choice.delta ?? choice.message);

/** Returns the tool calls of a response, or their pieces in an event. */
export const callsIn = (part) => saidIn(part).flatMap((said) => said.tool_calls ?? []);

/**
 * Rejects a chat that has any of these fields.
 * @param {string[]} names
 * @param {(found: string[]) => Rejection} rejectionOf
 * @returns {Quirk['rejects']}
 */
export function withFields(names, rejectionOf) {
    return ({ api, body }) => {
        const found = names.filter((name) => name in body);
        return api === chat && found.length > 0 && rejectionOf(found);
    };
}

/**
 * Rejects a chat that has such a message of the assistant.
 * @param {(message: any) => unknown} isWrong
 * @param {(position: number, message: any) => Rejection} rejectionOf
 * @returns {Quirk['rejects']}
 */
export function withTurn(isWrong, rejectionOf) {
    return ({ api, body }) => {
        const position = body.messages?.findIndex((message) => message.role === 'assistant' && isWrong(message));
        return api === chat && position >= 0 && rejectionOf(position, body.messages[position]);
    };
}

/**
 * The model shows its reasoning in this field.
 * @returns {Quirk['alters']}
 */
export function reasonsIn(field) {
    return (part) => {
        for (const said of saidIn(part).filter(({ role }) => role)) {
            said[field] = 'The log may tell.';
        }
    };
}

/**
 * The usage comes with the finish reason, even if the request does not ask for it.
 * @type {Quirk['restreams']}
 */
export function usageWithFinish(stream, { choices, usage }) {
    if (!choices) {
        return stream;
    }
    return stream.filter((part) => !part.usage).map((part) => {
        if (part.choices?.[0].finish_reason) {
            return { ...part, usage };
        }
        return part;
    });
}
