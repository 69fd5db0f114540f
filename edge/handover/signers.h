/* SPDX-License-Identifier: Apache-2.0
 * Passes the secrets that have signed stored IDs (edge_provider_signer) to a successor. After a key
 * was changed, the earlier keys exist only in the incumbent's memory.
 *
 * Any process of the edge's user can pose as a successor, including a captured node. So a provider's
 * secrets are encrypted with the key that its files name now, which a true successor reads itself.
 * The id_secret serves only if there is no key, because the node's sandbox does not hide it. A
 * provider with neither has only its name for that, and so inherits no former key.
 *
 * They travel in a file in memory, with one line for each secret, the newest first:
 *
 *   PROVIDER HEX      HEX is a nonce, followed by a box of libsodium's crypto_secretbox.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_SIGNERS_H
#define HOLDFAST_EDGE_HANDOVER_SIGNERS_H

#include "edge/target/targets.h"

/* Returns a descriptor for the secrets of those `running` providers that are still in `next`, or -1
 * without memory or descriptors. */
int handover_signers_write(const struct edge_targets *running, const struct edge_targets *next);
/* Adds the secrets to the former ones of `targets`, and closes the descriptor. A line that does not
 * open is skipped. Returns false without memory. */
bool handover_signers_read(int fd, struct edge_targets *targets);

#endif
