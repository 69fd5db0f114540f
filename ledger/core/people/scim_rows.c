/* SPDX-License-Identifier: Apache-2.0
 * The query `scim_users` (proto/message/scim.h). It tells nothing that depends on another org.
 */
#include "ledger/core/page.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/user.h"

static bool add(struct page *p, const struct proto_scim_row *v)
{
    RETURN_ROW(p, scim_row, v)
}

static bool is_listed(struct page *p, uint32_t number)
{
    return core_user_live(p->m, &p->q->org, number) || core_scim_entry(p->m, &p->q->org, number);
}

static void add_user(struct page *p, uint32_t number)
{
    const struct core_user *u = core_user_get(p->m, &p->q->org, number);
    const struct core_scim_entry *e = core_scim_entry(p->m, &p->q->org, number);
    if (!u || !is_listed(p, number))
        return;
    (void)add(p,
              &(struct proto_scim_row){
                  .member = number,
                  .address = core_address_of(p->m, &p->q->org, &u->person),
                  .name = core_str((const char *)u->name, u->name_n),
                  .profile = e ? core_str((const char *)e->profile, e->profile_n) : core_str("", 0),
                  .active = u->role != 0 || (e && e->active),
                  .created_us = e ? e->created_us : u->joined_us,
                  .changed_us = e ? e->changed_us : u->joined_us});
}

static void find(struct page *p)
{
    struct proto_hash id[2];
    if (!proto_hex_parse(p->q->name, (uint8_t *)id, sizeof id)) {
        p->code = PROTO_MALFORMED;
        return;
    }
    const uint32_t number = core_scim_find(p->m, &p->q->org, &id[0]);
    const struct core_address *a = core_address_get(p->m, &p->q->org, &id[1]);
    add_user(p, number == 0 && a ? a->user : number);
}

static void scan(struct page *p)
{
    const uint32_t users = core_people_get(p->m, &p->q->org)->users;
    const uint32_t after = (uint32_t)p->q->after, skip = (uint32_t)(p->q->after >> 32);
    const uint32_t left = after < users ? users - after : 0;
    struct proto_scim_row last = {0};
    for (uint32_t i = 1; i <= left && i <= PROTO_SCIM_SCAN; i++) {
        if (!is_listed(p, after + i))
            continue;
        if (last.counted++ >= skip && p->n < PROTO_SCIM_PAGE)
            add_user(p, after + i);
    }
    (void)add(p, &last);
    p->next = left > PROTO_SCIM_SCAN ? after + PROTO_SCIM_SCAN : 0;
}

static void read_scim_users(struct page *p)
{
    if (p->q->name.n > 0)
        find(p);
    else if (p->q->of != 0)
        add_user(p, p->q->of);
    else
        scan(p);
}

const struct core_reader core_read_scim_users = {.rows = read_scim_users};
