/* SPDX-License-Identifier: Apache-2.0
 * Prepares the start of a replay.
 *
 * With --from-backup, earlier entries are checked only for missing files, and --usage is refused.
 * So are --since, --at, --verify-receipt, --expect-head and --expect-digest for a point before the
 * backup. If the ledger's clock was set back, that point is the latest time that it had reached.
 */
#include "tools/replay/start.h"

#include "ledger/copy/format.h"
#include "ledger/core/state.h"
#include "proto/text/printed.h"
#include "tools/replay/backup.h"
#include "tools/replay/compare.h"
#include "tools/replay/execute.h"
#include "tools/replay/scratch.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

#define EARLIER_BACKUP "Give --from-backup an earlier backup, or leave it out"

/* The audited state, as it was when the replay began. */
struct audited {
    uint64_t index;
    struct proto_uuid genesis; /* The cluster that began the log; all zero if it is unknown. */
};

static bool read_audited(struct replay *r, struct audited *out)
{
    struct state_reader view;
    struct state_meta meta;
    struct core_key key;
    const void *group;
    size_t n;
    if (source_view(&r->source, &view, &meta, &r->verdict) != 0)
        return false;
    *out = (struct audited){.index = meta.applied_index};
    core_key_group(&key);
    if (state_reader_get(&view, key.b, key.n, &group, &n) == 0 && n >= sizeof out->genesis)
        memcpy(&out->genesis, group, sizeof out->genesis);
    state_reader_close(&view);
    return true;
}

static bool blame_start(struct replay *r)
{
    r->verdict.reason = REPLAY_BAD_START;
    return false;
}

/* ---- the backup ---- */

static int open_backup(struct replay *r, struct state_store **state, struct store_why *why)
{
    const char *dir = r->o->from_backup;
    struct backup_manifest manifest;
    int rv = backup_manifest_read(dir, &manifest, why);
    if (rv)
        return rv;
    r->facts.start_cluster = manifest.taken_from.cluster;
    rv = replay_backup_state(state, dir, &manifest, why);
    if (rv == 0)
        rv = format_check_state(*state, dir, why);
    if (rv == -ENOEXEC)
        return store_why_set(why, rv,
                             "%s has the first format. Give --from-backup a backup from after the "
                             "migration, or leave it out",
                             dir);
    return rv;
}

bool replay_start_load(struct replay *r)
{
    struct state_store *state = NULL;
    struct store_why why = {""};
    int rv = open_backup(r, &state, &why);
    if (rv)
        (void)blame_start(r);
    else
        rv = scratch_copy(&r->scratch, state, &why);
    state_store_close(state);
    if (rv)
        (void)replay_fail_store(&r->verdict, rv, &why);
    return rv == 0;
}

static bool open_books(struct replay *r)
{
    struct core_machine *m = r->machine.core;
    for (uint32_t i = 0; i < m->group.orgs; i++) {
        struct core_key key;
        core_key_number(&key, CORE_TABLE_org_number, i + 1);
        const struct proto_uuid *id = core_get(m, &key);
        struct core_org *org = id ? core_org_get(m, id) : NULL;
        if (!org)
            return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0,
                               "%s lacks organisation number %" PRIu32, r->o->from_backup, i + 1);
        replay_books_name(&r->books, id, core_str(org->name, org->name_n));
        replay_books_carry(&r->books, id, org->account, org->transactions);
        if (r->o->rates)
            replay_rates_carry(&r->rates, m, id, org);
    }
    if (r->books.error)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0, "%s", r->books.error);
    return replay_compare_books(r, m, "the backup of --from-backup");
}

/* A restored cluster has a new UUID, but keeps the genesis. So that is what must be equal. */
static bool check_origin(struct replay *r, const struct audited *audited)
{
    const struct replay_options *o = r->o;
    const struct proto_uuid *genesis = core_machine_cluster(r->machine.core);
    const uint64_t last = MAX(audited->index, source_last(&r->source));
    if (!core_machine_initialised(r->machine.core))
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "%s is the backup of an empty ledger: leave out --from-backup",
                           o->from_backup);
    if (!proto_uuid_none(&audited->genesis) && !proto_uuid_eq(genesis, &audited->genesis))
        return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0,
                           "%s is a backup of another cluster: it has the ledger of %s, and %s has "
                           "that of %s",
                           o->from_backup, proto_uuid_string(genesis).text, o->dir,
                           proto_uuid_string(&audited->genesis).text);
    if (r->machine.at.index > last)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "the audit begins after entry %" PRIu64 ", but %s ends at entry %" PRIu64
                           ". " EARLIER_BACKUP,
                           r->machine.at.index, o->dir, last);
    return true;
}

/* ---- options that reach before the start ---- */

static bool refuse_entry(struct replay *r, const char *option, uint64_t index)
{
    return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                       "%s names entry %" PRIu64 ", but the audit begins after entry %" PRIu64
                       ". " EARLIER_BACKUP,
                       option, index, r->machine.at.index);
}

static bool refuse_time(struct replay *r, const char *option, int64_t latest_us)
{
    return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                       "%s is too early: the audit skips entries with times up to "
                       "%s. " EARLIER_BACKUP,
                       option, proto_timestamp(latest_us).text);
}

