/* SPDX-License-Identifier: Apache-2.0
 *
 *   check the token -> ask for the active version -> read it -> edit it, or read -> send the rows
 *                                                               an earlier one
 *
 * The ledger accepts only the version after the active one. So if somebody else changes prices in
 * between, the request fails with VERSION_CONFLICT, and no change is lost.
 */
#include "edge/admin/price_edit.h"

#include "edge/admin/edit_token.h"
#include "edge/admin/price_preview.h"
#include "edge/admin/repeat.h"
#include "edge/exchange/context.h"
#include "proto/message/bounds.h"
#include "proto/prices/change.h"
#include "proto/text/plain.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

struct change {
    /* The request. A version of 0 was not given. */
    bool is_rollback, dry_run;
    uint32_t based_on, to;
    char model[PROTO_NAME_MAX + 1];
    struct prices_edit edit;

    uint32_t active;
    struct prices old, next;
    /* The version that is being read, where its rows go, and the step that follows. */
    uint32_t reading;
    struct prices *into;
    void (*on_read)(struct admin_call *c);
    char source[PROTO_NAME_MAX + 1];
    struct proto_uuid id; /* of the request; it goes to the command that activates the version */
    struct admin_author_search search;
    char author[PROTO_AUTHOR_MAX + 1];
    uint8_t rows[PROTO_ROWS_MAX];
};

static void free_change(void *own)
{
    struct change *change = own;
    prices_close(&change->old);
    prices_close(&change->next);
    free(change);
}

static void fail_memory(struct admin_call *c)
{
    admin_call_fail_as(c, 503, "unavailable", HTTP_MEMORY_REFUSAL, NULL);
}

static void fail_unreadable(struct admin_call *c)
{
    admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
}

static void fail_conflict(struct admin_call *c)
{
    admin_call_fail(c, 409, proto_code_name(PROTO_VERSION_CONFLICT),
                    "somebody else has changed prices in the meantime; nothing was changed");
}

/* ---- the request: each function returns false if the call has failed ---- */

static bool take_number(struct admin_call *c, const char *name, uint32_t *number)
{
    yyjson_mut_val *v = yyjson_mut_obj_remove_key(c->body, name);
    if (v == NULL)
        return true;
    if (!yyjson_mut_is_uint(v) || yyjson_mut_get_uint(v) == 0 ||
        yyjson_mut_get_uint(v) > UINT32_MAX)
        return admin_call_fail_field(c, name, ": expected a number from 1 to 4294967295");
    *number = (uint32_t)yyjson_mut_get_uint(v);
    return true;
}

/* Returns an empty text for any other value than a string. */
static struct proto_str text_of(yyjson_mut_val *v)
{
    if (!yyjson_mut_is_str(v))
        return proto_str_of("");
    return (struct proto_str){yyjson_mut_get_str(v), (uint32_t)yyjson_mut_get_len(v)};
}

static bool take_price(struct admin_call *c, unsigned unit, int64_t *price)
{
    const char *name = proto_unit_name(unit);
    yyjson_mut_val *v = yyjson_mut_obj_remove_key(c->body, name);
    *price = -1;
    if (v == NULL || (proto_utf8_clean(text_of(v)) && prices_read_typed(text_of(v), unit, price)))
        return true;
    if (prices_pieces(unit) != NULL)
        return admin_call_fail_field(c, name, ": expected dollars for one, from \"0\" to \"9\"");
    return admin_call_fail_field(c, name, ": expected dollars per million, such as \"0.15\"");
}

static bool take_edit(struct admin_call *c, struct change *change)
{
    struct prices_edit *edit = &change->edit;
    const struct proto_str model =
        proto_plain_trim(text_of(yyjson_mut_obj_remove_key(c->body, "model")));
    if (model.n == 0 || model.n > PROTO_NAME_MAX || !proto_utf8_clean(model)) {
        char why[ADMIN_EXPECTED_MAX];
        (void)snprintf(why, sizeof why, ": expected 1 to %d bytes without control characters",
                       PROTO_NAME_MAX);
        return admin_call_fail_field(c, "model", why);
    }
    memcpy(change->model, model.p, model.n);
    edit->model = proto_str_of(change->model);
    if (yyjson_mut_obj_size(c->body) == 0)
        return admin_call_fail(c, 400, "invalid", "give a price, such as input or output");
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++)
        if (!take_price(c, unit, &edit->price[unit]))
            return false;
    return take_number(c, "max_input", &edit->max_input) &&
           take_number(c, "max_output", &edit->max_output);
}

