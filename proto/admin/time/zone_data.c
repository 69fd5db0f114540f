/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/time/zone_data.h"

#include "proto/admin/time/tzif.h"
#include "proto/args/near.h"
#include "proto/base/file.h"
#include "proto/base/shipped.h"

#include <ctype.h>
#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { FILE_MAX = 64 * 1024, NAME_TEXT = PROTO_ZONE_NAME_MAX + 1 };

const char *zone_data_folder(void)
{
    const char *folder = getenv("TZDIR");
    if (!folder || !folder[0])
        folder = base_shipped_zones();
    return folder ? folder : "/usr/share/zoneinfo";
}

/* Each part of a zone's name begins with a capital. So no name leaves the folder, and none is one of
 * its other files, such as `localtime` and `right/`. */
static bool is_name(const char *name)
{
    size_t i = 0;
    for (; name[i]; i++) {
        const unsigned char c = (unsigned char)name[i];
        if (i == 0 || name[i - 1] == '/' ? !isupper(c) : !isalnum(c) && !strchr("/_+-", c))
            return false;
    }
    return i > 0 && i <= PROTO_ZONE_NAME_MAX;
}

static bool path_of(const char *name, char path[PATH_MAX])
{
    return snprintf(path, PATH_MAX, "%s/%s", zone_data_folder(), name) < PATH_MAX;
}

int zone_data_read(const char *name, int64_t from_s, char offsets[PROTO_OFFSETS_MAX])
{
    struct tzif_change changes[PROTO_ZONE_ENTRIES];
    char path[PATH_MAX];
    size_t bytes = 0;
    char *file =
        is_name(name) && path_of(name, path) ? base_file_read(path, FILE_MAX, &bytes) : NULL;
    if (!file)
        return path_of("Europe", path) && access(path, R_OK) == 0 ? -ENOENT : -ENOPKG;
    const unsigned n = tzif_changes((struct proto_str){file, (uint32_t)bytes}, from_s, changes,
                                    PROTO_ZONE_ENTRIES);
    free(file);
    if (n == 0)
        return -EBADMSG;
    for (size_t i = 0; i < n; i++) {
        const struct proto_zone_entry e = {changes[i].time_s, changes[i].east_s / 60};
        if (changes[i].east_s % 60 != 0 || e.minutes < PROTO_ZONE_MINUTES_MIN ||
            e.minutes > PROTO_ZONE_MINUTES_MAX || e.from_s > PROTO_ZONE_FROM_MAX_S)
            return -ERANGE;
        proto_zone_put(offsets + i * PROTO_ZONE_ENTRY, e);
    }
    return (int)n * PROTO_ZONE_ENTRY;
}

/* ---- suggestions ---- */

/* "America/New York" as "america/new_york" */
static void fold(const char *name, char to[NAME_TEXT])
{
    size_t n = 0;
    for (; name[n] && n < PROTO_ZONE_NAME_MAX; n++)
        to[n] = (char)(name[n] == ' ' ? '_' : tolower((unsigned char)name[n]));
    to[n] = '\0';
}

static const char *city_of(const char *name)
{
    const char *slash = strrchr(name, '/');
    return slash ? slash + 1 : name;
}

/* Lower is nearer; SIZE_MAX: not near. Both are folded. */
static size_t distance_of(const char *typed, const char *known)
{
    if (strcmp(typed, known) == 0)
        return 0;
    if (strcmp(city_of(typed), city_of(known)) == 0)
        return 1;
    /* "CEST" is one letter from EST, which is six hours away. */
    struct near near = near_to(city_of(typed));
    if (strlen(near.word) > 4 && strchr(known, '/'))
        near_try(&near, city_of(known));
    return near.best && near.distance <= 2 ? 2 + near.distance : SIZE_MAX;
}

bool zone_data_suggest(const char *typed, char name[PROTO_ZONE_NAME_MAX + 1])
{
    char pattern[PATH_MAX], wanted[NAME_TEXT], known[NAME_TEXT];
    size_t least = SIZE_MAX;
    glob_t all = {0};
    fold(typed, wanted);
    if (path_of("{[A-Z]*/*,[A-Z]*/*/*,[A-Z]*}", pattern))
        (void)glob(pattern, GLOB_BRACE | GLOB_MARK, NULL, &all);
    for (size_t i = 0; i < all.gl_pathc; i++) {
        const char *one = all.gl_pathv[i] + strlen(zone_data_folder()) + 1;
        fold(one, known);
        const size_t distance = distance_of(wanted, known);
        if (distance < least && is_name(one) && city_of(one)[0] != '\0') {
            least = distance;
            (void)snprintf(name, NAME_TEXT, "%s", one);
        }
    }
    globfree(&all);
    return least != SIZE_MAX;
}
