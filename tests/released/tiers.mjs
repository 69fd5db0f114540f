// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 20: defaults that a team's default or a name's own budget replaces, and
// the ends of a name with a routing suffix. It also stores labels that are the numbers of other records. service.mjs calls it
// while its edge runs. `w` is the World of make.mjs.
import { CENT, hold, reserve, settle } from './holds.mjs';
import { suffixed } from './routing.mjs';

/** The commands whose output is saved in fixture.json, as pairs of an org and a command. */
export const TIER_READS = ['budget list', 'key list', 'budget show --budget free --name ann', 'budget show --budget free --name vip']
    .map((words) => ['vandelay', words]);

/** The fields of a call for this customer. */
export const ofCustomer = (customer, cents) => ({ customer, amount: cents * CENT });

/** A customer has 10 cents a month, or 20 through the team's key. `vip` has 50. */
async function tiers(w) {
    const monthly = 'budget put --scope customer --window monthly';
    await w.ctl('vandelay', 'team create --name pro');
    await w.key('vandelay', 'shop');
    await w.key('vandelay', 'pro-shop', '--team pro');
    await w.ctl('vandelay', `${monthly} --subject * --limit 0.10 --default yes --label free`);
    await w.ctl('vandelay', `${monthly} --subject * --limit 0.20 --default yes --team pro --label pro`);
    await w.ctl('vandelay', `${monthly} --subject vip --limit 0.50 --label paid`);
    for (const [key, customer, cents] of [['shop', 'ann', 10], ['pro-shop', 'bo', 20], ['shop', 'vip', 50]]) {
        await w.send(reserve(w, key, ofCustomer(customer, cents + 1)), 'REQUEST_EXCEEDS_BUDGET');
        await w.send(settle(await hold(w, null, key, ofCustomer(customer, cents))));
    }
}

async function modelWithoutVendor(w) {
    await w.ctl('vandelay', 'budget put --scope model --subject routed --window monthly --limit 0.06 --label routed');
    await w.send(reserve(w, 'shop', suffixed('floor', 7 * CENT)), 'REQUEST_EXCEEDS_BUDGET');
}

/** Key 3 has the label "4", and key 4 has the label "3". */
async function labelsOfDigits(w) {
    await w.key('vandelay', '4');
    await w.key('vandelay', '3');
}

export async function tierService(w) {
    await w.org('vandelay', '--fee-ppm 0');
    await w.ctl('vandelay', 'deposit --amount 100');
    await tiers(w);
    await modelWithoutVendor(w);
    await labelsOfDigits(w);
}
