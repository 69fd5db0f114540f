/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/identity.h"

#include "proto/base/broker.h"
#include "proto/base/hand_over.h"
#include "proto/text/text.h"
#include "proto/wire/hash.h"

#include <fnmatch.h>
#include <link.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

/* Supervisors and shells give these variables other values in each process. */
static bool is_incidental(const char *entry)
{
    static const char *const patterns[] = {(HAND_OVER_VARIABLE "*"),
                                           (BASE_BROKER_VARIABLE "=*"),
                                           "CREDENTIALS_DIRECTORY=*",
                                           "INVOCATION_ID=*",
                                           "JOURNAL_STREAM=*",
                                           "MAINPID*",
                                           "MEMORY_PRESSURE_*",
                                           "NOTIFY_SOCKET=*",
                                           "SYSTEMD_EXEC_PID=*",
                                           "OLDPWD=*",
                                           "PWD=*",
                                           "SHLVL=*",
                                           "_=*"};
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
        if (fnmatch(patterns[i], entry, 0) == 0)
            return true;
    return false;
}

/* A shell reorders the variables, so their order must not count. */
static void add_environment(struct proto_sha256 *digest)
{
    struct proto_hash all = {{0}}, one;
    for (char **entry = environ; *entry != NULL; entry++) {
        if (is_incidental(*entry))
            continue;
        proto_sha256_of(*entry, strlen(*entry), &one);
        for (size_t i = 0; i < sizeof all.b; i++)
            all.b[i] ^= one.b[i];
    }
    proto_sha256_add(digest, all.b, sizeof all.b);
}

static void add_file(struct proto_sha256 *digest, const char *path)
{
    struct stat file;
    if (stat(path, &file) != 0)
        return;
    proto_sha256_add(digest, &file.st_dev, sizeof file.st_dev);
    proto_sha256_add(digest, &file.st_ino, sizeof file.st_ino);
}

static int add_library(struct dl_phdr_info *library, size_t size, void *digest)
{
    (void)size;
    add_file(digest, library->dlpi_name);
    return 0;
}

bool handover_has_deleted_library(void)
{
    char *line = NULL;
    size_t size = 0;
    bool found = false;
    FILE *maps = fopen("/proc/self/maps", "re");
    if (maps == NULL)
        return false;
    while (!found && getline(&line, &size, maps) > 0)
        found = fnmatch("* r-xp *.so* (deleted)\n", line, 0) == 0;
    free(line);
    (void)fclose(maps);
    return found;
}

void handover_identity(const char *config_path, char out[HANDOVER_TEXT_MAX])
{
    struct proto_sha256 digest;
    struct proto_hash hash;
    struct rlimit files = {0};
    proto_sha256_init(&digest);
    add_file(&digest, "/proc/self/exe");
    (void)dl_iterate_phdr(add_library, &digest);
    add_environment(&digest);
    (void)getrlimit(RLIMIT_NOFILE, &files);
    proto_sha256_add(&digest, &files.rlim_max, sizeof files.rlim_max);
    proto_sha256_out(&digest, &hash);
    proto_hash_print(&hash, out);
    (void)snprintf(out + HANDOVER_DIGEST_CHARS, HANDOVER_TEXT_MAX - HANDOVER_DIGEST_CHARS, "%s",
                   config_path);
}
