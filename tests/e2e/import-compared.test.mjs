// SPDX-License-Identifier: Apache-2.0
// Real LiteLLM and an edge get the same entry and the same call. They must send it to the same host
// and path, with the same model, key and parameters.
//
//   tests/bench/peers litellm
//   HOLDFAST_LITELLM_COMPARE=1 tests/isolate node --test tests/e2e/import-compared.test.mjs
//
// HOLDFAST_LITELLM_CONFIGS may name a folder of further config.yaml files, whose entries are added.
// Both programs reach only the mock: the address SCHEME://HOST/PATH becomes MOCK/CASE/HOST/PATH.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program, root, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';

const PEER = join(root, 'build/peers/litellm');
const CASES_AN_EDGE = 60;
const PARAMETERS = ['temperature', 'top_p', 'seed', 'stop', 'reasoning_effort', 'thinking', 'output_config', 'dimensions', 'chat_template_kwargs', 'presence_penalty', 'tag'];
const HOST = 'https://one.example', OTHER = 'https://two.example';
const AZURE = { api_base: HOST, api_key: 'os.environ/A_KEY' };
const AWS = { aws_region_name: 'eu-west-1', aws_access_key_id: 'AKID', aws_secret_access_key: 'os.environ/A_KEY' };
const VERTEX = { vertex_project: 'acme', vertex_credentials: '/nowhere/google.json' };
const CLAUDE = 'anthropic.claude-sonnet-4-5-20250929-v1:0';
const PROFILE = 'arn:aws:bedrock:us-east-2:123456789012:application-inference-profile/abc';

/** A variable's value is its name, unless the case gives another. */
const keys = (...names) => Object.fromEntries(names.map((name) => [name, name]));

