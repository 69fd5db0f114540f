/* SPDX-License-Identifier: Apache-2.0
 * Channels: where the alerts of an org go. The machine cannot read their addresses. An org's
 * channels are a list, the oldest first.
 */
#include "ledger/core/alert.h"
#include "ledger/core/courier.h"
#include "ledger/core/handler.h"
#include "ledger/core/outbox.h"
#include "ledger/core/page.h"

static struct core_channel *channel_get(struct core_machine *m, struct core_command *x,
                                        uint32_t number)
{
    struct core_channel *c = core_get_numbered(m, CORE_TABLE_channel, &x->org_id, number);
    if (!c)
        core_answer(x, PROTO_NOT_FOUND);
    return c;
}

/* Where the list names the channel, or where a new one is added. */
static uint32_t *link_to(struct core_machine *m, struct core_command *x, uint32_t number)
{
    uint32_t *link = &x->org->first_channel;
    while (*link != 0 && *link != number) {
        struct core_channel *c = core_get_numbered(m, CORE_TABLE_channel, &x->org_id, *link);
        if (!c)
            break;
        core_touch(m, c);
        link = &c->next;
    }
    core_touch(m, x->org);
    return link;
}

static void print_channel(struct proto_text *t, uint32_t number, const struct core_channel *c)
{
    proto_text_put(t, "channel=");
    proto_text_uint(t, number);
    proto_text_put(t, " ");
    proto_text_put(t, proto_channel_name(c->kind));
    proto_text_put(t, " label=");
    proto_text_json(t, core_str(c->label, c->label_n));
    proto_text_put(t, " to=");
    proto_text_json(t, core_str(c->hint, c->hint_n));
}

/* A test message or, while the address is not confirmed, its code. */
static bool send_to(struct core_machine *m, struct core_command *x, uint32_t number,
                    const struct core_channel *c)
{
    const struct core_alert a = {.kind = c->confirmed ? PROTO_ALERT_test : PROTO_ALERT_confirm};
    return core_outbox_has_room(m, &x->org_id, x->org, PROTO_SHARE_GENERAL) &&
           core_alert_write(m, &x->org_id, x->org, &a, number);
}

/* ---- put ---- */
static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_channel_put *v = &c->body.channel_put;
    bool coded = !proto_hash_none(&v->code);
    if (v->kind < 1 || v->kind > PROTO_CHANNEL_LAST)
        return PROTO_MALFORMED;
    if (v->sealed.n == 0) /* only the label changes */
        return core_valid_if(v->channel != 0 && !coded && v->hint.n == 0);
    return core_valid_if(coded == (v->kind == PROTO_CHANNEL_email));
}

static void fill(struct core_channel *c, const struct proto_channel_put *v)
{
    c->label_n = (uint8_t)v->label.n;
    memset(c->label, 0, sizeof c->label);
    memcpy(c->label, v->label.p, v->label.n);
    if (v->sealed.n == 0)
        return;
    c->kind = v->kind;
    c->failed_item = 0;
    c->code = core_short_hash_of(&v->code);
    c->confirmed = proto_hash_none(&v->code);
    c->hint_n = (uint8_t)v->hint.n;
    memset(c->hint, 0, sizeof c->hint);
    memcpy(c->hint, v->hint.p, v->hint.n);
    c->sealed_n = (uint16_t)v->sealed.n;
    memset(c->sealed, 0, sizeof c->sealed);
    memcpy(c->sealed, v->sealed.p, v->sealed.n);
}

static struct core_channel *create(struct core_machine *m, struct core_command *x)
{
    struct core_org *org = x->org;
    if (org->live_channels >= CORE_CHANNELS_MAX || org->channels == UINT32_MAX) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return NULL;
    }
    uint32_t *link = link_to(m, x, 0);
    org->live_channels++;
    *link = ++org->channels;
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_channel, &x->org_id, org->channels);
    struct core_channel *c = core_put(m, &k, sizeof *c);
    c->created_us = core_now_us(m);
    return c;
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_channel_put *v = &x->c->body.channel_put;
    struct core_channel *c = v->channel ? channel_get(m, x, v->channel) : create(m, x);
    if (!c)
        return;
    if (v->sealed.n == 0 && v->kind != c->kind) {
        core_answer(x, PROTO_MALFORMED);
        return;
    }
    uint32_t number = v->channel ? v->channel : x->org->channels;
    if (v->channel) {
        print_channel(&x->before, number, c);
        core_courier_count(m, c->kind, -1);
    }
    fill(c, v);
    core_courier_count(m, c->kind, 1);
    core_touch(m, c);
    if (!c->confirmed && v->sealed.n > 0)
        (void)send_to(m, x, number, c); /* if not today, then with channel_test tomorrow */
    print_channel(&x->after, number, c);
    core_answer_created(x, number);
}

