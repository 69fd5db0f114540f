/* SPDX-License-Identifier: Apache-2.0
 * What `price list` and the commands that change prices say about provisional prices: which models
 * still need a price, and how the true price of the others differs from what was charged.
 */
#include "tools/ctl/price/surplus.h"

#include "proto/base/clock.h"
#include "proto/base/shell.h"
#include "proto/models/family.h"
#include "proto/text/printed.h"
#include "tools/ctl/price/wrong_figures.h"

#include <stdio.h>
#include <stdlib.h>

/* One model over all orgs. */
struct model {
    char name[PROTO_NAME_MAX + 1], like[PROTO_NAME_MAX + 1];
    int64_t calls, paid, since_us;
    bool lacks_row;
    bool is_rolled_back; /* An update holds its row back. */
    /* The orgs with a surplus, and those with a shortfall: one does not pay for the other. */
    struct surplus_sum over, under;
};

struct telling {
    const struct prices *catalogue;
    struct model models[PROTO_PROVISIONAL_LISTED];
    unsigned n;
};

static struct model *find_model(struct telling *t, struct proto_str name)
{
    for (struct model *m = t->models; m < t->models + t->n; m++)
        if (proto_str_eq(proto_str_of(m->name), name))
            return m;
    return NULL;
}

/* Returns whether the row's calls have a true price. */
static bool take_model(struct telling *t, struct proto_provisional_row row)
{
    const struct proto_str name = prices_without_option(row.price);
    const struct proto_str like = prices_without_option(row.like);
    struct model *m = find_model(t, name);
    if (m == NULL && t->n == PROTO_PROVISIONAL_LISTED)
        return false;
    if (m == NULL) {
        m = &t->models[t->n++];
        (void)snprintf(m->name, sizeof m->name, "%.*s", (int)name.n, name.p);
        (void)snprintf(m->like, sizeof m->like, "%.*s", (int)like.n, like.p);
    }
    m->calls += row.calls;
    m->paid = proto_add(m->paid, row.paid, &row.paid) ? row.paid : INT64_MAX;
    m->since_us = m->since_us == 0 || row.time_us < m->since_us ? row.time_us : m->since_us;
    row.price = name;
    row.model = prices_without_option(row.model);
    const bool priced = surplus_true_row(t->catalogue, &row) != NULL;
    m->lacks_row |= !priced;
    return priced;
}

static int read_differences(struct ctl *c, struct telling *t, const struct proto_uuid *org,
                            uint64_t until_ms)
{
    struct base_buf calls = {0};
    const int rv = surplus_read(c, org, t->catalogue, until_ms, &calls);
    const struct surplus_call *first = (const void *)calls.base, *next;
    for (size_t left = calls.end / sizeof *first; left > 0 && rv == CTL_OK; first = next) {
        struct surplus_sum sum = {0};
        struct model *m = find_model(t, proto_str_of(first->name));
        next = surplus_add(first, first + left, &sum);
        if (m != NULL)
            (void)surplus_add(first, next, sum.paid >= sum.cost ? &m->over : &m->under);
        left -= (size_t)(next - first);
    }
    base_buf_close(&calls);
    return rv;
}

/* False: some calls were not read. */
static bool read_all(struct ctl *c, struct telling *t, struct prices *active)
{
    const uint64_t until_ms = base_mono_ms() + PRICE_PATIENCE_MS;
    struct base_buf orgs = {0};
    uint32_t version;
    int rv = ctl_open(c, true);
    rv = rv ? rv : surplus_orgs(c, &orgs);
    if (rv == CTL_OK && t->catalogue == active && orgs.end > 0)
        rv = price_read_active(c, &version, active);
    for (size_t at = 0; at < orgs.end && rv == CTL_OK; at += sizeof(struct proto_org_row)) {
        const struct proto_org_row *org = (const void *)(orgs.base + at);
        struct ctl_cursor models = ctl_cursor(c, PROTO_QUERY_provisional, &org->org);
        bool has_priced = false;
        models.query.head.of = PROTO_PROVISIONAL_MODELS;
        models.status = base_mono_ms() < until_ms ? CTL_OK : CTL_UNAVAILABLE;
        while (ctl_next(&models))
            has_priced |= take_model(t, models.row.provisional);
        rv = ctl_done(&models);
        if (rv == CTL_OK && has_priced)
            rv = read_differences(c, t, &org->org, until_ms);
    }
    base_buf_close(&orgs);
    return rv == CTL_OK;
}

static void mark_rolled_back(struct ctl *c, struct telling *t)
{
    struct price_history history = {0};
    struct rollbacks rollbacks = {0};
    bool lacks_any = false;
    for (const struct model *m = t->models; m < t->models + t->n; m++)
        lacks_any |= m->lacks_row;
    if (lacks_any && price_history_read(c, &history) == CTL_OK &&
        rollbacks_read(c, &history, &rollbacks) == CTL_OK)
        for (struct model *m = t->models; m < t->models + t->n; m++)
            m->is_rolled_back = rollbacks_removed(&rollbacks, proto_str_of(m->name));
    rollbacks_close(&rollbacks);
    price_history_close(&history);
}

