/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/customer.h"

#include "ledger/core/handler.h"
#include "ledger/core/name.h"
#include "ledger/core/page.h"

static uint32_t *number_of(struct core_machine *m, const struct proto_uuid *org,
                           struct proto_str name)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_blocked_name, org, name.p, name.n);
    return core_get(m, &k);
}

uint32_t *core_blocked_number(struct core_machine *m, const struct proto_uuid *org,
                              struct proto_str name)
{
    const struct proto_str plain = core_name_plain(m, name);
    uint32_t *number = number_of(m, org, name);
    return number || plain.n == name.n ? number : number_of(m, org, plain);
}

static void store(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                  const struct core_blocked *b)
{
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_blocked, org, number);
    memcpy(core_put(m, &k, sizeof *b), b, sizeof *b);
    core_key_org_bytes(&k, CORE_TABLE_blocked_name, org, b->name, b->name_n);
    memcpy(core_put(m, &k, sizeof number), &number, sizeof number);
}

/* Both commands have the same fields. */
static enum proto_code check(const struct proto_command *c)
{
    return core_valid_if(c->body.customer_block.name.n > 0);
}

static void done(struct core_machine *m, struct core_command *x, const char *state)
{
    core_touch(m, x->org);
    x->reason = x->c->body.customer_block.reason;
    proto_text_put(&x->after, "customer=");
    proto_text_json(&x->after, x->c->body.customer_block.name);
    proto_text_put(&x->after, state);
    core_answer(x, PROTO_OK);
}

static void block_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_str name = core_name_plain(m, x->c->body.customer_block.name);
    struct core_blocked b = {.since_us = core_now_us(m), .name_n = (uint8_t)name.n};
    memcpy(b.name, name.p, name.n);
    if (!core_blocked_number(m, &x->org_id, name)) {
        if (x->org->blocked >= CORE_BLOCKED_MAX) {
            core_answer(x, PROTO_QUOTA_EXCEEDED);
            return;
        }
        store(m, &x->org_id, ++x->org->blocked, &b);
    }
    done(m, x, " blocked");
}

static void unblock_run(struct core_machine *m, struct core_command *x)
{
    uint32_t *number = core_blocked_number(m, &x->org_id, x->c->body.customer_unblock.name);
    struct core_blocked *last =
        core_get_numbered(m, CORE_TABLE_blocked, &x->org_id, x->org->blocked);
    if (!number || !last) {
        core_answer(x, PROTO_NOT_FOUND);
        return;
    }
    if (*number != x->org->blocked)
        store(m, &x->org_id, *number, last);
    core_drop(m, last);
    core_drop(m, number);
    x->org->blocked--;
    done(m, x, " allowed");
}

const struct core_handler core_handle_customer_block = {.check = check, .run = block_run};
const struct core_handler core_handle_customer_unblock = {.check = check, .run = unblock_run};

/* ---- queries ---- */
static bool customer_row(struct page *p, uint32_t number)
{
    const struct core_blocked *b = core_get_numbered(p->m, CORE_TABLE_blocked, &p->q->org, number);
    if (!b)
        return true;
    struct proto_customer_row v = {.name = core_str(b->name, b->name_n), .since_us = b->since_us};
    RETURN_ROW(p, customer_row, &v)
}

static void read_customers(struct page *p)
{
    core_page_list(p, p->org->blocked, customer_row);
}

const struct core_reader core_read_customers = {.rows = read_customers};
