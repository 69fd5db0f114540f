// SPDX-License-Identifier: Apache-2.0
// An installation from `setup` whose provider writes until the output limit of each request. Every call
// holds its whole limit, and the budget buys less than the model's longest answer, so the edge chooses that limit.
import { appendFileSync } from 'node:fs';
import { startProvider } from './scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './set-up.mjs';

export const HALF = 'This is half';
export const MODELS = { openai: 'gpt-6.3-astra', anthropic: 'claude-opus-5-6', gemini: 'gemini-2.5-pro', chat: 'deepseek-flash' };

/** How each API tells a regular end, and how it tells that the limit was reached. */
const ENDS = [
    [/"finish_reason":"\w+"/, '"finish_reason":"length"'],
    [/"stop_reason":"\w+"/, '"stop_reason":"max_tokens"'],
    [/"STOP"/, '"MAX_TOKENS"'],
    [/"status":"completed","service_tier"/, '"status":"incomplete","incomplete_details":{"reason":"max_output_tokens"},"service_tier"'],
    [/response\.completed/g, 'response.incomplete'],
    [/"object":"response"/g, '$&,"created_at":1'], // Vercel's SDK needs that field.
];

function atLimit({ body }, reply) {
    return {
        ...reply,
        prompt: { input: 10, cached: 0 },
        tokens: body.max_tokens ?? body.max_completion_tokens ?? body.max_output_tokens ?? body.generationConfig.maxOutputTokens,
        deliver: (response, parts) => response.end(ENDS.reduce((text, [usual, end]) => text.replace(usual, end), parts.join(''))),
    };
}

/**
 * @param {import('node:test').TestContext} t
 * @param {(asked: import('./scripted-apis.mjs').Request) => import('./scripted-apis.mjs').Reply} [script] What the model writes until then.
 */
export async function startAtLimit(t, script = () => ({ text: HALF })) {
    const provider = await startProvider(t, (asked) => atLimit(asked, script(asked)));
    const machine = new Machine(t, provider.url, { OPENAI_API_KEY: PROVIDER_KEY, ANTHROPIC_API_KEY: PROVIDER_KEY });
    await machine.setup(...FREE_PORTS);
    const settings = {
        openai: `base_url = ${provider.url}/v1\nkind = openai`,
        anthropic: `base_url = ${provider.url}/v1\nkind = anthropic\ntranslate = true`,
        gemini: `base_url = ${provider.url}/v1beta/openai\nkind = gemini`,
        chat: `base_url = ${provider.url}/v1\ndialects = chat\ntranslate = true`,
    };
    appendFileSync(machine.file('edge.conf'), Object.entries(MODELS).map(([name, model]) =>
        `\n[provider whole-${name}]\n${settings[name]}\nbills_all = true\ncount_input = no\n[route ${model}]\nprovider = whole-${name}\n`).join(''));
    await machine.run();
    return {
        machine,
        provider,
        /** Returns a new key with a budget of so many dollars. */
        async keyWith(limit) {
            const { key, api_key: apiKey } = await machine.ctl('key', 'create', '--label', `with ${limit}`);
            await machine.ctl('budget', 'put', '--scope', 'key', '--subject', String(key), '--limit', limit);
            return apiKey;
        },
    };
}
