/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/execute.h"

#include "tools/replay/digest.h"
#include "tools/replay/dump.h"
#include "tools/replay/scratch.h"

#include <errno.h>
#include <inttypes.h>

/* ---- observer ---- */

static void on_transfer(void *ctx, const struct core_transfer *t)
{
    struct replay *r = ctx;
    const struct replay_options *o = r->o;
    replay_books_transfer(&r->books, t);
    if (o->transactions && (!o->has_org || proto_uuid_eq(&o->org, &t->org)) &&
        (!o->has_at || t->time_us <= o->at_us))
        dump_transfer(t, o->json, !o->has_org, !r->tail);
}

static void on_call(void *ctx, const struct core_call *call)
{
    struct replay *r = ctx;
    if (r->usage.store)
        usage_note(&r->usage.notes, call);
    reports_note(&r->reports, call);
    if (r->o->itemises)
        spend_note(r, call);
}

static void on_result(void *ctx, uint64_t index, uint32_t ordinal, int64_t time_us,
                      const struct proto_command *command, const struct proto_result *result)
{
    struct replay *r = ctx;
    if (result->code != PROTO_OK)
        r->facts.refused++;
    else if (command && command->head.kind == PROTO_CMD_org_create)
        replay_books_name(&r->books, &command->head.org, command->body.org_create.name);
    else if (command && command->head.kind == PROTO_CMD_org_set &&
             proto_is_given(command->body.org_set.given, offsetof(struct proto_org_set_nth, name)))
        replay_books_name(&r->books, &command->head.org, command->body.org_set.name);
    r->rates.machine = r->machine.core;
    if (r->o->rates)
        replay_rates_result(&r->rates, index, time_us, command, result);
    if (r->o->has_receipt && index == r->o->receipt_index && ordinal == r->o->receipt_ordinal) {
        struct proto_text t = proto_text_over(r->facts.receipt, sizeof r->facts.receipt);
        dump_receipt(command, result, &t);
        r->facts.receipt_met = true; /* check_receipt compares the chain after the entry */
    }
    if (r->o->log)
        dump_result(index, ordinal, time_us, command, result, !r->tail);
}

/* The leader that made this entry names another chain than the log gives. leaders.h finds out who
 * is right. */
static void on_mismatch(void *ctx, uint64_t index, const struct proto_hash *ours,
                        const struct proto_hash *theirs)
{
    struct replay *r = ctx;
    if (!replay_leaders_contradict(&r->leaders, r->entry->index, r->entry->term, index,
                                   r->facts.confirmed, ours, theirs))
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, r->entry->index,
                          "entry %" PRIu64 ": the leaders of more than %d terms name other chains "
                          "than this log gives",
                          r->entry->index, REPLAY_LEADERS_MAX);
}

struct core_observer replay_observer(struct replay *r)
{
    return (struct core_observer){.ctx = r,
                                  .on_transfer = on_transfer,
                                  .on_call = on_call,
                                  .on_result = on_result,
                                  .on_mismatch = on_mismatch};
}

/* ---- the chain ---- */

static bool chain_is(struct replay *r, const struct core_position *at, const char *whose,
                     const struct proto_hash *want)
{
    char theirs[PROTO_HASH_TEXT], ours[PROTO_HASH_TEXT];
    if (memcmp(&at->chain, want, sizeof *want) == 0)
        return true;
    return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, r->facts.confirmed + 1,
                       "chain at entry %" PRIu64 ": %s says %s, the log gives %s", at->index, whose,
                       proto_hash_print(want, theirs), proto_hash_print(&at->chain, ours));
}

/* An entry may name the chain that its leader had at an earlier entry. */
static bool check_leader(struct replay *r, const struct proto_batch_header *h)
{
    const struct core_position *at = &r->machine.at;
    struct proto_hash chain;
    if (h->check_index >= at->index || (h->check_index == 0) != proto_hash_none(&h->check_chain))
        return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, at->index,
                           "entry %" PRIu64 ": the chain in its header is not of an earlier entry",
                           at->index);
    if (h->check_index > r->facts.confirmed &&
        core_machine_chain_at(r->machine.core, h->check_index, &chain) &&
        memcmp(&chain, &h->check_chain, sizeof chain) == 0) {
        replay_leaders_confirm(&r->leaders, at->term, h->check_index);
        if (!replay_leaders_open(&r->leaders))
            r->facts.confirmed = h->check_index;
    }
    return true;
}

static bool check_head(struct replay *r, const struct core_position *at)
{
    const uint64_t index = at->index;
    if (!r->o->has_head || index != r->o->head_index)
        return true;
    if (!chain_is(r, at, "--expect-head", &r->o->head))
        return false;
    r->facts.head_met = true;
    if (index > r->facts.confirmed)
        r->facts.confirmed = index;
    return true;
}

static bool check_receipt(struct replay *r, const struct core_position *at)
{
    const uint64_t index = at->index;
    if (!r->o->has_receipt || index != r->o->receipt_index)
        return true;
    if (!chain_is(r, at, "the receipt", &r->o->receipt_chain))
        return false;
    if (!r->facts.receipt_met)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, index,
                          "entry %" PRIu64 " has no command %" PRIu32, index,
                          r->o->receipt_ordinal);
    return r->facts.receipt_met;
}

bool replay_check_claims(struct replay *r, const struct core_position *at)
{
    return check_head(r, at) && check_receipt(r, at);
}

