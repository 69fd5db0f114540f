/* SPDX-License-Identifier: Apache-2.0
 * Where an org's alerts go. An address is sealed here, by the vault, before it is sent: the ledger
 * stores what it cannot read, and a hint for people.
 */
#include "proto/admin/nouns.h"

#include "proto/base/url.h"
#include "proto/secret/vault.h"
#include "proto/text/plain.h"
#include "proto/wire/hash.h"

#include <stdio.h>

enum { EMAIL_MAX = 254, ADDRESS_MAX = VAULT_TEXT_MAX - VAULT_SECRET_TEXT };

/* ---- the address ---- */

static bool is_printable(const char *text, const char *without)
{
    for (; *text != '\0'; text++)
        if (*text <= ' ' || *text >= 0x7f || strchr(without, *text) != NULL)
            return false;
    return true;
}

/* Fills hint: "a***@example.com". */
static bool check_email(struct admin_reader *r, const char *to, char hint[PROTO_NAME_MAX + 1])
{
    const char *at = strrchr(to, '@');
    if (strlen(to) > EMAIL_MAX || !is_printable(to, "<>()[]\\,;:\"") || at == NULL || at == to ||
        strchr(to, '@') != at || strchr(at, '.') == NULL)
        return admin_refuse(r, "to", ": expected one email address, such as ann@example.com");
    snprintf(hint, PROTO_NAME_MAX + 1, "%c***%.120s", to[0], at);
    return true;
}

/* Fills hint: the host. */
static bool check_url(struct admin_reader *r, unsigned kind, const char *to,
                      char hint[PROTO_NAME_MAX + 1])
{
    char address[BASE_URL_ADDRESS_BYTES];
    struct base_url url;
    const bool has_scheme =
        kind == PROTO_CHANNEL_webhook ? base_url_is_http(to) : base_url_is_https(to);
    if (!has_scheme || !is_printable(to, "\\\"<>") || !base_url_parse(&url, to))
        return admin_refuse(r, "to", ": expected an address that begins with https://");
    snprintf(hint, PROTO_NAME_MAX + 1, "%.*s", PROTO_NAME_MAX, base_url_address(&url, address));
    return true;
}

/* The caller chooses the command's id. With another org's id it must not get that org's secret. */
static void make_secret(struct admin_reader *r)
{
    const struct proto_uuid both[] = {r->head->org, r->head->id};
    struct proto_hash hash;
    struct proto_uuid id;
    proto_sha256_of(both, sizeof both, &hash);
    memcpy(id.b, hash.b, sizeof id.b);
    vault_secret(r->vault, &id, r->secret);
}

static bool seal(struct admin_reader *r, const char *to, struct proto_channel_put *p)
{
    char text[VAULT_TEXT_MAX + 1], code[VAULT_CODE_TEXT];
    uint8_t sealed[VAULT_SEALED_MAX];
    if (!r->vault)
        return admin_refuse(r, "to", " cannot be sealed: the configuration names no vault");
    const char *secret = r->secret;
    if (p->kind == PROTO_CHANNEL_webhook && r->kept_secret)
        secret = r->kept_secret;
    else if (p->kind == PROTO_CHANNEL_webhook)
        make_secret(r);
    snprintf(text, sizeof text, "%s%s%s", to, secret[0] ? "\n" : "", secret);
    const size_t n = vault_seal(r->vault, &r->head->id, proto_str_of(text), sealed);
    explicit_bzero(text, sizeof text);
    if (!admin_keep(r, sealed, n, &p->sealed))
        return false;
    if (p->kind == PROTO_CHANNEL_email) {
        vault_code(r->vault, p->sealed, code);
        proto_key_hash(proto_str_of(code), &p->code);
    }
    return true;
}

