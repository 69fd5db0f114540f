/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/wording.h"

#include "proto/text/str.h"

#define BALANCES "balance drawn debt"
#define PRICES                                                                                     \
    "Version {version} of the prices is active: {added} added, {changed} changed, {dropped} "      \
    "dropped"

const char wording_keys[] = "key list";

static const struct wording wordings[] = {
    {"account end", NULL, "Signed out elsewhere", NULL},
    {"account leave", NULL, "Left the organisation", NULL},
    {"account set", "whoami", NULL, NULL},
    {"adjust", "org show", "Gave {amount} back to {}", BALANCES},
    {"batch set", "batch quota", NULL, NULL},
    {"budget delete", "budget list", "Deleted {}", NULL},
    {"budget put", "budget list", NULL, NULL},
    {"budget raise", "budget show", "Raised {} by {by}", NULL},
    {"channel confirm", "channel list", "Confirmed {}", NULL},
    {"channel delete", "channel list", "Deleted {}", NULL},
    {"channel put", "channel list", NULL, NULL},
    {"channel test", "channel list", "Queued a test for {}", NULL},
    {"chargeback", "org show", "Took {amount} back from {}", BALANCES},
    {"child revoke", NULL, "Revoked child key {child} and its descendants", NULL},
    {"cluster add", NULL, "Added node {node}", NULL},
    {"cluster remove", NULL, "Removed node {node}", NULL},
    {"cluster set-time", NULL, "Set the ledger's time", NULL},
    {"cluster transfer", NULL, "Moved the leadership from node {from} to node {leader}", NULL},
    {"cluster upgrade", NULL, "Raised the feature level to {level}", NULL},
    {"customer block", NULL, "Blocked customer {name}", NULL},
    {"customer unblock", NULL, "Unblocked customer {name}", NULL},
    {"deposit", "org show", "Deposited {amount} for {}", BALANCES},
    {"grant", "org show", "Granted {amount} to {}", BALANCES},
    {"guardrail bind", "guardrail bindings", "Bound {name} to {}", "guardrail"},
    {"guardrail delete", NULL, "Deleted guardrail {name}", NULL},
    {"guardrail put", "guardrail list", NULL, NULL},
    {"guardrail unbind", "guardrail bindings", "Took the guardrail off {}", NULL},
    {"heads close", NULL, "Closed head {head}", NULL},
    {"hold end", NULL, "Ended the hold: charged {charged}, released {released}", NULL},
    {"hold release", NULL, "Released {released} from {holds} of the key's holds", NULL},
    {"invite revoke", "invite list", "Revoked {}", NULL},
    {"key create", wording_keys, NULL, NULL},
    {"key revoke", wording_keys, "Revoked {}", NULL},
    {"key rotate", wording_keys, "Rotated {}", "public overlap_ends"},
    {"key set", wording_keys, NULL, NULL},
    {"limit delete", "limit list", "Deleted {}", NULL},
    {"limit put", "limit list", NULL, NULL},
    {"member invite", "member list", "Invited {email} as {role}", NULL},
    {"member link", "member list", "Made a sign-in link for {}", NULL},
    {"member remove", "member list", "Removed {}", NULL},
    {"member set", "member list", NULL, NULL},
    {"org create", "org list", NULL, NULL},
    {"org delete", "org show", "Deleted {}", NULL},
    {"org pause", "org show", "Paused {}: its calls are refused", NULL},
    {"org resume", "org show", "Resumed {}", NULL},
    {"org set", "org show", NULL, NULL},
    {"outbox resume", NULL, "Resumed the delivery of alerts", NULL},
    {"outbox retry", NULL, "Queued {items} of the outbox's alerts again", NULL},
    {"payment abandon", NULL, "Cancelled payment {payment}", NULL},
    {"plan assign", "billing show", "Assigned plan {name}", "plan fee_ppm plan_until"},
    {"plan cancel", "billing show", "Cancelled the plan", "plan fee_ppm"},
    {"plan create", "plan all", NULL, NULL},
    {"plan retire", NULL, "Retired plan {name}", NULL},
    {"price import", NULL, PRICES, NULL},
    {"price rollback", NULL, PRICES, NULL},
    {"price set", NULL, PRICES, NULL},
    {"price update", NULL, PRICES, NULL},
    {"prompt delete", "prompt list", "Deleted {}", NULL},
    {"prompt put", "prompt list", NULL, NULL},
    {"rebate", "org show", "Gave a rebate to {}", BALANCES},
    {"refund", "org show", "Refunded {amount} to {}", BALANCES},
    {"service make", NULL, "Created service #{service}, with its token in {token_file}", NULL},
    {"service revoke", "service list", "Revoked {}", NULL},
    {"settings set", "settings show", NULL, NULL},
    {"team create", "team list", NULL, NULL},
    {"team delete", "team list", "Deleted {}", NULL},
    {"team set", "team list", NULL, NULL},
    {"token create", "token list", NULL, NULL},
    {"token reset", NULL, "Replaced the operator token by the one in {token_file}", NULL},
    {"token revoke", "token list", "Revoked {}", NULL},
    {"token rotate", NULL, "Replaced the operator token by the one in {token_file}", NULL},
    {"topup off", NULL, "Switched auto-topup off", NULL},
    {"topup set", "billing show", "Auto-topup is on", "threshold amount cap"},
    {"vault replace", NULL, "Replaced the vault's key by the one in {vault_file}", NULL},
};

const struct wording *wording_of(const char *path)
{
    struct proto_str command = proto_str_of(path);
    (void)proto_str_take(&command, ' ');
    for (size_t i = 0; i < sizeof wordings / sizeof *wordings; i++)
        if (proto_str_is(command, wordings[i].command))
            return &wordings[i];
    return NULL;
}

const char *wording_fill(const struct screen *s, const char *sentence, const char *record,
                         yyjson_mut_val *answer)
{
    struct proto_str rest = proto_str_of(sentence);
    const char *text = "";
    while (strchr(rest.p, '{') != NULL) {
        const struct proto_str words = proto_str_take(&rest, '{');
        const char *field = admin_copy(s->doc, proto_str_take(&rest, '}')).p;
        const char *value = field[0] != '\0' ? value_phrase(s, answer, field) : record;
        text = screen_format(s, "%s%.*s%s", text, (int)words.n, words.p, value);
        yyjson_mut_obj_remove_key(answer, field);
    }
    return screen_format(s, "%s%s", text, rest.p);
}
