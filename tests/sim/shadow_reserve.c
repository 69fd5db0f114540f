/* SPDX-License-Identifier: Apache-2.0
 * The shadow's reserve: which model runs, and whether limits, budgets and balance allow it.
 */
#include "shadow.h"
#include "shadow_binding.h"
#include "shadow_children.h"
#include "shadow_optional.h"

#include <fnmatch.h>
#include <stdio.h>

static const char *const models[SHADOW_MODELS] = {"model-a",      "model-b",    "model-c",
                                                  "model-a@fast", "model-a+us", "model-a@fast+us"};

uint32_t shadow_model(struct proto_str name)
{
    for (uint32_t i = 0; i < SHADOW_MODELS; i++)
        if (proto_str_eq(name, proto_str_of(models[i])))
            return i + 1;
    return 0;
}

/* No name in these streams has more than one '@'. */
static struct proto_str before_option(struct proto_str name)
{
    const char *at = name.n > 0 ? memchr(name.p, '@', name.n) : NULL;
    return at ? (struct proto_str){name.p, (uint32_t)(at - name.p)} : name;
}

struct proto_candidate shadow_plain(const struct proto_reserve *c, uint32_t i)
{
    struct proto_candidate v = c->candidates.e[i];
    if (c->flags & PROTO_RESERVE_OPTION) {
        v.model = before_option(v.model);
        v.price = before_option(v.price);
    }
    return v;
}

/* From level 18 on, openrouter/VENDOR/MODEL is also called VENDOR/MODEL. Returns that name, or an
 * empty text. */
static struct proto_str called_name(const struct shadow *s, struct proto_str model)
{
    const struct shadow_name name = shadow_name_of(model);
    const uint32_t prefix = sizeof "openrouter/" - 1;
    if (shadow_level(s) < 18 || fnmatch("openrouter/*/*", name.s, 0) != 0)
        return proto_str_of("");
    return (struct proto_str){model.p + prefix, model.n - prefix};
}

static bool is_routed(const struct shadow *s, struct proto_str model)
{
    return shadow_unrouted(s, model).n < model.n;
}

static bool has_base_price(const struct shadow *s, struct proto_candidate v)
{
    return is_routed(s, v.model) && !is_routed(s, v.price) &&
           proto_str_eq(v.price, shadow_unrouted(s, v.model));
}

/* Returns the reserve as lists, budgets and limits see it. The called name chooses no price. */
static struct proto_reserve with_called_names(const struct shadow *s, const struct proto_reserve *c)
{
    struct proto_reserve call = *c;
    for (uint32_t i = 0; i < c->candidates.n; i++)
        if (c->candidates.e[i].price.n == 0 || has_base_price(s, shadow_plain(c, i)))
            call.candidates.e[i].price = called_name(s, c->candidates.e[i].model);
    return call;
}

static uint32_t priced(const struct shadow *s, uint32_t version, struct proto_str model)
{
    uint32_t n = shadow_model(model);
    if (model.n == 0)
        return SHADOW_TOLD;
    return n && version < SHADOW_VERSIONS && s->prices[version].there[n - 1] ? n : 0;
}

uint32_t shadow_option(const struct shadow *s, uint32_t version, uint32_t model,
                       struct proto_str option)
{
    char name[2 * PROTO_NAME_MAX];
    if (option.n == 0)
        return 0;
    (void)snprintf(name, sizeof name, "%s%.*s", models[model - 1], (int)option.n, option.p);
    return priced(s, version, proto_str_of(name));
}

static void tell_without_fee(const struct proto_reserve *c, const struct shadow_hold *h,
                             struct proto_reserved *r)
{
    if (c->candidates.e[h->candidate].wanted > 0)
        r->without_fee = (int64_t)((__int128)r->amount * 1000000 / (1000000 + h->fee_ppm));
}

