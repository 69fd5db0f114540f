// SPDX-License-Identifier: Apache-2.0
// The sealed host of ../host, with Docker, a mock provider, and the images of today and of the last
// release. Its home folder has today's tools/packaging/containers, and that of the release below old/.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { linesUnder } from '../../e2e/lib/manual.mjs';
import { NO_PRICE_UPDATES, root } from '../../e2e/lib/place.mjs';
import { Program, run } from '../../e2e/lib/process.mjs';
import { lastReleasePrograms } from '../../e2e/lib/released.mjs';
import { until } from '../../e2e/lib/wait.mjs';

const DIR = join(root, 'build/engines/host');
const SEAL = join(root, 'tests/engines/host/seal');
const [RELEASE, OLD_VERSION] = readFileSync(join(root, 'tests/released/releases.txt'), 'utf8').trim().split('\n').at(-1).split(/ +/);

export const FILES = 'tools/packaging/containers';
export const IMAGE = /holdfast:[\d.]+/.exec(readFileSync(join(root, FILES, 'compose/compose.yaml'), 'utf8'))[0];
export const OLD_IMAGE = `holdfast:${OLD_VERSION}`;
export const PROVIDER_KEY = 'sk-of-the-provider';
export const DIRECT_PROVIDER = 'https://10.77.0.1:8400/v1';
/** Containers reach this provider and this catalogue only through the proxy. */
export const OUTSIDE = { proxy: 'http://10.77.0.1:3128', provider: 'https://outside.test:8400/v1', prices: 'https://outside.test:8443/prices.json' };
export const PATIENT = { deadlineMs: 180_000, everyMs: 1000 };

/** Returns the manual's commands under a heading, from the line that matches `first` to the next that matches `last`. */
export function manual(heading, first, last = first) {
    const lines = linesUnder('operate/containers.md', heading);
    const from = lines.findIndex((line) => first.test(line));
    const to = lines.findIndex((line, i) => i >= from && last.test(line));
    assert.ok(from >= 0 && to >= 0, `"${heading}" has no lines from ${first} to ${last}`);
    return lines.slice(from, to + 1).join('\n');
}

export class Host {
    /** The command that runs holdfastctl in the installation under test. */
    holdfastctl;

    /** Everything ends with the test t. */
    static async start(t) {
        assert.notEqual(IMAGE, OLD_IMAGE, 'the version is still that of the last release');
        const host = new Host();
        const seal = new Program(SEAL, [DIR, 'up']);
        t.after(() => seal.end(PATIENT));
        await seal.waitLine(/^ready$/, PATIENT);
        await host.#copyFiles();
        await host.sh('host/start-docker');
        await host.#makeImages();
        // The mock bills the built-in prices of gpt-4o-mini.
        await host.sh(`docker run -d --no-healthcheck --network host --user 0 -v /root:/root -w /root --entrypoint holdfast-mock ${IMAGE} \
            --host 10.77.0.1 --port 8400 --tls-cert outside.crt --tls-key outside.key --api-key ${PROVIDER_KEY} \
            --bill bill --price-in-nanos 150 --price-out-nanos 600`);
        await until('the mock', () => host.sh('curl -f --cacert outside.crt https://10.77.0.1:8400/mock/stats'), PATIENT);
        return host;
    }