// Each case is [litellm_params, {env, api, body, settings, told}]. `told` is the plan's note about a difference.
const CASES = [
    ...['openai', 'anthropic', 'cerebras', 'codestral', 'dashscope', 'deepinfra', 'deepseek', 'fireworks_ai', 'groq', 'mistral', 'moonshot',
        'openrouter', 'perplexity', 'together_ai', 'xai'].flatMap((family) => [
        [{ model: `${family}/some`, api_key: 'os.environ/A_KEY' }, family === 'perplexity' ? { told: /has retired its chats/ } : {}],
        [{ model: `${family}/some`, api_key: 'os.environ/A_KEY', api_base: `${HOST}/v1/team` }],
        [{ model: `${family}/some` }, { env: { ...keys(`${family.toUpperCase()}_API_KEY`), [`${family.toUpperCase()}_API_BASE`]: HOST },
            ...family === 'perplexity' && { env: { ...keys('PERPLEXITY_API_KEY'), PERPLEXITY_API_BASE: HOST } } }]]),
    ...['hosted_vllm', 'lm_studio', 'litellm_proxy', 'custom_openai'].map((family) => [{ model: `${family}/a/b`, ...AZURE }]),
    [{ model: 'gpt-4o' }, { env: { ...keys('OPENAI_API_KEY'), OPENAI_BASE_URL: `${HOST}/v1`, OPENAI_API_BASE: OTHER } }],
    [{ model: 'openai/gpt-4o', ...AZURE, base_url: OTHER }],
    [{ model: 'claude-sonnet-4-5' }, { env: { ...keys('ANTHROPIC_API_KEY'), ANTHROPIC_BASE_URL: HOST } }],
    [{ model: 'anthropic/claude-sonnet-4-5', ...AZURE, api_base: `${HOST}/v1/messages` }],
    [{ model: 'anthropic/claude-sonnet-4-5', ...AZURE, api_base: `${HOST}/v1` }, { told: /repeats the end/ }],
    [{ model: 'mistral/some' }, { env: { ...keys('MISTRAL_AZURE_API_KEY', 'MISTRAL_API_KEY'), MISTRAL_AZURE_API_BASE: HOST } }],
    [{ model: 'fireworks_ai/accounts/me/models/x' }, { env: { ...keys('FIREWORKS_API_KEY'), FIREWORKS_API_BASE: HOST } }],
    [{ model: 'fireworks_ai/nomic-ai/nomic-embed-text-v1.5', ...AZURE }, { api: 'embeddings' }],
    [{ model: 'openrouter/openrouter/auto' }, { env: keys('OR_API_KEY') }],
    [{ model: 'openrouter/auto', custom_llm_provider: 'openrouter', ...AZURE }],
    [{ model: 'meta/llama', custom_llm_provider: 'openai', ...AZURE }],
    [{ model: 'cohere/rerank-v3.5' }, { api: 'rerank', env: keys('CO_API_KEY') }],
    [{ model: 'ollama_chat/llama3' }, { env: { OLLAMA_API_BASE: HOST } }],
    [{ model: 'ollama/llama3' }],
    [{ model: 'text-completion-openai/gpt-3.5-turbo-instruct', ...AZURE }, { told: /into completions/ }],
    [{ model: 'openai/gpt-5-codex', ...AZURE }, { told: /into responses/ }],
    [{ model: 'azure/prod' }, { env: { ...keys('AZURE_OPENAI_API_KEY', 'AZURE_API_KEY'), AZURE_API_BASE: HOST } }],
    [{ model: 'azure/prod', ...AZURE, api_version: 'v1' }],
    [{ model: 'azure/gpt-4o', ...AZURE, api_base: `${HOST}/openai/deployments/named`, api_version: '2024-10-21' }],
    [{ model: 'azure/o_series/team-o3', ...AZURE }],
    [{ model: 'azure/gpt5_series/team', ...AZURE }],
    [{ model: 'azure/responses/gpt-4o', ...AZURE }, { told: /into responses/ }],
    [{ model: 'azure/vectors', ...AZURE, dimensions: 256 }, { api: 'embeddings' }],
    [{ model: 'azure_ai/gpt-4o', ...AZURE }],
    [{ model: 'azure_ai/Llama-4', ...AZURE }],
    [{ model: 'azure_ai/Llama-4', ...AZURE, api_base: 'https://acme.services.ai.azure.com' }],
    [{ model: 'azure_ai/model_router/mine', ...AZURE, api_base: 'https://acme.services.ai.azure.com/models' }],
    [{ model: 'azure_ai/claude-sonnet-4-5', ...AZURE, api_base: `${HOST}/anthropic` }],
    [{ model: 'gemini/gemini-2.5-flash' }, { env: keys('GOOGLE_API_KEY', 'GEMINI_API_KEY') }],
    [{ model: 'gemini/gemini-2.5-flash', ...AZURE, api_base: `${HOST}/v1/publishers/google` }],
    [{ model: 'vertex_ai/gemini-2.5-flash', ...VERTEX }],
    [{ model: 'vertex_ai/claude-sonnet-4-5@20250929', ...VERTEX }, { env: { VERTEXAI_LOCATION: 'global' } }],
    [{ model: 'vertex_ai/claude-opus-4-6', ...VERTEX, vertex_location: 'europe-west1' }],
    [{ model: 'vertex_ai/claude-opus-4-6', ...VERTEX, vertex_location: 'eu' }, { told: /host that Google documents/ }],
    [{ model: `bedrock/eu.${CLAUDE}`, ...AWS }],
    [{ model: `bedrock/invoke/eu.${CLAUDE}`, ...AWS }, { env: { AWS_BEDROCK_RUNTIME_ENDPOINT: HOST } }],
    [{ model: `bedrock/converse/${CLAUDE}`, model_id: PROFILE, ...AWS, aws_region_name: undefined }, { env: { AWS_REGION: 'us-west-1' } }],
    [{ model: 'bedrock/global.anthropic.claude-opus-4-8' }, { env: { ...keys('AWS_BEARER_TOKEN_BEDROCK'), AWS_REGION: 'us-west-1' } }],
    [{ model: 'bedrock/openai.gpt-oss-120b-1:0', ...AWS }],
    [{ model: 'openai/gpt-5', ...AZURE, reasoning_effort: 'high', seed: 7 }, { settings: { drop_params: true }, body: { temperature: 0.2, top_p: 0.5 } }],
    [{ model: 'azure/o3', ...AZURE, temperature: 0.3, drop_params: true }, { body: { presence_penalty: 1 } }],
    [{ model: 'openai/gpt-5.1', ...AZURE, drop_params: true }, { body: { temperature: 0.2 } }],
    [{ model: 'openai/qwen', ...AZURE, temperature: 0.1, top_p: 0.9, stop: ['1', '; #'], additional_drop_params: ['seed'],
        extra_body: { chat_template_kwargs: { enable_thinking: false }, tag: '2' } }, { body: { temperature: 1, seed: 3 } }],
    [{ model: 'anthropic/claude-sonnet-4-5', ...AZURE, thinking: { type: 'enabled', budget_tokens: 1024 } }, { body: { max_tokens: 2000 } }],
    ...[['claude-sonnet-4-5', 'high'], ['claude-opus-4-5', 'medium'], ['claude-sonnet-4-6', 'minimal']].map(([model, effort]) =>
        [{ model: `anthropic/${model}`, ...AZURE, reasoning_effort: effort }, { body: { max_tokens: 9000 } }]),
];

