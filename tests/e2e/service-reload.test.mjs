// SPDX-License-Identifier: Apache-2.0
// Mail, SSO and the courier's `allowed` take a reload, and `--check --probe` tries them first.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { startProvider } from './lib/oidc.mjs';
import { join, startWithPeople, stranger } from './lib/people.mjs';
import { run } from './lib/process.mjs';
import { WebReceiver } from './lib/receivers.mjs';
import { reload, replace } from './lib/reload.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

let whole;
const withoutMail = (conf) => conf.replaceAll(/^(smtp\w*|from|allowed) =.*\n/gm, '');
const { cluster, url, relay } = await startWithPeople({ after }, { edit: (conf) => withoutMail(whole = conf) });
const acme = await Tenant.create(cluster, 'acme');
const [corp, other] = [await startProvider({ after }), await startProvider({ after })];
const file = (name) => `${cluster.dir}/${name}`;
const methods = () => stranger(url).ok('sign-in/methods');

async function configure(text) {
    replace(file('edge-1.conf'), text);
    await reload(cluster.edges.get(1));
    assert.doesNotMatch(readFileSync(file('edge-1.log'), 'utf8'), /restart_needed/);
}

test('mail_and_allowed_addresses_take_a_reload', async (t) => {
    const web = await WebReceiver.start(t, cluster);
    const alertTo = async (label) => {
        await acme.ctl('channel', 'put', '--label', label, '--kind', 'webhook', '--to', web.url(`/${label}`));
        await acme.ctl('channel', 'test', '--channel', label);
    };
    await join(cluster, 'acme', 'ann@example.com');
    assert.equal((await methods()).link, false);
    await configure(whole);
    await stranger(url).ok('sign-in/link', { email: 'ann@example.com' });
    await relay.mailTo('ann@example.com', (mail) => mail.text.includes('/#/join/'));
    await acme.ctl('member', 'invite', '--email', 'bob@example.com', '--role', 'member');
    await relay.mailTo('bob@example.com');
    await alertTo('allowed');
    await web.wait('/allowed');

    await configure(withoutMail(whole));
    assert.equal((await methods()).link, false);
    await alertTo('refused');
    await cluster.edges.get(1).waitLine(/alert_not_delivered/);
    assert.deepEqual(web.at('/refused'), []);
});

test('sso_takes_a_reload_while_a_sign_in_waits_for_the_old_provider', async () => {
    const start = async () => new URL((await stranger(url).ok('sso/start', { name: 'corp' })).url).origin;
    const { promise, resolve } = Promise.withResolvers();
    corp.before = () => promise;
    await configure(whole + corp.section(whole, 'org = acme\ntimeout_ms = 60000'));
    const waiting = start();
    await until('the discovery', () => corp.seen.length > 0);
    await configure(whole + other.section(whole, 'org = acme'));
    assert.equal(await start(), other.issuer);
    resolve();
    assert.equal(await waiting, corp.issuer);
    assert.equal(await start(), other.issuer);
    await configure(whole + corp.section(whole, 'org = acme'));
    assert.equal(await start(), corp.issuer);
    await configure(whole);
    assert.deepEqual((await methods()).sso, []);
});

test('the_probe_tries_the_courier_mail_and_sso_and_sends_nothing', async () => {
    const good = whole.replaceAll(/^\[(provider|route) [^]*?(?=^\[)/gm, '') + corp.section(whole, 'org = acme');
    const mails = relay.mails.length;
    const probe = (text) => {
        replace(file('probe.conf'), text);
        return run(cluster.program('holdfast-edge'), ['--config', file('probe.conf'), '--check', '--probe'], { env: cluster.env, check: false });
    };
    const { status, stdout, stderr } = await probe(good);
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /ok +token accepted[^]*ok +mail server[^]*ok +discovery[^]*ok +client[^]*sso\/callback\/corp/);
    for (const [old, wrong, finding] of [
        [/smtp_user = .*/, 'smtp_user = nobody', /FAILED +mail server +the mail server answered 535 to the login/],
        [/^smtp = .*/m, 'smtp = smtp://127.0.0.1:9', /FAILED +mail server .*connect/],
        ['= courier.token', '= people.token', /FAILED +token accepted/],
        [/^allowed = .*/m, 'heads_url = https://127.0.0.1:9/heads', /FAILED +heads_url[^]*allowed/],
        [/client_secret_file = .*/, 'client_secret_file = people.token', /FAILED +client/],
        [corp.issuer, `${corp.issuer}/realm`, /FAILED +discovery[^]*404/],
    ]) {
        const failed = await probe(good.replace(old, wrong));
        assert.match(failed.stdout, finding);
        assert.equal(failed.status, 1);
    }
    assert.equal(relay.mails.length, mails);
});

test('beside_targets_the_mail_server_changes_the_exit_status_only_with_strict', async () => {
    await importPrices(cluster, { probed: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
    replace(file('probe.conf'), whole.replace('[route *]', '[route probed]').replace(/smtp_user = .*/, 'smtp_user = nobody'));
    for (const [flags, expected] of [[[], 0], [['--strict'], 1]]) {
        const { status, stdout } = await run(cluster.program('holdfast-edge'), ['--config', file('probe.conf'), '--check', '--probe', ...flags], { env: cluster.env, check: false });
        assert.equal(status, expected, stdout);
        assert.match(stdout, /FAILED +mail server[^]*\n1 target: .* 0 failed\.\n$/);
    }
});
