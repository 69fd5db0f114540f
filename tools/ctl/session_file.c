/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/session_file.h"

#include "proto/base/atomic_file.h"
#include "proto/base/random.h"
#include "proto/base/url.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

bool session_file_path(char path[PATH_MAX])
{
    static const char *const places[][2] = {{"HOLDFAST_SESSION_FILE", ""},
                                            {"XDG_STATE_HOME", "/holdfast-session"},
                                            {"HOME", "/.local/state/holdfast-session"}};
    for (unsigned i = 0; i < sizeof places / sizeof *places; i++) {
        const char *start = getenv(places[i][0]);
        if (start && start[0])
            return snprintf(path, PATH_MAX, "%s%s", start, places[i][1]) < PATH_MAX;
    }
    return false;
}

static bool load(char url[SESSION_URL_MAX], char cookie[CTL_COOKIE_MAX])
{
    _Static_assert(SESSION_URL_MAX == 512 && CTL_COOKIE_MAX == 128, "the widths in the format");
    char path[PATH_MAX];
    FILE *file = session_file_path(path) ? fopen(path, "re") : NULL;
    if (!file)
        return false;
    const bool whole = fscanf(file, "%511s %127s", url, cookie) == 2;
    (void)fclose(file);
    return whole;
}

bool session_file_url(char url[SESSION_URL_MAX])
{
    char cookie[CTL_COOKIE_MAX];
    const bool stored = load(url, cookie);
    explicit_bzero(cookie, sizeof cookie);
    return stored;
}

static struct proto_str origin_of(const char *url)
{
    return (struct proto_str){url, (uint32_t)(base_url_path(url) - url)};
}

struct proto_str session_file_base(const char *url)
{
    static const char *const own_paths[] = {"/admin/v1", "/scim/v2", "/web/index.html"};
    const char *path = base_url_path(url), *end = path + strcspn(path, "?#");
    for (size_t i = 0; i < sizeof own_paths / sizeof *own_paths; i++) {
        const char *found = strstr(path, own_paths[i]);
        if (found && found < end)
            end = found;
    }
    while (end > path && end[-1] == '/')
        end--;
    return (struct proto_str){url, (uint32_t)(end - url)};
}

bool session_file_read(const char *url, char cookie[CTL_COOKIE_MAX])
{
    char stored[SESSION_URL_MAX];
    return load(stored, cookie) && proto_str_eq(origin_of(stored), origin_of(url));
}

int session_file_prepare(char path[PATH_MAX])
{
    char probe[PATH_MAX + 8];
    if (!session_file_path(path))
        return -ENOENT;
    (void)snprintf(probe, sizeof probe, "%s.XXXXXX", path);
    for (char *slash = probe; (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
        *slash = '\0';
        (void)mkdir(probe, 0700); /* mkstemp tells a failure */
    }
    const int fd = mkstemp(probe);
    if (fd < 0)
        return -errno;
    (void)close(fd);
    (void)unlink(probe);
    return 0;
}

int session_file_write(const char *path, const char *url, const char *cookie)
{
    char draft[PATH_MAX + 8], *text;
    unsigned suffix;
    base_random(&suffix, sizeof suffix);
    (void)snprintf(draft, sizeof draft, "%s.%06x", path, suffix & 0xffffff);
    const struct proto_str base = session_file_base(url);
    const int n = asprintf(&text, "%.*s\n%s\n", (int)base.n, base.p, cookie);
    if (n < 0)
        return -ENOMEM;

    const struct base_atomic_file file = {.path = path, .draft = draft};
    enum base_atomic_step step;
    const int rv = base_atomic_write(&file, text, (size_t)n, &step);
    explicit_bzero(text, (size_t)n);
    free(text);
    return step > BASE_ATOMIC_RENAME ? 0 : rv; /* A folder that cannot be synced is accepted. */
}
