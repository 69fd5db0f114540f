// SPDX-License-Identifier: Apache-2.0
// holdfast.sh on a laptop that has only curl, over TLS with a private CA. Scripts stand in for the agents;
// agents/escapes.test.mjs has the real ones.
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { after } from 'node:test';
import { confirmSignIn, withTerminal } from './lib/laptop.mjs';
import { linesUnder } from './lib/manual.mjs';
import { join as invite, startWithPeople } from './lib/people.mjs';
import { program, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, importPrices, priced } from './lib/tenant.mjs';

const { cluster } = await startWithPeople({ after }, { mail: false });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1' }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
await acme.ctl('budget', 'put', '--scope', 'member', '--subject', '*', '--limit', '50');
const ann = await invite(cluster, 'acme', 'ann@example.com');
const { api_url: url } = await ann.ok('whoami');
const ca = join(cluster.dir, 'certs/web-ca.crt');
const script = await (await fetch(`${url}/holdfast.sh`)).text();

const pathOf = (name) => process.env.PATH.split(':').map((folder) => join(folder, name)).find(existsSync);
const statusOf = async (key) => (await fetch(`${url}/v1/key`, { headers: { authorization: `Bearer ${key}` } })).status;
const SCRIPT = 'sh ~/holdfast.sh';
const SHELLS = ['dash', 'busybox sh', 'zsh', 'bash --posix'];
const LAUNCHERS = { the_script: SCRIPT, holdfast_run: 'holdfast-run' };
const UNSET = Object.fromEntries(Object.keys(process.env).filter((name) => /^(ANTHROPIC|CLAUDE|CODEX|SSL)_|_CA_|_proxy$/i.test(name))
    .map((name) => [name, undefined]));
const TOOLS = ['awk', 'cat', 'chmod', 'date', 'grep', 'mkdir', 'mktemp', 'mv', 'od', 'rm', 'sed', 'sleep', 'tr', 'uname'];

/** A home whose `sh` is this shell, and whose curl notes its arguments. */
class Laptop {
    constructor(t, shell = 'dash') {
        this.home = temporary(t);
        this.write('bin/sh', `#!/bin/sh\nexec ${shell} "$@"`);
        this.write('bin/curl', `#!/bin/sh\necho "$@" >>~/arguments\nexec ${pathOf('curl')} "$@"`);
        this.write('bin/claude', `#!/bin/sh\n${pathOf('curl')} -fs -o ~/answer --cacert "$NODE_EXTRA_CA_CERTS" "$ANTHROPIC_BASE_URL/v1/messages" \\
            -H "Authorization: Bearer $ANTHROPIC_AUTH_TOKEN" --json '${JSON.stringify(chat('flat'))}' && echo served`);
        this.write('bin/codex', '#!/bin/sh\necho "$@"');
        mkdirSync(this.file('tmp'));
        if (shell.startsWith('busybox')) {
            TOOLS.forEach((tool) => symlinkSync(pathOf('busybox'), this.file(`bin/${tool}`)));
        }
    }

    static async signedIn(t, { expires = '30d', shell } = {}) {
        const laptop = new Laptop(t, shell);
        const made = await ann.ok('key/create', { label: t.name.slice(0, 60), expires });
        t.after(() => ann.send('key/revoke', { key: made.key })); // A member has only so many keys.
        Object.assign(laptop, { key: made.api_key, keyId: String(made.key) });
        laptop.write('holdfast.sh', script);
        laptop.write('.holdfast/key', `${url}\n${laptop.key}\n`);
        copyFileSync(ca, laptop.file('.holdfast/ca.crt'));
        return laptop;
    }

    file(name) {
        return join(this.home, name);
    }

    read(name) {
        return readFileSync(this.file(name), 'utf8');
    }

    write(name, text) {
        mkdirSync(dirname(this.file(name)), { recursive: true });
        writeFileSync(this.file(name), text, { mode: 0o755 });
    }

