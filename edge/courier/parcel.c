/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/parcel.h"

#include "edge/courier/format.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum {
    ID_TEXT = PROTO_UUID_TEXT + 40,
    FIELD_TEXT = PARCEL_URL + 80,
};

/* ---- its items ---- */

struct parcel *parcel_new(const struct proto_item_row *first)
{
    struct parcel *p = calloc(1, sizeof *p);
    if (p != NULL) {
        p->org = first->org;
        p->channel = first->channel;
        p->is_mail = first->channel_kind == PROTO_CHANNEL_email;
    }
    return p;
}

static int make_room(struct parcel *p)
{
    const unsigned room = p->room > 0 ? p->room * 2 : 4;
    if (p->n == PARCEL_ITEMS_MAX)
        return -ENOBUFS;
    if (p->n < p->room)
        return 0;
    struct proto_item_row *rows = realloc(p->rows, room * sizeof *rows);
    if (rows == NULL)
        return -ENOMEM;
    p->rows = rows;
    struct parcel_item *items = realloc(p->items, room * sizeof *items);
    if (items == NULL)
        return -ENOMEM;
    p->items = items;
    p->room = room;
    return 0;
}

int parcel_add(struct parcel *p, const struct proto_item_row *r, bool due)
{
    uint8_t encoded[PROTO_SEALED_MAX + 1024];
    struct proto_writer w = proto_writer_over(encoded, sizeof encoded);
    int rc = make_room(p);
    if (rc < 0)
        return rc;
    proto_item_row_put(&w, r);
    uint8_t *copy = malloc(w.n);
    if (w.full || copy == NULL) {
        free(copy);
        return -ENOMEM;
    }
    memcpy(copy, encoded, w.n);
    struct proto_reader in = proto_reader_over(copy, w.n);
    struct proto_item_row row;
    if (!proto_item_row_get(&in, &row)) {
        free(copy);
        return -EBADMSG;
    }
    unsigned at = p->n++;
    for (; at > 0 && p->rows[at - 1].item > row.item; at--) {
        p->rows[at] = p->rows[at - 1];
        p->items[at] = p->items[at - 1];
    }
    p->rows[at] = row;
    p->items[at] = (struct parcel_item){copy, due};
    return 0;
}

bool parcel_has(const struct parcel *p, uint32_t item)
{
    for (unsigned i = 0; i < p->n; i++)
        if (p->rows[i].item == item)
            return true;
    return false;
}

void parcel_empty(struct parcel *p)
{
    while (p->n > 0)
        free(p->items[--p->n].bytes);
}

static void hang_up(struct parcel *p)
{
    if (p->call != NULL)
        fetch_free(p->call);
    if (p->mail != NULL)
        fetch_mail_free(p->mail);
    p->call = NULL;
    p->mail = NULL;
}

void parcel_free(struct parcel *p)
{
    hang_up(p);
    parcel_empty(p);
    free(p->items);
    free(p->rows);
    free(p->body);
    explicit_bzero(p->address, sizeof p->address);
    free(p);
}

/* ---- how it ends ---- */

static int send_letter(struct parcel *p);

static void end(struct parcel *p, struct verdict verdict)
{
    p->verdict = verdict;
    hang_up(p);
    p->done(p);
}

/* The status is all that counts, so nobody reads a body, which could be endless. */
static void on_progress(void *arg, struct fetch_call *call)
{
    if (call->status != 0)
        end(arg, verdict_of_http(call->status));
    else if (call->end != FETCH_RUNNING || call->timed_out)
        end(arg, verdict_failed(call->why));
}

/* Blanks at the ends of a password in a file may belong to it, or be a slip. */
static bool may_trim_password(const struct parcel *p)
{
    const char *password = p->sender->secrets.smtp_password;
    size_t n = strlen(password);
    base_typed_trim(&password, &n);
    return !p->trims_password && p->sender->config->files.smtp_password != NULL &&
           n < strlen(p->sender->secrets.smtp_password);
}

static void on_mailed(void *arg, const struct fetch_mail_end *how)
{
    struct parcel *p = arg;
    const struct verdict verdict = verdict_of_mail(how, p->address);
    if (how->code != 0 && how->stage == FETCH_MAIL_LOGIN && may_trim_password(p)) {
        hang_up(p);
        p->trims_password = true;
        if (send_letter(p) == 0)
            return;
    }
    end(p, verdict);
}

/* ---- its delivery ---- */

/* The same for every repetition: what was under way is due again, and if more has come to it since,
 * then the number of items differs, or the last one. */
static void message_id(const struct parcel *p, char out[ID_TEXT])
{
    char uuid[PROTO_UUID_TEXT];
    proto_uuid_print(&p->sender->cluster, uuid);
    if (p->n == 1)
        snprintf(out, ID_TEXT, "%s-%u", uuid, (unsigned)p->rows[0].item);
    else
        snprintf(out, ID_TEXT, "%s-%u-%u-%u", uuid, (unsigned)p->rows[0].item,
                 (unsigned)p->rows[p->n - 1].item, p->n);
}

/* Plain HTTP is for listed addresses only. */
static bool may_connect(void *arg, const struct sockaddr *address)
{
    const struct parcel *p = arg;
    return address_is_listed(&p->sender->config->allowed, address) ||
           (strncmp(p->address, "https://", 8) == 0 && address_is_public(address));
}

/* The address stands in fields, which a line end would let it leave. */
static bool is_one_word(const char *text)
{
    while ((unsigned char)*text > ' ' && *text != 0x7f)
        text++;
    return *text == '\0';
}