static void tell_difference(struct ctl *c, const struct model *m, const struct surplus_sum *sum)
{
    const struct proto_printed paid = proto_dollars(sum->paid), cost = proto_dollars(sum->cost);
    const struct proto_printed rest = proto_dollars(llabs(sum->paid - sum->cost));
    if (sum->calls > 0 && sum->paid >= sum->cost)
        price_notice(c,
                     "%s: its provisional price has charged $%s for %lld calls that cost $%s. "
                     "'holdfastctl price rebate' gives $%s back",
                     m->name, paid.text, (long long)sum->calls, cost.text, rest.text);
    else if (sum->calls > 0)
        price_warn(c,
                   "%s: its provisional price has charged $%s for %lld calls that cost $%s. The "
                   "shortfall of $%s is not charged. 'holdfastctl price rebate' shows it for each "
                   "organisation, and closes these calls",
                   m->name, paid.text, (long long)sum->calls, cost.text, rest.text);
}

/* The priced model that ends the provisional price of this one; NULL: there is none. */
static const char *newer_model(const struct prices *catalogue, const char *name)
{
    const struct proto_price *newest = prices_newest_like(catalogue, name);
    struct proto_family own, other;
    proto_family_of(name, &own);
    proto_family_of(newest != NULL ? newest->model.p : "", &other);
    return newest != NULL && proto_family_compare(&other, &own) >= 0 ? newest->model.p : NULL;
}

static void tell_model(struct ctl *c, const struct prices *catalogue, const struct model *m,
                       yyjson_mut_val *to)
{
    char command[2 * sizeof(struct base_shell_word) + 64] = "holdfastctl price rebate";
    if (m->lacks_row) {
        (void)snprintf(command, sizeof command, "holdfastctl price set %s --like %s",
                       base_shell_word(m->name).text, base_shell_word(m->like).text);
        char accept[sizeof(struct base_shell_word) + 16] = "";
        if (m->is_rolled_back)
            (void)snprintf(accept, sizeof accept, " --accept %s", base_shell_word(m->name).text);
        const char *newer = newer_model(catalogue, m->name);
        (newer != NULL ? price_warn : price_notice)(
            c,
            "%s has no price, and is %s %s (%lld calls so far). Run 'holdfastctl price update%s', "
            "or '%s' with the prices that differ",
            m->name,
            newer != NULL ? "refused because it is not newer than" : "charged twice that of",
            newer != NULL ? newer : m->like, (long long)m->calls, accept, command);
    } else if (m->over.unpriced + m->under.unpriced > 0) {
        price_notice(c,
                     "%s lacks a price that %lld of its provisional calls need: that of a search, "
                     "or a row such as %s@fast",
                     m->name, (long long)m->over.unpriced + m->under.unpriced, m->name);
    }
    tell_difference(c, m, &m->over);
    tell_difference(c, m, &m->under);
    out_text(c, to, "model", m->name);
    out_text(c, to, "like", m->like);
    out_bool(c, to, "priced", !m->lacks_row);
    out_int(c, to, "calls", m->calls);
    out_money(c, to, "charged", m->paid);
    out_time(c, to, "since", m->since_us);
    out_money(c, to, "surplus", m->over.paid - m->over.cost);
    out_money(c, to, "shortfall", m->under.cost - m->under.paid);
    out_text(c, to, "command", command);
}

/* `price list` works without a token, so this has a connection of its own. */
void price_provisional_tell(struct ctl *c, const struct prices *catalogue)
{
    struct ctl own = {.config = c->config,
                      .token_file = c->token_file,
                      .timeout_ms = PRICE_PATIENCE_MS,
                      .doc = c->doc,
                      .out = yyjson_mut_obj(c->doc)};
    struct prices active = {0};
    struct telling *t = c->url ? NULL : calloc(1, sizeof *t);
    if (t == NULL)
        return;
    t->catalogue = catalogue != NULL ? catalogue : &active;
    const bool whole = read_all(&own, t, &active);
    mark_rolled_back(&own, t);
    yyjson_mut_val *list = c->json && t->n > 0 ? out_list(c, "provisional") : NULL;
    for (const struct model *m = t->models; m < t->models + t->n; m++)
        tell_model(c, t->catalogue, m, list != NULL ? out_row(c, list) : own.out);
    if (!whole && t->n > 0)
        price_notice(c, "not all calls at provisional prices were read: 'holdfastctl price rebate "
                        "--dry-run' reads them");
    ctl_close(&own);
    prices_close(&active);
    free(t);
}
