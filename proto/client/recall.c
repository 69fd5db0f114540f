/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/recall.h"

#include "proto/base/atomic_file.h"
#include "proto/base/file.h"
#include "proto/base/log.h"
#include "proto/base/random.h"
#include "proto/client/gossip.h"
#include "proto/net/revoked.h"

#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FILE_BYTES_MAX = 2 * 1024 * 1024, FILE_PATH_MAX = PATH_MAX + 32 };

struct recall {
    struct gossip *gossip;
    struct cluster_conf conf; /* empty for a node, which always has a file */
    char dir[PATH_MAX];
    bool quiet;
    pthread_mutex_t mutex; /* of saving */
    unsigned saved;        /* the version that needs no saving */
};

static unsigned version_of(const struct gossip *g)
{
    return gossip_version(g) + net_revoked_version(gossip_revoked(g));
}

/* ---- reading ---- */

static void take(struct gossip *g, const struct gossip_message *file, struct roster_claim *own)
{
    struct gossip_message known;
    struct net_revocation one;
    for (size_t at = 0; at < file->revocations.n; at += sizeof one) {
        memcpy(&one, file->revocations.p + at, sizeof one);
        net_revoked_learn(gossip_revoked(g), &one);
    }
    gossip_snapshot(g, &known);
    if (!proto_uuid_eq(&file->cluster, &known.cluster))
        return;
    gossip_merge(g, &file->roster);
    if (own)
        *own = file->sender;
}

/* Returns false if there is a file that cannot be used. */
static bool read_file(struct gossip *g, const char *dir, struct roster_claim *own)
{
    char path[FILE_PATH_MAX];
    struct gossip_message file;
    struct stat st;
    size_t n;
    (void)snprintf(path, sizeof path, "%s/" RECALL_FILE, dir);
    if (lstat(path, &st) != 0)
        return true;
    char *bytes = S_ISREG(st.st_mode) ? base_file_read(path, FILE_BYTES_MAX, &n) : NULL;
    const bool sound = bytes && gossip_decode(bytes, n, &file);
    if (sound)
        take(g, &file, own);
    free(bytes);
    return sound;
}

const char *recall_lasting_dir(const char *state_dir)
{
    if (strcmp(state_dir, RECALL_VOLATILE_DIR) == 0 && access(RECALL_LASTING_DIR, F_OK) == 0)
        return RECALL_LASTING_DIR;
    return state_dir;
}

/* The service itself warns of its configuration. */
static void ignore_warning(void *arg, const char *text)
{
    (void)arg;
    (void)text;
}

/* Reads the file of the service "node" or "edge". Returns whether that service has a folder. */
static bool read_service(struct gossip *g, const char *dir, const char *service, const char *key)
{
    char path[FILE_PATH_MAX], why[BASE_CONF_ERROR], *folder = NULL;
    struct base_conf *conf;
    (void)snprintf(path, sizeof path, "%s/%s.conf", dir, service);
    if (base_conf_load(&conf, path, why) != 0)
        return false;
    base_conf_on_warning(conf, ignore_warning, NULL);
    const bool found = base_conf_path_of(conf, service, key, true, &folder, why) == 0;
    if (found)
        (void)read_file(g, recall_lasting_dir(folder), NULL);
    free(folder);
    base_conf_free(conf);
    return found;
}

/* ---- life ---- */

static struct recall *make(struct gossip *g, const struct cluster_conf *conf, const char *dir)
{
    struct recall *r = calloc(1, sizeof *r);
    if (!r)
        return NULL;
    r->gossip = g;
    if (conf)
        r->conf = *conf;
    (void)snprintf(r->dir, sizeof r->dir, "%s", dir);
    (void)pthread_mutex_init(&r->mutex, NULL); /* cannot fail without attributes */
    r->saved = version_of(g);
    return r;
}

static void read_own_file(struct gossip *g, const char *dir, struct roster_claim *own)
{
    if (!read_file(g, dir, own))
        base_log(BASE_LOG_WARN, "roster_not_read", BASE_S("folder", dir), NULL);
}

struct recall *recall_for_node(struct gossip *g, const char *data, struct roster_claim *own)
{
    *own = (struct roster_claim){0};
    read_own_file(g, data, own);
    return make(g, NULL, data);
}

