/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/record.h"

#include "ledger/core/migration.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"

const struct core_table_facts core_tables[256] = {
#define X(number, name, key, life, ...) [number] = {#name, CORE_KEY_##key, CORE_LIFE_##life},
    CORE_TABLES(X)
#undef X
};

/* ---- keys ---- */
static inline void key_begin(struct core_key *k, enum core_table table)
{
    k->b[0] = (uint8_t)table;
    k->n = 1;
}

static inline void key_add(struct core_key *k, const void *p, size_t n)
{
    CHECK(k->n + n <= sizeof k->b);
    if (n > 0)
        memcpy(k->b + k->n, p, n);
    k->n += (uint32_t)n;
}

static inline void key_add_u32(struct core_key *k, uint32_t v)
{
    uint8_t be[4];
    base_put_be(be, v, sizeof be);
    key_add(k, be, sizeof be);
}

void core_key_group(struct core_key *k)
{
    key_begin(k, CORE_TABLE_group);
}

void core_key_org(struct core_key *k, const struct proto_uuid *org)
{
    core_key_bytes(k, CORE_TABLE_org, org->b, sizeof org->b);
}

void core_key_number(struct core_key *k, enum core_table table, uint32_t number)
{
    key_begin(k, table);
    key_add_u32(k, number);
}

void core_key_bytes(struct core_key *k, enum core_table table, const void *p, size_t n)
{
    key_begin(k, table);
    key_add(k, p, n);
}

void core_key_org_number(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                         uint32_t number)
{
    key_begin(k, table);
    key_add(k, org->b, sizeof org->b);
    key_add_u32(k, number);
}

void core_key_org_bytes(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                        const void *p, size_t n)
{
    key_begin(k, table);
    key_add(k, org->b, sizeof org->b);
    key_add(k, p, n);
}

void core_key_hold(struct core_key *k, enum core_table table, const struct proto_uuid *org,
                   const struct proto_uuid *id)
{
    key_begin(k, table);
    key_add(k, id->b, sizeof id->b);
    key_add(k, org->b, sizeof org->b);
}

void core_key_command(struct core_key *k, const struct proto_uuid *org,
                      const struct proto_hash *principal, const struct proto_uuid *id)
{
    core_key_org_bytes(k, CORE_TABLE_command, org, principal->b, sizeof(struct core_short_hash));
    key_add(k, id->b, sizeof id->b);
}

void core_key_budget_index(struct core_key *k, const struct proto_uuid *org, uint8_t scope,
                           bool wildcard, uint32_t subject, struct proto_str name)
{
    uint8_t head[2] = {scope, wildcard ? 1 : 0};
    core_key_org_bytes(k, CORE_TABLE_budget_index, org, head, sizeof head);
    if (name.n > 0)
        key_add(k, name.p, name.n);
    else if (!wildcard || subject != 0) /* With `*`, it is the budget's team. */
        key_add_u32(k, subject);
}

void core_key_limit(struct core_key *k, const struct proto_uuid *org, bool wildcard,
                    struct proto_str customer)
{
    core_key_budget_index(k, org, PROTO_SCOPE_customer, wildcard, 0, customer);
    k->b[0] = CORE_TABLE_limit;
}

void core_key_member_limit(struct core_key *k, const struct proto_uuid *org, uint32_t member)
{
    core_key_budget_index(k, org, PROTO_SCOPE_member, member == 0, member, core_str("", 0));
    k->b[0] = CORE_TABLE_limit;
}

void core_key_limit_index(struct core_key *k, const struct proto_uuid *org, uint32_t team,
                          uint8_t level, uint32_t block)
{
    core_key_org_number(k, CORE_TABLE_limit_index, org, team);
    key_add(k, &level, sizeof level);
    key_add_u32(k, block);
}

void core_key_price(struct core_key *k, uint32_t version, uint32_t row)
{
    core_key_number(k, CORE_TABLE_price, version);
    key_add_u32(k, row);
}

void core_key_price_model(struct core_key *k, uint32_t version, struct proto_str model)
{
    core_key_number(k, CORE_TABLE_price_model, version);
    key_add(k, model.p, model.n);
}

