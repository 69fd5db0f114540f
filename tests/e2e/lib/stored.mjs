// SPDX-License-Identifier: Apache-2.0
// Starts today's programs on a cluster that an earlier release has stored, and checks what they answer.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { LAST_RELEASE } from '../../released/releases.mjs';
import { differences, storedRecords } from './released.mjs';
import { chat, edgesReady, nodesAgree } from './tenant.mjs';
import { until } from './wait.mjs';

export const NODES = [1, 2, 3];
/** These change while the test runs: a forecast, and the state of a channel whose courier has gone. */
const BY_THE_CLOCK = /\.forecast(_nanos)?: was "?[\d.]+"?, is "?[\d.]+"?$|\.state: was "(failing|given_up)", is "unserved"$/;
/** 671ea86 had called its courier gone. That is not stored: a new leader first gives a courier time to come. */
const COURIER_GONE = /\.courier: was "gone"|\.notice: was "nothing delivers alerts: the courier does not run|\.state: was "unserved", is "(failing|given_up)"$/;
/** From level 14 on, the call of a fixture's killed edge counts as a parallel one until its lease lapses, about 40 seconds after the start. */
const LEASE_LAPSED = /^limit list .*\.running: was 2, is 1$/;

export async function succeeds(running) {
    const result = await running;
    assert.equal(result.status, 0, result.stderr + result.stdout);
    return result;
}

/** The arguments with which replay must reach the release's last entry on any node. */
export const toHead = (cluster, { head }) => ['--archive', join(cluster.dir, 'archive'), '--expect-head', `${head.index}:${head.chain}`];

export async function start(cluster, nodes = NODES) {
    await Promise.all(nodes.map((n) => cluster.startNode(n)));
    await cluster.leader();
    await until('the usage stores', async () =>
        (await cluster.ctl('status')).nodes.filter((node) => node.usage_lag === 0).length === nodes.length);
}

/** Before 0.10.0, a statement had a rebate in the line of its calls. */
function withRebatesNetted(answer) {
    const lines = [];
    for (const line of answer.currency ? answer.lines : []) {
        const calls = lines.at(-1);
        if (line.rebate && calls?.model === line.model && calls.team_number === line.team_number) {
            calls.amount_nanos += line.amount_nanos;
            calls.amount = (calls.amount_nanos / 1e9).toFixed(9).replace(/0{1,7}$/, '');
        } else {
            lines.push(line);
        }
    }
    return answer.currency ? { ...answer, lines } : answer;
}

/** Before 0.25.0, a statement counted attempts that failed for free, and had lines that consisted of them. */
function withFreeAttempts(old, answer) {
    const isFree = (line) => line.amount_nanos === 0 && line.input_tokens === 0 && line.output_tokens === 0;
    const left = [...answer.lines];
    const lines = old.lines.map((was) => {
        if (isFree(was) && !(left.length > 0 && isFree(left[0]))) {
            return was;
        }
        const line = left.shift();
        return line?.calls > 0 && line.calls < was.calls ? { ...line, calls: was.calls } : line;
    });
    return { ...answer, lines: [...lines, ...left] };
}

/** Whether this audit record is of the raise to the floor. */
export const isRaise = ({ action, after }) => action === 'feature_level' && after === `level ${LAST_RELEASE.level}`;

/** Returns today's answer without the changes that are intended. */
function asInRelease(old, today, isUsageNew) {
    if (old.audit) { // The leader has raised a lower level by itself.
        return { ...today, audit: storedRecords(today.audit).filter((record, i) => i !== old.audit.length || !isRaise(record)) };
    }
    if (old.notice?.startsWith('1 calls are open')) { // That was the wording before 0.25.0.
        return { ...today, notice: today.notice?.replace(/^1 call is open/, '1 calls are open') };
    }
    if (!old.currency) {
        return today;
    }
    const statement = old.lines.some((line) => line.rebate) ? today : withRebatesNetted(today);
    return isUsageNew ? withFreeAttempts(old, statement) : statement;
}

/** What the release answered, and today's programs answer otherwise. isUsageNew: the usage store was rebuilt from the log. */
export async function changedAnswers(cluster, answers, { isUsageNew = false } = {}) {
    const found = [];
    for (let i = 0; i < answers.length; i += 8) {
        found.push(...await Promise.all(answers.slice(i, i + 8).map(async ({ args, json }) =>
            differences(json, asInRelease(json, await cluster.ctl(...args), isUsageNew), `${args.join(' ')} `))));
    }
    return found.flat().filter((line) => ![BY_THE_CLOCK, COURIER_GONE, LEASE_LAPSED].some((pattern) => pattern.test(line)));
}

export async function startEdge(cluster) {
    await cluster.startEdge(1);
    await edgesReady(cluster);
}

export async function call(cluster, { api_key: apiKey }, path = '/v1/chat/completions', body = chat('small')) {
    const answer = await fetch(`${cluster.edgeUrl(1)}${path}`, {
        method: 'POST',
        headers: { 'authorization': `Bearer ${apiKey}`, 'content-type': 'application/json' },
        body: JSON.stringify(body),
    });
    await answer.text();
    return answer;
}

export async function proveAll(cluster, stored) {
    await nodesAgree(cluster);
    for (const n of NODES) {
        assert.equal((await succeeds(cluster.replay(n, ...toHead(cluster, stored)))).json.drift_nanos, 0);
    }
}
