/* SPDX-License-Identifier: Apache-2.0
 * What the operator offers to guardrails: the sections [moderator NAME] and [pattern NAME].
 */
#ifndef HOLDFAST_EDGE_BASE_GUARD_CONFIG_H
#define HOLDFAST_EDGE_BASE_GUARD_CONFIG_H

#include "edge/scan/scan.h"
#include "edge/target/provider.h"
#include "proto/wire/hash.h"

enum { EDGE_MODERATORS_MAX = 8, EDGE_PATTERNS_MAX = 256, EDGE_MODERATOR_TEXT = 4096 };

enum edge_moderator_kind {
    EDGE_MODERATOR_MODERATIONS, /* OpenAI's moderation API */
    EDGE_MODERATOR_CHAT,        /* a chat model that answers "safe" or "unsafe" */
    EDGE_MODERATOR_PRESIDIO,    /* Presidio's analyzer, which names ranges */
};

struct edge_moderator {
    struct edge_provider provider;
    enum edge_moderator_kind kind;
    char model[EDGE_MODERATOR_TEXT], instructions[EDGE_MODERATOR_TEXT]; /* "": none */
    char options[EDGE_MODERATOR_TEXT]; /* for Presidio: members of JSON, each after a comma */
    struct proto_hash mark;            /* of its name and of all that its verdicts depend on */
};

struct edge_guard_config {
    struct edge_moderator moderators[EDGE_MODERATORS_MAX];
    unsigned n_moderators;
    struct edge_scan_list *patterns; /* NULL: there are none */
    uint64_t patterns_mark, moderators_mark; /* See proto/message/edge_settings.h. */
};

/* *c is zero before, and must be closed in any case. 0, or a negative errno and `error`. */
__attribute__((warn_unused_result)) int edge_guard_config_read(struct edge_guard_config *c,
                                                               struct base_conf *conf,
                                                               char error[BASE_CONF_ERROR]);
void edge_guard_config_close(struct edge_guard_config *c);
/* An empty name: the first one. NULL: there is no such moderator. */
const struct edge_moderator *edge_moderator_find(const struct edge_guard_config *c,
                                                 struct proto_str name);

#endif
