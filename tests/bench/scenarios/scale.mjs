// SPDX-License-Identifier: Apache-2.0
// Whether CPU time and memory grow faster than the size: a turn, the open streams and an org's members, each at the
// usual size and at ten times that. Each run has a new edge.
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '../../e2e/lib/admin.mjs';
import { credential, Port, ROLE, sha256 } from '../../e2e/lib/port.mjs';
import { post, Tenant } from '../../e2e/lib/tenant.mjs';
import { conversation, smallChat, STREAMED } from '../lib/bodies.mjs';
import { calls, endless, streams, WHOLE_STREAM } from '../lib/calls.mjs';
import { NO_PROVIDER } from '../lib/ledger.mjs';
import { cpuSeconds, peak } from '../lib/machine.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';
import { figure } from '../lib/table.mjs';
import { Web } from '../lib/web.mjs';

const FILES_BESIDE = 1000; // that an edge keeps for other things than calls
const LISTS = 5; // of members, in a run

const holdfastOf = (stage) => stage.targets.find((target) => target.id === HOLDFAST);

/** A load is {runs, name(size), prepare(size)}. prepare returns the function that measures {cpu_ms, mib}. */
async function turns(ctx) {
    const stage = await setStage(ctx, { asIf: STREAMED, peers: [] });
    const target = holdfastOf(stage);
    return {
        name: (bytes) => `a turn of ${figure(bytes / 1000)} KB, 16 at once`,
        prepare(bytes) {
            const args = ['--clients', ctx.quick ? 2 : 16, ...conversation(stage, bytes), ...WHOLE_STREAM];
            return async () => {
                await target.web.freshEdge();
                await post(target.url, target.key, smallChat(STREAMED));
                const risen = peak(target.web.edge.pid);
                const run = await calls(ctx, target, args);
                return { ...run, cpu_ms: run.us?.gateway / 1000, mib: risen() };
            };
        },
    };
}

async function openStreams(ctx) {
    const intervalMs = ctx.quick ? 100 : 2000;
    const stage = await setStage(ctx, { asIf: endless(intervalMs), peers: [] });
    const target = holdfastOf(stage);
    const conf = join(target.web.cluster.dir, 'edge-1.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', '[edge]\nmemory = 3500000000\n')); // for 10,000 streams of one key
    const body = stage.file('stream', smallChat({ ...STREAMED, max_tokens: 100_000 }));
    return {
        runs: 1, // the larger one takes a minute to open
        name: (count) => `an event in each of ${figure(count)} streams`,
        prepare: (count) => async () => {
            await target.web.freshEdge();
            const risen = peak(target.web.edge.pid);
            try {
                const run = await streams(ctx, target, { count, body, seconds: ctx.quick ? ctx.seconds : 2 });
                return { ...run, cpu_ms: run.us?.gateway * count / 1000, mib: risen() };
            } finally {
                await target.web.cluster.killEdge(1); // it would read on
                await stage.providers[0].restart();
            }
        },
    };
}

/** 1,000, or fewer hundreds if the edge may not open two files for each of ten times as many. */
function usualStreams({ result }) {
    const files = Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))[1]);
    const count = Math.min(1000, Math.floor((files - FILES_BESIDE) / 2 / 10 / 100) * 100);
    if (count < 1000) {
        result.notes.push(`A process may open only ${figure(files)} files here, which is too few for 10,000 streams`);
    }
    return count;
}

async function listAll(api, size) {
    let listed = 0;
    for (let page = { next: 0 }; listed < size;) {
        page = await api.ok(`member/list?after=${page.next}`);
        if (page.members.length === 0) {
            throw new Error(`${listed} of ${size} members were listed`);
        }
        listed += page.members.length;
    }
}

async function members(ctx) {
    const web = await (await Web.make(ctx, { providerUrl: NO_PROVIDER, nodes: 1, initArgs: ['--web-port', '0'] })).start();
    const { cluster } = web;
    const port = await Port.open(ctx.t, cluster);
    const service = credential('sv');
    await port.all([['service_make', { cred: cluster.operatorToken() }, { name: 'people', rights: 2, secret: sha256(service) }]]);
    const join = (org, address) => ['sso_use', { cred: service, org: org.org },
        { ...port.person(address), identity: randomBytes(32), role_rules: true, role: ROLE.member, secret: randomBytes(32) }];
    const used = () => [web.edge.pid, cluster.nodes.get(1).pid].reduce((sum, pid) => sum + cpuSeconds(pid), 0);
    return {
        name: (size) => `listing ${figure(size)} members, edge and ledger`,
        async prepare(size) {
            const org = await Tenant.create(cluster, `org-${size}`);
            const all = Array.from({ length: size }, (_, n) => join(org, `user-${n}@org-${size}.example.com`));
            while (all.length > 0) {
                await port.all(all.splice(0, 500));
            }
            const api = new Admin(cluster.made.web).bearer((await org.ctl('token', 'create', '--label', 'bench')).admin_token);
            return async () => {
                await web.freshEdge();
                const risen = [web.edge.pid, cluster.nodes.get(1).pid].map(peak);
                await listAll(api, size); // the first one opens the connections
                const before = used();
                for (let i = 0; i < LISTS; i++) {
                    await listAll(api, size);
                }
                return { cpu_ms: (used() - before) * 1000 / LISTS, mib: risen[0]() + risen[1]() };
            };
        },
    };
}

export default {
    name: 'scale',
    title: 'Ten times the usual size',
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        result.about = "The edge's CPU time, and the increase of its peak memory. The rows for streams are measured once.";
        result.columns = [{ key: 'cpu_ms', head: 'CPU, ms', digits: 2 }, { key: 'mib', head: 'MiB', digits: 1, single: true }];
        const sizes = quick ? [40_000, 4, 10] : [200_000, usualStreams(ctx), 1000];
        for (const start of [turns, openStreams, members]) {
            const usual = sizes.shift();
            const { runs = ctx.runs, name, prepare } = await start(ctx);
            const cases = [];
            for (const size of [usual, 10 * usual]) {
                cases.push({ id: name(size), name: name(size), measure: await prepare(size) });
            }
            result.rows.push(...await alternating({ ...ctx, runs }, cases));
            await ctx.t.run(); // ends this load's cluster
        }
        noteRuns(result);
    },
};
