/* SPDX-License-Identifier: Apache-2.0
 * Carries out an operation of the table in proto/admin:
 *
 *   whoami -> [the org's name] -> read the request -> send it -> answer
 *                                   ^          |
 *                                   +- a name -+
 *
 * The table's reader cannot wait. When it meets a name that is not looked up yet, it stops. The
 * ledger is asked, and the request is read again from its start.
 */
#include "edge/admin/call.h"

#include <errno.h>
#include <stdlib.h>

static void read_request(struct admin_call *c);

static bool unreadable(struct admin_call *c)
{
    return admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
}

static bool next_row(struct admin_call *c, const struct ledger_answer *a, union admin_row *row)
{
    struct proto_str bytes;
    return (proto_answer_row(a->answer, &bytes) && admin_row_get(c->query.head.kind, bytes, row)) ||
           unreadable(c);
}

static void ask(struct admin_call *c, uint8_t kind, uint32_t of, admin_step *then)
{
    c->query = (struct proto_query){.head = {.kind = kind, .of = of}};
    admin_call_ask(c, then);
}

/* ---- answers ---- */

static void on_page(struct admin_call *c, const struct ledger_answer *a)
{
    const struct admin_operation *op = c->op;
    yyjson_mut_val *list = op->rows ? yyjson_mut_obj_add_arr(c->doc, c->out, op->rows) : NULL;
    const char *notice = NULL;
    union admin_row row;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!next_row(c, a, &row))
            return;
        yyjson_mut_val *to = op->rows ? yyjson_mut_obj(c->doc) : c->out;
        const char *lacks = admin_write_row(c->doc, to, op, &c->query, &row, admin_call_vault(c));
        notice = lacks ? lacks : notice;
        if (op->rows && admin_keeps(op, c->body, to))
            yyjson_mut_arr_append(list, to);
    }
    if (op->query == PROTO_QUERY_whoami)
        yyjson_mut_obj_add_strcpy(c->doc, c->out, "api_url", c->port->config->web.api_url);
    if (notice)
        yyjson_mut_obj_add_str(c->doc, c->out, "notice", notice);
    if (admin_is_report(op))
        admin_period_write(&c->report.period, c->doc, c->out, op);
    if (op->rows && a->answer->next != 0)
        yyjson_mut_obj_add_uint(c->doc, c->out, "next", a->answer->next);
    else if (op->rows)
        yyjson_mut_obj_add_null(c->doc, c->out, "next");
    admin_call_advise(c, NULL);
}

static void on_cause(struct admin_call *c, const struct ledger_answer *a)
{
    union admin_row row;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!next_row(c, a, &row))
            return;
        admin_cause_row(&c->cause, &c->command, c->query.head.kind, &row);
    }
    if (a->answer->next > c->query.head.after) {
        c->query.head.after = a->answer->next;
        admin_call_ask(c, on_cause);
    } else {
        admin_call_refused(c, &(struct proto_result){.code = c->refused});
    }
}

static void refuse(struct admin_call *c, const struct proto_result *result)
{
    const uint8_t query = admin_cause_query(&c->command, result->code);
    c->refused = result->code;
    if (query == 0 || query == PROTO_QUERY_whoami) /* that one was asked first */
        admin_call_refused(c, result);
    else
        ask(c, query, 0, on_cause);
}

static void on_changed(struct admin_call *c, const struct ledger_answer *a)
{
    static const struct admin_field org = ADMIN_COLUMN(command_head, org, UUID);
    char chain[PROTO_HASH_TEXT];
    struct proto_text t = proto_text_over(chain, sizeof chain);
    if (a->result->code != PROTO_OK) {
        refuse(c, a->result);
        return;
    }
    if (c->op->org != ADMIN_ORG_NONE)
        admin_write(c->doc, c->out, &org, &c->command.head);
    admin_write_change(c->out, &c->reader, c->noun, c->op, &c->command, a->result);
    proto_text_hex(&t, a->chain.b, sizeof a->chain.b);
    yyjson_mut_obj_add_uint(c->doc, c->out, "index", a->index);
    yyjson_mut_obj_add_uint(c->doc, c->out, "ordinal", a->ordinal);
    yyjson_mut_obj_add_strcpy(c->doc, c->out, "chain", chain);
    yyjson_mut_obj_add_bool(c->doc, c->out, "duplicate", a->result->flags & PROTO_FLAG_DUPLICATE);
    admin_call_advise(c, a->result);
}

