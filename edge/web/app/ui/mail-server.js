// SPDX-License-Identifier: Apache-2.0
// The lines of edge.conf that set up a mail server. A test checks that an edge accepts them.
import { h } from './dom.js';
import { snippet } from './new-key.js';

const LINES = `smtp = smtp://mail.example.com:587
smtp_user = holdfast
smtp_password_env = SMTP_PASSWORD
from = Holdfast <alerts@example.com>`;

export const mailServerSteps = () => h('div.fields',
    h('p', 'On the server, add these lines to ', h('code', '[courier]'), ' in ', h('code', '/etc/holdfast/edge.conf'), ', with your own values:'),
    snippet('the lines for a mail server', LINES),
    h('p', 'Write ', h('code', 'SMTP_PASSWORD=…'), ' into ', h('code', '/etc/holdfast/providers.env'), '. Then run ',
        h('code', 'sudo systemctl restart holdfast-edge'), '.'));

/** For a form whose mails need the server. */
export const mailServerFold = () => h('details', h('summary', 'How to set up a mail server'), mailServerSteps());
