/* SPDX-License-Identifier: Apache-2.0
 * The figures of a refusal by the ledger (F17, F52). They are the same in every shape of an error.
 */
#include "edge/dialect/error.h"

#include "proto/message/private_budget.h"
#include "proto/rules/budget.h"
#include "proto/text/printed.h"

#include <inttypes.h>
#include <stdio.h>

static void put_name(struct proto_text *t, const char *name)
{
    proto_text_printf(t, ",\"%s\":", name);
}

void edge_error_put_text(struct proto_text *t, const char *name, const char *value)
{
    put_name(t, name);
    if (value == NULL || *value == '\0')
        proto_text_put(t, "null");
    else
        proto_text_json(t, proto_str_of(value));
}

static void put_money(struct proto_text *t, const char *name, int64_t nanos)
{
    proto_text_printf(t, ",\"%s\":\"%s\",\"%s_nanos\":%" PRId64, name, proto_dollars(nanos).text,
                      name, nanos);
}

static void put_time(struct proto_text *t, const char *name, int64_t us)
{
    put_name(t, name);
    if (us == 0)
        proto_text_put(t, "null");
    else
        proto_text_printf(t, "\"%s\"", proto_timestamp(us).text);
}

static void put_budget(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    edge_error_put_text(t, "scope", proto_scope_name(r->scope));
    put_name(t, "budget");
    proto_text_uint(t, r->budget);
    if (r->child != 0) {
        put_name(t, "child");
        proto_text_uint(t, r->child);
    }
    edge_error_put_text(t, "label", e->label);
    edge_error_put_text(t, "instance", e->instance);
    put_name(t, "shared");
    proto_text_put(t, r->shared ? "true" : "false");
    edge_error_put_text(t, "period", proto_window_name(r->window));
    if (!proto_budget_is_private(r)) {
        put_money(t, "spent", r->spent);
        put_money(t, "held", r->held);
        put_money(t, "unconfirmed", r->unconfirmed);
        if (r->set_aside > 0)
            put_money(t, "set_aside", r->set_aside);
        put_money(t, "limit", r->limit);
        put_money(t, "left", edge_error_left(e));
    }
    put_money(t, "needed", r->needed);
    put_time(t, "reset_at", r->reset_us);
}

static void put_number(struct proto_text *t, const char *name, int64_t nanos)
{
    put_name(t, name);
    proto_text_money(t, nanos);
}

static void put_nm(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_refused *r = &e->budget;
    edge_error_put_text(t, "agent", e->nm_agent);
    if (!proto_budget_is_private(r)) {
        put_number(t, "spent", r->spent);
        put_number(t, "limit", r->limit);
    }
    edge_error_put_text(t, "period", proto_window_name(r->window));
    put_time(t, "reset_at", r->reset_us);
}

/* On calls or tokens. */
static void put_limit(struct proto_text *t, const struct edge_error *e)
{
    const struct proto_limited *l = &e->limit;
    edge_error_put_text(t, "scope", proto_scope_name(l->scope));
    edge_error_put_text(t, "instance", e->instance);
    proto_text_printf(t, ",\"limit\":%u,\"left\":%u,\"needed\":%u", l->limit, l->left, l->needed);
}

static void put_topup(struct proto_text *t, const struct edge_error *e)
{
    char url[EDGE_ERROR_MESSAGE] = "";
    if (e->topup.web_url[0] != '\0')
        (void)snprintf(url, sizeof url, "%s" EDGE_BILLING_PAGE, e->topup.web_url);
    put_name(t, "topup");
    proto_text_put(t, "{\"state\":");
    proto_text_json(t, proto_str_of(e->topup.state));
    put_time(t, "retry_at", e->topup.retry_us);
    edge_error_put_text(t, "url", url);
    proto_text_put(t, "}");
}

/* The call that was made before with the same Idempotency-Key. */
static void put_repeat(struct proto_text *t, const struct proto_repeated *r)
{
    proto_text_printf(t, ",\"hold\":\"%s\",\"settled\":%s,\"receipt\":\"%" PRIu64 ":%u\"",
                      proto_uuid_string(&r->hold).text, r->settled ? "true" : "false", r->index,
                      r->ordinal);
    put_money(t, "cost", r->cost);
}

void edge_error_put_fields(struct proto_text *t, const struct edge_error *e)
{
    if (e->nm_agent != NULL)
        put_nm(t, e);
    else if (e->has_budget)
        put_budget(t, e);
    if (e->has_limit)
        put_limit(t, e);
    if (e->has_credit)
        put_money(t, "needed", e->needed_nanos);
    if (e->topup.state != NULL)
        put_topup(t, e);
    if (e->has_repeat)
        put_repeat(t, &e->repeat);
    if (e->ledger_index != 0)
        proto_text_printf(t, ",\"ledger_index\":%" PRIu64, e->ledger_index);
}
