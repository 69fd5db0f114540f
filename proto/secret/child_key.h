/* SPDX-License-Identifier: Apache-2.0
 * The text of a child key: `sk-hf-<public>-child_<secret>`. It is as long as any key (key.h), and
 * 220 of its bits are secret.
 *
 * The public part is that of its root. So an edge knows that both are one caller before it has asked
 * the ledger, and logs show a child's calls under its root. A holder cannot change that part or the
 * word `child_`, because the ledger knows the hash of the whole text.
 */
#ifndef HOLDFAST_PROTO_SECRET_CHILD_KEY_H
#define HOLDFAST_PROTO_SECRET_CHILD_KEY_H

#include "proto/secret/key.h"

#define PROTO_CHILD_MARK "child_"

void proto_child_key_make(const char root_public[PROTO_KEY_PUBLIC_LEN], const uint8_t secret[32],
                          char out[PROTO_KEY_TEXT_LEN + 1]);
/* Tells the form of the text. Only the ledger knows whether it is a key. */
bool proto_key_is_child(struct proto_str key);

#endif
