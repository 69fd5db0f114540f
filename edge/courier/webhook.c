/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/format.h"

#include "proto/base/str.h"
#include "proto/message/attention.h"
#include "proto/rules/alert.h"
#include "proto/rules/budget.h"
#include "proto/secret/vault.h"
#include "proto/text/printed.h"

#include <sodium.h>
#include <stdio.h>
#include <yyjson.h>

static void add_view(yyjson_mut_doc *d, yyjson_mut_val *o, const char *key, struct proto_str s)
{
    if (s.n > 0)
        yyjson_mut_obj_add_strncpy(d, o, key, s.p, s.n);
}

static void add_budget(yyjson_mut_doc *d, yyjson_mut_val *o, const struct proto_item_row *r)
{
    yyjson_mut_obj_add_uint(d, o, "budget", r->budget);
    add_view(d, o, "label", r->label);
    yyjson_mut_obj_add_str(d, o, "scope", proto_scope_name(r->scope));
    if (r->subject > 0)
        yyjson_mut_obj_add_uint(d, o, "subject", r->subject);
    add_view(d, o, "name", r->name);
    yyjson_mut_obj_add_uint(d, o, "percent", r->percent);
    yyjson_mut_obj_add_bool(d, o, "refused", r->refused);
    yyjson_mut_obj_add_strcpy(d, o, "spent", proto_dollars(r->spent).text);
    yyjson_mut_obj_add_strcpy(d, o, "limit", proto_dollars(r->limit).text);
    yyjson_mut_obj_add_str(d, o, "window", proto_window_name(r->window));
    if (r->reset_us > 0)
        yyjson_mut_obj_add_strcpy(d, o, "resets", proto_timestamp(r->reset_us).text);
}

static void add_payment(yyjson_mut_doc *d, yyjson_mut_val *o, const struct proto_item_row *r)
{
    yyjson_mut_obj_add_uint(d, o, "payment", r->subject);
    if (r->kind == PROTO_ALERT_payment_failed || r->kind == PROTO_ALERT_topup_stuck) {
        yyjson_mut_obj_add_strcpy(d, o, "amount", proto_dollars(r->spent).text);
        add_view(d, o, "reason", r->label);
        if (r->reset_us > 0)
            yyjson_mut_obj_add_strcpy(d, o, "retry_at", proto_timestamp(r->reset_us).text);
    } else if (r->kind == PROTO_ALERT_topup_capped) {
        yyjson_mut_obj_add_strcpy(d, o, "topped_up", proto_dollars(r->spent).text);
        yyjson_mut_obj_add_strcpy(d, o, "cap", proto_dollars(r->limit).text);
        yyjson_mut_obj_add_strcpy(d, o, "resets", proto_timestamp(r->reset_us).text);
    } else {
        yyjson_mut_obj_add_strcpy(d, o, "amount", proto_dollars(r->limit).text);
        yyjson_mut_obj_add_strcpy(d, o, "taken_back", proto_dollars(r->spent).text);
    }
}

/* Other kinds have a number as `subject`, so the line's subject is `name`. */
static void add_trouble(yyjson_mut_doc *d, yyjson_mut_val *o, const struct proto_item_row *r)
{
    add_view(d, o, "trouble", r->label);
    add_view(d, o, "name", r->name);
    yyjson_mut_obj_add_str(d, o, "severity", attention_severity_name(r->severity));
    yyjson_mut_obj_add_strcpy(d, o, "since", proto_timestamp(r->since_us).text);
    add_view(d, o, "text", r->text);
    add_view(d, o, "advice", r->advice);
}