static bool refuse_rest(struct admin_call *c, yyjson_mut_val *object, const char *why)
{
    yyjson_mut_obj_iter rest = yyjson_mut_obj_iter_with(object);
    const char *unknown = yyjson_mut_get_str(yyjson_mut_obj_iter_next(&rest));
    return unknown == NULL || admin_call_fail_field(c, unknown, why);
}

static bool read_request(struct admin_call *c, struct change *change)
{
    yyjson_mut_val *dry_run = yyjson_mut_obj_remove_key(c->body, "dry_run");
    if (dry_run != NULL && !yyjson_mut_is_bool(dry_run))
        return admin_call_fail_field(c, "dry_run", ": expected true or false");
    change->dry_run = yyjson_mut_is_true(dry_run);
    if (!take_number(c, "version", &change->based_on))
        return false;
    if (change->is_rollback && !take_number(c, "to", &change->to))
        return false;
    if (!change->is_rollback && !take_edit(c, change))
        return false;
    return refuse_rest(c, c->body, ": no such field") &&
           refuse_rest(c, c->parameters, ": no such parameter");
}

/* ---- reading a version ---- */

static void on_page(struct admin_call *c, const struct ledger_answer *a);

/* The upper half of `after` names the version. */
static void ask_page(struct admin_call *c, uint64_t after)
{
    const struct change *change = c->own;
    c->query = (struct proto_query){
        .head = {.kind = PROTO_QUERY_prices, .after = ((uint64_t)change->reading << 32) | after}};
    admin_call_ask(c, on_page);
}

static void on_page(struct admin_call *c, const struct ledger_answer *a)
{
    struct change *change = c->own;
    union admin_row row;
    for (struct proto_str bytes; proto_answer_row(a->answer, &bytes);) {
        if (!admin_row_get(PROTO_QUERY_prices, bytes, &row) || proto_price_valid(&row.prices)) {
            fail_unreadable(c);
            return;
        }
        if (prices_put(change->into, &row.prices) != 0) {
            fail_memory(c);
            return;
        }
    }
    if (a->answer->next != 0)
        ask_page(c, a->answer->next);
    else
        change->on_read(c);
}

static void read_version(struct admin_call *c, uint32_t version, struct prices *into,
                         void (*then)(struct admin_call *c))
{
    struct change *change = c->own;
    change->reading = version;
    change->into = into;
    change->on_read = then;
    if (version == 0)
        then(c);
    else
        ask_page(c, 0);
}

/* ---- sending the next version ---- */

static void write_version(struct admin_call *c, uint32_t version)
{
    const struct change *change = c->own;
    yyjson_mut_obj_add_uint(c->doc, c->out, "version", version);
    yyjson_mut_obj_add_bool(c->doc, c->out, "dry_run", change->dry_run);
}

static void on_part(struct admin_call *c, const struct ledger_answer *a);

static void send_part(struct admin_call *c)
{
    struct change *change = c->own;
    prices_next_part(&change->next, &c->command.body.price_import, change->rows);
    if (c->command.body.price_import.last) {
        c->command.head.id = change->id;
        write_version(c, c->command.body.price_import.version);
        admin_repeat_draft(c, c->out);
    } else {
        ledger_new_id(&c->command.head.id);
    }
    admin_call_submit(c, on_part);
}

static void on_part(struct admin_call *c, const struct ledger_answer *a)
{
    const struct proto_price_import *part = &c->command.body.price_import;
    if (a->result->code == PROTO_VERSION_CONFLICT) {
        fail_conflict(c);
    } else if (a->result->code != PROTO_OK) {
        admin_call_refused(c, a->result);
    } else if (!part->last) {
        send_part(c);
    } else {
        edge_prices_refresh(c->port->calls_context->prices);
        admin_call_reply(c, 200);
    }
}

static void send_first_part(struct admin_call *c)
{
    struct change *change = c->own;
    struct proto_text author = proto_text_over(change->author, sizeof change->author);
    proto_author_put(&author, &change->search.author);
    change->id = c->command.head.id;
    c->command.head.kind = PROTO_CMD_price_import;
    c->command.body.price_import =
        (struct proto_price_import){.version = change->active + 1,
                                    .source = proto_str_of(change->source),
                                    .author = {change->author, (uint32_t)author.n}};
    send_part(c);
}

