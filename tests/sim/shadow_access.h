/* SPDX-License-Identifier: Apache-2.0
 * This part of the shadow (the ledger's reference model, see shadow.h) covers two restrictions on
 * orgs, teams and members: lists of allowed models, and blocking. The API keys of a blocked team or
 * member cannot make calls. Both restrictions exist from feature level (protocol version) 8 on.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_ACCESS_H
#define HOLDFAST_TESTS_SIM_SHADOW_ACCESS_H

#include "ledger/core/core.h"

/* The shadow has room for this many teams in an org, and as many users. */
enum { SHADOW_HOLDERS = 100 };

/* These restrictions apply to all API keys of an org, a team or a member. */
struct shadow_bars {
    char models[40]; /* The allowed models are separated by commas. An empty list allows all. */
    bool blocked;
};

struct shadow_access {
    struct shadow_bars of_operator, of_org, team[SHADOW_HOLDERS], member[SHADOW_HOLDERS];
};

/* The simulator gives a key or child key a list of at most one entry. */
struct shadow_key_list {
    char s[16]; /* Empty: the key has no list. */
};

struct shadow;
struct shadow_child;
struct shadow_key;
struct shadow_org;
struct shadow_sender;

/* Returns whether the command uses lists of allowed models or blocking, and so needs feature level
 * 8. */
bool shadow_access_is_new(const struct proto_command *c);
bool shadow_access_malformed(const struct proto_command *c);
/* Returns OK, or the error code if the rules for model lists and blocking forbid the command. The
 * caller has already checked the sender's rights. */
unsigned shadow_access_may(const struct shadow *s, const struct shadow_org *o,
                           const struct shadow_sender *by, const struct proto_command *c);
/* Stores in the org the model lists and the `blocked` flags that a successful command has set. */
void shadow_access_take(struct shadow_org *o, const struct proto_command *c);
/* Checks `model` against the lists of allowed models that apply to the API key `key`, except for
 * the key's own list. Returns 0 if all of them allow the model. Otherwise it returns whose list
 * forbids the model, such as the team's (enum proto_list_owner). */
unsigned shadow_access_lacks(const struct shadow_org *o, uint32_t key,
                             const struct proto_candidate *model);
struct shadow_key_list shadow_only_entry(uint32_t n, const struct proto_allowed *models);
/* Returns whether the lists of the key, of its child (or NULL) and of all between allow `model`. */
bool shadow_key_allows(const struct shadow *s, const struct shadow_key *key,
                       const struct shadow_child *child, const struct proto_candidate *model);

#endif