    /** Runs the lines in a new shell, without a terminal. */
    type(lines) {
        const path = [this.file('bin'), dirname(program('holdfast-run')), process.env.PATH].join(':');
        const env = { ...UNSET, HOME: this.home, TMPDIR: this.file('tmp'), PATH: path, HOLDFAST_CTL_CONF: 'none' };
        return run('/bin/sh', ['-c', lines], { env, cwd: this.home, check: false, deadlineMs: 90_000 });
    }

    /** Runs lines that sign in, and returns what they print. */
    async signIn(lines) {
        this.write('screen', '');
        await Promise.all([this.type(`exec >screen 2>&1\n${lines}`), confirmSignIn(ann, () => this.read('screen'))]);
        this.key = (await this.type(`${SCRIPT} key`)).stdout.trim();
        return this.read('screen').replaceAll('\r', '');
    }
}

for (const shell of SHELLS) {
    const [name] = shell.split(' ');
    test(`F97_a_developer_signs_in_works_and_signs_out_under_${name}`, { skip: !pathOf(name) && `${name} is not installed` }, async (t) => {
        const laptop = new Laptop(t, shell);
        laptop.write('Downloads/holdfast-ca.crt', readFileSync(ca));
        const lines = ['With a private CA', 'Sign in and start an agent'].flatMap((heading) => linesUnder('clients/script.md', heading));
        assert.equal(lines.length, 3);
        assert.match(await laptop.signIn(withTerminal(`EDGE=${url}\n${lines.join('\n')}`, '\n')), /signed in as ann@example.com, in acme\.\nserved\n$/);
        assert.deepEqual(['.holdfast', '.holdfast/key'].map((file) => statSync(laptop.file(file)).mode & 0o777), [0o700, 0o600]);
        assert.match((await laptop.type(`${SCRIPT} budget`)).stdout, /^\$\d+\.00 of \$50\.00 left/);

        laptop.write('.claude/settings.json', JSON.stringify({ env: { ANTHROPIC_AUTH_TOKEN: 'other', ANTHROPIC_MODEL: 'mine' } }));
        const capped = await laptop.type(`COPY="Bearer ${laptop.key}" ${SCRIPT} --budget 2 -- sh -c '${SCRIPT} key; env; while claude; do :; done; exit 3'`);
        const [child] = capped.stdout.split('\n');
        assert.match(capped.stderr, /^holdfast: run-\w{12} spent \$2\.00 of \$2\.00; calls: 2, refused: [01]\n$/);
        assert.match(child, /-child_/);
        assert.match(capped.stdout, /^ANTHROPIC_MODEL=mine$/m);
        assert.deepEqual([capped.status, capped.stdout.includes(laptop.key), await statusOf(child)], [3, false, 401]);

        for (const [signal, status] of [['TERM', 143], ['HUP', 129], ['INT', 0]]) {
            const stopped = await laptop.type(`${SCRIPT} --budget 1 /bin/sh -c 'printf %s $HOLDFAST_API_KEY; kill -${signal} $PPID'`);
            assert.match(stopped.stdout, /-child_/);
            assert.deepEqual([stopped.status, await statusOf(stopped.stdout)], [status, 401], signal);
        }

        assert.equal((await laptop.type(`${SCRIPT} logout`)).stdout, 'You are signed out.\n');
        assert.deepEqual([await statusOf(laptop.key), existsSync(laptop.file('.holdfast/key')), readdirSync(laptop.file('tmp'))], [401, false, []]);
        assert.doesNotMatch(laptop.read('arguments'), /sk-hf-|device_code|Idempotency/);
    });
}

