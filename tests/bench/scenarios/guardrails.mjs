// SPDX-License-Identifier: Apache-2.0
// What guardrails and limits cost: calls with a prompt of 1 KB, by an org that has none and by one that has both.
// They take turns.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { interleaved, noteRuns } from '../lib/ledger.mjs';
import { figure, median } from '../lib/table.mjs';
import { MODEL, Web } from '../lib/web.mjs';
import { EDGE, measure } from './http.mjs';

const PROSE = 'Please summarise the notes of our meeting on 12 March. The warehouse in Leeds shipped 4,200 orders last week, '
    + 'which is 8 % more than planned. Two suppliers were late, and the team asks whether we should change the contract. ';

export default {
    name: 'guardrails',
    title: 'Calls with 1 KB prompts through one plain edge, with guardrails and limits',
    async run(ctx) {
        const { result, quick } = ctx;
        const web = await Web.start(ctx);
        const { tenant, key } = await web.org('guarded');
        await tenant.ctl('guardrail', 'put', '--name', 'all', '--pii', 'redact', '--secrets', 'block', '--injection', 'flag',
            '--words', 'block', '--word-list', Array.from({ length: 1000 }, (_, i) => `project${i}`).join());
        await tenant.ctl('guardrail', 'bind', '--name', 'all', '--scope', 'org');
        for (const whose of [['org'], ['team', '--subject', 'bench'], ['key', '--subject', 'bench']]) {
            await tenant.ctl('limit', 'put', '--scope', ...whose, '--rpm', '100000000', '--tpm', '4000000000');
        }
        const cases = [
            ['neither', web.key, ''],
            ['guardrails and limits', key, ''],
            ['the same, and each prompt has an address to redact', key, 'I am ada@lovelace.org. '],
        ].map(([name, own, start], i) => {
            const body = join(web.cluster.dir, `body-${i}.json`);
            writeFileSync(body, JSON.stringify({ model: MODEL, max_tokens: 64, messages: [{ role: 'user', content: start.padEnd(1024, PROSE) }] }));
            const target = { name: EDGE, url: web.cluster.edgeUrl(1), program: web.edge, key: own, more: ['--body', body] };
            return { name, measure: () => measure(ctx, web, target, quick ? 16 : 64) };
        });
        result.columns = [
            { key: 'per_second', head: 'calls/s' },
            { key: 'p50', head: 'p50, ms', digits: 2 },
            { key: 'own_us', head: 'CPU a call, µs: edge', digits: 1 },
            { key: 'nodes_us', head: 'three nodes', digits: 1, single: true },
        ];
        result.rows = await interleaved(ctx, cases);
        noteRuns(result);
        const [without, guarded] = result.rows.map((row) => row.runs.map((one) => one.per_second));
        const share = 100 * median(guarded.map((speed, k) => speed / without[k]));
        result.verdicts.push({ goal: 'at least 85 % of the calls/s without guardrails and limits', measured: `${figure(share)} %`, met: share >= 85 });
    },
};
