// SPDX-License-Identifier: Apache-2.0
// Today's programs on the clusters that earlier releases have stored (tests/released). For b675346, see migrate.test.mjs.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { LAST_RELEASE, releasesWithLevel } from '../released/releases.mjs';
import { Port } from './lib/port.mjs';
import { NEW_LEVEL, adoptJournals, openFixture } from './lib/released.mjs';
import { call, changedAnswers, isRaise, proveAll, start, startEdge } from './lib/stored.mjs';
import { nanos, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

/** A call with a stored key is charged as it says. Keys that were refused stay refused. */
async function goesOn(cluster, { keys, orgs }) {
    const balance = async () => (await cluster.ctl('org', 'show', '--org', orgs.globex)).balance_nanos;
    const before = await balance();
    const { status, headers } = await call(cluster, keys.globex);
    assert.equal(status, 200);
    const cost = nanos(headers.get('x-holdfast-request-cost'));
    assert.ok(cost > 0);
    assert.equal(await balance(), before - cost);
    const expected = { 'web': 200, 'rotated': 200, 'before rotation': 401, 'revoked': 401, 'expired': 401, 'tight': 429, 'initech': 402 };
    for (const [name, wanted] of Object.entries(expected)) {
        assert.equal((await call(cluster, keys[name])).status, wanted, name);
    }
    const again = await cluster.tryCtl('deposit', '--amount', '5', '--reference', 'pay-1', '--org', orgs.acme);
    assert.equal(again.json.error.code, 'REFERENCE_USED');
}

async function tokensKeepTheirRights(port, { tokens, orgs: { acme: org } }) {
    const outcomesOf = async (cred) => [
        await port.query('audit', { cred, org }),
        ...await port.batch([['team_create', { cred, org }, { name: 'new' }], ['deposit', { cred, org }, { amount: 1 }]]),
    ].map(({ code }) => code);
    assert.deepEqual(await outcomesOf(tokens.viewer), ['OK', 'FORBIDDEN', 'FORBIDDEN']);
    assert.deepEqual(await outcomesOf(tokens.admin), ['OK', 'OK', 'FORBIDDEN']);
}

for (const { commit: release } of releasesWithLevel(1)) {
    test(`F43_the_cluster_of_${release}_answers_as_before_and_goes_on`, async (t) => {
        const { cluster, stored, clock } = await openFixture(t, release);
        const acme = () => cluster.ctl('org', 'show', '--org', stored.orgs.acme);
        await start(cluster);
        assert.deepEqual(await changedAnswers(cluster, stored.answers), []);

        await t.test('the settlement in the journal arrives once', async () => {
            const journals = join(cluster.dir, 'data/edge-1');
            cpSync(journals, `${journals}.kept`, { recursive: true });
            const before = await acme();
            await startEdge(cluster);
            const settled = await until('the settlement', async () => {
                const org = await acme();
                return org.open_holds === before.open_holds - 1 && org;
            });
            assert.equal(settled.settled, before.settled + 1);
            assert.ok(settled.usage_nanos > before.usage_nanos);
            await cluster.endEdge(1);
            cpSync(`${journals}.kept`, journals, { recursive: true }); // as if the edge had died before it noted the answer
            adoptJournals(journals);
            await startEdge(cluster);
            const results = await until('the second settlement', async () => {
                const sent = (await readLog(cluster, 1)).commands
                    .filter(({ command }) => command.command === 'settle' && command.body.hold === stored.holds.journal.hold);
                return sent.length === 2 && sent.map(({ result }) => result.code);
            }, { everyMs: 200 });
            assert.deepEqual(results, ['OK', 'OK']);
            assert.deepEqual(await acme(), settled);
        });

        await t.test('at the level of the last release', async () => {
            assert.equal((await cluster.ctl('cluster', 'status')).level, LAST_RELEASE.level);
            assert.equal((await cluster.ctl('audit', '--group')).audit.filter(isRaise).length, 1);
            await goesOn(cluster, stored);
            await tokensKeepTheirRights(await Port.open(t, cluster, clock), stored);
        });

        await t.test('at the highest level', async () => {
            assert.equal((await cluster.ctl('cluster', 'upgrade')).changed, NEW_LEVEL > LAST_RELEASE.level);
            await goesOn(cluster, stored);
            await proveAll(cluster, stored);
        });
    });

    test(`F43_the_cluster_of_${release}_starts_years_later`, async (t) => {
        const { cluster, stored } = await openFixture(t, release, { later: '2040-06-01T00:00Z' });
        await start(cluster);
        await startEdge(cluster);
        assert.equal((await call(cluster, stored.keys.globex)).status, 200);
        await proveAll(cluster, stored);
    });
}
