/* SPDX-License-Identifier: Apache-2.0
 * holdfast-run: its command line, the choice of the kind of key, and the order of the steps (run.h).
 */
#include "tools/run/run.h"

#include "proto/base/random.h"
#include "proto/base/terminal.h"
#include "proto/base/typed.h"
#include "proto/message/command.h"
#include "tools/hold/job.h"

#include <err.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

/* Each of these options exists for only one kind of key. */
static const char *const admin_options[] = {"sudo", "org", "member", NULL};
static const char *const child_options[] = {"child", "set-aside", "label", "session", "customer",
                                            "user",  "agent",     "env",   NULL};

static const char *first_given(const struct args *a, const char *const *names)
{
    while (*names != NULL && !args_given(a, *names))
        names++;
    return *names;
}

/* ---- the key ---- */

/* This is asked only when no admin's key is made, so the stored key comes last. */
static bool find_parent(struct run *r)
{
    if (first_given(r->args, admin_options) != NULL)
        return false;
    return r->parent_key[0] != '\0' || run_stored_key_take(r);
}

static bool refuse_bypass(const struct run *r, const char *option)
{
    const char *key = "the key of another run";
    if (proto_key_is_child(proto_str_of(r->parent_key)))
        key = "a child key";
    warnx("$HOLDFAST_API_KEY is %s, and --%s would bypass its budget", key, option);
    return false;
}

/* A run inside another run must count in that run's budget. A child needs no rights, so --sudo has
 * no effect there. Only the API can tell whether --org is right, so make_key checks that. */
static bool check_inner_run(const struct run *r)
{
    if (r->parent_key[0] == '\0') {
        warnx("$" RUN_MARK " says that this run is inside another, but $HOLDFAST_API_KEY lacks "
              "that run's key");
        return false;
    }
    if (args_given(r->args, "member"))
        return refuse_bypass(r, "member");
    return true;
}

static void explain_no_access(const struct run *r, enum run_access access)
{
    const char *option = first_given(r->args, admin_options);
    if (access == RUN_ACCESS_DENIED)
        warnx("you may not read the installation's files: add --sudo, or set $HOLDFAST_API_KEY");
    else if (run_variable("HOLDFAST_ADMIN_URL") != NULL)
        warnx("$HOLDFAST_ADMIN_URL needs $HOLDFAST_TOKEN, or 'holdfastctl login'");
    else if (run_variable("HOLDFAST_TOKEN") != NULL)
        warnx("$HOLDFAST_TOKEN needs the dashboard's address in $HOLDFAST_ADMIN_URL");
    else if (r->parent_key[0] == '\0' && run_variable("HOLDFAST_URL") == NULL)
        warnx(BASE_NOT_SET_UP
              "\nFor another installation, set $HOLDFAST_URL and $HOLDFAST_API_KEY."
              "\nIf you have its script, you can sign in instead: sh ~/holdfast.sh login");
    else if (option != NULL)
        warnx("--%s needs an admin's rights: set $HOLDFAST_ADMIN_URL and $HOLDFAST_TOKEN", option);
    else
        warnx("there is no key: set $HOLDFAST_URL and $HOLDFAST_API_KEY, or set Holdfast up on "
              "this machine with 'holdfastctl setup'");
}

/* Sets r->as_child. */
static bool choose_kind_of_key(struct run *r)
{
    const char *for_child = first_given(r->args, child_options);
    if (run_variable(RUN_MARK) != NULL || proto_key_is_child(proto_str_of(r->parent_key))) {
        r->as_child = true;
        return check_inner_run(r);
    }
    if (for_child != NULL) {
        r->as_child = find_parent(r);
        if (!r->as_child)
            warnx("--%s needs your API key in $HOLDFAST_API_KEY", for_child);
        return r->as_child;
    }
    const enum run_access access = run_ctl_access(r);
    if (access == RUN_ACCESS_LOCAL || access == RUN_ACCESS_REMOTE)
        return true;
    r->as_child = find_parent(r);
    if (!r->as_child)
        explain_no_access(r, access);
    return r->as_child;
}

static bool make_key(struct run *r)
{
    if (r->as_child && args_given(r->args, "org") && run_parent_is_of_other_org(r))
        return refuse_bypass(r, "org");
    if (r->as_child)
        return run_child_key_make(r);
    const enum run_made made = run_admin_key_make(r);
    if (made == RUN_MADE && r->parent_key[0] != '\0')
        warnx("this run has an admin's key, so the budgets and guardrails of $HOLDFAST_API_KEY do "
              "not apply; with --child they do");
    if (made == RUN_NOT_SIGNED_IN && find_parent(r))
        warnx("with --child, the run needs only %s", r->parent_source);
    if (made != RUN_NO_RIGHTS)
        return made == RUN_MADE;
    if (!find_parent(r)) {
        if (!args_given(r->args, "member")) /* Otherwise that member may be the cause. */
            warnx("without an admin's rights, set $HOLDFAST_API_KEY, and give no --org");
        return false;
    }
    warnx("the run gets a child of %s instead; --child asks for that at once", r->parent_source);
    r->as_child = true;
    if (r->stored_key != NULL && !run_address_check(r)) /* It brings its own address and CA. */
        return false;
    return run_child_key_make(r);
}

