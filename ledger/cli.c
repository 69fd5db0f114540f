/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/cli.h"

#include "ledger/copy/backup.h"
#include "ledger/copy/damage.h"
#include "ledger/copy/format.h"
#include "ledger/copy/inspect.h"
#include "ledger/copy/rebuild.h"
#include "ledger/copy/restore.h"
#include "ledger/copy/salvage.h"
#include "ledger/copy/seed_client.h"
#include "ledger/daily/record.h"
#include "ledger/node/exit.h"
#include "ledger/store/repairs.h"
#include "ledger/raft/pump.h"
#include "ledger/server/repair.h"
#include "ledger/store/archive_history.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/flipped_bits.h"
#include "ledger/store/state_store.h"
#include "proto/base/clock.h"
#include "proto/message/lone.h"
#include "proto/text/text.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

enum {
    SHOW_EVERY_MS = 250,    /* how far it is */
    REPORT_AFTER_MS = 2000, /* what it waits for */
    REPORT_EVERY_MS = 10000,
    HEAD_TEXT = 20 + 1 + PROTO_HASH_TEXT,
};

struct job {
    const struct args *args;
    bool progress;
    uint64_t shown_ms;                /* when progress was last shown */
    uint64_t waiting_ms, reported_ms; /* waiting since, last reported; 0: not */
    uint64_t timeout_ms;              /* of waiting */
};

static volatile sig_atomic_t stop;

static void on_signal(int signal)
{
    (void)signal;
    stop = 1;
}

static struct job job_begin(const struct args *args)
{
    const struct sigaction end = {.sa_handler = on_signal};
    (void)sigaction(SIGINT, &end, NULL);
    (void)sigaction(SIGTERM, &end, NULL);
    return (struct job){.args = args,
                        .progress = args_given(args, "progress") || isatty(STDERR_FILENO) != 0};
}

/* ---- what it shows meanwhile ---- */

static void clear_progress(const struct job *j)
{
    if (j->progress)
        (void)fputs("\r\033[K", stderr);
}

static bool on_progress(void *ctx, const char *what, uint64_t done, uint64_t total)
{
    struct job *j = ctx;
    uint64_t now = base_mono_ms();
    if (done > 0)
        j->waiting_ms = 0;
    if (j->progress && now - j->shown_ms >= SHOW_EVERY_MS) {
        j->shown_ms = now;
        if (total > 0)
            (void)fprintf(stderr, "\r%s: %s %3.0f %%   ", j->args->command->name, what,
                          100.0 * (double)done / (double)total);
        else
            (void)fprintf(stderr, "\r%s: %s %" PRIu64 "   ", j->args->command->name, what, done);
    }
    return !stop;
}

/* Reported without --progress, too: a command that waits in silence seems to hang. */
static bool on_waiting(void *ctx, const char *why)
{
    struct job *j = ctx;
    uint64_t now = base_mono_ms();
    if (j->waiting_ms == 0)
        j->waiting_ms = now;
    uint64_t waited = now - j->waiting_ms;
    if (waited >= REPORT_AFTER_MS &&
        (j->reported_ms == 0 || now - j->reported_ms >= REPORT_EVERY_MS)) {
        j->reported_ms = now;
        clear_progress(j);
        (void)fprintf(stderr, "%s: waiting for %" PRIu64 " s: %s\n", j->args->path, waited / 1000,
                      why);
    }
    return waited < j->timeout_ms;
}

/* ---- the answer ---- */

static enum node_exit fail(const struct job *j, enum node_exit status, const char *why)
{
    clear_progress(j);
    args_error(j->args,
               status == NODE_EXIT_USAGE  ? "config"
               : status == NODE_EXIT_DATA ? "data"
                                          : "failed",
               why);
    return status;
}

/* rv: what a function of ledger/copy returned. */
static enum node_exit failed(const struct job *j, int rv, const struct store_why *why)
{
    switch (-rv) {
    case EINVAL:
        return fail(j, NODE_EXIT_USAGE, why->text);
    case EUCLEAN:
    case EXDEV:
    case EEXIST:
    case ENODATA:
    case ENOEXEC:
    case ENOTSUP:
    case ENOENT:
    case ERANGE:
        return fail(j, NODE_EXIT_DATA, why->text);
    default:
        return fail(j, NODE_EXIT_FATAL, why->text);
    }
}

