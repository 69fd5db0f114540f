/* SPDX-License-Identifier: Apache-2.0
 * holdfast-ledger: one ledger node. The table of its commands, and those that run or prepare the
 * node itself; ledger/cli.c has those that copy its data.
 */
#include "ledger/cli.h"
#include "ledger/copy/format.h"
#include "ledger/daily/command.h"
#include "ledger/migrate/command.h"
#include "ledger/prepare.h"
#include "ledger/server/memory.h"
#include "ledger/server/server.h"
#include "proto/base/invariant.h"
#include "proto/base/log.h"
#include "proto/net/revoked.h"
#include "proto/net/tls.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- --check ---- */

/* The folder must be writable. If it is missing, its parent must be: the node makes the last part
 * of the path itself. */
static bool check_folder(const struct args *args, const char *dir, const char *key)
{
    char parent[PATH_MAX], message[PATH_MAX + 256];
    struct stat st;
    const char *at = dir;
    int rv = stat(dir, &st) == 0 ? 0 : errno;
    if (rv == ENOENT && snprintf(parent, sizeof parent, "%s", dir) < (int)sizeof parent) {
        at = dirname(parent);
        rv = stat(at, &st) == 0 ? 0 : errno;
    }
    if (rv == 0 && !S_ISDIR(st.st_mode))
        rv = ENOTDIR;
    if (rv == 0 && access(at, W_OK | X_OK) != 0)
        rv = errno;
    if (rv) {
        (void)snprintf(message, sizeof message, "%s: %s: %s: %s", args_text(args, "config"), key,
                       at, strerror(rv));
        args_error(args, "config", message);
    }
    return rv == 0;
}

static enum node_exit check(const struct node_config *config, const struct args *args)
{
    struct net_tls_files peer = {.ca_file = config->peer_ca, .cert_file = config->peer_cert};
    struct net_tls_files client = {.ca_file = config->client_ca, .cert_file = config->client_cert};
    char why[256], message[PATH_MAX + 256];
    bool ok = !config->revoked || net_revoked_open(&peer.revoked, config->revoked, why) == 0;
    client.revoked = peer.revoked;
    ok = ok && net_tls_check(&peer, config->self->peer_name, why) == 0 &&
         net_tls_check(&client, config->self->client_name, why) == 0;
    net_revoked_close(peer.revoked);
    if (!ok) {
        (void)snprintf(message, sizeof message, "%s: [tls] %s", args_text(args, "config"), why);
        args_error(args, "config", message);
        return NODE_EXIT_USAGE;
    }
    if (!check_folder(args, config->data, "[node] data") ||
        (config->archive && !check_folder(args, config->archive, "[log] archive")))
        return NODE_EXIT_USAGE;
    struct store_why format;
    if (format_check(config->data, &format) != 0) /* the configuration is valid all the same */
        (void)fprintf(stderr, "%s: %s\n", args->path, format.text);
    (void)printf("%s: valid\n", args_text(args, "config"));
    return NODE_EXIT_OK;
}

/* What root writes, a node that runs as another user cannot read. That user owns the data
 * directory, or the folder in which it is made. */
static void warn_of_owner(const struct args *args, const char *data)
{
    char path[PATH_MAX];
    struct stat owner, st;
    (void)snprintf(path, sizeof path, "%s/..", data);
    if (geteuid() != 0 || stat(data, &owner) != 0 || (owner.st_uid == 0 && stat(path, &owner) != 0))
        return;
    (void)snprintf(path, sizeof path, "%s/state", data);
    if (owner.st_uid != 0 && stat(path, &st) == 0 && st.st_uid == 0)
        (void)fprintf(stderr,
                      "%s: warning: the data belongs to root, but its directory belongs to another "
                      "user. If the node runs as that user, first run: chown -R %u:%u %s\n",
                      args->path, (unsigned)owner.st_uid, (unsigned)owner.st_gid, data);
}

/* ---- the node ---- */

static int run(void *ctx, const struct args *args)
{
    struct node_config *config = ctx;
    enum node_exit rv = NODE_EXIT_OK;
    sigset_t set;
    server_fit_cache(config);
    node_config_warn_of_loopback(config);
    if (args_given(args, "check"))
        return check(config, args);
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    (void)pthread_sigmask(SIG_BLOCK, &set, NULL); /* server_run() takes them */
    if (args_given(args, "init-if-empty") && server_dir_empty(config))
        rv = server_create(config, false);
    if (rv == NODE_EXIT_OK)
        rv = server_run(config);
    return (int)rv;
}

static int init(void *ctx, const struct args *args)
{
    return server_create(ctx, args_given(args, "join"));
}

/* ---- the commands ---- */

