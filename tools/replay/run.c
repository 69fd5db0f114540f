/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/run.h"

#include "proto/base/clock.h"
#include "tools/replay/committed.h"
#include "tools/replay/compare.h"
#include "tools/replay/dump.h"
#include "tools/replay/execute.h"
#include "tools/replay/judge.h"
#include "tools/replay/old_log.h"
#include "tools/replay/start.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

enum {
    NEAR_ENTRIES = 20000, /* so close to the node's state, its view stays open */
    ROUNDS_MAX = 64,      /* to reach the state of a live node, which moves on */
};
#define PROGRESS_NS UINT64_C(250000000)

/* ---- many entries ---- */

void replay_show_progress(struct replay *r, uint64_t last)
{
    uint64_t now = base_mono_ns();
    if (!r->progress || now - r->progress_ns < PROGRESS_NS)
        return;
    double rate =
        (double)(r->facts.commands - r->progress_commands) * 1e9 / (double)(now - r->progress_ns);
    (void)fprintf(stderr,
                  "\rreplay: entry %" PRIu64 " of %" PRIu64 ", %" PRIu64
                  " commands, %.0f commands/s   ",
                  r->machine.at.index, last, r->facts.commands, rate);
    r->progress_ns = now;
    r->progress_commands = r->facts.commands;
}

static bool execute_page(struct replay *r)
{
    const struct log_page *page = &r->source.page;
    for (unsigned i = 0; i < page->n; i++) {
        const struct log_entry *e = &page->entries[i];
        if (r->tail && term_runs_append(&r->tail_terms, e->index, e->term) != 0)
            return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0, "no memory");
        if (!replay_execute(r, e) ||
            !replay_usage_write(&r->usage, r->machine.core, false, &r->verdict))
            return false;
        reports_follow(r);
    }
    return true;
}

/* Executes the entries up to `last`. false: the verdict has the reason. */
static bool execute_to(struct replay *r, uint64_t last)
{
    while (r->machine.at.index < last) {
        if (!source_need(&r->source, r->machine.at.index + 1, last, &r->verdict) ||
            !execute_page(r))
            return false;
        replay_show_progress(r, last);
    }
    return true;
}

/* ---- to the index of the node's state ---- */

static bool check_reach(struct replay *r, uint64_t to)
{
    const uint64_t last = source_last(&r->source);
    if (to == r->machine.at.index)
        return true;
    if (to > last && r->source.log && r->source.parts > 0 && log_store_first(r->source.log) == 0)
        (void)replay_fail(&r->verdict, REPLAY_UNUSABLE, 0,
                          "the archive ends at entry %" PRIu64 ", the node was seeded at entry "
                          "%" PRIu64 " and has no log yet",
                          last, to);
    else if (to < r->machine.at.index || to > last)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, last + 1,
                          "the state stands at entry %" PRIu64 ", the log ends at %" PRIu64, to,
                          last);
    return !r->verdict.set;
}

/* Executes the log up to the node's state, and leaves a view of it open. A live node writes new
 * checkpoints meanwhile. So a view that is far away is closed and only its index is approached; the
 * next round has a shorter way. */
static bool reach_state(struct replay *r, struct state_reader *view, struct state_meta *meta)
{
    for (unsigned round = 0; round < ROUNDS_MAX; round++) {
        if (source_view(&r->source, view, meta, &r->verdict) != 0)
            return false;
        const uint64_t to = meta->applied_index;
        bool ok = source_refresh(&r->source, &r->verdict) == 0 && check_reach(r, to);
        bool near = !r->source.live || to - r->machine.at.index <= NEAR_ENTRIES;
        if (ok && near && execute_to(r, to))
            return true;
        state_reader_close(view);
        if (!ok || near || !execute_to(r, to))
            return false;
    }
    return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                       "the node writes faster than its log can be replayed here");
}

static bool compare_state(struct replay *r)
{
    struct state_reader view = {0};
    struct state_meta meta = {0};
    r->trace->phase = REPLAY_EXECUTING;
    if (!reach_state(r, &view, &meta))
        return false;
    r->trace->phase = REPLAY_COMPARING;
    r->facts.applied = replay_position(r);
    r->facts.committed = r->facts.applied;
    replay_books_keep(&r->books, r->machine.core, REPLAY_COMMITTED);
    bool ok = true;
    if (meta.applied_index > 0) {
        ok = replay_compare(r, &view, &meta);
        r->facts.compared = true;
        if (ok)
            replay_leaders_confirm(&r->leaders, 0, meta.applied_index);
        if (ok && meta.applied_index > r->facts.confirmed && !replay_leaders_open(&r->leaders))
            r->facts.confirmed = meta.applied_index;
    }
    state_reader_close(&view);
    return ok && replay_usage_write(&r->usage, r->machine.core, true, &r->verdict);
}

