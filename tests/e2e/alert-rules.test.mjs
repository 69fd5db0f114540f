// SPDX-License-Identifier: Apache-2.0
// F48: each shipped alert rule fires in its case, and none fires on a healthy cluster. All series come
// from the /metrics of a real edge and real nodes. A case changes only their values, and promtool judges.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { portOf, scrape, startMetered } from './lib/metered.mjs';
import { temporary } from './lib/place.mjs';
import { promtool, rulesFile } from './lib/rules.mjs';
import { Tenant, chat, edgesReady, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const skip = !promtool && 'no promtool: run tools/setup --tests';
const source = readFileSync(rulesFile, 'utf8');
/** The text of each rule, by its name without "Holdfast". */
const RULES = new Map(source.split('- alert: Holdfast').slice(1).map((text) => [text.match(/\w+/)[0], text]));

// A series has one sample a minute, in promtool's notation.
const STEPS = 80;
const stays = (value) => `${value}x${STEPS}`;
const becomes = (value) => `0 0 ${stays(value)}`;
const grows = (step, from = 0) => `${from}+${step}x${STEPS}`;

/**
 * Each case is [the rule that fires, changes, the minute at which it is judged]. A key of `changes` is a
 * pattern for series, which are written as `instance name{labels}` without "holdfast_ledger_" or "holdfast_edge_".
 */
const CASES = [
    ['Down', { 'edge up': becomes(0) }],
    ['Down', { 'follower up': becomes(0) }],
    ['NoLeader', { 'leader role.*"leader"': stays(0) }],
    ['Drift', { 'follower drift_dollars': becomes(-1e-9) }],
    ['Drift', { 'follower diverged': becomes(1) }],
    ['NoRoom', { 'leader refusing': becomes(1) }],
    ['NoRoom', { '(leader|follower) room_short': becomes(1) }],
    ['DuplicateNode', { 'follower fault.*duplicate': becomes(1) }],
    ['TwoLedgers', { 'follower fault.*two_ledgers': becomes(1) }],
    ['OldNodes', { 'follower fault.*old_nodes': becomes(1) }],
    ['MapFull', { 'follower fault.*map_full': becomes(1) }],
    ['DiskSlow', { 'follower fault.*slow_disk': becomes(1) }],
    ['DiskStalls', { 'follower fault.*stalled': becomes(1) }],
    ['GoneBack', { 'follower fault.*gone_back': becomes(1) }],
    ['GoneBack', { 'follower gone_back_total': stays(1) }],
    ['AuditDrift', { 'follower audit_drift': becomes(1) }],
    ['Backup', { 'follower backup_state.*overdue': becomes(1) }],
    ['TimeAhead', { 'leader clock_seconds': grows(60, 400) }],
    ['NoPrices', { 'edge price_version': stays(0) }],
    ['UsageBroken', { 'follower fault.*usage_damaged': becomes(1) }],
    ['UsageBroken', { 'follower fault.*usage_failing': becomes(1) }],
    ['UsageLost', { 'follower usage_gaps': becomes(1) }],
    ['ArchiveFails', { 'follower fault.*unarchived': becomes(1) }],
    ['PeerBehind', { 'leader peer_lag_entries': becomes(20000) }],
    ['PeerStuck', { 'leader peer_stuck_seconds': grows(60) }],
    ['NodeStuck', { 'follower applied_index': stays(7) }],
    ['ClockOff', { 'leader peer_clock_offset_seconds': becomes(-0.3) }],
    ['ClockOff', { 'follower clock_out_of_bound': becomes(1) }],
    ['DiskFillsUp', { 'follower disk_filling': stays(1) }, 11],
    ['DiskFillsUp', { 'follower (disk_filling|room_short)': stays(1) }, 11],
    ['CertificateEnds', { 'follower certificate_remaining.*peer': stays(86400) }, 11],
    ['CertificateEnds', { 'edge certificate_remaining.*ledger"': stays(86400) }, 11],
    ['ReloadFailed', { 'follower reload_failed': becomes(1) }],
    ['ReloadFailed', { 'edge reload_failed': becomes(1) }],
    ['PaymentsFail', { 'edge payments_unavailable': stays(1) }, 16],
    ['PaymentsFail', { 'edge stripe_requests_total.*key_refused': grows(1) }, 17],
    ['TopupStuck', { 'edge topups_stuck': becomes(1) }],
    ['StripeWebhookMissing', { 'edge payment_tries_total.*"paid"': becomes(1) }, 63],
    ['PaymentNotCredited', { 'edge payment_tries_total.*mismatch': becomes(1) }],
    ['BatchesStuck', { 'edge batch_poller_unavailable': stays(1) }, 16],
    ['BatchesStuck', { 'edge batch_stuck_polls_total': becomes(1) }, 18],
    ['BatchLost', { 'edge batch_polls_total.*lost': becomes(1) }],
    ['CheckpointsStopped', { 'follower checkpoint_age_seconds': grows(60, 600), 'follower records_changed': stays(5) }],
    ['SettlementsWait', { 'edge settlements_waiting': becomes(101) }],
    ['Overruns', { 'edge overruns_total': becomes(1) }],
    ['BoundIgnored', { 'edge output_above_bound_total': becomes(1) }],
    ['OverrunsCapped', { 'leader overruns_capped_total': becomes(1) }],
    ['AlertsWait', { 'leader alerts_waiting': stays(1) }, 16],
    ['AlertsWait', { 'leader alerts_dead': becomes(1) }, 18],
    ['NoCourier', { 'channels_unserved': becomes(1) }],
    ['HistoryAtRisk', { 'leader attention.*"history"': becomes(1) }, 18],
    ['TwoVoters', { 'leader attention.*"two_voters"': becomes(1) }, 18],
    ['EdgeMissesNode', { 'leader attention.*"unreachable_node"': becomes(1) }],
    ['CertificateName', { 'leader attention.*"certificate_name"': becomes(1) }],
    ['UnconfirmedHolds', { 'leader attention.*"unconfirmed_holds"': becomes(1) }],
    ['BillDiffers', { 'leader attention.*"bill"': becomes(1) }],
    ['NoEdge', { 'leader attention.*no_edge': becomes(1) }],
];

/** The edge counts the values for these cases itself: [the rules that fire, the mock's behaviour, the model]. */
const FAILURES = [
    ...[401, 403, 429, 500].map((status) => ['ProviderFails', { mock_status: `${status}` }]),
    ['ProviderFails EdgeRefuses', { mock_status: '503' }],
    ['ProviderFails', { mock_cut_after: '0' }],
    ['ProviderFails', {}, 'nobody'],
];

/** Returns [name{labels}, value] for each series that a rule reads. */
async function samples(program) {
    const { text } = await scrape(await portOf(program));
    return [...text.matchAll(/^(\w+)(\S*) (\S+)$/gm)]
        .filter(([, name]) => new RegExp(`\\b${name}\\b`).test(source))
        .map(([, name, labels, value]) => [name + labels, Number(value)]);
}

/** Gives the edge tokens that the ledger knows, so that its services are healthy. */
async function startHealthy(t) {
    const cluster = await startMetered(t);
    const file = join(cluster.dir, 'edge-1.conf');
    for (const name of ['billing', 'batches']) {
        await cluster.ctl('service', 'make', '--name', name, '--rights', name, '--out', join(cluster.dir, `${name}.token`));
    }
    await cluster.endEdge(1);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/\[(\w+)\]\ntoken_file = stripe.key/g, '[$1]\ntoken_file = $1.token'));
    await cluster.startEdge(1);
    await edgesReady(cluster);
    await until('the gauges of payments', async () => new Map(await samples(cluster.edges.get(1))).has('holdfast_edge_topups_stuck'));
    return cluster;
}

