// SPDX-License-Identifier: Apache-2.0
// A server with a small context window refuses the edge's guess at its longest answer. Each edge learns that once.
import assert from 'node:assert/strict';
import test from 'node:test';
import { PRICE, startScripted } from './lib/scripted.mjs';
import { Tenant, post } from './lib/tenant.mjs';

const WINDOW = 32_768;
const USAGE = { prompt_tokens: 10, completion_tokens: 5 };

test('20 parallel conversations through two edges are refused only in their first turn, and pay once for each turn', async (t) => {
    const TURNS = 10;
    let refusals = 0;
    const cluster = await startScripted(t, (body, response) => {
        const limit = body.max_completion_tokens ?? body.max_tokens;
        if (limit <= WINDOW) {
            return { choices: [{ index: 0, message: { role: 'assistant', content: 'Yes.' }, finish_reason: 'stop' }], usage: USAGE };
        }
        refusals++;
        response.statusCode = 400;
        return { error: { message: `This model's maximum context length is ${WINDOW} tokens. However, you requested ${limit} tokens.` } };
    }, ['', '']);
    const org = await Tenant.create(cluster, 'local', { deposit: '1000' });
    const { api_key: key } = await org.key('app');

    const messages = [];
    const refusalsByTurn = [];
    for (let turn = 0; turn < TURNS; turn++) {
        messages.push({ role: 'user', content: 'Is there more?' });
        refusals = 0;
        const answers = await Promise.all(Array.from({ length: 20 }, (_, n) => post(cluster.edgeUrl(1 + n % 2), key, { model: 'big', messages })));
        assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([200]));
        refusalsByTurn.push(refusals);
        messages.push({ role: 'assistant', content: 'Yes.' });
    }

    const [first, ...later] = refusalsByTurn;
    assert.ok(first >= 2 && first <= 20, `${first} refusals in the first turn`);
    assert.deepEqual(later, later.map(() => 0));
    assert.equal((await org.quiet()).usage_nanos, 20 * TURNS * (USAGE.prompt_tokens * PRICE.input + USAGE.completion_tokens * PRICE.output));
});