static void add_alert(yyjson_mut_doc *d, yyjson_mut_val *list, const struct proto_item_row *r,
                      const char *cluster)
{
    char id[PROTO_UUID_TEXT + 12];
    struct letter_note note;
    yyjson_mut_val *o = yyjson_mut_arr_add_obj(d, list);
    snprintf(id, sizeof id, "%s-%u", cluster, (unsigned)r->item);
    yyjson_mut_obj_add_strcpy(d, o, "id", id);
    const bool is_refusal = proto_alert_is_refusal(r->kind, r->refused);
    const unsigned kind = is_refusal ? PROTO_ALERT_refusal : r->kind; /* also for a member */
    yyjson_mut_obj_add_str(d, o, "kind", proto_alert_name(kind));
    letter_note_write(&note, r, NULL);
    yyjson_mut_obj_add_strcpy(d, o, "title", note.title);
    yyjson_mut_obj_add_strcpy(d, o, "time", proto_timestamp(r->time_us).text);
    yyjson_mut_obj_add_strcpy(d, o, "org", proto_uuid_string(&r->org).text);
    add_view(d, o, "org_name", r->org_name);
    add_view(d, o, "org_title", letter_org(r));
    if (r->kind == PROTO_ALERT_budget || r->kind == PROTO_ALERT_forecast || is_refusal)
        add_budget(d, o, r);
    if (r->kind == PROTO_ALERT_forecast) {
        yyjson_mut_obj_add_strcpy(d, o, "forecast", proto_dollars(r->forecast).text);
        yyjson_mut_obj_add_strcpy(d, o, "runs_out", proto_timestamp(r->runs_out_us).text);
    }
    if (letter_is_about_payment(r))
        add_payment(d, o, r);
    if (r->kind == PROTO_ALERT_maker_left) {
        yyjson_mut_obj_add_uint(d, o, "subject", r->subject);
        add_view(d, o, "name", r->name);
        add_view(d, o, "keys", r->label);
    }
    if (r->kind == PROTO_ALERT_provider_failing || r->kind == PROTO_ALERT_provider_healthy)
        add_view(d, o, "provider", r->name);
    if (r->kind == PROTO_ALERT_certificate || r->kind == PROTO_ALERT_provider_failing)
        add_view(d, o, "cause", r->label);
    if (r->kind == PROTO_ALERT_trouble || r->kind == PROTO_ALERT_trouble_ended)
        add_trouble(d, o, r);
    if (r->kind == PROTO_ALERT_low_balance) {
        yyjson_mut_obj_add_strcpy(d, o, "balance", proto_dollars(r->spent).text);
        yyjson_mut_obj_add_strcpy(d, o, "below", proto_dollars(r->limit).text);
    }
}

char *format_webhook(const struct proto_item_row *rows, unsigned n,
                     const struct proto_uuid *cluster, const char *message_id)
{
    yyjson_mut_doc *d = yyjson_mut_doc_new(NULL);
    if (d == NULL)
        return NULL;
    yyjson_mut_val *root = yyjson_mut_obj(d);
    yyjson_mut_obj_add_strcpy(d, root, "id", message_id);
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(d, root, "alerts");
    for (unsigned i = 0; i < n; i++)
        add_alert(d, list, &rows[i], proto_uuid_string(cluster).text);
    char *text = yyjson_mut_val_write(root, 0, NULL);
    yyjson_mut_doc_free(d);
    return text;
}

bool format_sign(const char *secret, const char *id, int64_t seconds, const char *body,
                 struct format_signature *out)
{
    static const char prefix[] = "whsec_";
    const int variant = sodium_base64_VARIANT_ORIGINAL;
    crypto_auth_hmacsha256_state h;
    uint8_t key[VAULT_SECRET_TEXT], mac[crypto_auth_hmacsha256_BYTES];
    char text[sodium_base64_ENCODED_LEN(sizeof mac, sodium_base64_VARIANT_ORIGINAL)], head[160];
    size_t n;
    const char *base64 = base_after(secret, prefix);
    if (base64 == NULL || strlen(secret) >= VAULT_SECRET_TEXT ||
        sodium_base642bin(key, sizeof key, base64, strlen(base64), " \t\r\n", &n, NULL, variant) !=
            0)
        return false;
    (void)snprintf(head, sizeof head, "%s.%lld.", id, (long long)seconds);
    crypto_auth_hmacsha256_init(&h, key, n);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)head, strlen(head));
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)body, strlen(body));
    crypto_auth_hmacsha256_final(&h, mac);
    sodium_bin2base64(text, sizeof text, mac, sizeof mac, variant);
    snprintf(out->time, sizeof out->time, "webhook-timestamp: %lld", (long long)seconds);
    snprintf(out->signature, sizeof out->signature, "webhook-signature: v1,%s", text);
    explicit_bzero(key, sizeof key);
    explicit_bzero(&h, sizeof h);
    return true;
}
