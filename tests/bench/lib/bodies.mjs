// SPDX-License-Identifier: Apache-2.0
// The bodies of requests. Their text is Holdfast's own source code and manual at a fixed commit, so it is the same in
// every run.
import { execFileSync } from 'node:child_process';
import { root } from '../../e2e/lib/place.mjs';
import { MODEL } from './web.mjs';

const COMMIT = 'de8a761';
const MESSAGE_BYTES = 2000; // as JSON
const TURNS = 11;
const TAG = '@'.repeat(12); // holdfast-bench --turns writes new letters there

/** What a coding agent asks for. The mock must be told the same (setStage's asIf). */
export const STREAMED = { stream: true, stream_options: { include_usage: true } };

const bytesOf = (value) => Buffer.byteLength(JSON.stringify(value));

/** Returns a function that gives the next whole lines of these files, about so many bytes of them as JSON. */
function reader(...paths) {
    const lines = execFileSync('git', ['grep', '-h', '--no-color', '--no-line-number', '', COMMIT, '--', ...paths],
        { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 }).split(/(?<=\n)/);
    let at = 0;
    return (bytes, shape = (line) => line) => {
        let text = '';
        for (let n = 1, sum = 0; sum < bytes; n++) {
            const line = shape(lines[at++ % lines.length], n);
            text += line;
            sum += bytesOf(line) - 2;
        }
        return text;
    };
}

const sourceCode = () => reader('ledger/*.c', 'proto/*.c');

export const smallChat = (more) => ({ model: MODEL, max_tokens: 64, ...more, messages: [{ role: 'user', content: 'Say hello.' }] });

/** A chat of about so many bytes. */
export function largeChat(bytes, more) {
    const code = sourceCode();
    const messages = Array.from({ length: Math.round(bytes / MESSAGE_BYTES) },
        (_, i) => ({ role: i % 2 ? 'assistant' : 'user', content: code(MESSAGE_BYTES - 70) })); // the rest: role and half a line
    return { model: MODEL, max_tokens: 1024, ...more, messages };
}

// ---- a coding agent's session ----

const TOOLS = ['read', 'edit', 'bash', 'grep', 'write', 'glob', 'task', 'todo_write', 'web_fetch', 'web_search', 'ask_user', 'notebook_edit'];
const REMARKS = [
    'I’ll read the file first — the test expects “held” to stay ≥ 0.',
    'Die Prüfung schlägt fehl, weil die Größe überläuft. Ich ändere das.',
    'テストが失敗しました。原因を確認してから修正します。',
    'Проверю историю этого файла.',
    'Now I\'ll look for the other callers of this function.',
];

function toolDefinition(name, prose) {
    const parameter = (type) => ({ type, description: prose(60) });
    const properties = { path: parameter('string'), text: parameter('string'), limit: parameter('integer'),
        mode: { ...parameter('string'), enum: ['content', 'files', 'count'] } };
    return { name, description: prose(800), schema: { type: 'object', properties, required: ['path'], additionalProperties: false } };
}

const repeat = (count, line) => Array.from({ length: count }, (_, i) => line(i)).join('');
const testOutput = (step) => repeat(24, (i) => `\x1b[32m✔\x1b[39m case_${step}_${i} \x1b[90m(${i * 7 % 90}.4ms)\x1b[39m\n`) + 'ℹ all passed 🎉\n';

/** It has the values that a guardrail redacts: email addresses, and a made-up key in the shape of AWS's. */
const history = (step, prose) => repeat(3, (i) => `Author: Zoë Müller <zoe.mueller${step + i}@mail.example.org>\n\n    ${prose(200)}\n`)
    + `+AWS_ACCESS_KEY_ID=${['AKIA', 'Q3ZRW7KD', 'M2XV5TJB'].join('')}\n`;

/** One step: what the model says, the tool that it calls, and the tool's result. */
function stepOf(step, code, prose) {
    const path = `/srv/shop/project/src/part_${step}.c`;
    const read = () => ['read', { path }, code(4000, (line, n) => `${String(n).padStart(6)}\t${line}`)];
    const edit = () => ['edit', { path, old_text: code(400), new_text: code(600) }, `The file ${path} has been updated.`];
    const grep = () => ['grep', { path: 'src', text: '\\bhold_\\w+\\(' }, code(1500, (line, n) => `src/part_${n}.c:${n * 7}:${line}`)];
    const test = () => ['bash', { text: 'make test 2>&1 | tail -n 25' }, testOutput(step)];
    const log = () => ['bash', { text: `git log -p -3 -- "${path}"` }, history(step, prose)];
    const [name, input, result] = [read, grep, read, edit, test, read, edit, log, read, edit][step % 10]();
    return { id: `call_${String(step).padStart(24, 'x')}`, says: REMARKS[step % REMARKS.length], name, input, result: `${TAG} ${result}` };
}

/** How each API writes a session. Only a tool's result has a tag, so a turn adds a call together with its result. */
const APIS = {
    chat: {
        head: (system, tools, task) => ({
            ...STREAMED,
            tools: tools.map(({ name, description, schema }) => ({ type: 'function', function: { name, description, parameters: schema } })),
            messages: [{ role: 'system', content: [{ type: 'text', text: system }] }, { role: 'user', content: task }],
        }),
        step: ({ id, says, name, input, result }) => [
            { role: 'assistant', content: [{ type: 'text', text: says }],
                tool_calls: [{ id, type: 'function', function: { name, arguments: JSON.stringify(input) } }] },
            { role: 'tool', tool_call_id: id, content: result.slice(TAG.length + 1) }, // a string gets its tag anyway
        ],
    },
    messages: {
        head: (system, tools, task) => ({
            stream: true,
            system: [{ type: 'text', text: system, cache_control: { type: 'ephemeral' } }],
            tools: tools.map(({ name, description, schema }) => ({ name, description, input_schema: schema })),
            messages: [{ role: 'user', content: task }],
        }),
        step: ({ id, says, name, input, result }) => [
            { role: 'assistant', content: [{ type: 'text', text: says }, { type: 'tool_use', id, name, input }] },
            { role: 'user', content: [{ type: 'tool_result', tool_use_id: id, content: result }] },
        ],
    },
};

/** An agent's request. It has about so many bytes, and TURNS / 2 steps more. api: chat or messages. */
export function agentTurn(bytes, { api = 'chat', model = MODEL } = {}) {
    const [code, prose] = [sourceCode(), reader('docs/api.md', 'docs/architecture.md')];
    const { head, step } = APIS[api];
    const body = { model, max_tokens: 1024,
        ...head(prose(bytes / 20), TOOLS.map((name) => toolDefinition(name, prose)), 'Find out why the test fails, and fix it.') };
    for (let n = 0, sum = bytesOf(body), more = (TURNS - 1) / 2; more > 0 || n < TURNS; n++) {
        const messages = step(stepOf(n, code, prose));
        more -= sum >= bytes ? 1 : 0;
        sum += bytesOf(messages);
        body.messages.push(...messages);
    }
    return body;
}

/**
 * The options of holdfast-bench for an agent's sessions. They grow by a step in each turn, and have about so many bytes
 * in the mean. stage: from setStage. options: as for agentTurn.
 */
export function conversation(stage, bytes, options) {
    return ['--stream', '--body', stage.file(`${options?.api ?? 'chat'}-${options?.model ?? 'usual'}-${bytes}`, agentTurn(bytes, options)), '--turns', TURNS];
}
