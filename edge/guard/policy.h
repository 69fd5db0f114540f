/* SPDX-License-Identifier: Apache-2.0
 * A policy: all guardrails and prompts that count for a key, ready for use. It never changes. The
 * worker's copy of the rules and each running call have a reference. Any thread may read it, but only
 * one may take and release references.
 */
#ifndef HOLDFAST_EDGE_GUARD_POLICY_H
#define HOLDFAST_EDGE_GUARD_POLICY_H

#include "edge/base/guard_config.h"
#include "proto/http/memory.h"
#include "proto/message/query.h"

/* The policies of one worker share their compiled word lists here. They count in its budget. */
struct edge_policies {
    struct http_memory *memory;
    size_t bytes; /* All policies and lists take so much. */
    LIST_HEAD(, edge_words) lists;
};

struct edge_guardrail {
    char name[PROTO_NAME_MAX + 1];
    uint8_t action[PROTO_DETECTOR_COUNT];
    uint32_t where;
    enum proto_whole_request whole_request;
    uint32_t kinds; /* EDGE_SCAN_BITs: all but the kinds of personal data that it leaves out */
    bool bare_phones, spare_examples;
    struct edge_scan_list *words; /* NULL: none */
    struct edge_words *shared;    /* It owns `words`. */
    const struct edge_moderator *moderator;
    bool moderate_answers;
};

struct edge_policy {
    unsigned references, n;
    struct proto_hash id; /* of the guardrails, as far as they decide what a scan finds */
    struct edge_guardrail rails[PROTO_GUARD_LEVELS];
    const char
        *missing;    /* static text: what it needs, and this edge does not have; NULL: nothing */
    uint8_t restore; /* enum proto_restore */
    uint8_t moderates_answers; /* the strictest action of a moderator on an answer */
    struct edge_policy_place {
        struct edge_scan_query query; /* what any of the guardrails looks for there */
        const struct edge_scan_list *lists[PROTO_GUARD_LEVELS + 1];
        uint32_t
            actions; /* the set of the actions that a finding can cause; 0: nothing is scanned */
    } at[PROTO_PLACE_LAST + 1];
    struct base_buf prompt; /* as inside a JSON string, with a NUL; empty: none */
    struct edge_policies *all;
    struct http_claim claim; /* It counts the policy without its lists. */
    size_t bytes;            /* The policy keeps so much memory in use, with its lists. */
};

/* What a finding causes, and which guardrail says so. */
struct edge_verdict {
    enum proto_action action;
    enum proto_detector detector;
    const struct edge_guardrail *rail;
};

/* Has one reference, and counts in the share of `org`. The configuration and `all` must outlive it.
 * NULL: no memory. */
struct edge_policy *edge_policy_new(struct edge_policies *all, const struct proto_uuid *org,
                                    const struct proto_rules_row *rules,
                                    const struct edge_guard_config *config);
void edge_policy_release(struct edge_policy *p); /* accepts NULL */

enum proto_action edge_guardrail_action(const struct edge_guardrail *rail,
                                        enum proto_detector detector, enum proto_place place);
/* The strictest one of all guardrails. f: of that place's query; NULL: an attachment. */
struct edge_verdict edge_policy_judge(const struct edge_policy *p, enum proto_place place,
                                      const struct edge_scan_finding *f);
/* Whether a text of that place must be scanned before it may pass. */
static inline bool edge_policy_stops(const struct edge_policy *p, enum proto_place place)
{
    return p->at[place].actions >= 1u << PROTO_ACTION_redact;
}

#endif
