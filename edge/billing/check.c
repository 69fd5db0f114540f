/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/billing/check.h"

#include "edge/billing/service.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/text/each.h"

#include <inttypes.h>
#include <stdio.h>

/* Ends one request of the present page. After the last one, the check moves on. */
static void end_request(struct billing_check *c, bool ok)
{
    c->failed = c->failed || !ok;
    if (--c->waiting > 0)
        return;
    const int64_t now_s = base_wall_us() / 1000000;
    if (c->failed) {
        c->due_s = now_s + PROTO_TRY_S;
    } else if (c->next.list < BILLING_LISTS) {
        c->at = c->next;
    } else {
        base_log(BASE_LOG_INFO, "stripe_checked", BASE_I("changed", c->woken), NULL);
        *c = (struct billing_check){.due_s = now_s + BILLING_CHECK_S, .restarts = c->restarts};
    }
}

static void on_woken(void *arg, const struct ledger_answer *a)
{
    struct billing *b = arg;
    const unsigned code = a->outcome == LEDGER_ANSWERED ? a->result->code : PROTO_CODE_COUNT;
    if (code == PROTO_OK) {
        b->check.woken++;
        b->service->hurry = true;
    }
    /* An unknown intent belongs to another sale of the same Stripe account. */
    end_request(&b->check,
                code == PROTO_OK || code == PROTO_REFERENCE_USED || code == PROTO_NOT_FOUND);
}

/* A dispute's money can move while its status stays, so its state includes its transactions.
 * The ledger reads the status at the event's start (ledger/core/billing/by_hand.c). */
static bool wake(struct billing *b, yyjson_val *object)
{
    char event[PROTO_NAME_MAX + 1];
    const char *intent = stripe_id(object, "payment_intent");
    if (intent[0] == '\0')
        return true;
    (void)snprintf(event, sizeof event, "%.32s:%u:%.80s", stripe_id(object, "status"),
                   (unsigned)yyjson_arr_size(yyjson_obj_get(object, "balance_transactions")),
                   stripe_id(object, "id"));
    const struct proto_payment_wake v = {
        .id = proto_str_of(intent), .event = proto_str_of(event), .checked = true};
    const bool sent = billing_wake(b, v, on_woken, b);
    b->check.waiting += sent;
    return sent;
}

static void on_page(void *arg, const struct stripe_answer *a)
{
    struct billing *b = arg;
    struct billing_check *c = &b->check;
    c->next = c->at;
    bool ok = a->end == STRIPE_ok && stripe_turn_page(a->object, c->next.after);
    c->next.list += c->next.after[0] == '\0';
    JSON_EACH_ITEM (object, yyjson_obj_get(a->object, "data"))
        ok = ok && wake(b, object);
    end_request(c, ok);
}

void billing_check_tick(struct billing *b)
{
    struct billing_check *c = &b->check;
    const int64_t now_s = base_wall_us() / 1000000;
    /* While the tries are behind, further wakes would make top-ups wait. */
    if (c->waiting > 0 || b->service->jobs >= b->service->jobs_max)
        return;
    if (c->restarts || c->due_s > now_s + BILLING_CHECK_S) /* or the clock was set back */
        *c = (struct billing_check){0};
    if (now_s < c->due_s)
        return;
    struct stripe_request r;
    stripe_request_page(&r, c->at.list == BILLING_DISPUTES ? "disputes" : "refunds", c->at.after);
    stripe_addf(&r, "created[gte]", "%" PRId64, now_s - BILLING_CHECK_DAYS * INT64_C(86400));
    r.what = "daily_check";
    c->failed = false;
    c->waiting = stripe_send(&b->stripe, &r, on_page, b);
}
