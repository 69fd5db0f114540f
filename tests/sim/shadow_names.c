/* SPDX-License-Identifier: Apache-2.0
 * The shadow's names under `*` budgets: who is known, and how many new ones a day has.
 */
#include "shadow.h"

#include <stdlib.h>

/* These streams have two kinds of blanks. */
struct proto_str shadow_trim(const struct shadow *s, struct proto_str name)
{
    const char *from = name.p, *to;
    if (shadow_level(s) < 3 || name.n == 0)
        return name;
    for (to = name.p + name.n; to > from && strchr(" \xc2\xa0", to[-1]);)
        to--;
    while (from < to && strchr(" \xc2\xa0", *from))
        from++;
    return from < to ? (struct proto_str){from, (uint32_t)(to - from)} : name;
}

/* room: where a new one can be written, if there is none of this name. */
static struct shadow_person *find(const struct shadow *s, unsigned org, const char *name, bool room)
{
    struct shadow_person *free = NULL;
    for (unsigned i = 0; i < SHADOW_NAMES; i++) {
        struct shadow_person *p = (struct shadow_person *)(uintptr_t)&s->org[org].person[i];
        bool there = p->name.s[0] && p->keep_us >= s->clock_us;
        if (there && strcmp(p->name.s, name) == 0)
            return p;
        free = there ? free : p;
    }
    if (!room)
        return NULL;
    if (!free)
        abort();
    *free = (struct shadow_person){.keep_us = 0};
    memcpy(free->name.s, name, strlen(name));
    return free;
}

int64_t shadow_today(const struct shadow *s, unsigned org)
{
    int64_t start_us, end_us;
    shadow_window(&s->org[org], PROTO_WINDOW_daily, shadow_now(s), &start_us, &end_us);
    return start_us;
}

bool shadow_is_name(const struct shadow_name *instance)
{
    return instance->s[0] && instance->s[0] != *SHADOW_SHARED && instance->s[0] != *SHADOW_MEMBER &&
           instance->s[0] != *SHADOW_POOL;
}

uint32_t shadow_subject(const struct shadow_budget *b, const struct shadow_name *instance)
{
    return instance->s[0] == *SHADOW_MEMBER ? shadow_member_named(proto_str_of(instance->s + 1))
                                            : b->subject;
}

static bool is_own(const struct shadow_counter *c)
{
    return shadow_is_name(&c->instance);
}

bool shadow_name_is_forgotten(const struct shadow *s, const struct shadow_counter *c)
{
    return is_own(c) && !find(s, c->org, c->instance.s, false);
}

bool shadow_has_place(const struct shadow *s, unsigned org, const char *name)
{
    const struct shadow_org *o = &s->org[org];
    return o->names_day_us != shadow_today(s, org) || o->new_names < o->new_names_max ||
           find(s, org, name, false);
}

void shadow_name_use(struct shadow *s, const struct shadow_counter *c, bool made)
{
    if (!is_own(c))
        return;
    struct shadow_person *p = find(s, c->org, c->instance.s, true);
    int64_t keep_us = c->used_us > INT64_MAX - 2 * MONTH ? INT64_MAX : c->used_us + 2 * MONTH;
    p->keep_us = p->keep_us > keep_us ? p->keep_us : keep_us;
    p->counters += made;
}

void shadow_name_charge(struct shadow *s, const struct shadow_counter *c)
{
    struct shadow_person *p = is_own(c) ? find(s, c->org, c->instance.s, false) : NULL;
    struct shadow_org *o = &s->org[c->org];
    if (!p || p->charged)
        return;
    p->charged = true;
    o->new_names = o->names_day_us == shadow_today(s, c->org) ? o->new_names + 1 : 1;
    o->names_day_us = shadow_today(s, c->org);
}

void shadow_name_leave(struct shadow *s, const struct shadow_counter *c)
{
    struct shadow_person *p = is_own(c) ? find(s, c->org, c->instance.s, false) : NULL;
    if (p && !p->charged && --p->counters == 0)
        p->name.s[0] = '\0';
}

/* ---- blocked customers ---- */
static struct shadow_name *blocked_place(struct shadow_org *o, struct proto_str name)
{
    for (unsigned i = 0; i < sizeof o->blocked / sizeof *o->blocked; i++)
        if (proto_str_eq(proto_str_of(o->blocked[i].s), name))
            return &o->blocked[i];
    return NULL;
}

bool shadow_is_blocked(const struct shadow *s, struct shadow_org *o, struct proto_str customer)
{
    return customer.n > 0 &&
           (blocked_place(o, customer) || blocked_place(o, shadow_trim(s, customer)));
}

void shadow_block(const struct shadow *s, struct shadow_org *o, const struct proto_command *c,
                  struct proto_result *r)
{
    struct proto_str name = c->body.customer_block.name;
    const struct proto_str none = proto_str_of("");
    const bool block = c->head.kind == PROTO_CMD_customer_block;
    if (block || !blocked_place(o, name))
        name = shadow_trim(s, name);
    struct shadow_name *place = blocked_place(o, name);
    if (block && !place)
        place = blocked_place(o, none);
    shadow_code(r, place ? PROTO_OK : PROTO_NOT_FOUND);
    if (place)
        *place = shadow_name_of(block ? name : none);
}