/* ---- names ---- */

static void on_names(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_str row;
    char why[ADMIN_WHY_MAX];
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!proto_answer_row(a->answer, &row) || !admin_lookup_row(&c->lookup, row)) {
            unreadable(c);
            return;
        }
    }
    if (a->answer->next > c->query.head.after) {
        c->query.head.after = a->answer->next;
        admin_call_ask(c, on_names);
        return;
    }
    const char *code = admin_lookup_end(&c->lookup, why);
    if (code != NULL) {
        admin_call_fail(c, c->lookup.hits > 0 ? 409 : 404, code, "%s", why);
        return;
    }
    if (c->lookup.kind == ADMIN_UUID)
        c->command.head.org = c->lookup.org;
    else
        c->found[c->n_found++] = c->lookup.number;
    read_request(c);
}

/* true: the call has failed. */
static bool is_too_early(struct admin_call *c)
{
    const uint32_t level = ledger_client_level(c->port->ledger);
    const char *why = admin_query_too_early(&c->query, level);
    why = why ? why : admin_too_early(&c->command, level);
    return why && !admin_call_fail(c, 409, proto_code_name(PROTO_LEVEL_TOO_LOW), "%s", why);
}

static void look_up(struct admin_call *c)
{
    c->query = (struct proto_query){.head = {.kind = c->lookup.query, .name = c->lookup.name}};
    /* Many members call a key "laptop". Who changes only own keys means the own one. */
    if (c->lookup.kind == ADMIN_KEY && c->op->command && !(c->cause.rights & PROTO_RIGHT_manage))
        c->query.head.of = c->cause.member;
    if (!is_too_early(c))
        admin_call_ask(c, on_names);
}

static bool find(void *ctx, enum admin_kind kind, struct proto_str text, uint32_t *number)
{
    struct admin_call *c = ctx;
    if (admin_lookup_begin(&c->lookup, kind, text))
        *number = c->lookup.number;
    else if (c->n_used < c->n_found)
        *number = c->found[c->n_used++];
    else
        return false;
    return true;
}

static void on_budget(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_str row = {"", 0};
    (void)proto_answer_row(a->answer, &row);
    const char *copy = yyjson_mut_get_str(yyjson_mut_strncpy(c->doc, row.p, row.n));
    struct proto_reader r = proto_reader_over(copy, row.n);
    if (copy != NULL && proto_budget_row_get(&r, &c->budget) &&
        c->budget.budget == c->wanted_budget)
        read_request(c);
    else
        unreadable(c);
}

static bool find_budget(void *ctx, uint32_t number, struct proto_budget_row *row)
{
    struct admin_call *c = ctx;
    *row = c->budget;
    c->wanted_budget = row->budget == number ? 0 : number;
    return c->wanted_budget == 0;
}

/* ---- the request ---- */