/** Where LiteLLM uses a provider's own API for a chat, the edge uses another path of that host. docs/guides/from-litellm.md lists them. */
const OTHER_APIS = [[/\/api\/(chat|generate)$/, '/v1/chat/completions'],
    [/\/model\/[^/]+\/converse$/, /\/(model\/[^/]+\/invoke|anthropic\/v1\/messages|openai\/v1\/chat\/completions)$/],
    [/\/model\/[^/]+opus-4-8\/invoke$/, '/anthropic/v1/messages'],
    [/\/v1alpha\/models\/[^/]+$/, /\/v1beta\/models\/[^/]+$/]];

const skip = !process.env.HOLDFAST_LITELLM_COMPARE ? 'HOLDFAST_LITELLM_COMPARE is not set'
    : !existsSync(join(PEER, 'installed')) && 'LiteLLM is missing: run tests/bench/peers litellm';

/** Returns the entries of the files in HOLDFAST_LITELLM_CONFIGS as cases. */
async function furtherCases() {
    const dir = process.env.HOLDFAST_LITELLM_CONFIGS, cases = [];
    for (const name of dir ? readdirSync(dir) : []) {
        const read = await run(join(PEER, 'bin/python'),
            ['-c', 'import json, sys, yaml; print(json.dumps(yaml.safe_load(open(sys.argv[1]))))', join(dir, name)], { check: false });
        const json = read.status === 0 ? read.json : {};
        for (const { litellm_params: params } of json.model_list ?? []) {
            const named = [...JSON.stringify(params).matchAll(/os\.environ\/(\w+)/g)].map(([, variable]) => variable);
            const api = /rerank/.test(params.model) ? 'rerank' : /embed|bge/.test(params.model) ? 'embeddings' : 'chat';
            cases.push([{ ...params, ...params.api_key && { api_key: 'os.environ/A_KEY' } },
                { api, from: name, settings: { drop_params: json.litellm_settings?.drop_params ?? false },
                    env: { ...keys('GEMINI_API_KEY', 'MISTRAL_API_KEY', ...named), VERTEXAI_CREDENTIALS: VERTEX.vertex_credentials } }]);
        }
    }
    return cases;
}

/** Writes a case's config.yaml, and plans its import. */
async function prepare(dir, [params, { env = {}, api = 'chat', body, settings = {}, ...rest } = {}], number) {
    const file = join(dir, `${number}.yaml`), model = `case-${number}`;
    writeFileSync(file, JSON.stringify({ model_list: [{ model_name: model, litellm_params: params }], litellm_settings: settings }));
    const variables = { ...keys('A_KEY'), ...env };
    const { json: plan } = await run('env', ['-i', `HOLDFAST_CTL_CONF=${dir}/none`, ...Object.entries(variables).map((pair) => pair.join('=')),
        program('holdfastctl'), 'import', 'litellm', '--json', file], { check: false });
    const input = { chat: { messages: [{ role: 'user', content: 'Hi' }], max_tokens: 50 }, embeddings: { input: 'Hi' }, rerank: { query: 'Hi', documents: ['a'] } };
    return { ...rest, number, params, file, api, env: variables, plan, body: { model, ...input[api], ...body } };
}

