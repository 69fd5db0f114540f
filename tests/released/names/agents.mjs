// SPDX-License-Identifier: Apache-2.0
// The part of the tour for child keys, paid tools, shared providers and
// the org's file. `tour` is the ServiceTour, whose edge runs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { chat } from '../../e2e/lib/tenant.mjs';
import { addAnswer, ask } from './http.mjs';
import { each } from './tour.mjs';

/** The second argument is what ServiceTour.makeOrg has returned. */
export async function gatherChildren({ names, cluster }, { org, key }) {
    const edge = async (route, { id, body, apiKey = key, variant = '' }) => {
        const [method, path] = route.split(' '), place = `edge ${route}${variant}`;
        const headers = { authorization: `Bearer ${apiKey}` };
        return addAnswer(names, place, (await ask(names, place, cluster.edgeUrl(1) + path.replace('ID', id), { method, headers, body })).text);
    };
    const job = await edge('POST /v1/keys', { body: { budget: '1', label: 'job', set_aside: true, agent: 'coder' } });
    const poor = await edge('POST /v1/keys', { apiKey: job.api_key, body: { budget: '0.000000001', models: ['small'] }, variant: ', by a child' });
    await edge('POST /v1/chat/completions', { apiKey: poor.api_key, body: chat('small'), variant: ', poor child' });
    for (const [verb, more] of [['settle', { amount: '0.04' }], ['release', {}]]) {
        const { id, token } = await edge('POST /v1/holds', { apiKey: job.api_key, body: { tool: 'search', amount: '0.10' } });
        await edge(`POST /v1/holds/ID/${verb}`, { id, body: { token, ...more } });
    }
    await each(['GET /v1/keys/ID', 'DELETE /v1/keys/ID'], (route) => edge(route, { id: poor.id }));
    await org('budget put --scope member --subject * --window absolute --limit 9', ' for members');
    await org('key set --key web --expires 3d', ' --expires'); // it then needs attention
    await each(['child list', `child revoke --child ${job.id}`, 'budget members', 'attention'], org);
}

export async function gatherProviders(tour) {
    const { cluster, ctl } = tour;
    const editor = { authorization: `Bearer ${readFileSync(join(cluster.dir, 'edit.token'), 'utf8').trim()}`, cookie: '' };
    tour.write('spare.key', 'a-key-for-tests-only\n');
    await each([`provider add spare --base-url ${cluster.providerUrl} --models spare-1 --key-file spare.key`,
        'provider set spare --set price_factor=2', 'provider route spare-2 --to spare=spare-1', 'provider list', 'provider test spare',
        'provider keys', 'provider rollback', 'provider show'], ctl);
    tour.write('providers.conf', `[provider spare]\nbase_url = ${cluster.providerUrl}\n[route spare-3]\nprovider = spare\n`);
    await each(['provider apply providers.conf', 'provider adopt edge-1.conf --dry-run', 'provider remove spare'], ctl);
    await tour.web('provider/add', { name: 'spare', base_url: cluster.providerUrl, api_key: 'a-key-for-tests-only', models: ['spare-1'] }, editor);
    await each(['provider/list', 'provider/show'], (path) => tour.web(path, undefined, editor));
    await each(['provider/test', 'provider/remove'], (path) => tour.web(path, { name: 'spare' }, editor));
}

export async function gatherOrgFile(tour) {
    const exported = await tour.ctl('export --org globex');
    tour.write('org.json', JSON.stringify({ ...exported, teams: [...exported.teams, { name: 'applied' }] }));
    await each(['apply org.json --org globex --dry-run # it has changes', 'apply org.json --org globex'], tour.ctl);
}
