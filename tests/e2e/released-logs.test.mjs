// SPDX-License-Identifier: Apache-2.0
// Today's programs replay the logs that earlier releases have stored (tests/released), and make their state anew.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { LAST_RELEASE, releasesWithLevel } from '../released/releases.mjs';
import { differences, openFixture } from './lib/released.mjs';
import { NODES, changedAnswers, start, succeeds, toHead } from './lib/stored.mjs';
import { readLog } from './lib/tenant.mjs';

/**
 * Returns the stored answers to check. Each check starts holdfastctl, so this is a quarter of them
 * for every release except the last. With HOLDFAST_ALL_ANSWERS=1 it is all of them.
 * released.test.mjs always checks all answers, but without a rebuild or restore.
 */
function shareOf(answers, level) {
    const checksAll = process.env.HOLDFAST_ALL_ANSWERS || level === LAST_RELEASE.level;
    return answers.filter((_, i) => checksAll || i % 4 === level % 4);
}

for (const { commit: release, level } of releasesWithLevel(1)) {
    test(`F44_the_log_of_${release}_replays_to_the_same_chain`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        for (const n of NODES) {
            const { json } = await succeeds(cluster.replay(n, ...toHead(cluster, stored)));
            const varying = { seconds: 0, data: '' };
            const { orgs } = stored.replays[0]; // for the killed node 2, the release left committed entries out of its sums
            assert.deepEqual(differences({ ...stored.replays[n - 1], orgs, ...varying }, { ...json, ...varying }), []);
            assert.notEqual(json.reports.result, 'differ');
        }
        const { chains, commands } = await readLog(cluster, 1);
        assert.ok(stored.receipts.length > 100);
        for (const { code, receipt } of stored.receipts) {
            const [index, ordinal, chain] = receipt.split(':');
            assert.equal(chains.get(Number(index)), chain, receipt);
            assert.equal(commands.find((line) => `${line.index}:${line.ordinal}` === `${index}:${ordinal}`).result.code, code, receipt);
        }
        for (const { receipt } of [stored.receipts[0], stored.receipts.at(-1)]) { // in the archive, and in the log
            await succeeds(cluster.replay(3, ...toHead(cluster, stored), '--verify-receipt', receipt));
        }
    });

    test(`F44_the_state_of_${release}_is_rebuilt_from_its_log`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        await Promise.all([1, 2].map((n) => succeeds(cluster.ledger('rebuild', n))));
        await start(cluster, [1, 2]);
        assert.deepEqual(await changedAnswers(cluster, shareOf(stored.answers, level)), []);
    });

    test(`F45_the_backup_of_${release}_is_restored_and_its_usage_is_made_anew`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        const conf = join(cluster.dir, 'cluster.conf');
        writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^uuid = \S+/m, 'uuid = 01900000-0000-7000-8000-000000000001'));
        for (const n of [1, 2]) {
            rmSync(cluster.dataDir(n), { recursive: true });
            await succeeds(cluster.ledger('restore', n, '--from', join(cluster.dir, 'backup')));
            await succeeds(cluster.replay(n, '--expect-head', stored.backup.head, '--usage', join(cluster.dataDir(n), 'usage')));
        }
        await start(cluster, [1, 2]);
        // Two holds were charged after more than 30 days. A running node has forgotten their names by then; replay has not.
        const withoutNames = stored.answers.filter(({ args }) => !/^(calls|facts)|--by (?!team|key)/.test(args.join(' ')));
        assert.deepEqual(await changedAnswers(cluster, shareOf(withoutNames, level), { isUsageNew: true }), []);
    });
}