/* ---- values: lengths from the store are checked before they are used ---- */
static bool hold_fits(const struct core_hold *h, size_t vlen)
{
    return vlen >= sizeof *h && h->counters <= CORE_HOLD_COUNTERS_ALL &&
           h->rates <= CORE_HOLD_RATES &&
           vlen == core_hold_size(h->counters, core_hold_words(h), h->rates);
}

static bool closed_fits(const struct core_closed *c, size_t vlen)
{
    return vlen >= sizeof *c && vlen == sizeof *c + c->counted_bytes;
}

static bool write_offs_fits(const struct core_write_offs *w, size_t vlen)
{
    bool fits = vlen == sizeof *w;
    for (unsigned i = 0; fits && i < CORE_WRITE_OFF_ROUTES; i++)
        fits = w->route[i].model_n <= PROTO_NAME_MAX && w->route[i].provider_n <= PROTO_NAME_MAX;
    return fits;
}

static bool price_fits(const struct core_price *p, size_t vlen)
{
    return vlen >= sizeof *p && p->points <= PROTO_MAX_point &&
           vlen == sizeof *p + p->points * sizeof p->point[0];
}

static bool audit_fits(const struct core_audit *a, size_t vlen)
{
    return vlen >= sizeof *a && a->before_n <= PROTO_REASON_MAX && a->after_n <= PROTO_REASON_MAX &&
           a->reason_n <= PROTO_REASON_MAX && a->ip_n <= PROTO_IP_MAX &&
           vlen == sizeof *a + a->before_n + a->after_n + a->reason_n;
}

static bool head_fits(const struct core_head *h, size_t vlen)
{
    const struct core_heads *all = (const void *)h;
    return vlen == sizeof *all ? all->zero == 0 && all->tree.leaves <= INT32_MAX
                               : vlen == sizeof *h && h->number != 0;
}

static bool key_fits(const struct core_apikey *k, size_t vlen)
{
    if (vlen < sizeof *k)
        return false;
    size_t size = sizeof *k + k->models_bytes;
    if (k->limited.marks & CORE_MARK_CUSTOMER) {
        if (vlen <= size || k->allowed[k->models_bytes] > PROTO_NAME_MAX)
            return false;
        size += 1u + k->allowed[k->models_bytes];
    }
    return vlen == size && k->public_n <= PROTO_PUBLIC_MAX && k->label_n <= PROTO_NAME_MAX &&
           k->env_n <= PROTO_NAME_MAX;
}

static bool budget_index_fits(const struct core_budget_index *i, size_t vlen)
{
    return vlen == sizeof *i && i->n <= CORE_BUDGETS_PER_SUBJECT;
}

static bool target_limit_fits(const struct core_target_limit *l, size_t vlen)
{
    return vlen == sizeof *l && l->of.selector_n <= sizeof l->of.selector &&
           l->models_bytes <= sizeof l->models;
}

static bool target_index_fits(const struct core_target_index *i, size_t vlen)
{
    return vlen == sizeof *i && i->n <= CORE_TARGET_LIMITS_PER_SUBJECT;
}

static bool repeat_fits(const struct core_repeat *r, size_t vlen)
{
    return vlen >= sizeof *r && r->result_n <= PROTO_REPEAT_RESULT_MAX &&
           r->answer_n <= PROTO_REPEAT_ANSWER_MAX && vlen == sizeof *r + r->result_n + r->answer_n;
}

static bool tried_fits(const struct core_tried *t, size_t vlen)
{
    return vlen == sizeof *t && t->n <= CORE_HOLD_TARGET_LIMITS;
}

static bool name_fits(const struct core_name *n, size_t vlen)
{
    return vlen == sizeof *n && n->text_n <= PROTO_NAME_MAX;
}

static bool zone_fits(const struct core_zone *z, size_t vlen)
{
    return vlen == sizeof *z && z->name_n <= PROTO_ZONE_NAME_MAX && z->offsets_n > 0 &&
           z->offsets_n <= PROTO_OFFSETS_MAX && z->offsets_n % PROTO_ZONE_ENTRY == 0;
}

static bool people_fits(const struct core_people *p, size_t vlen)
{
    return core_record_whole(CORE_TABLE_people, vlen) == sizeof *p && p->title_n <= PROTO_NAME_MAX;
}

