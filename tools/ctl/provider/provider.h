/* SPDX-License-Identifier: Apache-2.0
 * The commands of `holdfastctl provider`.
 */
#ifndef HOLDFAST_TOOLS_CTL_PROVIDER_PROVIDER_H
#define HOLDFAST_TOOLS_CTL_PROVIDER_PROVIDER_H

#include "tools/ctl/ctl.h"

extern const struct args_command cmd_provider, cmd_provider_keys;

#endif
