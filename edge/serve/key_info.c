/* SPDX-License-Identifier: Apache-2.0
 * It asks the ledger three things in turn: whoami, keys, budgets. The ledger gives a key only the rows
 * about itself. A child key may read only its own row, which is shown like a key with one budget, and
 * the budgets of its fixed customer.
 */
#include "edge/serve/key_info.h"

#include "edge/dialect/identity.h"
#include "edge/serve/claude_usage.h"
#include "edge/serve/models.h"
#include "edge/serve/reply.h"
#include "edge/stage/stage.h"
#include "proto/admin/binding.h"
#include "proto/base/clock.h"
#include "proto/http/response.h"
#include "proto/rules/budget.h"

#include <stdlib.h>
#include <sys/param.h>

#define DAY_US INT64_C(86400000000)

enum { WAIT_MS = 5000, PACE_MS = 2 /* an org gets 500 answers a second from a worker */ };

struct info {
    struct edge_context *ctx;
    struct http_request *req;
    struct proto_query query;
    yyjson_mut_doc *doc;
    yyjson_mut_val *out, *budgets;
    yyjson_mut_val *models; /* that all lists allow; NULL: at most the key's own applies */
    const struct proto_identity *who; /* only while `models` is made */
    struct proto_budget_row own;      /* A child key's own budget; its scope is 0 for other keys. */
    bool for_claude_code;             /* The response has only the budget that binds. */
};

static const struct admin_field of_key[] = {ADMIN_COLUMN(key_row, key, NUMBER),
                                            ADMIN_COLUMN(key_row, label, TEXT),
                                            ADMIN(key_row, "team", team_name, TEXT, NULL),
                                            ADMIN_COLUMN(key_row, member, NUMBER),
                                            ADMIN_COLUMN(key_row, models, MODELS),
                                            ADMIN(key_row, "expires", expires_us, TIME, NULL),
                                            ADMIN_COLUMN(key_row, spent, MONEY),
                                            ADMIN(key_row, "stops", stops_us, TIME, NULL),
                                            {0}};
static const struct admin_field of_org[] = {
    ADMIN_COLUMN(identity, org, UUID), ADMIN_COLUMN(identity, org_name, TEXT), {0}};
static const struct admin_field of_lists = ADMIN(identity, "model_lists", lists, LISTS, NULL);

/* error NULL: it succeeds. */
static void finish(struct info *i, const struct edge_error *error)
{
    size_t n;
    char *text = error ? NULL : yyjson_mut_val_write(i->out, 0, &n);
    if (error)
        edge_reply_error(i->ctx, i->req, error, NULL);
    else if (text)
        edge_reply_json(i->ctx, i->req, 200, text, n);
    else
        http_abort(i->req);
    free(text);
    yyjson_mut_doc_free(i->doc);
    free(i);
}

static void ask(struct info *i, uint8_t kind, void (*then)(void *, const struct ledger_answer *))
{
    struct edge_error error;
    i->query.head.kind = kind;
    if (ledger_client_query(i->ctx->ledger, &i->query, false, WAIT_MS, then, i) >= 0)
        return;
    edge_error_of_ledger(&error, LEDGER_UNAVAILABLE);
    finish(i, &error);
}

/* False: there are no rows to read, and the request is answered. */
static bool has_rows(struct info *i, const struct ledger_answer *a)
{
    struct edge_error error;
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL)
        edge_error_of_ledger(&error, a->outcome);
    else if (a->answer->code != PROTO_OK)
        edge_error_of_answer(&error, a->answer);
    else
        return true;
    finish(i, &error);
    return false;
}

static bool next_row(const struct info *i, const struct ledger_answer *a, union admin_row *row)
{
    struct proto_str bytes;
    return proto_answer_row(a->answer, &bytes) && admin_row_get(i->query.head.kind, bytes, row);
}

static void put_budget(struct info *i, const struct proto_budget_row *budget)
{
    admin_write_fields(i->doc, yyjson_mut_arr_add_obj(i->doc, i->budgets), admin_budget_of_key,
                       budget, NULL);
}

