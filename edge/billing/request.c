/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/billing/request.h"

#include "proto/text/printed.h"

#include <inttypes.h>
#include <stdio.h>

static const struct proto_str none = {"", 0};

/* For the operator, who finds a payment by it in Stripe's dashboard. No decision reads it.
 * in: the parameter, as "metadata". */
static void add_metadata(struct stripe_request *r, const char *in, const struct billing_work *w,
                         bool of_payment)
{
    char name[64];
    (void)snprintf(name, sizeof name, "%s[holdfast_org]", in);
    stripe_add(r, name, proto_str_of(proto_uuid_string(&w->row.org).text));
    (void)snprintf(name, sizeof name, "%s[holdfast_payment]", in);
    if (of_payment)
        stripe_addf(r, name, "%" PRIu32, w->row.payment);
}

static void add_checkout(struct stripe_request *r, const struct billing_work *w, int64_t now_s)
{
    const struct proto_payment_row *row = &w->row;
    stripe_addf(r, "mode", "payment");
    stripe_addf(r, "allowed_payment_method_types[0]", "card");
    /* An account may have them on by default. They would change the currency, or add taxes. */
    stripe_addf(r, "adaptive_pricing[enabled]", "false");
    stripe_addf(r, "managed_payments[enabled]", "false");
    stripe_addf(r, "line_items[0][quantity]", "1");
    stripe_addf(r, "line_items[0][price_data][currency]", "usd");
    stripe_addf(r, "line_items[0][price_data][unit_amount]", "%" PRId64, row->amount / PROTO_CENT);
    stripe_addf(r, "line_items[0][price_data][product_data][name]", "Prepaid credit%s%.*s",
                row->plan.n > 0 ? ", with the plan " : "", (int)row->plan.n, row->plan.p);
    stripe_addf(r, "expires_at", "%" PRId64, now_s + BILLING_SESSION_S);
    stripe_addf(r, "success_url", "%s/#/billing?paid=%" PRIu32, w->web_url, row->payment);
    stripe_addf(r, "cancel_url", "%s/#/billing?cancelled=%" PRIu32, w->web_url, row->payment);
    add_metadata(r, "metadata", w, true);
    add_metadata(r, "payment_intent_data[metadata]", w, true);
    stripe_add(r, "customer", row->customer);
    if (row->save_card)
        stripe_addf(r, "payment_intent_data[setup_future_usage]", "off_session");
}

/* Without `confirm`: nothing can be charged before the ledger has the id. */
static void add_intent(struct stripe_request *r, const struct billing_work *w)
{
    stripe_addf(r, "amount", "%" PRId64, w->row.amount / PROTO_CENT);
    stripe_addf(r, "currency", "usd");
    stripe_add(r, "customer", w->row.customer);
    stripe_addf(r, "allowed_payment_method_types[0]", "card");
    stripe_addf(r, "description", "Prepaid credit (auto-topup)");
    add_metadata(r, "metadata", w, true);
}

static void make(struct stripe_request *r, const struct billing_work *w, enum billing_step step,
                 int64_t now_s)
{
    const struct proto_payment_row *row = &w->row;
    switch (step) {
    case BILLING_read_customer:
        stripe_request_begin(r, false, "customers", row->customer, "");
        break;
    case BILLING_make_customer:
        stripe_request_begin(r, true, "customers", none, "");
        if (row->title.n > 0)
            stripe_add(r, "name", row->title);
        add_metadata(r, "metadata", w, false);
        break;
    case BILLING_save_card:
        stripe_request_begin(r, true, "customers", row->customer, "");
        stripe_add(r, "invoice_settings[default_payment_method]", proto_str_of(w->card));
        break;
    case BILLING_make_session:
        stripe_request_begin(r, true, "checkout/sessions", none, "");
        add_checkout(r, w, now_s);
        break;
    case BILLING_read_session:
        stripe_request_begin(r, false, "checkout/sessions", row->session, "");
        break;
    case BILLING_expire_session:
        stripe_request_begin(r, true, "checkout/sessions", row->session, "expire");
        break;
    case BILLING_make_intent:
        stripe_request_begin(r, true, "payment_intents", none, "");
        add_intent(r, w);
        break;
    case BILLING_read_intent:
        stripe_request_begin(r, false, "payment_intents", row->intent, "");
        stripe_addf(r, "expand[0]", "latest_charge");
        break;
    case BILLING_confirm_intent:
        stripe_request_begin(r, true, "payment_intents", row->intent, "confirm");
        stripe_add(r, "payment_method", proto_str_of(w->card));
        stripe_addf(r, "off_session", "true");
        stripe_addf(r, "expand[0]", "latest_charge");
        break;
    case BILLING_cancel_intent:
        stripe_request_begin(r, true, "payment_intents", row->intent, "cancel");
        break;
    default:
        stripe_request_page(r, step == BILLING_list_refunds ? "refunds" : "disputes", w->after);
        stripe_add(r, "payment_intent", row->intent);
    }
}

void billing_request_of_step(struct stripe_request *r, const struct billing_work *w,
                             enum billing_step step, int64_t now_s)
{
#define X(name) #name,
    static const char *const names[] = {BILLING_REQUESTS(X)};
#undef X
    make(r, w, step, now_s);
    r->what = names[step];
    if (r->post)
        (void)snprintf(r->key, sizeof r->key, "%s:%s:%" PRIu32 ":%" PRIu32 ":%s",
                       proto_uuid_string(&w->cluster).text, proto_uuid_string(&w->row.org).text,
                       w->row.payment, w->row.turn, r->what);
}

void billing_request_of_portal(struct stripe_request *r, struct proto_str customer,
                               const char *web_url, const struct proto_uuid *id)
{
    stripe_request_begin(r, true, "billing_portal/sessions", none, "");
    r->what = "open_portal";
    proto_uuid_print(id, r->key);
    stripe_add(r, "customer", customer);
    stripe_addf(r, "return_url", "%s/#/billing", web_url);
}
