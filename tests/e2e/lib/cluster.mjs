// SPDX-License-Identifier: Apache-2.0
// A whole Holdfast on loopback: N ledger nodes, edges and the built-in mock provider, each a real
// process with its log in the cluster's folder. It is gone when the test is.
//
//   const cluster = await Cluster.start(t, { nodes: 3, edges: 2 });
//   const org = await cluster.ctl('org', 'create', 'acme');
//   const openai = cluster.openai(1, apiKey);
//   await cluster.killNode(await cluster.leader());
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { environment, files, programs } from './programs.mjs';
import { freePorts, program, temporary, trust } from './place.mjs';
import { Program, run } from './process.mjs';
import { sayThatMocksStop } from './stopping.mjs';
import { until } from './wait.mjs';

/** tests/run sets the variable for a file that shares the cores. A leader that waits for a core then causes no election. */
const CROWDED = process.env.HOLDFAST_CROWDED ? '\n[raft]\nelection_timeout_ms = 1000\n' : '';

export class Cluster {
    /**
     * @param {string} dir
     * @param {{nodes?: number, edges?: number, initArgs?: string[], mockArgs?: string[],
     *          providerUrl?: string, env?: object, bin?: string, edgeSettings?: string, mocksStop?: boolean}} options
     *   edgeSettings: more lines for [edge] of each edge. providerUrl: of a provider of the test's
     *   own; no mock is started then. launch(n): {before, env} of ledger node n: a command to start it
     *   through, its own variables, instead: another program of the build, or a path. bin: a folder
     *   of other programs than the build's, such as a release's; it may be changed later. mocksStop: if it is
     *   false, startEdge does not add `bills_all = false` to the edge's configuration
     */
    constructor(dir, { nodes = 3, edges = 2, initArgs = [], mockArgs = [], edgeSettings, providerUrl, env, bin, launch = () => ({}), mocksStop = true } = {}) {
        this.dir = dir;
        this.size = { nodes, edges };
        this.initArgs = initArgs;
        this.mockArgs = mockArgs;
        this.edgeSettings = edgeSettings;
        this.providerUrl = providerUrl;
        this.env = { ...environment, ...env };
        this.bin = bin;
        this.launch = launch;
        this.mocksStop = mocksStop;
        this.nodes = new Map(); // number -> Program, running ones only
        this.edges = new Map();
        this.started = new Set(); // numbers of nodes that have a data directory
        this.mock = null;
        this.made = null; // what init said: {dir, cluster, edges, ledger, files}
    }

    /** For tests that change something between init and start. It ends before its folder goes. */
    static make(t, options) {
        let cluster = null;
        t.after(() => cluster?.stop());
        cluster = new Cluster(temporary(t), options);
        return cluster;
    }

    /** Makes, starts and waits; ends everything when the test t ends. */
    static async start(t, options) {
        const cluster = Cluster.make(t, options);
        await cluster.init();
        await cluster.startAll();
        return cluster;
    }

    /** The path of one of this cluster's programs. */
    program(name) {
        if (isAbsolute(name)) {
            return name;
        }
        return this.bin ? join(this.bin, name) : program(name);
    }

