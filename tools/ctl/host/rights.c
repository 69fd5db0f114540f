/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/rights.h"

#include "proto/base/check.h"

#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { NOBODY = 65534 };

static struct child_user lowered_to;

/* For a link, this is who has made it. */
static uid_t owner_of_path(const char *path, uid_t if_missing)
{
    struct stat st;
    if (lstat(path, &st) != 0)
        return if_missing;
    return st.st_uid;
}

/* An operator may keep the folder and certs/ for root, and let another user run the programs. */
static uid_t owner_of_files(const struct place *p)
{
    const uid_t of_folder = owner_of_path(p->dir, NOBODY);
    const uid_t of_certs = owner_of_path(disk_path(p->dir, "certs").text, of_folder);
    if (of_certs != 0 || of_folder == 0)
        return of_certs;
    return owner_of_path(p->data.text, of_folder);
}

/* The groups are the user's and not the files': `chown -R USER` leaves those in root's group. */
static bool become(uid_t uid)
{
    const struct passwd *entry = getpwuid(uid);
    int rc;
    lowered_to = (struct child_user){.other = true, .uid = uid, .gid = NOBODY};
    if (entry) {
        lowered_to.gid = entry->pw_gid;
        rc = initgroups(entry->pw_name, entry->pw_gid);
    } else {
        rc = setgroups(0, NULL);
    }
    return rc == 0 && setegid(lowered_to.gid) == 0 && seteuid(uid) == 0;
}

bool rights_try_lower(const struct place *p)
{
    const uid_t uid = owner_of_files(p);
    if (p->system || geteuid() != 0 || uid == 0)
        return true;
    return become(uid);
}

int rights_lower(struct ctl *c, const struct place *p)
{
    if (!rights_try_lower(p))
        return disk_fail(c, "act as the owner of", p->dir);
    return CTL_OK;
}

int rights_lower_or_refuse(struct ctl *c, const struct place *p)
{
    const int rv = rights_lower(c, p);
    if (rv != CTL_OK || p->system || geteuid() != 0)
        return rv;
    const uid_t uid = owner_of_path(p->dir, NOBODY);
    const char *caller = getenv("SUDO_UID");
    if (uid == 0 || (caller && strtoul(caller, NULL, 10) == uid))
        return CTL_OK;
    return ctl_fail(c, CTL_USAGE, "files",
                    "%s belongs to another user, who can replace root's files in it. Check them, "
                    "and give the directory and its files one owner",
                    p->dir);
}

struct child_user rights_restore(void)
{
    const struct child_user user = lowered_to;
    if (user.other) {
        const bool is_root_again = seteuid(0) == 0 && setegid(getgid()) == 0;
        CHECK(is_root_again);
        (void)setgroups(0, NULL); /* Root needs no further groups. */
    }
    lowered_to = (struct child_user){0};
    return user;
}

void rights_resume(struct child_user user)
{
    const bool resumed = !user.other || become(user.uid);
    CHECK(resumed);
}

void rights_restore_for_top(const struct place *p)
{
    struct stat st;
    if (lstat(p->dir, &st) == 0 && st.st_uid == 0 && (st.st_mode & (S_IWGRP | S_IWOTH)) == 0)
        (void)rights_restore();
}
