/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/needrestart.h"

#include "proto/base/file.h"
#include "tools/ctl/host/disk.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define FOLDER "/etc/needrestart"
#define MARK "\n# Installed by Holdfast,"

static const struct hook {
    const char *folder, *name;
    mode_t mode;
} hooks[] = {{"conf.d", "holdfast.conf", 0644},
             {"restart.d", "holdfast-edge.service", 0755},
             {"restart.d", "holdfast-ledger.service", 0755}};

/* Any user may run needrestart, so the folder must be readable whatever the umask is. */
static int make_folder(struct ctl *c, const char *path)
{
    const bool is_made = mkdir(path, 0755) == 0 && chmod(path, 0755) == 0;
    if (is_made || errno == EEXIST)
        return CTL_OK;
    return disk_fail(c, "create", path);
}

static int place_hook(struct ctl *c, const struct place *p, const struct hook *hook)
{
    const struct disk_path from =
        disk_format("%s/../share/holdfast/needrestart/%s/%s", p->bin, hook->folder, hook->name);
    const struct disk_path folder = disk_path(FOLDER, hook->folder);
    char *text = base_file_read(from.text, DISK_FILE_MAX, NULL);
    char *own = base_file_read(disk_path(folder.text, hook->name).text, DISK_FILE_MAX, NULL);
    int rv = CTL_OK;
    if (text && (!own || (strstr(own, MARK) && strcmp(own, text) != 0))) {
        rv = make_folder(c, FOLDER);
        if (rv == CTL_OK)
            rv = make_folder(c, folder.text);
        if (rv == CTL_OK)
            rv = disk_write(c, folder.text, hook->name, text, hook->mode);
    }
    free(text);
    free(own);
    return rv;
}

int needrestart_place(struct ctl *c, const struct place *p)
{
    int rv = CTL_OK;
    if (strcmp(p->bin, "/usr/bin") == 0) /* dpkg looks after the package's files. */
        return CTL_OK;
    for (size_t i = 0; rv == CTL_OK && i < sizeof hooks / sizeof *hooks; i++)
        rv = place_hook(c, p, &hooks[i]);
    return rv;
}
