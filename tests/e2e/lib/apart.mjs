// SPDX-License-Identifier: Apache-2.0
// A cluster whose programs share no cluster.conf and no revoked.txt, as on separate machines.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.mjs';
import { Program, run } from './process.mjs';

export class Apart {
    /** Writes the files, and starts only the mock. Each program has a folder, such as node-1. */
    static async make(t, options) {
        const apart = new Apart(Cluster.make(t, options));
        await apart.cluster.init();
        for (const [kind, count] of [['node', options.nodes], ['edge', options.edges]]) {
            for (let n = 1; n <= count; n++) {
                apart.#separate(`${kind}-${n}`);
            }
        }
        return apart;
    }

    constructor(cluster) {
        this.cluster = cluster;
    }

    path(name) {
        return join(this.cluster.dir, name);
    }

    read(name) {
        return readFileSync(this.path(name), 'utf8');
    }

    edit(name, from, to) {
        writeFileSync(this.path(name), this.read(name).replace(from, to));
    }

    #separate(name, from = '.') {
        mkdirSync(this.path(name));
        copyFileSync(this.path(`${from}/cluster.conf`), this.path(`${name}/cluster.conf`));
        writeFileSync(this.path(`${name}/revoked.txt`), '');
        this.edit(`${name}.conf`, /^cluster =.*$/m, `cluster = ${name}/cluster.conf`);
        this.edit(`${name}.conf`, /^revoked =.*$/m, `revoked = ${name}/revoked.txt`);
    }

    /** The address of node n in a program's cluster.conf. `key` is peer or client. */
    address(name, n, key) {
        return new RegExp(`\\[node ${n}\\][^[]*?\\n${key} = (\\S+)`).exec(this.read(`${name}/cluster.conf`))[1];
    }

    /** Gives node n another host in one program's cluster.conf. */
    point(name, n, host) {
        for (const key of ['peer', 'client']) {
            const address = this.address(name, n, key);
            this.edit(`${name}/cluster.conf`, address, address.replace(/^[^:]*/, host));
        }
    }

    /** Copies the configuration of node n for another machine, whose data are in NAME/data. */
    clone(n, name) {
        copyFileSync(this.path(`node-${n}.conf`), this.path(`${name}.conf`));
        this.#separate(name, `node-${n}`);
        this.edit(`${name}.conf`, /^data =.*$/m, `data = ${name}/data`);
    }

    /** Starts the node of such a machine. It ends with the cluster. */
    launch(name) {
        const node = new Program(this.cluster.program('holdfast-ledger'), ['--config', this.path(`${name}.conf`)],
            { name, log: this.path(`${name}.log`) });
        this.cluster.nodes.set(name, node);
        return node;
    }

    /** Installs the tools on the machine of edge n. Returns a function that runs one of them there. */
    toolsBeside(n) {
        const name = `edge-${n}`;
        writeFileSync(this.path(`${name}/ctl.conf`), this.read('ctl.conf').replaceAll(/= (certs|operator|vault)/g, '= ../$1'));
        writeFileSync(this.path(`${name}/edge.conf`), `[edge]\nstate_dir = ../data/${name}\n`);
        return (tool, args, env) => run(this.cluster.program(tool), args,
            { env: { ...env, HOLDFAST_CTL_CONF: this.path(name) }, check: false });
    }
}