/* Begins the JSON object of a command that has succeeded. */
static void put_directory(const char *dir)
{
    char text[4096];
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_json(&t, proto_str_of(dir));
    (void)printf("{\"result\":\"done\",\"directory\":%s", t.full ? "\"\"" : text);
}

/* "INDEX:CHAIN", as holdfast-replay --expect-head takes it. */
static void print_head(uint64_t index, const struct proto_hash *chain, char head[HEAD_TEXT])
{
    struct proto_text t = proto_text_over(head, HEAD_TEXT);
    proto_text_uint(&t, index);
    proto_text_put(&t, ":");
    proto_text_hex(&t, chain->b, sizeof chain->b);
}

/* For a command that has succeeded with data of the first format. next: what to do with it.
 * Writes the member of the JSON object, too. */
static void note_first_format(const struct job *j, const char *dir, const char *next)
{
    struct store_why why;
    if (format_check(dir, &why) != -ENOEXEC)
        return;
    if (j->args->json)
        (void)fputs(",\"first_format\":true", stdout);
    (void)fprintf(stderr, "%s: %s. %s\n", j->args->path, why.text, next);
}

/* Says so if reports lack something. mend: what to do. Writes the member of the JSON object, too. */
static void note_usage(const struct job *j, const struct backup_manifest *m, bool whole,
                       const char *mend)
{
    if (j->args->json)
        (void)printf(",\"usage_whole\":%s", whole ? "true" : "false");
    if (m->no_usage.text[0])
        (void)fprintf(stderr, "%s: warning: the usage store is not copied: %s\n", j->args->path,
                      m->no_usage.text);
    if (whole && m->no_usage.text[0] && m->usage_index == 0)
        (void)fprintf(stderr,
                      "%s: the ledger is copied, and a restore makes the reports from its log\n",
                      j->args->path);
    if (whole || !mend)
        return;
    if (m->log_first == 1 && m->usage_index == 0 && m->no_usage.text[0])
        mend = "To close it, run 'holdfast-replay --data DIR --usage DIR/usage' before the node "
               "starts";
    else if (m->log_first == 1)
        mend = "Calls from before a migration stay a gap";
    (void)fprintf(stderr, "%s: warning: reports will have a gap. %s\n", j->args->path, mend);
}

static void copied(const struct job *j, const char *dir, const struct backup_manifest *m,
                   const char *next, bool usage_whole, const char *usage_mend)
{
    char head[HEAD_TEXT], cluster[PROTO_UUID_TEXT], clock[40];
    struct proto_text t = proto_text_over(clock, sizeof clock);
    print_head(m->index, &m->chain, head);
    proto_text_time(&t, m->time_us);
    proto_uuid_print(&m->taken_from.cluster, cluster);
    clear_progress(j);
    if (j->args->json)
        put_directory(dir);
    note_first_format(j, dir, next);
    note_usage(j, m, usage_whole, usage_mend);
    if (j->args->json) {
        (void)printf(",\"cluster\":\"%s\",\"node\":%" PRIu64 ",\"index\":%" PRIu64
                     ",\"term\":%" PRIu64 ",\"time\":\"%s\",\"chain\":\"%s\",\"records\":%" PRIu64
                     ",\"log_first\":%" PRIu64 ",\"state_bytes\":%" PRIu64 ",\"log_bytes\":%" PRIu64
                     ",\"head\":\"%s\"}\n",
                     cluster, m->taken_from.node, m->index, m->term, clock, strchr(head, ':') + 1,
                     m->records, m->log_first, m->state_bytes, m->log_bytes, head);
        return;
    }
    (void)printf("%s\n  cluster  %s\n  state    at entry %" PRIu64 " (%s), %" PRIu64 " records\n"
                 "  log      entries %" PRIu64 " to %" PRIu64 ", %.1f MB compressed\n"
                 "  head     %s\n",
                 dir, cluster, m->index, clock, m->records, m->log_first, m->index,
                 (double)m->log_bytes / 1e6, head);
}

/* ---- the commands ---- */

static struct node_identity identity_of(const struct node_config *c)
{
    return (struct node_identity){
        .cluster = c->cluster.uuid, .group = c->cluster.group, .node = c->id};
}

