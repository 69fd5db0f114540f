/* SPDX-License-Identifier: Apache-2.0
 * Tells whether output is for a person. Scripts get output whose form never changes.
 */
#ifndef HOLDFAST_PROTO_BASE_TERMINAL_H
#define HOLDFAST_PROTO_BASE_TERMINAL_H

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BASE_NOT_SET_UP "Holdfast is not set up here: run 'holdfastctl setup'"

/* Returns true for a terminal, unless HOLDFAST_PLAIN asks for the output that a pipe gets. */
static inline bool base_is_for_person(int fd)
{
    const char *plain = getenv("HOLDFAST_PLAIN");
    if (plain && plain[0] && strcmp(plain, "0") != 0)
        return false;
    return isatty(fd) == 1;
}

#endif