static void end_key(const struct run *r, bool command_ran)
{
    struct run_cost cost = {0};
    const bool known = r->as_child ? run_child_key_end(r, &cost) : run_admin_key_end(r, &cost);
    if (known)
        run_cost_print(r, &cost, command_ran);
}

/* ---- the command ---- */

static int run_nothing(void)
{
    warnx("nothing was run");
    return JOB_NOT_STARTED;
}

static int run_command(struct run *r)
{
    if (!run_codex_check(r))
        return run_nothing();
    if (!choose_kind_of_key(r) || !run_address_check(r) || job_is_interrupted() || !make_key(r))
        return run_nothing();
    if (job_is_interrupted()) {
        end_key(r, false);
        return run_nothing();
    }
    (void)prctl(PR_SET_DUMPABLE, 0); /* The command must not read our environment in /proc. */
    const int error = job_start(r->command, STDOUT_FILENO, run_set_environment, r);
    if (error != 0) {
        end_key(r, false);
        warnx("%s: %s", r->command[0], strerror(error));
        return error == ENOENT ? JOB_NOT_FOUND : JOB_NOT_EXECUTABLE;
    }
    const int status = job_wait(UINT_MAX, NULL, NULL);
    end_key(r, true);
    return status;
}

static void make_name(char name[RUN_NAME_MAX])
{
    uint64_t id;
    base_random(&id, sizeof id);
    (void)snprintf(name, RUN_NAME_MAX, PROTO_RUN_LABEL "%012" PRIx64, id >> 16);
}

static int run(void *command, const struct args *a)
{
    struct run r = {.args = a, .command = (char *const *)command};
    const char *url = run_variable("HOLDFAST_URL");
    if (args_given(a, "url"))
        url = args_text(a, "url");
    if (url != NULL && !run_address_set(&r, url))
        return args_refuse(a, "--url or $HOLDFAST_URL: expected http://HOST or https://HOST");
    r.url_given = url != NULL;
    const char *for_admin = first_given(a, admin_options);
    const char *for_child = first_given(a, child_options);
    if (for_admin != NULL && for_child != NULL)
        return args_refuse(a, "--%s is for a child key, and --%s for an admin's key", for_child,
                           for_admin);

    char why[BASE_TYPED_WHY];
    char *parent_key = base_typed_key(run_variable("HOLDFAST_API_KEY"), why);
    if (parent_key == NULL) {
        warnx("$HOLDFAST_API_KEY: %s", why);
        return run_nothing();
    }
    r.parent_key = parent_key;
    r.parent_source = "$HOLDFAST_API_KEY";
    make_name(r.name);
    const int status = run_command(&r);
    run_ca_bundle_remove(&r);
    base_typed_free(parent_key);
    base_typed_free(r.stored_key);
    base_typed_free(r.stored_ca);
    return status;
}

#define NAME ARGS_TEXT(1, PROTO_NAME_MAX)

static const struct args_option options[] = {
    {"budget", "DOLLARS", .help = "the spending limit for the run", ARGS_MONEY, .required = true},
    {"url", "URL",
     .help = "the API URL (default: $HOLDFAST_URL, then the installation on this machine, "
             "then " RUN_DEFAULT_URL ")"},
    {"expires", "TIME", .help = "the maximum lifetime of the key", .preset = "12h"},
    {"models", "LIST", .help = "the allowed models, such as claude-* (default: all)"},
    {"child", .help = "use a child key of $HOLDFAST_API_KEY, even if you have admin rights"},
    {"set-aside", .help = "reserve the full budget for this run, or fail without starting"},
    {"label", "TEXT", .help = "the label of the child key (default: the run name)", NAME},
    {"session", "NAME", .help = "attribute all calls to this session (default: the run name)",
     NAME},
    {"customer", "NAME", .help = "attribute all calls to this customer", NAME},
    {"user", "NAME", .help = "attribute all calls to this user", NAME},
    {"agent", "NAME", .help = "attribute all calls to this agent", NAME},
    {"env", "NAME", .help = "attribute all calls to this environment", NAME},
    {"member", "ADDRESS", .help = "for admins: also count the run towards this member's budgets"},
    {"org", "NAME|UUID", .help = "for admins: the organisation (default: as for holdfastctl)"},
    {"sudo", .help = "for admins: run holdfastctl with sudo, but not the command"},
    {0}};

static const struct args_program program = {
    .strict = true,
    .command = {.name = "holdfast-run",
                .summary = "Runs a command with its own key and budget, and prints the cost.",
                .run = run,
                .options = options,
                .operand = "-- COMMAND [ARG]...",
                .notes =
                    "Requires $HOLDFAST_URL and $HOLDFAST_API_KEY, or admin rights in holdfastctl. "
                    "Otherwise the key from 'holdfast.sh login' is used. Exit statuses other than "
                    "those below come from the command. See docs/guides/agents.md.",
                .example = "holdfast-run --budget 5 -- claude -p 'fix the tests'"},
    .version = HOLDFAST_VERSION,
    .exits = (const struct args_exit[]){{0, "the command exited with status 0"},
                                        {2, "invalid command line"},
                                        {JOB_NOT_STARTED,
                                         "no key was created, so the command was not started"},
                                        {JOB_NOT_EXECUTABLE, "the command cannot be executed"},
                                        {JOB_NOT_FOUND, "the command was not found"},
                                        {0}},
};

int main(int argc, char **argv)
{
    return job_main(&program, argc, argv);
}