/* Rows that several tables have. */
#define OPTION_CONFIG                                                                              \
                                                                                                   \
    "config", "FILE", .help = "the node's configuration file, such as node-1.conf", .required = true
#define OPTION_JSON "json", .help = "print the result as JSON"
#define OPTION_PROGRESS "progress", .help = "show progress on stderr (always enabled on a terminal)"

static const struct args_exit run_exits[] = {
    {NODE_EXIT_OK, "stopped by a signal"},
    {NODE_EXIT_FATAL, "a disk failed, an address is unavailable, or an invariant was violated"},
    {NODE_EXIT_USAGE, "invalid command line or configuration"},
    {NODE_EXIT_DATA, "the data directory was rejected"},
    {NODE_EXIT_DIVERGED,
     "this node's state differs from that of the majority and needs manual repair"},
    {0}};
static const struct args_exit command_exits[] = {
    {NODE_EXIT_OK, "success"},
    {NODE_EXIT_FATAL, "a disk failed or is full"},
    {NODE_EXIT_USAGE, "invalid command line or configuration"},
    {NODE_EXIT_DATA, "the data was rejected"},
    {0}};
static const struct args_exit seed_exits[] = {
    {NODE_EXIT_OK, "success"},
    {NODE_EXIT_FATAL, "a disk failed or is full, or the other nodes did not respond"},
    {NODE_EXIT_USAGE, "invalid command line or configuration"},
    {NODE_EXIT_DATA, "the data was rejected"},
    {0}};

static const struct args_option init_options[] = {
    {OPTION_CONFIG},
    {"join", .help = "create a node with an empty log, to join a running cluster"},
    {0}};
static const struct args_command init_command = {
    .name = "init",
    .summary = "Creates the data directory for a node of a new cluster.",
    .run = init,
    .options = init_options,
    .exits = command_exits,
    .notes = "The directory must be missing or empty. After --join, add the node with 'holdfastctl "
             "cluster add'. Never use --join for a node that is already in the cluster, because it "
             "would forget its votes. Use 'seed' instead.",
    .example = "holdfast-ledger init --config node-1.conf"};

static const struct args_option backup_options[] = {
    {OPTION_CONFIG},
    {"to", "DIR", .help = "the new directory, which must not exist", .required = true},
    {"uncommitted",
     .help =
         "include all stored entries, even uncommitted ones; for the last node of a lost cluster"},
    {OPTION_JSON},
    {OPTION_PROGRESS},
    {0}};
static const struct args_command backup_command = {
    .name = "backup",
    .summary = "Copies the ledger of a running or stopped node to a new directory.",
    .run = cli_backup,
    .options = backup_options,
    .exits = command_exits,
    .notes = "The directory gets its final name only after all data has been flushed to disk.",
    .example = "holdfast-ledger backup --config node-1.conf --to /backup/2026-11-22"};

static const struct args_option salvage_options[] = {
    {"data", "DIR", .help = "the node's data directory", .required = true},
    {"to", "DIR", .help = "the new directory, which must not exist", .required = true},
    {OPTION_JSON},
    {OPTION_PROGRESS},
    {0}};
static const struct args_command salvage_command = {
    .name = "salvage",
    .summary = "Backs up a node whose configuration is lost, or whose log is damaged.",
    .run = cli_salvage,
    .options = salvage_options,
    .exits = command_exits,
    .notes = "The backup includes all stored entries, because no other node can be asked which are "
             "committed. From a damaged log, it takes the intact entries around the state's "
             "checkpoint, and warns about the others.",
    .example = "holdfast-ledger salvage --data /var/lib/holdfast/node --to /backup/last"};

static const struct args_option restore_options[] = {
    {OPTION_CONFIG},
    {"from", "DIR", .help = "the backup to restore; use the same backup on every node",
     .required = true},
    {"archive", "DIR",
     .help =
         "the archive of the old log; needed if restore warns that reports would be incomplete"},
    {"survivor",
     .help = "record the restore as a survivor in audits; used by 'holdfastctl setup --survivor'"},
    {"again", .help = "replace an earlier restore with this UUID, if no node has run on it"},
    {OPTION_JSON},
    {OPTION_PROGRESS},
    {0}};
static const struct args_command restore_command = {
    .name = "restore",
    .summary = "Creates the data directory for a node of a new cluster from a backup.",
    .run = cli_restore,
    .options = restore_options,
    .exits = command_exits,
    .notes = "The new cluster needs a new uuid in cluster.conf.",
    .example = "holdfast-ledger restore --config node-1.conf --from /backup/2026-11-22"};

static const struct args_option inspect_options[] = {
    {"from", "DIR", .help = "the backup directory", .required = true}, {OPTION_JSON}, {0}};
