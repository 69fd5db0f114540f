/* SPDX-License-Identifier: Apache-2.0
 * Finds the command that a refused command line probably meant. It is only shown, and never run.
 *
 * Each wrong word is replaced by the known one that has its meaning, or else nearly its spelling.
 * The other arguments stay. The result is offered only if the parser accepts it; otherwise the
 * suggestion is the help of that command.
 */
#ifndef HOLDFAST_TOOLS_CTL_SUGGEST_H
#define HOLDFAST_TOOLS_CTL_SUGGEST_H

#include "proto/args/args.h"

args_suggester ctl_suggest;

#endif
