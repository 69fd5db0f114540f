// SPDX-License-Identifier: Apache-2.0
// The part of the tour for leads, finance, the sign-in from a terminal, and
// the commands for a lost machine. `tour` is the ServiceTour.
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { DEVICE_GRANT } from '../leads.mjs';
import { addAnswer, ask } from './http.mjs';

/** The argument is what ServiceTour.makeOrg has returned. */
export async function gatherLeads({ org, email }) {
    await org(`member set --member ${email} --lead yes --finance yes`, ' --lead');
    await org('settings set --members-see own', ' --members-see');
    await org('member list --team lab', ' --team');
    await org(`budget list --member ${email}`, ' --member');
    await org('usage --step month', ' --step month');
}

/** The second argument is what ServiceTour.makeOrg has returned. */
export async function gatherTerminalSignIn(tour, { owner }) {
    const { names, cluster } = tour;
    const edge = async (route, { variant = '', form, headers } = {}) => {
        const place = `edge ${route}${variant}`, body = form && new URLSearchParams(form);
        return addAnswer(names, place, (await ask(names, place, cluster.edgeUrl(1) + route.split(' ')[1], { headers, body })).text);
    };
    await ask(names, 'edge GET /holdfast.sh', `${cluster.edgeUrl(1)}/holdfast.sh`);
    await edge('GET /readyz/calls');
    await edge('GET /.well-known/oauth-authorization-server');
    const grant = await edge('POST /oauth/device_authorization', { form: { client_id: 'tour', device_name: 'laptop' } });
    const ticket = grant.verification_uri.split('ticket=')[1], form = { grant_type: DEVICE_GRANT, device_code: grant.device_code };
    await edge('POST /oauth/token', { form, variant: ', pending' });
    await tour.web('terminal/show', { ticket }, owner);
    await tour.web('terminal/confirm', { ticket, code: grant.user_code }, owner);
    const { access_token: token } = await edge('POST /oauth/token', { form });
    await edge('GET /v1/key', { headers: { authorization: `Bearer ${token}` }, variant: ', of a member' });
    await edge('POST /oauth/revoke', { form: { token } });
}

/** The cluster remembers the mail server of the edge's courier. The reset ends the operator's session, so it comes late. */
export async function gatherLostMachine({ cluster, ctl }) {
    await ctl('cluster forget mail_server');
    await ctl('token reset --out new.token');
    renameSync(join(cluster.dir, 'new.token'), join(cluster.dir, 'operator.token'));
}
