// SPDX-License-Identifier: Apache-2.0
// What to do when nothing delivers mails or alerts. A test checks that an edge accepts the lines for edge.conf.
import { h } from './dom.js';
import { snippet } from './new-key.js';

/** @import { Me } from '../../answers.ts' */

const ASK = '; ask the operator of Holdfast';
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

/** @param {{ notice?: string }} answer */
export const lacksMailServer = ({ notice }) => Boolean(notice?.includes('no mail server is set up'));

/**
 * The API refers every owner to the operator. An owner who sees the providers is that person.
 * @type {<T extends { notice?: string }>(me: Me, answer: T) => T}
 */
export function adviceFor(me, answer) {
    if (!me.sees_providers) {
        return answer;
    }
    const advice = lacksMailServer(answer) ? '' : '. On the server, “holdfastctl status” says what to do';
    return { ...answer, notice: answer.notice?.replace(`${ASK}. Or give`, `${ASK}. You can give`).replace(ASK, advice) };
}
