/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/shipped.h"

#include <libgen.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

enum { NAME_ROOM = 64 };

/* The libraries come from Debian, so they find only this bundle by themselves. */
#define DEBIAN_BUNDLE "/etc/ssl/certs/ca-certificates.crt"

static const char *const other_bundles[] = {
    "/etc/pki/tls/certs/ca-bundle.crt",                  /* Red Hat, Amazon Linux */
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
    "/etc/ssl/ca-bundle.pem",                            /* SUSE */
};

static pthread_once_t once = PTHREAD_ONCE_INIT;
static char authorities[PATH_MAX + NAME_ROOM], zones[PATH_MAX + NAME_ROOM]; /* empty: unknown */

static void find_paths(void)
{
    char self[PATH_MAX] = "";
    if (readlink("/proc/self/exe", self, sizeof self - 1) <= 0)
        return;
    const char *prefix = dirname(dirname(self));
    (void)snprintf(authorities, sizeof authorities, "%s/share/holdfast/ca-certificates.crt",
                   prefix);
    (void)snprintf(zones, sizeof zones, "%s/share/holdfast/zoneinfo", prefix);
}

static const char *if_shipped(const char *path)
{
    if (pthread_once(&once, find_paths) != 0 || access(path, R_OK) != 0)
        return NULL;
    return path;
}

const char *base_shipped_authorities(void)
{
    if (access(DEBIAN_BUNDLE, F_OK) == 0)
        return NULL;
    for (size_t i = 0; i < sizeof other_bundles / sizeof *other_bundles; i++)
        if (access(other_bundles[i], R_OK) == 0)
            return other_bundles[i];
    return if_shipped(authorities);
}

const char *base_shipped_zones(void)
{
    if (access("/usr/share/zoneinfo/UTC", F_OK) == 0)
        return NULL;
    return if_shipped(zones);
}
