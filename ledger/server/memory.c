/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/memory.h"

#include "ledger/store/files.h"
#include "proto/base/log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

/* The heap gets this fraction of the address space. LMDB's maps take most of the rest. */
enum { ADDRESS_SHARE = 4 };

struct limit {
    uint64_t bytes;
    const char *name;
};

static const struct hierarchy {
    const char *controller; /* as in /proc/self/cgroup */
    const char *mount, *file;
} hierarchies[] = {{"::", "/sys/fs/cgroup", "memory.max"},
                   {"::", "/sys/fs/cgroup", "memory.high"},
                   {":memory:", "/sys/fs/cgroup/memory", "memory.limit_in_bytes"}};

static void lower(struct limit *limit, uint64_t bytes, const char *name)
{
    if (bytes > 0 && bytes < limit->bytes)
        *limit = (struct limit){bytes, name};
}

/* The limits of all ancestors apply too, which uv_get_constrained_memory() ignores. In a container,
 * the mount's root may be the only group that is visible. */
static void read_group(struct limit *limit, const struct hierarchy *h, const char *group)
{
    char dir[PATH_MAX], text[32];
    if (snprintf(dir, sizeof dir, "%s%s/", h->mount, group) >= (int)sizeof dir)
        return;
    for (char *slash; (slash = strrchr(dir + strlen(h->mount), '/')) != NULL;) {
        *slash = '\0';
        if (files_read_line(dir, h->file, text, sizeof text) == 0)
            lower(limit, strtoull(text, NULL, 10), h->file); /* "max" gives 0 */
    }
}

static void read_groups(struct limit *limit)
{
    char line[PATH_MAX];
    FILE *f = fopen("/proc/self/cgroup", "re");
    if (!f)
        return;
    while (fgets(line, sizeof line, f)) {
        line[strcspn(line, "\n")] = '\0';
        for (size_t i = 0; i < sizeof hierarchies / sizeof *hierarchies; i++) {
            const char *found = strstr(line, hierarchies[i].controller);
            if (found)
                read_group(limit, &hierarchies[i], found + strlen(hierarchies[i].controller));
        }
    }
    (void)fclose(f);
}

static struct limit lowest_limit(void)
{
    struct limit limit = {UINT64_MAX, "none"};
    struct rlimit r;
    read_groups(&limit);
    if (getrlimit(RLIMIT_DATA, &r) == 0)
        lower(&limit, r.rlim_cur, "ulimit -d");
    if (getrlimit(RLIMIT_AS, &r) == 0)
        lower(&limit, r.rlim_cur / ADDRESS_SHARE, "a quarter of ulimit -v");
    return limit;
}

static void warn(const struct node_config *config, struct limit limit)
{
    char text[BASE_CONF_ERROR];
    const uint64_t needed = MEMORY_OTHER_BYTES + config->cache_records * MEMORY_RECORD_BYTES;
    (void)snprintf(text, sizeof text,
                   "the memory limit is %" PRIu64
                   " MB (%s), but a node with cache_records = %" PRIu64 " can need %" PRIu64
                   " MB: raise the limit%s",
                   limit.bytes >> 20, limit.name, config->cache_records, (needed >> 20) + 1,
                   config->cache_given ? ", or remove cache_records from [limits]" : "");
    base_conf_tell(text);
}

void server_fit_cache(struct node_config *config)
{
    const struct limit limit = lowest_limit();
    uint64_t fitting = 0;
    if (limit.bytes > MEMORY_OTHER_BYTES)
        fitting = (limit.bytes - MEMORY_OTHER_BYTES) / MEMORY_RECORD_BYTES;
    if (config->cache_records <= fitting)
        return;
    if (config->cache_given) {
        warn(config, limit);
    } else if (fitting < MEMORY_RECORDS_LEAST) {
        config->cache_records = MEMORY_RECORDS_LEAST;
        warn(config, limit);
    } else {
        config->cache_records = fitting;
        base_log(BASE_LOG_INFO, "cache_fitted", BASE_I("cache_records", fitting),
                 BASE_S("limit", limit.name), BASE_I("limit_mb", limit.bytes >> 20), NULL);
    }
}