static bool reserve_again(struct shadow *s, unsigned org, const struct proto_command *c,
                          const struct proto_hash *digest, struct proto_result *r)
{
    struct shadow_hold *h = shadow_hold_find(s, org, &c->head.id);
    if (!h)
        return false;
    if (h->state == CANCELLED) {
        shadow_code(r, PROTO_HOLD_CLOSED);
    } else if (!shadow_hash_eq(&h->digest, digest)) {
        shadow_code(r, PROTO_COMMAND_ID_REUSED);
    } else if (h->state == REFUSED) {
        *r = (struct proto_result){
            .code = (uint16_t)h->code, .flags = PROTO_FLAG_DUPLICATE, .shape = PROTO_SHAPE_earlier};
        r->body.earlier.index = h->index;
    } else {
        shadow_reserved(s, h, shadow_amount(h) - h->extended, PROTO_FLAG_DUPLICATE, r);
        if (h->state != SETTLED && h->state != RELEASED)
            tell_without_fee(&c->body.reserve, h, &r->body.reserved);
        r->body.reserved.member = shadow_level(s) >= 8 ? s->org[org].key[h->key].user : 0;
    }
    return true;
}

/* The last call with this Idempotency-Key within a day, unless it was released. */
static bool made_before(struct shadow *s, unsigned org, const struct shadow_cred *who,
                        const struct proto_command *c, struct proto_result *r)
{
    const struct proto_hash *value = &c->body.reserve.idempotency;
    const struct shadow_hold *h = NULL;
    for (unsigned i = s->holds; i-- > 0 && !h && !proto_hash_none(value);)
        if (s->hold[i].org == org && s->hold[i].key == who->key && s->hold[i].admitted &&
            s->hold[i].child == who->child && shadow_hash_eq(&s->hold[i].idempotency, value))
            h = &s->hold[i];
    if (!h || s->clock_us > h->created_us + DAY || h->state == RELEASED)
        return false;
    *r = (struct proto_result){.code = PROTO_IDEMPOTENT_REPEAT, .shape = PROTO_SHAPE_repeated};
    bool settled = h->state == SETTLED;
    r->body.repeated =
        (struct proto_repeated){.org = shadow_org_id(org),
                                .hold = h->id,
                                .settled = settled,
                                .index = settled ? h->settle_index : h->index,
                                .ordinal = settled ? h->settle_ordinal : h->ordinal,
                                .cost = settled ? h->cost - h->written_off + h->fee : 0};
    return true;
}

struct choice {
    struct shadow_child *child;
    uint32_t model[PROTO_MAX_candidate];
    bool usable[PROTO_MAX_candidate];
    unsigned chosen, n;
    struct shadow_line line[SHADOW_LINES];
    unsigned rates;
    struct shadow_rate rate[SHADOW_RATES];
    struct shadow_hold *replaced; /* NULL: none */
};

/* Returns the candidate as the lists judge it. If they lack a routed name that has no price of its
 * own, its base model decides. */
static struct proto_candidate as_listed(const struct shadow *s, const struct shadow_org *o,
                                        uint32_t key, const struct shadow_child *child,
                                        const struct proto_reserve *c, uint32_t i)
{
    const struct proto_reserve call = with_called_names(s, c);
    const struct proto_candidate sent = shadow_plain(c, i);
    struct proto_candidate v = shadow_plain(&call, i);
    if (!is_routed(s, sent.model) || sent.price.n == 0 || is_routed(s, sent.price))
        return v;
    if (!shadow_key_allows(s, &o->key[key], child, &v) || shadow_access_lacks(o, key, &v)) {
        v.model = shadow_unrouted(s, v.model);
        v.price = shadow_unrouted(s, v.price);
    }
    return v;
}

