// SPDX-License-Identifier: Apache-2.0
// The two ways in: an admin token, or a link that works once.
import { NO_ORG, post } from '../api.js';
import { refresh } from '../route.js';
import { h } from '../ui/dom.js';
import { form, textField } from '../ui/form.js';
import { card } from '../ui/parts.js';

const LOOPBACK = ['localhost', '127.0.0.1', '[::1]'];

async function startSession(token, ifRefused) {
    try {
        await post('session/start', { token }, NO_ORG);
    } catch (error) {
        throw [400, 401, 403].includes(error.status) ? new Error(ifRefused) : error;
    }
}

export const signInPage = ({ ended }) => card({},
    h('h1', 'Sign in'),
    h('p.muted', ended ? 'Your session has ended.' : 'See and control what your organisation spends on AI.'),
    form({
        fields: textField('token', 'Admin token', {
            type: 'password', required: true, autocomplete: 'current-password', placeholder: 'ad-hf-…',
            hint: ['No token? Whoever runs Holdfast can make you a link with ', h('code', 'holdfastctl web'), '.'],
        }),
        submit: 'Sign in',
        send: ({ token }) => startSession(token, 'This is no valid admin token. An API key does not work here.').then(refresh),
    }));

export function joinPage(token) {
    const join = form({
        submit: 'Open the dashboard',
        async send() {
            await startSession(token, 'This link was used already, or is too old. “holdfastctl web” makes a new one.');
            location.replace('#/');
        },
    });
    // Scanners of mail and chat open links, so it takes a click. No scanner reaches loopback.
    if (LOOPBACK.includes(location.hostname)) {
        queueMicrotask(() => join.requestSubmit());
    }
    return card({}, h('h1', 'Welcome'),
        h('p.muted', 'This link signs you in, once. You can also ', h('a', { href: '#/' }, 'go on without it'), '.'), join);
}
