/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/faults.h"

#include "ledger/node/admission.h"
#include "ledger/node/node_state.h"

#include <stdarg.h>
#include <stdio.h>

const char *fault_word(enum fault which)
{
#define X(word) #word,
    static const char *const words[] = {NODE_FAULTS(X)};
#undef X
    return words[which];
}

void faults_set(struct faults *f, enum fault which, enum fault_weight weight, const char *format,
                ...)
{
    char *text = f->text[which];
    va_list ap;
    f->weight[which] = weight;
    va_start(ap, format);
    const int n = vsnprintf(text, sizeof f->text[0], format, ap);
    va_end(ap);
    if (n < (int)sizeof f->text[0])
        return;
    for (size_t end = sizeof f->text[0] - 1; end > 0 && (text[end - 1] & 0x80); end--)
        text[end - 1] = '\0'; /* half a character would make the status unreadable */
}

void node_watch_log(struct node *n)
{
    const uint64_t stored = pump_last_stored(n->pump);
    if (stored >= n->view.last)
        n->stall = (struct stall){0};
    else if (n->stall.since_ms == 0 || n->stall.stored != stored)
        n->stall = (struct stall){stored, n->view.now.mono_ms};
}

/* While one slow write follows another, they explain why the node lags. */
static void report_slow_disk(const struct node *n, struct faults *out)
{
    const struct slow_disk *d = &n->slow_disk;
    const bool explains_lag = d->slow.sum_ms > 0 && d->index != 0;
    const char *effect = "so it lets other nodes lead";
    if (n->view.role == PUMP_LEADER)
        effect = "and it leads, because no majority is faster";
    faults_set(out, FAULT_slow_disk, explains_lag ? FAULT_CAUSE : FAULT_UNWELL,
               "its disk has taken up to %u ms for a write, %s: check the disk",
               (unsigned)d->slow.longest_ms, effect);
}

void node_faults(const struct node *n, struct faults *out)
{
    const uint64_t stalled_ms = n->view.now.mono_ms - n->stall.since_ms;
    const enum gone_back_phase phase = pump_gone_back(n->pump)->phase;
    *out = (struct faults){0};
    const bool stalled = n->stall.since_ms > 0 && n->stall.stored == pump_last_stored(n->pump) &&
                         stalled_ms >= FAULT_STALLED_MS;
    if (stalled && !n->quarantine.on)
        faults_set(out, FAULT_stalled, FAULT_CAUSE,
                   "its disk has not finished a write for %u s%s: fix the disk, or stop this node",
                   (unsigned)(stalled_ms / 1000),
                   n->view.role == PUMP_LEADER ? ", and it leads, so no call is served" : "");
    else if (n->slow_disk.ill && !n->quarantine.on)
        report_slow_disk(n, out);
    if (phase != GONE_BACK_SOUND)
        faults_set(out, FAULT_gone_back, FAULT_CAUSE,
                   "it was put back to an old copy of its data, and does not vote until it has "
                   "caught up. %s",
                   phase == GONE_BACK_ASKS
                       ? "It waits for the other nodes: start all of them. If its copy names "
                         "nodes that have left the cluster, seed it"
                       : "It waits for a leader's log. If that no longer reaches back, seed it");
    if (node_yields(n))
        faults_set(out, FAULT_two_ledgers, FAULT_CAUSE,
                   "this is the new ledger, but the cluster that it has replaced has never "
                   "stopped working. New calls are refused here until one of the two is stopped");
    if (n->io.faults)
        n->io.faults(n->io.ctx, out);
}
