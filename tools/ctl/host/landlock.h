/* SPDX-License-Identifier: Apache-2.0
 * The kernel's Landlock (Linux 5.13), with which a process gives up access to files for itself and
 * its children. It needs no privilege. Such a process also cannot trace others, or read their memory.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_LANDLOCK_H
#define HOLDFAST_TOOLS_CTL_HOST_LANDLOCK_H

#include <stdbool.h>
#include <stdint.h>

struct landlock {
    int ruleset;
    uint64_t handled; /* These rights are denied unless a rule allows them. */
};

/* Returns false if the kernel lacks Landlock, or a container forbids it. With `links`, files may be
 * linked and moved between writable folders, from Linux 5.19 on. */
bool landlock_open(struct landlock *l, bool links);
/* Allows reading a file, or all below a folder. A path that cannot be opened is skipped. */
void landlock_allow_reading(const struct landlock *l, const char *path);
/* The same for reading and writing. No rule allows making a symbolic link or a device. */
void landlock_allow_writing(const struct landlock *l, const char *path);
/* Applies the rules to this thread for good, and closes `l`. Returns false with errno. */
bool landlock_enforce(struct landlock *l);

#endif