static const struct args_command inspect_command = {
    .name = "inspect",
    .summary = "Shows the feature level of a backup, and which of its data is encrypted with the "
               "cluster's keys.",
    .run = cli_inspect,
    .options = inspect_options,
    .exits = command_exits,
    .notes = "This command verifies the hash of the state, but does not read the log.",
    .example = "holdfast-ledger inspect --from /backup/2026-11-22"};

static const struct args_option seed_options[] = {{OPTION_CONFIG},
                                                  {"timeout", "SECONDS",
                                                   .help = "how long to wait for other nodes",
                                                   ARGS_TIME(1000, 86400000), .preset = "120"},
                                                  {OPTION_JSON},
                                                  {OPTION_PROGRESS},
                                                  {0}};
static const struct args_command seed_command = {
    .name = "seed",
    .summary = "Fills this node's empty data directory from the other nodes (snapshot transfer).",
    .run = cli_seed,
    .options = seed_options,
    .exits = seed_exits,
    .notes = "The other nodes must be running. If the transfer is interrupted, run the command "
             "again to resume it.",
    .example = "holdfast-ledger seed --config node-1.conf"};

static const struct args_option archive_options[] = {
    {"from", "DIR", .help = "the archive directory", .required = true},
    {OPTION_JSON},
    {OPTION_PROGRESS},
    {0}};
static const struct args_command archive_command = {
    .name = "archive",
    .summary = "Verifies the integrity of a log archive.",
    .notes = "Subdirectories, which restored clusters write to, are also verified and included in "
             "the totals.",
    .run = cli_archive,
    .options = archive_options,
    .exits = command_exits,
    .example = "holdfast-ledger archive --from /archive/node-1"};

static const struct args_option rebuild_options[] = {
    {OPTION_CONFIG},
    {"expect-head", "INDEX:HASH",
     .help = "the expected chain hash at INDEX, from a node whose state is correct"},
    {"accept-log",
     .help = "continue even if the log cannot be verified, and discard the listed charges"},
    {0}};
static const struct args_command rebuild_command = {
    .name = "rebuild",
    .summary = "Rebuilds the state of a drifted or diverged node from its log.",
    .run = cli_rebuild,
    .options = rebuild_options,
    .exits = command_exits,
    .notes = "Stop the node first. The log and its archive must go back to entry 1 or to the last "
             "audited backup. The state is replaced only if the log reproduces the recorded chain "
             "hashes, or if you pass --accept-log. Until then, both states are kept on disk.",
    .example = "holdfast-ledger rebuild --config node-1.conf"};

static const struct args_command *const commands[] = {
    &init_command,    &backup_command,  &salvage_command, &inspect_command,
    &restore_command, &seed_command,    &archive_command, &rebuild_command,
    &migrate_command, &prepare_command, &daily_command,   NULL};
static const struct args_option run_options[] = {
    {OPTION_CONFIG},
    {"check", .help = "validate the configuration and certificates, report any problems, and exit"},
    {"init-if-empty", .help = "initialise the data directory first if it is missing or empty"},
    {0}};
static const struct args_program program = {
    .version = HOLDFAST_VERSION,
    .exits = run_exits,
    .tells_cause = true,
    .command = {.name = "holdfast-ledger",
                .summary = "Runs one node of a Holdfast ledger.",
                .run = run,
                .options = run_options,
                .commands = commands,
                .example = "holdfast-ledger --config node-1.conf --init-if-empty"}};

static bool reads_config(const struct args *args)
{
    return args->command != &archive_command && args->command != &inspect_command &&
           args->command != &salvage_command;
}

int main(int argc, char **argv)
{
    struct node_config config = {0};
    struct args args;
    char error[BASE_CONF_ERROR];
    (void)signal(SIGPIPE, SIG_IGN); /* connections that end are errors of the calls that use them */
    int rv = args_read(&args, &program, argc, argv);
    if (rv != ARGS_RUN)
        return rv;
    base_log_open("holdfast-ledger", BASE_LOG_INFO);
    if (args.command == &program.command && !args_given(&args, "check")) {
        sigset_t hangup; /* during the start it waits until the node is ready */
        sigemptyset(&hangup);
        sigaddset(&hangup, SIGHUP);
        (void)pthread_sigmask(SIG_BLOCK, &hangup, NULL);
        base_conf_warn_in_log();
        base_invariants_read_environment();
    }
    if (reads_config(&args) && node_config_load(&config, args_text(&args, "config"), error) != 0) {
        args_error(&args, "config", error);
        rv = NODE_EXIT_USAGE;
    } else {
        state_store_set_map(config.state_map_bytes);
        rv = args.command->run(&config, &args);
        if (rv == NODE_EXIT_OK && config.data && args.command != &program.command)
            warn_of_owner(&args, config.data);
    }
    node_config_close(&config);
    return rv;
}