/* binding NULL: no budget limits the key. */
static void put_binding(struct info *i, const struct proto_budget_row *binding)
{
    if (i->for_claude_code)
        i->out = edge_claude_usage(i->doc, binding);
    else if (binding != NULL)
        admin_binding_write(i->doc, i->out, binding);
}

static void on_budgets(void *arg, const struct ledger_answer *a)
{
    struct info *i = arg;
    union admin_row row;
    struct proto_budget_row least;
    if (!has_rows(i, a))
        return;
    const struct proto_budget_row *binding = i->own.scope != 0 ? &i->own : NULL;
    if (admin_binding_find(*a->answer, &least) && admin_binding_is_tighter(&least, binding))
        binding = &least;
    for (uint32_t k = 0; k < a->answer->n && next_row(i, a, &row); k++) {
        const unsigned scope = row.budgets.scope;
        if (scope != PROTO_SCOPE_team &&
            scope != PROTO_SCOPE_org) /* These can only be `binding`. */
            put_budget(i, &row.budgets);
    }
    put_binding(i, binding);
    finish(i, NULL);
}

static void put_key(struct info *i, const struct proto_key_row *key)
{
    if (key != NULL)
        admin_write_fields(i->doc, i->out, of_key, key, NULL);
    if (key != NULL && key->customer.n > 0)
        admin_put_text(i->doc, i->out, "customer", key->customer);
    if (i->models != NULL)
        yyjson_mut_obj_put(i->out, yyjson_mut_str(i->doc, "models"), i->models);
    i->budgets = yyjson_mut_obj_add_arr(i->doc, i->out, "budgets");
}

/* Returns whether holdfast.sh should replace the key before it starts an agent. A new key gets a
 * shorter margin, or a key that lasts only a day would be replaced at every start. */
static bool ends_soon(const struct proto_key_row *key, int64_t now_us)
{
    const int64_t expires_in_us = key->expires_us != 0 ? key->expires_us - now_us : INT64_MAX;
    const int64_t stops_in_us = key->stops_us != 0 ? key->stops_us - now_us : INT64_MAX;
    if (now_us - key->created_us < DAY_US / 2)
        return expires_in_us < DAY_US / 2;
    return MIN(expires_in_us, stops_in_us) < DAY_US;
}

static void on_key(void *arg, const struct ledger_answer *a)
{
    struct info *i = arg;
    union admin_row row;
    if (!has_rows(i, a))
        return;
    const struct proto_key_row *key = next_row(i, a, &row) ? &row.keys : NULL;
    put_key(i, key);
    if (key != NULL && ends_soon(key, base_wall_us()))
        yyjson_mut_obj_add_true(i->doc, i->out, "ends_soon");
    i->query.head.of = PROTO_BUDGETS_WIDER;
    ask(i, PROTO_QUERY_budgets, on_budgets);
}

static void put_child(struct info *i, const struct proto_child_row *child)
{
    struct proto_key_row key = {.key = child->key,
                                .label = child->label,
                                .customer = child->customer,
                                .models.n = child->models.n,
                                .expires_us = child->expires_us,
                                .spent = child->spent};
    i->own = (struct proto_budget_row){.scope = PROTO_SCOPE_key,
                                       .label = admin_copy(i->doc, child->label),
                                       .mode = PROTO_MODE_hard_block,
                                       .window = PROTO_WINDOW_absolute,
                                       .limit = child->budget,
                                       .spent = child->spent,
                                       .held = child->held,
                                       .set_aside = child->kept,
                                       .written_off = child->written_off,
                                       .left = MAX(child->left - child->kept, 0)};
    memcpy(key.models.e, child->models.e, child->models.n * sizeof *key.models.e);
    yyjson_mut_obj_add_uint(i->doc, i->out, "child", child->child);
    put_key(i, &key);
    put_budget(i, &i->own);
}

