/* SPDX-License-Identifier: Apache-2.0
 * Gives a new provider the kind of the server that has answered its key check. It sends no request
 * of its own, so it delays no change and shows the key to nobody else.
 */
#include "edge/providers/job.h"

#include "proto/provider/preset.h"

#include <stdio.h>

static bool may_be_own_server(const struct edge_provider *p)
{
    if (p->plain_host != NULL || provider_is_ollama_cloud(p->server.base_url, ""))
        return false;
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    return p->kind->generic || (preset != NULL && preset->self_hosted);
}

static void warn_of_limit(struct provider_job *j)
{
    char warning[sizeof PROVIDER_LIMIT_UNCHECKED + PROVIDER_NAME_MAX];
    (void)snprintf(warning, sizeof warning, PROVIDER_LIMIT_UNCHECKED, j->added);
    provider_job_put(j, j->call->out, "limit_warning", warning);
}

bool provider_new_kind_set(struct provider_job *j)
{
    const struct edge_provider *p = j->check.provider;
    const char *kind = j->check.listed_by.kind;
    if (j->keeps_kind || j->check.listed_by.is_mock || !may_be_own_server(p))
        return false;
    if (kind != NULL && p->kind->generic &&
        provider_server_may_bill(kind, p->server.base_url, p->server.credential != NULL))
        kind = NULL;
    if (kind == NULL) {
        warn_of_limit(j);
        return false;
    }
    section_set(sections_find(&j->edited, &schema_provider, j->added), "kind", kind);
    return true;
}
