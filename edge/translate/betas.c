/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/betas.h"

#include "edge/dialect/find.h"
#include "edge/fetch/encode.h"
#include "proto/base/hash.h"
#include "proto/base/str.h"
#include "proto/text/each.h"

#include <stdlib.h>
#include <sys/param.h>

/* Bedrock's error "invalid beta flag" names no beta. AWS documents these, so they are kept longest. */
static const char documented[] =
    "compact-2026-01-12 computer-use-2025-01-24 computer-use-2025-11-24 context-1m-2025-08-07 "
    "context-management-2025-06-27 dev-full-thinking-2025-05-14 effort-2025-11-24 "
    "fine-grained-tool-streaming-2025-05-14 interleaved-thinking-2025-05-14 output-128k-2025-02-19 "
    "token-efficient-tools-2025-02-19 tool-examples-2025-10-29 tool-search-tool-2025-10-19";
/* Other gateways report that Bedrock serves these too, at least with newer models. */
static const char reported[] =
    "computer-use-2024-10-22 dangerous-tool-use-2026-09-03 "
    "mid-conversation-output-config-2026-07-01 mid-conversation-tool-changes-2026-07-01 "
    "structured-outputs-2025-12-15 thinking-binding-controls-2026-08-01 "
    "thinking-display-updates-2026-08-18";

/* Each row has the start of a beta's name, and a field that needs the beta. No call costs more
 * without one of these fields. The provider's errors tell the fields of newer betas. */
static const struct {
    const char *beta, *field;
} owners[] = {
    {"dangerous-tool-use-", "safeguards"},  {"context-management-", "context_management"},
    {"compact-", "context_management"},     {"compact-", "compaction"},
    {"server-side-fallback-", "fallbacks"}, {"cache-diagnosis-", "diagnostics"},
};
enum { OWNERS = sizeof owners / sizeof *owners };

/* ---- what the provider has refused ---- */

static bool is_refused(const struct edge_refused *r, struct proto_str name)
{
    const uint32_t hash = (uint32_t)base_hash(0, name.p, name.n);
    for (unsigned i = 0; i < MIN(r->added, EDGE_REFUSED_MAX); i++)
        if (r->names[i] == hash)
            return true;
    return false;
}

static void refuse(struct edge_refused *r, struct proto_str name)
{
    if (!is_refused(r, name))
        r->names[r->added++ % EDGE_REFUSED_MAX] = (uint32_t)base_hash(0, name.p, name.n);
}

/* ---- a request ---- */

/* A field may go if `owners` has it, or if the edge does not know it. */
static bool may_remove(struct proto_str field)
{
    for (size_t i = 0; i < OWNERS; i++)
        if (proto_str_eq(field, proto_str_of(owners[i].field)))
            return true;
    for (const struct edge_cost_member *m = edge_dialect_messages.cost_members; m->name != NULL;
         m++)
        if (proto_str_eq(field, proto_str_of(m->name)))
            return false;
    return !base_starts_with(field.p, "anthropic_"); /* The edge writes these itself. */
}

uint32_t edge_betas_window(const char *list)
{
    enum { MILLION = 1000000 };
    static const char start[] = "context-";
    unsigned long most = 0;
    for (size_t n; list != NULL && (n = edge_extras_next_beta(&list)) > 0; list += n) {
        char *unit = NULL;
        const unsigned long millions =
            base_starts_with(list, start) ? strtoul(list + strlen(start), &unit, 10) : 0;
        if (millions > most && *unit == 'm')
            most = MIN(millions, UINT32_MAX / MILLION);
    }
    return (uint32_t)most * MILLION;
}

struct choice {
    struct edge_betas *b;
    const struct edge_call *call;
    const struct edge_extras *extras;
    const struct edge_losses *losses;
    struct proto_text passed;
    /* These have a bit for each row of `owners` whose beta passes, or does not. */
    unsigned in, out;
};

static void choose_from(struct choice *c, const char *list)
{
    for (size_t n; list != NULL && (n = edge_extras_next_beta(&list)) > 0; list += n) {
        const struct proto_str beta = {list, (uint32_t)n};
        const bool passes = c->passed.n + n + 2 <= EDGE_BETAS_BYTES &&
                            strspn(list, FETCH_UNRESERVED) == n &&
                            (c->b->fixed || (edge_extras_lists(c->extras->betas, list, n) &&
                                             !is_refused(&c->call->amends.refused, beta)));
        for (unsigned i = 0; i < OWNERS; i++)
            *(passes ? &c->in : &c->out) |= (unsigned)base_starts_with(list, owners[i].beta) << i;
        if (passes) {
            proto_text_put(&c->passed, c->passed.n > 0 ? "," : "");
            proto_text_raw(&c->passed, list, n);
            continue;
        }
        if (!c->b->any_out)
            c->b->dropped = *c->losses;
        c->b->any_out = true;
        edge_losses_add(&c->b->dropped, "anthropic-beta:", beta);
    }
}

