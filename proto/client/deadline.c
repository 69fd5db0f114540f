/* SPDX-License-Identifier: Apache-2.0
 * Items that end without an answer, and the cause that their callers are told.
 */
#include "proto/client/client_state.h"

#include <stdio.h>

/* ---- the cause ---- */

/* "node 1, 3: CAUSE": node i and all after it that cannot be reached for the same reason. */
static size_t describe_cause(const struct ledger_client *c, unsigned i, char *out, size_t cap)
{
    const char *cause = ledger_channel_cause(c->channel, i);
    size_t n = 0;
    for (unsigned k = i; k < c->n_nodes && n < cap; k++)
        if (strcmp(ledger_channel_cause(c->channel, k), cause) == 0)
            n += (size_t)snprintf(out + n, cap - n, "%s%u", k == i ? " node " : ", ",
                                  (unsigned)c->nodes[k].id);
    if (n < cap)
        n += (size_t)snprintf(out + n, cap - n, ": %s", cause[0] ? cause : "it does not answer");
    return n;
}

static bool is_described(const struct ledger_client *c, unsigned i)
{
    const char *cause = ledger_channel_cause(c->channel, i);
    for (unsigned k = 0; k < i; k++)
        if (strcmp(ledger_channel_cause(c->channel, k), cause) == 0)
            return true;
    return false;
}

/* For when there is no connection, or no attempt has failed yet. */
static void describe_unreachable(const struct ledger_client *c, char *out, size_t cap)
{
    size_t n = (size_t)snprintf(out, cap, "no ledger node can be reached:");
    for (unsigned i = 0; i < c->n_nodes && n < cap; i++) {
        if (is_described(c, i))
            continue;
        if (i > 0)
            n += (size_t)snprintf(out + n, cap - n, ";");
        if (n < cap)
            n += describe_cause(c, i, out + n, cap - n);
    }
}

static bool is_any_connected(const struct ledger_client *c)
{
    for (unsigned i = 0; i < c->n_nodes; i++)
        if (ledger_channel_connected(c->channel, i))
            return true;
    return false;
}

/* Without a connection no attempt is made, so the cause of the last one may be long past. */
static void describe(const struct ledger_client *c, const struct ledger_item *item, char *out,
                     size_t cap)
{
    if (item->kind == LEDGER_STATUS && !ledger_channel_connected(c->channel, item->node)) {
        const char *cause = ledger_channel_cause(c->channel, item->node);
        (void)snprintf(out, cap, "no connection: %s", cause[0] ? cause : "it does not answer");
    } else if (c->cause[0] && is_any_connected(c)) {
        (void)snprintf(out, cap, "%s", c->cause);
    } else {
        describe_unreachable(c, out, cap);
    }
}

void ledger_give_up(struct ledger_client *c, struct ledger_item *item)
{
    const bool unknown = item->kind == LEDGER_COMMAND && item->tried;
    char cause[LEDGER_DETAIL_MAX];
    describe(c, item, cause, sizeof cause);
    ledger_item_complete(
        item, &(struct ledger_answer){.outcome = unknown ? LEDGER_UNKNOWN : LEDGER_UNAVAILABLE,
                                      .detail = cause});
}

/* ---- deadlines ---- */

void ledger_enqueue(struct ledger_client *c, struct ledger_queue *q, struct ledger_item *item)
{
    ledger_queue_push(q, item);
    if (item->deadline_ms < c->earliest_ms)
        c->earliest_ms = item->deadline_ms;
}

unsigned ledger_client_queued(const struct ledger_client *c)
{
    return c->urgent.n + c->normal.n + c->others.n;
}

/* Both return the earliest deadline of the items that are left. */
static uint64_t expire_queue(struct ledger_client *c, struct ledger_queue *q, uint64_t now_ms)
{
    uint64_t earliest = UINT64_MAX;
    struct ledger_queue late = {0};
    struct ledger_item *next;
    for (struct ledger_item *item = q->first; item; item = next) {
        next = item->next;
        if (item->deadline_ms <= now_ms) {
            ledger_queue_remove(q, item);
            ledger_queue_push(&late, item);
        } else if (item->deadline_ms < earliest) {
            earliest = item->deadline_ms;
        }
    }
    /* Only now: callbacks may change the queue. */
    while ((next = late.first) != NULL) {
        ledger_queue_remove(&late, next);
        ledger_give_up(c, next);
    }
    return earliest;
}

static uint64_t expire_attempt(struct ledger_client *c, struct ledger_attempt *a, uint64_t now_ms)
{
    uint64_t earliest = UINT64_MAX;
    for (unsigned i = 0; a->busy && i < a->n; i++) {
        struct ledger_item *item = a->items[i];
        if (item && item->deadline_ms <= now_ms) {
            a->items[i] = NULL;
            item->tried = true;
            ledger_give_up(c, item);
        } else if (item && item->deadline_ms < earliest) {
            earliest = item->deadline_ms;
        }
    }
    return earliest;
}

void ledger_expire(struct ledger_client *c, uint64_t now_ms)
{
    struct ledger_queue *const queues[] = {&c->urgent, &c->normal, &c->others};
    uint64_t earliest = UINT64_MAX, at;
    if (now_ms < c->earliest_ms)
        return;
    c->earliest_ms = UINT64_MAX; /* callbacks may submit, which lowers it */
    for (unsigned i = 0; i < 3; i++)
        if ((at = expire_queue(c, queues[i], now_ms)) < earliest)
            earliest = at;
    for (unsigned i = 0; i < c->in_flight + LEDGER_QUERY_SLOTS; i++)
        if ((at = expire_attempt(c, &c->attempt[i], now_ms)) < earliest)
            earliest = at;
    if (earliest < c->earliest_ms)
        c->earliest_ms = earliest;
}
