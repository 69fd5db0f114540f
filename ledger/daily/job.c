/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/daily/job.h"

#include "ledger/copy/damage.h"
#include "ledger/copy/seed_client.h"
#include "ledger/daily/schedule.h"
#include "ledger/store/files.h"
#include "ledger/store/repairs.h"
#include "proto/base/clock.h"

#include <errno.h>

static int copy_node(struct daily_job *j, struct store_why *why)
{
    const struct node_config *c = j->config;
    const struct node_identity id = {
        .cluster = c->cluster.uuid, .group = c->cluster.group, .node = c->id};
    struct seed_client client;
    if (seed_client_open_all(&client, c, why) != 0)
        seed_client_close(&client); /* Without certificates, the backup asks nobody. */
    const struct committed_sources sources = {
        .link = seed_client_link(&client), .nodes = client.node, .n = client.n};
    const int rv =
        backup_take_sharing(c->data, j->fresh.path, &id, &sources, &j->shared, &j->fresh.m, why);
    seed_client_close(&client);
    if (rv == 0 && j->fresh.m.no_usage.text[0])
        (void)store_why_set(&j->flaw, 0, "the usage store is not copied: %s",
                            j->fresh.m.no_usage.text);
    return rv;
}

/* A run that lacks room sets the state to DAILY_SKIPPED. */
static int back_up(struct daily_job *j, struct store_why *why)
{
    char path[PATH_MAX];
    int hold = -1;
    int rv = log_store_hold(files_path(j->config->data, "log", path), &hold, why);
    if (rv == 0)
        rv = daily_log_plan(j, daily_folder_scratch(j, path), why);
    if (rv == 0)
        rv = daily_room_check(j, NULL, why);
    if (rv == -ENOSPC && daily_folder_make_room(j))
        rv = 0;
    if (rv == -ENOSPC)
        j->record.state = DAILY_SKIPPED;
    if (rv == 0)
        rv = copy_node(j, why);
    archive_close(j->shared.files);
    log_store_unhold(hold);
    return rv;
}

/* Another attempt would find the same, so the next one is tomorrow's. */
static int note_drift(struct daily_job *j, struct store_why *why)
{
    struct daily_record *r = &j->record;
    r->due_us = daily_next_start(j->config, base_wall_us());
    if (!r->drift.text[0]) {
        r->drift = *why;
        (void)daily_folder_rename(j, ".drift", why);
    }
    /* Any client reads the problem, and the finding may name an organisation's amounts. */
    return store_why_set(why, -EBADMSG, "its audit has found drift");
}

/* A gap stops no backup, but each run names it until it is closed or accepted. */
static void note_gap(struct daily_job *j)
{
    struct daily_record *r = &j->record;
    if (!j->has_gap) {
        r->before_gap[0] = '\0';
        return;
    }
    const bool continues_last_backup = j->shared.backup != NULL;
    if (!continues_last_backup && !r->before_gap[0])
        memcpy(r->before_gap, r->backup, sizeof r->before_gap);
    if (!j->flaw.text[0])
        (void)store_why_set(&j->flaw, 0,
                            "the log has a gap at a damaged segment. Wait for its repair, or "
                            "accept it with --clear-drift");
}

static void note_success(struct daily_job *j, const struct daily_audit *audit)
{
    struct daily_record *r = &j->record;
    const struct backup_manifest *m = &j->fresh.m;
    note_gap(j);
    r->state = j->flaw.text[0] ? DAILY_FLAWED : DAILY_OK;
    r->problem = j->flaw;
    r->due_us = daily_next_start(j->config, base_wall_us());
    memcpy(r->backup, j->fresh.path, sizeof r->backup);
    r->off_disk = daily_room_is_off_disk(j);
    memcpy(r->digest, audit->digest, sizeof r->digest);
    r->backup_us = m->taken_us;
    r->audited_us = m->current ? m->taken_us : m->time_us;
    r->index = (int64_t)m->index;
    r->assumed = audit->assumed;
    r->accepted = audit->accepted;
    if (j->clears_drift)
        r->drift = (struct store_why){""};
}

static int run_steps(struct daily_job *j, struct store_why *why)
{
    struct daily_audit audit;
    int rv = daily_folder_open(j, why);
    if (rv)
        return rv;
    daily_folder_read(j);
    j->has_gap = log_gap_read(j->config->data).first != 0;
    rv = back_up(j, why);
    if ((rv == -EUCLEAN || rv == -ERANGE) && !damage_find_in_state(j->config->data, why))
        (void)damage_find_in_log(j->config->data, why);
    if (rv)
        return rv;
    daily_log_reread_archive(j);
    daily_forks_find(j);
    daily_folder_prune(j, DAILY_UNAUDITED);
    rv = daily_own_log_check(j, why);
    if (rv == 0)
        rv = daily_audit(j, &audit, why);
    if (rv == -EBADMSG)
        return note_drift(j, why);
    if (rv == 0)
        rv = daily_folder_rename(j, "", why);
    if (rv == 0)
        note_success(j, &audit);
    return rv;
}

void daily_job_run(struct daily_job *j)
{
    struct store_why why = {""};
    j->record.state = DAILY_FAILED;
    const int rv = run_steps(j, &why);
    if (rv)
        j->record.problem = why;
    j->record.running = false;
    if (daily_record_write(j->config, &j->record, &why) == 0 && rv == 0)
        daily_folder_prune(j, "");
    archive_close(j->archive);
}