static void warn_of_gaps(const struct args *args, const struct salvage_facts *facts)
{
    if (facts->lacks_start)
        (void)fprintf(stderr,
                      "%s: warning: the log is damaged, so the backup lacks the entries before "
                      "%" PRIu64 ". Its state has their charges. Keep your older backups\n",
                      args->path, facts->saved.first);
    if (facts->lacks_end)
        (void)fprintf(stderr,
                      "%s: warning: the log is damaged, so the backup lacks any entries after "
                      "%" PRIu64 ", and their charges\n",
                      args->path, facts->saved.last);
}

/* Without `sources`, the log is damaged, and its sound part is saved. */
static int take_backup(const struct args *args, const char *data, const struct node_identity *id,
                       const struct committed_sources *sources, bool has_reports)
{
    struct job job = job_begin(args);
    struct backup_manifest m;
    struct salvage_facts salvaged = {0};
    struct store_why why = {0};
    const struct copy_watch watch = {&job, on_progress};
    const char *to = args_text(args, "to");
    state_store_set_map(0); /* the setting is for the node's state, not for this copy of it */
    const int rv = sources ? backup_take(data, to, id, sources, &watch, &m, &why)
                           : salvage_take(data, to, &watch, &m, &salvaged, &why);
    if (rv == -EEXIST) /* the directory that --to names */
        return fail(&job, NODE_EXIT_USAGE, why.text);
    if (rv)
        return failed(&job, rv, &why);
    if (log_gap_read(data).first != 0) {
        salvaged.lacks_start = true;
        salvaged.saved.first = m.log_first;
    }
    warn_of_gaps(args, &salvaged);
    if (!m.current)
        (void)fprintf(stderr,
                      "%s: warning: the backup may lack the latest charges, because no leader has "
                      "confirmed that this node is up to date\n",
                      args->path);
    copied(
        &job, to, &m, "To use this backup, restore it, and then run migrate.",
        backup_usage_is_whole(&m) || m.log_first == 1,
        has_reports
            ? "Back up a node without gaps, or keep an archive of the log for 'restore --archive'"
            : NULL);
    return NODE_EXIT_OK;
}

int cli_backup(void *config, const struct args *args)
{
    const struct node_config *node = config;
    const struct node_identity id = identity_of(node);
    struct store_why why;
    struct seed_client client;
    /* The copy itself could crash on a damaged page, and then nobody would mark the data. */
    if (damage_find_in_state(node->data, &why) || damage_find_in_log(node->data, &why))
        return fail(&(struct job){.args = args}, NODE_EXIT_DATA, why.text);
    if (seed_client_open_all(&client, node, &why) != 0)
        seed_client_close(&client); /* A backup also works without certificates: it asks nobody. */
    const struct committed_sources sources = {seed_client_link(&client), client.node, client.n,
                                              args_given(args, "uncommitted")};
    const int status = take_backup(args, node->data, &id, &sources, node->usage);
    seed_client_close(&client);
    return status;
}

/* Otherwise a flipped bit would cost the backup a whole segment. A running node is left alone. */
static void restore_bits(const struct args *args, const char *data)
{
    struct flipped_bits flipped;
    struct store_why why;
    int lock;
    if (data_dir_lock(data, 0, &lock, &why) != 0)
        return;
    if (flipped_bits_restore(data, &flipped, &why) != 0)
        (void)fprintf(stderr, "%s: warning: %s\n", args->path, why.text);
    if (flipped.files > 0)
        (void)fprintf(stderr, "%s: warning: %s. The bit is restored, and nothing is lost\n",
                      args->path, flipped.last.text);
    data_dir_release(lock);
}

int cli_salvage(void *config, const struct args *args)
{
    const struct committed_sources alone = {.takes_all = true};
    const char *data = args_text(args, "data");
    struct store_why why;
    (void)config;
    restore_bits(args, data);
    if (damage_find_in_state(data, &why))
        return fail(&(struct job){.args = args}, NODE_EXIT_DATA, why.text);
    if (damage_find_in_log(data, &why))
        return take_backup(args, data, NULL, NULL, true);
    return take_backup(args, data, NULL, &alone, true);
}

