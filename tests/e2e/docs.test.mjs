// SPDX-License-Identifier: Apache-2.0
// The documents are true: what README and docs tell a newcomer to type is taken from them and run.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { linesUnder } from './lib/manual.mjs';
import { program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const documents = ['README.md', ...readdirSync(join(root, 'docs'), { recursive: true })
    .filter((name) => name.endsWith('.md')).map((name) => join('docs', name))];
const text = (name) => readFileSync(join(root, name), 'utf8');

/** The fenced blocks of a language, in order. */
function blocks(name, language, from = '') {
    const found = [...text(name).slice(text(name).indexOf(from)).matchAll(/^ *```(\w*)\n([\s\S]*?)^ *```$/gm)];
    return found.filter((match) => match[1] === language).map((match) => match[2]);
}

/** Command lines of fenced sh blocks and of indented ones, with continuations joined. */
function commandLines(name) {
    const indented = [...text(name).matchAll(/^ {4}((?:holdfast\w*(?:-\w+)?|tools\/\w+) .*)$/gm)].map((match) => match[1]);
    return [...blocks(name, 'sh'), ...indented].join('\n').replaceAll(/\\\n/g, ' ').split('\n');
}

// Starts a cluster with `init` on one machine, and runs the commands of by-hand.md against it in the same shell.
// Only the edge's address and the printed key differ from the page.
function byHand(mockUrl) {
    const lines = linesUnder('start/by-hand.md', 'Create an organisation');
    const [tenant, curl] = `${lines.join('\n')}\n`.split(/^(?=curl )/m);
    const changed = (block, from, to) => {
        assert.ok(block.includes(from), `by-hand.md says ${from} no more:\n${block}`);
        return block.replaceAll(from, to);
    };
    const call = changed(changed(curl, 'sk-hf-...', '$KEY'), 'llm.example.com:7406', '${EDGE#https://}');
    const init = `holdfastctl init --out demo --nodes 3 --edges 1 --web-port 0 --ports auto --provider-name openai \\
            --provider-url ${mockUrl} --provider-key-env OPENAI_API_KEY
        cd demo\n`;
    const start = `for n in 1 2 3; do holdfast-ledger --config node-$n.conf --init-if-empty & done
        holdfastctl status --wait 10
        OPENAI_API_KEY=sk-... holdfast-edge --config edge-1.conf &\n`;
    const ceiling = 'holdfastctl budget put --org acme --scope team --subject research --window daily --limit 0.000001\n';
    const proof = 'holdfastctl org show --org acme\nholdfast-replay --data data/node-2\n';
    const log = (n, block) => `{\n${block}} >"$OUT/${n}.txt" 2>&1\n`;
    return [
        'set -eEu',
        "trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT",
        "trap 'exit 143' TERM",
        "trap 'tail -n 20 \"$OUT\"/*.txt' ERR",
        log('init', init),
        log('start', start),
        log('tenant', tenant),
        'EDGE=https://$(sed -n "s/^listen *= *//p" edge-1.conf | head -n 1)',
        "KEY=$(sed -n 's/^api_key *//p' \"$OUT/tenant.txt\")",
        'curl() { command curl -sS "$@"; }',
        'curl --fail --retry 100 --retry-delay 1 --retry-all-errors --max-time 40 --cacert certs/web-ca.crt "$EDGE/readyz" >/dev/null',
        log('call', call),
        log('link', 'holdfastctl web --org acme\n'),
        log('proof', proof),
        log('ceiling', ceiling),
        log('refusal', call),
        'holdfastctl budget delete --org acme --budget 2 >>"$OUT/ceiling.txt"',
        'printf "all of it ran: %s %s %s\\n" "$EDGE" "$KEY" "$PWD"',
        'wait',
    ].join('\n');
}

test('F49_a_cluster_by_hand_as_written_and_the_sdks', { timeout: 60_000 }, async (t) => {
    const folder = temporary(t);
    const out = join(folder, 'out');
    mkdirSync(out);
    const mock = new Program(program('holdfast-mock'), ['--port', '0']);
    t.after(() => mock.end());
    const [, mockUrl] = await mock.waitLine(/^holdfast-mock listening on (\S+)/);
    writeFileSync(join(out, 'script.sh'), byHand(`${mockUrl}/v1`));
    const shell = new Program('bash', [join(out, 'script.sh')], {
        cwd: folder,
        env: {
            OUT: out, PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`,
            HOLDFAST_ORG: '', HOLDFAST_CTL_CONF: '',
        },
    });
    t.after(() => shell.end());
    const [, edge, key, cluster] = await shell.waitLine(/^all of it ran: (\S+) (\S+) (\S+)/, { deadlineMs: 45_000 });

    const said = (name) => readFileSync(join(out, `${name}.txt`), 'utf8');
    assert.match(said('start'), /quorum +yes/);
    assert.match(said('call'), /^HTTP\/1.1 200 OK/m);
    assert.match(said('call'), /^x-holdfast-request-cost: 0\.0000/m);
    assert.match(said('call'), /^x-holdfast-receipt: \d+:\d+:[0-9a-f]{64}/m);
    assert.match(await (await fetch(/http:\S+/.exec(said('link'))[0])).text(), /<title>Holdfast/);
    assert.match(said('proof'), /settled +1/);
    assert.match(said('proof'), /result +internally consistent/);
    assert.match(said('refusal'), /^HTTP\/1.1 402 /m);
    assert.match(said('refusal'), /"code":"request_exceeds_budget"/);

    // The quickstart reads replay's answer with a pattern of its own.
    const [, pattern] = /head=\$\((sed -n '.*') "\$demo/.exec(text('tools/quickstart'));
    const head = await run('bash', ['-c', `"$0" --data data/node-2 --json | ${pattern}`, program('holdfast-replay')], { cwd: cluster });
    assert.match(head.stdout, /^\d+:[0-9a-f]{64}\n$/);

    const env = {
        OPENAI_BASE_URL: `${edge}/v1`, OPENAI_API_KEY: key,
        SSL_CERT_FILE: join(cluster, 'certs/web-ca.crt'), NODE_EXTRA_CA_CERTS: join(cluster, 'certs/web-ca.crt'),
    };
    const output = /^hold fast.*\ncost in dollars: 0\.0000\d+\n$/;
    await t.test('Node', async () => {
        symlinkSync(join(root, 'tests/e2e/node_modules'), join(out, 'node_modules'));
        const [example, ...more] = blocks('docs/clients/sdks.md', 'js', '## Reading the cost');
        assert.ok(example && more.length === 0, 'one js block that reads the cost');
        writeFileSync(join(out, 'example.mjs'), example);
        assert.match((await run(process.execPath, [join(out, 'example.mjs')], { env })).stdout, output);
    });
    await t.test('Python', async (t) => {
        const [example, ...more] = blocks('docs/clients/sdks.md', 'python');
        assert.ok(example && more.length === 0, 'one python block in sdks.md');
        writeFileSync(join(out, 'example.py'), example);
        const has = await run('python3', ['-c', 'import openai'], { check: false }).catch(() => null);
        if (has === null || has.status !== 0) {
            return t.skip('python3 with the openai package is not here');
        }
        assert.match((await run('python3', [join(out, 'example.py')], { env })).stdout, output);
    });
});

test('F32_what_ends_a_captured_edge_and_a_stolen_token', async (t) => {
    const cluster = await Cluster.start(t, { nodes: 1, edges: 2 });
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    const org = await Tenant.create(cluster, 'acme', { deposit: '1' });
    const key = await org.key('k');
    const call = async (edge) => (await post(cluster.edgeUrl(edge), key.api_key, chat('flat'))).status;
    const [edge, operator, ...more] = blocks('docs/operate/stolen-secrets.md', 'sh', '## A compromised edge');
    assert.ok(edge && operator && more.length === 0, 'two sh blocks in stolen-secrets.md');
    const type = (block) => run('bash', ['-ec', block], { cwd: cluster.dir, env: {
        PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`, HOLDFAST_ORG: '', HOLDFAST_CTL_CONF: '',
    } });
    assert.equal(await call(2), 200);
    const file = (name) => join(cluster.dir, name);
    const ended = [['operator.token', 'operator.token'], ['certs/ctl.pem', 'certs/ctl.pem'], ['certs/edge-2.pem', 'certs/ctl.pem']]
        .map(([name, place]) => ({ name, place: file(place), content: readFileSync(file(name)) }));
    await type(edge);
    assert.equal(await call(1), 401);
    assert.match((await type(operator)).stdout, /key_revoke/);
    for (const { name, place, content } of ended) { // each with the valid other half
        const now = readFileSync(place);
        writeFileSync(place, content);
        await until(`${name} is refused`, async () => (await cluster.tryCtl('org', 'list', '--timeout', '1')).status !== 0);
        writeFileSync(place, now);
    }
    await cluster.ctl('org', 'list');
});

// Other users of the machine see every program's command line.
test('F32_no_script_puts_a_key_on_a_command_line', () => {
    const scripts = readdirSync(join(root, 'tools'), { withFileTypes: true }).filter((entry) => entry.isFile())
        .map((entry) => join('tools', entry.name)).filter((name) => text(name).startsWith('#!'));
    assert.ok(scripts.length >= 2, `scripts found: ${scripts}`);
    for (const name of scripts) {
        for (const line of text(name).replaceAll(/\\\n/g, ' ').split('\n').filter((line) => !/^\s*printf /.test(line))) {
            assert.doesNotMatch(line, /["'][^"']*(Authorization|api-key): [^"']*\$/i, `${name}: ${line}`);
        }
    }
});

test('F47_every_flag_in_the_documents_exists', async () => {
    const help = new Map();
    const globalHelp = run(program('holdfastctl'), ['help', 'all']).then(({ stdout }) => stdout);
    const helpOf = async (command, words) => {
        const line = [command, ...words].join(' ');
        if (!help.has(line)) {
            const path = command === 'holdfast-container' ? join(root, 'tools/packaging/containers', command) : program(command);
            const { stdout } = await run(path, [...words, '--help']);
            // Only `help all` has the global options of holdfastctl.
            help.set(line, stdout + (command === 'holdfastctl' ? await globalHelp : ''));
        }
        return help.get(line);
    };
    let checked = 0;
    for (const name of documents) {
        for (const line of commandLines(name)) {
            for (const [, command, rest] of line.matchAll(/(?:^|[;&|] *|do |\s)(holdfast(?:ctl|-(?:ledger|edge|replay|hold|run|mock|bench|container))) ((?:(?!-- )[^;&|#])*)/g)) {
                const words = rest.trim().split(/\s+/);
                const first = words.findIndex((word) => !/^[a-z]+(-[a-z]+)*$/.test(word));
                const known = await helpOf(command, words.slice(0, first < 0 ? words.length : first));
                for (const flag of rest.match(/(?<=^|\s)--[a-z][a-z-]*/g) ?? []) {
                    assert.match(known, new RegExp(`${flag}\\b`), `${name}: ${line.trim()}: no ${flag}`);
                    checked++;
                }
            }
        }
    }
    assert.ok(checked > 40, `only ${checked} flags found`);
});

test('F47_examples_of_init', async (t) => {
    const lines = commandLines('docs/reference/commands.md').filter((line) => line.startsWith('holdfastctl init'));
    assert.ok(lines.length >= 3);
    for (const [n, line] of lines.entries()) {
        const folder = join(temporary(t), String(n));
        mkdirSync(folder);
        await run(program('holdfastctl'), line.replace(/#.*/, '').trim().split(/\s+/).slice(1), { cwd: folder });
        assert.ok(existsSync(join(folder, 'cluster/ctl.conf')), line);
    }
});

test('F47_check_reads_the_files_that_a_configuration_names', async (t) => {
    const folder = temporary(t);
    await run(program('holdfastctl'), ['init', '--out', folder, '--ports', 'auto', '--provider-key-env', 'DOCS_KEY']);
    const check = (command, name) => run(program(command), ['--config', join(folder, name), '--check'],
        { check: false, env: { DOCS_KEY: 'x' } });
    for (const [command, name, file] of [
        ['holdfast-ledger', 'node-1.conf', 'certs/node-1-client.pem'], ['holdfast-ledger', 'node-1.conf', 'certs/peer-ca.crt'],
        ['holdfast-edge', 'edge-1.conf', 'certs/edge-1.pem'], ['holdfast-edge', 'edge-1.conf', 'certs/edge-1-web.key'],
    ]) {
        assert.equal((await check(command, name)).status, 0, name);
        renameSync(join(folder, file), join(folder, 'away'));
        const { status, stderr } = await check(command, name);
        assert.equal(status, 2, file);
        assert.ok(stderr.includes(file) && /No such file/.test(stderr), stderr);
        renameSync(join(folder, 'away'), join(folder, file));
    }
});
