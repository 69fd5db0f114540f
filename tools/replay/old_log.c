/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/old_log.h"

#include "ledger/copy/migrated.h"
#include "ledger/core/record.h"
#include "ledger/migrate/convert.h"
#include "ledger/migrate/old_machine.h"
#include "proto/text/printed.h"
#include "proto/text/text.h"
#include "tools/replay/dump.h"
#include "tools/replay/execute.h"
#include "tools/replay/scratch.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>

/* ---- the events of the old machine ---- */
/* --at: today's machine has no accounts yet, so the books stand for them. They are compared with its
 * accounts later. */
static void keep_books_at(struct replay *r, int64_t time_us)
{
    if (!r->o->has_at || r->facts.at_kept || time_us <= r->o->at_us)
        return;
    for (struct replay_book *k = r->books.first; k; k = k->next) {
        k->tally[REPLAY_AT] = k->tally[REPLAY_NOW];
        memcpy(k->ledger[REPLAY_AT].account, k->tally[REPLAY_NOW].account,
               sizeof k->ledger->account);
    }
    r->facts.at_kept = true;
}

static void on_transfer(struct replay *r, const struct old_event *e)
{
    struct core_transfer t = {.from = e->from,
                              .to = e->to,
                              .kind = e->kind,
                              .ordinal = e->ordinal,
                              .amount = e->amount,
                              .index = e->index,
                              .time_us = e->time_us};
    memcpy(t.org.b, e->org, sizeof e->org);
    memcpy(t.ref.b, e->ref, sizeof e->ref);
    replay_observer(r).on_transfer(r, &t);
}

static void on_result(struct replay *r, const struct old_event *e, struct proto_str text)
{
    if (r->o->log)
        (void)printf("{\"index\":%" PRIu64 ",\"ordinal\":%" PRIu32
                     ",\"time\":\"%s\",%.*s,\"confirmed\":true}\n",
                     e->index, e->ordinal, proto_timestamp(e->time_us).text, (int)text.n, text.p);
    if (!r->o->has_receipt || e->index != r->o->receipt_index ||
        e->ordinal != r->o->receipt_ordinal)
        return;
    r->facts.receipt_met = true;
    if (text.n + 3 <= sizeof r->facts.receipt)
        (void)snprintf(r->facts.receipt, sizeof r->facts.receipt, "{%.*s}", (int)text.n, text.p);
}

/* Today's machine passes the entry over. It learns the members and the position from it. */
static bool pass(struct replay *r, const struct log_entry *e)
{
    struct core_outcome none;
    struct store_why why;
    r->trace->index = e->index;
    return disk_machine_apply(&r->machine, e, &none, &why) == 0 ||
           REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, e->index, "%s", why.text);
}

static bool on_applied(struct replay *r, const struct log_entry *entry, const struct old_event *e)
{
    struct core_position at = {entry->index, entry->term, e->time_us, {{0}}};
    memcpy(at.chain.b, e->chain, sizeof e->chain);
    r->facts.entries++;
    r->facts.commands += e->commands;
    r->facts.refused += e->refused;
    r->facts.holds_expired += e->expired;
    if (r->o->log)
        dump_entry(entry, &at, e->commands, e->expired, true);
    return pass(r, entry) && replay_check_claims(r, &at);
}

static int on_event(void *ctx, const struct log_entry *entry, const struct old_event *e,
                    struct proto_str text)
{
    struct replay *r = ctx;
    struct proto_uuid org;
    memcpy(org.b, e->org, sizeof org.b);
    keep_books_at(r, e->time_us);
    if (e->type == OLD_TRANSFER)
        on_transfer(r, e);
    else if (e->type == OLD_ORG)
        replay_books_name(&r->books, &org, text);
    else if (e->type == OLD_RESULT)
        on_result(r, e, text);
    else if (!on_applied(r, entry, e))
        return -ECANCELED;
    return 0;
}

/* ---- entries 1 to N ---- */
static int read_page(struct replay *r, uint64_t first, uint64_t last)
{
    return source_need(&r->source, first, last, &r->verdict) ? 0 : -ECANCELED;
}

static int execute(struct replay *r, struct old_machine *m, uint64_t last, struct store_why *why)
{
    const struct replay_options *o = r->o;
    const char *tmp = getenv("TMPDIR");
    const struct old_machine_config config = {.programs = o->old_programs,
                                              .scratch = tmp && *tmp ? tmp : "/tmp",
                                              .texts_from = o->log ? 1 : o->receipt_index,
                                              .texts_to = o->log ? last : o->receipt_index,
                                              .ctx = r,
                                              .on_event = on_event};
    int rv = old_machine_open(m, &config, why);
    while (rv == 0 && m->at.index < last) {
        rv = read_page(r, m->at.index + 1, last);
        if (rv == 0)
            rv = old_machine_apply(m, r->source.page.entries, r->source.page.n, why);
        if (r->progress)
            (void)fprintf(stderr, "\rreplay: entry %" PRIu64 " of %" PRIu64 " of b675346   ",
                          m->at.index, last);
    }
    if (!r->facts.head_met)
        r->facts.confirmed = m->confirmed;
    return rv ? rv : old_machine_finish(m, why);
}

