/* SPDX-License-Identifier: Apache-2.0
 * setup --restore and --seed: the configuration is there, perhaps copied to a new machine, and the
 * node's data are lost. holdfast-ledger brings the data back, and the later steps start the programs.
 */
#include "tools/ctl/host/owner.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/backup_dir.h"
#include "tools/ctl/setup/backup_match.h"
#include "tools/ctl/setup/restore.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>

int setup_check_recovery(struct setup *s)
{
    const bool restores = args_given(s->a, "restore"), joins = args_given(s->a, "join");
    if (restores ? joins || args_given(s->a, "seed") : args_given(s->a, "uuid"))
        return ctl_fail(s->c, CTL_USAGE, "usage",
                        "--uuid needs --restore, which excludes --seed and --join");
    if (!setup_recovers(s) || (joins && s->found != PLACE_INSTALLED))
        return CTL_OK;
    if (s->found != PLACE_INSTALLED && restores && !args_given(s->a, "uuid"))
        return CTL_OK; /* See from_backup.h. */
    if (s->found != PLACE_INSTALLED)
        return ctl_fail(s->c, CTL_USAGE, "not_set_up",
                        "first copy the lost machine's configuration to %s", s->place.dir);
    if (units_active(&s->place) || keeper_is_taken(&s->place))
        return ctl_fail(s->c, CTL_USAGE, "busy",
                        "first stop the node and the edge of this machine");
    return CTL_OK;
}

int setup_check_unfinished(struct setup *s)
{
    if (!args_given(s->a, "restore") || setup_backup(s))
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "not_set_up",
                    "--restore: %s has an unfinished setup. Finish that without --restore, or move "
                    "its configuration and data away",
                    s->place.dir);
}

static int check_backup(struct setup *s)
{
    const int rv = backup_dir_open(s);
    return rv == CTL_OK ? backup_match_check(s) : rv;
}

/* The files of a copied configuration have the owners of another machine, or of whoever copied. */
static int recover(struct setup *s, const char *data)
{
    int rv = owner_make_folders(s->c, &s->place);
    if (rv == CTL_OK && args_given(s->a, "restore"))
        rv = check_backup(s);
    if (rv != CTL_OK)
        return rv;
    if (disk_has(data, "vote") && !setup_restore_was_interrupted(s))
        return ctl_fail(s->c, CTL_USAGE, "exists",
                        "%s has data: first move that directory away. To keep the data, repeat "
                        "'setup' without --restore and --seed",
                        data);
    if (s->place.system)
        rv = owner_give_files(s->c, &s->place, s->place.dir);
    if (rv != CTL_OK)
        return rv;
    return args_given(s->a, "seed") ? SETUP_RUN_LEDGER(s, "node.conf", "seed") : setup_restore(s);
}

/* An empty ledger must not take the place of one that was lost. */
int setup_check_data(struct setup *s)
{
    struct base_conf *conf = NULL;
    char why[BASE_CONF_ERROR], *data = NULL;
    int rv = CTL_OK;
    if (base_conf_load(&conf, disk_path(s->place.dir, "node.conf").text, why) != 0 ||
        base_conf_path_of(conf, "node", "data", true, &data, why) != 0)
        rv = ctl_fail(s->c, CTL_USAGE, "config", "%s", why);
    else if (setup_recovers(s) && s->found == PLACE_INSTALLED)
        rv = recover(s, data);
    else if (!disk_has(data, "vote") && disk_has(s->place.dir, SETUP_NEXT_CLUSTER))
        rv = ctl_fail(s->c, CTL_USAGE, "exists", "'setup --survivor' was interrupted: repeat it");
    else if (!disk_has(data, "vote"))
        rv = ctl_fail(s->c, CTL_USAGE, "exists",
                      "%s is set up, but %s has no data. Nothing was changed. Recover the data "
                      "with --restore or --seed. To start over, move %s away",
                      s->place.dir, data, s->place.dir);
    free(data);
    base_conf_free(conf);
    return rv;
}
