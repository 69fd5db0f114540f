/* SPDX-License-Identifier: Apache-2.0
 * The commands of holdfast-ledger that copy or read a node's data: backup, restore, seed, archive.
 * Main thread, before anything else runs. SIGINT and SIGTERM end them early, in good order.
 *
 * On a terminal, or with --progress, they show on stderr how far they are. The answer goes to
 * stdout, as text or, with --json, as one object.
 */
#ifndef HOLDFAST_LEDGER_CLI_H
#define HOLDFAST_LEDGER_CLI_H

#include "proto/args/args.h"

/* config: a struct node_config. All return an enum node_exit. */
int cli_backup(void *config, const struct args *args);
int cli_salvage(void *config, const struct args *args);
int cli_restore(void *config, const struct args *args);
int cli_seed(void *config, const struct args *args);
int cli_rebuild(void *config, const struct args *args);
int cli_archive(void *unused, const struct args *args);
int cli_inspect(void *unused, const struct args *args);

#endif
