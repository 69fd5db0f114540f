/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes what Stripe sends (F41). Each input is used in four ways:
 *
 * - As a Stripe-Signature header, which must be rejected.
 * - As a correctly signed webhook event, which must get exactly one response.
 * - As a page of a list in the daily check. Neither a page nor an event may send an invalid id to
 *   the ledger.
 * - As the responses during one payment attempt. The first byte selects the payment's state. Each
 *   line is then a response: one byte for the status, and the body. A PaymentIntent is confirmed at
 *   most once, and only for an active automatic payment. The reported amounts are in range.
 */
#include "edge/billing/request.h"
#include "edge/billing/signature.h"
#include "edge/billing/webhook.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/text/plain.h"
#include "tests/fuzz/provider.h"
#include "tests/fuzz/wrap.h"

#include <inttypes.h>
#include <sodium.h>

#define SECRET "whsec_1"

/* ---- the webhook and the daily check ---- */

static struct {
    struct proto_str body;
    char signature[128];
    unsigned responses, wakes;
    ledger_done *on_woken;
    stripe_done *on_page;
} outside;

/* NOLINTBEGIN: The linker chooses these names, and the callers choose their parameters. */
WRAP(const char *, http_request_body, struct http_request *req, size_t *n)
{
    *n = outside.body.n;
    return outside.body.p;
}

WRAP(const char *, http_request_header, const struct http_request *req, const char *name)
{
    return outside.signature;
}

WRAP(void, admin_call_reply, struct admin_call *c, int status)
{
    outside.responses++;
}

WRAP(bool, admin_call_fail, struct admin_call *c, int status, const char *code, const char *format,
     ...)
{
    FUZZ_HOLDS(strcmp(code, "bad_signature") != 0);
    outside.responses++;
    return false;
}

WRAP(bool, billing_wake, struct billing *b, struct proto_payment_wake wake, ledger_done *done,
     void *arg)
{
    FUZZ_HOLDS(wake.id.n > 0 && wake.id.n <= PROTO_NAME_MAX && proto_utf8_clean(wake.id));
    FUZZ_HOLDS(wake.event.n <= PROTO_NAME_MAX && proto_utf8_clean(wake.event));
    outside.on_woken = done;
    outside.wakes++;
    return true;
}

WRAP(bool, stripe_send, struct stripe *s, const struct stripe_request *r, stripe_done *done,
     void *arg)
{
    outside.on_page = done;
    return true;
}
/* NOLINTEND */

static void answer_wakes(void *arg)
{
    static const uint8_t codes[] = {PROTO_OK, PROTO_REFERENCE_USED, PROTO_NOT_FOUND,
                                    PROTO_LEVEL_TOO_LOW};
    const struct proto_result result = {.code = ROW_OF(codes, outside.body.n)};
    for (; outside.wakes > 0; outside.wakes--)
        outside.on_woken(arg,
                         &(struct ledger_answer){.outcome = LEDGER_ANSWERED, .result = &result});
}

static void sign_event(void)
{
    crypto_auth_hmacsha256_state state;
    uint8_t mac[crypto_auth_hmacsha256_BYTES];
    char prefix[32], hex[2 * sizeof mac + 1];
    const int64_t now_s = base_wall_us() / 1000000;
    (void)snprintf(prefix, sizeof prefix, "%" PRId64 ".", now_s);
    crypto_auth_hmacsha256_init(&state, (const uint8_t *)SECRET, strlen(SECRET));
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)prefix, strlen(prefix));
    crypto_auth_hmacsha256_update(&state, (const uint8_t *)outside.body.p, outside.body.n);
    crypto_auth_hmacsha256_final(&state, mac);
    sodium_bin2hex(hex, sizeof hex, mac, sizeof mac);
    (void)snprintf(outside.signature, sizeof outside.signature, "t=%" PRId64 ",v1=%s", now_s, hex);
}

