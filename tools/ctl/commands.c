/* SPDX-License-Identifier: Apache-2.0
 * The command line of holdfastctl: all commands, and the options that every one of them has.
 */
#include "tools/ctl/ctl.h"

#include "tools/ctl/apply/commands.h"
#include "tools/ctl/cmd_completion.h"
#include "tools/ctl/cmd_mail.h"
#include "tools/ctl/daily/commands.h"
#include "tools/ctl/expose/expose.h"
#include "tools/ctl/provider/provider.h"
#include "tools/ctl/suggest.h"

#include <stdio.h>

static bool command_id_type(const struct args_option *o, const char *text, int64_t *number,
                            char expected[ARGS_EXPECTED_MAX])
{
    struct proto_uuid u;
    (void)o;
    (void)number;
    (void)snprintf(expected, ARGS_EXPECTED_MAX, "a UUIDv7, as 'holdfastctl uuid' prints one");
    return proto_uuid_parse(proto_str_of(text), &u) && u.b[6] >> 4 == 7;
}

static const struct args_option common[] = {
    {"config", "FILE",
     .help = "ctl.conf or its directory (default: $HOLDFAST_CTL_CONF, then ./ctl.conf, then the "
             "file created by setup)"},
    {"token-file", "FILE",
     .help = "a file containing the token to use (default: the operator token)"},
    {"url", "URL",
     .help = "use the admin API of this edge instead of ctl.conf (default: $HOLDFAST_ADMIN_URL)"},
    {"timeout", "SECONDS", .help = "how long to keep trying", ARGS_TIME(1000, 3600000),
     .preset = "10"},
    {"id", "UUID",
     .help = "an idempotency key: a command repeated with the same ID is executed only once",
     .type = command_id_type, .plain = true},
    {"json", .help = "print JSON; amounts are in decimal dollars, with exact values in *_nanos"},
    {0}};

/* The table of operations makes the others. */
static const struct args_command *const by_hand[] = {&cmd_setup,      &cmd_run,     &cmd_grow,
                                                     &cmd_add_edge,   &cmd_init,    &cmd_certs,
                                                     &cmd_status,     &cmd_cluster, &cmd_price,
                                                     &cmd_web,        &cmd_uuid,    &cmd_vault,
                                                     &cmd_login,      &cmd_logout,  &cmd_reconcile,
                                                     &cmd_heads,      &cmd_import,  &cmd_expose,
                                                     &cmd_provider,   &cmd_export,  &cmd_apply,
                                                     &cmd_completion, &cmd_backup,  &cmd_replay,
                                                     &cmd_daily,      &cmd_mail,    NULL};

static const struct args_exit exits[] = {
    {CTL_OK, "success"},
    {CTL_REFUSED, "the ledger refused the command"},
    {CTL_USAGE, "invalid command line or configuration"},
    {CTL_UNAVAILABLE, "the ledger is not available, or the outcome is unknown"},
    {CTL_UNWELL, "used only by the commands that list it in their own help"},
    {0}};

static const struct args_alias aliases[] = {
    {"create", "put"}, {"delete", "revoke"}, {"delete", "remove"}, {0}};

#define BUDGET_OF(scope)                                                                           \
    "use 'budget put --update --scope " scope " --subject NAME --limit DOLLARS'"
#define SPEND "'usage' adds up the spend, and 'budget list' shows what is left"
static const struct args_elsewhere elsewhere[] = {
    {"start", "use 'systemctl start holdfast-ledger holdfast-edge', or 'holdfastctl run'"},
    {"stop", "use 'systemctl stop holdfast-edge holdfast-ledger', or end 'holdfastctl run'"},
    {"restart", "use 'systemctl restart holdfast-edge', or start 'holdfastctl run' again"},
    {"reload", "use 'systemctl reload holdfast-edge', or send SIGHUP to 'holdfastctl run'"},
    {"restore", "use 'holdfastctl setup --restore DIR'"},
    {"open", "see 'holdfastctl expose --help', and 'holdfastctl web' for the dashboard"},
    {"smtp", "see 'holdfastctl mail --help'"},
    {"edge", "see 'holdfastctl add-edge --help'"},
    {"version", "use --version"},
    {"logs", "for calls, use 'holdfastctl calls'; for the log, 'journalctl -u holdfast-edge'"},
    {"diff", "use 'holdfastctl apply FILE --dry-run'"},
    {"key show", "'key list' shows the settings, and 'usage --key NAME' the spend"},
    {"team show", "'team list' shows the settings, and 'usage --team NAME' the spend"},
    {"key rename", "use 'key set NAME --label NEW'"},
    {"team rename", "use 'team set NAME --name NEW'"},
    {"balance", "'budget list' shows what is left, and 'org show' the accounts"},
    {"spend", SPEND},
    {"cost", SPEND},
    {"invite *", "to invite somebody, use 'holdfastctl member invite ADDRESS'"},
    {"user", "people are members: see 'holdfastctl member --help'"},
    {"run --budget", "to run a program under a budget, use holdfast-run"},
    {"key set --budget", BUDGET_OF("key")},
    {"team create --budget", BUDGET_OF("team")},
    {"team set --budget", BUDGET_OF("team")},
    {"member invite --budget", BUDGET_OF("member")},
    {"member set --budget", BUDGET_OF("member")},
    {"--dir", "here --config specifies the directory of a setup"},
    {0}};

/* The overview has the commands of a first week, and fits a terminal of 24 lines and 80 columns. */
static const char overview[] =
    "usage: holdfastctl COMMAND [options]\n"
    "\n"
    "  setup                     Sets up Holdfast on this machine.\n"
    "  status                    Shows health warnings and cluster status.\n"
    "  web                       Prints a sign-in link for the dashboard.\n"
    "  expose                    Opens the API and the dashboard to other machines.\n"
    "\n"
    "  provider add|list|remove  Manages the providers that serve the models.\n"
    "  price update              Downloads the latest prices.\n"
    "  team create|list          Manages teams.\n"
    "  member invite|list|set    Manages people.\n"
    "  key create|list|revoke    Manages API keys.\n"
    "  budget put|list|raise     Manages spending limits.\n"
    "  channel put               Sends alerts to a webhook, Slack or email.\n"
    "\n"
    "  usage                     Reports spending by team, member, key or model.\n"
    "  calls                     Lists calls; --failed shows errors and refusals.\n"
    "  statement                 Shows the monthly statement.\n"
    "  backup                    Backs up the ledger.\n"
    "  replay                    Audits the ledger.\n"
    "\n"
    "'holdfastctl COMMAND --help' shows the subcommands and options of a command.\n"
    "'holdfastctl help all' adds rate limits, guardrails, clusters and reselling.\n";

const struct args_program *ctl_program(void)
{
    static const struct args_command *commands[ADMIN_NOUNS_MAX + sizeof by_hand / sizeof *by_hand];
    static const struct args_program program = {
        .version = HOLDFAST_VERSION,
        .overview = overview,
        .common = common,
        .elsewhere = elsewhere,
        .aliases = aliases,
        .suggest = ctl_suggest,
        .exits = exits,
        .strict = true,
        .command = {.name = "holdfastctl",
                    .summary = "Administers a Holdfast cluster.",
                    .commands = commands,
                    .example = "holdfastctl org list"}};
    cmd_replay_init();
    memcpy(commands, by_hand, sizeof by_hand);
    ctl_operations(commands + sizeof by_hand / sizeof *by_hand - 1);
    return &program;
}
