// SPDX-License-Identifier: Apache-2.0
// F117: a name never selects another record, even if it looks like a number or like a forced form.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { join, startWithPeople } from './lib/people.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';

const { cluster } = await startWithPeople({ after }, { edit: (text) => text.replace('[edge]\n', '[edge]\nlitellm_routes = true\n') });

/** A new organisation. `shell` runs a command line as it is typed, by the ledger's port or by the edge. */
async function makeOrg(name) {
    const { org } = await cluster.ctl('org', 'create', '--name', name, '--credit-line', '1000');
    const token = (await cluster.ctl('token', 'create', '--org', org, '--label', 'script')).admin_token;
    const api = new Admin(cluster.made.web).bearer(token);
    const shell = async (line, byUrl = false) => (await run('sh', ['-c', `holdfastctl ${line} --json`], {
        check: false,
        env: {
            ...cluster.env, PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`, HOLDFAST_CTL_CONF: `${cluster.dir}/ctl.conf`,
            HOLDFAST_ORG: org, HOLDFAST_TOKEN: token, HOLDFAST_ADMIN_URL: byUrl ? cluster.made.web : '',
        },
    })).json;
    const makeKeys = async (...labels) => {
        for (const label of labels) {
            await api.ok('key/create', { label });
        }
    };
    /** The number of the key that a value selects, or the error's code. */
    const selects = async (key) => {
        const { json, code } = await api.send('key/rotate', { key });
        return code ?? json.key;
    };
    return { org, api, shell, makeKeys, selects };
}

async function assertAmbiguous(api, path, body) {
    const { status, code, text } = await api.send(path, body);
    assert.deepEqual([status, code], [409, 'ambiguous'], `${path}: ${text}`);
}

test('F117 the label of one key and the number of another is refused on every path', async () => {
    const { api, shell, makeKeys, selects } = await makeOrg('shop');
    await makeKeys('first', '1', '2', '3', '1042', '6');
    for (const [path, body] of [
        ['key/rotate', { key: '3' }], ['key/revoke', { key: '3' }], ['key/set', { key: '3', blocked: true }],
        ['budget/put', { scope: 'key', subject: '3', limit: '50', update: true }], ['limit/put', { scope: 'key', subject: '3', rpm: 1 }],
        ['prompt/put', { scope: 'key', subject: '3', text: 'Be brief.' }],
        ['statement?key=3&month=this'], ['usage?key=3'], ['calls?key=3'], ['child/list?key=3']]) {
        await assertAmbiguous(api, path, body);
    }
    assert.equal((await shell('hold release --key 3 --reason test')).error.code, 'ambiguous');
    for (const byUrl of [false, true]) {
        const { code, message } = (await shell('key rotate 3', byUrl)).error;
        assert.equal(code, 'ambiguous');
        const [, number, name] = message.match(/give (\S+) for the number, or (\S+) for the name/);
        assert.equal((await shell(`key rotate ${number}`, byUrl)).key, 3);
        assert.equal((await shell(`key rotate ${name}`, byUrl)).key, 4);
    }
    for (const [value, key] of [[3, 3], ['#3', 3], ['name:3', 4], ['1042', 5], ['5', 5], ['6', 6], ['name:5', 'KEY_UNKNOWN'], ['7', 'KEY_UNKNOWN']]) {
        assert.equal(await selects(value), key, JSON.stringify(value));
    }
    assert.equal((await api.ok('key/create', { label: '3', update: true })).key, 4);
    await api.ok('budget/put', { scope: 'key', subject: 'name:3', limit: '50' });
    assert.deepEqual((await api.ok('budget/list')).budgets.map(({ subject }) => subject), [4]);
});

test('F117 a repeated revocation does not reach another key', async () => {
    const { api, makeKeys, selects } = await makeOrg('retries');
    await makeKeys('2', 'other', '4', 'last');
    await api.ok('key/revoke', { key: 1 });
    await api.ok('key/revoke', { key: 4 });
    assert.equal(await selects('2'), 'ambiguous');
    assert.equal(await selects('4'), 'ambiguous');
    assert.equal(await selects('name:2'), 'KEY_REVOKED');
    await makeKeys('2');
    assert.equal(await selects('name:2'), 5);
});

test('F117 a label that looks like a forced form stays reachable and selects no other key', async () => {
    const { api, makeKeys, selects } = await makeOrg('forms');
    await makeKeys('a', '#1', '#01', 'name:a', '#1042', 'name:b');
    const longest = `#${'1'.padStart(128, '0')}`;
    for (const [value, key] of [['#1', 'ambiguous'], ['#01', 'ambiguous'], ['#001', 1], [longest, 1], [1, 1], ['1', 1], ['name:#1', 2],
        ['name:a', 'ambiguous'], ['a', 1], ['name:name:a', 4], ['#1042', 5], ['name:b', 6]]) {
        assert.equal(await selects(value), key, JSON.stringify(value));
    }
    assert.match((await api.send('usage?key=%231')).json.error.message, /give "#001" for the number, or "name:#1" for the name/);
    await api.ok('key/revoke', { key: 1 });
    assert.equal(await selects('name:a'), 'ambiguous');
});

test('F117 teams, budgets, channels and tokens follow the same rule', async () => {
    const { api } = await makeOrg('kinds');
    for (const [noun, make, fields, end] of [
        ['budget', 'put', (label) => ({ label, scope: 'org', limit: '5' }), 'delete'],
        ['team', 'create', (name) => ({ name }), 'delete'],
        ['channel', 'put', (label) => ({ label, kind: 'webhook', to: 'https://127.0.0.1:9/hook' }), 'delete'],
        ['token', 'create', (label) => ({ label }), 'revoke']]) {
        const create = async (name) => (noun === 'token'
            ? await cluster.ctl('token', 'create', '--org', 'kinds', '--label', name) : await api.ok(`${noun}/${make}`, fields(name)))[noun];
        const number = await create('plain');
        const numbers = [await create(String(number)), await create(`#${number}`)];
        for (const [i, name] of [String(number), `#${number}`].entries()) {
            await assertAmbiguous(api, `${noun}/${end}`, { [noun]: name });
            assert.equal((await api.ok(`${noun}/${end}`, { [noun]: `name:${name}` }))[noun], numbers[i]);
        }
        assert.equal((await api.ok(`${noun}/${end}`, { [noun]: number }))[noun], number);
    }
});

test('F117 budget put --update takes a forced name, and its notices force the number', async () => {
    const { api, shell } = await makeOrg('updates');
    const put = (budget, limit) => api.ok('budget/put', { budget, limit, scope: 'org', update: true });
    await put('all', '9');
    const made = await put('name:1', '5');
    assert.deepEqual([made.budget, made.label, made.existed], [2, '1', false]);
    assert.equal((await put('name:1', '6')).budget, 2);
    await assertAmbiguous(api, 'budget/put', { budget: '1', limit: '7', update: true });
    await assertAmbiguous(api, 'budget/show?budget=1');
    const [, advice] = made.notice.match(/to change it: '(.*)'/);
    assert.equal((await shell(`${advice} --limit 8`)).budget, 1);

    await api.ok('budget/put', { label: 'name:old', scope: 'org', limit: '1' });
    assert.equal((await put('name:old', '2')).budget, 3);
    assert.deepEqual((await api.ok('budget/list')).budgets.map(({ label, limit }) => [label, limit]), [['all', '8.00'], ['1', '6.00'], ['name:old', '2.00']]);
});

test('F117 --org takes digits as a name, and a forced name', async () => {
    const [one, two] = [await makeOrg('1'), await makeOrg('#2')];
    const named = await makeOrg(one.org);
    for (const [text, { org }] of [['1', one], ['name:1', one], ['#2', two], [one.org, one], [`name:${one.org}`, named]]) {
        assert.equal((await cluster.ctl('org', 'show', '--org', text)).org, org, text);
    }
    assert.equal((await cluster.tryCtl('audit', '--org', '2')).json.error.code, 'ORG_UNKNOWN');
    assert.equal((await one.api.ok('org/show?org=name:1')).org, one.org);
});

test('F117 a record that the caller cannot see makes nothing ambiguous', async () => {
    const { api, makeKeys } = await makeOrg('private');
    await api.ok('settings/set', { members_see: 'own' });
    await api.ok('team/create', { name: 'lab' });
    await makeKeys('2');
    const ann = await join(cluster, 'private', 'ann@example.com');
    await ann.ok('key/create', { label: '1' });
    for (const key of ['1', '2']) {
        assert.equal((await ann.ok('key/rotate', { key })).key, 2);
        await ann.ok(`usage?key=${key}`);
        await assertAmbiguous(api, `usage?key=${key}`);
    }
    const { api_key } = await api.ok('key/create', { label: 'app', team: 1 });
    await api.bearer(api_key).ok('usage?team=%231');
});

test('F117 apply keeps a label apart from the numbered name of another key', async () => {
    const { api, shell, makeKeys } = await makeOrg('files');
    await makeKeys('2', 'app', 'app #2');
    const apply = (subject, rpm) => {
        writeFileSync(`${cluster.dir}/org.json`, JSON.stringify({ version: 1, rate_limits: [{ scope: 'key', subject, rpm }] }));
        return shell(`apply '${cluster.dir}/org.json'`, true);
    };
    assert.match((await apply('app #2', 1)).error?.message ?? 'applied', /ambiguous.*"app #2 #3"/);
    for (const [subject, rpm] of [['2', 10], ['app', 20], ['app #2 #3', 30]]) {
        await apply(subject, rpm);
    }
    assert.deepEqual((await api.ok('limit/list')).limits.map(({ subject, rpm }) => [subject, rpm]), [[1, 10], [2, 20], [3, 30]]);

    await api.ok('key/revoke', { key: 2 });
    assert.match((await apply('app #2', 1)).error?.message ?? 'applied', /ambiguous.*"app #2 #3"/);
    await apply('app #2 #3', 40);
    assert.equal((await api.ok('limit/list')).limits.find(({ subject }) => subject === 3).rpm, 40);
});

test("F117 LiteLLM's routes refuse a team id that is one team's number and another's imported id", async () => {
    const { api, shell } = await makeOrg('imported');
    await api.ok('team/create', { name: 'native' });
    writeFileSync(`${cluster.dir}/teams.json`, JSON.stringify([['holdfast-1', 'a'], ['holdfast-9', 'b']]
        .map(([team_id, team_alias]) => ({ team_id, team_alias, spend: 0, members_with_roles: [] }))));
    assert.equal((await shell(`import litellm --keys '${cluster.dir}/teams.json' --edge '${cluster.dir}/edge-1.conf' --apply`)).error, undefined);
    const aliasOf = async (id) => {
        const answer = await fetch(`${cluster.edgeUrl(1)}/team/info?team_id=${id}`, { headers: api.headers });
        return (await answer.json()).team_info?.team_alias ?? answer.status;
    };
    assert.deepEqual(await Promise.all(['holdfast-1', 'holdfast-2', 'holdfast-9', 'holdfast-8'].map(aliasOf)), [409, 'a', 'b', 404]);
});