    #log(name) {
        return join(this.dir, `${name}.log`);
    }

    async #spawn({ command, args, ready }, name, { before = [], env, instead } = {}) {
        const [first, ...rest] = [...before, this.program(instead ?? command), ...args];
        const started = new Program(first, rest, { name, env: { ...this.env, ...env }, log: this.#log(name) });
        try {
            return { started, ready: await started.waitLine(ready) };
        } catch (error) {
            await started.kill();
            throw error;
        }
    }

    async startMock() {
        const { started, ready } = await this.#spawn(programs.mock(this), 'mock');
        this.mock = started;
        this.providerUrl = `${ready[1]}/v1`;
    }

    /** Starts the mock unless there is a provider, and writes the configuration. */
    async init() {
        if (this.providerUrl === undefined) {
            await this.startMock();
        }
        const ports = await freePorts(2 * this.size.nodes + this.size.edges);
        const { command, args } = programs.init(this, ports);
        this.made = (await run(this.program(command), args, { env: this.env })).json;
        for (let n = 1; n <= this.size.nodes && this.size.nodes > 1; n++) {
            appendFileSync(join(this.dir, `node-${n}.conf`), CROWDED);
        }
        for (let n = 1; n <= this.size.edges && this.edgeSettings; n++) {
            const file = join(this.dir, `edge-${n}.conf`);
            writeFileSync(file, readFileSync(file, 'utf8').replace('[edge]\n', `[edge]\n${this.edgeSettings}\n`));
        }
        trust(join(this.dir, files.webCa));
    }

    async startAll() {
        const numbers = (count) => Array.from({ length: count }, (_, i) => i + 1);
        await Promise.all(numbers(this.size.nodes).map((n) => this.startNode(n)));
        await this.leader();
        await Promise.all(numbers(this.size.edges).map((n) => this.startEdge(n)));
    }

    async startNode(n) {
        const call = programs.node(this, n, !this.started.has(n));
        this.nodes.set(n, (await this.#spawn(call, `node-${n}`, this.launch(n))).started);
        this.started.add(n);
    }

    /** launch: as the constructor's function returns it. */
    async startEdge(n, launch) {
        if (this.mocksStop) {
            sayThatMocksStop(join(this.dir, `edge-${n}.conf`));
        }
        this.edges.set(n, (await this.#spawn(programs.edge(this, n), `edge-${n}`, launch)).started);
    }

    /** Ends a ledger node as SIGTERM does; killNode is the power cut. Both return how it ended. */
    async endNode(n) {
        return this.#take(this.nodes, n).end();
    }

    async killNode(n) {
        return this.#take(this.nodes, n).kill();
    }

    async endEdge(n) {
        return this.#take(this.edges, n).end();
    }

    async killEdge(n) {
        return this.#take(this.edges, n).kill();
    }

    #take(programs, n) {
        const found = programs.get(n);
        if (!found) {
            throw new Error(`number ${n} is not running`);
        }
        programs.delete(n);
        return found;
    }

    /** Waits for a leader and returns its number. */
    async leader(options) {
        return until('a leader', async () => (await this.ctl('status')).leader, options);
    }

    /** Makes node n the leader. */
    async lead(n) {
        await until(`node ${n} to lead`, async () => {
            await this.tryCtl('cluster', 'transfer', '--to', String(n));
            return await this.leader() === n;
        });
    }

    /** What holdfastctl says, parsed; a status other than 0 is an error. */
    async ctl(...args) {
        const call = programs.ctl(this, args);
        return (await run(this.program(call.command), call.args, { env: this.env })).json;
    }

    /** holdfastctl's {status, stdout, stderr, json}; `tryCtl` is for calls that may fail. */
    async tryCtl(...args) {
        const call = programs.ctl(this, args);
        return run(this.program(call.command), call.args, { env: this.env, check: false });
    }

    /** Runs the replay tool on a node's data and returns {status, json, ...}. */
    async replay(n, ...args) {
        const call = programs.replay(this, n, args);
        return run(this.program(this.replayer ?? call.command), call.args, { env: this.env, check: false, deadlineMs: 120_000 });
    }

    /** Runs a command of holdfast-ledger, such as backup, for node n. Returns {status, json, ...}. */
    async ledger(command, n, ...args) {
        return run(this.program('holdfast-ledger'), [command, '--config', join(this.dir, `node-${n}.conf`), ...args],
            { env: this.env, check: false, deadlineMs: 120_000 });
    }

    dataDir(n) {
        return join(this.dir, files.data(n));
    }

    operatorToken() {
        return readFileSync(join(this.dir, files.operatorToken), 'utf8').trim();
    }

    /** An edge's address as init chose it: "https://127.0.0.1:PORT". */
    edgeUrl(n) {
        return this.made.edges[n - 1];
    }

    /** The official client, pointed at an edge. It is loaded only here, because most tests do not need it. */
    openai(n, apiKey, options = {}) {
        const { OpenAI } = createRequire(import.meta.url)(fileURLToPath(import.meta.resolve('openai')));
        return new OpenAI({ baseURL: `${this.edgeUrl(n)}/v1`, apiKey, ...options });
    }

    /** Ends whatever still runs, edges first. Idempotent. */
    async stop() {
        const end = (map) => Promise.all([...map.values()].map((one) => one.end()));
        try {
            await end(this.edges);
            await end(this.nodes);
            await this.mock?.end();
        } finally {
            this.edges.clear();
            this.nodes.clear();
            this.mock = null;
        }
    }
}
