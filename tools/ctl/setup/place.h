/* SPDX-License-Identifier: Apache-2.0
 * Where an installation is, whose it is, and what is there already.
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
/* The record of a setup (setup.h) has the first name until all is done. */
#define PLACE_PENDING "setup.pending"
#define PLACE_DONE "setup.done"
/* The files of a setup are written into the first folder. It gets the second name when they are
 * complete. From there they are moved to their places. */
#define PLACE_DRAFT ".setup-draft"
#define PLACE_WRITTEN ".setup-written"

#define PLACE_DIR_OPTION                                                                           \
    "dir", "DIR",                                                                                  \
        .help = "the one folder that has everything (default: /etc/holdfast and "                  \
                "/var/lib/holdfast for root, else ~/.local/state/holdfast)"

struct place {
    char dir[DISK_DIR_MAX]; /* absolute */
    struct disk_path data;  /* the parent of the node's data directory */
    char bin[DISK_DIR_MAX]; /* the folder of this program */
    bool system;
    bool usual; /* holdfastctl finds it without --config */
};

enum place_holds {
    PLACE_NOTHING,
    PLACE_UNFINISHED, /* a setup was interrupted */
    PLACE_INSTALLED,
};

/* dir: of --dir. NULL: that of --config, else that of $HOLDFAST_CTL_CONF if a setup has been there,
 * else the default. It writes nothing. */
int place_find(struct ctl *c, const char *dir, struct place *p);
/* Fails if the place has a part of an installation that a new one would harm or hide. */
int place_inspect(struct ctl *c, const struct place *p, enum place_holds *holds);
/* As place_inspect(), and fails unless a setup was finished there. */
int place_need_installed(struct ctl *c, const struct place *p);
/* Only one command changes a place at a time. The lock ends when *fd is closed. */
int place_lock(struct ctl *c, const struct place *p, int *fd);

/* The end of an error, if there may be a system installation that this user cannot see; else "". */
const char *place_sudo_hint(void);
/* The text as one word of a shell. */
struct disk_path place_quoted(const char *text);
/* How a user types a command for this place, such as "sudo holdfastctl status". */
struct disk_path place_command(const struct place *p, const char *words);

#endif