static bool loses_field(const struct choice *c, struct proto_str field)
{
    unsigned rows = 0;
    for (unsigned i = 0; i < OWNERS; i++)
        rows |= (unsigned)proto_str_eq(field, proto_str_of(owners[i].field)) << i;
    return ((rows & c->out) != 0 && (rows & c->in) == 0) ||
           (is_refused(&c->call->amends.refused, field) && may_remove(field));
}

void edge_betas_choose(struct edge_betas *b, const struct edge_call *call,
                       const struct edge_route *route, const char *header,
                       const struct edge_losses *losses)
{
    struct edge_cloud_terms *t = &b->terms;
    struct choice c = {b, call, &route->provider->extras, losses,
                       .passed = proto_text_over(t->betas, sizeof t->betas)};
    const char *fixed = edge_extras_value(c.extras, "anthropic-beta:");
    /* A translation has already left out the fields that it does not know. */
    yyjson_val *root = call->dialect->schema == EDGE_SCHEMA_MESSAGES ? call->root : NULL;
    yyjson_val *own = yyjson_obj_get(root, "anthropic_beta");
    b->fixed = fixed != NULL;
    choose_from(&c, b->fixed ? fixed : header);
    JSON_EACH_ITEM (value, own)
        choose_from(&c, b->fixed ? NULL : yyjson_get_str(value));
    b->window = edge_betas_window(t->betas);
    if (own != NULL)
        t->removed[t->n_removed++] = "anthropic_beta";
    if (!b->any_out)
        return;
    JSON_EACH_FIELD (key, value, root) {
        const struct proto_str field = edge_json_str(key);
        if (t->n_removed == EDGE_BETA_FIELDS || strlen(field.p) != field.n ||
            !loses_field(&c, field))
            continue;
        t->removed[t->n_removed++] = field.p;
        edge_losses_add(&b->dropped, "", field);
    }
}

/* ---- an error ---- */

/* Each pass blames more betas. The first one that finds any ends the search. */
enum pass { NAMED, UNKNOWN, UNDOCUMENTED, ALL };

static bool blames(enum pass pass, const char *error, const char *beta, size_t n)
{
    if (pass == NAMED)
        return edge_text_names(error, beta, n);
    if (edge_extras_lists(documented, beta, n))
        return pass == ALL;
    return pass != UNKNOWN || !edge_extras_lists(reported, beta, n);
}

static void learn_betas(const char *sent, const char *error, struct edge_refused *refused)
{
    const unsigned before = refused->added;
    const enum pass last = strcasestr(error, "invalid beta flag") != NULL ? ALL : NAMED;
    for (enum pass pass = NAMED; pass <= last && refused->added == before; pass++) {
        const char *beta = sent;
        for (size_t n; (n = edge_extras_next_beta(&beta)) > 0; beta += n)
            if (blames(pass, error, beta, n))
                refuse(refused, (struct proto_str){beta, (uint32_t)n});
    }
}

/* The error reads "FIELD: Extra inputs are not permitted". A nested field has a dot before it. */
static void learn_field(const char *error, struct edge_refused *refused)
{
    const char *end = strstr(error, ": Extra inputs are not permitted"), *at = end;
    if (end == NULL)
        return;
    while (at > error && edge_is_in_name(at[-1]))
        at--;
    const struct proto_str field = {at, (uint32_t)(end - at)};
    if (field.n > 0 && at > error && at[-1] != '.' && may_remove(field))
        refuse(refused, field);
}

bool edge_betas_learn(const struct edge_betas *b, const char *error, struct edge_refused *refused)
{
    static const char *const unknown[] = {"unexpected value", "invalid beta", "unknown beta",
                                          "unsupported beta", NULL};
    const unsigned before = refused->added;
    if (!b->fixed && strcasestr(error, "beta") != NULL && edge_text_mentions(error, unknown))
        learn_betas(b->terms.betas, error, refused);
    if (b->any_out)
        learn_field(error, refused);
    return refused->added != before;
}