static bool user_fits(const struct core_user *u, size_t vlen)
{
    bool fits = core_record_whole(CORE_TABLE_user, vlen) == sizeof *u &&
                u->keys_n <= CORE_PERSONAL_KEYS_MAX && u->name_n <= sizeof u->name;
    for (unsigned i = 0; fits && i < CORE_USER_SESSIONS; i++)
        fits = u->session[i].ip_n <= PROTO_IP_MAX;
    return fits;
}

static bool address_fits(const struct core_address *a, size_t vlen)
{
    return vlen == sizeof *a && a->sealed_n <= sizeof a->sealed;
}

static bool invite_fits(const struct core_invite *i, size_t vlen)
{
    return vlen == sizeof *i && i->note_n <= PROTO_NAME_MAX;
}

static bool scim_entry_fits(const struct core_scim_entry *e, size_t vlen)
{
    return core_record_whole(CORE_TABLE_scim_entry, vlen) == sizeof *e &&
           e->profile_n <= sizeof e->profile;
}

static bool billing_fits(const struct core_billing *b, size_t vlen)
{
    return core_record_whole(CORE_TABLE_billing, vlen) == sizeof *b &&
           b->customer.n <= PROTO_NAME_MAX && b->topup_by.ip_n <= PROTO_IP_MAX;
}

static bool payment_fits(const struct core_payment *p, size_t vlen)
{
    return vlen == sizeof *p && p->session.n <= PROTO_NAME_MAX && p->intent.n <= PROTO_NAME_MAX &&
           p->charge.n <= PROTO_NAME_MAX && p->note.n <= PROTO_NAME_MAX &&
           p->receipt_n <= sizeof p->receipt && p->by.ip_n <= PROTO_IP_MAX;
}

static bool batch_fits(const struct core_batch *b, size_t vlen)
{
    return vlen == sizeof *b && b->provider.n <= PROTO_NAME_MAX &&
           b->api.n <= PROTO_BATCH_API_MAX && b->model.n <= PROTO_NAME_MAX &&
           b->file.n <= PROTO_NAME_MAX && b->id.n <= PROTO_NAME_MAX;
}

static bool plan_fits(const struct core_plan *p, size_t vlen)
{
    return vlen == sizeof *p && p->name.n <= PROTO_NAME_MAX;
}

static bool note_fits(const struct core_note *n, size_t vlen)
{
    return vlen >= sizeof *n && n->id_n <= PROTO_NAME_MAX && n->text_n <= PROTO_NOTE_MAX &&
           vlen == sizeof *n + n->id_n + n->text_n;
}

static bool model_list_fits(const struct core_model_list *l, size_t vlen)
{
    return vlen >= sizeof *l && l->n <= PROTO_LIST_MAX && vlen == sizeof *l + l->n;
}

static bool child_fits(const struct core_child *c, size_t vlen)
{
    if (vlen < sizeof *c)
        return false;
    size_t tail = c->models_bytes;
    for (unsigned i = 0; i < CORE_CHILD_TEXTS; i++) {
        if (c->text_n[i] > PROTO_NAME_MAX)
            return false;
        tail += c->text_n[i];
    }
    return vlen == sizeof *c + tail;
}

static bool operator_org_fits(const struct core_operator_org *o, size_t vlen)
{
    return vlen == sizeof *o && o->name_n <= sizeof o->name;
}

static bool setting_fits(const struct core_setting *s, size_t vlen)
{
    return vlen == sizeof *s && s->place_n <= sizeof s->place;
}

static bool trouble_fits(const struct core_trouble *t, size_t vlen)
{
    return vlen == sizeof *t && t->text_n <= sizeof t->text && t->advice_n <= sizeof t->advice;
}

#define FITS_fixed(name, type) (core_record_whole(CORE_TABLE_##name, vlen) == sizeof(type))
#define FITS_checked(name, type) name##_fits(value, vlen)

bool core_record_fits(unsigned table, const void *value, size_t vlen)
{
    switch (table) {
#define X(number, name, key, life, type, size, expiry)                                             \
    case number:                                                                                   \
        return FITS_##size(name, type);
        CORE_TABLES(X)
#undef X
    default:
        return false;
    }
}
