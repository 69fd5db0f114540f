/* SPDX-License-Identifier: Apache-2.0
 * What is asked before the first row of a list. A step is left out if nothing needs it:
 *
 *   blanks in names -> the org's row -> the period that is added up -> names of team and key -> the list
 *
 * A report needs its org's zone. A download needs names for its file.
 */
#include "edge/admin/call.h"

static void ask(struct admin_call *c, uint8_t kind, uint32_t after, admin_step *then)
{
    c->query = (struct proto_query){.head = {.kind = kind, .after = after}};
    admin_call_ask(c, then);
}

static bool first_row(struct admin_call *c, const struct ledger_answer *a, union admin_row *row)
{
    struct proto_str bytes;
    return a->answer->n > 0 && proto_answer_row(a->answer, &bytes) &&
           admin_row_get(c->query.head.kind, bytes, row);
}

struct proto_str admin_report_keep(struct admin_call *c, struct proto_str name)
{
    const char *copy = yyjson_mut_get_str(yyjson_mut_strncpy(c->doc, name.p, name.n));
    return copy ? (struct proto_str){copy, name.n} : proto_str_of("");
}

static void ask_list(struct admin_call *c)
{
    c->query = c->report.query;
    admin_call_ask(c, c->report.then);
}

/* The dashboard's pages read NDJSON, and should not wait for what only a file's name shows. */
static bool is_file(const struct admin_call *c)
{
    return c->format != 0 && c->format != ADMIN_NDJSON;
}

static void on_key(struct admin_call *c, const struct ledger_answer *a)
{
    union admin_row row;
    if (first_row(c, a, &row) && row.keys.key == c->report.query.usage.key)
        c->report.names.key = admin_report_keep(c, row.keys.label);
    ask_list(c);
}

static void ask_key(struct admin_call *c)
{
    if (is_file(c) && c->report.query.usage.key != 0)
        ask(c, PROTO_QUERY_keys, c->report.query.usage.key - 1, on_key);
    else
        ask_list(c);
}

static void on_team(struct admin_call *c, const struct ledger_answer *a)
{
    union admin_row row;
    if (first_row(c, a, &row) && row.teams.team == c->report.query.usage.team)
        c->report.names.team = admin_report_keep(c, row.teams.name);
    ask_key(c);
}

static void ask_team(struct admin_call *c)
{
    if (is_file(c) && c->report.query.usage.team != 0)
        ask(c, PROTO_QUERY_teams, c->report.query.usage.team - 1, on_team);
    else
        ask_key(c);
}

static void on_period(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_str row;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!proto_answer_row(a->answer, &row) || !admin_period_row(&c->report.period, row)) {
            admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
            return;
        }
    }
    ask_team(c);
}

static void on_org(struct admin_call *c, const struct ledger_answer *a)
{
    struct admin_report *r = &c->report;
    union admin_row row;
    if (!first_row(c, a, &row) || !admin_period_begin(&r->period, &row.orgs, c->body, &r->query)) {
        admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
        return;
    }
    r->names.org = admin_report_keep(c, row.orgs.name);
    if (c->format != ADMIN_NDJSON && admin_period_query(&r->query, &c->query))
        admin_call_ask(c, on_period);
    else
        ask_team(c);
}

/* found: as for admin_query_trim. */
static void ask_org(struct admin_call *c, const struct proto_usage_row *found)
{
    const bool lacks_name =
        c->format != 0 && c->report.names.org.n == 0 && !proto_uuid_none(&c->command.head.org);
    admin_query_trim(&c->report.query, ledger_client_level(c->port->ledger), found);
    if (admin_is_report(c->op) || lacks_name)
        ask(c, c->report.own_key ? PROTO_QUERY_calendar : PROTO_QUERY_orgs, 0, on_org);
    else
        ask_list(c);
}

static void on_probe(struct admin_call *c, const struct ledger_answer *a)
{
    union admin_row row;
    ask_org(c, first_row(c, a, &row) ? &row.usage : NULL);
}

void admin_report_begin(struct admin_call *c, admin_step *then)
{
    if (c->query.usage.key == 0)
        c->query.usage.key = c->report.own_key;
    c->report.query = c->query;
    c->report.then = then;
    if (admin_query_probe(&c->report.query, ledger_client_level(c->port->ledger), &c->query))
        admin_call_ask(c, on_probe);
    else
        ask_org(c, NULL);
}
