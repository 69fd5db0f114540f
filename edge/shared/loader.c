/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/shared/loader.h"

#include "edge/shared/document.h"
#include "proto/base/log.h"
#include "proto/secret/providers_key.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

char *edge_loader_open(const struct vault *key, uint32_t version, struct proto_str sealed,
                       uint32_t at_least, char error[BASE_CONF_ERROR])
{
    if (version < at_least) {
        (void)snprintf(error, BASE_CONF_ERROR,
                       "the ledger offers version %u, which is older than version %u of this "
                       "edge. If the ledger was restored, restart the edge",
                       version, at_least);
        return NULL;
    }
    char *text = version == 0 ? strdup("") : providers_open(key, version, sealed);
    if (text == NULL)
        (void)snprintf(error, BASE_CONF_ERROR,
                       "version %u is unreadable: it was sealed with another providers.key, or it "
                       "is damaged",
                       version);
    return text;
}

/* A version that fails is tried again at each poll, so only a new cause is logged. */
static void note_failure(struct edge_loader *l, uint32_t version, const char *error)
{
    struct edge_shared_status status = edge_shared_status(&l->inbox);
    const size_t n = base_typed_utf8(error, strnlen(error, EDGE_SHARED_ERROR_MAX));
    if (strlen(status.error) == n && memcmp(status.error, error, n) == 0)
        return;
    memcpy(status.error, error, n);
    status.error[n] = '\0';
    edge_shared_set_status(&l->inbox, &status);
    base_log(BASE_LOG_WARN, "providers_not_loaded", BASE_I("version", version),
             BASE_S("cause", error), NULL);
}

static void note_running(struct edge_loader *l, uint32_t version)
{
    const struct edge_shared_status status = {.loaded = true, .version = version};
    edge_shared_set_status(&l->inbox, &status);
}

static void load(struct edge_loader *l, const struct edge_sealed *sealed,
                 const struct edge_targets *file, edge_loader_use *use, void *arg)
{
    char error[BASE_CONF_ERROR];
    struct edge_merged *merged = NULL;
    const struct proto_str bytes = {sealed->bytes, sealed->n};
    const uint32_t running = edge_shared_status(&l->inbox).version;
    char *text = edge_loader_open(l->key, sealed->version, bytes, running, error);
    const struct edge_document document = {.text = text, .version = sealed->version};
    int rc = text != NULL ? edge_document_merge(&document, file, &merged, error) : -EBADMSG;
    if (rc == 0) {
        rc = use(arg, merged);
        (void)snprintf(error, sizeof error, "%s", strerror(-rc));
    }
    if (rc < 0) {
        base_typed_free(text);
        note_failure(l, sealed->version, error);
        return;
    }
    base_typed_free(l->text);
    l->text = text;
    note_running(l, sealed->version);
    base_log(BASE_LOG_INFO, "providers_loaded", BASE_I("version", sealed->version), NULL);
}

void edge_loader_update(struct edge_loader *l, const struct edge_targets *file,
                        edge_loader_use *use, void *arg)
{
    struct edge_sealed *sealed = edge_shared_take(&l->inbox);
    if (sealed == NULL)
        return;
    if (l->text != NULL && sealed->version == edge_shared_status(&l->inbox).version)
        note_running(l, sealed->version);
    else
        load(l, sealed, file, use, arg);
    free(sealed);
}

static int keep(void *arg, struct edge_merged *merged)
{
    *(struct edge_merged **)arg = merged;
    return 0;
}

struct edge_merged *edge_loader_start(struct edge_loader *l, const struct edge_config *config)
{
    struct edge_merged *merged = NULL;
    *l = (struct edge_loader){.key = &config->providers_key};
    edge_shared_init(&l->inbox);
    edge_shared_fetch(&l->inbox, &config->link, EDGE_LOADER_FIRST_MS);
    edge_loader_update(l, &config->targets, keep, (void *)&merged);
    return merged != NULL ? merged : edge_merged_new();
}

int edge_loader_merge(struct edge_loader *l, const struct edge_targets *file,
                      struct edge_merged **out, char error[BASE_CONF_ERROR])
{
    const struct edge_document document = {.text = l->text,
                                           .version = edge_shared_status(&l->inbox).version};
    if (l->text != NULL)
        return edge_document_merge(&document, file, out, error);
    *out = edge_merged_new();
    if (*out != NULL)
        return 0;
    (void)snprintf(error, BASE_CONF_ERROR, "out of memory");
    return -ENOMEM;
}

void edge_loader_close(struct edge_loader *l)
{
    edge_shared_close(&l->inbox);
    base_typed_free(l->text);
}
