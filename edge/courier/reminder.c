/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/reminder.h"

#include "proto/text/str.h"

#include <stdio.h>

enum { ASK_MS = 5000, DAY_MS = 86400000 };

_Static_assert(NET_EXPIRY_TEXT - 1 <= PROTO_NAME_MAX, "a warning is the label of an alert");

void reminder_init(struct reminder *r)
{
    *r = (struct reminder){.mutex = PTHREAD_MUTEX_INITIALIZER};
}

void reminder_set_own(struct reminder *r, const struct net_expiry *own)
{
    pthread_mutex_lock(&r->mutex);
    r->own = *own;
    pthread_mutex_unlock(&r->mutex);
}

/* The warning's date is not known, so any other one comes first. */
void reminder_set_listed(struct reminder *r, struct proto_str warning)
{
    r->listed.ends_s = warning.n > 0 ? INT64_MAX : 0;
    (void)snprintf(r->listed.text, sizeof r->listed.text, "%.*s", (int)warning.n, warning.p);
}

static void on_status(void *arg, const struct ledger_answer *a)
{
    struct reminder *r = arg;
    if (a->outcome != LEDGER_ANSWERED)
        return;
    for (uint32_t i = 0; i < a->status->facts.n; i++) {
        const struct proto_fact *fact = &a->status->facts.e[i];
        if (!proto_str_is(fact->name, "expiry"))
            continue;
        struct net_expiry e = {.ends_s = fact->number};
        (void)snprintf(e.text, sizeof e.text, "%.*s", (int)fact->text.n, fact->text.p);
        net_expiry_merge(&r->of_nodes, &e);
    }
}

void reminder_tick(struct reminder *r, struct ledger_client *ledger, uint64_t now_ms)
{
    const struct ledger_node *nodes;
    if (now_ms < r->ask_ms)
        return;
    r->ask_ms = now_ms + NET_EXPIRY_LOOK_MS;
    r->of_nodes = (struct net_expiry){0};
    const unsigned n = ledger_client_nodes(ledger, &nodes);
    for (unsigned i = 0; i < n; i++)
        if (ledger_client_status(ledger, nodes[i].id, ASK_MS, on_status, r) != 0)
            return;
}

struct net_expiry reminder_due(struct reminder *r, uint64_t now_ms)
{
    if (now_ms < r->due_ms)
        return (struct net_expiry){0};
    pthread_mutex_lock(&r->mutex);
    struct net_expiry e = r->own;
    pthread_mutex_unlock(&r->mutex);
    if (now_ms < r->ask_ms) /* Otherwise the answers are from an earlier time on duty. */
        net_expiry_merge(&e, &r->of_nodes);
    net_expiry_merge(&e, &r->listed);
    return e;
}

void reminder_sent(struct reminder *r, uint64_t now_ms)
{
    r->due_ms = now_ms + (uint64_t)REMINDER_DAYS * DAY_MS;
}
