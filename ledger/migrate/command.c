/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/migrate/command.h"

#include "ledger/core/record.h"
#include "ledger/migrate/migrate.h"
#include "ledger/migrate/old_machine.h"
#include "ledger/node/config.h"
#include "ledger/node/exit.h"
#include "proto/text/text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

static bool on_progress(void *ctx, const char *what, uint64_t done, uint64_t total)
{
    (void)ctx;
    (void)fprintf(stderr, "\rmigrate: %s %3.0f %%   ", what, 100.0 * (double)done / (double)total);
    return true; /* a signal may end the process anywhere */
}

static void put_string(const char *before, const char *s)
{
    char text[4096];
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_json(&t, proto_str_of(s));
    (void)printf("%s%s", before, t.full ? "\"\"" : text);
}

static void print_json(const struct migrate_config *c, const struct migrate_facts *f, char *prices)
{
    char hash[PROTO_HASH_TEXT], *rest;
    const char *comma = "";
    (void)printf("{\"result\":\"%s\"", f->result != MIGRATE_DONE ? "nothing_to_do"
                                       : c->dry_run              ? "dry_run"
                                                                 : "done");
    put_string(",\"directory\":", c->data);
    if (f->result != MIGRATE_NOT_NEEDED)
        (void)printf(",\"old_index\":%" PRIu64 ",\"records\":%" PRIu64 ",\"digest\":\"%s\"",
                     f->migration.last, f->migration.head.records,
                     proto_hash_print(&f->migration.head.digest, hash));
    if (f->at.index > 0) {
        (void)printf(",\"term\":%" PRIu64 ",\"old_head\":\"%" PRIu64 ":%s\"", f->at.term,
                     f->migration.last, proto_hash_print(&f->old_chain, hash));
        (void)printf(",\"head\":\"%" PRIu64 ":%s\"", f->at.index,
                     proto_hash_print(&f->at.chain, hash));
    }
    if (f->result == MIGRATE_DONE) {
        (void)printf(",\"open_holds\":%" PRIu32 ",\"dropped\":%" PRIu64 ",\"repriced\":[",
                     f->open_holds, f->dropped);
        for (char *row = strtok_r(prices, "\n", &rest); row; row = strtok_r(NULL, "\n", &rest)) {
            put_string(comma, row);
            comma = ",";
        }
        (void)putchar(']');
    }
    (void)puts("}");
}

static void print_heads(const struct migrate_facts *f)
{
    char hash[PROTO_HASH_TEXT];
    (void)printf("  old head  %" PRIu64 ":%s (term %" PRIu64 ")\n", f->migration.last,
                 proto_hash_print(&f->old_chain, hash), f->at.term);
    (void)printf("  new head  %" PRIu64 ":%s\n", f->at.index, proto_hash_print(&f->at.chain, hash));
}

static void print_text(const struct migrate_config *c, const struct migrate_facts *f, char *prices)
{
    char hash[PROTO_HASH_TEXT], *rest;
    if (f->result == MIGRATE_NOT_NEEDED) {
        (void)printf("%s is not of b675346: nothing to do\n", c->data);
        return;
    }
    if (f->result == MIGRATE_DONE_BEFORE) {
        (void)printf("%s was migrated after entry %" PRIu64 ": nothing to do\n  digest    %s\n",
                     c->data, f->migration.last, proto_hash_print(&f->migration.head.digest, hash));
        if (f->at.index > 0)
            print_heads(f);
        return;
    }
    (void)printf("%s %s\n", c->data,
                 c->dry_run ? "can be migrated; nothing was changed" : "is migrated");
    if (f->dropped > 0)
        (void)printf("  dropped   %" PRIu64 " entries after the old head\n", f->dropped);
    (void)printf("  records   %" PRIu64 ": orgs %" PRIu64 ", keys %" PRIu64 ", budgets %" PRIu64
                 ", open holds %" PRIu32 ", audit %" PRIu64 "\n  digest    %s\n",
                 f->migration.head.records, f->records[CORE_TABLE_org], f->records[CORE_TABLE_key],
                 f->records[CORE_TABLE_budget], f->open_holds, f->records[CORE_TABLE_audit],
                 proto_hash_print(&f->migration.head.digest, hash));
    print_heads(f);
    (void)puts("A majority of the nodes must show this new head. Seed the others from them.");
    if (f->open_holds > 0)
        (void)puts("An open hold that nobody settles is charged in full, one day after its "
                   "deadline. See 'holdfastctl hold --help'.");
    if (prices[0])
        (void)puts("These models get another price, if your edge has a provider of that name:");
    for (char *row = strtok_r(prices, "\n", &rest); row; row = strtok_r(NULL, "\n", &rest))
        (void)printf("  %s: by the row %s\n", strchr(row, '/') + 1, row);
}