static unsigned check_models(struct shadow *s, unsigned org, uint32_t key,
                             const struct proto_reserve *c, struct choice *ch,
                             struct proto_result *r)
{
    const struct shadow_org *o = &s->org[org];
    bool free = (c->flags & PROTO_RESERVE_FREE) != 0, named = c->candidates.e[0].model.n > 0;
    const bool tool = (c->flags & PROTO_RESERVE_TOOL) != 0;
    const struct proto_candidate asked = as_listed(s, o, key, ch->child, c, 0);
    if ((named || !free) && !shadow_key_allows(s, &o->key[key], ch->child, &asked))
        return PROTO_MODEL_NOT_ALLOWED;
    const unsigned owner = named || !free ? shadow_access_lacks(o, key, &asked) : 0;
    if (owner) {
        *r = (struct proto_result){.code = PROTO_MODEL_NOT_ALLOWED, .shape = PROTO_SHAPE_unlisted};
        r->body.unlisted = (struct proto_unlisted){
            (uint8_t)owner,
            proto_str_of(owner == PROTO_LIST_team ? o->team[o->key[key].team].s : "")};
        return PROTO_MODEL_NOT_ALLOWED;
    }
    bool old_prices =
        c->price_version != s->version && (s->version == 0 || c->price_version != s->version - 1);
    const bool not_provisional = c->like.n > 0 && !o->provisional_prices;
    old_prices |= not_provisional || (c->like.n > 0 && c->price_version != s->version);
    if (!tool && (named || free) && (old_prices || c->rules_version != o->rules_version)) {
        *r = (struct proto_result){.code = PROTO_STALE_CONFIG, .shape = PROTO_SHAPE_versions};
        r->body.versions = (struct proto_versions){shadow_org_id(org), s->version, o->rules_version,
                                                   shadow_binding(o, key), not_provisional};
        return PROTO_STALE_CONFIG;
    }
    for (uint32_t i = 0; i < c->candidates.n; i++) {
        const struct proto_candidate *v = &c->candidates.e[i];
        unsigned code = PROTO_OK;
        ch->model[i] = priced(s, c->price_version, v->price.n > 0 ? v->price : v->model);
        if (i == 0 && c->like.n > 0)
            ch->model[i] = priced(s, c->price_version, c->like);
        if (tool)
            ch->model[i] = SHADOW_TOLD;
        const struct proto_candidate known = as_listed(s, o, key, ch->child, c, i);
        if (((named || !free) && !shadow_key_allows(s, &o->key[key], ch->child, &known)) ||
            (i > 0 && shadow_access_lacks(o, key, &known)))
            code = PROTO_MODEL_NOT_ALLOWED;
        else if (!ch->model[i] && !o->allow_unpriced && !free)
            code = PROTO_MODEL_UNPRICED;
        else if ((c->flags & PROTO_RESERVE_UNBOUNDED) && !o->allow_unbounded)
            code = PROTO_UNBOUNDED_REQUEST;
        else if (shadow_with_fee(o->fee_ppm, c->candidates.e[i].amount) > INT64_MAX)
            code = PROTO_AMOUNT_OVERFLOW;
        if (code != PROTO_OK && i == 0)
            return code;
        ch->usable[i] = code == PROTO_OK;
    }
    return PROTO_OK;
}

/* What a call to that model is answered. */
static unsigned consider(struct shadow *s, unsigned org, uint32_t key,
                         const struct proto_reserve *c, uint32_t i, struct choice *ch,
                         struct proto_result *r)
{
    int64_t amount = (int64_t)shadow_with_fee(s->org[org].fee_ppm, c->candidates.e[i].amount);
    const struct proto_reserve call = with_called_names(s, c);
    ch->chosen = i;
    if (!shadow_collect(s, org, key, &call, i, ch->line, &ch->n))
        return PROTO_QUOTA_EXCEEDED;
    shadow_rates(s, org, key, c, ch->rate, &ch->rates);
    if (!shadow_target_rates(s, org, key, &call, i, ch->replaced, ch->rate, &ch->rates))
        return PROTO_QUOTA_EXCEEDED;
    unsigned code = shadow_check_tree(s, org, ch->child, ch->line, ch->n, amount, false, r);
    shadow_throttle(ch->line, ch->n, amount, ch->rate, &ch->rates);
    if (code == PROTO_OK)
        code = shadow_rates_check(s, org, c, ch->rate, ch->rates, ch->replaced != NULL, r);
    return code == PROTO_OK ? shadow_afford(s, org, amount, shadow_is_inside(ch->child), r) : code;
}