static void read_request(struct admin_call *c)
{
    const struct edge_web_config *web = &c->port->config->web;
    const struct admin_operation *op = c->op;
    c->reader = (struct admin_reader){.find = find,
                                      .budget = find_budget,
                                      .ctx = c,
                                      .head = &c->command.head,
                                      .vault = admin_call_vault(c),
                                      .web_url = web->url,
                                      .shows_links = web->show_links};
    c->n_used = c->wanted_budget = 0;
    c->query = (struct proto_query){.head = {.kind = op->query, .after = c->after}};
    c->command.head.kind = op->command;
    memset(&c->command.body, 0, sizeof c->command.body);
    const bool whole = admin_read(&c->reader, op, c->doc, c->body,
                                  op->command ? (void *)&c->command.body : &c->query);
    if (whole && is_too_early(c))
        return;
    if (whole && c->instead != NULL)
        c->instead(c);
    else if (whole && op->command)
        admin_call_submit(c, on_changed);
    else if (whole && op->author)
        admin_document_run(c);
    else if (whole)
        admin_report_begin(c, c->format ? admin_download_page : on_page);
    else if (c->reader.why[0] != '\0')
        admin_call_fail_field(c, c->reader.member, c->reader.why);
    else if (c->wanted_budget != 0)
        ask(c, PROTO_QUERY_budget, c->wanted_budget, on_budget);
    else if (c->n_found < ADMIN_CALL_NAMES)
        look_up(c);
    else
        admin_call_fail_field(c, c->reader.member, ": too many names; give its number");
}

/* The org is the credential's. If the request names another one, the ledger refuses it. */
static void on_identity(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_uuid *org = &c->command.head.org;
    union admin_row row;
    if (!next_row(c, a, &row))
        return;
    admin_cause_row(&c->cause, NULL, PROTO_QUERY_whoami, &row);
    c->fresh_us = row.whoami.fresh_us;
    c->report.own_key = row.whoami.key;
    c->report.names.org = admin_report_keep(c, row.whoami.org_name);
    if (!admin_share_of_org(c, &row.whoami)) {
        admin_call_busy(c);
        return;
    }
    /* A key gets only its own rows. */
    if (c->format != 0 && !(c->cause.rights & (PROTO_RIGHT_export | PROTO_RIGHT_call))) {
        admin_call_fail(c, 403, proto_code_name(PROTO_FORBIDDEN),
                        "this credential may not do that: exports need an admin, or a viewer's "
                        "token. Pages of JSON work");
        return;
    }
    if (c->op->org == ADMIN_ORG_NEW) {
        *org = c->command.head.id; /* a retry makes the same one */
    } else if (c->op->org == ADMIN_ORG_NONE) {
        *org = (struct proto_uuid){0};
    } else if (c->org_text == NULL ||
               proto_str_eq(proto_str_of(c->org_text), row.whoami.org_name)) {
        *org = row.whoami.org;
    } else if (admin_lookup_begin(&c->lookup, ADMIN_UUID, proto_str_of(c->org_text))) {
        *org = c->lookup.org;
    } else {
        look_up(c);
        return;
    }
    if (c->op->org == ADMIN_ORG_NAMED && proto_uuid_none(org))
        admin_call_fail_field(c, "org", " is missing: the operator adds ?org=NAME to the URL");
    else
        read_request(c);
}

/* The parameters of a query become the members of its request. */
static bool take_fields(struct admin_call *c)
{
    const char *text = c->op->rows ? admin_input_take(c, "after") : NULL;
    if (text != NULL) {
        errno = 0;
        c->after = strtoull(text, NULL, 10);
        if (errno != 0 || text[strspn(text, "0123456789")] != '\0')
            return admin_call_fail_field(c, "after", ": expected `next` of the page before");
    }
    c->body = yyjson_mut_obj(c->doc);
    for (const struct admin_field *f = c->op->fields; f && f->name; f++)
        if ((text = admin_input_take(c, f->name)) != NULL)
            yyjson_mut_obj_add_val(c->doc, c->body, f->name, admin_value(c->doc, f, text));
    if (c->op->author)
        return admin_document_read_form(c);
    return !c->op->rows || admin_download_read(c);
}

void admin_operation_run(struct admin_call *c)
{
    if (!admin_credential_read(c) || (c->op->query && !take_fields(c)))
        return;
    c->org_text = admin_input_take(c, "org");
    yyjson_mut_obj_iter rest = yyjson_mut_obj_iter_with(c->parameters);
    const char *unknown = yyjson_mut_get_str(yyjson_mut_obj_iter_next(&rest));
    if (unknown != NULL)
        admin_call_fail_field(c, unknown, ": no such parameter");
    else
        ask(c, PROTO_QUERY_whoami, 0, on_identity);
}