    async #copyFiles() {
        const images = resolve(process.env.HOLDFAST_IMAGE_DIR);
        cpSync(join(images, readdirSync(images).find((name) => name.endsWith('.docker.tar'))), this.path('image.tar'));
        cpSync(join(root, 'tests/engines/host'), this.path('host'), { recursive: true });
        cpSync(join(root, FILES), this.path(FILES), { recursive: true, filter: (path) => !path.endsWith('/.env') });
        const old = lastReleasePrograms();
        for (const name of ['holdfastctl', 'holdfast-edge', 'holdfast-ledger']) {
            cpSync(join(old, name), this.path(`old/bin/${name}`));
            const { stdout: libraries } = await run('ldd', [join(old, name)]);
            for (const library of libraries.match(/(?<==> )\S+/g)) {
                cpSync(library, this.path(`old/lib/${basename(library)}`), { dereference: true });
            }
        }
        await run('git', ['archive', '--prefix=old/', '-o', this.path('old.tar'), RELEASE, FILES], { cwd: root });
        await this.sh('tar -xf old.tar');
    }

    /**
     * Both images trust the mock. The old image is today's, with the programs and the script of the release.
     * The loader searches /usr/lib last, so it takes only those libraries from there that today's image lacks.
     */
    async #makeImages() {
        this.write('old/Dockerfile', `FROM loaded AS today
            COPY outside.crt /etc/ssl/certs/ca-certificates.crt
            ENV HOLDFAST_PRICES_URL=${NO_PRICE_UPDATES.HOLDFAST_PRICES_URL}
            FROM today AS old
            COPY bin/ ${FILES}/holdfast-container /usr/bin/
            COPY lib/ /usr/lib/
            ENV LD_LIBRARY_PATH=/usr/lib/holdfast`);
        await this.sh(`docker load -i image.tar
            docker tag ${IMAGE} loaded
            cp outside.crt old/
            docker build --target today -t ${IMAGE} old
            docker build --target old -t ${OLD_IMAGE} old`);
    }

    /** Returns this machine's path of a file in the host's home folder. */
    path(name) {
        return join(DIR, 'root', name);
    }

    write(name, text) {
        writeFileSync(this.path(name), text);
    }

    /** Runs lines of bash in the home folder. `set -e` would overlook a failure before &&, so each line is checked. */
    sh(script) {
        const lines = script.replaceAll('\\\n', '').split('\n').filter((line) => line.trim());
        const checked = ['exec </dev/null', ...lines.map((line) => `{ ${line}\n} || exit`)].join('\n');
        return run(SEAL, [DIR, 'run', 'bash', '-o', 'pipefail', '-O', 'expand_aliases', '-c', checked], { deadlineMs: 600_000 });
    }

    async ctl(words) {
        return (await this.sh(`${this.holdfastctl} ${words} --json`)).json;
    }

    /** Returns the response's body. A status other than 200 is an error. */
    async call(origin, key, fields = {}) {
        const body = JSON.stringify({ model: 'gpt-4o-mini', max_tokens: 16, messages: [{ role: 'user', content: 'Hello' }], ...fields });
        return (await this.sh(`curl -sS --fail-with-body ${origin}/v1/chat/completions -H 'Authorization: Bearer ${key}' --json '${body}'`)).stdout;
    }

    /** Runs `work` while clients call, and fails if any call fails. */
    async underCalls(t, origins, key, work) {
        const clients = new Program(SEAL, [DIR, 'network', process.execPath, join(import.meta.dirname, 'clients.mjs'), key, ...origins]);
        try {
            await clients.waitLine(/^called/, PATIENT);
            await work();
        } finally {
            await clients.end(PATIENT);
        }
        const { ok, ...failures } = JSON.parse(clients.lines.at(-1));
        t.diagnostic(`${ok} calls succeeded`);
        assert.deepEqual(failures, {});
    }

    /** A test calls this before it begins a new ledger. */
    clearBill() {
        this.write('bill', '');
    }

    /** Waits until no money is held, and compares the charges with the mock's bill. */
    async assertChargedAsBilled() {
        await until('all holds to end', async () => (await this.ctl('status')).open_holds === 0, PATIENT);
        const billed = readFileSync(this.path('bill'), 'utf8').trim().split('\n').reduce((sum, line) => sum + JSON.parse(line).cost_nanos, 0);
        assert.equal((await this.ctl('org show --org main')).usage_nanos, billed);
    }

    /** A backup ends at its node's last checkpoint. */
    async awaitCheckpoints() {
        const nodes = async () => (await this.ctl('status')).nodes;
        const commit = Math.max(...(await nodes()).map((node) => node.commit_index));
        await until(`checkpoints with entry ${commit}`, async () => (await nodes()).every((node) => node.checkpoint_index >= commit), PATIENT);
    }

    awaitPriceUpdate() {
        return until('the price update', () => this.ctl('price show new-model'), PATIENT);
    }
}