static void on_child(void *arg, const struct ledger_answer *a)
{
    struct info *i = arg;
    union admin_row row;
    if (!has_rows(i, a))
        return;
    if (!next_row(i, a, &row)) {
        finish(i, NULL);
        return;
    }
    put_child(i, &row.child);
    if (row.child.customer.n > 0 &&
        ledger_client_level(i->ctx->ledger) >= PROTO_LEVEL_KEY_CUSTOMER) {
        ask(i, PROTO_QUERY_left, on_budgets);
        return;
    }
    put_binding(i, &i->own);
    finish(i, NULL);
}

/* Two lists may name one target by different rows. */
static bool is_offered(void *arg, struct proto_str entry)
{
    const struct info *i = arg;
    char name[PROTO_NAME_MAX + 1];
    struct proto_text t = proto_text_over(name, sizeof name);
    proto_text_raw(&t, entry.p, entry.n);
    return edge_models_offer(i->ctx, i->who, name);
}

static void add_offered(void *arg, const char *name)
{
    const struct info *i = arg;
    yyjson_mut_arr_add_strcpy(i->doc, i->models, name);
}

static void add_lists(struct info *i, const struct proto_identity *who)
{
    struct proto_lists_walk walk = {
        .lists = who->lists, .rest = who->lists, .allows = is_offered, .arg = i};
    if (who->child == 0) /* A child sees only what the lists of its ancestors have in common. */
        admin_write(i->doc, i->out, &of_lists, who);
    i->models = yyjson_mut_arr(i->doc);
    i->who = who;
    for (struct proto_str entry; proto_lists_common(&walk, &entry);)
        yyjson_mut_arr_add_strncpy(i->doc, i->models, entry.p, entry.n);
    i->who = NULL;
    /* Patterns such as claude-* and *-haiku-* share models, although neither contains the other. */
    if (yyjson_mut_arr_size(i->models) == 0)
        edge_models_each_offered(i->ctx, who, add_offered, i);
    if (yyjson_mut_arr_size(i->models) == 0)
        yyjson_mut_arr_add_str(i->doc, i->models, PROTO_NO_MODEL);
}

static void on_identity(void *arg, const struct ledger_answer *a)
{
    struct info *i = arg;
    const uint64_t now_ms = uv_now(i->ctx->loop);
    struct edge_error error;
    struct proto_identity who;
    if (!edge_identity_read(a, &who, &error)) {
        finish(i, &error);
    } else if (edge_pace_too_fast(&i->ctx->listings, &who.org, now_ms)) {
        edge_error_set(&error, 503, "server_error", "overloaded",
                       "This organisation asks about its keys too often.");
        error.retry_after_s = 1;
        finish(i, &error);
    } else {
        edge_pace_use(&i->ctx->listings, &who.org, now_ms, PACE_MS);
        if (who.stops_soon)
            edge_key_tell_stop(i->ctx->config, i->req, who.stops_us);
        i->query.head.org = who.org;
        if (who.lists.n > 0)
            add_lists(i, &who);
        admin_write_fields(i->doc, i->out, of_org, &who, NULL);
        if (who.child != 0)
            ask(i, PROTO_QUERY_child, on_child);
        else
            ask(i, PROTO_QUERY_keys, on_key);
    }
}

static void serve(struct edge_context *ctx, struct http_request *req, bool for_claude_code)
{
    struct edge_error error;
    struct edge_request request = {.config = ctx->config, .http = req};
    if (!edge_key_read(&request, &error)) {
        edge_reply_error(ctx, req, &error, NULL);
        return;
    }
    struct info *i = malloc(sizeof *i);
    if (i == NULL) {
        http_abort(req);
        return;
    }
    *i = (struct info){
        .ctx = ctx, .req = req, .query.head.cred = request.cred, .doc = yyjson_mut_doc_new(NULL)};
    i->out = yyjson_mut_obj(i->doc);
    i->for_claude_code = for_claude_code;
    ask(i, PROTO_QUERY_whoami, on_identity);
}

void edge_key_info(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    serve(ctx, req, false);
}

void edge_key_usage(struct edge_context *ctx, struct http_request *req, const char *rest)
{
    (void)rest;
    serve(ctx, req, true);
}
