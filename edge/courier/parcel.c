/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/parcel.h"

#include "edge/courier/format.h"
#include "edge/courier/invitation.h"
#include "edge/courier/notice.h"
#include "proto/base/clock.h"
#include "proto/rules/alert_share.h"
#include "proto/rules/budget.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    ID_TEXT = PROTO_UUID_TEXT + 40,
    ROW_MAX = 4096, /* bytes of an encoded item_row with every field at its bound, and more */
};

/* ---- its items ---- */

struct parcel *parcel_new(const struct proto_item_row *first)
{
    struct parcel *p = calloc(1, sizeof *p);
    if (p != NULL) {
        p->org = first->org;
        p->channel = first->channel;
        p->owner = first->owner;
        p->invite = first->invite;
        p->is_notice = first->stop != 0;
        p->share = proto_share_of(first->kind, first->scope);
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

static int count_in_webhook(struct parcel *p, const struct proto_item_row *r)
{
    if (p->n == PROTO_WEBHOOK_ALERTS)
        return -ENOBUFS;
    char *alone = format_webhook(r, 1, &r->org, proto_uuid_string(&r->org).text);
    if (alone == NULL)
        return -ENOMEM;
    /* A member's address is still sealed. It will appear twice, and escapes can double it. */
    p->body_bytes += strlen(alone) + (size_t)4 * r->address.n;
    free(alone);
    return p->body_bytes > PROTO_WEBHOOK_BYTES ? -ENOBUFS : 0;
}

int parcel_add(struct parcel *p, const struct proto_item_row *r, bool due)
{
    uint8_t encoded[ROW_MAX];
    struct proto_writer w = proto_writer_over(encoded, sizeof encoded);
    int rc = make_room(p);
    if (rc == 0 && r->channel_kind == PROTO_CHANNEL_webhook)
        rc = count_in_webhook(p, r);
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

bool parcel_is_for(const struct parcel *p, const struct proto_item_row *r)
{
    return p->channel == r->channel && p->owner == r->owner && p->invite == r->invite &&
           p->is_notice == (r->stop != 0) && proto_uuid_eq(&p->org, &r->org) &&
           p->share == proto_share_of(r->kind, r->scope);
}

bool parcel_has_same_receiver(const struct parcel *a, const struct parcel *b)
{
    return a->channel == b->channel && a->owner == b->owner && a->invite == b->invite &&
           a->is_notice == b->is_notice && proto_uuid_eq(&a->org, &b->org);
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
    p->body_bytes = 0;
}

static void hang_up(struct parcel *p)
{
    fetch_free(p->call);
    smtp_free(p->mail);
    p->call = NULL;
    p->mail = NULL;
}

void parcel_close(struct parcel *p)
{
    hang_up(p);
    parcel_empty(p);
    free(p->items);
    free(p->rows);
    free(p->body);
    free(p->server.ca_file);
    explicit_bzero(p->address, sizeof p->address);
}

void parcel_free(struct parcel *p)
{
    parcel_close(p);
    free(p);
}

/* ---- how it ends ---- */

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

static void on_mailed(void *arg, const struct verdict *how)
{
    end(arg, *how);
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

static bool may_connect(void *arg, const struct sockaddr *address)
{
    const struct parcel *p = arg;
    return courier_config_allows(p->sender->config, p->address, address);
}

/* A reload may free the configuration during the delivery. */
static bool copy_ca_file(struct parcel *p)
{
    const char *file = p->sender->config->ca_file;
    free(p->server.ca_file);
    p->server.ca_file = NULL;
    if (file == NULL)
        return true;
    p->server.ca_file = strdup(file);
    return p->server.ca_file != NULL;
}

/* s: NULL for receivers that check no signature. */
static int post(struct parcel *p, const char *id, const struct format_signature *s)
{
    const int64_t limit_ms = p->sender->config->timeout_ms;
    char field[ID_TEXT + 20];
    if (!address_is_one_word(p->address))
        return -EINVAL;
    snprintf(field, sizeof field, "webhook-id: %s", id);
    p->server.base_url = p->address;
    p->server.is_direct = !courier_config_allows_proxy(p->sender->config, p->address);
    p->server.may_connect = may_connect;
    p->server.may_arg = p;
    if (!copy_ca_file(p))
        return -ENOMEM;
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

int parcel_post(struct parcel *p, const char *id, const char *secret)
{
    struct format_signature signature;
    if (p->body == NULL)
        return -ENOMEM;
    if (secret == NULL)
        return post(p, id, NULL);
    return format_sign(secret, id, base_wall_us() / 1000000, p->body, &signature)
               ? post(p, id, &signature)
               : -EINVAL;
}

/* The webhook's secret stands behind its URL, on a second line. */
static int send_webhook(struct parcel *p)
{
    char id[ID_TEXT];
    char *secret = strchr(p->address, '\n');
    if (secret == NULL)
        return -EINVAL;
    *secret++ = '\0';
    message_id(p, id);
    p->body = format_webhook(p->rows, p->n, &p->sender->cluster, id);
    return parcel_post(p, id, secret);
}

static int mail(struct parcel *p, const struct letter *l, const char *id)
{
    const struct smtp_order order = {.loop = p->sender->loop,
                                     .config = p->sender->config,
                                     .password = p->sender->secrets.smtp_password,
                                     .to = p->address,
                                     .id = id,
                                     .letter = l,
                                     .is_bulk = parcel_is_letter(p),
                                     .done = on_mailed,
                                     .arg = p};
    return smtp_send(&order, &p->mail);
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
    if (p->invite != 0)
        invitation_write(l, p->rows, &p->sender->secrets.vault, p->sender->config);
    else if (p->is_notice)
        notice_write(l, p->rows, p->sender->config->url);
    else
        letter_write(l, p->rows, p->n, code);
    letter_link(l, p->rows, p->n, p->sender->config->url);
    if (p->is_mail) {
        rc = mail(p, l, id);
    } else {
        p->body = to_slack ? format_slack(l) : format_teams(l);
        if (p->body != NULL)
            rc = post(p, id, NULL);
    }
    explicit_bzero(l->link, sizeof l->link);
    free(l);
    return rc;
}

/* An alert about a member gets the address as its name. That takes the place of its sealed form,
 * which is longer and lies in the parcel's own bytes. */
static void name_members(struct parcel *p)
{
    char address[VAULT_TEXT_MAX + 1];
    for (struct proto_item_row *r = p->rows; r < p->rows + p->n; r++) {
        if (r->scope != PROTO_SCOPE_member ||
            !vault_open(&p->sender->secrets.vault, r->address, address))
            continue;
        r->name = (struct proto_str){r->address.p, (uint32_t)strlen(address)};
        memcpy((char *)r->name.p, address, r->name.n);
    }
}

void parcel_send(struct parcel *p, const struct parcel_sender *sender,
                 void (*done)(struct parcel *p))
{
    p->sender = sender;
    p->done = done;
    name_members(p);
    if (p->invite != 0 && sealed(p).n == 0) {
        end(p, verdict_dead("the invitation ended before it was mailed"));
    } else if (p->is_notice && sealed(p).n == 0) {
        end(p, verdict_dead("the date changed before it was mailed"));
    } else if (p->owner != 0 && sealed(p).n == 0) {
        end(p, verdict_dead("the receiver is no owner any more"));
    } else if (!vault_open(&sender->secrets.vault, sealed(p), p->address)) {
        end(p, verdict_failed("the courier's vault.key does not open the address"));
    } else if (p->is_mail && sender->config->smtp == NULL) {
        end(p, verdict_failed("no mail server was set up at the last attempt"));
    } else if (p->invite != 0 && sender->config->url[0] == '\0') {
        end(p, verdict_failed(
                   "the courier does not know the dashboard's address: set url in [courier]"));
    } else {
        const bool is_webhook = p->rows[0].channel_kind == PROTO_CHANNEL_webhook;
        const int rc = is_webhook ? send_webhook(p) : send_letter(p);
        if (rc < 0)
            end(p, verdict_failed(strerror(-rc)));
    }
}