static bool is_offered(const struct shadow *s, const struct choice *ch, struct proto_candidate by,
                       int64_t amount, bool refused)
{
    if (shadow_may_replace(ch->line, ch->n, &by, amount, refused))
        return true;
    by.model = called_name(s, by.model);
    return by.model.n > 0 && shadow_may_replace(ch->line, ch->n, &by, amount, refused);
}

/* The table of modes: the cheaper models come first where a soft limit asks for them, or where the
 * model that was asked for cannot run. */
static unsigned choose(struct shadow *s, unsigned org, uint32_t key, const struct proto_reserve *c,
                       struct choice *ch, struct proto_result *r)
{
    static struct choice other; /* refusals point into it */
    struct proto_result unused;
    unsigned asked = consider(s, org, key, c, 0, ch, r);
    int64_t amount = (int64_t)shadow_with_fee(s->org[org].fee_ppm, c->candidates.e[0].amount);
    for (uint32_t i = 1; i < c->candidates.n && asked != PROTO_QUOTA_EXCEEDED; i++) {
        if (!ch->usable[i] || !is_offered(s, ch, shadow_plain(c, i), amount, asked != PROTO_OK))
            continue;
        other = *ch;
        if (consider(s, org, key, c, i, &other, &unused) != PROTO_OK)
            continue;
        *ch = other;
        return PROTO_OK;
    }
    return asked;
}

/* What a growing hold could reach if no other call ran. */
static int64_t most_of(struct shadow *s, unsigned org, const struct choice *ch, int64_t amount)
{
    const struct shadow_org *o = &s->org[org];
    int64_t most = shadow_unspent(ch->line, ch->n);
    bool inside = false;
    for (const struct shadow_child *k = ch->child; k; k = k->parent) {
        const struct shadow_sums sum = shadow_child_sums(k);
        const int64_t kept = inside ? 0 : shadow_free_in_child(s, k);
        most = shadow_least(most, k->budget -
                                      shadow_capped((__int128)sum.spent + sum.unconfirmed + kept));
        inside = k->set_aside;
    }
    if (o->billing.topup != PROTO_TOPUP_on) {
        const int64_t kept = shadow_is_inside(ch->child) ? 0 : shadow_free_in_org(s, org);
        const int64_t balance = shadow_capped((__int128)shadow_means(o) + o->account[CORE_HELD] -
                                              shadow_unconfirmed(s, org));
        most = shadow_least(most, balance - shadow_capped((__int128)o->debt + kept));
    }
    if (most == INT64_MAX)
        return 0;
    return most > amount ? most : amount;
}

/* Returns what `amount` and the open holds would still take if there were 20 of each. */
static int64_t twenty_of_each(int64_t amount, int64_t held, int64_t unconfirmed)
{
    const __int128 open = (__int128)held - unconfirmed;
    return shadow_capped(20 * (open + amount) - open);
}

