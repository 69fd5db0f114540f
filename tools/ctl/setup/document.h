/* SPDX-License-Identifier: Apache-2.0
 * The two secrets of shared providers, and direct access to their document in the ledger. `setup`
 * and `provider init` need that, because no edge with the key runs yet. All other changes go
 * through an edge. The functions return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_DOCUMENT_H
#define HOLDFAST_TOOLS_CTL_SETUP_DOCUMENT_H

#include "proto/secret/providers_key.h"
#include "tools/ctl/host/edit_token.h"

#define DOCUMENT_KEY_FILE "providers.key"
#define DOCUMENT_SERVICE "providers" /* The edit token belongs to a service of this name. */

/* Reads the key DIR/NAME, and makes that file first if it is missing. Wipe *key afterwards. */
int document_ensure_key(struct ctl *c, const char *dir, const char *name, struct vault *key);
/* Writes a new DIR/edit.token for this key. */
int document_write_token(struct ctl *c, const char *dir, const struct vault *key);
/* Makes those of the two files that DIR lacks. */
int document_ensure_files(struct ctl *c, const char *dir);
/* Gives the credential of DIR/edit.token. Fails unless that token was made with this key. */
int document_read_token(struct ctl *c, const char *dir, const struct vault *key,
                        struct proto_hash *cred);

/* Reads the newest version, whose bytes live in c->doc. Version 0 means that there is none. */
int document_get(struct ctl *c, struct proto_providers_row *out);

struct document_version {
    uint32_t number;
    const char *text, *summary;
};
/* Seals and stores a version, with the credential of DIR/edit.token. */
int document_put(struct ctl *c, const char *dir, const struct vault *key,
                 struct document_version version);

#endif
