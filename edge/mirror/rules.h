/* SPDX-License-Identifier: Apache-2.0
 * A worker's copy of what edges decide by for a key: the cheaper models that its org's budgets name
 * (F16), its guardrails and its prompts (F25), and the org's ceiling. Of an org that has never had any
 * of these, or the strict ceiling, nothing is known, and its version is 0.
 *
 * A reserve names the version of the copy. The ledger refuses an outdated one, and tells the key's
 * binding. Keys with the same binding share one set of rules, which the worker reads once for all calls
 * that wait. A key's binding is known for one version only. On the worker's loop thread.
 *
 * Bounds: EDGE_RULES_SETS, EDGE_RULES_KEYS, EDGE_RULES_PARTS. What was used longest ago makes room, and
 * is read again when it is needed.
 */
#ifndef HOLDFAST_EDGE_MIRROR_RULES_H
#define HOLDFAST_EDGE_MIRROR_RULES_H

#include "edge/guard/policy.h"
#include "proto/client/client.h"

#include <sys/queue.h>

enum {
    EDGE_RULES_SETS = 1024,
    EDGE_RULES_KEYS = 262144,
    EDGE_RULES_PARTS = 12, /* Compiled rules are kept until they take this part of the budget. */
    EDGE_RULES_MODELS = PROTO_MAX_candidate - 1,
    EDGE_RULES_QUERY_MS = 2000,
};

struct edge_rule_set {
    struct proto_uuid org;
    uint32_t version;
    bool strict_ceiling; /* The ledger confirms it by accepting a reserve that names `version`. */
    struct edge_policy *policy; /* NULL: there is no guardrail and no prompt */
    uint32_t n;
    char model[EDGE_RULES_MODELS][PROTO_NAME_MAX + 1];
};

/* `call` is called once; ok is false if the ledger did not answer. */
struct edge_rules_waiter {
    TAILQ_ENTRY(edge_rules_waiter) entry;
    void (*call)(void *arg, bool ok);
    void *arg;
    struct edge_rules_read *read; /* NULL: it does not wait */
};

struct edge_rules;

/* NULL: no memory. */
struct edge_rules *edge_rules_new(struct ledger_client *link, struct edge_policies *policies,
                                  const struct edge_guard_config *config);
/* Whether no question to the ledger is under way. */
bool edge_rules_is_idle(const struct edge_rules *r);
/* Only when it is idle, as after ledger_client_free. Accepts NULL. */
void edge_rules_free(struct edge_rules *r);

/* Of this key. Never NULL; valid until the current callback of the loop returns. */
const struct edge_rule_set *edge_rules_of(struct edge_rules *r, const struct proto_hash *cred);
void edge_rules_forget(struct edge_rules *r, const struct proto_hash *cred);
/* The ledger has told these versions for this key. Waits for such rules. False: the copy has them by
 * now, or there is no memory to wait. */
bool edge_rules_wait(struct edge_rules *r, const struct proto_hash *cred,
                     const struct proto_versions *now, struct edge_rules_waiter *w);
void edge_rules_unwait(struct edge_rules_waiter *w);

#endif
