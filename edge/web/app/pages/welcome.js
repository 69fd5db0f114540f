// SPDX-License-Identifier: Apache-2.0
// What comes next for an organisation that has never had money, as after a sign-up.
import { word } from '../format.js';
import { link } from '../route.js';
import { h } from '../ui/dom.js';
import { secretBox } from '../ui/form.js';
import { card, setting } from '../ui/parts.js';

/** @import { Org } from '../../answers.ts' */

/**
 * @param {string} page
 * @param {string} text
 */
const goTo = (page, text) => h('a.button', { href: link(page) }, text);

/**
 * @param {Org} org
 * @param {boolean} byCard whether this installation takes payments
 */
export const welcomeCard = (org, byCard) => org.settled === 0 && org.balance_nanos === 0 && org.credit_line_nanos === 0 && org.credit_line !== 'unlimited'
    && card({ title: `Welcome to ${org.title}`, about: 'Three steps lead to the first call.' },
        setting('1. Get money', 'The balance is empty, so calls are refused.',
            byCard ? 'You can pay by card.' : ['Ask whoever runs Holdfast to add some. They use this command:',
                secretBox(`holdfastctl deposit --org ${word(org.name, org.org)} --amount 100`)],
            byCard && goTo('billing', 'Add money')),
        setting('2. Invite people', 'Each one gets a role, and keys of their own.', 'You can do this now.', goTo('members', 'Invite people')),
        setting('3. Make a key', 'Put it into your application.', 'Its spend appears here.', goTo('keys', 'Make a key')));