test('holdfast.sh on an unattended terminal starts the command if the key works, and fails otherwise', async (t) => {
    async function check(laptop, words, status, screen, dialogue = []) {
        const { json } = await laptop.type(`python3 ${import.meta.dirname}/lib/terminal.py '${JSON.stringify(dialogue)}' ${words}`);
        assert.match(json.shown, screen);
        assert.equal(json.status, status, json.shown);
    }
    const command = 'bin/sh holdfast.sh echo started', started = /^.*Press Enter.*\n.*Run: sh holdfast.sh login\nstarted\n$/;
    const [revoked, keyless] = [await Laptop.signedIn(t), await Laptop.signedIn(t)];
    await ann.ok('key/revoke', { key: revoked.keyId });
    keyless.write('.holdfast/key', '');
    await Promise.all([
        check(revoked, command, 125, /Press Enter.*\n.*revoked.*\n$/),
        check(keyless, command, 125, /Press Enter.*\n.*not signed in.*\n$/),
        ...SHELLS.filter((shell) => pathOf(shell.split(' ')[0])).map(async (shell) => {
            const ending = await Laptop.signedIn(t, { expires: '2h', shell });
            await Promise.all([
                check(ending, command, 0, started),
                check(ending, `/bin/sh -mc '${command} & wait $!'`, 0, /\nstarted\n/),
                check(ending, command, 130, /sign in now\n(\^C)?\s*$/, [['sign in now\r\n', '\x03']]),
            ]);
        }),
    ]);
});

test('F102 the script signs in on a terminal in the last day of a key, and after its end', async (t) => {
    const ending = await Laptop.signedIn(t, { expires: '2h' }), earlier = ending.key;
    for (const redirection of ['</dev/null', '| cat']) {
        assert.match((await ending.type(withTerminal(`${SCRIPT} claude ${redirection}`))).stdout, /^holdfast: .* within a day\. Run: .*\s+served\s+$/);
    }
    assert.equal((await ending.type(withTerminal(`${SCRIPT} key; HOLDFAST_API_KEY=${earlier} ${SCRIPT} claude`))).stdout, `${earlier}\r\nserved\r\n`);

    const revoked = await Laptop.signedIn(t);
    await ann.ok('key/revoke', { key: revoked.keyId });
    const [renewed, capped] = await Promise.all([
        ending.signIn(withTerminal(`${SCRIPT} printenv ANTHROPIC_AUTH_TOKEN`, '\n')), revoked.signIn(withTerminal(`${SCRIPT} --budget 1 claude`, '\n'))]);
    assert.ok(ending.key !== earlier && renewed.endsWith(`${ending.key}\n`), renewed);
    assert.equal(await statusOf(earlier), 200, 'a running agent goes on');
    assert.match(capped, /no longer works[^]*\nserved\n/);
});

test('F102 the script starts no sign-in for a new key of one day, or where none would help', async (t) => {
    const laptop = await Laptop.signedIn(t, { expires: '1d' });
    const screen = async (variables = '') => (await laptop.type(withTerminal(`${variables} ${SCRIPT} claude`))).stdout;
    assert.equal(await screen(), 'served\r\n');
    assert.match(await screen('HOLDFAST_API_KEY=wrong'), /refuses the key in \$HOLDFAST_API_KEY/);
    assert.match(await screen('HOLDFAST_RUN=run-1'), /inside a capped run/);
    assert.match(await screen('HOLDFAST_URL=https://127.0.0.1:9'), /no answer from/);
    await acme.ctl('key', 'set', '--key', laptop.keyId, '--blocked', 'yes');
    assert.match(await screen(), /^holdfast: .*blocked.*\s+$/);
});

test('F97_an_earlier_key_works_until_logout', async (t) => {
    const laptop = await Laptop.signedIn(t), earlier = laptop.key;
    await laptop.signIn(`${SCRIPT} login`);
    const statuses = () => Promise.all([earlier, laptop.key].map(statusOf));
    assert.notEqual(laptop.key, earlier);
    assert.deepEqual(await statuses(), [200, 200]);
    await laptop.type(`${SCRIPT} logout; rm arguments`);
    assert.deepEqual(await statuses(), [401, 401]);
    const { status, stdout, stderr } = await laptop.type(`${SCRIPT} key`);
    assert.deepEqual([status, stdout, existsSync(laptop.file('arguments'))], [1, '', false], 'it does not sign in');
    assert.match(stderr, /not signed in at .* Run: sh .*holdfast.sh login/);
});

