// SPDX-License-Identifier: Apache-2.0
// What keeping usage costs: the same calls on two clusters, one with `usage = off`. They take turns.
import { interleaved, noteRuns } from '../lib/ledger.mjs';
import { figure, median } from '../lib/table.mjs';
import { Web } from '../lib/web.mjs';
import { EDGE, measure } from './http.mjs';

export default {
    name: 'usage',
    title: 'Calls through one plain edge, with usage off and on',
    async run(ctx) {
        const { result, quick } = ctx;
        const cases = [];
        for (const usage of ['off', 'on']) {
            const web = await Web.start(ctx, { nodeConf: `\n[report]\nusage = ${usage}\n` });
            const target = { name: EDGE, url: web.cluster.edgeUrl(1), program: web.edge };
            cases.push({ name: `usage ${usage}`, measure: () => measure(ctx, web, target, quick ? 16 : 64) });
        }
        result.columns = [
            { key: 'per_second', head: 'calls/s' },
            { key: 'p50', head: 'p50, ms', digits: 2 },
            { key: 'p99', head: 'p99, ms', digits: 2 },
            { key: 'nodes_us', head: 'CPU a call, µs: three nodes', digits: 1 },
        ];
        result.rows = await interleaved(ctx, cases);
        noteRuns(result);
        const [off, on] = result.rows.map((row) => row.runs.map((one) => one.per_second));
        const share = 100 * median(on.map((speed, k) => speed / off[k]));
        result.verdicts.push({ goal: 'at least 97 % of the calls/s with usage off', measured: `${figure(share, 1)} %`, met: share >= 97 });
    },
};