/* s: NULL for receivers that check no signature. */
static int post(struct parcel *p, const char *id, const struct format_signature *s)
{
    const int64_t limit_ms = p->sender->config->timeout_ms;
    char field[ID_TEXT + 20];
    if (!is_one_word(p->address))
        return -EINVAL;
    snprintf(field, sizeof field, "webhook-id: %s", id);
    p->server.base_url = p->address;
    p->server.may_connect = may_connect;
    p->server.may_arg = p;
    p->server.ca_file = p->sender->config->ca_file;
    p->server.connect_timeout_ms = p->server.first_byte_timeout_ms = limit_ms;
    p->server.idle_timeout_ms = p->server.request_timeout_ms = limit_ms;
    const struct fetch_request request = {
        .server = &p->server,
        .path = "",
        .body = p->body,
        .body_len = strlen(p->body),
        .fields = {"Content-Type: application/json", "User-Agent: holdfast", field,
                   s != NULL ? s->time : NULL, s != NULL ? s->signature : NULL}};
    return fetch_start(p->sender->fetcher, &request, on_progress, p, &p->call);
}

/* The webhook's secret stands behind its URL, on a second line. */
static int send_webhook(struct parcel *p)
{
    char id[ID_TEXT];
    struct format_signature signature;
    char *secret = strchr(p->address, '\n');
    if (secret == NULL)
        return -EINVAL;
    *secret++ = '\0';
    message_id(p, id);
    p->body = format_webhook(p->rows, p->n, &p->sender->cluster, id);
    if (p->body == NULL)
        return -ENOMEM;
    return format_sign(secret, id, base_wall_us() / 1000000, p->body, &signature)
               ? post(p, id, &signature)
               : -EINVAL;
}

static void date_field(char out[64])
{
    const time_t now = (time_t)(base_wall_us() / 1000000);
    struct tm tm;
    if (gmtime_r(&now, &tm) == NULL || strftime(out, 64, "Date: %a, %d %b %Y %T +0000", &tm) == 0)
        out[0] = '\0';
}

/* To be freed with base_typed_free. NULL: no memory. */
static char *password_of(const struct parcel *p)
{
    const char *password = p->sender->secrets.smtp_password;
    size_t n = strlen(password);
    if (p->trims_password)
        base_typed_trim(&password, &n);
    return strndup(password, n);
}

static int mail(struct parcel *p, const struct letter *l, const char *id)
{
    const struct courier_config *c = p->sender->config;
    if (!is_one_word(p->address))
        return -EINVAL;
    char from[FIELD_TEXT], to[FIELD_TEXT], message[FIELD_TEXT], date[64];
    char *text = format_mail_text(l), *html = format_mail_html(l),
         *subject = format_mail_subject(l), *password = password_of(p);
    int rc = -ENOMEM;
    snprintf(from, sizeof from, "From: %s", c->from);
    snprintf(to, sizeof to, "To: %s", p->address);
    snprintf(message, sizeof message, "Message-ID: <%s%s>", id, strchr(c->from_address, '@'));
    date_field(date);
    if (text != NULL && html != NULL && subject != NULL && password != NULL) {
        const struct fetch_mail_request request = {
            .server = c->smtp,
            .ca_file = c->ca_file,
            .plain = c->smtp_plain,
            .user = c->smtp_user,
            .password = password,
            .from = c->from_address,
            .to = p->address,
            .fields = {date, from, to, subject, message, "Auto-Submitted: auto-generated"},
            .text = text,
            .html = html,
            .timeout_ms = c->timeout_ms};
        rc = fetch_mail_start(p->sender->loop, &request, on_mailed, p, &p->mail);
    }
    base_typed_free(password);
    free(text);
    free(html);
    free(subject);
    return rc;
}

/* Only the rows that are due have the address. */
static struct proto_str sealed(const struct parcel *p)
{
    unsigned i = 0;
    while (i + 1 < p->n && p->rows[i].sealed.n == 0)
        i++;
    return p->rows[i].sealed;
}

static int send_letter(struct parcel *p)
{
    const bool to_slack = p->rows[0].channel_kind == PROTO_CHANNEL_slack;
    char id[ID_TEXT], code[VAULT_CODE_TEXT];
    struct letter *l = malloc(sizeof *l);
    int rc = -ENOMEM;
    if (l == NULL)
        return rc;
    message_id(p, id);
    vault_code(&p->sender->secrets.vault, p->rows[0].sealed, code);
    letter_write(l, p->rows, p->n, code);
    if (p->is_mail) {
        rc = mail(p, l, id);
    } else {
        p->body = to_slack ? format_slack(l) : format_teams(l);
        if (p->body != NULL)
            rc = post(p, id, NULL);
    }
    free(l);
    return rc;
}

void parcel_send(struct parcel *p, const struct parcel_sender *sender,
                 void (*done)(struct parcel *p))
{
    p->sender = sender;
    p->done = done;
    if (!vault_open(&sender->secrets.vault, sealed(p), p->address)) {
        end(p, verdict_failed("the courier's vault.key does not open the address"));
    } else if (p->is_mail && sender->config->smtp == NULL) {
        end(p, verdict_failed("the courier's configuration names no mail server"));
    } else {
        const bool is_webhook = p->rows[0].channel_kind == PROTO_CHANNEL_webhook;
        const int rc = is_webhook ? send_webhook(p) : send_letter(p);
        if (rc < 0)
            end(p, verdict_failed(strerror(-rc)));
    }
}
