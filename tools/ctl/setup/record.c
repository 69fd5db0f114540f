/* SPDX-License-Identifier: Apache-2.0
 * The record of a setup (setup.h), on the disk.
 */
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>

int setup_read_record(struct ctl *c, const char *dir, yyjson_mut_val **record)
{
    const char *name = disk_has(dir, PLACE_PENDING) ? PLACE_PENDING : PLACE_DONE;
    yyjson_read_err why;
    *record = yyjson_mut_obj(c->doc);
    if (!disk_has(dir, name))
        return CTL_OK;
    yyjson_doc *doc = yyjson_read_file(disk_path(dir, name).text, 0, NULL, &why);
    if (!doc)
        return ctl_fail(c, CTL_USAGE, "files", "cannot read %s/%s: %s", dir, name, why.msg);
    *record = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return CTL_OK;
}

static int write_record(struct ctl *c, const char *dir, const char *name, yyjson_mut_val *record)
{
    char *text = yyjson_mut_val_write(record, YYJSON_WRITE_PRETTY, NULL);
    const int rv = text ? disk_write(c, dir, name, text, 0600)
                        : ctl_fail(c, CTL_USAGE, "usage", "a flag's value is not UTF-8");
    free(text);
    return rv;
}

int setup_write_record(struct ctl *c, const char *dir, yyjson_mut_val *record)
{
    return write_record(c, dir, PLACE_PENDING, record);
}

int setup_update_record(struct setup *s)
{
    return write_record(s->c, s->place.dir, PLACE_DONE, s->record);
}

bool setup_prints_to_log(const struct setup *s)
{
    return args_given(s->a, "container");
}

int setup_mark_done(struct setup *s)
{
    const char *dir = s->place.dir;
    const int rv =
        disk_has(dir, PLACE_PENDING) ? disk_rename(s->c, dir, PLACE_PENDING, PLACE_DONE) : CTL_OK;
    if (rv != CTL_OK || setup_prints_to_log(s) || yyjson_mut_ptr_get(s->record, "/flags/container"))
        return rv;
    return disk_remove(s->c, dir, SETUP_KEY_FILE);
}