test('F97_logout_goes_on_after_a_key_that_cannot_revoke_itself', async (t) => {
    const laptop = await Laptop.signedIn(t);
    const rotated = await ann.ok('key/create', { label: 'rotated', expires: '30d' });
    await ann.ok('key/rotate', { key: rotated.key, overlap: '1h' });
    laptop.write('.holdfast/key', `${url}\n${rotated.api_key}\n${laptop.key}\n`);
    const { status, stderr } = await laptop.type(`${SCRIPT} logout`);
    assert.deepEqual([status, await statusOf(laptop.key), existsSync(laptop.file('.holdfast/key'))], [1, 401, false]);
    assert.ok(stderr.includes(`the key ${rotated.api_key.slice(0, 18)}... is not revoked`), stderr);
});

test('F97_curlrc_cannot_turn_off_the_check_of_certificates', async (t) => {
    const laptop = await Laptop.signedIn(t);
    laptop.write('.curlrc', 'insecure\n');
    laptop.write('.holdfast/ca.crt', '');
    for (const command of ['login', 'logout', 'budget', 'claude']) {
        assert.match((await laptop.type(`${SCRIPT} ${command}`)).stderr, /the certificate of https:\S+ is not accepted.*SSL_CERT_FILE/, command);
    }
    assert.ok(laptop.read('.holdfast/key').includes(laptop.key), 'a key that is not revoked stays');
});

test('F97_texts_stay_texts_and_bad_input_runs_nothing', async (t) => {
    const laptop = await Laptop.signedIn(t), label = '$(touch ran) `touch ran` \\ ","id":1';
    assert.match((await laptop.type(`${SCRIPT} --budget 1 --label '${label}' claude`)).stderr, /spent \$1\.00 of \$1\.00/);
    assert.deepEqual((await acme.ctl('child', 'list', '--key', t.name)).children.map((child) => [child.label, child.state]), [[label, 'revoked']]);
    for (const [words, status, cause] of [
        ["--budget '$(touch ran)'", 125, /budget/], ["--budget ''", 2, /needs a value/], ['--budgte 5', 2, /unknown option/],
        ['--set-aside', 2, /need --budget/], ['--budget 60 --set-aside', 125, /too little for a child key of \$60\.00/], ['lgoin', 127, /no such command/],
    ]) {
        const result = await laptop.type(`${SCRIPT} ${words} touch ran`);
        assert.match(result.stderr, cause);
        assert.deepEqual([result.status, existsSync(laptop.file('ran'))], [status, false], words);
    }
});

