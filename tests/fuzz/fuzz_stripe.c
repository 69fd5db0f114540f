/* SPDX-License-Identifier: Apache-2.0
 * Any Stripe-Signature, and any answers of Stripe in one try of a payment (F41). The first byte chooses
 * the row. Each further line is an answer: a byte for its status, then its body. No signature passes,
 * an intent is confirmed at most once and only if it is wanted, and the report's amounts are in range.
 */
#include "edge/billing/request.h"
#include "edge/billing/signature.h"
#include "proto/text/plain.h"
#include "tests/fuzz/fuzz.h"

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
    static const struct edge_billing_secrets secrets = {.webhook = {"whsec_1"}};
    char *field = size > 0 ? calloc(1, size + 1) : NULL;
    if (field)
        memcpy(field, data, size);
    FUZZ_HOLDS(billing_signature_fault(&secrets, field, proto_str_of("{}"), 0) != NULL);
    free(field);
    if (size > 0)
        run_try(data[0], (struct proto_str){(const char *)data + 1, (uint32_t)size - 1});
    return 0;
}
