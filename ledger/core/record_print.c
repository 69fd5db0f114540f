/* SPDX-License-Identifier: Apache-2.0
 * Records as text, for messages and the replay tool's report. The bytes may be damaged: a value of
 * a wrong size is shown by its length only.
 */
#include "ledger/core/record.h"
#include "proto/base/bytes.h"
#include "proto/text/text.h"

static void number(struct proto_text *t, const char *name, int64_t v)
{
    proto_text_put(t, " ");
    proto_text_put(t, name);
    proto_text_put(t, "=");
    proto_text_int(t, v);
}

static void money(struct proto_text *t, const char *name, int64_t v)
{
    proto_text_put(t, " ");
    proto_text_put(t, name);
    proto_text_put(t, "=");
    proto_text_money(t, v);
}

static void name(struct proto_text *t, const char *label, const char *p, size_t n, size_t max)
{
    proto_text_put(t, " ");
    proto_text_put(t, label);
    proto_text_put(t, "=");
    proto_text_json(t, core_str(p, n < max ? n : max));
}

static void print_uuid(struct proto_text *t, const char *label, const struct proto_uuid *id)
{
    proto_text_put(t, label);
    proto_text_uuid(t, id);
}

static void print_key(struct proto_text *t, const uint8_t *k, size_t klen)
{
    const uint8_t *p = k + 1;
    size_t n = klen - 1;
    struct proto_uuid org, id;
    if (core_key_of_hold(k, klen)) {
        core_key_hold_parts(k, &org, &id);
        print_uuid(t, " org=", &org);
        print_uuid(t, " id=", &id);
        return;
    }
    if (core_tables[k[0]].key == CORE_KEY_org && n >= sizeof org.b) {
        memcpy(org.b, p, sizeof org.b);
        print_uuid(t, " org=", &org);
        p += sizeof org.b;
        n -= sizeof org.b;
    }
    if (n == 4) {
        number(t, "number", (int64_t)base_get_be(p, 4));
    } else if (n > 0) {
        proto_text_put(t, " key=");
        proto_text_hex(t, p, n);
    }
}

static void print_group(struct proto_text *t, const struct core_group *g)
{
    number(t, "prices", g->price_version);
    number(t, "orgs", g->orgs);
    number(t, "open", g->open_holds);
    number(t, "settled", (int64_t)g->settled);
    number(t, "refused", (int64_t)g->refused);
    money(t, "drift", g->drift);
}

static void print_limit(struct proto_text *t, const struct core_limit *l)
{
    number(t, "limit", l->number);
    number(t, "rpm", l->rpm);
    number(t, "tpm", l->tpm);
    number(t, "parallel", l->parallel);
    proto_text_put(t, l->strict ? " strict" : "");
    proto_text_put(t, l->skip_cache_reads ? " skip_cache_reads" : "");
}

static void print_rate(struct proto_text *t, const struct core_rate *r)
{
    number(t, "calls", r->calls);
    number(t, "tokens", r->tokens);
    number(t, "running", r->open);
    number(t, "second", r->step);
}

/* Nothing, if there never was a limit. */
static void print_limited(struct proto_text *t, const struct core_limited *l)
{
    if (l->limit.number != 0)
        print_limit(t, &l->limit);
    if (l->rate.step != 0)
        print_rate(t, &l->rate);
}

static void print_org(struct proto_text *t, const struct core_org *o)
{
    name(t, "name", o->name, o->name_n, sizeof o->name);
    for (unsigned a = 0; a < CORE_ACCOUNTS; a++)
        money(t, core_account_name(a), o->account[a]);
    money(t, "transactions", o->transactions);
    number(t, "open", o->open_holds);
    number(t, "rules", o->rules_version);
    print_limited(t, &o->limited);
}