/** Time passes in these series, or they depend on the machine of the test. promtool's clock starts at 0. */
const RUNNING = {
    '(commit|applied)_index': grows(10),
    ' clock_seconds': grows(60),
    'process_start_time_seconds': stays(0),
    'peer_clock_offset_seconds': stays(0.002),
    ' disk_filling': stays(0),
    ' attention': stays(0),
};
const keyOf = (instance, series) => `${instance} ${series.replace(/^holdfast_(ledger|edge)_/, '')}`;

/** Returns the series of the cluster as it is now. */
async function scrapeCluster(cluster) {
    const leader = await cluster.leader();
    const [follower, other] = [...cluster.nodes].filter(([id]) => id !== leader).map(([, node]) => node);
    const programs = { edge: cluster.edges.get(1), leader: cluster.nodes.get(leader), follower, other };
    const all = [];
    for (const [instance, program] of Object.entries(programs)) {
        const target = `job="holdfast-${instance === 'edge' ? 'edge' : 'ledger'}",instance="${instance}"`;
        for (const [name, value] of [['up', 1], ...await samples(program)]) {
            const series = name.includes('{') ? name.replace('{', `{${target},`) : `${name}{${target}}`;
            all.push({ key: keyOf(instance, name), series, values: stays(value) });
        }
    }
    return changed(all, RUNNING);
}