/* From level 20 on, a hold exceeds its need only if all open holds would fit 20 times, too. */
static bool fits_with_open_holds(struct shadow *s, unsigned org, const struct choice *ch,
                                 int64_t needed, int64_t amount)
{
    struct proto_result unused;
    bool inside = false;
    for (const struct shadow_child *k = ch->child; k; k = k->parent) {
        const struct shadow_sums sum = shadow_child_sums(k);
        const int64_t all = twenty_of_each(amount, sum.held, sum.unconfirmed);
        if (shadow_child_check(s, k, all, inside, false, &unused) != PROTO_OK)
            return false;
        inside = k->set_aside;
    }
    for (const struct shadow_line *l = ch->line; l < ch->line + ch->n; l++) {
        const struct shadow_counter none = {0};
        const struct shadow_counter *own = l->counter ? l->counter : &none;
        const struct shadow_counter *pool = l->pool ? l->pool : &none;
        const int64_t all = twenty_of_each(amount, shadow_capped((__int128)own->held + pool->held),
                                           own->unconfirmed + pool->unconfirmed);
        if (shadow_crosses_soft(l, 1, needed, all) ||
            shadow_check(s, l, 1, org, all, false, &unused) != PROTO_OK)
            return false;
    }
    const struct shadow_org *o = &s->org[org];
    const __int128 open = o->account[CORE_HELD] - shadow_unconfirmed(s, org);
    __int128 unspent = shadow_means(o) + open;
    if (!shadow_is_inside(ch->child))
        unspent -= shadow_free_in_org(s, org);
    return 20 * (open + amount) <= unspent;
}

/* Returns the hold without its fee: the highest of 16 steps up to `wanted` that would fit 20 times. */
static int64_t cost_to_hold(struct shadow *s, unsigned org, const struct proto_reserve *c,
                            struct choice *ch)
{
    const struct proto_candidate *v = &c->candidates.e[ch->chosen];
    int64_t cost = v->amount;
    if (v->wanted <= cost || (c->flags & PROTO_RESERVE_FREE) ||
        shadow_rates_are_strict(s, org, ch->rate, ch->rates))
        return cost;
    const int64_t kept = shadow_is_inside(ch->child) ? 0 : shadow_free_in_org(s, org);
    const int64_t needed = (int64_t)shadow_with_fee(s->org[org].fee_ppm, v->amount);
    for (int below = 15; below >= 0; below--) {
        const int64_t next = v->wanted - (v->wanted - v->amount) / 16 * below;
        const __int128 all = 20 * shadow_with_fee(s->org[org].fee_ppm, next);
        struct proto_result unused;
        if (all > shadow_means(&s->org[org]) - kept ||
            shadow_crosses_soft(ch->line, ch->n, needed, (int64_t)all) ||
            shadow_check_tree(s, org, ch->child, ch->line, ch->n, (int64_t)all, false, &unused) !=
                PROTO_OK)
            break;
        if (shadow_level(s) >= 20 && !fits_with_open_holds(s, org, ch, needed, (int64_t)(all / 20))) {
            shadow_seen.wanted_beside_open_holds++;
            break;
        }
        cost = next;
    }
    shadow_seen.wanted_in_part += cost > v->amount && cost < v->wanted;
    return cost;
}

/* Returns the hold with its fee. */
static int64_t amount_to_hold(struct shadow *s, unsigned org, const struct proto_reserve *c,
                              struct choice *ch)
{
    const uint32_t fee_ppm = s->org[org].fee_ppm;
    const struct proto_candidate *v = &c->candidates.e[ch->chosen];
    if (c->share == PROTO_SHARE_SMALL)
        return (int64_t)shadow_with_fee(fee_ppm, cost_to_hold(s, org, c, ch));
    const struct shadow_wish wish = {.org = org,
                                     .child = ch->child,
                                     .line = ch->line,
                                     .lines = ch->n,
                                     .needed = (int64_t)shadow_with_fee(fee_ppm, v->amount),
                                     .wanted = shadow_with_fee(fee_ppm, v->wanted),
                                     .is_own_limit = c->share == PROTO_SHARE_OWN_LIMIT};
    if (v->wanted <= v->amount || (c->flags & PROTO_RESERVE_FREE) ||
        (!wish.is_own_limit && shadow_rates_are_strict(s, org, ch->rate, ch->rates)))
        return wish.needed;
    return shadow_optional_grant(s, &wish);
}

