// SPDX-License-Identifier: Apache-2.0
// The weekly price update of `holdfastctl run`, and so of the image.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import test from 'node:test';
import { FREE_PORTS, Machine, childrenOf, startMock } from './lib/set-up.mjs';

const DAY_S = 86_400;
const PRICES = { 'new-model': { litellm_provider: 'openai', mode: 'chat', input_cost_per_token: 1e-6, output_cost_per_token: 2e-6 } };

test('run updates the prices each week, only if setup had --price-timer', async (t) => {
    let [downloads, status] = [0, 200];
    const catalogue = createServer((_, response) => {
        downloads++;
        response.writeHead(status).end(JSON.stringify(PRICES));
    }).listen(0, '127.0.0.1');
    t.after(() => catalogue.close());
    await once(catalogue, 'listening');
    const m = new Machine(t, await startMock(t));
    m.env.HOLDFAST_PRICES_URL = `http://127.0.0.1:${catalogue.address().port}/`;
    const file = m.file('price-timer');
    const updatedAgo = (days) => writeFileSync(file, `${Math.floor(Date.now() / 1000 - days * DAY_S)}\n`);

    // A due update starts with the edge. Once the edge serves, the update is a child or has downloaded.
    async function assertNoUpdate() {
        const before = downloads;
        const keeper = await m.run();
        assert.equal(childrenOf(keeper.pid).holdfastctl, undefined);
        await keeper.end();
        assert.equal(downloads, before);
    }
    async function assertUpdate(result) {
        const before = downloads;
        const keeper = await m.run();
        assert.equal((await keeper.waitLine(/weekly price update (is done|failed)/))[1], result, keeper.story());
        await m.ctl('price', 'show', 'new-model');
        await keeper.end();
        assert.equal(downloads, before + 1);
    }

    await m.setup(...FREE_PORTS);
    assert.equal(existsSync(file), false);
    await m.setup('--price-timer');
    await assertUpdate('is done');
    await m.setup('--price-timer'); // A container gives the flag at each start.
    await assertNoUpdate();

    updatedAgo(6.9);
    await assertNoUpdate();
    updatedAgo(7.1);
    const overdue = readFileSync(file, 'utf8');
    status = 503;
    await assertUpdate('failed');
    assert.equal(readFileSync(file, 'utf8'), overdue);
    status = 200;
    updatedAgo(-400);
    await assertUpdate('is done');

    rmSync(file);
    await assertNoUpdate();
});