int cli_restore(void *config, const struct args *args)
{
    const struct node_config *node = config;
    struct job job = job_begin(args);
    struct pump_member servers[LEDGER_NODES_MAX];
    uint8_t conf[ENTRY_CONF_MAX];
    struct backup_manifest m;
    struct store_why why = {0};
    const struct copy_watch watch = {&job, on_progress};
    for (unsigned i = 0; i < node->cluster.n_nodes; i++)
        servers[i] = (struct pump_member){.id = node->cluster.nodes[i].id,
                                          .address = node->cluster.nodes[i].peer};
    int len = configuration_encode(servers, node->cluster.n_nodes, conf);
    if (len < 0)
        return fail(&job, NODE_EXIT_USAGE, "the nodes of the cluster cannot be encoded");
    const struct restore_config restore = {.data = node->data,
                                           .id = identity_of(node),
                                           .conf = conf,
                                           .conf_len = (size_t)len,
                                           .usage = node->usage,
                                           .archive = args_text(args, "archive"),
                                           .survivor = args_given(args, "survivor"),
                                           .again = args_given(args, "again"),
                                           .segment_bytes = node->segment_bytes};
    int rv = format_check(node->data, &why);
    if (rv == 0)
        rv = restore_make(args_text(args, "from"), &restore, &watch, &m, &why);
    if (rv)
        return failed(&job, rv, &why);
    copied(&job, node->data, &m, "It is restored; now run migrate.", backup_usage_is_whole(&m),
           node->usage ? "To have them, restore into an empty directory with --archive and an "
                         "archive of the old log"
                       : NULL);
    return NODE_EXIT_OK;
}

static void put_identity_as_json(const struct inspection *found)
{
    (void)printf(",\"cluster\":\"%s\"",
                 proto_uuid_string(&found->manifest.taken_from.cluster).text);
    if (!proto_uuid_none(&found->first_org))
        (void)printf(",\"first_org\":\"%s\"", proto_uuid_string(&found->first_org).text);
    if (found->vault.text[0])
        (void)printf(",\"vault_fingerprints\":[\"%s\"]", found->vault.text);
    (void)printf(",\"token_fingerprints\":[");
    for (unsigned i = 0; i < found->n_tokens; i++)
        (void)printf("%s\"%s\"", i > 0 ? "," : "", found->tokens[i].text);
    static char hex[2 * sizeof found->sealed_providers + 1];
    struct proto_text t = proto_text_over(hex, sizeof hex);
    proto_text_hex(&t, found->sealed_providers, found->sealed_providers_n);
    (void)printf("],\"sealed_providers\":\"%s\"", hex);
}

static void put_inspection_as_json(const char *dir, const struct inspection *found,
                                   const char *clock)
{
    char name[8 * PROTO_NAME_MAX];
    struct proto_text t = proto_text_over(name, sizeof name);
    proto_text_json(&t, proto_str_of(found->org_name));
    put_directory(dir);
    if (found->has_first_format)
        (void)printf(",\"first_format\":true");
    put_identity_as_json(found);
    if (proto_uuid_none(&found->org))
        (void)printf(",\"org\":null,\"org_name\":null");
    else
        (void)printf(",\"org\":\"%s\",\"org_name\":%s", proto_uuid_string(&found->org).text, name);
    (void)printf(",\"time\":\"%s\",\"group\":%u,\"level\":%u,\"last_service\":%u,"
                 "\"providers_version\":%u,\"members\":%" PRIu64 ",\"channels\":%" PRIu64
                 ",\"foreign_keys\":%" PRIu64 ",\"settings\":[",
                 clock, found->manifest.taken_from.group, found->level, found->last_service,
                 found->providers_version, found->members, found->channels, found->foreign_keys);
    const char *comma = "";
    for (enum lone_setting setting = 0; setting < LONE_SETTINGS; setting++) {
        if (found->settings & 1u << setting) {
            (void)printf("%s\"%s\"", comma, lone_setting_name(setting));
            comma = ",";
        }
    }
    (void)printf("]}\n");
}

int cli_inspect(void *unused, const struct args *args)
{
    const struct job job = {.args = args};
    struct inspection found;
    struct store_why why = {0};
    char clock[40];
    const char *from = args_text(args, "from");
    (void)unused;
    const int rv = inspect_backup(from, &found, &why);
    if (rv)
        return failed(&job, rv, &why);
    struct proto_text t = proto_text_over(clock, sizeof clock);
    proto_text_time(&t, found.manifest.time_us);
    if (args->json) {
        put_inspection_as_json(from, &found, clock);
        return NODE_EXIT_OK;
    }
    (void)printf("%s\n  state    at entry %" PRIu64 " (%s), feature level %u\n"
                 "  sealed   members: %" PRIu64 ", receivers of alerts: %" PRIu64
                 ", keys from LiteLLM: %" PRIu64 "\n",
                 from, found.manifest.index, clock, found.level, found.members, found.channels,
                 found.foreign_keys);
    return NODE_EXIT_OK;
}

