// SPDX-License-Identifier: Apache-2.0
// Stripe's objects as they begin. tsc checks them against the official package's types, so each
// has all members that Stripe always sends.
/** @import Stripe from 'stripe' */
import { randomBytes } from 'node:crypto';

/** An id as long as Stripe's. */
export const newId = (prefix, length = 24) => `${prefix}_${randomBytes(length / 2).toString('hex')}`;

/** @template {string} K @param {K[]} names */
const nulls = (...names) => /** @type {Record<K, null>} */ (Object.fromEntries(names.map((name) => [name, null])));

const nobody = () => nulls('address', 'email', 'name', 'phone', 'tax_id');

/** @returns {Stripe.Customer} */
export const customer = (created) => ({
    ...nulls('default_source', 'description', 'email', 'shipping'),
    id: newId('cus', 14), object: 'customer', created, livemode: false, balance: 0, metadata: {},
    invoice_settings: nulls('custom_fields', 'default_payment_method', 'footer', 'rendering_options'),
});

/** @returns {Stripe.PaymentMethod} */
export const card = (created, last4) => ({
    ...nulls('customer', 'customer_account'),
    id: newId('pm'), object: 'payment_method', created, livemode: false, type: 'card', metadata: {}, billing_details: nobody(),
    card: {
        ...nulls('checks', 'country', 'display_brand', 'generated_from', 'networks', 'regulated_status', 'three_d_secure_usage',
            'wallet'),
        brand: 'visa', funding: 'credit', exp_month: 12, exp_year: 2040, last4,
    },
});

/** @returns {Stripe.Checkout.Session} */
export const session = (created) => ({
    ...nulls('adaptive_pricing', 'after_expiration', 'allow_promotion_codes', 'allowed_payment_method_types', 'amount_subtotal',
        'amount_total', 'billing_address_collection', 'cancel_url', 'client_reference_id', 'client_secret',
        'collected_information', 'consent', 'consent_collection', 'currency', 'currency_conversion', 'customer',
        'customer_account', 'customer_creation', 'customer_details', 'customer_email', 'discounts', 'integration_identifier',
        'invoice', 'invoice_creation', 'locale', 'managed_payments', 'metadata', 'origin_context', 'payment_intent',
        'payment_link', 'payment_method_collection', 'payment_method_configuration_details', 'payment_method_options',
        'permissions', 'recovered_from', 'saved_payment_method_options', 'setup_intent', 'shipping_address_collection',
        'shipping_cost', 'submit_type', 'subscription', 'success_url', 'total_details', 'ui_mode', 'url', 'wallet_options'),
    id: newId('cs_test', 58), object: 'checkout.session', created, livemode: false, expires_at: created + 24 * 3600,
    mode: 'payment', status: 'open', payment_status: 'unpaid', payment_method_types: ['card'], custom_fields: [], shipping_options: [],
    automatic_tax: { ...nulls('liability', 'provider', 'status'), enabled: false },
    custom_text: nulls('after_submit', 'shipping_address', 'submit', 'terms_of_service_acceptance'),
});

/** @returns {Stripe.PaymentIntent} */
export const intent = (created, amount, currency) => ({
    ...nulls('allowed_payment_method_types', 'application', 'application_fee_amount', 'automatic_payment_methods', 'canceled_at',
        'cancellation_reason', 'client_secret', 'customer', 'customer_account', 'description', 'excluded_payment_method_types',
        'last_payment_error', 'latest_charge', 'managed_payments', 'next_action', 'on_behalf_of', 'payment_method',
        'payment_method_configuration_details', 'payment_method_options', 'payment_record', 'processing', 'receipt_email',
        'review', 'setup_future_usage', 'shipping', 'source', 'statement_descriptor', 'statement_descriptor_suffix',
        'transfer_group'),
    id: newId('pi'), object: 'payment_intent', created, livemode: false, amount, currency, amount_capturable: 0, amount_received: 0,
    status: 'requires_payment_method', capture_method: 'automatic_async', confirmation_method: 'automatic', metadata: {},
    payment_method_types: ['card'],
});

