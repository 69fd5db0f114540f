/* SPDX-License-Identifier: Apache-2.0
 * Connects and disconnects an account.
 *
 * Each --provider must be known to a running edge or appear in a recent call, unless no edge
 * reports any provider. Connecting again keeps the open findings, but the last day that agreed is
 * blank until the next successful comparison. Disconnecting also deletes the ids that the operator
 * has entered.
 */
#include "tools/ctl/reconcile/connect.h"

#include "proto/base/clock.h"
#include "proto/base/typed.h"
#include "proto/status/health.h"
#include "tools/ctl/host/ask.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/reconcile/charges.h"
#include "tools/ctl/reconcile/download.h"
#include "tools/ctl/reconcile/judge.h"

#include <stdlib.h>

enum { PROVIDERS_SHOWN = 8 };

static int today(void)
{
    return (int)(base_wall_us() / BILL_DAY_US);
}

static enum daily_account kind_of(const struct args *a, const char *option)
{
    if (strcmp(args_text(a, option), daily_account_name(DAILY_OPENAI)) == 0)
        return DAILY_OPENAI;
    return DAILY_ANTHROPIC;
}

/* ---- the reporting key ---- */

static int on_key(struct ctl *c, const char *answer, void *account)
{
    return account_set_key(c, account, answer);
}

static int read_key(struct ctl *c, const char *path, struct account *account)
{
    char why[BASE_TYPED_WHY];
    char *key =
        base_typed_key_file(strcmp(path, "-") == 0 ? "/dev/stdin" : path, ASK_LINE_MAX, why);
    if (!key) /* The error lacks the path, which may be the key itself. */
        return ctl_fail(c, CTL_USAGE, "config", "--key-file: %s", why);
    const int rv = account_set_key(c, account, key);
    base_typed_free(key);
    return rv;
}

/* A stored key is kept if the command only changes other settings. It never goes to a new address. */
static int take_key(struct ctl *c, const struct args *a, struct account *account)
{
    const bool changes_settings =
        args_given(a, "ours") || args_given(a, "provider") || args_given(a, "expect");
    if (args_given(a, "key-file"))
        return read_key(c, args_text(a, "key-file"), account);
    if (account->key[0] && changes_settings && !args_given(a, "base-url"))
        return CTL_OK;
    account_close(account);
    if (!ask_is_possible())
        return ctl_fail(c, CTL_USAGE, "usage", "without a terminal, --connect needs --key-file");
    const struct disk_path question =
        disk_format("An admin key of %s (it is not shown)", account->name);
    int rv = CTL_OK;
    while (rv == CTL_OK && !account->key[0])
        rv = ask_line(c,
                      (struct ask){question.text, .secret = true, .take = on_key, .ctx = account});
    return rv;
}

/* ---- which keys are Holdfast's ---- */

struct choice {
    struct base_buf keys; /* of struct bill_entry */
    struct tally_ids *ours;
};

static const struct bill_entry *key_named(const struct choice *choice, struct proto_str word)
{
    unsigned number = 0;
    TALLY_EACH (bill_entry, key, choice->keys)
        if (proto_str_eq(word, proto_str_of(disk_format("%u", ++number).text)) ||
            proto_str_eq(word, proto_str_of(key->id)))
            return key;
    return NULL;
}

static int on_choice(struct ctl *c, const char *answer, void *ctx)
{
    struct choice *choice = ctx;
    int rv = CTL_OK;
    choice->ours->n = 0;
    for (struct proto_str rest = proto_str_of(answer); rv == CTL_OK && rest.n > 0;) {
        const struct proto_str word = proto_plain_item(&rest, ", ");
        const struct bill_entry *key = key_named(choice, word);
        if (key)
            rv = account_add_id(c, choice->ours, key->id, TALLY_FOR_EVER);
        else if (word.n > 0)
            rv = ctl_fail(c, CTL_USAGE, "usage", "expected numbers of the list, such as 1, 3");
    }
    return rv;
}

/* The list goes to standard error, as the question does. */
static int choose_keys(struct ctl *c, struct choice *choice)
{
    unsigned number = 0;
    int rv = CTL_OK;
    if (choice->keys.end == 0)
        return ctl_fail(c, CTL_USAGE, "usage", "the account lists no API key: give --ours ID");
    disk_print(stderr, "The account has these API keys:\n");
    TALLY_EACH (bill_entry, key, choice->keys)
        disk_print(stderr, "%3u  %s  %s  %s\n", ++number, key->id, key->hint, key->name);
    if (!ask_is_possible())
        return ctl_fail(c, CTL_USAGE, "usage", "give --ours ID for each key that Holdfast uses");
    while (rv == CTL_OK && choice->ours->n == 0)
        rv = ask_line(c, (struct ask){"The numbers of the keys that Holdfast uses",
                                      .take = on_choice, .ctx = choice});
    return rv;
}