static void seeded(const struct job *j, const char *dir, const struct seed_facts *f)
{
    char head[HEAD_TEXT];
    print_head(f->index, &f->chain, head);
    clear_progress(j);
    if (f->gap.text[0])
        (void)fprintf(stderr, "%s: warning: reports will have a gap: %s\n", j->args->path,
                      f->gap.text);
    if (j->args->json) {
        put_directory(dir);
        (void)printf(",\"source\":%" PRIu64 ",\"leader\":%" PRIu64 ",\"copied\":%" PRIu64
                     ",\"index\":%" PRIu64 ",\"chain\":\"%s\",\"witnesses\":%u,\"bytes\":%" PRIu64
                     ",\"resumed\":%s,\"head\":\"%s\"}\n",
                     f->source, f->leader, f->copied, f->index, strchr(head, ':') + 1, f->witnesses,
                     f->bytes, f->resumed ? "true" : "false", head);
        return;
    }
    (void)printf("%s\n  copied   state of node %" PRIu64 " at entry %" PRIu64 "\n"
                 "  verified at entry %" PRIu64 ", against %u other node%s\n  head     %s\n",
                 dir, f->source, f->copied, f->index, f->witnesses, f->witnesses == 1 ? "" : "s",
                 head);
}

int cli_seed(void *config, const struct args *args)
{
    const struct node_config *node = config;
    struct job job = job_begin(args);
    struct seed_client client;
    struct seed_facts facts;
    struct store_why why = {0};
    const struct copy_watch watch = {&job, on_progress};
    struct seed_config seed = {.data = node->data,
                               .id = identity_of(node),
                               .segment_bytes = node->segment_bytes,
                               .patience = UINT_MAX, /* on_waiting() ends it, by the clock */
                               .usage = node->usage,
                               .watch = &watch,
                               .on_waiting = on_waiting};
    job.timeout_ms = (uint64_t)args_number(args, "timeout");
    int rv = format_check(node->data, &why);
    if (rv)
        return failed(&job, rv, &why);
    rv = seed_client_open(&client, node, &why);
    seed.link = seed_client_link(&client);
    seed.incarnation = seed_client_incarnation(&client, node);
    seed.n_others = client.n;
    memcpy(seed.others, client.node, sizeof seed.others);
    if (rv == 0)
        rv = seed_node(&seed, &facts, &why);
    seed_client_close(&client);
    if (rv)
        return failed(&job, rv, &why);
    seeded(&job, node->data, &facts);
    return NODE_EXIT_OK;
}

static void print_dropped(const struct dropped_charge *charges, size_t n)
{
    int64_t sum = 0;
    const char *at_least = "";
    (void)fputs("warning: the state that the log gives lacks these charges:\n", stderr);
    for (const struct dropped_charge *c = charges; c < charges + n; c++) {
        (void)fprintf(stderr, "  entry %" PRIu64 "  %s  org %s  hold %s  ", c->index,
                      proto_timestamp(c->time_us).text, proto_uuid_string(&c->org).text,
                      proto_uuid_string(&c->hold).text);
        if (c->lost_nanos < 0) {
            (void)fputs("amount not known\n", stderr);
            at_least = "at least ";
            continue;
        }
        (void)fprintf(stderr, "$%s\n", proto_dollars(c->lost_nanos).text);
        if (__builtin_add_overflow(sum, c->lost_nanos, &sum))
            sum = INT64_MAX;
    }
    (void)fprintf(stderr, "  %zu in all, %s$%s\n", n, at_least, proto_dollars(sum).text);
}

static bool lacks_source(int rv)
{
    return rv == -ENODATA || rv == -ERANGE;
}