function changed(all, changes) {
    const patterns = Object.entries(changes).map(([pattern, values]) => [new RegExp(pattern), values]);
    for (const [pattern] of patterns) {
        assert.ok(all.some(({ key }) => pattern.test(key)), `no program serves ${pattern}`);
    }
    return all.map((row) => ({ ...row, values: patterns.find(([pattern]) => pattern.test(row.key))?.[1] ?? row.values }));
}

/** A test for promtool: exactly these rules fire, and each alert has the labels that its summary names. */
function promtoolTest(all, rules, changes, minute = 8) {
    const firing = (name) => {
        const labels = [...RULES.get(name).matchAll(/\$labels\.(\w+)/g)].map(([, label]) => `,${label}!=""`);
        return `ALERTS{alertstate="firing",alertname="Holdfast${name}"${labels.join('')}}`;
    };
    const names = rules.match(/\w+/g) ?? [];
    const expect = (selector, found) => ({
        expr: `group by (alertname) (${selector}) # ${JSON.stringify(changes)}`, // promtool prints this on a failure.
        eval_time: `${minute}m`,
        exp_samples: found.map((name) => ({ labels: `{alertname="Holdfast${name}"}`, value: 1 })),
    });
    return {
        interval: '1m',
        input_series: changed(all, changes).map(({ series, values }) => ({ series, values })),
        promql_expr_test: [expect(names.length > 0 ? 'ALERTS{alertstate="firing"}' : 'ALERTS', names), ...names.map((name) => expect(firing(name), [name]))],
    };
}

test('F48_each_alert_rule_has_a_case', () => {
    const tested = new Set([...CASES, ...FAILURES].flatMap(([rules]) => rules.split(' ')));
    assert.equal(RULES.size, source.match(/\balert:/g).length);
    assert.deepEqual([...tested].sort(), [...RULES.keys()].sort());
});

test('F48_each_alert_rule_fires_in_its_case_and_none_on_a_healthy_cluster', { skip }, async (t) => {
    const cluster = await startHealthy(t);
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '10' });
    const { api_key } = await tenant.key('k');
    const counters = async () => new Map((await samples(cluster.edges.get(1))).filter(([name]) => /_(calls|responses)_total/.test(name)));
    /** Makes n calls, of which `failing` have the metadata, and returns how much each counter has grown by them. */
    const count = async (n, metadata, model = 'flat', failing = n) => {
        const before = await counters();
        await Promise.all(Array.from({ length: n }, (_, i) => post(cluster.edgeUrl(1), api_key, chat(model, { metadata: i < failing ? metadata : {} }))));
        return [...await counters()].map(([name, value]) => [keyOf('edge', name).replace(/[{}*]/g, '\\$&'), value - (before.get(name) ?? 0)]);
    };
    const over = (counts, values) => Object.fromEntries(counts.filter(([, n]) => n > 0).map(([key, n]) => [key, values(n)]));

    const cases = [
        ['', over(await count(60, {}), grows), 70],
        ['', over(await count(60, { mock_status: '400' }), grows)], // These errors are the client's.
        ['', over(await count(1, { mock_status: '500' }), becomes)],
        ['', over(await count(60, { mock_status: '500' }, 'flat', 5), grows)], // Less than a tenth fail.
        ...CASES,
    ];
    for (const [rules, metadata, model] of FAILURES) {
        const counts = await count(60, metadata, model);
        cases.push([rules, over(counts, grows)], ['ProviderFails', over(counts, becomes)]); // without end, and once
    }
    const all = await scrapeCluster(cluster);
    for (const { key } of all.filter((row) => row.key.startsWith('follower fault{'))) {
        assert.ok(CASES.some(([, changes]) => Object.keys(changes).some((pattern) => key.match(pattern))), `${key} has no case`);
    }
    const file = join(temporary(t), 'rules.json'); // JSON is YAML
    writeFileSync(file, JSON.stringify({ rule_files: [rulesFile], tests: cases.map((row) => promtoolTest(all, ...row)) }));
    const said = spawnSync(promtool, ['test', 'rules', file], { encoding: 'utf8' });
    assert.equal(said.status, 0, said.stdout + said.stderr);
});
