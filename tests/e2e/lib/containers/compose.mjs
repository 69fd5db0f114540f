// SPDX-License-Identifier: Apache-2.0
// Does what `docker compose up --wait` does, with the project as `docker-compose config` prints it.
import assert from 'node:assert/strict';
import { until } from '../wait.mjs';

/** Waits until the health check of an image or a service passes. */
export const healthy = (container, [form, ...command]) => {
    assert.equal(form, 'CMD');
    return until(`${container.process.name} to be healthy`, async () => (await container.exec(command, { check: false })).status === 0 ||
        Promise.reject(new Error(container.process.story())), { everyMs: 200, deadlineMs: 60_000 });
};

export class Compose {
    volumes = new Map();
    containers = new Map();

    constructor(engine, project) {
        Object.assign(this, { engine, services: project.services });
    }

    mountsOf(name) {
        const { volumes, tmpfs } = this.services[name];
        for (const { type, source, target } of volumes) {
            if (type === 'volume' && source && !this.volumes.has(source)) {
                this.volumes.set(source, this.engine.volume(target));
            }
        }
        const folderOf = ({ type, source, target }) => (type === 'bind' ? source : this.volumes.get(source) ?? this.engine.volume(target));
        return [...volumes.map((one) => [folderOf(one), one.target, one.read_only ? 'ro' : 'rw']),
            ...tmpfs.map((one) => [this.engine.folder(0o1777), one.split(':')[0], 'rw'])];
    }

    async #start(name, start) {
        for (const [other, { condition }] of Object.entries(this.services[name].depends_on ?? {})) {
            const container = await start(other);
            if (condition === 'service_completed_successfully') {
                await container.succeeds();
            } else if (condition === 'service_healthy') {
                await healthy(container, this.services[other].healthcheck.test);
            }
        }
        return this.#run(name, name);
    }

    async #run(name, hostname) {
        const service = this.services[name];
        assert.equal(service.image, this.engine.image.name);
        const network = await this.engine.network();
        this.engine.setName(hostname, network.address);
        const container = this.engine.run({
            hostname, network, env: service.environment, mounts: this.mountsOf(name), command: [...service.entrypoint, ...service.command],
        });
        this.containers.set(hostname, container);
        return container;
    }

    /** Starts replicas of a service that has none, and returns them. Each has its own hostname and anonymous volumes. */
    scale(name, count) {
        return Promise.all(Array.from({ length: count }, async (_, i) => {
            const container = await this.#run(name, `${name}-replica-${i + 1}`);
            await healthy(container, this.services[name].healthcheck.test);
            return container;
        }));
    }

    async up() {
        const started = {};
        const start = (name) => (started[name] ??= this.#start(name, start));
        await Promise.all(Object.entries(this.services).filter(([, { deploy }]) => deploy?.replicas !== 0).map(async ([name, { healthcheck }]) => {
            const container = await start(name);
            await (healthcheck ? healthy(container, healthcheck.test) : container.succeeds());
        }));
    }

    /** The volumes stay. */
    async down() {
        for (const [name, container] of [...this.containers].reverse()) {
            await (container.process.exit ? container.succeeds() : container.stop());
            await container.network.close();
            this.engine.setName(name);
        }
        this.containers.clear();
    }

    /** Options of curl that lead from the host's published ports to their containers. */
    published() {
        return [...this.containers].flatMap(([name, { network }]) => (this.services[name]?.ports ?? [])
            .flatMap((port) => ['--connect-to', `${port.host_ip}:${port.published}:${network.address}:${port.target}`]));
    }
}