static enum node_exit fail_without_source(const struct job *job, const struct node_config *node,
                                          const char *backup, const struct store_why *of_log,
                                          const struct store_why *of_backup)
{
    char text[REPAIR_TEXT_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_printf(&t, "%s.", of_log->text);
    if (backup)
        proto_text_printf(&t, " The last backup does not help: %s.", of_backup->text);
    repair_advise(&t, node, backup, "repeat this command");
    return fail(job, NODE_EXIT_DATA, text);
}

int cli_rebuild(void *config, const struct args *args)
{
    const struct node_config *node = config;
    const struct job job = {.args = args};
    const char *head = args_text(args, "expect-head");
    struct rebuild_config rebuild = {.archive = node->archive,
                                     .cluster = node->cluster.uuid,
                                     .accepts_log = args_given(args, "accept-log"),
                                     .on_dropped = print_dropped};
    struct daily_record daily;
    struct store_why why = {0};
    if (head && !rebuild_head_parse(head, &rebuild.expected))
        return fail(&job, NODE_EXIT_USAGE,
                    "--expect-head needs an index from 1 on, ':' and 64 hex digits");
    (void)signal(SIGXFSZ, SIG_IGN); /* a limit on files is a failed write, as a full disk is */
    int rv = rebuild_state(node->data, &rebuild, &why);
    const struct store_why of_log = why;
    if (lacks_source(rv) && daily_record_read(node, &daily) == 0 && daily.backup[0]) {
        rebuild.backup = daily.backup;
        rv = rebuild_state(node->data, &rebuild, &why);
        if (rv == 0 && daily.accepted)
            (void)fprintf(stderr,
                          "warning: the log does not reach back to entry 1, so the books that "
                          "'daily --clear-drift' has accepted stay as they are in %s\n",
                          daily.backup);
    }
    if (lacks_source(rv))
        return fail_without_source(&job, node, rebuild.backup, &of_log, &why);
    if (rv == -EBUSY)
        return fail(&job, NODE_EXIT_DATA, why.text);
    if (rv)
        return failed(&job, rv, &why);
    (void)printf("%s: the next start makes the state from the log\n", node->data);
    return NODE_EXIT_OK;
}

static bool on_verified(void *ctx, uint64_t last, uint64_t raw_bytes)
{
    (void)last;
    return on_progress(ctx, "verified MB", raw_bytes >> 20, 0);
}

/* The sums over the folders of an archive. */
struct verified {
    struct job *job;
    unsigned files;
    uint64_t first, last, bytes;
};

static int verify_folder(void *ctx, const char *folder, struct store_why *why)
{
    struct verified *sum = ctx;
    struct archive *a;
    const struct archive_watch watch = {sum->job, on_verified};
    int rv = archive_open(&a, folder, ARCHIVE_READ, why);
    if (rv)
        return rv;
    if (format_check_archive(a, folder, why) == -ENOTSUP)
        rv = -ENOTSUP;
    else
        rv = archive_verify(a, &watch, why);
    for (unsigned i = 0; i < archive_files(a); i++) {
        const struct log_file_facts *f = archive_facts(a, i);
        if (sum->files++ == 0 || f->first < sum->first)
            sum->first = f->first;
        if (f->last > sum->last)
            sum->last = f->last;
        sum->bytes += f->file_bytes;
    }
    archive_close(a);
    return rv;
}

int cli_archive(void *unused, const struct args *args)
{
    struct job job = job_begin(args);
    struct verified sum = {.job = &job};
    struct store_why why = {0};
    const char *from = args_text(args, "from");
    (void)unused;
    int rv = archive_history_each_folder(from, verify_folder, &sum, &why);
    if (rv == 0 && sum.files == 0) { /* a wrong folder must not pass for a sound archive */
        rv = -ENODATA;
        (void)snprintf(why.text, sizeof why.text, "%s holds no log files", from);
    }
    if (rv)
        return failed(&job, rv, &why);
    clear_progress(&job);
    if (args->json)
        put_directory(from);
    note_first_format(&job, from, "Run it on the node, and keep this archive as it is.");
    if (args->json) {
        (void)printf(",\"files\":%u,\"first\":%" PRIu64 ",\"last\":%" PRIu64 ",\"bytes\":%" PRIu64
                     "}\n",
                     sum.files, sum.first, sum.last, sum.bytes);
    } else {
        (void)printf("%s\n  %u %s, entries %" PRIu64 " to %" PRIu64 ", %.1f MB: sound\n", from,
                     sum.files, sum.files == 1 ? "file" : "files", sum.first, sum.last,
                     (double)sum.bytes / 1e6);
    }
    return NODE_EXIT_OK;
}