/* Entry N + 1 must name what the old entries give. */
static int compare(struct replay *r, struct old_machine *m, const struct core_migration *named,
                   struct store_why *why)
{
    const struct convert_input in = {&m->view, m->at.clock_us, named->head.cluster,
                                     named->head.from_state != 0};
    struct core_migration_head head;
    struct proto_batch b;
    int rv = read_page(r, named->last + 1, named->last + 1);
    if (rv)
        return rv;
    const struct log_entry *e = r->source.page.entries;
    if (!proto_batch_open(&b, e->data, e->len) || b.header.stamp_us != m->at.clock_us ||
        memcmp(&b.header.check_chain, &m->at.chain, sizeof m->at.chain) != 0)
        return store_why_set(why, -EUCLEAN,
                             "chain at entry %" PRIu64 ": the migration names another one than the "
                             "entries of b675346 give",
                             named->last);
    r->facts.confirmed = named->last;
    rv = convert(&in, NULL, NULL, &head, why);
    if (rv == 0 && memcmp(&head, &named->head, sizeof head) != 0)
        return store_why_set(why, -EUCLEAN,
                             "entry %" PRIu64 " names other records than the entries of b675346 "
                             "give",
                             named->last + 1);
    return rv;
}

/* ---- a backup of the first format ---- */
static int add_item(void *writer, struct proto_str item)
{
    const size_t klen = (uint8_t)item.p[0];
    return scratch_add(writer, item.p + 1, klen, item.p + 1 + klen, item.n - 1 - klen);
}

static int convert_state(struct state_store **out, struct state_reader *old,
                         const struct state_meta *meta, struct store_why *why)
{
    const struct convert_input in = {.old = old, .clock_us = meta->clock_us, .from_state = true};
    struct core_migration_head head;
    const int rv = scratch_open(out, why);
    if (rv)
        return rv;
    struct scratch_writer writer = {.store = *out, .meta = *meta, .why = why};
    return scratch_finish(&writer, convert(&in, add_item, &writer, &head, why));
}

/* Converts the old machine's state and the backup's, to compare them like any others. */
static int convert_both(struct replay *r, struct old_machine *m, struct store_why *why)
{
    const struct state_meta ours = {m->at.index, m->at.term,      m->at.clock_us,
                                    m->at.chain, r->machine.conf, false};
    struct state_store *converted = NULL;
    struct state_reader view;
    struct state_meta theirs;
    if (source_view(&r->source, &view, &theirs, &r->verdict) != 0)
        return -ECANCELED;
    int rv = convert_state(&converted, &view, &theirs, why);
    state_reader_close(&view);
    source_replace_state(&r->source, converted);
    if (rv == 0)
        rv = convert_state(&r->scratch, &m->view, &ours, why);
    if (rv)
        return rv;
    disk_machine_close(&r->machine);
    return replay_open_machine(r, replay_observer(r)) && replay_check_digest(r) ? 0 : -ECANCELED;
}

/* ---- the whole ---- */
static bool prove(struct replay *r, const struct core_migration *named)
{
    struct old_machine m;
    struct store_why why = {""};
    void (*const on_sigpipe)(int) = signal(SIGPIPE, SIG_IGN); /* the child may end */
    int rv = execute(r, &m, named->last, &why);
    if (rv == 0)
        rv = r->source.first_format ? convert_both(r, &m, &why) : compare(r, &m, named, &why);
    if (rv == 0)
        r->usage.begins = (struct usage_mark){named->last, m.at.clock_us};
    old_machine_close(&m);
    (void)signal(SIGPIPE, on_sigpipe);
    if (rv) /* an earlier verdict stays */
        (void)replay_fail(&r->verdict, rv == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE,
                          rv == -EUCLEAN ? r->facts.confirmed + 1 : 0, "%s", why.text);
    return rv == 0;
}

/* The state tells where the migration is. If it does not, the log is searched. */
static int find(struct replay *r, struct core_migration *out, struct store_why *why)
{
    const uint8_t key = CORE_TABLE_migration;
    const struct whole_log log = {.log = r->source.log, .archive = r->source.part[0]};
    struct migrated found = {0};
    struct state_reader view;
    const void *value;
    size_t n;
    int rv = state_reader_open(&view, r->source.state, why);
    if (rv)
        return rv;
    if (state_reader_get(&view, &key, 1, &value, &n) == 0 && n == sizeof *out)
        memcpy(&found.migration, value, n);
    else if (!log.log || migrated_find(&log, &found, why) != 0) /* the scan names the damage */
        found.migration.last = 0;
    state_reader_close(&view);
    *out = found.migration;
    return 0;
}

void replay_old_log_pass(struct replay *r)
{
    struct core_migration named;
    struct store_why why;
    if (find(r, &named, &why) == 0 && named.last != 0)
        (void)core_machine_expect_migration(r->machine.core, named.last, named.id);
}

bool replay_old_log(struct replay *r)
{
    struct core_migration named;
    struct store_why why;
    int rv = find(r, &named, &why);
    if (rv)
        return !replay_fail_store(&r->verdict, rv, &why);
    if (r->source.first_format)
        named.last = source_last(&r->source);
    if (named.last == 0 || !core_machine_expect_migration(r->machine.core, named.last, named.id))
        return true;
    r->trace->phase = REPLAY_EXECUTING;
    r->facts.migrated = named.last;
    if (!prove(r, &named))
        return false;
    if (r->o->has_digest && !r->facts.digest_met && r->o->digest_index <= named.last)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "--expect-digest names an entry from before the migration: give the "
                           "chain of that audit to --expect-head instead");
    return true;
}
