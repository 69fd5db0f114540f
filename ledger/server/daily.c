/* SPDX-License-Identifier: Apache-2.0
 * The node's side of the daily job (ledger/daily): it publishes the job's records, and keeps the log
 * that the next backup needs. It runs on the loop thread, where the small records are always cached.
 */
#include "ledger/server/server_state.h"

#include "ledger/daily/schedule.h"
#include "proto/base/clock.h"
#include "proto/base/folder_id.h"
#include "proto/message/daily_bill.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/param.h>
#include <unistd.h>

enum { LOOK_EVERY_MS = 1000, MEASURED_AFTER_MS = 5 * DISK_SPACE_EVERY_MS };

/* Without a record the configuration counts, so that a job that never starts becomes overdue. */
static void read_record(struct server *s, struct daily_record *r)
{
    const struct node_config *config = s->node.config;
    const int rv = daily_record_read(config, r);
    if (s->daily.first_due_us == 0)
        s->daily.first_due_us = daily_next_start(config, base_wall_us());
    if (rv != 0)
        r->off_disk = config->backup_copied;
    if (rv == -ENOENT && config->backup_daily) {
        r->state = DAILY_WAITING;
        r->due_us = s->daily.first_due_us;
        r->chosen_folder = daily_is_chosen_folder(config, config->backup_folder);
    } else if (rv == -EUCLEAN || rv == -EIO || rv == -EACCES) {
        r->state = DAILY_FAILED;
        r->problem = (struct store_why){"the file DAILY in its data directory cannot be read"};
    }
}

static struct daily_facts facts_of(const struct daily_record *r)
{
    struct daily_facts f = {.state = r->state,
                            .backup_us = r->backup_us,
                            .audited_us = r->audited_us,
                            .chosen_folder = r->chosen_folder,
                            .drift = r->drift.text[0] != '\0',
                            .forked = r->fork[0] != '\0'};
    attention_copy_text(f.problem, sizeof f.problem, proto_str_of(r->problem.text));
    if (r->state < DAILY_SKIPPED && daily_is_overdue(r, base_wall_us())) {
        f.state = DAILY_OVERDUE;
        (void)snprintf(f.problem, sizeof f.problem, "the run of %.10s has not %s",
                       proto_timestamp(r->due_us).text, r->running ? "ended" : "begun");
    }
    return f;
}

static void read_bill(const char *data, enum daily_account account, struct daily_facts *f)
{
    char path[PATH_MAX], line[PROTO_REASON_MAX];
    (void)snprintf(path, sizeof path, "%s/" DAILY_BILL_FILE, data, daily_account_name(account));
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return;
    (void)fcntl(fd, F_SETFL, O_NOATIME); /* The loop must not wait for a write. */
    const ssize_t n = read(fd, line, sizeof line);
    (void)close(fd);
    if (n > 0)
        attention_copy_text(f->bills[account], sizeof f->bills[account],
                            (struct proto_str){line, (uint32_t)n});
}

struct daily_facts server_daily(void *ctx, bool fresh)
{
    struct server *s = ctx;
    struct daily_record r;
    const uint64_t now_ms = s->node.view.now.mono_ms;
    if (!fresh)
        return s->daily.facts;
    read_record(s, &r);
    /* What a backup has just written says nothing about the growth of the next days. */
    if (r.running || r.began_us != s->daily.began_us)
        s->daily.wrote_ms = now_ms;
    if (s->daily.wrote_ms != 0 && now_ms - s->daily.wrote_ms <= MEASURED_AFTER_MS)
        disk_space_restart_trend(&s->node.disk, now_ms);
    s->daily.began_us = r.began_us;
    s->daily.off_disk = r.off_disk;
    uint64_t machine = s->daily.facts.machine;
    if (machine == 0)
        machine = base_folder_id(s->node.config->client_ca);
    s->daily.facts = facts_of(&r);
    s->daily.facts.machine = machine;
    const bool is_new_damage = strcmp(r.archive_damage.text, s->daily.archive_damage.text) != 0;
    if (s->archiver && r.archive_damage.text[0] && is_new_damage)
        archive_thread_suspect(s->archiver, (uint64_t)r.archive_verified + 1);
    s->daily.archive_damage = r.archive_damage;
    for (enum daily_account account = 0; account < DAILY_ACCOUNTS; account++)
        read_bill(s->node.config->data, account, &s->daily.facts);
    return s->daily.facts;
}

void server_daily_turn(struct server *s)
{
    const uint64_t now_ms = s->node.view.now.mono_ms;
    if (now_ms < s->daily.look_ms)
        return;
    s->daily.look_ms = now_ms + LOOK_EVERY_MS;
    (void)server_daily(s, true);
}

/* Calls matter more than an audit without a gap, so a filling disk or a dead job ends the wait. */
uint64_t server_daily_keeps(struct server *s, uint64_t first)
{
    struct daily_record r;
    if (!s->node.config->trim_unarchived || s->node.disk.fills)
        return first;
    read_record(s, &r);
    if (r.state == DAILY_OFF || daily_is_overdue(&r, base_wall_us()))
        return first;
    return MIN(first, (uint64_t)r.index + 1);
}
