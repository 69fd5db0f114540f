// SPDX-License-Identifier: Apache-2.0
// Compares a reseller's requests in an organisation of 100 customers and in a large one.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { foundReseller, inParallel, labelOf, signUp } from '../e2e/lib/customers.mjs';
import { DESKTOP, WITH_DASHBOARD, launchBrowser } from '../e2e/lib/dashboard.mjs';
import { chat, importPrices, post, priced } from '../e2e/lib/tenant.mjs';
import { summary } from './lib/table.mjs';

const USAGE = `usage: tests/isolate node tests/bench/customers.mjs [--customers N] [--pairs N]

Prints Markdown tables. The exit status is 1 if a target is missed. HOLDFAST_BIN names the
programs. See docs/develop/benchmarks.md.

  --customers N  of the large organisation (default: 100000)
  --pairs N      runs in each organisation (default: 10)`;

const FEW = 100;
const REQUESTS = 20; // of each kind in one run
const RATIO_MAX = 2;
const PAGE_MS_MAX = 2000;
const STRIDE = 7919; // A prime, so that the requests visit customers all over the organisation.

const { values: flags } = parseArgs({ options: {
    customers: { type: 'string', default: '100000' }, pairs: { type: 'string', default: '10' }, help: { type: 'boolean' } } });

const median = (values) => summary(values).median;
const printRow = (...cells) => console.log(`| ${cells.join(' | ')} |`);

async function timed(work) {
    const began = performance.now();
    await work();
    return performance.now() - began;
}

/** Each organisation has its own cluster, so the small one shares no cache or file with the large one. */
async function startSite(t, count) {
    const cluster = await Cluster.start(t, WITH_DASHBOARD);
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.0001' }) });
    const { org, admin } = await foundReseller(cluster, 'reseller');
    const site = { cluster, org, admin, count, turn: 0, upgraded: new Set() };
    site.fillMs = await timed(async () => {
        site.secrets = await inParallel(count, async (n) => (await signUp(admin, labelOf(n))).api_key);
    });
    return site;
}

const nextCustomer = (site) => 1 + (++site.turn * STRIDE) % site.count;

/** Each returns the time of one request. */
const KINDS = {
    async 'sign-up'(site) {
        const label = `new-${++site.turn}`;
        const ms = await timed(() => signUp(site.admin.with({ 'idempotency-key': label }), label));
        await site.admin.ok('key/revoke', { key: label });
        return ms;
    },
    upgrade(site) {
        const n = nextCustomer(site);
        const team = site.upgraded.delete(n) ? 'free' : 'pro';
        if (team === 'pro') {
            site.upgraded.add(n);
        }
        return timed(() => site.admin.ok('key/set', { key: labelOf(n), team }));
    },
    '`key show`': (site) => timed(() => site.admin.ok(`key/show?key=${labelOf(nextCustomer(site))}`)),
    call: (site) => timed(async () => {
        const body = chat('flat', { metadata: { mock_latency_ms: 0, mock_tokens: 1 } });
        assert.equal((await post(site.cluster.edgeUrl(1), site.secrets[nextCustomer(site) - 1], body)).status, 200);
    }),
};

async function runOf(site, request) {
    const times = [];
    for (let i = 0; i < REQUESTS; i++) {
        times.push(await request(site));
    }
    return median(times);
}

async function compareRequests(small, large, pairs) {
    printRow('request', `${FEW} customers, ms`, `${large.count} customers, ms`, 'ratio');
    console.log('|---|---|---|---|');
    for (const [name, request] of Object.entries(KINDS)) {
        const runs = new Map([[small, []], [large, []]]);
        for (let pair = 0, order = [small, large]; pair < pairs; pair++, order.reverse()) {
            for (const site of order) {
                runs.get(site).push(await runOf(site, request));
            }
        }
        const ratio = median(runs.get(large).map((ms, pair) => ms / runs.get(small)[pair]));
        printRow(name, median(runs.get(small)).toFixed(2), median(runs.get(large)).toFixed(2), judged(ratio, RATIO_MAX, 2));
    }
}

function judged(value, most, digits) {
    if (value <= most) {
        return value.toFixed(digits);
    }
    process.exitCode = 1;
    return `${value.toFixed(digits)} missed`;
}

/** The search is for the label of one of the newest keys. */
async function measurePage(t, site, runs) {
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await site.cluster.ctl('web', '--org', site.org)).link);
    await page.getByRole('heading', { level: 1 }).waitFor();
    const rows = page.locator('.card > table tbody tr');
    const opens = [], finds = [];
    for (let run = 0; run < runs; run++) {
        const label = labelOf(site.count - run);
        await page.goto('about:blank');
        opens.push(await timed(async () => {
            await page.goto(`${site.cluster.made.web}/#/keys`, { waitUntil: 'commit' });
            await rows.nth(1).waitFor();
        }));
        finds.push(await timed(async () => {
            await page.getByLabel('Find a key').fill(label);
            await rows.nth(1).waitFor({ state: 'detached' });
            await rows.getByText(label, { exact: true }).first().waitFor();
        }));
    }
    console.log('\n| Keys page | opens, ms | finds a key, ms | both, ms |\n|---|---|---|---|');
    const both = median(opens.map((ms, run) => ms + finds[run]));
    printRow(`${site.count} customers`, median(opens).toFixed(0), median(finds).toFixed(0), judged(both, PAGE_MS_MAX, 0));
}

const [customers, pairs] = [Number(flags.customers), Number(flags.pairs)];
if (flags.help) {
    console.log(USAGE);
} else if (!Number.isInteger(customers) || customers < FEW || !Number.isInteger(pairs) || pairs < 1) {
    console.error(`--customers needs a whole number from ${FEW} up, and --pairs one from 1 up`);
    process.exitCode = 2;
} else {
    const endings = [];
    const t = { after: (end) => endings.push(end) };
    try {
        const [small, large] = [await startSite(t, FEW), await startSite(t, customers)];
        console.log(`${customers} customers signed up in ${(large.fillMs / 1000).toFixed(1)} s.\n`);
        await compareRequests(small, large, pairs);
        await measurePage(t, large, pairs);
    } finally {
        for (const end of endings) {
            await end();
        }
    }
}
