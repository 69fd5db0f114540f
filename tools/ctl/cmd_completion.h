/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl completion: prints a shell's completion script, and the names that it offers.
 */
#ifndef HOLDFAST_TOOLS_CTL_CMD_COMPLETION_H
#define HOLDFAST_TOOLS_CTL_CMD_COMPLETION_H

#include "proto/args/args.h"

extern const struct args_command cmd_completion;

#endif