static bool check_options(struct replay *r)
{
    const struct replay_options *o = r->o;
    const uint64_t start = r->machine.at.index;
    const int64_t latest_us = r->start_latest_us;
    if (o->has_digest && o->digest_index < start)
        return refuse_entry(r, "--expect-digest", o->digest_index);
    if (o->has_head && o->head_index < start)
        return refuse_entry(r, "--expect-head", o->head_index);
    if (o->has_receipt && o->receipt_index <= start)
        return refuse_entry(r, "the receipt", o->receipt_index);
    if (o->has_at && o->at_us < latest_us)
        return refuse_time(r, "--at", latest_us);
    if (o->has_since && o->since_us <= latest_us)
        return refuse_time(r, "--since", latest_us);
    return true;
}

/* ---- the audited log and state ---- */

static bool check_history(struct replay *r, const struct audited *audited)
{
    const uint64_t start = r->facts.start.index;
    const char *name = r->o->n_archives > 0 ? "archive" : "log";
    uint64_t first = source_first(&r->source);
    if (first == 0) /* A seeded node may have a state, and no log yet. */
        first = audited->index + 1;
    if (first <= start + 1 || source_is_kept(&r->source, start + 1))
        return true;
    const bool names_damage = !source_check_cut(&r->source, start + 1, &r->verdict);
    r->verdict.reason = REPLAY_MISSING_HISTORY;
    r->verdict.first_entry = first;
    if (names_damage)
        return false;
    if (start > 0)
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                           "entries %" PRIu64 " to %" PRIu64 " are missing between the backup of "
                           "--from-backup and the %s. Give a later backup, or --archive DIR with "
                           "those entries",
                           start + 1, first - 1, name);
    return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0,
                       "the %s begins at entry %" PRIu64
                       ": earlier entries were trimmed or set aside because of damage, or the node "
                       "was seeded; --archive DIR says where they are. 'holdfastctl status' shows "
                       "whether the node still fetches them. If they are lost, audit from now on: "
                       "take a backup with 'holdfastctl backup', and give it to --from-backup DIR",
                       name, first);
}

static bool apply_up_to(struct replay *r, struct disk_machine *m, uint64_t last)
{
    struct store_why why;
    int rv = 0;
    while (rv == 0 && m->at.index < last) {
        struct core_outcome ignored;
        if (!source_need(&r->source, m->at.index + 1, last, &r->verdict))
            return false;
        for (unsigned i = 0; rv == 0 && i < r->source.page.n; i++)
            rv = disk_machine_apply(m, &r->source.page.entries[i], &ignored, &why);
        if (rv == 0)
            rv = disk_machine_checkpoint(m, &why);
    }
    if (rv)
        (void)replay_fail_store(&r->verdict, rv == -EPROTO ? -EUCLEAN : rv, &why);
    return rv == 0;
}

/* A new backup is ahead of its node's checkpoint. A copy of that checkpoint is then brought to the
 * backup's entry, as a restart of the node would do, and is compared in its place. */
static bool catch_up(struct replay *r)
{
    struct disk_machine_config config = {.cache_records = r->changed_records};
    struct disk_machine machine = {0};
    struct store_why why;
    int rv = scratch_copy(&config.store, r->source.state, &why);
    if (rv == 0)
        rv = disk_machine_open(&machine, &config, &why);
    if (rv)
        (void)replay_fail_store(&r->verdict, rv, &why);
    const bool ok = rv == 0 && apply_up_to(r, &machine, r->facts.start.index);
    disk_machine_close(&machine);
    source_replace_state(&r->source, config.store);
    return ok;
}

/* ---- the whole ---- */

static bool start_at_backup(struct replay *r, const struct audited *audited)
{
    struct replay_facts *f = &r->facts;
    if (!replay_start_load(r))
        return false;
    if (!replay_open_machine(r, replay_observer(r)) || !check_origin(r, audited))
        return blame_start(r);
    f->start = replay_position(r);
    /* An operator can set the time back, so the last entry need not have the latest time. */
    r->start_latest_us = MAX(f->start.clock_us, r->machine.core->group.latest_us);
    f->confirmed = f->start.index - 1; /* The log has yet to confirm the backup's own chain. */
    r->trace->index = f->start.index;
    if (!check_options(r) || !replay_digest(r, &f->start_digest))
        return false;
    if (!replay_check_digest(r) || !replay_check_claims(r, &f->start) || !open_books(r))
        return blame_start(r);
    if (!replay_restores_carry(&r->restores, r->machine.core))
        return REPLAY_FAIL(&r->verdict, REPLAY_UNUSABLE, 0, "no memory");
    if (!check_history(r, audited))
        return false;
    return audited->index >= f->start.index || catch_up(r);
}

bool replay_start(struct replay *r)
{
    struct audited audited;
    if (!read_audited(r, &audited))
        return false;
    if (r->o->from_backup)
        return start_at_backup(r, &audited);
    return check_history(r, &audited) && replay_open_machine(r, replay_observer(r));
}

/* A restore forks the history: the old cluster's later backups are not part of the new one's. */
void replay_start_judge(struct replay *r)
{
    const struct replay_facts *f = &r->facts;
    const struct replay_verdict found = r->verdict;
    if (found.exit != REPLAY_MISMATCH || found.reason != REPLAY_NO_REASON ||
        f->confirmed >= f->start.index || !r->source.has_identity ||
        proto_uuid_eq(&f->start_cluster, &r->source.identity.cluster))
        return;
    r->verdict = (struct replay_verdict){.reason = REPLAY_BAD_START};
    (void)replay_fail(&r->verdict, REPLAY_MISMATCH, 0,
                      "the log does not continue the backup, which is of the cluster %s. After a "
                      "restore, begin at the restored backup or an earlier one. Found: %s",
                      proto_uuid_string(&f->start_cluster).text, found.text);
}