static void print_hold(struct proto_text *t, const struct core_hold *h)
{
    static const char *const states[] = {"?", "open", "unconfirmed", "assumed", "waived"};
    proto_text_put(t, " ");
    proto_text_put(t, states[h->state <= CORE_HOLD_WAIVED ? h->state : 0]);
    money(t, "promo", h->from_promo);
    money(t, "available", h->from_available);
    number(t, "key", h->key);
    number(t, "index", (int64_t)h->index);
    number(t, "counters", h->counters);
    proto_text_put(t, " deadline=");
    proto_text_time(t, h->deadline_us);
}

static void print_closed(struct proto_text *t, const struct core_closed *c)
{
    static const char *const states[] = {"?", "refused", "cancelled", "settled", "released"};
    proto_text_put(t, " ");
    proto_text_put(t, states[c->state <= CORE_CLOSED_RELEASED ? c->state : 0]);
    proto_text_put(t, " code=");
    proto_text_put(t, proto_code_name(c->code));
    money(t, "amount", c->amount);
    money(t, "cost", c->cost);
    money(t, "fee", c->fee);
    money(t, "released", c->released);
    money(t, "written_off", c->written_off);
    number(t, "index", (int64_t)c->index);
}

static void print_batch(struct proto_text *t, const struct core_batch *b)
{
    proto_text_put(t, " ");
    proto_text_put(t, proto_batch_state_name(b->state));
    print_uuid(t, " hold=", &b->hold);
    name(t, "provider", b->provider.p, b->provider.n, sizeof b->provider.p);
    name(t, "id", b->id.p, b->id.n, sizeof b->id.p);
    number(t, "lines", b->lines);
    money(t, "held", b->held);
    money(t, "charged", b->charged);
}

static void print_budget(struct proto_text *t, const struct core_budget *b)
{
    number(t, "generation", b->generation);
    proto_text_put(t, b->deleted ? " deleted scope=" : " scope=");
    proto_text_put(t, proto_scope_name(b->scope));
    number(t, "subject", b->subject);
    name(t, "selector", b->selector, b->selector_n, sizeof b->selector);
    proto_text_put(t, " window=");
    proto_text_put(t, proto_window_name(b->window));
    money(t, "limit", b->limit);
    proto_text_put(t, " mode=");
    proto_text_put(t, proto_mode_name(b->mode));
}

static void print_counter(struct proto_text *t, const struct core_counter *c)
{
    money(t, "spent", c->spent);
    money(t, "held", c->held);
    money(t, "overrun", c->overrun);
    money(t, "raised", c->raised);
    number(t, "told", c->told);
    number(t, "open", c->open);
    number(t, "used_until", c->used_until_us);
}

static void print_note(struct proto_text *t, const struct core_note *n)
{
    name(t, "id", n->bytes, n->id_n, PROTO_NAME_MAX);
    number(t, "bytes", n->text_n);
}

static void print_apikey(struct proto_text *t, const struct core_apikey *k)
{
    name(t, "public", k->public, k->public_n, sizeof k->public);
    name(t, "label", k->label, k->label_n, sizeof k->label);
    number(t, "team", k->team);
    proto_text_put(t, k->revoked ? " revoked" : "");
    proto_text_put(t, k->limited.blocked ? " blocked" : "");
    print_limited(t, &k->limited);
}

static void print_user(struct proto_text *t, const struct core_user *u)
{
    proto_text_put(t, " role=");
    proto_text_put(t, proto_role_name(u->role));
    number(t, "team", u->team);
    number(t, "keys", u->keys_n);
    number(t, "sessions", u->sessions);
}

static void print_child(struct proto_text *t, const struct core_child *c)
{
    number(t, "root", c->key);
    number(t, "parent", (int64_t)c->parent);
    money(t, "budget", c->budget);
    money(t, "spent", c->spent);
    money(t, "held", c->held);
    money(t, "free", c->free);
    proto_text_put(t, c->revoked ? " revoked=" : " end=");
    proto_text_time(t, c->end_us);
}

static void print_aside(struct proto_text *t, const struct core_aside *a)
{
    money(t, "free", a->free);
    money(t, "running", a->running);
}

