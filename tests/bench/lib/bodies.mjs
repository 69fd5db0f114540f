// SPDX-License-Identifier: Apache-2.0
// The bodies of requests. Their text is Holdfast's own source code at a fixed commit, so it is the same in every run.
import { execFileSync } from 'node:child_process';
import { root } from '../../e2e/lib/place.mjs';
import { MODEL } from './web.mjs';

const COMMIT = 'de8a761';
const MESSAGE_BYTES = 2000; // as JSON
const TURNS = 21;

/** What a coding agent asks for. The mock must be told the same (setStage's asIf). */
export const STREAMED = { stream: true, stream_options: { include_usage: true } };

let lines;

/** So many messages of about MESSAGE_BYTES, of whole lines. */
function messages(count) {
    lines ??= execFileSync('git', ['grep', '-h', '--no-color', '--no-line-number', '', COMMIT, '--', 'ledger/*.c', 'proto/*.c'],
        { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 }).split(/(?<=\n)/);
    let at = 0;
    return Array.from({ length: count }, (_, i) => {
        let content = '';
        while (JSON.stringify(content).length < MESSAGE_BYTES - 70) { // the rest: role, tag and half a line
            content += lines[at++ % lines.length];
        }
        return { role: i % 2 ? 'assistant' : 'user', content };
    });
}

export const smallChat = (more) => ({ model: MODEL, max_tokens: 64, ...more, messages: [{ role: 'user', content: 'Say hello.' }] });

/** A chat of about so many bytes. */
export const largeChat = (bytes, more) => ({ model: MODEL, max_tokens: 1024, ...more, messages: messages(Math.round(bytes / MESSAGE_BYTES)) });

/**
 * The options of holdfast-bench for conversations that grow by a message in each turn, and have about so many bytes
 * in the mean. For 200 KB they grow from 90 to 110 messages. stage: from setStage.
 */
export function conversation(stage, bytes) {
    const body = largeChat(bytes + (TURNS - 1) / 2 * MESSAGE_BYTES, STREAMED);
    body.messages.slice(-TURNS).forEach((message) => Object.assign(message, { role: 'user' })); // as results of tools come
    return ['--stream', '--body', stage.file(`conversation-${bytes}`, body), '--turns', TURNS];
}
