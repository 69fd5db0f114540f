/* SPDX-License-Identifier: Apache-2.0
 * Prints the sentences of `setup`. A terminal gets them wrapped, and a pipe gets them unchanged.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_PROSE_H
#define HOLDFAST_TOOLS_CTL_SETUP_PROSE_H

#include "proto/base/terminal.h"
#include "tools/ctl/ctl.h"

#include <stdio.h>

static inline bool prose_is_for_person(const struct ctl *c)
{
    return !c->json && base_is_for_person(STDOUT_FILENO);
}

/* Prints `prefix`, one paragraph and a newline. On a terminal, further lines align with the end of
 * the prefix, and a command after a colon gets its own line, which is never broken. */
void prose_print(struct ctl *c, FILE *to, const char *prefix, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
#define prose_warn(c, ...) prose_print(c, stderr, "", "holdfastctl: warning: " __VA_ARGS__)

#endif