/* ---- to the end of the log ---- */

/* Whether a live node has replaced entries of the tail since they were read. A new leader may
 * overwrite entries that are not committed. Entries of equal index and term are equal (Raft's log
 * matching). */
static bool tail_was_replaced(struct replay *r)
{
    struct replay_verdict ignored = {0};
    if (!r->source.live)
        return false;
    const uint64_t last = log_store_last(r->source.log);
    const uint64_t last_term = log_store_term(r->source.log, last);
    if (source_refresh(&r->source, &ignored) != 0)
        return false;
    if (log_store_term(r->source.log, last) != last_term) /* It may not have been read yet. */
        return true;
    for (uint64_t i = term_runs_first(&r->tail_terms); i != 0 && i <= r->tail_terms.last; i++)
        if (log_store_term(r->source.log, i) != term_runs_of(&r->tail_terms, i))
            return true;
    return false;
}

static bool execute_committed(struct replay *r)
{
    r->trace->phase = REPLAY_TAIL;
    if (!execute_to(r, replay_committed(r)))
        return false;
    r->facts.committed = replay_position(r);
    replay_books_keep(&r->books, r->machine.core, REPLAY_COMMITTED);
    return replay_compare_books(r, r->machine.core, "the machine") &&
           (!r->o->itemises || spend_finish(r));
}

static bool execute_tail(struct replay *r)
{
    r->tail = true;
    if (!execute_to(r, source_last(&r->source))) {
        if (!tail_was_replaced(r))
            return false;
        r->facts.tail_replaced = true;
        r->verdict = (struct replay_verdict){0};
    }
    r->facts.last = replay_position(r);
    replay_books_keep(&r->books, r->machine.core, REPLAY_NOW);
    if (r->facts.tail_replaced) /* the machine has executed entries that are gone */
        return true;
    if (!replay_compare_books(r, r->machine.core, "the machine"))
        return false;
    const int64_t drift = core_machine_drift(r->machine.core);
    if (drift != 0)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, 0, "the machine's own drift is %" PRId64,
                          drift);
    judge_reach(r);
    return !r->verdict.set;
}

/* ---- the whole ---- */

static bool begin(struct replay *r)
{
    r->trace->cannot_open = source_open(&r->source, r->o, &r->verdict) != 0;
    if (r->trace->cannot_open || !replay_start(r))
        return false;
    r->began = true;
    if (r->o->usage && !replay_usage_open(&r->usage, r->o->usage, &r->verdict))
        return false;
    if (r->o->itemises && !spend_begin(r))
        return false;
    if (!r->o->from_backup && !replay_old_log(r))
        return false;
    if (!r->o->usage)
        reports_begin(r);
    return true;
}

void replay_run(struct replay *r, const struct replay_options *o, struct replay_trace *trace)
{
    *r = (struct replay){.o = o, .trace = trace, .started_ns = base_mono_ns()};
    r->books.since_us = o->since_us;
    r->books.until_us = o->has_at ? o->at_us : INT64_MAX;
    r->progress = o->progress || (isatty(STDERR_FILENO) && !o->log);
    r->progress_ns = r->started_ns;
    r->facts.marked = diverged_read(o->dir, r->facts.mark);
    term_runs_init(&r->tail_terms);
    if (o->transactions && !o->json)
        dump_transfer_head(!o->has_org);
    if (begin(r) && compare_state(r) && execute_committed(r) && execute_tail(r)) {
        reports_end(r);
        judge_emptiness(r);
        judge_identity(r);
        judge_rates(r);
    }
    judge_leaders(r);
    replay_start_judge(r);
    if (o->has_at && !r->facts.at_kept && r->machine.core)
        replay_books_keep(&r->books, r->machine.core, REPLAY_AT);
    if (r->progress)
        (void)fputs("\r\033[K", stderr);
    r->facts.seconds = (double)(base_mono_ns() - r->started_ns) / 1e9;
    r->verdict.after = r->facts.confirmed;
    trace->phase = REPLAY_DONE;
}

void replay_close(struct replay *r)
{
    disk_machine_close(&r->machine);
    state_store_close(r->scratch);
    replay_restores_close(&r->restores);
    replay_books_close(&r->books);
    replay_usage_close(&r->usage);
    reports_close(&r->reports);
    spend_close(&r->spend);
    replay_rates_close(&r->rates);
    term_runs_close(&r->tail_terms);
    source_close(&r->source);
}
