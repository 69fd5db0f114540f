// SPDX-License-Identifier: Apache-2.0
// F48, F20: the alert rules fire on a follower that does not get on while the cluster does, and on spending
// alerts that reach nobody. Figures are made up here, minute by minute; promtool judges.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root, temporary } from './lib/place.mjs';

const promtool = [join(root, 'build/tools/promtool/usr/bin/promtool'), '/usr/bin/promtool'].find(existsSync);
const skip = !promtool && 'no promtool: run tools/setup --tests';
const rules = join(root, 'tools/packaging/holdfast-alerts.yml');
const node = (n) => ({ job: 'holdfast-ledger', instance: `ledger-${n}` });

/** series: [name, labels, values every 15 s]; alerts: {rule: labels of those that fire then}. */
function judge(t, series, alerts, minutes = 6) {
    const file = join(temporary(t), 'rules.json'); // JSON is YAML
    const text = (labels) => Object.entries(labels).map(([key, value]) => `${key}="${value}"`).join(',');
    writeFileSync(file, JSON.stringify({
        rule_files: [rules],
        evaluation_interval: '15s',
        tests: [{
            interval: '15s',
            input_series: series.map(([name, labels, values]) => ({ series: `${name}{${text(labels)}}`, values })),
            alert_rule_test: Object.entries(alerts).map(([alertname, expected]) => ({
                alertname,
                eval_time: `${minutes}m`,
                exp_alerts: expected.map(({ exp_labels, summary }) => ({
                    exp_labels: { severity: 'warning', ...exp_labels }, exp_annotations: { summary },
                })),
            })),
        }],
    }));
    execFileSync(promtool, ['test', 'rules', file], { stdio: 'pipe' });
}

const commits = [1, 2, 3].map((n) => ['holdfast_ledger_commit_index', node(n), '1000+1x40']);
const applies = (n, values) => ['holdfast_ledger_applied_index', node(n), values];

test('F48_a_follower_that_gets_nothing_raises_an_alert_though_it_lacks_few_entries', { skip }, (t) => {
    judge(t, [
        ...commits.slice(0, 2), ['holdfast_ledger_commit_index', node(3), '1000x40'],
        applies(1, '1000+1x40'), applies(2, '1000+1x40'), applies(3, '1000x40'),
        ['holdfast_ledger_peer_stuck_seconds', { ...node(1), peer: '2' }, '0x40'],
        ['holdfast_ledger_peer_stuck_seconds', { ...node(1), peer: '3' }, '0+15x40'],
    ], {
        HoldfastPeerStuck: [{ exp_labels: { ...node(1), peer: '3' },
            summary: 'Node 3 is missing committed entries and has made no progress for 360 s' }],
        HoldfastNodeStuck: [{ exp_labels: node(3),
            summary: 'Node ledger-3 has applied nothing for two minutes, while others have' }],
    });
});

test('F48_followers_that_get_on_and_idle_nights_raise_none', { skip }, (t) => {
    judge(t, [
        ...commits, applies(1, '1000+1x40'), applies(2, '999+1x40'), applies(3, '0+600x40'),
        ['holdfast_ledger_peer_stuck_seconds', { ...node(1), peer: '3' }, '0 1 0 2 20 0 1x34'],
    ], { HoldfastPeerStuck: [], HoldfastNodeStuck: [] });
    judge(t, [1, 2, 3].flatMap((n) => [['holdfast_ledger_commit_index', node(n), '1000x40'], applies(n, '1000x40')]),
        { HoldfastNodeStuck: [] });
});

test('F20_alerts_that_reach_nobody_raise_one_for_the_operator', { skip }, (t) => {
    const summary = "Spending alerts are not being delivered. 'holdfastctl outbox list' says why; delivery requires an edge with a [courier] section";
    const fires = { HoldfastAlertsWait: [{ exp_labels: {}, summary }] };
    const series = (name, values) => [1, 2].map((n) => [`holdfast_ledger_alerts_${name}`, node(n), values]);
    judge(t, series('waiting', '0 1x200'), fires, 20);
    judge(t, series('dead', '0 3x200'), fires, 20);
    judge(t, [...series('waiting', '0 4x20 0x200'), ...series('dead', '3x220')], { HoldfastAlertsWait: [] }, 20);
});

test('F48_other_causes_for_which_every_call_is_refused_raise_an_alert', { skip }, (t) => {
    const edge = (n) => ({ job: 'holdfast-edge', instance: `edge-${n}` });
    const critical = (labels, summary) => [{ exp_labels: { severity: 'critical', ...labels }, summary }];
    judge(t, [
        ['holdfast_ledger_clock_seconds', node(1), '86400x40'],
        ['holdfast_edge_responses_total', { ...edge(1), status: '503' }, '0+9x40'],
        ['holdfast_edge_responses_total', { ...edge(2), status: '503' }, '0+1x40'],
        ['holdfast_edge_responses_total', { ...edge(2), status: '200' }, '0+9x40'],
        ['holdfast_edge_price_version', edge(1), '0x40'],
        ['holdfast_edge_price_version', edge(2), '3x40'],
    ], {
        HoldfastTimeAhead: critical({}, "The ledger's time is ahead. Once it is ten minutes ahead, every call is refused: correct the clocks, then run 'holdfastctl cluster set-time'"),
        HoldfastEdgeRefuses: critical({ instance: 'edge-1' }, "Edge edge-1 answers most calls with 503: see its log, and 'holdfastctl status'"),
        HoldfastNoPrices: critical(edge(1), "Edge edge-1 has no prices, so it refuses every call: run 'holdfastctl price import --built-in'"),
    });
});

test('F48_a_node_that_went_back_and_caught_up_between_two_scrapes_raises_an_alert', { skip }, (t) => {
    judge(t, [1, 2].flatMap((n) => [
        ['holdfast_ledger_fault', { ...node(n), name: 'gone_back' }, '0x40'],
        ['holdfast_ledger_gone_back_total', node(n), `${n - 1}x40`],
        ['process_start_time_seconds', node(n), '0x40'],
    ]), {
        HoldfastGoneBack: [{
            exp_labels: { severity: 'critical', ...node(2) },
            summary: "Node ledger-2 was reverted to an old copy of its data, which can lose charges. Seed a node instead; 'holdfastctl status' says whether it has caught up",
        }],
    });
});
