/* SPDX-License-Identifier: Apache-2.0
 * Random commands about channels and the outbox, as an administrator and two couriers send them.
 */
#include "shadow_world.h"

#include "proto/base/bytes.h"
#include "proto/rules/alert.h"

static struct proto_hash code(uint64_t n)
{
    return (struct proto_hash){{0xc0, (uint8_t)n}};
}

/* Sometimes one that does not exist. */
static uint32_t any_channel(unsigned org)
{
    return 1 + (uint32_t)rnd(w.shadow.org[org].channels + 1);
}

static void make_put(unsigned org)
{
    struct proto_command c = make_command(PROTO_CMD_channel_put, org);
    struct proto_channel_put *v = &c.body.channel_put;
    const struct shadow_org *o = &w.shadow.org[org];
    v->kind = (uint8_t)(1 + rnd(PROTO_CHANNEL_LAST));
    v->label = v->hint = v->sealed = proto_str_of("x");
    if (v->kind == PROTO_CHANNEL_email)
        v->code = code(rnd(2));
    if (o->channels + BATCH >= SHADOW_CHANNELS || one_in(4)) {
        v->channel = any_channel(org);
        if (one_in(2)) { /* only the label changes */
            v->hint = v->sealed = proto_str_of("");
            v->code = (struct proto_hash){{0}};
            v->kind = one_in(8) ? v->kind : (uint8_t)o->channel[v->channel].kind;
            v->kind = v->kind ? v->kind : 1;
        }
    }
    make_send(&c);
}

static void make_channel(unsigned org)
{
    static const unsigned kinds[] = {PROTO_CMD_channel_delete, PROTO_CMD_channel_test,
                                     PROTO_CMD_channel_test, PROTO_CMD_channel_confirm};
    struct proto_command c = make_command(kinds[rnd(4)], org);
    if (c.head.kind == PROTO_CMD_channel_confirm)
        c.body.channel_confirm = (struct proto_channel_confirm){any_channel(org), code(rnd(2))};
    else if (c.head.kind == PROTO_CMD_channel_test)
        c.body.channel_test.channel = any_channel(org);
    else
        c.body.channel_delete = (struct proto_channel_delete){any_channel(org), proto_str_of("")};
    make_send(&c);
}

static struct proto_command by_courier(unsigned kind)
{
    struct proto_command c = make_command(kind, 0);
    c.head.org = (struct proto_uuid){{0}};
    return c;
}

/* The digits of the entry's index choose the verdicts. */
static void add_outages(struct proto_outbox_lease *v)
{
    static char org[PROTO_UUID_TEXT];
    uint64_t digits = w.shadow.index;
    const struct proto_uuid id = shadow_org_id((unsigned)(digits % SHADOW_ORGS));
    proto_uuid_print(&id, org);
    if (digits % 5 < 3)
        v->operator_org = proto_str_of(org);
    for (unsigned i = 0; i < SHADOW_OUTAGES; i++, digits /= 3)
        v->outages.e[v->outages.n++] =
            (struct proto_outage){.provider = {&"abc"[i], 1}, .state = (uint8_t)(1 + digits % 3)};
}

static void add_troubles(struct proto_outbox_lease *v)
{
    uint64_t digits = w.shadow.index;
    v->names_org = digits % 7 < 4;
    if (digits % 11 < 5)
        v->outages.n = 0;
    for (unsigned i = 0; i < SHADOW_OUTAGES; i++, digits /= 4)
        v->troubles.e[v->troubles.n++] = (struct proto_trouble){.kind = {&"ab"[digits % 2], 1},
                                                                .subject = {&"abc"[i], 1},
                                                                .ended = digits % 4 >= 2,
                                                                .text = {"down", i}};
}

static void make_lease(void)
{
    struct proto_command c = by_courier(PROTO_CMD_outbox_lease);
    c.body.outbox_lease = (struct proto_outbox_lease){.cluster = w.shadow.outbox_cluster,
                                                      .holder = 1 + rnd(2),
                                                      .ttl_us = (int64_t)rnd(3) * MINUTE};
    if (later_field(6))
        c.body.outbox_lease.posted = (uint32_t)rnd(w.shadow.heads.last.number + 3);
    if (later_field(8))
        c.body.outbox_lease.notices = !one_in(4);
    if (c.body.outbox_lease.notices && c.body.outbox_lease.ttl_us == 0 && later_field(10))
        c.body.outbox_lease.expiry = proto_str_of("the certificate of node 1");
    if (shadow_level(&w.shadow) >= 11 || w.shadow.index % 64 == 0)
        add_outages(&c.body.outbox_lease);
    if (w.shadow.index % 61 < (shadow_level(&w.shadow) >= 13 ? 50u : 1u))
        add_troubles(&c.body.outbox_lease);
    if (one_in(20))
        c.body.outbox_lease.cluster = shadow_org_id(98);
    make_send(&c);
}

static void make_report(void)
{
    struct proto_command c = by_courier(PROTO_CMD_outbox_report);
    struct proto_outbox_report *v = &c.body.outbox_report;
    v->holder = one_in(10) ? 1 + rnd(2) : w.shadow.holder;
    for (unsigned i = 0; i < w.shadow.items && v->reports.n < 8; i++) {
        const struct shadow_item *item = &w.shadow.item[i];
        if (item->number && (item->due_us <= w.shadow.clock_us || one_in(10)) && one_in(2))
            v->reports.e[v->reports.n++] = (struct proto_report){
                item->number, (uint8_t)(one_in(20) ? PROTO_OUTCOME_DEAD : 1 + rnd(2)),
                proto_str_of("503")};
    }
    uint8_t alike[4 * 12];
    v->alike.p = (const char *)alike;
    const bool has_alike = shadow_level(&w.shadow) >= PROTO_LEVEL_ALERT_BATCHES && one_in(3);
    for (unsigned i = 0; has_alike && i < w.shadow.items && v->alike.n < sizeof alike; i++) {
        if (w.shadow.item[i].number && one_in(3)) {
            base_put_be(alike + v->alike.n, w.shadow.item[i].number, 4);
            v->alike.n += 4;
        }
    }
    if (v->holder && v->reports.n)
        make_send(&c);
}

static void make_operator_help(unsigned org)
{
    struct proto_command c = make_command(PROTO_CMD_outbox_retry, org);
    if (one_in(8)) {
        c = by_courier(PROTO_CMD_outbox_resume);
        c.body.outbox_resume.cluster = shadow_org_id(98 + (unsigned)rnd(2));
    } else if (w.shadow.items && one_in(2)) {
        c.body.outbox_retry.item = w.shadow.item[rnd(w.shadow.items)].number;
    } else if (one_in(2)) {
        c.body.outbox_retry.channel = any_channel(org);
    }
    make_send(&c);
}

void make_outbox(unsigned org)
{
    switch (rnd(8)) {
    case 0:
        make_put(org);
        break;
    case 1:
        make_channel(org);
        break;
    case 2:
        make_operator_help(org);
        break;
    case 3:
    case 4:
        make_lease();
        break;
    default:
        make_report();
    }
}
