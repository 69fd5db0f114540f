// SPDX-License-Identifier: Apache-2.0
// F53, F64: a stream whose hold grows may search as often as its money allows. Other calls get a limit from the edge.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { GOES_ON, Paced, STOPS, event, perMillion } from './lib/paced.mjs';
import { until } from './lib/wait.mjs';

const price = perMillion(4, 20);
const [INPUT, OUTPUT, FEE, FOUND] = [4e-6, 20e-6, 0.01, 16_000];
const rig = await Paced.start({ after }, {
    gpt: { price, lines: STOPS },
    claude: { price, lines: ['kind = anthropic', ...STOPS] },
    first: { price, lines: STOPS },
    'goes-on': { price, lines: [...GOES_ON, 'dialects = responses'] },
}, ['[target first goes-on]', 'priority = 2']);
const { clock } = rig;

const APIS = {
    responses: {
        path: '/v1/responses',
        request: { model: 'gpt', stream: true, input: 'Research.', max_output_tokens: 200, tools: [{ type: 'web_search' }] },
        limited: { max_tool_calls: 3 },
        capOf: (body) => body.max_tool_calls,
        start: event({ type: 'response.created', response: {} }),
        search: event({ type: 'response.output_item.added', item: { type: 'web_search_call' } }),
        words: 0,
        end: (searches, input, output) => event({ type: 'response.completed', response: {
            usage: { input_tokens: input, output_tokens: output }, tool_usage: { web_search: { num_requests: searches } } } }),
    },
    messages: {
        path: '/v1/messages',
        request: { model: 'claude', stream: true, max_tokens: 200, messages: [{ role: 'user', content: 'Research.' }], tools: [{ type: 'web_search_20250305', name: 'web_search' }] },
        limited: { tools: [{ type: 'web_search_20250305', name: 'web_search', max_uses: 3 }] },
        capOf: (body) => body.tools[0].max_uses,
        start: event({ type: 'message_start', message: { usage: { input_tokens: 100, output_tokens: 1 } } }),
        // Each round may write up to max_tokens.
        search: event({ type: 'content_block_delta', index: 0, delta: { type: 'text_delta', text: 'tide '.repeat(180) } })
            + event({ type: 'content_block_start', content_block: { type: 'server_tool_use', name: 'web_search' } }),
        words: 180,
        end: (searches, input, output) => event({ type: 'message_delta', delta: { stop_reason: 'end_turn' },
            usage: { input_tokens: input, output_tokens: output, server_tool_use: { web_search_requests: searches } } }) + event({ type: 'message_stop' }),
    },
};
const inputAfter = (searches) => 100 * (searches + 1) + FOUND * searches * (searches + 1) / 2;
const billOf = (api, searches) => inputAfter(searches) * INPUT + (10 + searches * api.words) * OUTPUT + searches * FEE;
const endAfter = (api, searches) => api.end(searches, inputAfter(searches), 10 + searches * api.words);

async function start(api, org, more) {
    const answer = org.call({ ...api.request, ...more }, { path: api.path });
    return { ...await rig.nextTry(), answer };
}

/** Lets the calls search until they are closed, or have searched `most` times. Returns the number for each. */
async function research(api, calls, most) {
    const searches = calls.map(() => 0);
    calls.forEach((call) => call.stream().write(api.start));
    for (let round = 0; round < most; round++) {
        for (const [i, { response }] of calls.entries().filter(([, call]) => !call.response.closed)) {
            response.write(api.search);
            searches[i]++;
        }
        await clock.pass(1000, { stepMs: 250 }); // An extend takes one tick of the edge, and a cut another.
    }
    return searches;
}

