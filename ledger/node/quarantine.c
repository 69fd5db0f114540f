/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/quarantine.h"

#include "ledger/node/answer.h"
#include "ledger/node/node_state.h"
#include "proto/base/log.h"
#include "proto/text/text.h"

#include <stdio.h>

static void begin(struct node *n)
{
    n->quarantine.on = true;
    n->quarantine.by_ms = 0;
    n->view.role = PUMP_FOLLOWER;
    n->view.leader = 0;
    n->exit = NODE_EXIT_DIVERGED;
    base_log(BASE_LOG_ERROR, "the node stops serving: its state differs from the majority's",
             BASE_S("difference", n->quarantine.difference), NULL);
}

/* A leader first lets another node begin to lead. */
static void end_service(struct node *n)
{
    char text[QUARANTINE_TEXT_MAX + 64];
    struct store_why why = {0};
    (void)snprintf(text, sizeof text, "state differs from the majority's %s\n",
                   n->quarantine.difference);
    if (n->io.mark && n->io.mark(n->io.ctx, text, &why) != 0)
        base_log(BASE_LOG_ERROR, "the directory could not be marked", BASE_S("cause", why.text),
                 NULL);
    if (n->view.role != PUMP_LEADER) {
        begin(n);
        return;
    }
    n->quarantine.by_ms = n->view.now.mono_ms + QUARANTINE_HANDOVER_MS;
    handover_begin(&n->handover, &n->view, 0);
}

void quarantine_judge(struct node *n)
{
    struct quarantine *q = &n->quarantine;
    enum divergence_verdict before = q->verdict;
    if (!q->heard || n->failed || q->on)
        return;
    q->heard = false;
    q->verdict = divergence_judge(&n->divergence, &n->view);
    if (q->verdict == before)
        return;
    if (q->verdict == DIVERGENCE_SOUND) {
        base_log(BASE_LOG_WARN, "a majority has the same state: the node goes on", NULL);
        return;
    }
    struct proto_text t = proto_text_over(q->difference, sizeof q->difference);
    divergence_print(&n->divergence, &t);
    if (q->verdict == DIVERGENCE_DISPUTED)
        base_log(BASE_LOG_ERROR, "states differ: nothing is decided until a majority agrees",
                 BASE_S("difference", q->difference), NULL);
    node_drop_requests(n, PROTO_REPLY_unavailable);
    q->note_ms = 0;
    if (q->verdict == DIVERGENCE_MINORITY)
        end_service(n);
}

/* A failure of consensus is reported by its next event. */
static void note_all(struct node *n)
{
    n->quarantine.note_ms = n->view.now.mono_ms + QUARANTINE_NOTE_MS;
    n->quarantine.asked = false;
    for (unsigned i = 0; i < n->view.n; i++)
        if (pump_send_notice(n->pump, n->view.now, n->view.peer[i].id) != 0)
            return;
}

void quarantine_timer(struct node *n)
{
    const struct quarantine *q = &n->quarantine;
    uint64_t now_ms = n->view.now.mono_ms;
    if (q->by_ms > 0 && (n->view.role != PUMP_LEADER || now_ms >= q->by_ms)) {
        begin(n);
        return;
    }
    bool disputed = n->divergence.verdict != DIVERGENCE_SOUND && now_ms >= q->note_ms;
    if (disputed || (q->asked && now_ms + QUARANTINE_NOTE_MS / 2 >= q->note_ms))
        note_all(n);
}
