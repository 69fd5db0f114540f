// SPDX-License-Identifier: Apache-2.0
// What `helm template` makes of the values that fit the chart to a platform. containers.test.mjs runs the pods.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { objectsOf } from './lib/containers/kubernetes.mjs';
import { root, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';

const CHART = 'tools/packaging/containers/helm/holdfast';
const place = temporary({ after });
const env = {
    PATH: `${root}/build/tools/kubernetes-helm/bin:${process.env.PATH}`,
    HELM_CONFIG_HOME: place, HELM_CACHE_HOME: place, HELM_DATA_HOME: place,
};
const noHelm = (await run('sh', ['-c', 'command -v helm'], { env, check: false })).status !== 0 && 'helm is not installed: tools/setup --tests';

const template = async (...args) => objectsOf((await run('helm', ['template', 'hf', ...args], { env, cwd: root })).stdout);
function render(values = {}) {
    writeFileSync(join(place, 'values.json'), JSON.stringify(values));
    return template(CHART, '-f', join(place, 'values.json'));
}
const ofKind = (objects, kind) => objects.filter((object) => object.kind === kind);
const find = (objects, kind, name) => ofKind(objects, kind).find(({ metadata }) => metadata.name === name);
const podsOf = (objects) => Object.fromEntries(objects.filter(({ spec }) => spec?.template).map(({ metadata, spec }) => [metadata.name, spec.template.spec]));

test('helm template does not read the clock, and an explicit newLedger overrides the Secret', { skip: noHelm }, async () => {
    for (const [newLedger, data] of [[undefined, undefined], [true, { until: '2099-01-01T00:00:00Z' }], [false, { until: '' }]]) {
        const objects = await render({ newLedger });
        assert.doesNotMatch(JSON.stringify(objects.filter(({ metadata }) => metadata.name !== 'hf-new-ledger')), /\d\d:\d\d:\d\d/);
        assert.deepEqual(find(objects, 'ConfigMap', 'hf-new-ledger').data, data);
    }
});

test('helm template makes the same objects from the values of 0.21.0 alone, as --reuse-values gives them', { skip: noHelm }, async () => {
    const copy = join(place, 'chart');
    cpSync(join(root, CHART), copy, { recursive: true });
    writeFileSync(join(copy, 'values.yaml'), (await run('git', ['show', `db718756:${CHART}/values.yaml`], { cwd: root })).stdout);
    assert.deepEqual(await template(copy, '--is-upgrade'), await render());
});

test('the chart writes only the waits that its values set', { skip: noHelm }, async () => {
    const waitsOf = (objects) => find(objects, 'ConfigMap', 'hf-edge').data['edge.conf'].match(/^hold_wait.*/gm);
    assert.equal(waitsOf(await render()), null);
    assert.deepEqual(waitsOf(await render({ edge: { settings: { hold_wait_max_ms: 0 } } })), ['hold_wait_max_ms = 0']);
});

test("the edge's settings do not depend on what is installed, which helm template cannot see", () => {
    for (const file of ['_files.tpl', '_helpers.tpl', 'edge.yaml']) {
        assert.doesNotMatch(readFileSync(join(root, CHART, 'templates', file), 'utf8'), /lookup .*-edge"/, file);
    }
});

test('helm template gives all pods the security context and their affinity', { skip: noHelm }, async () => {
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [] } };
    const pods = podsOf(await render({
        podSecurityContext: { runAsUser: null, runAsGroup: 0, fsGroup: 1000710000 },
        node: { affinity: { nodeAffinity } },
        edge: { affinity: { podAntiAffinity: {} } },
        ctl: { affinity: { nodeAffinity } },
    }));
    for (const { securityContext } of Object.values(pods)) {
        assert.deepEqual(securityContext, {
            runAsNonRoot: true, runAsGroup: 0, fsGroup: 1000710000, fsGroupChangePolicy: 'OnRootMismatch', seccompProfile: { type: 'RuntimeDefault' },
        });
    }
    assert.deepEqual(pods['hf-node'].affinity, { ...podsOf(await render())['hf-node'].affinity, nodeAffinity });
    assert.deepEqual(pods['hf-edge'].affinity, { podAntiAffinity: {} });
    assert.deepEqual(pods['hf-ctl'].affinity, { nodeAffinity });
});

test('helm template keeps the braces in an extra object, and rejects an object without a kind', { skip: noHelm }, async () => {
    const rule = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'rule' }, data: { summary: '{{ $labels.job }} is down' } };
    assert.deepEqual(find(await render({ extraObjects: [rule] }), 'ConfigMap', 'rule'), rule);
    await assert.rejects(render({ extraObjects: [{ apiVersion: 'v1' }] }), /extraObjects.*kind/);
});

test('helm template connects the Ingress and the monitors of the example to ports of Services', { skip: noHelm }, async () => {
    const objects = await template(CHART, '-f', `${CHART}/examples/ingress-and-monitors.yaml`);
    const portOf = (service, name) => service.spec.ports.find((port) => port.name === name)?.port;
    const backends = find(objects, 'Ingress', 'hf').spec.rules.map((rule) => rule.http.paths[0].backend.service);
    assert.deepEqual(backends.map(({ name, port }) => portOf(find(objects, 'Service', name), port.name)), [7406, 7480]);
    assert.match(find(objects, 'ConfigMap', 'hf-edge').data['edge.conf'], /^\[web\][^[]*^api_url = https:\/\/llm\.example\.com$/m);

    const scraped = ofKind(objects, 'ServiceMonitor').flatMap(({ spec: { selector, endpoints: [endpoint] } }) => ofKind(objects, 'Service')
        .filter(({ metadata }) => Object.entries(selector.matchLabels).every(([key, value]) => metadata.labels[key] === value))
        .map((service) => [endpoint.relabelings[0].replacement, service.spec.selector['app.kubernetes.io/component'], portOf(service, endpoint.port)]));
    assert.deepEqual(scraped.sort(), [['holdfast-edge', 'edge', 9464], ['holdfast-ledger', 'node', 9464]]);
    assert.deepEqual(ofKind(objects, 'ServiceMonitor').map(({ spec }) => spec.endpoints[0].interval), ['15s', '15s']);
    assert.equal(portOf(find(objects, 'Service', 'hf-edge'), 'metrics'), undefined);
});

test('helm template gives the proxy and its Secret to the edges and to ctl, and only if asked', { skip: noHelm }, async () => {
    const usual = await render();
    assert.doesNotMatch(JSON.stringify(usual), /outbound/);
    const objects = await render({ outbound: { proxy: 'http://127.0.0.1:9', extra_ca: '../outbound/ca.crt' }, outboundSecret: 'files' });
    for (const name of ['hf-edge', 'hf-ctl']) {
        assert.ok(find(objects, 'ConfigMap', name).data['edge.conf'].includes('\n[outbound]\nextra_ca = ../outbound/ca.crt\nproxy = http://127.0.0.1:9\n'));
        const { containers: [{ volumeMounts }], volumes } = podsOf(objects)[name];
        const mount = volumeMounts.find(({ mountPath }) => mountPath === '/etc/holdfast/outbound');
        assert.equal(volumes.find((volume) => volume.name === mount.name).secret.secretName, 'files');
    }
    assert.deepEqual(find(objects, 'StatefulSet', 'hf-node'), find(usual, 'StatefulSet', 'hf-node'));
    await assert.rejects(render({ outbound: { extra_ca: '../outbound/ca.crt' } }), /needs outboundSecret/);
    await assert.rejects(render({ outbound: { noProxy: '.svc' } }), /noProxy/);
});
