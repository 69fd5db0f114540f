/* SPDX-License-Identifier: Apache-2.0
 * The commands that keep an organisation's rules in a file.
 */
#ifndef HOLDFAST_TOOLS_CTL_APPLY_COMMANDS_H
#define HOLDFAST_TOOLS_CTL_APPLY_COMMANDS_H

#include "proto/args/args.h"

extern const struct args_command cmd_export, cmd_apply;

#endif