static void admit(struct shadow *s, unsigned org, uint32_t key, const struct proto_command *c,
                  const struct proto_hash *digest, struct choice *ch, struct proto_result *r)
{
    const struct proto_reserve *v = &c->body.reserve;
    struct shadow_org *o = &s->org[org];
    struct proto_reserved before = {0};
    const int64_t amount = amount_to_hold(s, org, v, ch);
    const int64_t needed = (int64_t)shadow_with_fee(o->fee_ppm, v->candidates.e[ch->chosen].amount);
    const int64_t optional = v->share == PROTO_SHARE_SMALL ? 0 : amount - needed;
    if (shadow_level(s) >= 15 && (v->flags & PROTO_RESERVE_GROWS) != 0)
        before.most = most_of(s, org, ch, amount);
    struct shadow_hold *h = shadow_hold_new(s, org, &c->head.id);
    if (shadow_level(s) >= 5)
        shadow_left(ch->line, ch->n, &before);
    if (shadow_level(s) >= 17 && o->key[key].user && !ch->child)
        shadow_wider(ch->line, ch->n, &before);
    shadow_child_tell_left(s, ch->child, &before);
    shadow_child_add_hold(ch->child, h);
    before.above_soft =
        shadow_level(s) >= 8 && ch->chosen == 0 &&
        shadow_wants_cheaper(ch->line, ch->n,
                             (int64_t)shadow_with_fee(o->fee_ppm, v->candidates.e[0].amount));
    h->state = OPEN;
    h->token = v->token;
    h->digest = *digest;
    h->team = o->key[key].team;
    h->key = key;
    h->fee_ppm = o->fee_ppm;
    h->version = v->price_version;
    h->model = ch->model[ch->chosen];
    h->candidate = (uint8_t)ch->chosen;
    h->admitted = true;
    h->grows = (v->flags & PROTO_RESERVE_GROWS) != 0;
    h->idempotency = v->idempotency;
    h->created_us = s->clock_us;
    h->deadline_us = s->clock_us + v->ttl_us;
    for (unsigned i = 0; i < ch->n; i++) {
        struct shadow_line *l = &ch->line[i];
        if (l->of_others)
            l->part += optional;
        if (l->pooled) {
            const int64_t part = l->part;
            *l = shadow_line(s, org, l->number, proto_str_of(SHADOW_POOL));
            l->of_others = true;
            l->part = part;
            shadow_seen.part_pooled++;
        }
        shadow_seen.team_default_counts += l->budget->team != 0;
        struct shadow_counter *counter = l->counter ? l->counter : shadow_counter_make(s, org, l);
        counter->spent = shadow_capped((__int128)counter->spent + shadow_ahead(s, org, l, true));
        counter->times_set = s->times_set;
        counter->used_us = shadow_on_clock(s, l->end_us);
        shadow_name_use(s, counter, !l->counter);
        counter->open++;
        h->line[i] = counter;
        h->part[i] = (struct shadow_part){l->of_others, l->part, l->part};
        if (l->of_others)
            counter->held += l->part;
        if (l->replaced)
            counter->current = false;
        shadow_seen.replaced_default_counts += l->replaced;
    }
    h->lines = ch->n;
    o->open++;
    shadow_draw(s, h, amount);
    shadow_optional_set(s, h, optional);
    h->was_strict = o->strict;
    for (unsigned i = 0; i < h->lines; i++)
        h->line[i]->growing += h->grows && !h->part[i].of_others ? shadow_amount(h) : 0;
    for (unsigned i = 0; i < h->lines && shadow_level(s) >= 12 && amount > optional; i++)
        h->line[i]->last_hold = amount - optional;
    shadow_rates_claim(s, h, v->tokens);
    h->replaces = ch->replaced != NULL;
    h->may_return = shadow_level(s) >= 21;
    if (ch->replaced)
        ch->replaced->replaced = true;
    h->rates = ch->rates;
    memcpy(h->rate, ch->rate, sizeof h->rate);
    shadow_lease_begin(s, h, v);
    for (unsigned i = 0; i < h->lines; i++)
        shadow_look_admitted(s, h->line[i]);
    shadow_reserved(s, h, shadow_amount(h), ch->replaced ? PROTO_FLAG_REPLACES : 0, r);
    shadow_rates_answer(s, h, &r->body.reserved);
    r->body.reserved.budget = before.budget;
    r->body.reserved.limit = before.limit;
    r->body.reserved.left = before.left;
    r->body.reserved.reset_us = before.reset_us;
    r->body.reserved.window = before.window;
    r->body.reserved.wider = before.wider;
    r->body.reserved.wider_limit = before.wider_limit;
    r->body.reserved.wider_left = before.wider_left;
    r->body.reserved.wider_reset_us = before.wider_reset_us;
    r->body.reserved.most = before.most;
    tell_without_fee(v, h, &r->body.reserved);
    r->body.reserved.above_soft = before.above_soft;
    r->body.reserved.member = shadow_level(s) >= 8 ? s->org[h->org].key[h->key].user : 0;
    const struct shadow_standing standing = shadow_user_standing(s, o, o->key[key].user);
    r->body.reserved.stops_us = standing.soon ? standing.at_us - s->behind_us : 0;
}

