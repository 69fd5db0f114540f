// SPDX-License-Identifier: Apache-2.0
// helm install and upgrade against a real kube-apiserver, which checks each object. No pod runs. It
// needs the programs of conda-forge's kubernetes-server and etcd in $HOLDFAST_KUBERNETES:
//   micromamba create -y -p build/tools/kubernetes -c conda-forge kubernetes-server etcd
//   HOLDFAST_KUBERNETES=build/tools/kubernetes/bin node --test tests/e2e/kubernetes.test.mjs
import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import test from 'node:test';
import { objectsOf } from './lib/containers/kubernetes.mjs';
import { freePorts, program, root, temporary, trust } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { until } from './lib/wait.mjs';

const bin = process.env.HOLDFAST_KUBERNETES;
const CONTAINERS = join(root, 'tools/packaging/containers');
const ALL_OPTIONS = {
    listenAddress: '[::]',
    image: { pullSecrets: [{ name: 'pull' }] },
    node: { count: 5, antiAffinity: 'preferred', storage: { className: 'fast' }, nodeSelector: { pool: 'ledger' }, podAnnotations: { a: 'b' } },
    edge: {
        autoscaling: { enabled: true }, tlsSecret: 'tls', providerSecret: '', tolerations: [{ operator: 'Exists' }], service: { annotations: { a: 'b' } },
        serviceAccount: { create: true, annotations: { a: 'b' } }, podLabels: { a: 'b' }, extraEnv: [{ name: 'A', value: 'b' }],
    },
    dashboard: { url: 'https://llm.example.com' },
};

/** On loopback. Returns a function that asks it, and the environment for helm. */
async function startServer(t, place) {
    const [client, peer, port] = await freePorts(3);
    const [token, url, ca] = [randomUUID(), `https://127.0.0.1:${port}`, join(place, 'apiserver.crt')];
    const file = (name, text) => {
        writeFileSync(join(place, name), text);
        return join(place, name);
    };
    const key = file('accounts.key', generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs8', format: 'pem' }));
    const etcd = new Program(resolve(bin, 'etcd'), ['--data-dir', join(place, 'etcd'), '--listen-peer-urls', `http://127.0.0.1:${peer}`,
        ...['listen', 'advertise'].flatMap((what) => [`--${what}-client-urls`, `http://127.0.0.1:${client}`])]);
    const server = new Program(resolve(bin, 'kube-apiserver'), [`--etcd-servers=http://127.0.0.1:${client}`, `--cert-dir=${place}`,
        '--bind-address=127.0.0.1', '--advertise-address=127.0.0.1', '--endpoint-reconciler-type=none', `--secure-port=${port}`,
        `--token-auth-file=${file('tokens', `${token},test,1,system:masters\n`)}`, '--service-cluster-ip-range=192.0.2.0/24',
        `--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`, `--service-account-issuer=${url}`]);
    t.after(() => Promise.all([server.kill(), etcd.kill()]));
    await server.waitFile(join(place, 'apiserver.key'));
    trust(ca);
    const ask = async (path, body) => {
        const answer = await fetch(url + path, { headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
            ...body && { method: 'POST', body: JSON.stringify(body) } });
        assert.ok(answer.ok, await answer.clone().text());
        return answer;
    };
    await until('the server', () => ask('/readyz'), { deadlineMs: 120_000, everyMs: 200 });
    return { ask, env: { KUBECONFIG: file('config', ''), HELM_KUBEAPISERVER: url, HELM_KUBETOKEN: token, HELM_KUBECAFILE: ca,
        HELM_CONFIG_HOME: place, HELM_CACHE_HOME: place, HELM_DATA_HOME: place, KUBECACHEDIR: place } };
}

test('Kubernetes takes the Secrets and the chart, under its restricted pod security', { skip: !bin && '$HOLDFAST_KUBERNETES is not set' }, async (t) => {
    const place = temporary(t);
    const { ask, env } = await startServer(t, place);
    env.PATH = `${dirname(program('holdfastctl'))}:${root}/build/tools/kubernetes-helm/bin:${process.env.PATH}`;
    await ask('/api/v1/namespaces', { metadata: { name: 'llm', labels: { 'pod-security.kubernetes.io/warn': 'restricted' } } });
    const secrets = await run(join(CONTAINERS, 'holdfast-container'), ['secrets', 'hf', '--new'], { cwd: place, env });
    for (const secret of objectsOf(secrets.stdout)) {
        await ask('/api/v1/namespaces/llm/secrets?fieldValidation=Strict', secret);
    }
    async function helm(command, name, ...args) {
        const { stdout, stderr } = await run('helm', [command, name, join(CONTAINERS, 'helm/holdfast'), '-n', 'llm', ...args], { env, deadlineMs: 120_000 });
        assert.equal(stderr, ''); // warnings of the server
        return stdout;
    }
    const newUntil = async () => (await (await ask('/api/v1/namespaces/llm/configmaps/hf-new-ledger')).json()).data.until;

    assert.match(await helm('install', 'hf', '--set', 'newLedger=true'), /kubectl -n llm exec deploy\/hf-ctl -- holdfastctl key create/);
    const first = await newUntil();
    assert.ok(Date.parse(first) > Date.now());
    await helm('upgrade', 'hf', '--set', 'image.tag=next,newLedger=true');
    assert.equal(await newUntil(), first);
    await helm('upgrade', 'hf', '--set', 'newLedger=false');
    await helm('upgrade', 'hf', '--set', 'newLedger=true');
    assert.equal(await newUntil(), '');

    writeFileSync(join(place, 'values.json'), JSON.stringify(ALL_OPTIONS));
    await helm('install', 'all', '-f', join(place, 'values.json'));
});