for (const [name, launcher] of Object.entries(LAUNCHERS)) {
    test(`F97_${name}_takes_the_stored_key_last_and_only_for_its_edge`, async (t) => {
        const laptop = await Laptop.signedIn(t);
        const capped = (variables) => laptop.type(`${variables} ${launcher} --budget 1 -- claude`);
        assert.equal((await capped('')).stdout, 'served\n');
        for (const [variables, cause] of [
            [`HOLDFAST_URL=${cluster.providerUrl}`, /not signed in at|is for another address/],
            ['HOLDFAST_RUN=run-1', /HOLDFAST_API_KEY lacks/],
            [`SSL_CERT_FILE=${ca} HOLDFAST_URL=${url} HOLDFAST_API_KEY=wrong`, /sk-hf-/],
        ]) {
            const { status, stderr } = await capped(variables);
            assert.match(stderr, cause);
            assert.equal(status, 125);
        }
    });

    test(`F102 ${name} drops white space in the key file`, async (t) => {
        const laptop = await Laptop.signedIn(t);
        laptop.write('.holdfast/key', `\r\n ${url} \r\n\t${laptop.key} \r\n`);
        assert.equal((await laptop.type(`HOLDFAST_URL=${url} ${launcher} --budget 1 -- claude`)).stdout, 'served\n');
    });

    test(`F97_${name}_says_before_the_start_that_codex_would_escape`, async (t) => {
        const laptop = await Laptop.signedIn(t);
        const codex = (words) => laptop.type(`${launcher} --budget 1 -- codex ${words}`);
        const plain = await codex('exec');
        assert.match(plain.stdout + plain.stderr, launcher === SCRIPT ? /env_key=HOLDFAST_API_KEY exec\n/ : /^exec\n.*it needs a provider/);
        laptop.write('.codex/config.toml', linesUnder('clients/script.md', 'Make Holdfast the default', 'toml').join('\n'));
        assert.doesNotMatch((await codex('exec')).stderr, /bypass/);
        assert.match((await codex('app-server daemon start')).stderr, /leave a revoked key/);
        const remote = await codex('--remote unix://');
        assert.deepEqual([remote.status, remote.stdout], [125, '']);
        laptop.write('.codex/.env', 'HOLDFAST_API_KEY=other\n');
        assert.match((await codex('exec')).stderr, /\.env sets HOLDFAST_API_KEY/);
    });

    test(`F97_${name}_overrides_only_settings_that_bypass_the_budget`, async (t) => {
        const laptop = await Laptop.signedIn(t);
        const harmless = { ANTHROPIC_BASE_URL: `${url}/`, CLAUDE_CODE_USE_VERTEX: '0', ANTHROPIC_CUSTOM_HEADERS: 'a: 1\nb: 2', OTHER: 'none' };
        laptop.write('.claude/settings.json', JSON.stringify({ apiKeyHelper: 'helper', env: harmless }, null, 2));
        laptop.write('repo/.git', '');
        for (const [file, env, expected] of [
            ['repo/src/.claude/settings.json', {}, ''],
            ['repo/src/.claude/settings.json', { ANTHROPIC_BASE_URL: cluster.providerUrl }, '1\na: 1\nb: 2\n'],
            ['repo/.claude/settings.local.json', { CLAUDE_CODE_USE_BEDROCK: 1 }, '1\na: 1\nb: 2\n'],
            ['given.json', { ANTHROPIC_CUSTOM_HEADERS: 'a: 1\nAuthorization: Bearer other' }, '1\n'],
        ]) {
            laptop.write(file, JSON.stringify({ env }));
            const { stdout } = await laptop.type(`cd repo/src; ${launcher} --budget 1 -- sh -c \\
                'printenv CLAUDE_CODE_PROVIDER_MANAGED_BY_HOST ANTHROPIC_CUSTOM_HEADERS OTHER' --settings ~/given.json; rm ~/${file}`);
            assert.equal(stdout, expected, file);
        }
    });
}

test('F97_an_ended_key_leads_to_login_at_every_edge', async (t) => {
    const laptop = await Laptop.signedIn(t), conf = join(cluster.dir, 'edge-1.conf');
    const hints = async (variables = '') => (await laptop.type(`${variables} ${SCRIPT} claude`)).stderr.split('holdfast.sh login').length - 1;
    await ann.ok('key/revoke', { key: t.name });
    assert.equal(await hints(), 1);
    await cluster.killEdge(1);
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('[people]', '$&\nterminal_sign_in = false'));
    await cluster.startEdge(1);
    assert.deepEqual([await hints(), await hints(`HOLDFAST_API_KEY=${laptop.key}`)], [1, 0]);
});

test('F97_the_address_is_the_configured_one_and_is_quoted', async (t) => {
    const laptop = new Laptop(t), conf = join(cluster.dir, 'edge-1.conf'), host = "127.0.0.1'$(true)'";
    await cluster.killEdge(1);
    writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^(url = \w+:\/\/)[^:]+/m, (_, start) => start + host));
    await cluster.startEdge(1);
    const { stderr } = await laptop.type(`curl -s --cacert ${ca} -H 'Host: localhost:1' -H 'X-Forwarded-Host: localhost:1' -O ${url}/holdfast.sh; ${SCRIPT} key`);
    assert.ok(stderr.includes(`not signed in at https://${host}:${new URL(url).port}.`), stderr);
});