/** The sections of a case, with the mock's address and a price. Google's sign-in is left out, as for LiteLLM. */
const sectionsOf = ({ plan, number }, mock) => plan.sections
    .replace(/^(\[provider |provider = )[\w-]+/gm, `$1p${number}`)
    .replace(/^base_url = https?:\/\//gm, `base_url = ${mock}/${number}/`)
    .replace(/^google_credentials_file = .*/gm, 'api_key_env = token')
    .replace(/^price_model = .*\n/gm, '').concat('price_model = small\n');

async function startMock(t) {
    const seen = new Map();
    const server = createServer(async (request, response) => {
        const url = new URL(request.url, 'http://127.0.0.1'), body = JSON.parse(await text(request) || '{}');
        const [, number, host, path] = /^\/(\d+)\/([^/]+)(.*)$/.exec(url.pathname);
        const { authorization, 'x-api-key': anthropic, 'api-key': azure, 'x-goog-api-key': google } = request.headers;
        const key = azure ?? anthropic ?? google ?? url.searchParams.get('key') ?? authorization ?? 'none';
        const inPath = /\/(?:deployments|model)\/([^/]+)\/|\/models\/([^/:]+):/.exec(path);
        if (!seen.has(Number(number)) && !path.endsWith('/api/show')) {
            seen.set(Number(number), { host, path: path.replace(/%3A/g, ':'), model: inPath ? decodeURIComponent(inPath[1] ?? inPath[2]) : body.model,
                key: key.replace(/^Bearer /, '').replace(/^AWS4.*Credential=(\w+)\/\d+\/([\w-]+).*/, '$1 $2'),
                parameters: Object.fromEntries(PARAMETERS.filter((name) => name in body).map((name) => [name, body[name]])) });
        }
        response.writeHead(400, { 'content-type': 'application/json' }).end('{"error":{"message":"seen"}}');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return { url: `http://127.0.0.1:${server.address().port}`, seen };
}

async function askLitellm(t, dir, cases) {
    const mock = await startMock(t), file = join(dir, 'cases.json');
    writeFileSync(file, JSON.stringify(cases));
    await run('env', ['-i', `HOME=${dir}`, `PYTHONPATH=${PEER}/stubs`, 'LITELLM_LOCAL_MODEL_COST_MAP=True', 'LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS=True',
        'LITELLM_LOCAL_BLOG_POSTS=True', 'LITELLM_TELEMETRY=False', 'LITELLM_MODE=PRODUCTION', 'LITELLM_LOG=CRITICAL', 'DISABLE_AIOHTTP_TRANSPORT=True',
        'AWS_EC2_METADATA_DISABLED=true', join(PEER, 'bin/python'), join(import.meta.dirname, 'lib/litellm_calls.py'), file, mock.url], { cwd: dir, deadlineMs: 400_000 });
    return { seen: mock.seen, errors: JSON.parse(readFileSync(`${file}.errors`, 'utf8')) };
}

async function askEdges(t, cases) {
    const mock = await startMock(t), errors = [];
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, providerUrl: mock.url });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    await importPrices(cluster, { small: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
    const { api_key: key } = await (await Tenant.create(cluster, 'acme', { deposit: '1000', args: ['--allow-unbounded', 'yes'] })).key('test');
    const conf = join(cluster.dir, 'edge-1.conf'), own = readFileSync(conf, 'utf8');
    for (let at = 0; at < cases.length; at += CASES_AN_EDGE) {
        const some = cases.slice(at, at + CASES_AN_EDGE), sections = some.map((one) => sectionsOf(one, mock.url)).join('');
        writeFileSync(conf, own + sections);
        await cluster.startEdge(1, { env: keys(...[...sections.matchAll(/_env = (\w+)/g)].map(([, name]) => name)) });
        await edgesReady(cluster);
        for (const { number, api, body, plan } of some) {
            const gemini = api === 'chat' && /^dialects = .*gemini/m.test(plan.sections);
            const path = gemini ? `/v1beta/models/${body.model}:generateContent` : `/v1/${api.replace('chat', 'chat/completions')}`;
            const answer = await post(cluster.edgeUrl(1), key, gemini ? { contents: [{ parts: [{ text: 'Hi' }] }] } : body, { path });
            errors[number] = String(answer.body);
        }
        await cluster.endEdge(1);
    }
    return { seen: mock.seen, errors };
}

test('F58_litellm_and_an_edge_send_the_same_call', { skip }, async (t) => {
    assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'run this under tests/isolate');
    const dir = temporary(t), cases = [], counts = { equal: 0, otherApi: 0, told: 0, refused: 0 };
    for (const one of [...CASES, ...await furtherCases()]) {
        cases.push(await prepare(dir, one, cases.length));
    }
    const theirs = await askLitellm(t, dir, cases), ours = await askEdges(t, cases.filter(({ plan }) => plan.sections));
    for (const { number, params, plan, told, from } of cases) {
        await t.test(`${number} ${from ?? ''} ${params.model}`, () => {
            if (from && (plan.counts.refuse > 0 || /no healthy deployments/.test(theirs.errors[number]))) { // by the import, or by LiteLLM
                return void counts.refused++;
            }
            const notes = plan.rows.map((row) => row.detail).join('\n');
            const [wanted, sent] = [theirs, ours].map(({ seen, errors }) => seen.get(number) ?? assert.fail(`${errors[number]}\n${notes}`));
            const otherApi = OTHER_APIS.find(([path]) => path.test(wanted.path));
            const note = told ?? (from && /repeats the end/.test(notes) ? /repeats the end/ : null);
            if (note) {
                assert.match(notes, note);
                assert.notEqual(sent.host + sent.path, wanted.host + wanted.path, 'the note is needless');
                assert.equal(sent.model, wanted.model);
            } else if (otherApi) {
                assert.equal(sent.path.replace(otherApi[1], '|'), wanted.path.replace(otherApi[0], '|'));
                assert.deepEqual({ ...sent, path: '' }, { ...wanted, path: '' });
            } else {
                assert.deepEqual(sent, wanted);
            }
            return void counts[note ? 'told' : otherApi ? 'otherApi' : 'equal']++;
        });
    }
    t.diagnostic(JSON.stringify(counts));
});
