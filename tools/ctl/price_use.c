/* SPDX-License-Identifier: Apache-2.0
 * Finds the models that are in use. That only orders lists and sharpens warnings, so it never
 * fails a command, and it gives up after PRICE_PATIENCE_MS.
 */
#include "tools/ctl/price.h"

#include "proto/base/buf.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <search.h>
#include <time.h>

static int name_order(const void *a, const void *b)
{
    return strcmp(a, b);
}

static int add(struct ctl *c, struct price_use *use, struct proto_str name)
{
    if (name.n == 0)
        return 0;
    const char *copy = yyjson_mut_get_str(yyjson_mut_strncpy(c->doc, name.p, name.n));
    return copy && tsearch(copy, &use->names, name_order) ? 0 : -ENOMEM;
}

static int usage_row(struct ctl *c, const union admin_row *row, void *use)
{
    const struct proto_str model = prices_without_option(row->usage.model);
    const int rv = add(c, use, row->usage.model);
    return rv == 0 && model.n < row->usage.model.n ? add(c, use, model) : rv;
}

static int budget_row(struct ctl *c, const union admin_row *row, void *use)
{
    return row->budgets.deleted ? 0 : add(c, use, row->budgets.downgrade_to);
}

static bool read_org(struct ctl *c, const struct proto_uuid *org, struct price_use *use)
{
    const int64_t since_s = time(NULL) - (int64_t)PRICE_USE_DAYS * 24 * 3600;
    const struct proto_query q = {
        .head = {.kind = PROTO_QUERY_usage, .org = *org},
        .usage = {.since_us = since_s * 1000000, .by = PROTO_BY_model, .partial = true}};
    return ctl_query(c, PROTO_QUERY_budgets, org, 0, false, budget_row, use) == CTL_OK &&
           ctl_ask(c, &q, false, usage_row, use) == CTL_OK;
}

void price_use_read(struct ctl *c, struct price_use *use)
{
    struct base_buf orgs = {0};
    const unsigned timeout_ms = c->timeout_ms;
    const uint64_t until_ms = base_mono_ms() + PRICE_PATIENCE_MS;
    c->timeout_ms = timeout_ms < PRICE_PATIENCE_MS ? timeout_ms : PRICE_PATIENCE_MS;
    use->whole = ctl_all_orgs(c, &orgs) == CTL_OK;
    for (size_t at = 0; at < orgs.end && use->whole; at += sizeof(struct proto_org_row)) {
        const struct proto_org_row *org = (const void *)(orgs.base + at);
        use->whole = base_mono_ms() < until_ms && read_org(c, &org->org, use);
    }
    base_buf_close(&orgs);
    c->timeout_ms = timeout_ms;
    price_forgive(c);
}

bool price_in_use(const struct price_use *use, const char *model)
{
    return tfind(model, &use->names, name_order) != NULL;
}

void price_use_close(struct price_use *use)
{
    while (use->names) /* a node begins with its key */
        (void)tdelete(*(const char **)use->names, &use->names, name_order);
}
