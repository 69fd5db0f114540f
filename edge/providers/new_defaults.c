/* SPDX-License-Identifier: Apache-2.0
 * Gives a new provider a value that an older edge cannot load, once no such edge reads the shared
 * document. A provider needs one such value at most.
 */
#include "edge/providers/job.h"

#include "proto/provider/preset.h"

struct new_default {
    const char *key, *value;
    const char *first_build; /* the first version that loads the value */
    /* For the warning: what calls do without the value, and what the value is for. */
    const char *without, *purpose;
};

static const struct new_default trust_cost = {"trust_cost", "auto", "0.19.0",
                                              .without = "pay at least the catalogue's price",
                                              .purpose = "charge the reported cost"};
static const struct new_default cache_marks = {"cache_marks", "add", "0.20.0",
                                               .without = "get no cache marks if they are chats",
                                               .purpose = "add them"};

static struct section *added_section(struct provider_job *j)
{
    return sections_find(&j->edited, &schema_provider, j->added);
}

static void on_edges(struct admin_call *c, const struct ledger_answer *a)
{
    struct provider_job *j = c->own;
    const struct new_default *d = j->new_default;
    union admin_row row;
    while (admin_answer_row(a, PROTO_QUERY_edges, &row)) {
        if (!row.edges.shares || !proto_edge_is_before(&row.edges, d->first_build))
            continue;
        provider_job_warn(j,
                          "calls to %s %s. To %s when all edges run %s or later, run 'holdfastctl "
                          "provider set %s --set %s=%s'",
                          j->added, d->without, d->purpose, d->first_build, j->added, d->key,
                          d->value);
        j->then(j);
        return;
    }
    c->query.head.after = a->answer->next;
    if (a->answer->next != 0) {
        admin_call_ask(c, on_edges);
        return;
    }
    section_set(added_section(j), d->key, d->value);
    j->then(j);
}

static const struct new_default *default_for(const struct section *s,
                                             const struct edge_provider_kind *kind)
{
    if (kind == NULL)
        return NULL;
    if (kind->reports_cost)
        return &trust_cost;
    if (provider_preset_serves_claude(kind->name, section_get(s, "base_url"),
                                      section_get(s, "dialects")))
        return &cache_marks;
    return NULL;
}

void provider_new_default_add(struct provider_job *j, const struct edge_provider_kind *kind,
                              provider_step *then)
{
    const struct section *s = added_section(j);
    const struct new_default *d = default_for(s, kind);
    const bool wants_it = d != NULL && section_get(s, d->key) == NULL;
    /* Below that level, no edge reports, and the ledger refuses the change. */
    if (!wants_it || ledger_client_level(j->ctx->ledger) < PROTO_LEVEL_PROVIDERS) {
        then(j);
        return;
    }
    j->new_default = d;
    j->then = then;
    j->call->query = (struct proto_query){.head.kind = PROTO_QUERY_edges};
    admin_call_ask(j->call, on_edges);
}
