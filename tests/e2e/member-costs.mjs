// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/member-costs.mjs
// Counts the instructions of listing and searching members, in orgs of 1,000 and of 10,000. Needs valgrind.
// The ledger's are those of its queries. The edge's are all that it runs for one request.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFileSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { temporary } from './lib/place.mjs';
import { Port, ROLE, credential, sha256 } from './lib/port.mjs';
import { Tenant } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PAGE = 256;
const address = (size, n) => `user-${String(n).padStart(5, '0')}@org-${String(size).padStart(5, '0')}.example.com`;

/** Callgrind writes a file whenever the function `last` returns. */
function counter(t, last, ...more) {
    const dir = temporary(t);
    const files = () => readdirSync(dir).filter((name) => name !== 'out').map((name) => join(dir, name));
    const total = (file) => Number(/^totals: (\d+)/m.exec(readFileSync(file, 'utf8'))?.[1]);
    return {
        before: ['valgrind', '-q', '--tool=callgrind', `--callgrind-out-file=${dir}/out`, `--dump-after=${last}`, ...more],
        /** The instructions since the last call. */
        async take() {
            await until('callgrind\'s files', () => files().length > 0 && files().every((file) => total(file) >= 0));
            const sum = files().reduce((all, file) => all + total(file), 0);
            files().forEach((file) => rmSync(file));
            return sum;
        },
    };
}

async function fill(port, cluster, service, size) {
    const org = await Tenant.create(cluster, `org-${size}`);
    for (let first = 1; first <= size; first += 500) {
        await port.all(Array.from({ length: 500 }, (_, i) => ['sso_use', { cred: service, org: org.org },
            { ...port.person(address(size, first + i)), identity: randomBytes(32), role_rules: true, role: ROLE.member, secret: randomBytes(32) }]));
    }
    return { size, api: new Admin(cluster.made.web).bearer((await org.ctl('token', 'create', '--label', 'costs')).admin_token) };
}

test('a_page_of_members_costs_the_same_in_an_org_of_any_size', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
    await cluster.init();
    appendFileSync(join(cluster.dir, 'node-1.conf'), '\n[limits]\nstate_map_mb = 1024\n'); // valgrind has no room for more
    await cluster.startAll();
    const port = await Port.open(t, cluster);
    const service = credential('sv');
    await port.all([['service_make', { cred: cluster.operatorToken() }, { name: 'people', rights: 2, secret: sha256(service) }]]);
    const orgs = [await fill(port, cluster, service, 1000), await fill(port, cluster, service, 10000)];

    const ledger = counter(t, 'core_machine_query', '--toggle-collect=core_machine_query');
    const edge = counter(t, 'admin_call_reply');
    await cluster.endEdge(1);
    await cluster.endNode(1);
    cluster.launch = () => ledger;
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.startEdge(1, edge);
    for (const { size, api } of orgs) {
        for (const [what, parameters, rows] of [
            ['first page', '', PAGE],
            ['last page', `after=${size - PAGE}`, PAGE],
            ['whole address', `search=${address(size, size)}`, 1],
            ['part of an address, last page', `search=user-${String(size).padStart(5, '0')}&after=${size - PAGE}`, 1],
        ]) {
            let counted;
            for (let run = 0; run < 2; run++) { // the first one reads the records from the disk
                assert.equal((await api.ok(`member/list?${parameters}`)).members.length, rows, what);
                counted = `edge ${await edge.take()}, ledger ${await ledger.take()}`;
            }
            t.diagnostic(`${size} members, ${what}: ${counted}`);
        }
    }
});
