/* SPDX-License-Identifier: Apache-2.0
 * A place is the location of an installation. It depends on who runs the setup, and on --dir:
 *
 *                 configuration               data                 its programs run as
 *   root          /etc/holdfast               /var/lib/holdfast    the user holdfast
 *   other users   $XDG_STATE_HOME/holdfast    data/ in it          that user
 *   --dir DIR     DIR                         data/ in it          the owner of data/
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_PLACE_H
#define HOLDFAST_TOOLS_CTL_SETUP_PLACE_H

#include "tools/ctl/setup/disk.h"

#define PLACE_USER "holdfast"
#define PLACE_SYSTEM_DATA "/var/lib/holdfast"
#define PLACE_SYSTEM_STATE "/run/holdfast-edge"
/* The file with a setup's answers (see setup.h) is named PLACE_PENDING while the setup runs, and
 * PLACE_DONE afterwards. */
#define PLACE_PENDING "setup.pending"
#define PLACE_DONE "setup.done"
/* A setup writes its files into the folder PLACE_DRAFT, and renames that to PLACE_WRITTEN when they
 * are complete. Then it moves the files to their final paths. */
#define PLACE_DRAFT ".setup-draft"
#define PLACE_WRITTEN ".setup-written"

#define PLACE_DIR_OPTION                                                                           \
    "dir", "DIR",                                                                                  \
        .help = "the one folder that has everything (default: /etc/holdfast and "                  \
                "/var/lib/holdfast for root, else ~/.local/state/holdfast)"

struct place {
    char dir[DISK_DIR_MAX]; /* This is the absolute path of the configuration folder. */
    struct disk_path data;  /* This folder contains the node's data directory. */
    char bin[DISK_DIR_MAX]; /* This folder contains the running holdfastctl. */
    bool system;
    bool usual; /* If true, holdfastctl finds the installation without --config. */
};

enum place_holds {
    PLACE_NOTHING,
    PLACE_UNFINISHED, /* A setup was interrupted in this folder. */
    PLACE_INSTALLED,
};

/* Locates the installation, and writes no file. It takes the first of these folders: `dir` unless
 * that is NULL, the folder of --config, the folder of $HOLDFAST_CTL_CONF if a setup has run there,
 * and the default folder. */
int place_find(struct ctl *c, const char *dir, struct place *p);
/* Sets *holds to the state of the installation. Fails if it finds leftover files or data that a new
 * installation would overwrite or hide. */
int place_inspect(struct ctl *c, const struct place *p, enum place_holds *holds);
/* Fails unless the place has a finished installation. */
int place_need_installed(struct ctl *c, const struct place *p);
/* Locks the installation against changes by other commands. Closing *fd releases the lock. */
int place_lock(struct ctl *c, const struct place *p, int *fd);

/* If the current user has no access to /etc/holdfast, this returns a hint to use sudo, which the
 * caller appends to an error message. Otherwise it returns "". */
const char *place_sudo_hint(void);
/* Returns the text quoted as one word for a shell. */
struct disk_path place_quoted(const char *text);
/* Returns the command line that a user must type to run `words` on this installation, such as "sudo
 * holdfastctl status". */
struct disk_path place_command(const struct place *p, const char *words);

#endif