/* A released hold of the same key that no other reserve has replaced yet. */
static struct shadow_hold *find_replaced(struct shadow *s, unsigned org, uint32_t key,
                                         const struct proto_uuid *id)
{
    struct shadow_hold *h = proto_uuid_none(id) ? NULL : shadow_hold_find(s, org, id);
    return h && h->state == RELEASED && h->key == key && !h->replaced ? h : NULL;
}

/* A child, or a secret whose maker has left, does not stand for its member. */
static void set_apart(const struct shadow *s, const struct shadow_cred *who, struct proto_result *r)
{
    if (r->shape == PROTO_SHAPE_reserved && (who->child || shadow_maker_left(s, who)))
        r->body.reserved.member = (1u << 31) + r->body.reserved.key;
    if (r->shape == PROTO_SHAPE_reserved && who->child)
        r->body.reserved.child = who->child->number;
}

static bool asks_again(const struct proto_reserve *v, const struct proto_result *r)
{
    const struct proto_refused *budget = &r->body.refused;
    const struct proto_short_of *org = &r->body.short_of;
    __int128 unspent;
    int64_t needed, kept;
    if (r->shape == PROTO_SHAPE_refused) {
        unspent = (__int128)budget->limit - budget->spent - budget->unconfirmed;
        needed = budget->needed;
        kept = budget->set_aside;
    } else if (r->shape == PROTO_SHAPE_short_of) {
        unspent = (__int128)org->available + org->promo + org->credit_left;
        unspent += org->held - org->unconfirmed;
        needed = org->needed;
        kept = org->set_aside;
    } else {
        return false;
    }
    const bool in_flight = r->code == PROTO_BUDGET_IN_FLIGHT || r->code == PROTO_CREDIT_IN_FLIGHT;
    if (in_flight && (kept == 0 || needed <= unspent - kept))
        return v->waits;
    return v->least_amount > 0 && v->least_amount <= unspent - kept;
}

static void count_refusal(struct shadow *s, unsigned org, const struct proto_reserve *v,
                          const struct choice *ch, const struct proto_result *r)
{
    const bool rerouted = v->reroutes && r->shape == PROTO_SHAPE_refused &&
                          r->body.refused.scope == PROTO_SCOPE_provider;
    shadow_seen.call_rerouted += rerouted;
    if (v->reroutes_limited && r->shape == PROTO_SHAPE_limited && !r->body.limited.budget &&
        r->body.limited.scope == PROTO_SCOPE_provider)
        return;
    if (!rerouted && asks_again(v, r))
        return;
    shadow_look_refused(s, org, ch->line, ch->n, r);
    const int64_t amount = (int64_t)shadow_with_fee(s->org[org].fee_ppm, v->candidates.e[0].amount);
    if (r->shape == PROTO_SHAPE_refused)
        shadow_streaks_note(s, org, ch->line, ch->n, amount);
    if (rerouted)
        return;
    s->refused++;
    if (r->code != PROTO_STALE_CONFIG)
        shadow_child_add_refusals(s, ch->child, 1);
}

