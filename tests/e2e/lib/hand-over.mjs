// SPDX-License-Identifier: Apache-2.0
// What the tests of hand-overs need: a provider whose streams end on request, and a stand-in for systemd.
import { once } from 'node:events';
import { chmodSync, copyFileSync, renameSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { Program } from './process.mjs';
import { isAlive } from './set-up.mjs';
import { until } from './wait.mjs';

const USAGE = { prompt_tokens: 1, completion_tokens: 1, total_tokens: 2 };
const event = (fields) => `data: ${JSON.stringify({ id: 'c', object: 'chat.completion.chunk', model: 'flat', ...fields })}\n\n`;
const WORD = event({ choices: [{ index: 0, delta: { content: 'a' } }] });
const END = `${event({ choices: [{ index: 0, delta: {}, finish_reason: 'stop' }] })}${event({ choices: [], usage: USAGE })}data: [DONE]\n\n`;

/** Bills each call. A stream sends one word, and then waits for speak() or finish(). */
export class GatedProvider {
    billed = 0;
    /** @type {Set<import('node:http').ServerResponse>} */
    #streams = new Set();

    /** @returns {Promise<string>} its base URL */
    async listen(t) {
        const server = createServer({ keepAliveTimeout: 0 }, async (req, res) => this.#answer(await json(req).catch(() => null), res));
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        return `http://127.0.0.1:${server.address().port}/v1`;
    }

    #answer(body, res) {
        if (body?.input) {
            this.billed++;
            const usage = { input_tokens: 1, output_tokens: 1, total_tokens: 2 };
            const response = { id: `resp_${this.billed}`, object: 'response', status: 'completed', model: body.model, output: [], usage };
            res.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(response));
            return;
        }
        if (!body?.messages) {
            res.writeHead(404).end();
            return;
        }
        this.billed++;
        if (body.stream) {
            this.#streams.add(res);
            res.on('close', () => this.#streams.delete(res));
            res.writeHead(200, { 'content-type': 'text/event-stream' }).write(WORD);
            return;
        }
        const choices = [{ index: 0, message: { role: 'assistant', content: 'a' }, finish_reason: 'stop' }];
        res.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ model: 'flat', choices, usage: USAGE }));
    }

    speak() {
        this.#streams.forEach((res) => res.write(WORD));
    }

    finish() {
        this.#streams.forEach((res) => res.end(END));
        this.#streams.clear();
    }
}

/** Installs a copy of a program, as a package does: the contents may be the same, but the file is new. */
export function install(from, to) {
    copyFileSync(from, `${to}.new`);
    chmodSync(`${to}.new`, 0o755);
    renameSync(`${to}.new`, to);
}

/** @param {number} pid */
export const ended = (pid) => until(`process ${pid} to end`, () => !isAlive(pid));

/** Step 1 of a reload (proto/base/hand_over.h). `output` also gets the lines of the new edge. */
export class Reload {
    /** @param {{command: string, conf: string, pid: number, env: object}} what */
    constructor({ command, conf, pid, env }) {
        this.output = new Program(command, ['--config', conf, '--check'], { env: { ...env, HOLDFAST_RELOAD: String(pid) } });
        /** @type {Promise<number>} */
        this.status = once(this.output.child, 'exit').then(([code]) => code);
    }

    /** The first line with this event, parsed, or undefined. */
    find(name) {
        const line = this.output.lines.find((one) => one.includes(`"event":"${name}"`));
        return line && JSON.parse(line);
    }

    logged(name) {
        return until(`the event ${name}`, () => this.find(name));
    }

    says(pattern) {
        return until(`a line with ${pattern}`, () => this.output.lines.some((line) => pattern.test(line)));
    }
}
