// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 9: lists of models, SCIM, provisional prices,
// quotas of batches and debts. service.mjs calls it while its edge runs. `w` is the World of make.mjs.
import { Scim } from '../e2e/lib/scim.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { CENT, HOUR_US, hold, reserve, settle } from './holds.mjs';

/** [org, command] of the answers that fixture.json keeps about this part. */
export const LATER_READS = [
    ['hooli', 'batch quota'], ['hooli', 'limit list'], ['umbrella', 'member list --all'], ['umbrella', 'settings show'],
    ['umbrella', 'token list'], ['umbrella', 'usage --since YEAR-03-01 --until YEAR-04-01 --by model'], ['indebted', 'billing show'],
];

async function access(w) {
    await w.ctl('umbrella', 'team create --name narrow --models small');
    await w.ctl('umbrella', 'team create --name blocked');
    await w.key('umbrella', 'narrow', '--team narrow');
    await w.key('umbrella', 'blocked', '--team blocked');
    await w.ctl('umbrella', 'team set --team blocked --blocked yes');
    await w.ctl('umbrella', 'settings set --models small,large,large-*');
    await w.send(reserve(w, 'blocked'), 'KEY_BLOCKED');
    await w.send(reserve(w, 'narrow', { model: 'large' }), 'MODEL_NOT_ALLOWED');
    await w.ctl('hooli', 'limit put --scope member --subject * --tpm 900000 --skip-cache-reads yes');
    await w.send(settle(await hold(w, null, 'personal', { least_tokens: 40, cached_tokens: 30, cacheable: true })));
}

async function provision(w) {
    const made = await w.ctl('umbrella', 'token create --label directory --role scim --expires never');
    const scim = new Scim(made);
    await scim.create('gus@example.com', { externalId: 'gus' });
    await scim.turn((await scim.create('hal@example.com')).id, false);
    await scim.gets(204, 'DELETE', `/Users/${(await scim.create('ida@example.com')).id}`);
    w.tokens.directory = made.admin_token;
}

/** One model gets its true price, and its surplus back. The other still waits for its price. */
async function provisionalPrices(w) {
    for (const model of ['large-2', 'large-3']) {
        await w.send(settle(await hold(w, null, 'umbrella', { model, like: 'large' }), { factor_ppm: 2_000_000 }));
    }
    await w.ctl(null, 'price set large-2 --like small');
    w.priceVersion++;
    await until('the surplus', async () => (await w.ctl(null, 'price rebate')).given_back_nanos > 0);
}

/** Of $1, all is taken back while a call holds 60 cents. */
async function debt(w) {
    await w.org('indebted', '--fee-ppm 0');
    await w.ctl('indebted', 'deposit --amount 1');
    await w.key('indebted', 'indebted');
    await hold(w, 'owed', 'indebted', { amount: 60 * CENT, ttl_us: 12 * HOUR_US });
    await w.ctl('indebted', 'chargeback --amount 1');
}

export async function laterService(w) {
    await w.org('umbrella', '--provisional-prices yes');
    await w.ctl('umbrella', 'deposit --amount 10');
    await w.key('umbrella', 'umbrella');
    await access(w);
    await provision(w);
    await provisionalPrices(w);
    await debt(w);
    await w.ctl('hooli', 'batch set --shared-list yes --max-requests 200');
    await w.send(['batch_use', { cred: w.keys.hooli.api_key }, { batch: 1, requests: 1 }]);
}