static void on_session(struct admin_call *c, const struct ledger_answer *a)
{
    struct change *change = c->own;
    admin_author_take(c, &change->search, a);
    send_first_part(c);
}

/* The sources are those of holdfastctl, so `price update` keeps a price that was set here. */
static void send_next(struct admin_call *c)
{
    struct change *change = c->own;
    char source[sizeof PRICE_SET + PROTO_NAME_MAX];
    const uint32_t changed = admin_price_compare(c, &change->old, &change->next);
    if (change->is_rollback) {
        (void)snprintf(source, sizeof source, PRICE_ROLLBACK "%u", change->to);
        yyjson_mut_obj_add_uint(c->doc, c->out, "to", change->to);
    } else {
        (void)snprintf(source, sizeof source, PRICE_SET "%s", change->model);
        admin_price_warn(c, &change->old, &change->edit);
    }
    if (change->dry_run || changed == 0) {
        write_version(c, change->active);
        admin_call_reply(c, 200);
        return;
    }
    prices_name_source(source, true, change->source);
    const unsigned level = ledger_client_level(c->port->calls_context->ledger);
    if (level < PROTO_LEVEL_PRICE_AUTHOR || !admin_author_ask(c, &change->search, on_session))
        send_first_part(c);
}

/* ---- making it ---- */

static void apply_edit(struct admin_call *c)
{
    static const char missing[] = ": expected a price for a new model; 0 if it is free of charge";
    struct change *change = c->own;
    enum prices_lack lack = PRICES_COMPLETE;
    int rc = prices_merge(&change->next, &change->old);
    if (rc == 0)
        rc = prices_set(&change->next, &change->edit);
    if (rc == 0 && prices_find(&change->old, change->edit.model) == NULL)
        lack = prices_lacking(prices_find(&change->next, change->edit.model));

    if (rc == -E2BIG)
        admin_call_fail(c, 400, "invalid", "a model would have more than %d prices",
                        PROTO_MAX_point);
    else if (rc != 0)
        fail_memory(c);
    else if (change->next.n_rows > CORE_PRICE_ROWS_MAX)
        admin_call_fail(c, 400, "invalid", "the catalogue is full: it has %d rows",
                        CORE_PRICE_ROWS_MAX);
    else if (lack == PRICES_LACKS_OUTPUT)
        admin_call_fail_field(c, "output", missing);
    else if (lack != PRICES_COMPLETE)
        admin_call_fail_field(c, "input", missing);
    else
        send_next(c);
}

static void restore(struct admin_call *c)
{
    struct change *change = c->own;
    if (change->to == 0)
        change->to = change->active - 1;
    if (change->active < 2)
        admin_call_fail(c, 404, proto_code_name(PROTO_NOT_FOUND),
                        "there is no earlier version of the prices");
    else if (change->to >= change->active)
        admin_call_fail(c, 404, proto_code_name(PROTO_NOT_FOUND),
                        "version %u is active, and the earlier ones are 1 to %u", change->active,
                        change->active - 1);
    else
        read_version(c, change->to, &change->next, send_next);
}

static void on_totals(struct admin_call *c, const struct ledger_answer *a)
{
    struct change *change = c->own;
    union admin_row row;
    if (!admin_answer_row(a, PROTO_QUERY_totals, &row)) {
        fail_unreadable(c);
        return;
    }
    change->active = row.totals.price_version;
    if (change->based_on != 0 && change->based_on != change->active)
        fail_conflict(c);
    else if (change->is_rollback)
        read_version(c, change->active, &change->old, restore);
    else
        read_version(c, change->active, &change->old, apply_edit);
}

static void begin(struct admin_call *c, bool is_rollback)
{
    struct change *change = calloc(1, sizeof *change);
    if (change == NULL) {
        fail_memory(c);
        return;
    }
    change->is_rollback = is_rollback;
    c->own = change;
    c->release = free_change;
    c->query = (struct proto_query){.head.kind = PROTO_QUERY_totals};
    if (read_request(c, change))
        admin_call_ask(c, on_totals);
}

static void begin_set(struct admin_call *c)
{
    begin(c, false);
}

static void begin_rollback(struct admin_call *c)
{
    begin(c, true);
}

void admin_price_set(struct admin_call *c)
{
    admin_edit_token_check(c, begin_set);
}

void admin_price_rollback(struct admin_call *c)
{
    admin_edit_token_check(c, begin_rollback);
}
