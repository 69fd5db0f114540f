// SPDX-License-Identifier: Apache-2.0
// An installation whose calls the mock bills, on a calendar that the test moves. A relay stands before the mock's reports.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { DAY_MS, HOUR_MS, dateOf } from './exports.mjs';
import { FastClock } from './fast-clock.mjs';
import { program } from './place.mjs';
import { Program, run } from './process.mjs';
import { FREE_PORTS, Machine } from './set-up.mjs';
import { chat } from './tenant.mjs';
import { until } from './wait.mjs';

export const ADMIN_KEY = 'sk-admin-Zq7rT2mWx9LpV4cY';
export const KEYS = { openai: 'sk-of-holdfast-at-openai', anthropic: 'sk-ant-of-holdfast' };
/** Nano-dollars a token. A usual call has 100 tokens of input and 16 of output, and costs $5. */
export const [INPUT, OUTPUT] = [10_000_000, 250_000_000];
export const MODELS = ['gpt-a', 'gpt-b', 'claude-c'];
const TEXT = 'word'.repeat(100);

export async function listen(t, handler) {
    const server = createServer({ keepAliveTimeout: 0 }, handler).listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${server.address().port}`;
}

export async function startBillingMock(t, env) {
    const mock = new Program(program('holdfast-mock'), ['--port', '0', '--admin-key', ADMIN_KEY,
        '--price-in-nanos', String(INPUT), '--price-out-nanos', String(OUTPUT)], { env });
    t.after(() => mock.end());
    return (await mock.waitLine(/^holdfast-mock listening on (\S+)/))[1];
}

/** One call over plain HTTP. A broken stream has an empty body. */
export async function callAt(url, key, model, more = {}) {
    const response = await fetch(`${url}/v1/${model.startsWith('claude') ? 'messages' : 'chat/completions'}`, {
        method: 'POST', body: JSON.stringify(chat(model, { text: TEXT, ...more })),
        headers: { authorization: `Bearer ${key}`, 'anthropic-version': '2023-06-01', 'content-type': 'application/json', connection: 'close' } });
    return { status: response.status, body: await response.text().catch(() => '') };
}

export class Billed {
    /** May answer a request for a report, and then returns true. `page` gets the mock's reply. */
    meddle = null;
    /** The requests for reports, the alerts, and all that holdfastctl has printed. */
    requests = [];
    alerts = [];
    printed = '';

    static async start(t) {
        const rig = new Billed();
        t.after(() => Promise.all(rig.programs?.map((each) => each.end()) ?? []));
        rig.clock = new FastClock(t);
        rig.mock = await startBillingMock(t, rig.clock.env);
        rig.relay = await listen(t, (request, response) => rig.#relay(request, response));
        const m = rig.machine = new Machine(t, rig.mock, { OPENAI_API_KEY: KEYS.openai, ANTHROPIC_API_KEY: KEYS.anthropic, ...rig.clock.env });
        await m.setup(...FREE_PORTS);
        writeFileSync(m.file('edge.conf'), readFileSync(m.file('edge.conf'), 'utf8').replace('[courier]\n', '$&allowed = 127.0.0.0/8\n'));
        writeFileSync(rig.keyFile = join(m.home, 'admin key'), `${ADMIN_KEY}\n`);
        await m.ctl('backup', '--daily', 'off');
        await rig.startPrograms();
        await m.ctl('budget', 'put', '--budget', 'monthly', '--limit', '100000');
        for (const model of MODELS) {
            await m.ctl('price', 'set', model, '--input', '10000', '--cache-read', '1000', '--cache-write', '12500', '--output', '250000');
            await m.ctl('price', 'set', model, '--class', 'batch', '--input', '5000', '--output', '125000');
        }
        const hook = await listen(t, async (request, response) => {
            rig.alerts.push(...JSON.parse(Buffer.concat(await request.toArray())).alerts.filter(({ trouble }) => trouble === 'bill'));
            response.end();
        });
        await m.ctl('channel', 'put', '--kind', 'webhook', '--to', hook);
        return rig;
    }

    /** Without a keeper, only the test starts the daily job. */
    async startPrograms() {
        const m = this.machine;
        this.programs = [['ledger', 'node'], ['edge', 'edge']]
            .map(([name, conf]) => new Program(program(`holdfast-${name}`), ['--config', m.file(`${conf}.conf`)], { env: m.env }));
        await m.serves();
    }

    async #relay(request, response) {
        this.requests.push(request);
        const page = () => fetch(this.mock + request.url, { method: request.method, headers: request.headers });
        if (!await this.meddle?.(request, response, async () => (await page()).json())) {
            const answer = await page();
            response.writeHead(answer.status).end(await answer.text());
        }
    }

    today(later = 0) {
        return dateOf(this.clock.now() + later * DAY_MS);
    }

    /** Moves the calendar to this hour, so many days after today. */
    async moveTo(days, hour = 10) {
        const ms = Date.parse(this.today(days)) + hour * HOUR_MS - this.clock.now();
        await this.clock.pass(ms, { stepMs: ms });
    }

    /** A call through Holdfast. After a jump of the calendar, the edge may refuse some at first, which costs nothing. */
    call(model, more) {
        return until(`a call of ${model}`, async () => {
            const answer = await callAt(this.machine.stands.url, this.machine.key, model, more);
            assert.equal(answer.status, 200, answer.body);
            return answer;
        });
    }

    /** Calls for $40 that go around Holdfast. */
    async callAround(key, model) {
        assert.equal((await callAt(this.mock, key, model, { max_tokens: 156, metadata: { mock_tokens: '156' } })).status, 200);
    }

    /** `what` is as in tools/mock/account.h and batch.h. */
    async control(what) {
        assert.equal((await fetch(`${this.mock}/mock/${what}`, { method: 'POST' })).status, 200);
    }

    /** Runs holdfastctl, and returns {status, stdout, stderr, json}. */
    async ctl(...args) {
        const ended = await run(program('holdfastctl'), [...args, '--config', this.machine.dir], { env: this.machine.env, check: false, deadlineMs: 90_000 });
        this.printed += ended.stdout + ended.stderr;
        return ended;
    }

    connect(account, ...args) {
        return this.ctl('reconcile', '--connect', account, '--key-file', this.keyFile, '--base-url', this.relay, ...args);
    }

    /** Returns the reports by account, and the open findings of all. */
    async fetch(...args) {
        const { status, json, stderr } = await this.ctl('reconcile', '--fetch', '--json', ...args);
        assert.equal(stderr, '');
        const open = json.accounts.flatMap(({ findings = [] }) => findings).filter((finding) => finding.status === 'open');
        assert.equal(status, open.length > 0 ? 1 : 0);
        return { ...Object.fromEntries(json.accounts.map((report) => [report.account, report])), open };
    }

    /** What `status` says about the bills. */
    async status() {
        const { bill, bill_agrees_through: through, attention } = await this.machine.ctl('status');
        return { bill, through, lines: attention.filter(({ kind }) => kind === 'bill') };
    }

    /** Lets time pass until each of these subjects has had its alert. */
    alerted(subjects) {
        return until(`alerts on ${subjects}`, async () => {
            await this.clock.pass(10_000);
            return subjects.every((subject) => this.alerts.some(({ kind, name }) => kind === 'trouble' && name === subject));
        });
    }
}
