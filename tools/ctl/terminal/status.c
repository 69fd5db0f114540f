/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/status.h"

#include "proto/admin/time/period.h"
#include "proto/text/str.h"
#include "tools/ctl/terminal/value.h"

#include <sys/param.h>

enum { ASK_MS = 2000 };
enum { SPEND_ORGS = 32 }; /* Each org costs a query, so the sum leaves further orgs out. */

static const char first_fields[] =
    "attention unwell notices spend paused_orgs refusing_budgets providers backup last_backup "
    "audited bill edges added_edges";
static const char detail_fields[] =
    "cluster quorum leader term open_holds all_well refusing drift chains_agree courier "
    "channels_unserved history_first history_since history_copies history_complete nodes";

/* ---- the month's spend ---- */

struct spend {
    int64_t nanos;
    unsigned orgs;
    bool has_more_orgs, failed;
};

/* Adds the sum of `usage --month this`. Returns false if that sum is not known. */
static bool add_month(struct ctl *c, const struct proto_org_row *org, int64_t *nanos)
{
    struct admin_period period;
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_usage, &org->org);
    yyjson_mut_val *request = yyjson_mut_obj(c->doc);
    out_text(c, request, "month", "this");
    bool known = admin_period_begin(&period, org, request, &at.query);
    if (known && ctl_next(&at))
        known = !__builtin_add_overflow(*nanos, at.row.usage.spent, nanos);
    return ctl_done(&at) == CTL_OK && known;
}

static struct spend read_spend(struct ctl *c)
{
    struct spend spend = {0};
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_orgs, NULL);
    while (!spend.failed && ctl_next(&at)) {
        if (spend.orgs == SPEND_ORGS) {
            spend.has_more_orgs = true;
            break;
        }
        spend.orgs++;
        spend.failed = !add_month(c, &at.row.orgs, &spend.nanos);
    }
    if (ctl_done(&at) != CTL_OK)
        spend.failed = true;
    return spend;
}

static const char *spend_text(const struct screen *s, struct spend spend)
{
    if (spend.failed)
        return "unknown; see 'holdfastctl usage --month this'";
    const char *amount = value_dollars(s, spend.nanos);
    if (spend.has_more_orgs)
        return screen_format(s, "%s this month, in the first %u organisations", amount, spend.orgs);
    if (spend.orgs > 1)
        return screen_format(s, "%s this month, in %u organisations", amount, spend.orgs);
    return screen_format(s, "%s this month", amount);
}

void terminal_status_add_spend(struct ctl *c)
{
    const struct screen s = screen_open(c->doc);
    const unsigned timeout_ms = c->timeout_ms;
    if (c->client == NULL) /* An earlier query has got no answer. */
        return;
    ctl_try_token(c);
    if (proto_hash_none(&c->cred))
        return;
    c->timeout_ms = MIN(timeout_ms, ASK_MS);
    out_text(c, c->out, "spend", spend_text(&s, read_spend(c)));
    c->timeout_ms = timeout_ms;
    c->cred = (struct proto_hash){0};
    c->error[0] = c->code[0] = '\0';
}

/* ---- the choice of fields ---- */

static bool has_ledger_trouble(yyjson_mut_val *status)
{
    yyjson_mut_val *nodes = yyjson_mut_obj_get(status, "nodes");
    JSON_EACH (node, nodes)
        if (!proto_str_is(admin_text_of(node, "state"), "ok") || value_is_set(node, "note"))
            return true;
    return !admin_is_true(status, "quorum") || !admin_is_true(status, "all_well") ||
           yyjson_mut_is_false(yyjson_mut_obj_get(status, "chains_agree")) ||
           yyjson_mut_is_false(yyjson_mut_obj_get(status, "history_complete"));
}

/* Returns the versions that the nodes run, each once. */
static const char *versions_text(const struct screen *s, yyjson_mut_val *nodes)
{
    const char *versions = "";
    JSON_EACH (node, nodes) {
        const char *version = admin_text_of(node, "build").p;
        if (!fields_have(versions, version))
            versions = screen_join(s, versions, " and ", version);
    }
    return versions;
}

static void remove_details(struct ctl *c, const struct screen *s)
{
    const size_t nodes = yyjson_mut_arr_size(yyjson_mut_obj_get(c->out, "nodes"));
    const char *verdict = "1 healthy node";
    if (nodes > 1)
        verdict = screen_format(s, "%zu healthy nodes", nodes);
    const char *versions = versions_text(s, yyjson_mut_obj_get(c->out, "nodes"));
    const char *rest = detail_fields;
    for (const char *field; (field = fields_next(s, &rest)) != NULL;)
        yyjson_mut_obj_remove_key(c->out, field);
    out_text(c, c->out, "ledger",
             screen_format(s, "%s, version %s; --details shows more", verdict, versions));
}

void terminal_status_arrange(struct ctl *c, bool wants_details)
{
    const struct screen s = screen_open(c->doc);
    const char *rest = first_fields;
    size_t place = 0;
    for (const char *field; (field = fields_next(&s, &rest)) != NULL;) {
        yyjson_mut_val *value = yyjson_mut_obj_remove_key(c->out, field);
        if (value != NULL)
            yyjson_mut_obj_insert(c->out, yyjson_mut_str(c->doc, field), value, place++);
    }
    if (!wants_details && !has_ledger_trouble(c->out))
        remove_details(c, &s);
}
