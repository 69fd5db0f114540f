/* SPDX-License-Identifier: Apache-2.0
 * Turns the answer of `key show` or `customer show` into a headline, a few facts and a table.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_LEFT_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_LEFT_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/terminal/screen.h"

/* Replaces c->out. */
void left_adapt(struct ctl *c, const struct screen *s);

#endif
