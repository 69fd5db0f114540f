// SPDX-License-Identifier: Apache-2.0
// The routes of the second part of the tour (service.mjs): further APIs, batches, and LiteLLM's routes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';
import { chat } from '../../e2e/lib/tenant.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { addAnswer, ask } from './http.mjs';

/** Makes a function that sends a request, and notes the names of its answer. own: the edge writes that body. */
function caller(names, what, url, key) {
    return async (route, { id, body, own = false, variant = '', fails = false, as = key } = {}) => {
        const [method, path] = route.split(' '), place = `${what} ${route}${variant && `, ${variant}`}`;
        const answer = await ask(names, place, url + path.replace('{id}', id), { method, body, headers: { authorization: `Bearer ${as}` } });
        assert.equal(answer.status !== 200, fails, `${place}: ${answer.text}`);
        if (own || fails) {
            addAnswer(names, place, answer.text);
        }
        return { ...answer, json: /^(application\/json)(;|$)/.test(answer.headers.get('content-type')) ? JSON.parse(answer.text) : undefined };
    };
}

function form(fields, bytes) {
    const made = new FormData();
    Object.entries(fields).forEach(([name, value]) => made.set(name, value));
    made.set('file', new File([bytes], 'file'));
    return made;
}

/** Returns the header fields of one settled call. */
export async function gatherLaterApis(names, cluster, key) {
    const sound = readFileSync(join(root, 'tests/samples/audio/silence.mp3'));
    const call = caller(names, 'edge', cluster.edgeUrl(1), key);
    const contents = [{ role: 'user', parts: [{ text: 'hi' }] }], ranking = { model: 'rerank', query: 'hi', documents: ['a', 'b'] };
    for (const [route, body] of Object.entries({
        'POST /v1/audio/transcriptions': form({ model: 'whisper' }, sound),
        'POST /v1/audio/translations': form({ model: 'whisper' }, sound),
        'POST /v2/rerank': ranking,
        'POST /v1/rerank': ranking,
        'POST /rerank': ranking,
        'POST /v1beta/models/{id}:generateContent': { contents },
        'POST /v1beta/models/{id}:streamGenerateContent?alt=sse': { contents },
        'POST /v1beta/models/{id}:countTokens': { contents },
        'POST /openai/deployments/{id}/chat/completions': chat('small'),
    })) {
        await call(route, { id: 'small', body });
        await call(route, { id: 'small', body, as: 'none', variant: 'unknown key', fails: true });
    }
    for (const route of ['GET /v1beta/models', 'GET /v1beta/models/{id}', 'GET /v1/key']) {
        await call(route, { id: 'small', own: true });
    }
    const { json: { id } } = await call('POST /v1/responses', { body: { model: 'small', input: 'hi' }, variant: 'stored' });
    await call('GET /v1/responses/{id}', { id: 'resp_1', variant: 'unknown id', fails: true });
    await call('POST /v1/responses', { body: { model: 'small', input: 'hi', previous_response_id: id }, variant: 'follow-up' });
    return (await call('POST /v1/chat/completions', { body: chat('small', { user: 'ann' }), variant: 'of a customer' })).headers;
}

/** The mock has no Interactions API, so only the edge's own refusals are gathered. */
export async function gatherInteractions(names, cluster, key) {
    const call = caller(names, 'edge', cluster.edgeUrl(1), key);
    await call('POST /v1beta/interactions', { body: { model: 'small', input: 'hi' }, as: 'none', variant: 'unknown key', fails: true });
    for (const route of ['GET /v1beta/interactions/{id}', 'DELETE /v1beta/interactions/{id}']) {
        await call(route, { id: 'v1_1', variant: 'unknown id', fails: true });
    }
}

/** Two batches of the org, which has had none. */
export async function gatherBatches(names, cluster, key, org) {
    const call = caller(names, 'edge', cluster.edgeUrl(1), key);
    const line = JSON.stringify({ custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body: chat('small') });
    await call('POST /v1/files', { body: form({ purpose: 'batch' }, '{}\n'), variant: 'bad line', fails: true });
    const file = (await call('POST /v1/files', { body: form({ purpose: 'batch' }, `${line}\n`) })).json.id;
    const first = (await call('POST /v1/batches', { body: { input_file_id: file, endpoint: '/v1/chat/completions', completion_window: '24h' } })).json.id;
    const second = (await call('POST /v1/messages/batches', { body: { requests: [{ custom_id: 'a', params: chat('small') }] } })).json.id;
    await until('the batches to be settled', async () =>
        (await cluster.ctl('batch', 'list', '--org', org)).batches.every(({ state }) => state === 'settled'));
    await call('GET /v1/batches/{id}', { id: 'batch_1', variant: 'unknown id', fails: true });
    for (const [id, routes] of [
        [first, ['GET /v1/batches', 'GET /v1/batches/{id}']],
        [second, ['GET /v1/messages/batches', 'GET /v1/messages/batches/{id}', 'GET /v1/messages/batches/{id}/results', 'DELETE /v1/messages/batches/{id}']],
        [file, ['GET /v1/files/{id}', 'GET /v1/files/{id}/content', 'DELETE /v1/files/{id}']],
    ]) {
        for (const route of routes) {
            await call(route, { id });
        }
    }
}

export async function gatherLitellm(names, cluster, token) {
    const call = caller(names, 'LiteLLM', cluster.made.web, token);
    const post = async (path, body) => (await call(`POST ${path}`, { body, own: true })).json;
    const limits = { max_budget: 2, budget_duration: '30d', rpm_limit: 60 };
    await post('/team/new', { team_id: 't', team_alias: 'T', ...limits });
    await post('/team/update', { team_id: 't', max_budget: 3 });
    await post('/budget/new', { budget_id: 'b', ...limits });
    await post('/budget/update', { budget_id: 'b', max_budget: 1 });
    await post('/budget/info', { budgets: ['b'] });
    for (const noun of ['customer', 'end_user']) {
        await post(`/${noun}/new`, { user_id: noun, alias: 'C', budget_id: 'b' });
        await post(`/${noun}/update`, { user_id: noun, alias: 'D' });
        await post(`/${noun}/block`, { user_ids: [noun] });
        await post(`/${noun}/unblock`, { user_ids: [noun] });
        await call(`GET /${noun}/info?end_user_id={id}`, { id: noun, own: true });
        await call(`GET /${noun}/list`, { own: true });
        await post(`/${noun}/delete`, { user_ids: [noun] });
    }
    const { key: first } = await post('/key/generate', { key_alias: 'k', team_id: 't', user_id: 'u', duration: '1d', ...limits, max_budget: 1 });
    const { key } = await post('/key/regenerate', { key: first });
    await post('/key/update', { key, rpm_limit: 30 });
    await post('/key/block', { key });
    await post('/key/unblock', { key });
    for (const path of ['/key/info?key={id}', '/key/list', '/team/info?team_id=t', '/team/list', '/v2/team/list', '/team/available',
        '/budget/list', '/user/info?user_id=u']) {
        await call(`GET ${path}`, { id: key, own: true });
    }
    await call('POST /key/generate', { body: { aliases: { a: 'b' } }, variant: 'unknown field', fails: true });
    await post('/key/delete', { keys: [key] });
    await post('/team/delete', { team_ids: ['t'] });
    await post('/budget/delete', { id: 'b' });
}