const struct core_handler core_handle_channel_put = {.check = put_check, .run = put_run};

/* ---- delete, confirm, test ---- */
static void delete_run(struct core_machine *m, struct core_command *x)
{
    uint32_t number = x->c->body.channel_delete.channel;
    struct core_channel *c = channel_get(m, x, number);
    x->reason = x->c->body.channel_delete.reason;
    if (!c)
        return;
    print_channel(&x->before, number, c);
    *link_to(m, x, number) = c->next;
    x->org->live_channels--;
    core_courier_count(m, c->kind, -1);
    core_outbox_drop_channel(m, &x->org_id, x->org, number);
    core_drop(m, c);
    proto_text_put(&x->after, "deleted");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_channel_delete = {.run = delete_run};

static void confirm_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_channel_confirm *v = &x->c->body.channel_confirm;
    struct core_short_hash code = core_short_hash_of(&v->code);
    struct core_channel *c = channel_get(m, x, v->channel);
    if (!c)
        return;
    if (!c->confirmed && !core_short_hash_eq(&code, &c->code)) {
        core_answer(x, PROTO_FORBIDDEN);
        return;
    }
    c->confirmed = 1;
    core_touch(m, c);
    print_channel(&x->after, v->channel, c);
    proto_text_put(&x->after, " confirmed");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_channel_confirm = {.run = confirm_run};

static void test_run(struct core_machine *m, struct core_command *x)
{
    uint32_t number = x->c->body.channel_test.channel;
    const struct core_channel *c = channel_get(m, x, number);
    if (!c)
        return;
    bool sent = send_to(m, x, number, c);
    print_channel(&x->after, number, c);
    core_answer(x, sent ? PROTO_OK : PROTO_QUOTA_EXCEEDED);
}

const struct core_handler core_handle_channel_test = {.run = test_run};

/* ---- queries ---- */
static uint8_t channel_state(struct page *p, const struct core_channel *c,
                             const struct core_outbox_item *failed)
{
    if (!proto_courier_serves(core_courier_state(p->m, p->m->at.clock_us), c->kind))
        return PROTO_CHANNEL_STATE_unserved;
    if (failed)
        return failed->dead ? PROTO_CHANNEL_STATE_given_up : PROTO_CHANNEL_STATE_failing;
    return c->confirmed ? PROTO_CHANNEL_STATE_active : PROTO_CHANNEL_STATE_unconfirmed;
}

static bool channel_row(struct page *p, uint32_t number, const struct core_channel *c)
{
    const struct core_outbox_item *failed =
        c->failed_item ? core_get_numbered(p->m, CORE_TABLE_item, &p->q->org, c->failed_item)
                       : NULL;
    struct proto_channel_row v = {.channel = number,
                                  .kind = c->kind,
                                  .label = core_str(c->label, c->label_n),
                                  .hint = core_str(c->hint, c->hint_n),
                                  .confirmed = c->confirmed,
                                  .created_us = c->created_us,
                                  .state = channel_state(p, c, failed),
                                  .failure = failed ? core_str(failed->note, failed->note_n)
                                                    : core_str("", 0)};
    if (p->q->of == PROTO_CHANNELS_SEALED && (p->who.rights & PROTO_RIGHT_manage))
        v.sealed = core_str((const char *)c->sealed, c->sealed_n);
    RETURN_ROW(p, channel_row, &v)
}

static void channels(struct page *p) /* they fit a page */
{
    const struct core_channel *c;
    for (uint32_t i = p->org->first_channel; i != 0; i = c->next) {
        c = core_get_numbered(p->m, CORE_TABLE_channel, &p->q->org, i);
        if (!c || !channel_row(p, i, c))
            return;
    }
}

const struct core_reader core_read_channels = {.rows = channels};
