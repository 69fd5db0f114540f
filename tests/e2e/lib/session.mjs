// SPDX-License-Identifier: Apache-2.0
// A session with the shape and the sizes that Claude Code 2.1 has sent to the mock: seven turns of 86
// to 112 KB. The texts are filler. agents/agents.test.mjs runs the same trial with the real program.
const TOOL_BYTES = [10469, 12691, 1702, 1963, 2927, 2510, 4668, 1803, 1426, 5729, 204, 1022];
const TASK_BYTES = [789, 168, 443, 1880, 6552, 86, 64, 583, 11];
const RESULT = Array.from({ length: 722 }, (_, i) => i + 1).join('\n');

const filler = (bytes) => ''.padEnd(bytes, `This is one line of a text that has ${bytes} bytes, and it says nothing at all.\n`);
const text = (bytes) => ({ type: 'text', text: filler(bytes) });
const cached = (block) => ({ ...block, cache_control: { type: 'ephemeral' } });

/** client: Anthropic's SDK. tool: the name that the mock calls. */
export async function claudeCodeSession(client, model, tool) {
    const request = {
        model,
        system: [{ type: 'text', text: 'x-anthropic-billing-header: version=1;' }, cached(text(62)), cached(text(27021))],
        tools: TOOL_BYTES.map((bytes, i) => ({ name: i ? `tool_${i}` : tool, description: filler(bytes - 66), input_schema: { type: 'object' } })),
        metadata: { user_id: JSON.stringify({ device_id: '0'.repeat(160) }) },
        max_tokens: 32000,
        thinking: { budget_tokens: 31999, type: 'enabled', display: 'omitted' },
        context_management: { edits: [{ type: 'clear_thinking_20251015', keep: 'all' }] },
    };
    const earlier = [];
    for (let blocks = TASK_BYTES.map(text); blocks.length > 0;) {
        const last = { role: 'user', content: blocks.with(-1, cached(blocks.at(-1))) }; // the mark moves in each turn
        const { content } = await client.beta.messages.stream({ ...request, messages: [...earlier, last] }).finalMessage();
        earlier.push({ role: 'user', content: blocks }, { role: 'assistant', content });
        blocks = content.filter(({ type }) => type === 'tool_use')
            .map(({ id }) => ({ tool_use_id: id, type: 'tool_result', content: RESULT, is_error: false }));
    }
}
