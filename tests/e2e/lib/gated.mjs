// SPDX-License-Identifier: Apache-2.0
// One node and some edges on a fast clock, before a provider that keeps each call until the test ends it.
// The provider `gateway` is an unknown host, so its streams hold their whole limit.
import assert from 'node:assert/strict';
import { FastClock } from './fast-clock.mjs';
import { PRICE, startScripted } from './scripted.mjs';
import { Tenant, chat, importPrices, nanos, post, priced } from './tenant.mjs';
import { until } from './wait.mjs';

export const MINIMUM = 16_384;
export const MODEL_OUTPUT = 128_000;
export const ANSWER_TOKENS = 2400;

const SECTIONS = `
[provider gateway]\nbase_url = $URL\nbills_all = auto
[route relayed]\nprovider = gateway\nprice_model = big
[route capped]\nprovider = gateway\nprice_model = big\nmax_output = 40000
[provider stopping]\nbase_url = $URL\nbills_all = false
[route stoppable]\nprovider = stopping\nprice_model = big
[provider google]\nbase_url = $URL\nkind = gemini\ncount_input = no
[route vendor]\nprovider = google\nprice_model = big
[provider quota]\nbase_url = $URL\nkind = azure
[route deployed]\nprovider = quota\nprice_model = big`;

const event = (fields) => `data: ${JSON.stringify({ id: 'c', object: 'chat.completion.chunk', ...fields })}\n\n`;

const begin = (response) => response.headersSent ? response : response.writeHead(200, { 'content-type': 'text/event-stream' });

function answer(body, response, tokens, input) {
    const usage = { prompt_tokens: input, completion_tokens: tokens };
    if (!body.stream) {
        return { choices: [{ index: 0, message: { role: 'assistant', content: 'Done' }, finish_reason: 'stop' }], usage };
    }
    begin(response).write(event({ choices: [{ index: 0, delta: { content: 'Done' }, finish_reason: 'stop' }] }));
    response.end(`${event({ choices: [], usage })}data: [DONE]\n\n`);
    return {};
}

/** Starts an edge for each text of `settings`, which has further lines of [edge]. */
export async function startGated(t, settings) {
    const clock = new FastClock(t);
    const sent = new Map();
    const cluster = await startScripted(t, async (body, response) => {
        const { promise, resolve } = Promise.withResolvers();
        const limit = body.max_tokens ?? body.max_completion_tokens;
        const write = (content, usage) => begin(response).write(event({ choices: [{ index: 0, delta: { content } }], usage }));
        sent.set(body.messages[0].content.trim(), { limit, body, write, end: (how = {}) => resolve(how) });
        const { tokens = ANSWER_TOKENS, input = 1, status } = await promise;
        if (status) {
            response.writeHead(status).end('<h1>Gateway Timeout</h1>');
            return {};
        }
        return answer(body, response, tokens, input);
    }, settings, ['--plain-http'], '', SECTIONS, clock.env);
    const priceOf = (input, output) => priced({ input_cost_per_token: input, output_cost_per_token: output, max_output_tokens: MODEL_OUTPUT });
    await importPrices(cluster, {
        big: priceOf('5e-6', '2e-5'), at25: priceOf('5e-6', '25e-6'), at50: priceOf('5e-6', '5e-5'), terse: priceOf('1e-9', '2e-5'),
    });
    await cluster.ctl('price', 'set', 'free', '--input', '0', '--output', '0');

    /** Makes an organisation with so much money, in a budget or, with `ceiling: 'credit'`, as its balance. */
    async function orgWith(name, money, { ceiling = 'budget', args = [] } = {}) {
        const org = await Tenant.create(cluster, name, { deposit: ceiling === 'credit' ? money : '10000', args });
        if (ceiling === 'budget') {
            await org.budget('org', null, money);
        }
        const key = (await org.key('agent')).api_key;
        const atProvider = (text) => sent.get(`${name} ${text}`);
        const arrival = (text) => until(`${text} at the provider`, () => atProvider(text), { everyMs: 2 });

        /** Resolves to the error's code or 200, and the limit in the header. */
        async function call(text, limit, { edge = 1, model = 'big', padding = 0, signal, ...fields } = {}) {
            const body = chat(model, { text: `${name} ${text}${' '.repeat(padding)}`, max_tokens: limit, ...fields });
            const got = await post(cluster.edgeUrl(edge), key, body, { signal });
            const code = got.status === 200 ? 200 : /"code":"(\w+)"/.exec(got.body)?.[1] ?? got.status;
            return [code, got.headers['x-holdfast-max-output'] ?? null];
        }
        /** Waits for the call to reach the provider, and lets it end. Returns the limit that the provider got. */
        async function serve(text, how) {
            const { limit, end } = await arrival(text);
            end(how);
            return limit;
        }
        /** Makes one whole call, and returns the limit that the provider got. */
        async function limitOf(text, limit, options) {
            const result = call(text, limit, options);
            const got = await Promise.race([serve(text, { tokens: 1 }), result.then((early) => assert.equal(early[0], 200))]);
            assert.deepEqual(await result, [200, got === limit ? null : String(got)]);
            return got;
        }
        /** Holds so many dollars at the second edge. Returns the function that ends that call. */
        async function block(text, dollars) {
            const n = 10;
            const result = call(text, Math.floor(nanos(dollars) / PRICE.output / n), { edge: 2, n });
            await Promise.race([arrival(text), result.then((early) => assert.fail(`the call has ended with ${early[0]}`))]);
            return async (how) => {
                await serve(text, how);
                assert.deepEqual(await result, [200, null]);
            };
        }
        return { org, call, serve, limitOf, block, atProvider, arrival };
    }

    // An edge fetches new prices after a refusal, which the reports of the tests must not count.
    const penniless = await orgWith('penniless', '0.000001');
    for (let edge = 1; edge <= settings.length; edge++) {
        assert.deepEqual(await penniless.call('never', MINIMUM, { edge, model: 'at50' }), ['request_exceeds_budget', null]);
    }
    return { cluster, clock, orgWith };
}
