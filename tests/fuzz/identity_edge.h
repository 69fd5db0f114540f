/* SPDX-License-Identifier: Apache-2.0
 * The edge and the org of fuzz_identity.c. The edge has the sections [sso rules], [sso plain],
 * [sso hosted] and [sso lost], whose org does not exist. The org has the tokens ad-hf-token and
 * sc-hf-token, an owner ann@example.com with the password "a long enough password", and the
 * invitations wb-hf-bob (as a member) and wb-hf-vic (as a viewer).
 */
#ifndef HOLDFAST_TESTS_FUZZ_IDENTITY_EDGE_H
#define HOLDFAST_TESTS_FUZZ_IDENTITY_EDGE_H

#include "proto/http/request.h"
#include "proto/secret/vault.h"
#include "tests/fuzz/machine.h"

extern const struct vault identity_vault;
extern struct machine_checkpoint identity_checkpoint;

/* These two enclose each input, so that no input affects the next. */
void identity_edge_begin(void);
void identity_edge_end(void);
/* Each letter changes a setting:
 *   b  the hashing of passwords is busy     m  no mail           s  no sign-up
 *   f  keys of other gateways are accepted  n  no [people]       t  no sign-in from a terminal
 *   h  plain HTTP                           p  a path prefix */
void identity_edge_configure(const char *letters);
bool identity_edge_has(char letter);
/* Returns false if the path belongs to neither signing in nor SCIM. */
bool identity_edge_serve(struct http_request *req);

#endif
