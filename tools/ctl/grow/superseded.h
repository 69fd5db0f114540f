/* SPDX-License-Identifier: Apache-2.0
 * The keys that added edges had before a CA replacement. The ledger's list (known_edges.h) keeps
 * them, but an edge's name no longer means them. They are not revoked, because running edges use
 * them until they restart. They are listed in superseded.txt, beside the certificates.
 */
#ifndef HOLDFAST_TOOLS_CTL_GROW_SUPERSEDED_H
#define HOLDFAST_TOOLS_CTL_GROW_SUPERSEDED_H

#include "tools/ctl/host/disk.h"

/* Returns a line for each added edge's certificate in `dir`. The caller must free the text. */
char *superseded_collect(const char *dir);
/* Appends such lines to the list, once the certificates have been replaced. */
int superseded_add(struct ctl *c, const char *dir, const char *lines);
bool superseded_has(const char *dir, const char *key_id);

#endif
