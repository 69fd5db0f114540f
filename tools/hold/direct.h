/* SPDX-License-Identifier: Apache-2.0
 * The ledger client (proto/client/client.h) for a program that asks one command at a time, and waits
 * for the answer. One thread.
 */
#ifndef HOLDFAST_TOOLS_HOLD_DIRECT_H
#define HOLDFAST_TOOLS_HOLD_DIRECT_H

#include "proto/client/cluster_conf.h"

enum { DIRECT_WHY = LEDGER_DETAIL_MAX };

/* Set `conf`, which must outlive the client, and zero the rest. */
struct direct {
    const struct ledger_conf *conf;
    struct net_keyring *keyring;  /* from the last time that the files could be read */
    struct ledger_client *client; /* NULL: disconnected */
};

void direct_close(struct direct *d);

/* Gives the command an id, unless it has one. The strings in *result are not valid. why: the cause,
 * if there is no answer. */
enum ledger_outcome direct_ask(struct direct *d, struct proto_command *command, unsigned timeout_ms,
                               struct proto_result *result, char why[DIRECT_WHY]);
/* Frees the connections, of which a node has a limited number. The next command connects again,
 * with a certificate that may have been renewed. */
void direct_disconnect(struct direct *d);

#endif
