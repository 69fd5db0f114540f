/* SPDX-License-Identifier: Apache-2.0
 * Any bytes as the configuration file of a node, an edge or the cluster; the first byte says which.
 * The file is accepted, or refused with a cause. After a 'D', the bytes are the shared providers.
 */
#include "edge/base/config.h"
#include "edge/shared/document.h"
#include "ledger/node/config.h"
#include "proto/provider/sections.h"
#include "tests/fuzz/fuzz.h"

#include <unistd.h>

static char dir[64], file[128], beside[128];

static const char CLUSTER[] =
    "[cluster]\nuuid = 018f3c2e-7a10-7cc2-9a51-0a1b2c3d4e5f\n"
    "seed = 1111111111111111111111111111111111111111111111111111111111111111\n"
    "operator_hash = 2222222222222222222222222222222222222222222222222222222222222222\n"
    "[node 1]\npeer = 127.0.0.1:7401\nclient = 127.0.0.1:7402\n";

static void write_file(const char *path, const void *p, size_t n)
{
    FILE *f = fopen(path, "wb");
    FUZZ_HOLDS(f && fwrite(p, 1, n, f) == n);
    FUZZ_HOLDS(fclose(f) == 0);
}

static void remove_all(void)
{
    (void)unlink(file);
    (void)unlink(beside);
    (void)rmdir(dir);
}

static void make_folder(void)
{
    (void)snprintf(dir, sizeof dir, "%s/holdfast-fuzz-XXXXXX",
                   access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp");
    FUZZ_HOLDS(mkdtemp(dir));
    (void)snprintf(file, sizeof file, "%s/test.conf", dir);
    (void)snprintf(beside, sizeof beside, "%s/cluster.conf", dir);
    write_file(beside, CLUSTER, sizeof CLUSTER - 1);
    FUZZ_HOLDS(atexit(remove_all) == 0);
}

static void check_document(const struct edge_document *document, const struct edge_targets *t)
{
    char error[BASE_CONF_ERROR];
    struct edge_merged *twice = NULL;
    for (const struct edge_provider *p = t->providers; p < t->providers + t->n_providers; p++) {
        FUZZ_HOLDS(p->server.ca_file == NULL && p->server.proxy.url == NULL);
        FUZZ_HOLDS(p->credential == NULL || p->credential->source.file == NULL);
    }
    /* A file with the same sections replaces all of them. */
    FUZZ_HOLDS(edge_document_merge(document, t, &twice, error) == 0);
    FUZZ_HOLDS(twice->all.n_providers == t->n_providers && twice->all.n_routes == t->n_routes);
    edge_merged_free(twice);
}

/* Reads the sections, and writes them again. Returns NULL if either step refuses them. */
static char *rewrite(const char *text)
{
    char error[BASE_CONF_ERROR];
    struct sections all = {0};
    struct base_conf *conf;
    if (base_conf_parse(&conf, "document", text, error) != 0)
        return NULL;
    sections_read(&all, conf);
    char *written = sections_text(&all, SECTIONS_WITH_SECRETS);
    sections_close(&all);
    base_conf_free(conf);
    return written;
}

static void check_writer(const char *text)
{
    char *once = rewrite(text);
    if (once == NULL)
        return;
    char *twice = rewrite(once);
    FUZZ_HOLDS(twice != NULL && strcmp(once, twice) == 0);
    free(once);
    free(twice);
}

static int read_document(const uint8_t *data, size_t n, char error[BASE_CONF_ERROR])
{
    char *text = calloc(n + 1, 1);
    const struct edge_document document = {.text = text};
    struct edge_merged *merged = NULL;
    FUZZ_HOLDS(text != NULL);
    memcpy(text, data, n);
    check_writer(text);
    const int rv = edge_document_merge(&document, NULL, &merged, error);
    if (rv == 0)
        check_document(&document, &merged->document);
    edge_merged_free(merged);
    free(text);
    return rv;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    char error[BASE_CONF_ERROR] = "";
    int rv;
    if (n == 0)
        return 0;
    if (!dir[0])
        make_folder();
    write_file(file, data + 1, n - 1);
    if (data[0] == 'D') {
        rv = read_document(data + 1, n - 1, error);
    } else if (data[0] % 3 == 0) {
        struct node_config c;
        rv = node_config_load(&c, file, error);
        node_config_close(&c);
    } else if (data[0] % 3 == 1) {
        struct edge_config *c = NULL;
        rv = edge_config_load(&c, file, error);
        if (rv == 0)
            edge_config_free(c);
    } else {
        struct cluster_conf c;
        rv = cluster_conf_load(&c, file, error);
    }
    FUZZ_HOLDS(rv <= 0 && (rv == 0 || error[0]));
    return 0;
}
