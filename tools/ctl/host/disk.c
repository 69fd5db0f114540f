/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/disk.h"

#include "proto/base/atomic_file.h"
#include "proto/base/check.h"
#include "proto/base/typed.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <libgen.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

struct disk_path disk_path(const char *dir, const char *name)
{
    struct disk_path p;
    if (snprintf(p.text, sizeof p.text, "%s/%s", dir, name) >= (int)sizeof p.text)
        p.text[0] = '\0';
    return p;
}

struct disk_path disk_format(const char *format, ...)
{
    struct disk_path p;
    va_list values;
    va_start(values, format);
    (void)vsnprintf(p.text, sizeof p.text, format, values);
    va_end(values);
    return p;
}

bool disk_has(const char *dir, const char *name)
{
    struct stat st;
    return lstat(disk_path(dir, name).text, &st) == 0;
}

int disk_fail(struct ctl *c, const char *what, const char *path)
{
    return ctl_fail(c, CTL_USAGE, "files", "cannot %s %s: %s", what, path, strerror(errno));
}

int disk_folders(struct ctl *c, const char *path)
{
    struct disk_path p = disk_path(path, "");
    for (char *slash = p.text; slash[0] && (slash = strchr(slash + 1, '/')) != NULL;) {
        *slash = '\0';
        if (access(p.text, F_OK) != 0 && mkdir(p.text, 0700) != 0 && errno != EEXIST)
            return disk_fail(c, "create the directory", p.text);
        *slash = '/';
    }
    return CTL_OK;
}

int disk_check_writable(struct ctl *c, const char *path)
{
    struct disk_path p = disk_path(path, "");
    const char *at = p.text;
    while (access(at, F_OK) != 0 && errno == ENOENT && strlen(at) > 1)
        at = dirname(p.text);
    return access(at, W_OK | X_OK) == 0 ? CTL_OK : disk_fail(c, "write to", path);
}

int disk_sync(struct ctl *c, const char *dir)
{
    const int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const int rv = fd >= 0 && fsync(fd) == 0 ? CTL_OK : disk_fail(c, "sync", dir);
    if (fd >= 0)
        (void)close(fd);
    return rv;
}

int disk_rename(struct ctl *c, const char *dir, const char *from, const char *to)
{
    if (rename(disk_path(dir, from).text, disk_path(dir, to).text) != 0)
        return disk_fail(c, "write", disk_path(dir, to).text);
    return disk_sync(c, dir);
}

/* What a killed disk_write() has left. In a container the next process has the same id, and would
 * meet its own temporary name. */
static void remove_leftovers(const char *dir, const char *fresh)
{
    (void)unlink(disk_path(dir, fresh).text); /* Releases up to 0.18 also used this name. */
    DIR *d = opendir(dir);
    for (const struct dirent *e; d && (e = readdir(d)) != NULL;)
        if (strncmp(e->d_name, fresh, strlen(fresh)) == 0 &&
            strncmp(e->d_name + strlen(fresh), ".new-", 5) == 0)
            (void)unlink(disk_path(dir, e->d_name).text);
    if (d)
        (void)closedir(d);
}

int disk_write(struct ctl *c, const char *dir, const char *name, const char *text, mode_t mode)
{
    const struct disk_path path = disk_path(dir, name), fresh = disk_format("%s.next", name);
    const struct disk_path draft =
        disk_path(dir, disk_format("%s.new-%ld", fresh.text, (long)getpid()).text);
    if (draft.text[0] == '\0')
        return ctl_fail(c, CTL_USAGE, "files", "the path of %.80s in that directory is too long",
                        fresh.text);
    remove_leftovers(dir, fresh.text);

    const struct base_atomic_file file = {
        .path = path.text, .draft = draft.text, .access = BASE_ATOMIC_KEEP_ALL, .mode = mode};
    enum base_atomic_step step;
    const int rv = base_atomic_write(&file, text, strlen(text), &step);
    if (rv == 0)
        return CTL_OK;
    errno = -rv;
    if (step == BASE_ATOMIC_CHOWN)
        return disk_fail(c, "keep the owner of", path.text);
    if (step > BASE_ATOMIC_RENAME)
        return disk_fail(c, "sync", dir);
    return disk_fail(c, "write", step == BASE_ATOMIC_RENAME ? path.text : draft.text);
}

static int copy_file(struct ctl *c, const char *from, const char *to, const char *name)
{
    struct stat st;
    const struct disk_path path = disk_path(from, name);
    if (stat(path.text, &st) != 0)
        return errno == ENOENT ? CTL_OK : disk_fail(c, "read", path.text);
    if (!S_ISREG(st.st_mode))
        return CTL_OK;
    char why[BASE_TYPED_WHY], *text = base_typed_read_loose(path.text, DISK_FILE_MAX, NULL, why);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "files", "%s: %s", path.text, why);
    const int rv = disk_write(c, to, name, text, 0600);
    base_typed_free(text);
    return rv;
}

int disk_copy(struct ctl *c, const char *from, const char *to, const char *name)
{
    const struct disk_path source = disk_path(from, name), target = disk_path(to, name);
    DIR *d = opendir(source.text);
    if (!d)
        return copy_file(c, from, to, name);
    int rv = disk_folders(c, target.text);
    for (const struct dirent *e; rv == CTL_OK && (e = readdir(d)) != NULL;)
        rv = copy_file(c, source.text, target.text, e->d_name);
    (void)closedir(d);
    return rv;
}

static int remove_one(const char *path, const struct stat *st, int kind, struct FTW *at)
{
    (void)st, (void)kind, (void)at;
    return remove(path);
}

int disk_remove(struct ctl *c, const char *dir, const char *name)
{
    const struct disk_path p = disk_path(dir, name);
    if (disk_has(dir, name) && nftw(p.text, remove_one, 8, FTW_DEPTH | FTW_PHYS) != 0)
        return disk_fail(c, "remove", p.text);
    return CTL_OK;
}

FILE *disk_text_open(struct disk_text *t)
{
    t->f = open_memstream(&t->p, &t->n);
    CHECK(t->f != NULL);
    return t->f;
}

char *disk_text_close(struct disk_text *t)
{
    const bool whole = fclose(t->f) == 0;
    CHECK(whole);
    return t->p;
}
