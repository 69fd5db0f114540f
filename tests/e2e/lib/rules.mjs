// SPDX-License-Identifier: Apache-2.0
// The shipped alert rules, judged by promtool on the figures that a running node serves.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, temporary } from './place.mjs';
import { until } from './wait.mjs';

export const promtool = [join(root, 'build/tools/promtool/usr/bin/promtool'), '/usr/bin/promtool'].find(existsSync);
export const prometheus = [join(root, 'build/tools/promtool/usr/bin/prometheus'), '/usr/bin/prometheus'].find(existsSync);
export const rulesFile = join(root, 'tools/packaging/holdfast-alerts.yml');

/** Before node n starts: it will serve metrics on a free port. */
export function serveMetrics(cluster, n) {
    const file = join(cluster.dir, `node-${n}.conf`);
    writeFileSync(file, readFileSync(file, 'utf8').replace('[node]\n', '[node]\nmetrics = 127.0.0.1:0\n'));
}

/**
 * Waits until the rules agree with `expected`, if the node's figures stayed as they are for six minutes.
 * @param {Record<string, boolean>} expected name of a rule -> whether it fires
 */
export async function firing(node, expected) {
    if (!promtool) {
        console.log('skipped: the check of the alert rules, because there is no promtool. Run tools/setup --tests');
        return;
    }
    const [, port] = await node.waitLine(/metrics_listening.*"port":(\d+)/);
    const file = join(temporary(), 'rules.json'); // JSON is YAML
    await until(`the alerts ${JSON.stringify(expected)}`, async () => {
        const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
        writeFileSync(file, JSON.stringify({
            rule_files: [rulesFile],
            tests: [{
                interval: '1m',
                input_series: [...text.matchAll(/^(holdfast\S+) (\S+)$/gm)]
                    .map(([, series, value]) => ({ series, values: `${value}x7` })),
                promql_expr_test: Object.entries(expected).map(([name, fires]) => ({
                    expr: `count(ALERTS{alertname="${name}",alertstate="firing"})`,
                    eval_time: '6m',
                    exp_samples: fires ? [{ labels: '{}', value: 1 }] : [],
                })),
            }],
        }));
        return execFileSync(promtool, ['test', 'rules', file], { stdio: 'pipe' });
    }, { everyMs: 100 });
}
