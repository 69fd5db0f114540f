/* SPDX-License-Identifier: Apache-2.0
 * holdfast-hold: holds money while a command runs, and charges what the command says that it cost.
 * For jobs whose calls do not go through an edge.
 *
 *   reserve -> start the command -> extend while it runs -> settle
 *                    '-> it cannot be started: release
 */
#include "tools/hold/direct.h"
#include "tools/hold/job.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/typed.h"
#include "proto/client/ctl_conf.h"
#include "proto/rules/money.h"
#include "proto/secret/key.h"
#include "proto/text/printed.h"

#include <err.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    EXTEND_MS = 60 * 1000,
    EXTEND_TRY_MS = 20 * 1000,
    LATE_MS = 10 * 1000, /* after our time-out the ledger does not take a reserve any more */
    KEY_MAX = 512,
    COST_FILE_MAX = 1024 * 1024,
};
static const int64_t ttl_us = 600 * INT64_C(1000000); /* how long the hold outlives this program */

struct hold {
    struct ctl_conf conf;
    struct direct ledger;
    struct proto_hash key; /* SHA-256 of the API key */
    struct proto_uuid id, org;
    struct proto_hash token;
    int64_t max_nanos;
    unsigned timeout_ms, settle_ms;
    bool quiet;
    char cost_file[64];
    char *const *command;
};

/* ---- commands to the ledger ---- */

/* What an operator does if the ledger could not be told how the job ended. */
static void say_how_to_end(const struct hold *h, const char *charge)
{
    warnx("the money stays held until an operator decides: holdfastctl hold end --hold %s --charge "
          "%s",
          proto_uuid_string(&h->id).text, charge);
}

static bool reserve(struct hold *h)
{
    struct proto_command c = {.head = {.kind = PROTO_CMD_reserve, .cred = h->key}};
    struct proto_result r;
    char why[DIRECT_WHY];
    base_random(h->token.b, sizeof h->token.b);
    c.head.deadline_us = base_wall_us() + ((int64_t)h->timeout_ms + LATE_MS) * 1000;
    c.body.reserve =
        (struct proto_reserve){.token = h->token,
                               .ttl_us = ttl_us,
                               .candidates = {.n = 1, .e = {{.amount = h->max_nanos}}}};
    enum ledger_outcome outcome = direct_ask(&h->ledger, &c, h->timeout_ms, &r, why);
    h->id = c.head.id;
    if (outcome != LEDGER_ANSWERED) {
        warnx("no money is held, and the command is not started: %s", why);
        if (outcome == LEDGER_UNKNOWN)
            say_how_to_end(h, "0");
        return false;
    }
    if (r.code != PROTO_OK || r.shape != PROTO_SHAPE_reserved) {
        warnx("$%s cannot be held, and the command is not started: %s (%s)",
              proto_dollars(h->max_nanos).text, proto_code_text(r.code), proto_code_name(r.code));
        if (r.shape == PROTO_SHAPE_refused)
            warnx("budget %u allows $%s: spent $%s, held $%s", (unsigned)r.body.refused.budget,
                  proto_dollars(r.body.refused.limit).text,
                  proto_dollars(r.body.refused.spent).text,
                  proto_dollars(r.body.refused.held).text);
        return false;
    }
    h->org = r.body.reserved.org;
    return true;
}

static void extend(void *ctx)
{
    struct hold *h = ctx;
    struct proto_command c = {
        .head = {.kind = PROTO_CMD_extend, .org = h->org, .cred = h->key},
        .body.extend = {.hold = h->id, .token = h->token, .ttl_us = ttl_us, .whole = true}};
    struct proto_result r;
    char why[DIRECT_WHY];
    if (direct_ask(&h->ledger, &c, EXTEND_TRY_MS, &r, why) != LEDGER_ANSWERED)
        warnx("the hold is not extended yet: %s", why);
    else if (r.code != PROTO_OK)
        warnx("the hold is not extended: %s (%s)", proto_code_text(r.code),
              proto_code_name(r.code));
    direct_disconnect(&h->ledger);
}

