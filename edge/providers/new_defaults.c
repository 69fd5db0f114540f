/* SPDX-License-Identifier: Apache-2.0
 * The defaults of a new provider that an older edge cannot load. One such value makes that edge
 * refuse the whole shared document. Until the operator raises the feature level, any edge may go
 * back to the release of the level in force. So each default waits for its level.
 */
#include "edge/providers/job.h"

#include "proto/provider/preset.h"

#include <strings.h>

struct new_provider {
    const struct section *section;
    const struct edge_provider_kind *kind;
    const struct provider_preset *host;
};

struct new_default {
    const char *key, *value;
    bool is_new_key; /* An older edge refuses the key with any value. */
    uint32_t level;  /* The first feature level whose release loads the value. */
    bool (*suits)(const struct new_provider *p);
    /* The warning says what is missing, around the provider's name, and what the value is for. */
    const char *before_name, *after_name, *purpose;
};

static bool has_hosts(const struct new_provider *p)
{
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    return preset != NULL && preset->caps_hosts;
}

static bool reports_cost(const struct new_provider *p)
{
    return p->kind->reports_cost || (p->host != NULL && p->host->trusts_cost);
}

static bool serves_claude(const struct new_provider *p)
{
    return provider_preset_serves_claude(p->kind->name, section_get(p->section, "base_url"),
                                         section_get(p->section, "dialects"));
}

static const struct new_default defaults[] = {
    {.key = "cap_hosts",
     .value = "true",
     .is_new_key = true,
     .level = PROTO_LEVEL_CAP_HOSTS,
     .suits = has_hosts,
     .before_name = "the prices of ",
     .after_name = "'s hosts are not capped",
     .purpose = "cap them"},
    {.key = "trust_cost",
     .value = "auto",
     .level = PROVIDER_LEVEL_OF_0_20_0,
     .suits = reports_cost,
     .before_name = "calls to ",
     .after_name = " pay at least the catalogue's price",
     .purpose = "charge the reported cost"},
    {.key = "cache_marks",
     .value = "add",
     .level = PROVIDER_LEVEL_OF_0_20_0,
     .suits = serves_claude,
     .before_name = "calls to ",
     .after_name = " get no cache marks if they are chats",
     .purpose = "add them"},
};
enum { DEFAULTS = sizeof defaults / sizeof *defaults };

static bool is_in_force(const struct provider_job *j, const struct new_default *d)
{
    return ledger_client_level(j->ctx->ledger) >= d->level;
}

void provider_new_defaults_add(struct provider_job *j, struct section *s,
                               const struct edge_provider_kind *kind,
                               const struct provider_preset *host)
{
    const struct new_provider provider = {s, kind, host};
    for (const struct new_default *d = defaults; d < defaults + DEFAULTS; d++) {
        if (section_get(s, d->key) != NULL || !d->suits(&provider))
            continue;
        if (is_in_force(j, d))
            section_set(s, d->key, d->value);
        else
            provider_job_warn(j,
                              "%s%s%s. To %s when the feature level is %u or higher, run "
                              "'holdfastctl provider set %s --set %s=%s'",
                              d->before_name, s->name, d->after_name, d->purpose, d->level, s->name,
                              d->key, d->value);
    }
}

static void warn_if_early(struct provider_job *j, const struct section *s,
                          const struct new_default *d)
{
    const char *value = section_get(s, d->key);
    if (value == NULL || is_in_force(j, d))
        return;
    if (d->is_new_key || strcasecmp(value, d->value) == 0)
        provider_job_warn(j,
                          "%s has %s = %s, so an edge from before feature level %u may load no "
                          "provider. Before you go back to such a version, run 'holdfastctl "
                          "provider set %s --set %s='",
                          s->name, d->key, value, d->level, s->name, d->key);
}

void provider_new_defaults_check(struct provider_job *j)
{
    for (const struct section *s = j->edited.first; s != NULL; s = s->next) {
        if (s->schema != &schema_provider)
            continue;
        for (const struct new_default *d = defaults; d < defaults + DEFAULTS; d++)
            warn_if_early(j, s, d);
    }
}
