/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/provider/provider.h"

static const struct args_command *const commands[] = {&cmd_provider_keys, NULL};
const struct args_command cmd_provider = {.name = "provider",
                                          .summary = "Manages providers and routes.",
                                          .commands = commands,
                                          .example = "holdfastctl provider keys"};
