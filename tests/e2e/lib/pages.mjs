// SPDX-License-Identifier: Apache-2.0
// Follows a page of the manual on the machines of set-up.mjs, and compares the output with what the page shows.
// The page's 10.0.0.N is machines[N - 1], at 127.0.0.N. `holdfastctl run` stands in for systemd, and a machine's
// home for /etc, ~root and /backup.
import assert from 'node:assert/strict';
import { linesUnder } from './manual.mjs';
import { until } from './wait.mjs';

const SUDO = `sudo() {
    if [ "$1" = -u ]; then shift 2; fi
    case $2 in grow | add-edge | setup) "$@" --dir "$HOLDFAST_CTL_CONF" ;; *) "$@" ;; esac
}`;

const withAddressesOf = (machine, text) => text.replaceAll('10.0.0.', '127.0.0.').replace(':7406', () => `:${new URL(machine.stands.url).port}`);

/** An edge is ready when it has both the prices and the shared providers. */
async function start(machine) {
    await machine.start('run').waitLine(/prices_loaded/);
    const { local_api_url: url } = await machine.ctl('expose', '--show');
    await until('the edge to serve', () => machine.shell(`curl -fsSk --noproxy '*' ${url}/readyz && echo ready`));
}

/** Runs a line of a page on machine `at`, and returns its output. */
export async function type(machines, line, at = machines[0]) {
    const copy = /^scp -r (\S+) 10\.0\.0\.(\d):(?: && (.*))?$/.exec(line), remote = /^ssh -t 10\.0\.0\.(\d) '(.*)'$/.exec(line);
    if (copy) {
        const [, folder, n, rest] = copy;
        await at.shell(`cp -r ${folder} ${machines[n - 1].home}`);
        return rest ? type(machines, rest, at) : '';
    }
    if (remote) {
        return type(machines, remote[2], machines[remote[1] - 1]);
    }
    if (line === 'sudo systemctl restart holdfast-edge.service holdfast-ledger.service' ||
        line === 'sudo systemctl restart holdfast-ledger.service && sudo systemctl reload holdfast-edge.service') {
        await at.started.at(-1).end();
        await start(at);
        return '';
    }
    if (/^sudo systemctl disable --now holdfast-edge.service( holdfast-ledger.service)?$/.test(line)) {
        await at.started.at(-1).end();
        return '';
    }
    const here = withAddressesOf(at, line)
        .replaceAll(/ (\/etc|~root)\b/g, ` ${at.home}`).replace(' /backup', ` ${at.home}/backup`).replace('-o holdfast ', '')
        .replace(' /var/lib/holdfast', ` ${at.file('data')}`);
    const said = await at.shell(`${SUDO}\n${here}`, { HOLDFAST_CTL_CONF: at.dir, KEY: at.key ?? '', TAR_OPTIONS: '--exclude=data' });
    if (line.startsWith('sudo holdfastctl setup')) {
        await start(at);
    }
    return said;
}

/** Each shown line is a line of the output, in that order. "..." stands for any text, and columns may be narrower. */
export function assertShows(output, shown) {
    const narrow = (line) => line.trim().replaceAll(/ +/g, ' ');
    let rest = output.split('\n').map(narrow);
    for (const line of shown.map(narrow).filter(Boolean)) {
        const pattern = new RegExp(`^${line.split('...').map((part) => part.replaceAll(/[^\w ]/g, '\\$&')).join('.*')}$`);
        const at = rest.findIndex((one) => pattern.test(one));
        assert.ok(at >= 0, `the page shows "${line}", but the output is:\n${output}`);
        rest = rest.slice(at + 1);
    }
}

/** Runs the lines under a heading, checks the output that the page shows there, and returns the whole output. */
export async function follow(page, heading, machines, at = machines[0]) {
    let said = '';
    for (const line of linesUnder(page, heading)) {
        said += await type(machines, line, at);
    }
    assertShows(said, linesUnder(page, heading, 'text').map((line) => withAddressesOf(at, line)));
    return said;
}

/** Grows to three machines, and adds an edge on a fourth. These machines have no sshd, so it takes the steps by hand. */
export async function growWithEdge(machines) {
    await follow('operate/three-machines.md', 'Grow manually', machines);
    for (const line of linesUnder('operate/add-edge.md', 'Add it manually').filter((one) => !one.includes('systemctl'))) {
        await type(machines, line.replace(/ --node-host \S+/, ''));
    }
}

/** Waits until the first node's checkpoint has all that is committed, so that replay has no tail. */
export async function checkpointed(machine) {
    const goal = Math.max(...(await machine.ctl('status')).nodes.map((node) => node.commit_index));
    await until('a checkpoint', async () => (await machine.ctl('status')).nodes[0].checkpoint_index >= goal);
}
