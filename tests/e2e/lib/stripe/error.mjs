// SPDX-License-Identifier: Apache-2.0
// A refusal in Stripe's shape.
/** @import Stripe from 'stripe' */

export class Refusal extends Error {
    /** @param {number} status @param {Partial<Stripe.PaymentIntent.LastPaymentError>} error */
    constructor(status, error) {
        super(error.message);
        this.status = status;
        this.body = { error: { type: 'invalid_request_error', ...error } };
    }
}

/** @param {string} message @param {Partial<Stripe.PaymentIntent.LastPaymentError>} [more] */
export const invalid = (message, more) => new Refusal(400, { message, ...more });