/* ---- the digest ---- */

bool replay_digest(struct replay *r, struct proto_hash *out)
{
    if (!replay_spill(r)) /* Only the scratch store has the records in the order of their keys. */
        return false;
    const int rv = replay_digest_scan(&r->machine, &r->machine.view, NULL, NULL, out);
    if (rv)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "the records of the machine cannot be read: %s", strerror(-rv));
    return true;
}

bool replay_check_digest(struct replay *r)
{
    const uint64_t index = r->machine.at.index;
    if (!r->o->has_digest || index != r->o->digest_index)
        return true;
    const bool at_start = index == r->facts.start.index;
    struct proto_hash digest = r->facts.start_digest;
    if (!at_start && !replay_digest(r, &digest))
        return false;
    if (memcmp(&digest, &r->o->digest, sizeof digest) == 0) {
        r->facts.digest_met = true;
        return true;
    }
    char expected[PROTO_HASH_TEXT], found[PROTO_HASH_TEXT];
    return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0,
                       "digest at entry %" PRIu64 ": --expect-digest says %s, %s gives %s", index,
                       proto_hash_print(&r->o->digest, expected),
                       at_start ? "the backup of --from-backup" : "the log",
                       proto_hash_print(&digest, found));
}

/* ---- one entry ---- */

struct core_position replay_position(const struct replay *r)
{
    struct core_position at = r->machine.at;
    at.clock_us = core_machine_time(r->machine.core);
    return at;
}

/* --at: keeps the books as they are before the first entry with a later time. */
static void keep_books_at(struct replay *r, int64_t stamp_us)
{
    const int64_t clock_us = core_machine_time(r->machine.core);
    if (!r->o->has_at || r->facts.at_kept ||
        (stamp_us > clock_us ? stamp_us : clock_us) <= r->o->at_us)
        return;
    replay_books_keep(&r->books, r->machine.core, REPLAY_AT);
    r->facts.at_kept = true;
}

bool replay_apply(struct replay *r, const struct log_entry *e, struct core_outcome *out)
{
    struct store_why why;
    int rv = disk_machine_apply(&r->machine, e, out, &why);
    if (rv == -EIO && r->facts.start.index > 0) /* The backup's records contradict each other. */
        rv = -EUCLEAN;
    if (rv == -ENOTSUP)
        (void)replay_fail_store(&r->verdict, rv, &why);
    else if (rv)
        (void)replay_fail(&r->verdict,
                          rv == -ENOMEM || rv == -EIO ? REPLAY_UNUSABLE : REPLAY_MISMATCH, e->index,
                          "%s", why.text);
    return rv == 0;
}

bool replay_execute(struct replay *r, const struct log_entry *e)
{
    struct proto_batch batch;
    struct core_outcome out;
    bool command = e->kind == ENTRY_COMMAND && proto_batch_open(&batch, e->data, e->len);
    r->entry = e;
    if (command)
        keep_books_at(r, batch.header.stamp_us);
    if (!replay_restores_before(&r->restores, r->machine.core, e))
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0, "no memory");
    if (!replay_apply(r, e, &out))
        return false;
    replay_restores_after(&r->restores, r->machine.core, e);
    r->trace->index = e->index;
    r->facts.entries++;
    r->facts.commands += out.n;
    r->facts.holds_expired += out.expired;
    const struct core_position at = replay_position(r);
    if (r->o->log)
        dump_entry(e, &at, out.n, out.expired, !r->tail);
    if (r->books.error)
        (void)replay_fail(&r->verdict, REPLAY_MISMATCH, r->books.error_index,
                          "entry %" PRIu64 ": %s", r->books.error_index, r->books.error);
    if (r->verdict.set || (command && !check_leader(r, &batch.header)) ||
        !replay_check_claims(r, &at) || !replay_check_digest(r))
        return false;
    return disk_machine_changed(&r->machine) < r->changed_records || replay_spill(r);
}

/* ---- memory ---- */

enum { RECORD_BYTES = 384 }; /* that one needs in memory, about, with its place in the tables */

/* Half of the memory is for unchanged records. The rest is for changed ones, and for their copy
 * while they are written to the scratch. */
bool replay_open_machine(struct replay *r, struct core_observer observer)
{
    const uint64_t records = r->o->memory_mib * 1024 * 1024 / RECORD_BYTES;
    const struct disk_machine_config config = {
        .store = r->scratch, .observer = observer, .cache_records = records / 2};
    struct store_why why;
    r->changed_records = records / 4;
    if (disk_machine_open(&r->machine, &config, &why) == 0)
        return true;
    return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0, "%s", why.text);
}

bool replay_spill(struct replay *r)
{
    struct store_why why;
    const bool full = disk_machine_changed(&r->machine) >= r->changed_records;
    int rv = 0;
    if (!r->scratch) {
        rv = scratch_open(&r->scratch, &why);
        if (rv == 0)
            rv = disk_machine_attach(&r->machine, r->scratch, &why);
    }
    if (rv == 0)
        rv = disk_machine_sweep(&r->machine, &why);
    if (rv)
        (void)replay_fail(&r->verdict, REPLAY_UNUSABLE, 0,
                          "the records %scannot be written to $TMPDIR: %s",
                          full ? "need more memory than --memory allows, and " : "",
                          why.text);
    return rv == 0;
}