static int run(void *ctx, const struct args *args)
{
    const struct node_config *node = ctx;
    const struct copy_watch watch = {NULL, on_progress};
    const bool progress = args_given(args, "progress") || isatty(STDERR_FILENO);
    struct migrate_facts facts;
    struct store_why why = {"out of memory"};
    char *prices = NULL;
    size_t n;
    const struct migrate_config config = {
        .data = node->data,
        .archive = args_given(args, "archive") ? args_text(args, "archive") : node->archive,
        .programs = args_text(args, "old-programs"),
        .id = {node->cluster.uuid, node->cluster.group, node->id},
        .segment_bytes = node->segment_bytes,
        .dry_run = args_given(args, "dry-run"),
        .without_history = args_given(args, "without-history"),
        .drop_new_entries = args_given(args, "drop-new-entries"),
        .watch = progress ? &watch : NULL,
        .prices = open_memstream(&prices, &n)};
    int rv = config.prices ? migrate(&config, &facts, &why) : -ENOMEM;
    if (config.prices)
        (void)fclose(config.prices);
    if (progress)
        (void)fputs("\r\033[K", stderr);
    if (rv == 0)
        (args->json ? print_json : print_text)(&config, &facts, prices);
    free(prices);
    if (rv == 0)
        return NODE_EXIT_OK;
    const bool refused = rv == -EBUSY || rv == -ENOENT || rv == -EXDEV || rv == -ERANGE ||
                         rv == -EUCLEAN || rv == -ENOTSUP;
    args_error(args, refused ? "data" : "failed", why.text);
    return refused ? NODE_EXIT_DATA : NODE_EXIT_FATAL;
}

static const struct args_option options[] = {
    {"config", "FILE", .help = "the node's configuration file, such as node-1.conf",
     .required = true},
    {"old-programs", "DIR", .help = OLD_PROGRAMS_HELP},
    {"archive", "DIR",
     .help = "the archive of the trimmed log, from any node (default: this node's archive)"},
    {"dry-run", .help = "show the result without changing anything"},
    {"without-history",
     .help = "start from the node's state if the trimmed log is lost; use on all nodes or on none"},
    {"drop-new-entries",
     .help = "delete the entries that the second release wrote after its 'rebuild'"},
    {"json", .help = "print the result as JSON"},
    {"progress", .help = "show progress on stderr (always enabled on a terminal)"},
    {0}};

static const struct args_exit exits[] = {
    {NODE_EXIT_OK, "success, or nothing to do"},
    {NODE_EXIT_FATAL, "a disk failed or is full; nothing is lost"},
    {NODE_EXIT_USAGE, "invalid command line or configuration"},
    {NODE_EXIT_DATA, "the data was rejected, the node is running, or the old programs are missing"},
    {0}};

const struct args_command migrate_command = {
    .name = "migrate",
    .summary = "Converts a data directory from the first release to the current format.",
    .run = run,
    .options = options,
    .exits = exits,
    .notes = "Stop all nodes, then run this command on each one. If it is interrupted, run it "
             "again. Earlier releases cannot open the directory afterwards.",
    .example = "holdfast-ledger migrate --config node-1.conf"};
