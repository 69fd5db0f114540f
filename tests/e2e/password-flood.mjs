// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/password-flood.mjs
// Times LLM calls at an edge that also checks passwords: 10 pairs of runs, without and with a flood of wrong ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { startWithPeople, stranger } from './lib/people.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';

const PAIRS = 10;
const CALLS = 500; // in each run, one after another
const GUESSERS = 16; // more than the edge has threads for passwords, and fewer than may wait

const quantile = (values, q) => values.toSorted((a, b) => a - b)[Math.floor(q * values.length)];

test('LLM calls during a flood of passwords', async (t) => {
    const { cluster, url } = await startWithPeople(t, { edit: (text) => text.replace('[edge]', '[edge]\ntrusted_proxies = 127.0.0.1') });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '1000' });
    await importPrices(cluster, { m: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000001' }) });
    const key = (await acme.key('timed')).api_key;

    let guesses = 0;
    async function guess() {
        const n = (guesses += 1).toString(16); // a new address and network each time, so no limit ends the flood
        const answer = await stranger(url).with({ 'x-forwarded-for': `2001:db8:${n}::1` })
            .send('sign-in/password', { email: `guess-${n}@example.com`, password: 'not the right password' });
        assert.equal(answer.status, 401, answer.text);
    }

    async function timed(guessers) {
        const times = [];
        const flood = Array.from({ length: guessers }, async () => {
            while (times.length < CALLS) {
                await guess();
            }
        });
        while (times.length < CALLS) {
            const start = performance.now();
            assert.equal((await post(cluster.edgeUrl(1), key, chat('m'))).status, 200);
            times.push(performance.now() - start);
        }
        await Promise.all(flood);
        return times;
    }

    await timed(0); // warms up
    const runs = { quiet: [], flood: [] };
    for (let pair = 0; pair < PAIRS; pair++) {
        runs.quiet.push(await timed(0));
        runs.flood.push(await timed(GUESSERS));
    }
    for (const [name, all] of Object.entries(runs)) {
        const median = (q) => quantile(all.map((times) => quantile(times, q)), 0.5).toFixed(1);
        console.log(`${name}: p50 ${median(0.5)} ms, p99 ${median(0.99)} ms`);
    }
    console.log(`${guesses} passwords were checked`);
});
