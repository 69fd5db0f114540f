/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/shipped.h"

#include <libgen.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

enum { NAME_ROOM = 64 };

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

static const char *in_place_of(const char *of_system, const char *shipped)
{
    if (access(of_system, F_OK) == 0 || pthread_once(&once, find_paths) != 0)
        return NULL;
    return access(shipped, R_OK) == 0 ? shipped : NULL;
}

const char *base_shipped_authorities(void)
{
    return in_place_of("/etc/ssl/certs/ca-certificates.crt", authorities);
}

const char *base_shipped_zones(void)
{
    return in_place_of("/usr/share/zoneinfo/UTC", zones);
}