/** @param {Stripe.PaymentIntent} of @returns {Stripe.Charge} */
export const charge = (created, of, paid) => ({
    ...nulls('application', 'application_fee', 'application_fee_amount', 'balance_transaction',
        'calculated_statement_descriptor', 'failure_balance_transaction', 'failure_code', 'failure_message', 'fraud_details',
        'on_behalf_of', 'outcome', 'payment_method_details', 'receipt_email', 'receipt_number', 'receipt_url', 'review',
        'shipping', 'source', 'source_transfer', 'statement_descriptor', 'statement_descriptor_suffix', 'transfer_data',
        'transfer_group'),
    id: newId('ch'), object: 'charge', created, livemode: false, amount: of.amount, currency: of.currency, customer: of.customer,
    payment_intent: of.id, payment_method: of.payment_method && String(of.payment_method), description: of.description,
    metadata: { ...of.metadata }, billing_details: nobody(), status: paid ? 'succeeded' : 'failed', paid, captured: paid,
    amount_captured: paid ? of.amount : 0, amount_refunded: 0, refunded: false, disputed: false,
});

/** @param {Stripe.Charge} of @returns {Stripe.Refund} */
export const refund = (created, of, amount, status) => ({
    ...nulls('application', 'balance_transaction', 'customer', 'customer_account', 'payment_method', 'reason', 'receipt_number',
        'source_transfer_reversal', 'transfer_reversal'),
    id: newId('re'), object: 'refund', created, amount, currency: of.currency, charge: of.id, payment_intent: of.payment_intent,
    status, metadata: {},
});

/** @param {Stripe.Charge} of @returns {Stripe.Dispute} */
export const dispute = (created, of, amount) => ({
    id: newId('du'), object: 'dispute', created, livemode: false, amount, currency: of.currency, charge: of.id,
    payment_intent: of.payment_intent, status: 'warning_needs_response', reason: 'fraudulent', is_charge_refundable: true,
    balance_transactions: [], enhanced_eligibility_types: [], metadata: {}, intended_submission_method: null,
    evidence: {
        ...nulls('access_activity_log', 'appeal', 'billing_address', 'cancellation_policy', 'cancellation_policy_disclosure',
            'cancellation_rebuttal', 'customer_communication', 'customer_email_address', 'customer_name', 'customer_purchase_ip',
            'customer_signature', 'duplicate_charge_documentation', 'duplicate_charge_explanation', 'duplicate_charge_id',
            'product_description', 'receipt', 'refund_policy', 'refund_policy_disclosure', 'refund_refusal_explanation',
            'service_date', 'service_documentation', 'shipping_address', 'shipping_carrier', 'shipping_date',
            'shipping_documentation', 'shipping_tracking_number', 'uncategorized_file', 'uncategorized_text'),
        enhanced_evidence: {},
    },
    evidence_details: {
        due_by: created + 7 * 24 * 3600, enhanced_eligibility: {}, has_evidence: false, past_due: false, submission_count: 0,
        submission_method: 'not_submitted',
    },
});

/** Money that a dispute moves. @param {Stripe.Dispute} of @returns {Stripe.BalanceTransaction} */
export const movement = (created, of, amount, fee) => ({
    id: newId('txn'), object: 'balance_transaction', created, available_on: created, amount, fee, net: amount - fee,
    currency: of.currency, source: of.id, status: 'available', type: 'adjustment', balance_type: 'payments', fee_details: [],
    reporting_category: amount < 0 ? 'dispute' : 'dispute_reversal', description: null, exchange_rate: null,
});

/** @returns {Stripe.BillingPortal.Session} */
export const portal = (created, origin, { customer, return_url = null }) => {
    const id = newId('bps');
    return {
        ...nulls('customer_account', 'flow', 'locale', 'on_behalf_of'),
        id, object: 'billing_portal.session', created, livemode: false, configuration: newId('bpc'), customer, return_url,
        url: `${origin}/portal/${id}`,
    };
};

/** @param {Stripe.Event.Type} type @returns {Stripe.EventBase} */
export const event = (created, type, object, version) => ({
    id: newId('evt'), object: 'event', created, livemode: false, type, api_version: version, pending_webhooks: 1,
    data: { object: structuredClone(object) }, request: { id: null, idempotency_key: null },
});