/* The command was never started. */
static void release(struct hold *h)
{
    struct proto_command c = {.head = {.kind = PROTO_CMD_release, .org = h->org},
                              .body.release = {.hold = h->id, .token = h->token}};
    struct proto_result r;
    char why[DIRECT_WHY];
    if (direct_ask(&h->ledger, &c, h->settle_ms, &r, why) != LEDGER_ANSWERED) {
        warnx("the hold is not released: %s", why);
        say_how_to_end(h, "0");
    }
}

static void settle(struct hold *h, int64_t cost)
{
    struct proto_command c = {
        .head = {.kind = PROTO_CMD_settle, .org = h->org},
        .body.settle = {
            .hold = h->id, .token = h->token, .source = PROTO_COST_PROVIDER, .cost = cost}};
    struct proto_result r;
    char why[DIRECT_WHY];
    if (direct_ask(&h->ledger, &c, h->settle_ms, &r, why) != LEDGER_ANSWERED) {
        warnx("the ledger does not know what the command cost: %s", why);
        say_how_to_end(h, proto_dollars(cost).text);
    } else if (r.code != PROTO_OK || r.shape != PROTO_SHAPE_settled) {
        warnx("the ledger does not take the cost of $%s: %s (%s)", proto_dollars(cost).text,
              proto_code_text(r.code), proto_code_name(r.code));
    } else if (!h->quiet) {
        warnx("charged $%s, released $%s (hold %s)",
              proto_dollars(r.body.settled.cost + r.body.settled.fee).text,
              proto_dollars(r.body.settled.released).text, proto_uuid_string(&h->id).text);
    }
}

/* ---- what the command cost ---- */

/* The last line of its file that is not empty, without blanks around it. */
static struct proto_str last_line(const char *text, size_t n)
{
    base_typed_trim(&text, &n);
    size_t from = n;
    while (from > 0 && text[from - 1] != '\n')
        from--;
    while (from < n && strchr(" \t$", text[from]))
        from++;
    return (struct proto_str){text + from, (uint32_t)(n - from)};
}

static int64_t reported_cost(const struct hold *h)
{
    size_t n = 0;
    int64_t cost = 0;
    char why[BASE_TYPED_WHY], *text = base_typed_read_loose(h->cost_file, COST_FILE_MAX, &n, why);
    const struct proto_str line = text ? last_line(text, n) : (struct proto_str){0};
    if (line.n == 0) {
        warnx("the command did not say what it cost: the whole $%s is charged",
              proto_dollars(h->max_nanos).text);
        cost = h->max_nanos;
    } else if (proto_money_parse_printed(line, &cost) != 0) {
        warnx(
            "the command said that it cost '%.*s', which are no dollars: the whole $%s is charged",
            (int)(line.n < 60 ? line.n : 60), line.p, proto_dollars(h->max_nanos).text);
        cost = h->max_nanos;
    } else if (cost > h->max_nanos) {
        warnx("the command cost $%s, more than was held: $%s is charged", proto_dollars(cost).text,
              proto_dollars(h->max_nanos).text);
        cost = h->max_nanos;
    }
    free(text);
    return cost;
}

static bool make_cost_file(struct hold *h)
{
    (void)snprintf(h->cost_file, sizeof h->cost_file, "/tmp/holdfast-hold-XXXXXX");
    int fd = mkstemp(h->cost_file);
    if (fd < 0 || setenv("HOLDFAST_COST_FILE", h->cost_file, 1) != 0) {
        warnx("%s: %s", h->cost_file, strerror(errno));
        return false;
    }
    (void)close(fd);
    return true;
}

/* ---- the whole ---- */

static int run_job(struct hold *h)
{
    if (!make_cost_file(h) || !reserve(h))
        return JOB_NOT_STARTED;
    direct_disconnect(&h->ledger);
    int error = job_start(h->command, STDOUT_FILENO, NULL, NULL);
    if (error != 0) {
        release(h);
        warnx("%s: %s; nothing is charged", h->command[0], strerror(error));
        return error == ENOENT ? JOB_NOT_FOUND : JOB_NOT_EXECUTABLE;
    }
    int status = job_wait(EXTEND_MS, extend, h);
    settle(h, reported_cost(h));
    return status;
}

