/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/tracer.h"

#include "ledger/usage/fact.h"
#include "proto/base/check.h"
#include "proto/wire/chain.h"

/* Callers choose the ids of their holds. So one belongs to the org that has used it first. */
static bool is_ours(const struct tracer *t, const struct proto_uuid *org,
                    const struct proto_uuid *hold)
{
    return hold && proto_uuid_eq(hold, &t->hold) &&
           (proto_uuid_none(&t->org) || proto_uuid_eq(org, &t->org));
}

static void on_call(void *ctx, const struct core_call *call)
{
    struct tracer *t = ctx;
    t->last_fact = usage_next_id(t->last_fact, call->index);
    if (t->last_fact == t->fact && call->hold) {
        t->org = *call->org;
        t->hold = *call->hold;
    }
    if (!is_ours(t, call->org, call->hold))
        return;
    t->event = call->event;
    if (call->event == PROTO_EVENT_REFUSED || call->event == PROTO_EVENT_ADJUSTED)
        return;
    t->org = *call->org;
    if (call->event == PROTO_EVENT_OPENED)
        return;
    t->state = TRACER_WAITING;
    t->index = call->index;
    t->wants_result = t->by_command = call->command != NULL;
}

static void on_result(void *ctx, uint64_t index, uint32_t ordinal, int64_t time_us,
                      const struct proto_command *command, const struct proto_result *result)
{
    struct tracer *t = ctx;
    (void)index, (void)time_us, (void)command, (void)result;
    if (t->wants_result)
        t->ordinal = ordinal;
    t->wants_result = false;
}

static void on_leaf(void *ctx, const struct proto_tree *tree, const struct proto_hash *leaf,
                    const struct proto_ending *ending)
{
    struct tracer *t = ctx;
    struct proof *p = t->proof;
    if (ending ? is_ours(t, &ending->org, &ending->hold) : t->by_command) {
        t->state = TRACER_IN_TREE;
        t->tree = *tree;
        p->to_head = (struct proto_path){.leaf = tree->leaves};
        p->heads = 0;
        p->by_ledger = ending != NULL;
        if (ending)
            p->ending = *ending;
    }
    if (t->state == TRACER_IN_TREE)
        proto_tree_add(&t->tree, *leaf, &p->to_head);
}

static void on_head(void *ctx, const struct proto_head_row *head)
{
    struct tracer *t = ctx;
    struct proof *p = t->proof;
    if (t->state == TRACER_IN_TREE)
        (void)proto_tree_root(&t->tree, &p->to_head);
    else if (t->state != TRACER_HEADED)
        return;
    t->too_far = p->heads == PROOF_HEADS_MAX;
    if (t->too_far)
        return;
    p->head[p->heads++] = *head;
    p->end = head->hash;
    t->state = !t->saved || memcmp(t->saved, &head->hash, sizeof head->hash) == 0 ? TRACER_WHOLE
                                                                                  : TRACER_HEADED;
}

static void on_mismatch(void *ctx, uint64_t index, const struct proto_hash *ours,
                        const struct proto_hash *theirs)
{
    struct tracer *t = ctx;
    (void)ours, (void)theirs;
    t->mismatch = index;
}

struct core_observer tracer_observer(struct tracer *t)
{
    return (struct core_observer){.ctx = t,
                                  .on_call = on_call,
                                  .on_result = on_result,
                                  .on_mismatch = on_mismatch,
                                  .on_leaf = on_leaf,
                                  .on_head = on_head};
}

/* Copies the command and its result, and finds their path in the entry's tree. */
static void take_command(struct tracer *t, struct proto_str payload, const struct core_outcome *out)
{
    struct proof *p = t->proof;
    struct proto_tree tree = {0};
    struct proto_batch batch;
    CHECK(proto_batch_open(&batch, payload.p, payload.n)); /* the machine has read it */
    p->to_entry = (struct proto_path){.leaf = t->ordinal};
    for (uint32_t i = 0; i < out->n; i++) {
        const uint8_t *result = out->results + out->items[i].offset;
        struct proto_str command;
        struct proto_hash leaf;
        CHECK(proto_batch_next(&batch, &command));
        proto_chain_leaf(command.p, command.n, result, out->items[i].length, &leaf);
        proto_tree_add(&tree, leaf, i >= t->ordinal ? &p->to_entry : NULL);
        if (i != t->ordinal)
            continue;
        CHECK(command.n <= sizeof p->command); /* by the bounds of its fields */
        p->command_n = command.n;
        p->result_n = out->items[i].length;
        memcpy(p->command, command.p, p->command_n);
        memcpy(p->result, result, p->result_n);
    }
    proto_tree_add(&tree, out->tail, &p->to_entry);
    (void)proto_tree_root(&tree, &p->to_entry);
}

void tracer_entry(struct tracer *t, struct core_machine *m, struct proto_str payload,
                  const struct core_outcome *out, const struct proto_hash *before)
{
    struct proof *p = t->proof;
    struct core_position at;
    if (!t->by_command)
        return;
    t->by_command = false;
    core_machine_position(m, &at);
    take_command(t, payload, out);
    p->before = *before;
    p->term = at.term;
    p->clock_us = at.clock_us;
    p->ending = (struct proto_ending){.time_us = core_machine_time(m), .index = at.index};
}
