// SPDX-License-Identifier: Apache-2.0
// The pages that the stand-in for Stripe shows to a browser: Checkout, the portal and a receipt.
/** @import { Account } from './account.mjs' */
import { CARDS } from './account.mjs';
import { Refusal } from './error.mjs';

const escaped = (text) => String(text).replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);
const dollars = (cents) => `$${(cents / 100).toFixed(2)}`;
const back = (url) => (url ? `<p><a href="${escaped(url)}">Back</a>` : '');
const cardForm = (button) => `<form method="post"><label>Card number <input name="card" value="${CARDS.good}"></label>
    <button>${button}</button></form>`;
const redirect = (location) => ({ status: 303, headers: { location }, text: '' });
const page = (title, html = '') => ({
    status: 200,
    headers: { 'content-type': 'text/html; charset=utf-8' },
    text: `<!doctype html><html lang="en"><title>Stand-in for Stripe</title><h1>${title}</h1>${html}`,
});

/** card: the number that the browser has posted, or null. @param {Account} account */
export function hostedPage(account, pathname, card) {
    const [, kind, id] = pathname.split('/');
    if (kind === 'receipts') {
        return page(`Receipt for ${dollars(account.get('charge', id).amount)}`);
    }
    if (kind === 'portal') {
        const { customer, return_url } = account.get('billing_portal.session', id);
        if (card) {
            account.changeCard(customer, card);
        }
        return page(card ? 'Card saved' : 'Your card', cardForm('Save') + back(return_url));
    }
    const session = account.get('checkout.session', id);
    let problem = '';
    try {
        if (card) {
            account.pay(id, card);
            return redirect(session.success_url?.replace('{CHECKOUT_SESSION_ID}', id));
        }
    } catch (error) {
        if (!(error instanceof Refusal)) {
            throw error;
        }
        problem = `<p role="alert">${escaped(error.message)}</p>`;
    }
    return page(`Pay ${dollars(session.amount_total)}`, problem + cardForm('Pay') + back(session.cancel_url));
}
