/* SPDX-License-Identifier: Apache-2.0
 * An *account* at a provider, whose bill this machine compares. It has two files:
 *
 *   NAME-reporting.key   in the installation's folder. It has the reporting key, the address that
 *                        gets that key, and the operator's choices. Only the operator can read it.
 *   BILL.NAME            in the node's data directory. It has the outcome (proto/message/daily_bill.h).
 *
 * The functions are called with the process's own rights, and take those of the file's owner.
 */
#ifndef HOLDFAST_TOOLS_CTL_RECONCILE_ACCOUNT_H
#define HOLDFAST_TOOLS_CTL_RECONCILE_ACCOUNT_H

#include "proto/message/daily_bill.h"
#include "tools/ctl/host/own_node.h"
#include "tools/ctl/reconcile/tally.h"

enum { ACCOUNT_KEY_MAX = 512, ACCOUNT_URL_MAX = 256 };

struct account {
    enum daily_account kind;
    const char *name;
    char key[ACCOUNT_KEY_MAX + 1], base_url[ACCOUNT_URL_MAX + 1];
    /* These are the edges' names for the provider, the ids of Holdfast's keys, and the findings and
     * keys that raise no alarm. */
    struct tally_ids providers, ours, accepted;
};

bool account_is_connected(const struct own_node *node, enum daily_account kind);
/* If the account is not connected, only `kind` and `name` are set. */
int account_load(struct ctl *c, const struct own_node *node, enum daily_account kind,
                 struct account *out);
int account_save(struct ctl *c, const struct own_node *node, const struct account *account);
/* Removes both files. */
int account_remove(struct ctl *c, const struct own_node *node, enum daily_account kind);
/* Wipes the key. */
void account_close(struct account *account);

/* Fails unless the key can be sent in a header. */
int account_set_key(struct ctl *c, struct account *account, const char *key);
/* Adds an id to the set, or lets it count for longer. */
int account_add_id(struct ctl *c, struct tally_ids *ids, const char *text, int until);

struct daily_bill account_outcome(const struct own_node *node, enum daily_account kind);
/* Returns whether the node has its data. Until then, its directory must stay empty. */
bool account_can_publish(const struct own_node *node);
int account_publish(struct ctl *c, const struct own_node *node, enum daily_account kind,
                    const struct daily_bill *outcome);

#endif