static void post_event(struct billing *billing)
{
    static struct edge_admin port;
    struct admin_call call = {.port = &port, .doc = yyjson_mut_doc_new(NULL)};
    call.out = yyjson_mut_obj(call.doc);
    port.billing = billing;
    outside.responses = 0;
    sign_event();
    billing_webhook(&call);
    answer_wakes(&call);
    FUZZ_HOLDS(outside.responses == 1);
    yyjson_mut_doc_free(call.doc);
}

static void check_lists(struct billing *billing)
{
    struct stripe_answer page;
    yyjson_doc *doc = yyjson_read(outside.body.p, outside.body.n, 0);
    stripe_answer_read(&page, 200, yyjson_doc_get_root(doc));
    billing->check = (struct billing_check){0};
    for (unsigned i = 0; i < BILLING_LISTS && !billing->check.failed; i++) {
        billing_check_tick(billing);
        outside.on_page(billing, &page);
        answer_wakes(billing);
        FUZZ_HOLDS(billing->check.waiting == 0);
    }
    yyjson_doc_free(doc);
}

/* ---- one try of a payment ---- */

static enum billing_step answer(struct billing_work *w, enum billing_step step,
                                struct proto_str line)
{
    static const int statuses[] = {200, 400, 401, 402, 404, 429, 500, 200};
    struct stripe_answer a;
    yyjson_doc *doc = yyjson_read(line.p + 1, line.n - 1, 0);
    stripe_answer_read(&a, statuses[line.p[0] & 7], yyjson_doc_get_root(doc));
    FUZZ_HOLDS(strstr(a.why, "k_live_") == NULL);
    step = billing_step_by_answer(w, step, &a);
    yyjson_doc_free(doc);
    return step;
}

static void keep_first(struct proto_str *of_row, const char *noted)
{
    if (of_row->n == 0)
        *of_row = proto_str_of(noted);
}

static void run_try(uint8_t bits, struct proto_str lines)
{
    struct billing_work w = {.web_url = bits & 1 ? "https://example.com" : NULL,
                             .row = {.state = PROTO_PAYMENT_open,
                                     .amount = PROTO_PAYMENT_MIN,
                                     .save_card = true,
                                     .automatic = bits & 2,
                                     .cancel = bits & 4,
                                     .resting = bits & 8,
                                     .session = proto_str_of(bits & 16 ? "cs_1" : ""),
                                     .customer = proto_str_of("cus_1"),
                                     .plan = proto_str_of("")}};
    struct stripe_request request;
    unsigned confirms = 0;
    enum billing_step step = billing_step_by_row(&w);
    while (step != BILLING_REPORT) {
        if (step == BILLING_NOTE) {
            keep_first(&w.row.session, w.session);
            keep_first(&w.row.intent, w.intent);
            step = billing_step_by_row(&w);
            continue;
        }
        if (step == BILLING_confirm_intent)
            FUZZ_HOLDS(confirms++ == 0 && w.row.intent.n > 0 && (bits & 14) == 2);
        billing_request_of_step(&request, &w, step, 0);
        const struct proto_str line = proto_plain_item(&lines, "\n");
        if (line.n == 0)
            return;
        step = answer(&w, step, line);
    }
    const struct proto_payment_report v = billing_step_report(&w);
    FUZZ_HOLDS(v.taken_back >= 0 && v.taken_back <= v.amount && proto_utf8_clean(v.note));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct edge_service service = {.jobs_max = 1};
    static struct billing billing = {.service = &service, .secrets.webhook = {SECRET}};
    base_log_open("fuzz", BASE_LOG_ERROR);
    outside.body = rest_of(data, size, 0);
    post_event(&billing);
    check_lists(&billing);
    char *field = size > 0 ? calloc(1, size + 1) : NULL;
    if (field)
        memcpy(field, data, size);
    FUZZ_HOLDS(billing_signature_fault(&billing.secrets, field, proto_str_of("{}"), 0) != NULL);
    free(field);
    if (size > 0)
        run_try(data[0], (struct proto_str){(const char *)data + 1, (uint32_t)size - 1});
    return 0;
}
