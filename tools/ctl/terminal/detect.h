/* SPDX-License-Identifier: Apache-2.0
 * Decides whether output is for a person. holdfastctl and holdfast-run share this rule.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_DETECT_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_DETECT_H

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TERMINAL_NOT_SET_UP "Holdfast is not set up here: run 'holdfastctl setup'"

/* Returns whether `fd` is a terminal, and $HOLDFAST_PLAIN does not ask for plain records. */
static inline bool terminal_is_at(int fd)
{
    const char *plain = getenv("HOLDFAST_PLAIN");
    if (plain != NULL && plain[0] != '\0' && strcmp(plain, "0") != 0)
        return false;
    return isatty(fd);
}

#endif
