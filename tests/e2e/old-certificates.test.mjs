// SPDX-License-Identifier: Apache-2.0
// The CAs and certificates of every release stay in use: today's holdfastctl renews them and issues
// further ones, and the programs of the last release accept what it makes.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { cpSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import test, { after } from 'node:test';
import { RELEASES } from '../released/releases.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { program, temporary, trust } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { lastReleasePrograms, unpackFixture } from './lib/released.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { Tenant, chat, edgesReady, importPrices, nodesAgree, post, priced } from './lib/tenant.mjs';

const DAY_MS = 24 * 3600e3;
const CA_OF = {
    'node-1.pem': 'peer-ca.crt',
    'node-1-client.pem': 'client-ca.crt',
    'edge-1.pem': 'client-ca.crt',
    'edge-1-web.crt': 'web-ca.crt',
    'ctl.pem': 'client-ca.crt',
};

// `certs renew` needs an installation. Each test links this one's `certs` to its own folder.
const machine = new Machine({ after }, await startMock({ after }), { OPENAI_API_KEY: PROVIDER_KEY });
await machine.setup(...FREE_PORTS);

const certificate = (certs, name) => new X509Certificate(readFileSync(join(certs, name)));
const identityOf = (c) => [c.subject, c.issuer, c.subjectAltName, c.keyUsage, c.ca, c.publicKey.export({ format: 'jwk' })];

/** Returns the folder with the certificates of a release's stored cluster. */
function storedCertificates(t, commit) {
    const folder = temporary(t);
    unpackFixture(commit, 'cluster', folder);
    return join(folder, 'certs');
}

/** Waits until these owners' certificates are due, and renews them. Returns the renewed files' names. */
async function renew(clock, certs, owners) {
    rmSync(machine.file('certs'), { recursive: true });
    symlinkSync(certs, machine.file('certs'));
    const waitMs = Date.parse(certificate(certs, 'node-1.pem').validTo) - 60 * DAY_MS - clock.now();
    await clock.pass(waitMs, { stepMs: waitMs });
    Object.assign(machine.env, clock.env);
    const renewed = [];
    for (const owner of owners) {
        renewed.push(...(await machine.ctl('certs', 'renew', '--name', owner)).renewed);
    }
    return renewed.map((path) => basename(path));
}

for (const { commit, version } of RELEASES) {
    test(`F67 certs renew keeps the names and keys of the certificates of ${version} (${commit})`, async (t) => {
        const certs = storedCertificates(t, commit);
        const before = Object.keys(CA_OF).map((name) => certificate(certs, name));
        assert.deepEqual(await renew(new FastClock(t), certs, ['node-1', 'edge-1', 'ctl']), Object.keys(CA_OF));
        for (const [i, [name, caName]] of Object.entries(CA_OF).entries()) {
            const [renewed, ca] = [certificate(certs, name), certificate(certs, caName)];
            assert.deepEqual(identityOf(renewed), identityOf(before[i]));
            assert.ok(renewed.checkIssued(ca) && renewed.verify(ca.publicKey), name);
            assert.ok(Date.parse(renewed.validTo) > Date.parse(before[i].validTo) + 700 * DAY_MS, name);
        }
    });
}

/** Each of these gives a cluster that the last release has made its CAs. */
const CAS = {
    'the first release': (t, certs) => cpSync(storedCertificates(t, RELEASES[0].commit), certs, { recursive: true }),
    'the last release': () => {},
    'this release': (t, certs) => run(program('holdfastctl'), ['certs', 'init', '--out', certs, '--force']),
};

for (const [maker, giveCas] of Object.entries(CAS)) {
    test(`F67 a mixed cluster serves with original, renewed and added certificates under the CAs of ${maker}`, async (t) => {
        const launch = (n) => n === 3 ? { instead: program('holdfast-ledger') } : {};
        const clock = new FastClock(t);
        const cluster = Cluster.make(t, { bin: lastReleasePrograms(), launch, env: clock.env });
        await cluster.init();
        const certs = join(cluster.dir, 'certs');
        await giveCas(t, certs);
        trust(join(certs, 'web-ca.crt'));
        // Today's node and edge keep their original certificates.
        assert.equal((await renew(clock, certs, ['node-1', 'ctl'])).length, 3);
        for (const [kind, name] of [['node', 'node-2'], ['edge', 'edge-2']]) {
            await run(program('holdfastctl'), ['certs', 'issue', '--out', certs, '--kind', kind, '--name', name, '--force'], { env: cluster.env });
        }

        await Promise.all([1, 2, 3].map((n) => cluster.startNode(n)));
        await cluster.leader();
        await Promise.all([cluster.startEdge(1, { instead: program('holdfast-edge') }), cluster.startEdge(2)]);
        await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
        const key = await (await Tenant.create(cluster, 'acme', { deposit: '1' })).key('k');
        for (const leader of [1, 2, 3]) {
            await cluster.lead(leader);
            await edgesReady(cluster);
            for (const edge of [1, 2]) {
                assert.equal((await post(cluster.edgeUrl(edge), key.api_key, chat('flat'))).status, 200);
            }
        }
        await nodesAgree(cluster);
        // After a rollback, the last release signs with the same CA.
        await run(cluster.program('holdfastctl'), ['certs', 'issue', '--out', certs, '--kind', 'ctl', '--name', 'ann'], { env: cluster.env });
        assert.ok(certificate(certs, 'ann.pem').checkIssued(certificate(certs, 'client-ca.crt')));
    });
}