void shadow_reserve(struct shadow *s, unsigned org, const struct shadow_cred *who,
                    const struct proto_command *c, const struct proto_hash *digest,
                    struct proto_result *r)
{
    static struct choice ch; /* the result's views point into it until the next command */
    memset(&ch, 0, sizeof ch);
    ch.child = who->child;
    struct proto_command renamed = *c;
    shadow_rename(&s->org[org].key[who->key], who->child, &renamed.body.reserve);
    c = &renamed;
    if (reserve_again(s, org, c, digest, r) || made_before(s, org, who, c, r)) {
        set_apart(s, who, r);
        return;
    }
    unsigned code = s->org[org].paused && !s->org[org].deleted
                        ? PROTO_PAUSED
                        : shadow_key_state(s, org, who->key, who);
    if (code == PROTO_OK && (c->body.reserve.flags & PROTO_RESERVE_TOOL) &&
        !s->org[org].key[who->key].daily_cuts)
        code = PROTO_FORBIDDEN;
    if (code == PROTO_OK && shadow_is_blocked(s, &s->org[org], c->body.reserve.customer))
        code = PROTO_CUSTOMER_BLOCKED;
    if (code == PROTO_OK)
        code = check_models(s, org, who->key, &c->body.reserve, &ch, r);
    ch.replaced = find_replaced(s, org, who->key, &c->body.reserve.replaces);
    if (code == PROTO_OK)
        code = choose(s, org, who->key, &c->body.reserve, &ch, r);
    if (code == PROTO_OK) {
        admit(s, org, who->key, c, digest, &ch, r);
        set_apart(s, who, r);
        return;
    }
    if (r->code != code)
        shadow_code(r, code);
    if (!who->child)
        shadow_whom_to_ask(s, org, ch.line, ch.n, r);
    count_refusal(s, org, &c->body.reserve, &ch, r);
    const bool asks = shadow_topup_refused(s, org);
    shadow_seen.goal_of_cheaper_model += asks && s->needed != r->body.short_of.needed;
    if (code == PROTO_STALE_CONFIG)
        return;
    struct shadow_hold *h = shadow_hold_new(s, org, &c->head.id);
    h->state = REFUSED;
    h->token = c->body.reserve.token;
    h->digest = *digest;
    h->code = code;
    h->keep_us = shadow_on_clock(s, shadow_id_us(&h->id)) + HOT;
}

bool shadow_is_used_up(struct shadow *s, const struct proto_reserve *c,
                       const struct proto_reserved *admitted)
{
    const unsigned org = shadow_org_of(&admitted->org);
    struct proto_reserve call = with_called_names(s, c);
    const struct proto_candidate model = shadow_plain(&call, admitted->candidate);
    struct shadow_line line[SHADOW_LINES];
    unsigned n;
    const struct shadow_child *child = NULL;
    if (admitted->child != 0)
        child = shadow_child_find(s, org, admitted->child);
    shadow_rename(&s->org[org].key[admitted->key], child, &call);
    (void)shadow_collect_model(s, org, admitted->key, &call, &model, NULL, line, &n);
    for (const struct shadow_line *l = line; l < line + n; l++) {
        const struct shadow_counter *counter = l->counter;
        if (counter && l->budget->mode != PROTO_MODE_alert_only && !l->replaced &&
            counter->spent >= (__int128)l->budget->limit + counter->raised)
            return true;
    }
    return false;
}
