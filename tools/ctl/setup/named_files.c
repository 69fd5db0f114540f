/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/named_files.h"

#include "proto/base/str.h"

#include <fnmatch.h>
#include <libgen.h>
#include <sys/stat.h>

static bool is_file_key(const char *key)
{
    static const char keys[] =
        "@(*_file|ca|*_ca|cert|*_cert|key|vault|cluster|foreign_keys|providers_key|revoked)";
    return fnmatch(keys, key, FNM_EXTMATCH) == 0;
}

/* A setup installs no hidden file. */
static bool is_file_in(const char *dir, const char *path)
{
    struct stat st;
    if (base_starts_with(path, "./"))
        path += strlen("./");
    if (path[0] == '/' || path[0] == '.' || strstr(path, "/../"))
        return false;
    return stat(disk_path(dir, path).text, &st) == 0 && S_ISREG(st.st_mode);
}

static void note_not_copied(struct ctl *c, const struct named_files *f, const char *path)
{
    JSON_EACH (known, f->not_copied)
        if (yyjson_mut_equals_str(known, path))
            return;
    if (f->not_copied)
        yyjson_mut_arr_add_strcpy(c->doc, f->not_copied, path);
}

static int copy_file(struct ctl *c, const struct named_files *f, const char *path)
{
    if (disk_has(f->to, path))
        return CTL_OK;
    struct disk_path target = disk_path(f->to, path);
    const int rv = disk_folders(c, dirname(target.text));
    if (rv != CTL_OK)
        return rv;
    return disk_copy(c, f->from, f->to, path);
}

/* The program that owns the file tells its warnings. */
static void on_warning(void *arg, const char *text)
{
    (void)arg;
    (void)text;
}

int named_files_copy(struct ctl *c, const struct named_files *f, const char *name)
{
    struct base_conf *conf = NULL;
    struct base_conf_entry entry;
    char why[BASE_CONF_ERROR];
    if (base_conf_load(&conf, disk_path(f->to, name).text, why) != 0)
        return ctl_fail(c, CTL_USAGE, "config", "%s", why);
    base_conf_on_warning(conf, on_warning, NULL);
    int rv = CTL_OK;
    for (unsigned i = 0; rv == CTL_OK && base_conf_entry(conf, i, &entry); i++) {
        if (entry.key[0] == '\0')
            continue;
        const char *path = entry.value; /* A file's name may really have quotes or a '#'. */
        if (!is_file_in(f->from, path))
            path = base_conf_get(conf, entry.section, entry.key);
        if (is_file_in(f->from, path))
            rv = copy_file(c, f, path);
        else if (path[0] != '\0' && is_file_key(entry.key))
            note_not_copied(c, f, path);
    }
    base_conf_free(conf);
    return rv;
}
