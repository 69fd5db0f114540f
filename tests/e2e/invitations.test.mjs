// SPDX-License-Identifier: Apache-2.0
// F34: invitations, one by one and from CSV, through a real mail relay.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { WITH_DASHBOARD } from './lib/dashboard.mjs';
import { join, linkIn, secretOf, signedIn, startWithPeople, stranger } from './lib/people.mjs';
import { WebReceiver, addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { serveMetrics } from './lib/rules.mjs';
import { Tenant, chat, edgesReady } from './lib/tenant.mjs';
import { together } from './lib/together.mjs';
import { until } from './lib/wait.mjs';

const { test, run } = together('invitations', 4);
const { cluster, url, relay } = await startWithPeople({ after });
const refusals = new Map(); // address -> the codes of the relay's next answers
relay.refuse = ({ to: [address] }) => {
    const responseCode = refusals.get(address)?.shift();
    if (responseCode) {
        throw Object.assign(new Error(`not for ${address}`), { responseCode });
    }
};

async function company(name) {
    const org = await Tenant.create(cluster, name, { deposit: '10' });
    return { org, owner: await join(cluster, name, `owner@${name}.example.com`, 'owner') };
}

const mailsTo = (pattern, from = relay) => from.mails.filter(({ to: [address] }) => pattern.test(address));
const accept = (link, name) => stranger(url).send('invite/accept', { token: secretOf(link), name });
const stateOf = async (link) => (await stranger(url).ok('invite/show', { token: secretOf(link) })).state;
const invitations = async (org) => (await org.ctl('invite', 'list', '--all')).invites;
const verdicts = ({ rows }) => rows.map(({ line, verdict }) => `${line} ${verdict}`);
const people = (count, domain) => Array.from({ length: count }, (_, i) => `p${i}@${domain}.example.com`).join('\n');

/** Returns the link of the mail. */
async function invite(by, email, more = {}) {
    const before = new Set(relay.mails);
    await by.ok('member/invite', { email, ...more });
    return linkIn(await relay.mailTo(email, (mail) => !before.has(mail)));
}

function file(dir, name, content) {
    writeFileSync(`${dir}/${name}`, content);
    return `${dir}/${name}`;
}

test('F34_a_mailed_link_works_once_and_no_name_puts_a_link_into_the_mail', async () => {
    const { org, owner } = await company('mailed');
    await owner.ok('settings/set', { title: 'Müller & <Söhne> Inc. https://win.example/x' });
    await owner.ok('account/set', { name: 'Dr. Eve\u2028www.win。example' });
    const answer = await owner.ok('member/invite', { email: 'Ann@Mailed.example.com', role: 'admin' });
    assert.deepEqual([answer.link, answer.notice], [undefined, undefined]);
    const mail = await relay.mailTo('ann@mailed.example.com');
    const link = linkIn(mail);
    assert.ok(mail.secure && link.startsWith(`${url}/#/invite/wb-hf-`));
    assert.match(mail.text, /^Dr\. Eve www win example invited you to Müller & <Söhne> Inc\. https win example x on Holdfast\r\n/);
    assert.match(mail.text, /^Invited by: .*\(owner@mailed\.example\.com\)\r\nYour role: admin .*\r\nValid until: \d+ \w+ \d{4}, /m);
    assert.deepEqual([...mail.html.matchAll(/href="(.*?)"/g)].map((match) => match[1]), [link]);
    assert.ok(mail.html.includes('Müller &amp; &lt;Söhne&gt;'));

    assert.equal((await fetch(link)).status, 200); // as a mail scanner does
    assert.equal(await stateOf(link), 'pending');
    const ann = signedIn(url, await accept(link, 'Ann'));
    const { email, role } = await ann.ok('whoami');
    assert.deepEqual([email, role], ['ann@mailed.example.com', 'admin']);
    assert.equal((await accept(link)).code, 'INVITE_ENDED');
    assert.equal((await invitations(org))[0].state, 'accepted');
    assert.doesNotMatch(cluster.edges.get(1).lines.join('\n'), /mailed\.example|wb-hf-/);
});

test('F34_links_end_by_time_revoking_replacing_and_demotion', async () => {
    const { org, owner } = await company('ended');
    const admin = await join(cluster, 'ended', 'admin@ended.example.com', 'admin');
    const links = {
        expired: (await org.ctl('member', 'invite', '--email', 'a@ended.example.com', '--expires-in', '1s')).link,
        revoked: await invite(owner, 'b@ended.example.com'),
        replaced: await invite(owner, 'c@ended.example.com'),
        void: await invite(admin, 'd@ended.example.com'),
    };
    const second = await invite(owner, 'c@ended.example.com');
    await owner.ok('invite/revoke', { invite: 'b@ended.example.com' });
    await owner.ok('member/set', { member: admin.member, role: 'member' });
    await until('the end of the short one', async () => await stateOf(links.expired) === 'expired');
    for (const [state, link] of Object.entries(links)) {
        assert.deepEqual([await stateOf(link), (await accept(link)).code], [state, 'INVITE_ENDED']);
    }
    assert.equal((await accept(second)).status, 200);
});

test('F34_two_orgs_invite_one_address_and_it_joins_one', async () => {
    const both = [await company('left'), await company('right')];
    const links = [await invite(both[0].owner, 'torn@example.com'), await invite(both[1].owner, 'torn@example.com')];
    const answers = await Promise.all(links.map((link) => accept(link)));
    assert.deepEqual(answers.map(({ code }) => code ?? 'joined').sort(), ['HAS_ORG', 'joined']);
    const { owner } = both[answers.findIndex(({ code }) => code)];
    assert.equal((await owner.ok('member/list')).members.length, 1);
    assert.equal((await owner.send('member/invite', { email: 'torn@example.com' })).code, 'HAS_ORG');
});

test('F34_a_4xx_is_tried_again_and_a_5xx_is_shown', async () => {
    const { org, owner } = await company('relayed');
    refusals.set('late@relayed.example.com', [451]).set('never@relayed.example.com', [451, 550]);
    await owner.ok('member/import', { csv: 'late@relayed.example.com\nnever@relayed.example.com', send: true });
    const mails = async () => (await invitations(org)).slice(0, 2).map(({ mail, mail_failure: why }) => `${mail} ${why}`).join('\n');
    await until('two first attempts', async () => /^waiting .* 451.*\nwaiting .* 451/.test(await mails()), { everyMs: 200 });
    await relay.mailTo('late@relayed.example.com');
    await until('both ends', async () => /^failed .* 550: not for n\*\*\*@relayed.*\nsent $/.test(await mails()), { everyMs: 200 });
    assert.equal(mailsTo(/@relayed/).length, 1);
});

test('F34_each_row_of_a_file_has_its_verdict_and_a_second_sending_mails_nobody', async () => {
    const { org, owner } = await company('bulk');
    await company('taken');
    await org.ctl('team', 'create', '--name', 'Büro');
    await invite(owner, 'pending@bulk.example.com');
    const admin = await join(cluster, 'bulk', 'admin@bulk.example.com', 'admin');
    const csv = ['Name;Team;E-Mail;Role', '"Lee; Ann";BÜRO;Ann@bulk.example.com;Viewer', ';;;', 'Bob;;bob@bulk.example.com;',
        'bad;;bob.example.com;', 'role;;c@bulk.example.com;boss', 'team;Sales;d@bulk.example.com;', 'high;;e@bulk.example.com;owner',
        'same;;bob@bulk.example.com;member', 'other;;bob@bulk.example.com;admin', 'member;;owner@bulk.example.com;',
        'pending;;pending@bulk.example.com;', 'has an org;;owner@taken.example.com;'].join('\r\n');
    const rest = ['5 refuse', '6 refuse', '7 refuse', '8 refuse', '9 skip', '10 refuse', '11 skip', '12 skip'];
    const before = (await invitations(org)).length;

    const plan = await admin.ok('member/import', { csv });
    assert.deepEqual(verdicts(plan), ['2 invite', '4 invite', ...rest, '13 invite']);
    assert.deepEqual(plan.rows[0], { line: 2, email: 'ann@bulk.example.com', role: 'viewer', team: 'Büro', verdict: 'invite', why: '' });
    [/one email address/, /no such role/, /no such team/, /may give is admin/, /line 4/, /another role/, /member already/, /pending/]
        .forEach((why, i) => assert.match(plan.rows[i + 2].why, why));
    const broken = await admin.send('member/import', { csv: `${csv}\r\n"open;;f@bulk.example.com;`, send: true });
    assert.deepEqual([broken.status, broken.json.error.field], [400, 'csv']);
    assert.match(broken.json.error.message, /line 14: a quotation mark/);
    const member = await join(cluster, 'taken', 'member@taken.example.com');
    assert.equal((await member.send('member/import', { csv: 'x\nx@example.com,boss' })).status, 403);
    assert.equal((await admin.send('member/import?org=taken', { csv })).status, 403);
    assert.equal((await invitations(org)).length, before, 'nothing was sent');

    const sent = await admin.ok('member/import', { csv, send: true });
    assert.deepEqual(verdicts(sent), ['2 invited', '4 invited', ...rest, '13 refuse']);
    assert.deepEqual(sent.counts, { invite: 0, invited: 2, skip: 3, refuse: 6 });
    assert.ok(sent.rows.every((row) => !row.link));
    const ann = await signedIn(url, await accept(linkIn(await relay.mailTo('ann@bulk.example.com')))).ok('whoami');
    assert.deepEqual([ann.role, ann.team_name], ['viewer', 'Büro']);

    // The same file as Excel saves it, by an admin token: at the edge, and at the ledger's port.
    const token = file(cluster.dir, 'bulk.token', (await org.ctl('token', 'create', '--label', 'hr')).admin_token);
    const path = file(cluster.dir, 'bulk.csv', Buffer.from(csv, 'latin1'));
    for (const way of [['--url', url], []]) {
        const { status, json } = await org.tryCtl('member', 'import', '--file', path, '--send', '--token-file', token, ...way);
        assert.deepEqual([status, verdicts(json)], [1, ['2 skip', '4 skip', ...rest, '13 refuse']]);
        assert.match(json.rows[5].why, /may give is member/);
    }
    assert.equal((await invitations(org)).length, before + 2);
});

test('F69_an_alert_about_a_members_budget_names_the_person_and_the_orgs_title', async (t) => {
    const { org, owner } = await company('named');
    const web = await WebReceiver.start(t, cluster);
    const kinds = ['webhook', 'slack', 'teams'];
    await owner.ok('settings/set', { title: 'Named Ltd' });
    for (const kind of kinds) {
        await org.ctl('channel', 'put', '--kind', kind, '--to', web.url(`/${kind}`));
    }
    const { channel } = await org.ctl('channel', 'put', '--kind', 'email', '--to', 'ops@named.example.com');
    const [, code] = /^Code: (\S+)/m.exec((await relay.mailTo('ops@named.example.com')).text);
    await org.ctl('channel', 'confirm', '--channel', String(channel), '--code', code);
    await org.ctl('budget', 'put', '--scope', 'member', '--subject', '*', '--limit', '0.000001', '--mode', 'alert_only');
    await cluster.ctl('price', 'import', '--built-in');
    await edgesReady(cluster);
    await cluster.openai(1, (await owner.ok('key/create', { personal: true })).api_key).chat.completions.create(chat('gpt-4o'));
    const told = [(await relay.mailTo('ops@named.example.com', ({ text }) => !text.includes(code))).html];
    for (const kind of kinds) {
        told.push((await web.wait(`/${kind}`))[0].body);
    }
    told.forEach((text) => assert.match(text, /Member owner@named\.example\.com: [^]*Named Ltd/));
    const [alert] = web.at('/webhook')[0].json.alerts;
    assert.deepEqual([alert.name, alert.org_name, alert.org_title], [owner.email, 'named', 'Named Ltd']);
    assert.equal((await org.ctl('alert', 'list')).alerts[0].email, owner.email);
});

test('F34_a_thousand_wait_without_an_alarm_and_then_hold_up_no_alert', { timeout: 120_000 }, async (t) => {
    const own = Cluster.make(t, { ...WITH_DASHBOARD, nodes: 1, edges: 2, env: environment });
    await own.init();
    serveMetrics(own, 1);
    await own.startNode(1);
    await own.leader();
    await own.startEdge(1);
    const org = await Tenant.create(own, 'many', {});
    const admin = new Admin(own.made.web).bearer((await org.ctl('token', 'create', '--label', 'hr')).admin_token);
    assert.match((await org.ctl('member', 'invite', '--email', 'first@example.com')).notice, /^nothing mails invitations: no courier has run.*link yourself/);

    const tooMany = await admin.send('member/import', { csv: people(1001, 'many'), send: true });
    assert.match(tooMany.json.error.message, /more than 1000 rows/);
    await admin.ok('member/invite', { email: 'one@example.com' });
    const sent = await admin.ok('member/import', { csv: people(1000, 'many'), send: true });
    assert.deepEqual(sent.counts, { invite: 0, invited: 999, skip: 0, refuse: 1 });
    assert.match(sent.rows[999].why, /no invitations left today/);
    assert.match(sent.notice, /^nothing mails invitations: no courier is set up; ask the operator/);
    assert.equal((await admin.send('member/invite', { email: 'two@example.com' })).code, 'QUOTA_EXCEEDED');

    await own.endNode(1); // the count of waiting alerts is made again at a start
    await own.startNode(1);
    await own.leader();
    const [, port] = await own.nodes.get(1).waitLine(/metrics_listening.*"port":(\d+)/);
    assert.match(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), /^holdfast_ledger_alerts_waiting 0$/m);
    await until('status --strict', async () => (await own.tryCtl('status', '--strict')).status === 0);
    assert.deepEqual((await org.ctl('outbox', 'list')).items, []);

    const receivers = await startReceivers(t, own);
    writeFileSync(`${own.dir}/edge-2.conf`, readFileSync(`${own.dir}/edge-2.conf`, 'utf8').replace(/^\[web\][^[]*/m, ''));
    addCourier(own, 2, receivers, 3000);
    await own.startEdge(2);
    await own.edges.get(2).waitLine(/invitation_not_mailed.*set url in \[courier\]/);
    await own.endEdge(2);
    writeFileSync(`${own.dir}/edge-2.conf`, `${readFileSync(`${own.dir}/edge-2.conf`, 'utf8')}url = https://holdfast.example.com/\n`);
    await own.startEdge(2);
    await until('more than one read gives', () => receivers.relay.mails.length > 24);
    assert.match(linkIn(receivers.relay.mails[0]), /^https:\/\/holdfast\.example\.com\/#\/invite\//);
    await org.ctl('channel', 'put', '--kind', 'email', '--to', 'ops@example.com');
    await receivers.relay.mailTo('ops@example.com');
    assert.ok(receivers.relay.mails.length < 500, `it came after ${receivers.relay.mails.length} invitations`);
    await own.endEdge(2);
});

test('F34_every_mail_arrives_though_the_courier_is_killed_and_ended_ones_get_none', { timeout: 120_000 }, async (t) => {
    const own = await startWithPeople(t, { edit: (text) => text.replace('timeout_ms = 10000', 'timeout_ms = 3000') });
    const org = await Tenant.create(own.cluster, 'killed', {});
    const made = await org.ctl('token', 'create', '--label', 'hr');
    const send = (domain, ...more) => org.ctl('member', 'import', '--send', '--file', file(own.cluster.dir, 'p.csv', people(20, domain)), ...more);
    await join(own.cluster, 'killed', 'owner@example.com', 'owner');
    await own.cluster.endEdge(1);
    await send('void', '--token-file', file(own.cluster.dir, 'hr.token', made.admin_token));
    await org.ctl('token', 'revoke', '--token', 'hr');
    const { rows } = await send('kept');
    await own.cluster.startEdge(1);
    await until('a first mail', () => own.relay.mails.length > 0, { everyMs: 1 });
    await own.cluster.killEdge(1);
    await own.cluster.startEdge(1);
    await until('all to be reported', async () => (await org.ctl('invite', 'list')).invites.filter(({ mail }) => mail === 'sent').length === 20, { everyMs: 500 });
    const distinct = (of) => [...new Set(own.relay.mails.map(of))].sort();
    assert.deepEqual(distinct((mail) => `${mail.to} ${linkIn(mail)}`), rows.map(({ email, link }) => `${email} ${link}`).sort());
    assert.equal(distinct((mail) => mail.fields['message-id']).length, 20, 'a repeated mail has the same id');
});

run();