static void print_value(struct proto_text *t, unsigned table, const void *value)
{
    const struct core_team *team = value;
    const struct core_done *done = value;
    const struct core_price *price = value;
    const struct core_audit *audit = value;
    const struct core_name *known = value;
    const struct core_channel *channel = value;
    const struct core_alert *alert = value;
    const struct core_outbox_item *item = value;
    const struct core_rate_steps *steps = value;
    switch (table) {
    case CORE_TABLE_group:
        print_group(t, value);
        break;
    case CORE_TABLE_org:
        print_org(t, value);
        break;
    case CORE_TABLE_team:
        name(t, "name", team->name, team->name_n, sizeof team->name);
        number(t, "keys", team->keys);
        print_limited(t, &team->limited);
        break;
    case CORE_TABLE_key:
        print_apikey(t, value);
        break;
    case CORE_TABLE_child:
        print_child(t, value);
        break;
    case CORE_TABLE_aside:
        print_aside(t, value);
        break;
    case CORE_TABLE_note:
        print_note(t, value);
        break;
    case CORE_TABLE_user:
        print_user(t, value);
        break;
    case CORE_TABLE_budget:
        print_budget(t, value);
        break;
    case CORE_TABLE_counter:
        print_counter(t, value);
        break;
    case CORE_TABLE_name:
        name(t, "name", known->text, known->text_n, sizeof known->text);
        number(t, "charged", known->charged);
        break;
    case CORE_TABLE_limit:
    case CORE_TABLE_target_limit: /* It begins with a limit. */
        print_limit(t, value);
        break;
    case CORE_TABLE_rate:
        print_rate(t, value);
        break;
    case CORE_TABLE_steps:
        number(t, "second", steps->last);
        break;
    case CORE_TABLE_hold:
        print_hold(t, value);
        break;
    case CORE_TABLE_batch:
        print_batch(t, value);
        break;
    case CORE_TABLE_refused:
    case CORE_TABLE_closed:
        print_closed(t, value);
        break;
    case CORE_TABLE_command:
        proto_text_put(t, " code=");
        proto_text_put(t, proto_code_name(done->code));
        number(t, "index", (int64_t)done->index);
        break;
    case CORE_TABLE_price:
        name(t, "model", price->model, price->model_n, sizeof price->model);
        number(t, "points", price->points);
        break;
    case CORE_TABLE_audit:
        proto_text_put(t, " command=");
        proto_text_put(t, proto_command_name(audit->kind));
        number(t, "index", (int64_t)audit->index);
        break;
    case CORE_TABLE_channel:
        proto_text_put(t, " kind=");
        proto_text_put(t, proto_channel_name(channel->kind));
        name(t, "label", channel->label, channel->label_n, sizeof channel->label);
        break;
    case CORE_TABLE_alert:
        proto_text_put(t, " kind=");
        proto_text_put(t, proto_alert_name(alert->kind));
        number(t, "budget", alert->budget);
        number(t, "percent", alert->percent);
        break;
    case CORE_TABLE_item:
        number(t, "alert", item->alert);
        number(t, "channel", item->channel);
        number(t, "attempts", item->attempts);
        proto_text_put(t, item->dead ? " dead" : "");
        break;
    default:
        break;
    }
}

void core_record_print(struct proto_text *t, const void *key, size_t klen, const void *value,
                       size_t vlen)
{
    const uint8_t *k = key;
    uint64_t aligned[CORE_VALUE_MAX / 8] = {0};
    if (klen == 0) {
        proto_text_put(t, "?");
        return;
    }
    proto_text_put(t, core_table_name(k[0]));
    print_key(t, k, klen);
    if (value && vlen <= sizeof aligned)
        memcpy(aligned, value, vlen);
    if (!value)
        proto_text_put(t, " absent");
    else if (vlen <= sizeof aligned && core_record_fits(k[0], aligned, vlen))
        print_value(t, k[0], aligned);
    else
        number(t, "damaged_bytes", (int64_t)vlen);
}