struct recall *recall_for_edge(struct gossip *g, const struct cluster_conf *conf,
                               const char *state_dir)
{
    if (!state_dir)
        return NULL;
    const char *dir = recall_lasting_dir(state_dir);
    read_own_file(g, dir, NULL);
    return make(g, conf, dir);
}

struct recall *recall_for_tool(struct gossip *g, const struct cluster_conf *conf,
                               const char *cluster_file)
{
    char copy[PATH_MAX];
    (void)snprintf(copy, sizeof copy, "%s", cluster_file);
    const char *dir = dirname(copy);
    const bool has_node = read_service(g, dir, "node", "data");
    const bool has_edge = read_service(g, dir, "edge", "state_dir");
    (void)read_file(g, dir, NULL);
    if (has_node || has_edge)
        return NULL;
    struct recall *r = make(g, conf, dir);
    if (r)
        r->quiet = true;
    return r;
}

void recall_local_node(struct gossip *g, const char *conf_file)
{
    char copy[PATH_MAX];
    (void)snprintf(copy, sizeof copy, "%s", conf_file);
    (void)read_service(g, dirname(copy), "node", "data");
}

void recall_free(struct recall *r)
{
    if (r)
        pthread_mutex_destroy(&r->mutex);
    free(r);
}

void cluster_conf_recall(struct cluster_conf *conf, const char *cluster_file,
                         struct net_revoked *revoked)
{
    cluster_conf_recall_with(conf, cluster_file, NULL, revoked);
}

void cluster_conf_recall_with(struct cluster_conf *conf, const char *cluster_file, const char *data,
                              struct net_revoked *revoked)
{
    struct gossip_message known;
    struct gossip *g = gossip_new(&conf->uuid, revoked);
    if (!g)
        return;
    if (data)
        (void)read_file(g, data, NULL);
    recall_free(recall_for_tool(g, conf, cluster_file));
    gossip_snapshot(g, &known);
    (void)cluster_conf_follow(conf, &known.roster);
    gossip_free(g);
}

/* ---- writing ---- */

/* Several processes may share the folder, so each draft has its own name. */
static int replace_file(const char *dir, const char *path, const struct net_frame *f)
{
    char draft[FILE_PATH_MAX];
    uint64_t suffix;
    base_random(&suffix, sizeof suffix);
    (void)snprintf(draft, sizeof draft, "%s/." RECALL_FILE "-%016" PRIx64, dir, suffix);
    const struct base_atomic_file file = {
        .path = path, .draft = draft, .access = BASE_ATOMIC_MODE, .mode = 0644};
    enum base_atomic_step step;
    return base_atomic_write(&file, f->bytes, f->len, &step);
}

static int save(const struct recall *r)
{
    char path[FILE_PATH_MAX];
    struct gossip_message file;
    struct cluster_conf conf = r->conf;
    unsigned cursor = 0;
    struct net_revocation *learned = malloc(NET_REVOKED_MAX * sizeof *learned);
    if (!learned)
        return -ENOMEM;
    const unsigned n = net_revoked_next(gossip_revoked(r->gossip), NET_REVOKED_LEARNED, &cursor,
                                        learned, NET_REVOKED_MAX);
    gossip_snapshot(r->gossip, &file);
    file.revocations = (struct proto_str){(const char *)learned, n * (uint32_t)sizeof *learned};
    struct net_frame *f = gossip_encode(&file);
    free(learned);
    if (!f)
        return -ENOMEM;
    (void)snprintf(path, sizeof path, "%s/" RECALL_FILE, r->dir);
    const bool has_news = file.sender.id != 0 || n > 0 || cluster_conf_follow(&conf, &file.roster);
    int rv = 0;
    if (has_news || access(path, F_OK) == 0)
        rv = replace_file(r->dir, path, f);
    net_frame_free(f);
    return rv;
}

void recall_save(struct recall *r)
{
    if (!r)
        return;
    pthread_mutex_lock(&r->mutex);
    const unsigned version = version_of(r->gossip);
    const int rv = version == r->saved ? 0 : save(r);
    if (rv == 0)
        r->saved = version;
    else if (!r->quiet)
        base_log_seldom(BASE_LOG_WARN, "roster_not_saved", strerror(-rv), BASE_S("folder", r->dir),
                        NULL);
    pthread_mutex_unlock(&r->mutex);
}