static bool read_key(struct hold *h, const struct args *a)
{
    const char *path = args_text(a, "key-file");
    char why[BASE_TYPED_WHY];
    char *key = path ? base_typed_key_file(path, KEY_MAX, why)
                     : base_typed_key(getenv("HOLDFAST_API_KEY"), why);
    if (!key)
        warnx("%s: %s", path ? path : "$HOLDFAST_API_KEY", why);
    else if (!key[0])
        warnx("no API key: --key-file FILE or $HOLDFAST_API_KEY names it");
    else
        proto_key_hash(proto_str_of(key), &h->key);
    const bool good = key && key[0];
    base_typed_free(key);
    (void)unsetenv("HOLDFAST_API_KEY"); /* the command does not need it */
    return good;
}

static bool read_config(struct hold *h, const struct args *a)
{
    char why[BASE_CONF_ERROR];
    const int rv = ctl_conf_load(&h->conf, args_text(a, "config"), CTL_CONF_REFUSE_OTHERS, why);
    if (rv != 0)
        warnx("%s", why);
    return rv == 0;
}

static int hold_and_run(void *command, const struct args *a)
{
    static struct hold hold;
    struct hold *h = &hold;
    h->command = command;
    h->max_nanos = args_number(a, "max");
    h->timeout_ms = (unsigned)args_number(a, "timeout");
    h->settle_ms = (unsigned)args_number(a, "settle-timeout");
    h->quiet = args_given(a, "quiet");
    int status = JOB_NOT_STARTED;
    if (read_key(h, a) && read_config(h, a)) {
        h->ledger.conf = &h->conf.ledger;
        status = run_job(h);
        direct_close(&h->ledger);
    }
    if (h->cost_file[0])
        (void)unlink(h->cost_file);
    ctl_conf_close(&h->conf);
    return status;
}

/* ---- the tables ---- */

static const struct args_option options[] = {
    {"max", "DOLLARS", .help = "the amount to hold, which is the most that the command can cost",
     ARGS_MONEY, .required = true},
    {"key-file", "FILE",
     .help = "a file containing the API key to charge (default: $HOLDFAST_API_KEY)"},
    {"config", "FILE",
     .help = "ctl.conf or its directory (default: $HOLDFAST_CTL_CONF, then ./ctl.conf, then the "
             "file created by setup)"},
    {"timeout", "SECONDS", .help = "timeout for holding the money", ARGS_TIME(100, 3600000),
     .preset = "30"},
    {"settle-timeout", "SECONDS", .help = "timeout for reporting the cost to the ledger",
     ARGS_TIME(100, 86400000), .preset = "600"},
    {"quiet", .help = "print nothing on success"},
    {0}};

static const struct args_exit exits[] = {
    {0, "the command exited with status 0"},
    {2, "invalid command line"},
    {JOB_NOT_STARTED, "no money was held; the command was not started"},
    {JOB_NOT_EXECUTABLE, "the command cannot be executed; nothing is charged"},
    {JOB_NOT_FOUND, "the command was not found; nothing is charged"},
    {0}};

static const struct args_program program = {
    .strict = true,
    .command = {.name = "holdfast-hold",
                .summary = "Holds money while a command runs, then charges its cost.",
                .run = hold_and_run,
                .options = options,
                .operand = "-- COMMAND [ARG]...",
                .notes =
                    "The command writes its cost in dollars to the file at $HOLDFAST_COST_FILE. "
                    "Only the last line is used. If no cost is written, the full hold is charged. "
                    "Exit statuses other than those below come from the command.",
                .example = "holdfast-hold --max 2.50 -- ./train --epochs 3"},
    .version = HOLDFAST_VERSION,
    .exits = exits,
};

int main(int argc, char **argv)
{
    base_log_open("holdfast-hold", BASE_LOG_ERROR);
    return job_main(&program, argc, argv);
}
