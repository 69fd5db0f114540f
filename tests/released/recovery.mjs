// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 16: a restore, a node's new address, a lost operator token,
// and the settings that only one machine has. history.mjs calls it. `w` is the World of make.mjs.
import assert from 'node:assert/strict';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../e2e/lib/place.mjs';

const NODES = [1, 2, 3];

function editClusterConf({ dir }, from, to) {
    const path = join(dir, 'cluster.conf'), text = readFileSync(path, 'utf8');
    assert.match(text, from);
    writeFileSync(path, text.replace(from, to));
}

async function ledger(w, ...args) {
    const { status, stderr } = await w.cluster.ledger(...args);
    assert.equal(status, 0, stderr);
}

/** All nodes restore one backup. The archive must still be empty, because before 0.22.0 a restored cluster refuses the old one's. */
export async function restoreAndMove(w) {
    const { cluster } = w, backup = join(w.scratch, 'early backup'), { uuid } = await w.ctl(null, 'uuid');
    await ledger(w, 'backup', 1, '--to', backup);
    await Promise.all(NODES.map((n) => cluster.endNode(n)));
    editClusterConf(cluster, /^uuid = \S+/m, `uuid = ${uuid}`);
    cluster.made.cluster = uuid;
    for (const n of NODES) {
        rmSync(cluster.dataDir(n), { recursive: true });
        await ledger(w, 'restore', n, '--from', backup);
    }
    await w.travel('01-27T09:20');
    await w.ctl(null, 'outbox resume');

    const [port] = await freePorts(1);
    editClusterConf(cluster, /(?<=^\[node 2\][^[]*^peer = 127\.0\.0\.1:)\d+/m, String(port));
    await w.travel('01-27T09:30');
}

export async function lostMachine(w) {
    const file = join(w.cluster.dir, 'operator.new');
    await w.ctl(null, 'token reset --out', file);
    renameSync(file, join(w.cluster.dir, 'operator.token'));
    for (const name of ['openai_reporting_key', 'anthropic_reporting_key']) {
        await w.send(['setting_note', w.operator(), { name, machine: 7, place: '3' }]);
    }
    await w.ctl(null, 'cluster forget anthropic_reporting_key');
}
