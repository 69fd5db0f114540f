/* SPDX-License-Identifier: Apache-2.0
 * Defines the messages and bounds of child keys and paid tools (PROTO_LEVEL_CHILDREN).
 *
 * An API key *cuts* a short-lived *child* key with its own budget, and children cut further ones.
 * The ordinary key at the top is the *root*. A child acts as its root, and each of its calls also
 * counts in the child and in all its ancestors. ledger/core/child/child.h has the rules.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_CHILD_H
#define HOLDFAST_PROTO_MESSAGE_CHILD_H

#include "proto/wire/fields.h"

enum {
    PROTO_CHILD_DEPTH_MAX = 8,
    PROTO_CHILD_DESCENDANTS_MAX = 1000, /* Of a root's direct child, in its whole life. */
    PROTO_CHILD_HOLDS_MAX = 1000,       /* Open holds of such a child and its descendants. */
    PROTO_CHILD_CUTS = 100000,          /* Cuts a day (UTC) under one root, by default. */
    PROTO_CHILD_CUTS_MAX = 2000000,     /* Cuts a day in one org. */
    PROTO_CHILD_ASIDE_MAX = 100000,     /* Children of one org whose money is set aside. */
    PROTO_CHILD_ROOT_ASIDE_MAX = PROTO_CHILD_ASIDE_MAX / 2,
    PROTO_CHILD_SCAN = 4096, /* Numbers that one page of the query `children` looks at. */
    PROTO_TOOL_NAME_MAX = 64,
};
#define PROTO_CHILD_TTL_MAX_US INT64_C(604800000000) /* 7 days */

/* The bounds above, in the order of their checks. The log holds the numbers. */
enum proto_child_bound {
    PROTO_CHILD_BOUND_DEPTH = 1,
    PROTO_CHILD_BOUND_DESCENDANTS,
    PROTO_CHILD_BOUND_ROOT_CUTS,
    PROTO_CHILD_BOUND_ORG_CUTS,
    PROTO_CHILD_BOUND_ROOT_ASIDE,
    PROTO_CHILD_BOUND_ORG_ASIDE,
    PROTO_CHILD_BOUND_HOLDS,
};

#define PROTO_CHILD_STATES(X) X(1, active) X(2, revoked) X(3, expired)
#define X(number, name) PROTO_CHILD_##name = (number),
enum proto_child_state { PROTO_CHILD_STATES(X) };
#undef X
/* Returns the state's name, or "?" for an unknown number. */
const char *proto_child_state_name(unsigned state);

/* The hold of a paid tool names the model `tool:NAME`. */
#define PROTO_TOOL_PREFIX "tool:"
/* Returns whether NAME has 1 to PROTO_TOOL_NAME_MAX of the characters `a-z 0-9 . _ -`. */
bool proto_tool_name_valid(struct proto_str name);
/* Returns whether the model is the prefix and a valid name. */
bool proto_model_is_tool(struct proto_str model);

/* The settings of a child.
 *   budget     is for its whole life, and includes fees.
 *   set_aside  keeps the whole budget for it in its parent (ledger/core/child/aside.h).
 *   customer, user, agent, session, env
 *              replace what its calls say, unless they are empty. The highest ancestor's name wins.
 *   models     works like a key's list. A call must also pass the list of each ancestor. */
#define PROTO_CHILD_SETTINGS(F)                                                                    \
    F(I64, budget, 0)                                                                              \
    F(BOOL, set_aside, 0)                                                                          \
    F(STR, label, PROTO_NAME_MAX)                                                                  \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, user, PROTO_NAME_MAX)                                                                   \
    F(STR, agent, PROTO_NAME_MAX)                                                                  \
    F(STR, session, PROTO_NAME_MAX)                                                                \
    F(STR, env, PROTO_NAME_MAX)                                                                    \
    F(LIST, models, allowed)

/* child_create cuts a child of the sending key, and answers with the shape `cut`. `secret` is the
 * SHA-256 of the new key's text. The child ends after ttl_us, or with its parent. A sender that
 * repeats an `idempotency` gets the first child again. proto/message/command.h declares this message. */
#define PROTO_FIELDS_child_create(F)                                                               \
    F(SECRET, secret, 0)                                                                           \
    F(I64, ttl_us, 0)                                                                              \
    F(HASH, idempotency, 0)                                                                        \
    PROTO_CHILD_SETTINGS(F)
/* child_revoke ends a child and its descendants. Its sender is that child or an ancestor; other
 * keys get KEY_UNKNOWN. It succeeds also if the child has ended before. */
#define PROTO_FIELDS_child_revoke(F) F(U64, child, 0)
PROTO_DECLARE(child_revoke)
/* child_end does the same for a person who may revoke the root, and is audited. */
#define PROTO_FIELDS_child_end(F)                                                                  \
    F(U64, child, 0)                                                                               \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(child_end)

/* The query `child` returns the child with the number `after`. A key reads only its descendants, or
 * itself, for which `after` may be 0. It need not name its org.
 * The query `children` lists an org's children, the newest first. `of` selects one root, and the
 * `name` "active" selects that state. A page can be empty although another one follows.
 *
 * `parent` is 0 at `depth` 1. `key` is the root. Amounts and counts include all descendants.
 * `kept` is the part of `left` that is set aside for children. `open` counts the running calls.
 * `cut_short` counts the calls that were settled with the status 402 or 429.
 * `written_off` is as in budget_row.
 * proto/message/query.h declares this message. */
#define PROTO_FIELDS_child_row(F)                                                                  \
    F(U64, child, 0)                                                                               \
    F(U64, parent, 0)                                                                              \
    F(U32, key, 0)                                                                                 \
    F(STR, key_label, PROTO_NAME_MAX)                                                              \
    F(U8, depth, 0)                                                                                \
    F(U8, state, 0)                                                                                \
    F(I64, created_us, 0)                                                                          \
    F(I64, expires_us, 0)                                                                          \
    F(I64, spent, 0)                                                                               \
    F(I64, held, 0)                                                                                \
    F(I64, left, 0)                                                                                \
    F(I64, kept, 0)                                                                                \
    F(U32, open, 0)                                                                                \
    F(U64, calls, 0)                                                                               \
    F(U64, refused, 0)                                                                             \
    F(U32, cut_short, 0)                                                                           \
    PROTO_CHILD_SETTINGS(F)                                                                        \
    F(LEVEL, write_offs, PROTO_LEVEL_WRITE_OFFS)                                                   \
    F(I64, written_off, 0)

#endif