static bool complete_put(struct admin_reader *r, void *body)
{
    struct proto_channel_put *p = body;
    struct proto_str to = proto_plain_trim(admin_text(admin_member(r, "to")));
    char hint[PROTO_NAME_MAX + 1] = "";
    if (!admin_keep(r, to.p, to.n, &to))
        return false;
    if (to.n == 0 || to.n > ADDRESS_MAX || strlen(to.p) != to.n)
        return admin_refuse(r, "to", ": expected an address of 1 to %d bytes", ADDRESS_MAX);
    if (!(p->kind == PROTO_CHANNEL_email ? check_email(r, to.p, hint)
                                         : check_url(r, p->kind, to.p, hint)))
        return false;
    return !r->find || (admin_keep(r, hint, strlen(hint), &p->hint) && seal(r, to.p, p));
}

/* ---- the table ---- */

static const struct admin_field put[] = {
    ADMIN(channel_put, "kind", kind, NAMED, "the type of channel", .must = true,
          .name_of = proto_channel_name, .words = ADMIN_WORDS(PROTO_CHANNELS)),
    ADMIN_ASIDE("to", TEXT, "an email address or a URL", .must = true, .secret = true),
    ADMIN(channel_put, "label", label, TEXT, "a name for the channel, such as finance"),
    ADMIN(channel_put, "channel", channel, CHANNEL,
          "the channel to replace; it keeps an omitted label (default:\tcreate a new one)"),
    ADMIN_UPDATE("update the channel with this label if it exists, keeping its secret"),
    {0}};
static const struct admin_field told[] = {ADMIN(channel_put, "to", hint, TEXT, NULL), {0}};

#define WHICH(message) ADMIN(message, "channel", channel, CHANNEL, "the receiver", .must = true)

static const struct admin_field row[] = {
    ADMIN_COLUMN(channel_row, channel, NUMBER),
    ADMIN(channel_row, "kind", kind, NAMED, NULL, .name_of = proto_channel_name),
    ADMIN_COLUMN(channel_row, label, TEXT),
    ADMIN(channel_row, "to", hint, TEXT, NULL),
    ADMIN_COLUMN(channel_row, confirmed, SWITCH),
    ADMIN(channel_row, "created", created_us, TIME, NULL, .detail = true),
    ADMIN(channel_row, "state", state, NAMED, NULL, .name_of = proto_channel_state_name),
    ADMIN_COLUMN(channel_row, failure, TEXT),
    {0}};

static const struct admin_field test[] = {WHICH(channel_test), {0}};
static const struct admin_field confirm[] = {WHICH(channel_confirm),
                                             ADMIN(channel_confirm, "code", code, SECRET,
                                                   "the code from the confirmation email",
                                                   .must = true),
                                             {0}};
static const struct admin_field delete[] = {
    WHICH(channel_delete), ADMIN_REASON(channel_delete), {0}};

static const struct admin_operation operations[] = {
    {"put", "Creates or replaces an alert channel.", .command = PROTO_CMD_channel_put,
     .fields = put, .complete = complete_put, .shows = "secret", .tells = told,
     .notes = "The address is encrypted with vault.key and never shown again. Anyone who knows a "
              "Slack or Teams URL can post to it, so avoid passing it on the command line. The "
              "signing secret of a webhook is shown only once, in the response. An email address "
              "receives a confirmation code, and no alerts are sent to it until you pass that code "
              "to 'channel confirm'.",
     .example = "--kind email --label finance --to ann@example.com"},
    {"list", "Lists the alert channels of an organisation.", .query = PROTO_QUERY_channels,
     .row = row, .rows = "channels",
     .notes = "States: active; unconfirmed; failing (the last attempt failed and will be retried); "
              "given_up (no more retries); unserved (no notification sender delivers to the "
              "channel; the notice explains why). 'failure' contains the last response from the "
              "receiver until a delivery succeeds."},
    {"test", "Sends a test alert, or resends the code to an unconfirmed address.",
     .command = PROTO_CMD_channel_test, .fields = test, .example = "--channel finance"},
    {"confirm", "Confirms an email address with the code that was sent to it.",
     .command = PROTO_CMD_channel_confirm, .fields = confirm,
     .example = "--channel finance --code abcde-fghij"},
    {"delete", "Deletes a channel and stops all deliveries to it.",
     .command = PROTO_CMD_channel_delete, .fields = delete, .example = "--channel finance"},
    {0}};
const struct admin_noun admin_channel = {"channel", "Manages alert channels.", operations};