static int ask_for_ours(struct ctl *c, struct account *account)
{
    struct choice choice = {.ours = &account->ours};
    int rv = download_keys(c, account, &choice.keys);
    if (rv == CTL_OK)
        rv = choose_keys(c, &choice);
    else if (strcmp(c->code, DOWNLOAD_REFUSED) == 0)
        rv = ctl_fail(c, rv, DOWNLOAD_REFUSED,
                      "%s. If it is an admin key that may not list API keys, add --ours ID",
                      disk_format("%s", c->error).text);
    base_buf_close(&choice.keys);
    return rv;
}

/* ---- the names of providers ---- */

/* A provider that has been removed or renamed is still known by its calls. */
static int check_provider(struct ctl *c, const struct proto_health *edges, struct tally_id name)
{
    char room[CTL_ERROR_MAX / 2];
    struct proto_text names = proto_text_over(room, sizeof room);
    struct charges charges;
    for (unsigned i = 0; i < edges->n; i++) {
        if (strcmp(edges->providers[i].name, name.text) == 0)
            return CTL_OK;
        price_add_name(&names, edges->providers[i].name, i, PROVIDERS_SHOWN);
    }
    const struct tally_ids only = {{name}, 1};
    const int rv = charges_read(c, &only, today() - 1 - JUDGE_DAYS, &charges);
    base_buf_close(&charges.rows);
    if (rv != CTL_OK || charges.first_call != 0)
        return rv;
    return ctl_fail(c, CTL_USAGE, "provider",
                    "no edge has the provider %s, and no recent call has gone to it: give "
                    "--provider NAME. The edges have %s",
                    name.text, room);
}

/* While no edge reports a provider, any name is taken. A wrong one then gives a finding. */
static int check_providers(struct ctl *c, const struct tally_ids *providers)
{
    struct proto_health *edges = calloc(1, sizeof *edges);
    if (!edges)
        return ctl_fail(c, CTL_USAGE, "memory", "no memory");
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_edges, NULL);
    while (ctl_next(&at))
        proto_health_add(edges, &at.row.edges);
    int rv = ctl_done(&at);
    for (unsigned i = 0; rv == CTL_OK && edges->n > 0 && i < providers->n; i++)
        rv = check_provider(c, edges, providers->e[i]);
    free(edges);
    return rv;
}

/* The stored names stay, unless others are given. */
static int take_providers(struct ctl *c, const struct args *a, struct account *account)
{
    if (account->providers.n > 0 && !args_given(a, "provider"))
        return CTL_OK;
    account->providers.n = 0;
    int rv = fetch_take_ids(c, a, "provider", &account->providers);
    if (rv == CTL_OK && account->providers.n == 0)
        rv = account_add_id(c, &account->providers, account->name, TALLY_FOR_EVER);
    return rv == CTL_OK ? check_providers(c, &account->providers) : rv;
}

/* ---- the commands ---- */

static int take_settings(struct ctl *c, const struct args *a, struct account *account)
{
    int rv = CTL_OK;
    if (args_given(a, "base-url") || !account->base_url[0])
        rv = download_set_url(c, account, args_text(a, "base-url"));
    if (rv == CTL_OK)
        rv = take_providers(c, a, account);
    if (rv == CTL_OK)
        rv = fetch_take_ids(c, a, "ours", &account->ours);
    if (rv == CTL_OK)
        rv = fetch_take_ids(c, a, "expect", &account->accepted);
    return rv;
}

static int try_key(struct ctl *c, const struct account *account)
{
    const int yesterday = today() - 1;
    struct download_bill bill = {0};
    const int rv = download_bill(c, account, yesterday, yesterday, &bill);
    base_buf_close(&bill.rows);
    return rv;
}

int connect_account(struct ctl *c, const struct args *a)
{
    struct own_node node;
    struct account account;
    int rv = fetch_open(c, a, &node);
    if (rv == CTL_OK)
        rv = disk_check_writable(c, node.place.dir);
    if (rv == CTL_OK)
        rv = account_load(c, &node, kind_of(a, "connect"), &account);
    if (rv == CTL_OK)
        rv = take_settings(c, a, &account);
    if (rv == CTL_OK)
        rv = take_key(c, a, &account);
    if (rv == CTL_OK && account.ours.n == 0)
        rv = ask_for_ours(c, &account);
    if (rv == CTL_OK)
        rv = try_key(c, &account);
    if (rv == CTL_OK)
        rv = own_node_start_timer(c, &node);
    if (rv == CTL_OK)
        rv = fetch_withdraw(c, &node, account.kind);
    if (rv == CTL_OK)
        rv = account_save(c, &node, &account);
    if (rv == CTL_OK) {
        disk_print(stderr, "The account %s is connected, and is compared each day.\n",
                   account.name);
        rv = fetch_account(c, &node, &account);
    }
    account_close(&account);
    return rv;
}

int connect_end(struct ctl *c, const struct args *a)
{
    const enum daily_account kind = kind_of(a, "disconnect");
    struct own_node node;
    int rv = own_node_find(c, a, &node);
    if (rv == CTL_OK)
        rv = account_remove(c, &node, kind);
    if (rv != CTL_OK)
        return rv;
    out_text(c, c->out, "disconnected", daily_account_name(kind));
    out_text(c, c->out, "next", "revoke the reporting key at the provider");
    return CTL_OK;
}
