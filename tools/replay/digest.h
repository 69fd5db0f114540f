/* SPDX-License-Identifier: Apache-2.0
 * The digest of an audit is one SHA-256 over the position in the log, which has the chain, and over
 * every live record. The chain alone misses a changed record until a command uses it. Dead records
 * are left out, because each node deletes them in its own time.
 *
 * Auditors keep digests for years, so the hashed bytes must never change. docs/guides/audit.md lists
 * them. Unlike seed_digest, this hashes each record on its own, so that SIMD lanes share the work.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_DIGEST_H
#define HOLDFAST_TOOLS_REPLAY_DIGEST_H

#include "tools/replay/replay.h"

/* Computes the digest of r->machine. `visit` may be NULL. It sees every record in the order of keys,
 * dead ones too, and stops the scan by setting the verdict and returning a positive number.
 * Returns false with the reason in the verdict. */
bool replay_digest(struct replay *r, state_visit *visit, void *ctx, struct proto_hash *out);
/* Compares the machine with --expect-digest, if that names the machine's entry. */
bool replay_check_digest(struct replay *r);

#endif
