// SPDX-License-Identifier: Apache-2.0
// Does for rendered objects what a kubelet does: volumes, environment, init containers and probes.
// It schedules nothing and restarts nothing.
import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { until, within } from '../wait.mjs';

const READY_MS = 60_000;

export const objectsOf = (text) => parseAllDocuments(text).map((document) => {
    assert.deepEqual(document.errors, []);
    return document.toJS();
}).filter(Boolean);

/** As the kubelet writes them: links into a folder that is swapped, owned by root and the pod's group. */
function project(dir, object, mode, gid) {
    const version = mkdtempSync(join(dir, '..version-'));
    chmodSync(version, 0o755);
    for (const [name, text] of Object.entries(object.data)) {
        writeFileSync(join(version, name), text, { mode, encoding: object.kind === 'Secret' ? 'base64' : 'utf8' });
        chownSync(join(version, name), 0, gid);
        try {
            symlinkSync(`..data/${name}`, join(dir, name));
        } catch (error) {
            assert.equal(error.code, 'EEXIST');
        }
    }
    symlinkSync(basename(version), join(dir, '..data_tmp'));
    renameSync(join(dir, '..data_tmp'), join(dir, '..data'));
}

class Pod {
    constructor(cluster, owner, name, network) {
        Object.assign(this, { cluster, name, network, spec: owner.spec.template.spec });
        [this.main] = this.spec.containers;
        const { engine, claims } = cluster;
        const writable = () => engine.folder(0o2770, 0, this.spec.securityContext.fsGroup);
        this.volumes = new Map(this.spec.volumes.map((volume) => [volume.name, volume.emptyDir ? writable() : engine.folder()]));
        for (const { metadata } of owner.spec.volumeClaimTemplates ?? []) {
            const claim = `${metadata.name}-${name}`;
            claims.set(claim, claims.get(claim) ?? writable());
            this.volumes.set(metadata.name, claims.get(claim));
        }
        this.refresh();
    }

    refresh() {
        for (const { name, secret, configMap } of this.spec.volumes.filter((volume) => !volume.emptyDir)) {
            const object = secret ? this.cluster.get('Secret', secret.secretName) : this.cluster.get('ConfigMap', configMap.name);
            project(this.volumes.get(name), object, (secret ?? configMap).defaultMode ?? 0o644, this.spec.securityContext.fsGroup);
        }
    }

    #valueOf({ value, valueFrom }, env) {
        if (valueFrom?.configMapKeyRef) {
            const { name, key, optional } = valueFrom.configMapKeyRef;
            const found = this.cluster.get('ConfigMap', name).data?.[key];
            assert.ok(optional || found !== undefined, `the ConfigMap ${name} lacks ${key}`);
            return found;
        }
        return valueFrom ? { 'metadata.name': this.name }[valueFrom.fieldRef.fieldPath] : value.replace(/\$\((\w+)\)/g, (_, name) => env[name]);
    }

    /** Starts one of its containers. */
    run(container = this.main) {
        const { runAsUser, runAsGroup } = this.spec.securityContext;
        const env = {};
        for (const variable of container.env ?? []) {
            const value = this.#valueOf(variable, env);
            if (value !== undefined) {
                env[variable.name] = value;
            }
        }
        assert.equal(container.image, this.cluster.engine.image.name);
        this.container = this.cluster.engine.run({
            hostname: this.name, network: this.network, env, user: `${runAsUser}:${runAsGroup}`, command: [...container.command, ...container.args],
            mounts: container.volumeMounts.map((mount) => [this.volumes.get(mount.name), mount.mountPath, mount.readOnly ? 'ro' : 'rw']),
        });
        return this.container;
    }

    async runAll() {
        for (const container of this.spec.initContainers ?? []) {
            await this.run(container).succeeds();
        }
        this.run();
    }

    url(port, path, scheme = 'http') {
        return `${scheme}://${this.network.address}:${this.main.ports.find(({ name }) => name === port).containerPort}${path}`;
    }

    /** kind: startup, liveness or readiness. A probe that the pod lacks passes. */
    async passes(kind) {
        const { exec, httpGet } = this.main[`${kind}Probe`] ?? {};
        if (httpGet) {
            const { status, body } = await this.cluster.engine.host.fetch(this.url(httpGet.port, httpGet.path, httpGet.scheme), '-k');
            this.probeSaid = `status ${status}: ${body}`;
            return status === 200;
        }
        const { status = 0, stderr = '' } = exec ? await this.container.exec(exec.command, { check: false }) : {};
        this.probeSaid = stderr;
        return status === 0;
    }

    /** Returns a text for a failed test: the ledger's status as this pod sees it, or how its container has ended. */
    async #story() {
        if (this.container.process.exit) {
            return this.container.process.story();
        }
        const { stdout, message } = await this.container.exec(['holdfastctl', 'status']).catch((error) => error);
        return stdout ?? message;
    }

    async ready() {
        try {
            await within(`the init containers of ${this.name}`, this.started, READY_MS);
            for (const kind of ['startup', 'liveness', 'readiness']) {
                await until(`the ${kind} probe of ${this.name}`, async () => await this.passes(kind) || Promise.reject(new Error(this.probeSaid)),
                    { everyMs: 200, deadlineMs: READY_MS });
            }
        } catch (error) {
            throw new Error([error.message, await this.#story(), await this.cluster.engine.story()].join('\n'), { cause: error });
        }
        return this;
    }

    /** how: 'stop' or 'kill'. Its name and its address go with it. */
    async delete(how) {
        await this.container[how]();
        await this.network.close();
        this.cluster.pods.delete(this);
        this.cluster.engine.setName(this.dnsName);
    }
}

export class Kubernetes {
    objects = new Map();
    claims = new Map();
    pods = new Set();

    constructor(engine) {
        this.engine = engine;
    }

    apply(objects) {
        objects.forEach((object) => this.objects.set(`${object.kind}/${object.metadata.name}`, object));
        this.pods.forEach((pod) => pod.refresh());
    }

    get(kind, name) {
        return this.objects.get(`${kind}/${name}`) ?? assert.fail(`there is no ${kind} ${name}`);
    }

    /** The names of the pods that a StatefulSet or a Deployment asks for. */
    podNames({ metadata, spec }) {
        return Array.from({ length: spec.replicas }, (_, i) => `${metadata.name}-${i + (spec.ordinals?.start ?? 0)}`);
    }

    /** Returns when its first container was started. Its name is unknown until `publish`. */
    async startPod(owner, name) {
        const pod = new Pod(this, owner, name, await this.engine.network());
        pod.dnsName = `${name}.${owner.spec.serviceName}`;
        pod.started = pod.runAll();
        pod.started.catch(() => {}); // ready() tells it
        this.pods.add(pod);
        return pod;
    }

    publish(pod) {
        this.engine.setName(pod.dnsName, pod.network.address);
        return pod;
    }

    deleteClaim(name) {
        rmSync(this.claims.get(name), { recursive: true });
        this.claims.delete(name);
    }
}
