// SPDX-License-Identifier: Apache-2.0
// F113: `holdfastctl run` hands over on SIGHUP, and `status --check` tells a hand-over from a drain.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Agent } from 'node:http';
import { basename, join } from 'node:path';
import test from 'node:test';
import { GatedProvider, ended } from './lib/hand-over.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { replace } from './lib/reload.mjs';
import { FREE_PORTS, Machine, childrenOf, isAlive } from './lib/set-up.mjs';
import { chat, post } from './lib/tenant.mjs';
import { onTerminal } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

test('F113 holdfastctl run', async (t) => {
    const provider = new GatedProvider();
    const providerUrl = await provider.listen(t);
    const m = new Machine(t, providerUrl.replace('/v1', ''));
    await m.setup(...FREE_PORTS);
    const [systemLibrary] = /\/\S+libz\.so\S*/.exec((await run('ldd', [program('holdfast-edge')])).stdout);
    const installLibrary = () => replace(join(m.home, basename(systemLibrary)), readFileSync(systemLibrary));
    installLibrary();
    m.env.LD_LIBRARY_PATH = m.home;
    const keeper = await m.run();
    const original = readFileSync(m.file('edge.conf'), 'utf8');
    const status = (...args) => run(m.holdfastctl, ['status', ...args, '--config', m.dir, '--json'], { env: m.env, check: false });
    const stream = () => m.call('gpt-4o-mini', { stream: true });
    const sandboxOf = (pid) => /NoNewPrivs:\s+(\d)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1];
    let serving = childrenOf(keeper.pid)['holdfast-edge'];
    let changes = 0;

    function reloadWith(keys) {
        replace(m.file('edge.conf'), original.replace('[edge]\n', `[edge]\n${keys}\n`));
        keeper.lines.length = 0;
        keeper.signal('SIGHUP');
    }

    /** Returns the ID of the old process. */
    async function handOver() {
        const old = serving;
        reloadWith(`settle_wait_ms = ${1000 + changes++}`);
        serving = Number((await keeper.waitLine(/"pid":(\d+),"event":"took_over"/))[1]);
        await keeper.waitLine(/^ready address/);
        return old;
    }

    async function assertEndsWhole(answer) {
        provider.finish();
        assert.match(await answer.text(), /"finish_reason":"stop"[^]*\[DONE\]/);
    }

    await t.test('a mistyped file changes nothing', async () => {
        reloadWith('wokers = 2');
        await keeper.waitLine(/reload_failed.*wokers/);
        await keeper.waitLine(/the reload of holdfast-edge failed/);
        assert.equal((await m.call('gpt-4o-mini')).status, 200);
    });

    await t.test('F124 a reload after the update of a library hands over, and the IDs of former API keys stay valid', async () => {
        async function respond(previous) {
            const body = JSON.stringify({ model: 'gpt-4o-mini', input: 'Hello', max_output_tokens: 20, previous_response_id: previous });
            const headers = { authorization: `Bearer ${m.key}`, 'content-type': 'application/json', connection: 'close' };
            const answer = await (await fetch(`${m.stands.base_url}/responses`, { method: 'POST', headers, body })).json();
            assert.match(answer.id ?? answer.error.message, /_hf/);
            return answer.id;
        }
        async function reload({ newKey, newLibrary }) {
            if (newKey) {
                replace(m.file('keys/openai'), newKey);
            }
            if (newLibrary) {
                installLibrary();
            }
            reloadWith('');
            const [, pid] = await keeper.waitLine(/"pid":(\d+),"event":"(?:reloaded","providers|took_over)"/);
            assert.equal(Number(pid) !== serving, Boolean(newLibrary));
            serving = Number(pid);
            await keeper.waitLine(newLibrary ? /^ready address/ : /"reloaded"/);
        }
        const ids = [];
        for (const change of [{ newKey: 'sk-second-0123456789' }, { newLibrary: true }, { newKey: 'sk-third-0123456789', newLibrary: true }, {}]) {
            ids.push(await respond());
            await reload(change);
            await Promise.all(ids.map(respond));
        }
        assert.deepEqual(readFileSync(`/proc/${serving}/cmdline`, 'utf8').split('\0').filter(Boolean).slice(1), ['--config', m.file('edge.conf')]);
    });

    await t.test('F124 an old process sends no new call to a replaced shared provider', async (t) => {
        const next = new GatedProvider(), nextUrl = await next.listen(t), agent = new Agent({ keepAlive: true });
        t.after(() => agent.destroy());
        const keyOptions = ['--key-file', m.file('keys/openai'), '--force'];
        await m.ctl('provider', 'add', 'shared', '--base-url', providerUrl, '--models', 'gpt-4o', ...keyOptions);
        const call = (more, onData) => post(m.stands.url, m.key, chat('gpt-4o', more), { agent, onData });
        const begun = Promise.withResolvers(), running = call({ stream: true }, begun.resolve); // It keeps the connection open.
        await begun.promise;
        const old = await handOver();
        await m.ctl('provider', 'set', 'shared', '--base-url', nextUrl, ...keyOptions);
        await keeper.waitLine(new RegExp(`"pid":${old},"event":"providers_loaded"`));
        provider.finish();
        await running;
        assert.deepEqual([(await call()).headers.connection, next.billed], ['close', 1]);
        await ended(old);
    });

    await t.test('F124 an old process sends no new call to a provider that a later reload has replaced', async (t) => {
        const next = new GatedProvider(), nextUrl = await next.listen(t), agent = new Agent({ keepAlive: true });
        t.after(() => agent.destroy());
        const call = (more, onData) => post(m.stands.url, m.key, chat('gpt-4o-mini', more), { agent, onData });
        const begun = Promise.withResolvers(), running = call({ stream: true }, begun.resolve);
        await begun.promise;
        const old = await handOver(), before = readFileSync(m.file('edge.conf'), 'utf8');
        const caughtUp = new RegExp(`"pid":${old},"event":"caught_up"`);
        async function reloadFile(text, pattern) {
            replace(m.file('edge.conf'), text);
            keeper.lines.length = 0;
            keeper.signal('SIGHUP');
            await Promise.all([keeper.waitLine(pattern), keeper.waitLine(/"reloaded","providers"/)]);
        }
        await keeper.waitLine(caughtUp);
        await reloadFile(before.replace(providerUrl, nextUrl), caughtUp);
        provider.finish();
        await running;
        assert.deepEqual([(await call()).headers.connection, next.billed], ['close', 1]);
        await ended(old);
        await reloadFile(before, /"reloaded"/);
    });

    await t.test('the new process has the sandbox, and status --check passes throughout', async () => {
        assert.equal((await status('--check', '--wait', '30')).status, 0);
        const running = await stream();
        let old = null;
        const handedOver = handOver().then((pid) => { old = pid; });
        do {
            const check = await status('--check');
            assert.equal(check.status, 0, check.stdout);
        } while (old === null);
        await handedOver;
        await until('the old process in status', async () => (await status('--check')).json.edges.some((edge) => edge.old_process));
        assert.equal((await status('--check')).status, 0);
        assert.match((await onTerminal('holdfastctl', ['status', '--config', m.dir], { env: m.env })).shown, /draining \(old process\)/);
        assert.equal(sandboxOf(serving), sandboxOf(old));
        await assertEndsWhole(running);
        await ended(old);
        const { edges, attention } = (await status()).json;
        assert.deepEqual([edges.length, attention.filter(({ kind }) => kind === 'mixed_versions')], [1, []]);
    });

    await t.test('a killed edge is replaced while an old process finishes its stream', async () => {
        const running = await stream();
        const old = await handOver();
        keeper.lines.length = 0;
        process.kill(serving, 'SIGKILL');
        await keeper.waitLine(/^ready address/);
        await m.serves();
        await assertEndsWhole(running);
        await ended(old);
    });

    await t.test('an edge serves again if the new process is killed while both accept calls', async () => {
        const running = await stream();
        const { 'holdfast-ledger': node, 'holdfast-edge': old } = childrenOf(keeper.pid);
        process.kill(node, 'SIGSTOP');
        reloadWith('settle_wait_ms = 999');
        const [, successor] = await keeper.waitLine(/"pid":(\d+),"event":"taking_over"/);
        process.kill(old, 'SIGSTOP');
        process.kill(node, 'SIGCONT');
        await keeper.waitLine(/took_over/);
        process.kill(Number(successor), 'SIGKILL');
        await keeper.waitLine(/holdfast-edge ended by signal 9/);
        process.kill(old, 'SIGCONT');
        await keeper.waitLine(/^ready address/);
        await m.serves();
        await assertEndsWhole(running);
        await ended(old);
        assert.doesNotMatch(keeper.lines.join('\n'), /"draining"/, 'the old process keeps its 15 minutes');
        assert.match(keeper.lines.join('\n'), /next start in 0\.25 s/);
    });

    await t.test('status --check fails while the only edge drains', async () => {
        const running = await stream();
        keeper.lines.length = 0;
        keeper.signal('SIGUSR1');
        await until('the drain', async () => (await status()).json.edges.every((edge) => edge.state !== 'serving'));
        const check = await status('--check');
        assert.deepEqual([check.status, check.json.attention.filter(({ kind }) => kind === 'missing_edge').length], [4, 1]);
        await assertEndsWhole(running);
        await keeper.waitLine(/^ready address/);
        await m.serves();
        serving = childrenOf(keeper.pid)['holdfast-edge'];
    });

    await t.test('SIGTERM stops the node only after the old process', async () => {
        const running = await stream();
        const node = childrenOf(keeper.pid)['holdfast-ledger'];
        await handOver();
        keeper.signal('SIGTERM');
        await ended(serving);
        assert.ok(isAlive(node));
        await assertEndsWhole(running);
        assert.equal((await keeper.exited).code, 0);
        assert.match(keeper.lines.join('\n'), /("ended","abandoned_holds":0[^]*){2}"event":"stopping"/);
    });
});