for (const [name, api] of Object.entries(APIS)) {
    test(`a stream of ${name} gets no limit, searches 12 times, and pays its bill`, async () => {
        const org = await rig.org('20');
        await org.tenant.ctl('org', 'set', '--overrun-limit', '0');
        const call = await start(api, org);
        assert.equal(api.capOf(call.body), undefined);
        const first = await org.held();
        assert.ok(first < 0.2);
        assert.deepEqual(await research(api, [call], 12), [12]);
        assert.ok(await org.held() > billOf(api, 13));
        call.response.end(endAfter(api, 12));
        const { text, headers } = await call.answer;
        assert.doesNotMatch(text, /holdfast ended/);
        assert.equal(headers['x-holdfast-max-tool-calls'], undefined);
        assert.equal((await org.spent()).toFixed(6), billOf(api, 12).toFixed(6));
        const next = await start(api, org);
        assert.ok(await org.held() < 1.2 * first, 'later calls hold no margin');
        assert.doesNotMatch(rig.cluster.edges.get(1).lines.join('\n'), /output_above_bound|above_count/);
        next.response.destroy();
    });

    test(`20 streams of ${name} that keep searching are cut within their budget`, async () => {
        const org = await rig.org('30');
        const calls = [];
        for (let i = 0; i < 20; i++) {
            calls.push(await start(api, org));
        }
        const searches = await research(api, calls, 12);
        assert.ok(Math.max(...searches) > 3 && Math.max(...searches) < 12);
        const billed = searches.reduce((sum, count) => sum + billOf(api, count), 0);
        const spent = await org.spent();
        assert.ok(billed <= spent && spent <= 30, `billed ${billed}, charged ${spent}`);
    });

    test(`six searches of ${name} that come at once with their report are charged in full`, async () => {
        const org = await rig.org('20');
        await org.tenant.ctl('org', 'set', '--overrun-limit', '0');
        const call = await start(api, org);
        call.stream().end(api.start + api.search.repeat(6) + endAfter(api, 6));
        assert.doesNotMatch((await call.answer).text, /holdfast ended/);
        assert.equal((await org.spent()).toFixed(6), billOf(api, 6).toFixed(6));
    });

    test(`a stream of ${name} with late headers holds three searches, and may search on`, async () => {
        const org = await rig.org('2');
        const limitedOrg = await rig.org('2');
        const call = await start(api, org);
        const limited = await start(api, limitedOrg, api.limited);
        await clock.pass(60_000);
        const held = await org.held();
        assert.ok(!call.response.closed && held > billOf(api, 3) && held <= await limitedOrg.held(), `$${held}`);
        limited.response.destroy();
        await research(api, [call], 3);
        await until('a hold for a fourth search', async () => await org.held() > held + 4 * FOUND * INPUT);
        call.response.end(endAfter(api, 3));
        assert.doesNotMatch((await call.answer).text, /holdfast ended/);
    });

    test(`a stream of ${name} that a proxy gives up pays what it would with a limit of three`, async () => {
        const charges = [];
        for (const more of [{}, api.limited]) {
            const org = await rig.org('20');
            const call = await start(api, org, more);
            await clock.pass(30_000);
            call.response.writeHead(504).end();
            await call.answer;
            charges.push(await org.spent());
        }
        assert.ok(charges[0] > billOf(api, 3) && charges[0] <= charges[1], `${charges}`);
    });
}

const KEEP_LIMIT = {
    'a non-streaming call': { more: { stream: false } },
    'a stream at a provider that goes on': { more: { model: 'goes-on' } },
    'a stream under a strict limit on tokens': { ctl: ['limit', 'put', '--scope', 'org', '--tpm', '10000000', '--strict', 'yes'] },
    'a stream under the strict ceiling': { ctl: ['org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no'] },
};
for (const [name, { more, ctl }] of Object.entries(KEEP_LIMIT)) {
    test(`${name} gets a limit of three searches`, async () => {
        const org = await rig.org('20');
        if (ctl) {
            await org.tenant.ctl(...ctl);
        }
        const call = await start(APIS.responses, org, more);
        assert.equal(call.body.max_tool_calls, 3);
        call.response.writeHead(400).end('{}');
        assert.equal((await call.answer).headers['x-holdfast-max-tool-calls'], '3');
    });
}

test('a stream gets that limit when it fails over to a provider that goes on', async () => {
    const call = await start(APIS.responses, await rig.org('20'), { model: 'first' });
    assert.equal(call.body.max_tool_calls, undefined);
    call.response.writeHead(500).end('{}');
    const second = await rig.nextTry();
    assert.deepEqual([second.provider, second.body.max_tool_calls], ['goes-on', 3]);
    second.stream().end(endAfter(APIS.responses, 1));
    assert.equal((await call.answer).headers['x-holdfast-max-tool-calls'], '3');
});

test('a stream whose client reads nothing holds a search for every five seconds', async () => {
    const org = await rig.org('100');
    const leave = new AbortController();
    const answer = fetch(`${rig.cluster.edgeUrl(1)}/v1/responses`, {
        method: 'POST', body: JSON.stringify(APIS.responses.request), signal: leave.signal,
        headers: { authorization: `Bearer ${org.key}`, 'content-type': 'application/json' },
    });
    const call = await rig.nextTry();
    const padding = event({ type: 'response.in_progress', padding: 'p'.repeat(60_000) });
    const flood = () => {
        while (call.response.write(padding));
    };
    call.stream().on('drain', flood);
    flood();
    await answer;
    await until('a hold for three searches', async () => await org.held() > billOf(APIS.responses, 3));
    await clock.pass(25_000);
    assert.ok(await org.held() > billOf(APIS.responses, 6));
    call.response.destroy();
    leave.abort();
    assert.ok(await org.spent() < billOf(APIS.responses, 4));
});
