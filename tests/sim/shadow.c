/* SPDX-License-Identifier: Apache-2.0
 * The shadow's commands: retries, orgs, prices.
 */
#include "shadow.h"
#include "shadow_children.h"

#include "ledger/core/record.h"

#include <stdlib.h>

void shadow_code(struct proto_result *r, unsigned code)
{
    *r = (struct proto_result){.code = (uint16_t)code};
}

struct proto_uuid shadow_org_id(unsigned org)
{
    return (struct proto_uuid){{0xaa, (uint8_t)(org + 1), 1}};
}

unsigned shadow_org_of(const struct proto_uuid *id)
{
    for (unsigned i = 0; i < SHADOW_ORGS; i++) {
        struct proto_uuid o = shadow_org_id(i);
        if (proto_uuid_eq(&o, id))
            return i;
    }
    return SHADOW_ORGS;
}

/* ---- orgs, prices ---- */
static void operator_rotate(struct shadow *s, const struct proto_hash *hash, struct proto_result *r)
{
    bool taken = shadow_secret_taken(s, hash);
    shadow_code(r, taken ? PROTO_KEY_EXISTS : PROTO_OK);
    if (!taken)
        s->operator_hash = *hash;
}

static void operator_reset(struct shadow *s, const struct proto_operator_reset *v,
                           struct proto_result *r)
{
    operator_rotate(s, &v->secret, r);
    if (r->code == PROTO_OK)
        shadow_tell_event(s);
}

/* The streams name a setting by one of the first letters, or "added_edge/0". */
static void setting_note(struct shadow *s, const struct proto_setting_note *v,
                         struct proto_result *r)
{
    const bool is_edge = v->name.n > 1;
    bool *remembered = is_edge ? &s->has_added_edge : &s->has_setting[*v->name.p - 'a'];
    if (is_edge && *remembered && shadow_level(s) >= 19) {
        shadow_code(r, PROTO_VERSION_CONFLICT);
        return;
    }
    shadow_code(r, v->machine != 0 || *remembered ? PROTO_OK : PROTO_NOT_FOUND);
    *remembered = v->machine != 0;
}

static void price_import(struct shadow *s, const struct proto_price_import *v,
                         const struct proto_hash *sender, struct proto_result *r)
{
    uint32_t version = s->version + 1;
    if (v->version != version ||
        (v->first != 1 &&
         (v->first != s->pending + 1 || !shadow_name_is(&s->pending_source, v->source) ||
          !shadow_hash_eq(&s->pending_by, sender)))) {
        *r = (struct proto_result){.code = PROTO_VERSION_CONFLICT, .shape = PROTO_SHAPE_versions};
        r->body.versions.prices = s->version;
        return;
    }
    if (version == SHADOW_VERSIONS)
        abort();
    if (v->first == 1) {
        memset(&s->prices[version], 0, sizeof s->prices[version]);
        s->pending = 0;
    }
    struct proto_reader reader = proto_reader_over(v->rows.p, v->rows.n);
    struct proto_price
        p; /* these streams have one row a chunk: input, output; perhaps two for batches */
    uint32_t m = proto_price_get(&reader, &p) ? shadow_model(p.model) : 0;
    if (m == 0 || s->prices[version].there[m - 1]) {
        shadow_code(r, PROTO_MALFORMED);
        return;
    }
    s->prices[version].there[m - 1] = true;
    s->prices[version].input[m - 1] = p.points.e[0].price;
    s->prices[version].output[m - 1] = p.points.e[1].price;
    for (unsigned i = 0; i < 2; i++)
        s->prices[version].in_batch[m - 1][i] = p.points.e[p.points.n > 2 ? 2 + i : 0].price;
    s->pending++;
    s->pending_source = shadow_name_of(v->source);
    s->pending_by = *sender;
    if (v->last) {
        s->version = version;
        s->pending = 0;
    }
    shadow_created(r, version);
}

#define GIVES(v, member)                                                                           \
    ((v)->given == 0 || ((v)->given & 1u << offsetof(struct proto_org_set_nth, member)))
#define TAKE(member)                                                                               \
    if (GIVES(v, member))                                                                          \
    o->member = v->member

uint32_t shadow_org_add(struct shadow *s, unsigned org)
{
    struct shadow_org *o = &s->org[org];
    uint32_t orgs = 0;
    o->there = true;
    o->billing_day = 1;
    o->overrun_limit = 1000000000;
    o->new_names_max = 100000;
    for (unsigned i = 0; i < SHADOW_ORGS; i++)
        orgs += s->org[i].there;
    o->number = orgs;
    o->refusal_mail = shadow_level(s) >= 18;
    o->made_at_level = shadow_level(s);
    o->created_us = shadow_now(s);
    shadow_plan_end(s, org);
    return orgs;
}

/* Whether the command would leave the org strict, with a setting that lets a bill exceed a budget. */
static bool contradicts(const struct shadow_org *o, const struct proto_org_set *v,
                        struct proto_result *r)
{
    struct proto_contradiction with = {o->allow_unpriced, o->provisional_prices, o->allow_unbounded,
                                       o->waive_unconfirmed};
    bool strict = o->strict;
    if (v->given && GIVES(v, ceiling))
        strict = v->ceiling == 1;
    if (GIVES(v, allow_unpriced))
        with.allow_unpriced = v->allow_unpriced;
    if (v->given && GIVES(v, provisional_prices))
        with.provisional_prices = v->provisional_prices;
    if (GIVES(v, allow_unbounded))
        with.allow_unbounded = v->allow_unbounded;
    if (GIVES(v, waive_unconfirmed))
        with.waive_unconfirmed = v->waive_unconfirmed;
    if (!strict || proto_zero((const uint8_t *)&with, sizeof with))
        return false;
    shadow_code(r, PROTO_CEILING_CONFLICT);
    r->shape = PROTO_SHAPE_contradiction;
    r->body.contradiction = with;
    return true;
}

static void org_write(struct shadow *s, unsigned org, const struct proto_command *c,
                      struct proto_result *r)
{
    const struct proto_org_create *v = &c->body.org_create; /* org_set: the same fields */
    struct shadow_org *o = &s->org[org];
    bool create = c->head.kind == PROTO_CMD_org_create;
    if (create && o->there) {
        shadow_code(r, PROTO_ORG_EXISTS);
        return;
    }
    if (v->given && GIVES(v, credit_line) && v->credit_line && o->billing.topup) {
        shadow_code(r, PROTO_TOPUP_OR_CREDIT);
        return;
    }
    if (contradicts(o, &c->body.org_set, r))
        return;
    const uint32_t number = create ? shadow_org_add(s, org) : 0;
    if (GIVES(v, name))
        o->name = shadow_name_of(v->name);
    const unsigned old_day = o->billing_day;
    const int64_t old_offset = o->utc_offset;
    const struct shadow_zone old_zone = o->zone;
    const bool counted = !create && o->names_day_us == shadow_today(s, org);
    int64_t start_us[PROTO_WINDOW_LAST + 1];
    for (unsigned i = PROTO_WINDOW_daily; i <= PROTO_WINDOW_LAST; i++)
        start_us[i] = shadow_named_start(s, org, i);
    TAKE(billing_day);
    TAKE(utc_offset);
    if (GIVES(v, utc_offset))
        o->zone = (struct shadow_zone){0};
    if (v->given && GIVES(v, offsets) && v->offsets.n > 0 && shadow_zone_read(v->offsets, &o->zone))
        o->utc_offset = 0;
    if (!create && (o->billing_day != old_day || o->utc_offset != old_offset ||
                    memcmp(&o->zone, &old_zone, sizeof old_zone) != 0))
        shadow_calendar(s, org, start_us);
    if (counted)
        o->names_day_us = shadow_today(s, org);
    if (GIVES(v, fee_ppm))
        shadow_fee_set(s, org, v->fee_ppm);
    TAKE(allow_unpriced);
    if (v->given && GIVES(v, provisional_prices))
        o->provisional_prices = v->provisional_prices;
    if (v->given && GIVES(v, ceiling) && o->strict != (v->ceiling == 1)) {
        o->strict = !o->strict;
        o->rules_version++;
    }
    if (v->given && GIVES(v, refusal_mail))
        o->refusal_mail = v->refusal_mail;
    TAKE(allow_unbounded);
    TAKE(unconfirmed_s);
    TAKE(waive_unconfirmed);
    TAKE(overrun_limit);
    TAKE(allow_provider_cost);
    if (GIVES(v, new_names))
        o->new_names_max = v->new_names ? v->new_names : 100000;
    TAKE(max_rpm);
    TAKE(max_tpm);
    TAKE(max_parallel);
    TAKE(low_balance);
    if (v->given && GIVES(v, credit_line))
        o->credit_line = v->credit_line;
    o->poor = create ? o->low_balance > 0 : o->poor;
    shadow_code(r, PROTO_OK);
    if (create)
        shadow_created(r, number);
}

static unsigned kill_switch(struct shadow_org *o, const struct shadow_sender *by,
                            const struct proto_command *c)
{
    const bool pauses = c->head.kind == PROTO_CMD_org_pause;
    if (o->deleted)
        return PROTO_ORG_DELETED;
    if (by->role == PROTO_ROLE_operator)
        o->operator_paused = pauses;
    o->paused = pauses || o->operator_paused;
    return o->paused == pauses ? PROTO_OK : PROTO_FORBIDDEN;
}

/* ---- the cluster ---- */
uint32_t shadow_level(const struct shadow *s)
{
    return s->level > 0 ? s->level : 1;
}

bool shadow_too_new(uint32_t level, const uint8_t *key, size_t vlen)
{
#define X(table, type, since, before)                                                              \
    if (key[0] == CORE_TABLE_##table && level < (since) && vlen > (before))                        \
        return true;
    CORE_GROWN(X)
#undef X
    if (key[0] >= CORE_TABLE_shares)
        return level < 21;
    if (key[0] >= CORE_TABLE_target_limit && key[0] <= CORE_TABLE_mail_count)
        return level < 18;
    if (key[0] == CORE_TABLE_restores)
        return level < 16;
    if (key[0] == CORE_TABLE_write_offs || key[0] == CORE_TABLE_child_write_off ||
        (key[0] == CORE_TABLE_closed && vlen > sizeof(struct core_closed)))
        return level < 15;
    if (key[0] == CORE_TABLE_operator_org || key[0] == CORE_TABLE_trouble)
        return level < 13;
    if (key[0] == CORE_TABLE_setting)
        return level < 16;
    if (key[0] == CORE_TABLE_streak)
        return level < 12;
    if (key[0] >= CORE_TABLE_child && key[0] <= CORE_TABLE_aside)
        return level < 11;
    if (key[0] >= CORE_TABLE_batch_quota && key[0] <= CORE_TABLE_batch_piece)
        return level < 8;
    if (key[0] == CORE_TABLE_model_list)
        return level < 8;
    if (key[0] == CORE_TABLE_batch || key[0] == CORE_TABLE_batch_ref || key[0] == CORE_TABLE_note ||
        key[0] == CORE_TABLE_note_id)
        return level < 7;
    return (key[0] == CORE_TABLE_zone && level < 3) ||
           (key[0] >= CORE_TABLE_people && key[0] <= CORE_TABLE_site && level < 5) ||
           (key[0] > CORE_TABLE_site && key[0] <= CORE_TABLE_head && level < 6);
}

/* The level that the fields of the command need. */
static uint32_t level_of_fields(const struct proto_command *c)
{
    const struct proto_settle *settle = &c->body.settle;
    const struct proto_org_set *org = &c->body.org_set;
    const struct proto_budget_put *budget = &c->body.budget_put;
    const struct proto_guardrail_put *guard = &c->body.guardrail_put;
    const struct proto_key_create *key = &c->body.key_create;
    if (c->head.kind == PROTO_CMD_guardrail_put && guard->whole_request != 0)
        return 21;
    if (shadow_inherits_is_new(c) || c->head.attempt.n > 0)
        return 21;
    if ((c->head.kind == PROTO_CMD_key_create && key->customer.n > 0) ||
        (c->head.kind == PROTO_CMD_key_set && c->body.key_set.customer.n > 0))
        return 21;
    if (c->head.kind == PROTO_CMD_reserve && c->body.reserve.share != 0)
        return 21;
    if (c->head.kind == PROTO_CMD_budget_put && budget->recount)
        return 21;
    if (c->head.kind == PROTO_CMD_budget_put && budget->scope == PROTO_SCOPE_key &&
        budget->selector.n > 0 && !(budget->budget && budget->given))
        return 21;
    if (c->head.kind == PROTO_CMD_budget_put && budget->replaceable)
        return 20;
    for (uint32_t i = 0; c->head.kind == PROTO_CMD_reserve && i < c->body.reserve.candidates.n; i++)
        if (c->body.reserve.candidates.e[i].wanted != 0)
            return 19;
    if (c->head.kind == PROTO_CMD_org_set && (org->ceiling != 0 || org->refusal_mail))
        return 18;
    if (c->head.kind == PROTO_CMD_invite_make &&
        (c->body.invite_make.lead || c->body.invite_make.finance))
        return 18;
    if (shadow_limits_target(c) ||
        (c->head.kind == PROTO_CMD_reserve && c->body.reserve.reroutes_limited))
        return 18;
    if (c->head.kind == PROTO_CMD_settle && settle->source == PROTO_COST_HOLD)
        return 18;
    if ((c->head.kind == PROTO_CMD_people_set && c->body.people_set.members_see) ||
        (c->head.kind == PROTO_CMD_member_set &&
         (c->body.member_set.lead || c->body.member_set.finance)))
        return 17;
    if (c->head.kind == PROTO_CMD_operator_reset || c->head.kind == PROTO_CMD_setting_note)
        return 16;
    if ((c->head.kind == PROTO_CMD_adjust && c->body.adjust.free_budget) ||
        (c->head.kind == PROTO_CMD_budget_put && budget->team) ||
        (c->head.kind == PROTO_CMD_extend &&
         (c->body.extend.shrink_from || c->body.extend.shrink_to)))
        return 15;
    if ((c->head.kind == PROTO_CMD_reserve && (c->body.reserve.flags & PROTO_RESERVE_LEASED)) ||
        (c->head.kind == PROTO_CMD_extend && c->body.extend.ttl_us == 0))
        return 14;
    if (c->head.kind == PROTO_CMD_outbox_lease &&
        (c->body.outbox_lease.names_org || c->body.outbox_lease.troubles.n > 0))
        return 13;
    if ((c->head.kind == PROTO_CMD_team_set && c->body.team_set.name.n > 0) ||
        (c->head.kind == PROTO_CMD_member_set && c->body.member_set.move_keys) ||
        (c->head.kind == PROTO_CMD_budget_put && budget->invited))
        return 12;
    if ((c->head.kind == PROTO_CMD_people_set && c->body.people_set.budget_mails) ||
        (c->head.kind == PROTO_CMD_outbox_lease && c->body.outbox_lease.outages.n > 0))
        return 11;
    if (shadow_children_is_new(c))
        return 11;
    if (shadow_providers_is_new(c))
        return 11;
    if ((c->head.kind == PROTO_CMD_reserve && c->body.reserve.others.n > 0) ||
        (c->head.kind == PROTO_CMD_settle && settle->others_known) ||
        (c->head.kind == PROTO_CMD_outbox_lease && c->body.outbox_lease.expiry.n > 0) ||
        (c->head.kind == PROTO_CMD_payment_report && c->body.payment_report.refunded != 0))
        return 10;
    if ((c->head.kind == PROTO_CMD_payment_wake && c->body.payment_wake.checked) ||
        (c->head.kind == PROTO_CMD_rebate && c->body.rebate.earlier != 0))
        return 9;
    if ((c->head.kind == PROTO_CMD_limit_put && c->body.limit_put.skip_cache_reads) ||
        (c->head.kind == PROTO_CMD_reserve &&
         (c->body.reserve.least_tokens || c->body.reserve.cached_tokens ||
          c->body.reserve.cacheable || c->body.reserve.like.n > 0)) ||
        (c->head.kind == PROTO_CMD_org_set && org->provisional_prices) ||
        (c->head.kind == PROTO_CMD_outbox_lease && c->body.outbox_lease.notices) ||
        c->head.kind == PROTO_CMD_scim_put || c->head.kind == PROTO_CMD_scim_delete ||
        (c->head.kind == PROTO_CMD_token_create && c->body.token_create.role == PROTO_ROLE_scim) ||
        (c->head.kind == PROTO_CMD_settle && settle->other_output != 0) ||
        (c->head.kind == PROTO_CMD_rebate && c->body.rebate.first != 0))
        return 8;
    if (shadow_access_is_new(c))
        return 8;
    if (c->head.kind >= PROTO_CMD_batch_keep ||
        (c->head.kind == PROTO_CMD_batch_open && c->body.batch_open.personal))
        return 8;
    if (c->head.kind >= PROTO_CMD_batch_open || c->head.kind == PROTO_CMD_note_put ||
        (c->head.kind == PROTO_CMD_service_make && c->body.service_make.rights > 7) ||
        (c->head.kind == PROTO_CMD_key_create && key->blocked) ||
        (c->head.kind == PROTO_CMD_key_set && (c->body.key_set.team || c->body.key_set.blocked)))
        return 7;
    if (c->head.kind >= PROTO_CMD_payment_start || c->head.kind == PROTO_CMD_rebate ||
        c->head.kind == PROTO_CMD_head_close ||
        (c->head.kind == PROTO_CMD_service_make && c->body.service_make.rights > 3) ||
        (c->head.kind == PROTO_CMD_budget_put && budget->forecast_alert) ||
        (c->head.kind == PROTO_CMD_outbox_lease && c->body.outbox_lease.posted) ||
        (c->head.kind == PROTO_CMD_tally && c->body.tally.cause.n))
        return 6;
    if (c->head.kind >= PROTO_CMD_invite_make ||
        (c->head.kind == PROTO_CMD_key_create && (key->personal || key->member)) ||
        (c->head.kind == PROTO_CMD_service_make && c->body.service_make.rights > 1) ||
        (c->head.kind == PROTO_CMD_budget_put &&
         (budget->models.n > 0 || (budget->scope == PROTO_SCOPE_member && !budget->given))))
        return 5;
    if (c->head.kind == PROTO_CMD_org_set && org->credit_line != 0)
        return 4;
    if ((c->head.kind == PROTO_CMD_org_set && (org->zone.n > 0 || org->offsets.n > 0)) ||
        (c->head.kind == PROTO_CMD_budget_put &&
         (budget->counted.n > 0 || budget->counted_since_us)) ||
        (c->head.kind == PROTO_CMD_guardrail_put &&
         (guard->spare_examples || guard->moderate_answers ||
          guard->moderation == PROTO_ACTION_redact)))
        return 3;
    if (c->head.kind == PROTO_CMD_settle && (settle->factor_ppm > 0 || settle->option.n > 0))
        return 2;
    for (uint32_t i = 0; c->head.kind == PROTO_CMD_reserve && i < c->body.reserve.candidates.n; i++)
        if (c->body.reserve.candidates.e[i].price.n > 0)
            return 2;
    return 1;
}

static void set_time(struct shadow *s, int64_t time_us, struct proto_result *r)
{
    int64_t now_us = shadow_now(s);
    shadow_code(r, time_us < now_us ? PROTO_OK : PROTO_VERSION_CONFLICT);
    if (r->code != PROTO_OK)
        return;
    s->latest_us = now_us > s->latest_us ? now_us : s->latest_us;
    s->before_us = now_us;
    s->set_us = time_us;
    s->set_clock_us = s->clock_us;
    s->behind_us = s->clock_us - time_us;
    s->times_set++;
    shadow_seen.time_set_with_payment_due += shadow_topup_open(s, 0) != NULL;
}

static void feature_level(struct shadow *s, uint32_t level, struct proto_result *r)
{
    if (level <= shadow_level(s)) {
        shadow_code(r, PROTO_VERSION_CONFLICT);
        return;
    }
    if (level >= 6 && s->level < 6)
        s->level_6_us = shadow_now(s);
    if (level >= 8 && s->level < 8 && !proto_hash_none(&s->site.vault))
        s->site.level_8_us = s->clock_us;
    s->level = level;
    shadow_created(r, level);
}

/* ---- any command ---- */
static void run(struct shadow *s, unsigned org, const struct shadow_sender *by,
                const struct proto_command *c, struct proto_result *r)
{
    const struct shadow_cred *who = by->key;
    switch (c->head.kind) {
    case PROTO_CMD_org_create:
    case PROTO_CMD_org_set:
        org_write(s, org, c, r);
        break;
    case PROTO_CMD_org_pause:
    case PROTO_CMD_org_resume:
        shadow_code(r, kill_switch(&s->org[org], by, c));
        break;
    case PROTO_CMD_team_create:
    case PROTO_CMD_team_set:
    case PROTO_CMD_team_delete:
    case PROTO_CMD_key_create:
    case PROTO_CMD_key_set:
    case PROTO_CMD_key_revoke:
    case PROTO_CMD_key_rotate:
        shadow_keys(s, org, by, c, r);
        break;
    case PROTO_CMD_service_make:
    case PROTO_CMD_service_revoke:
        shadow_service(s, c, r);
        break;
    case PROTO_CMD_token_create:
    case PROTO_CMD_token_revoke:
    case PROTO_CMD_link_make:
    case PROTO_CMD_session_start:
    case PROTO_CMD_session_end:
    case PROTO_CMD_org_open:
        shadow_login_command(s, org, by, c, r);
        break;
    case PROTO_CMD_customer_block:
    case PROTO_CMD_customer_unblock:
        shadow_block(s, &s->org[org], c, r);
        break;
    case PROTO_CMD_note_put:
        shadow_code(r, shadow_note_put(s, org, &c->body.note_put));
        break;
    case PROTO_CMD_head_close:
        s->heads.due_us = s->clock_us;
        shadow_code(r, PROTO_OK);
        break;
    case PROTO_CMD_budget_put:
        shadow_budget_put(s, org, &c->body.budget_put, r);
        break;
    case PROTO_CMD_budget_raise:
        shadow_budget_raise(s, org, by, &c->body.budget_raise, r);
        break;
    case PROTO_CMD_budget_delete:
        shadow_budget_delete(s, org, c->body.budget_delete.budget, r);
        break;
    case PROTO_CMD_guardrail_put:
    case PROTO_CMD_guardrail_delete:
    case PROTO_CMD_guardrail_bind:
    case PROTO_CMD_prompt_put:
        shadow_code(r, shadow_guardrails(&s->org[org], c, shadow_level(s)));
        break;
    case PROTO_CMD_limit_put:
    case PROTO_CMD_limit_delete:
        shadow_limit(s, org, c, r);
        break;
    case PROTO_CMD_price_import:
        price_import(s, &c->body.price_import, &c->head.cred, r);
        break;
    case PROTO_CMD_extend:
        shadow_extend(s, org, who, c, r);
        break;
    case PROTO_CMD_tally:
        shadow_code(r, who ? shadow_key_state(s, org, who->key, who) : PROTO_FORBIDDEN);
        if (who && r->code == PROTO_OK)
            shadow_child_add_refusals(s, who->child, c->body.tally.calls);
        break;
    case PROTO_CMD_hold_end:
        shadow_hold_end(s, org, &c->body.hold_end, r);
        break;
    case PROTO_CMD_operator_rotate:
        operator_rotate(s, &c->body.operator_rotate.secret, r);
        break;
    case PROTO_CMD_setting_note:
        setting_note(s, &c->body.setting_note, r);
        break;
    case PROTO_CMD_feature_level:
        feature_level(s, c->body.feature_level.level, r);
        break;
    case PROTO_CMD_cluster_set_time:
        set_time(s, c->body.cluster_set_time.time_us, r);
        break;
    case PROTO_CMD_cluster_transfer: /* the leader's to carry out */
    case PROTO_CMD_cluster_add:
    case PROTO_CMD_cluster_remove:
        shadow_code(r, PROTO_OK);
        break;
    case PROTO_CMD_deposit:
    case PROTO_CMD_grant:
    case PROTO_CMD_refund:
    case PROTO_CMD_chargeback:
    case PROTO_CMD_adjust:
    case PROTO_CMD_rebate:
        shadow_money(s, org, c, r);
        break;
    default:
        shadow_outbox(s, org, c, r);
    }
}

static bool done_before(struct shadow *s, unsigned org, const struct proto_hash *sender,
                        const struct proto_command *c, const struct proto_hash *digest,
                        struct proto_result *r)
{
    const struct shadow_done *d = NULL;
    for (unsigned i = s->dones; i-- > 0 && !d;)
        if (proto_uuid_eq(&s->done[i].id, &c->head.id) && s->done[i].org == org &&
            shadow_hash_eq(&s->done[i].cred, sender) && s->clock_us <= s->done[i].keep_us)
            d = &s->done[i];
    if (!d)
        return false;
    if (!shadow_hash_eq(&d->digest, digest)) {
        shadow_code(r, PROTO_COMMAND_ID_REUSED);
        return true;
    }
    struct shadow_hold *h = c->head.kind == PROTO_CMD_extend && d->code == PROTO_OK
                                ? shadow_hold_find(s, org, &c->body.extend.hold)
                                : NULL;
    if (h && h->state == OPEN) {
        shadow_reserved(s, h, shadow_amount(h), PROTO_FLAG_DUPLICATE, r);
        return true;
    }
    if (d->shape == PROTO_SHAPE_created) {
        shadow_created(r, d->number);
    } else if (d->shape == PROTO_SHAPE_cut) {
        shadow_cut(org, d->number, &d->id, r);
    } else {
        *r = (struct proto_result){.shape = PROTO_SHAPE_earlier};
        r->body.earlier.index = d->index;
    }
    r->code = (uint16_t)d->code;
    r->flags = PROTO_FLAG_DUPLICATE | (d->same_calls ? PROTO_FLAG_SAME_CALLS : 0);
    return true;
}

static bool has_whole_zone(const struct proto_org_set *v)
{
    struct shadow_zone zone;
    const bool name = v->given && GIVES(v, zone) && v->zone.n > 0;
    const bool offsets = v->given && GIVES(v, offsets) && v->offsets.n > 0;
    return name == offsets && (!offsets || shadow_zone_read(v->offsets, &zone));
}

/* The values that these streams get wrong on purpose. */
static unsigned check_values(const struct proto_command *c)
{
    if (c->head.kind == PROTO_CMD_repeat_end)
        return c->head.attempt.e->answer.n > 0 ? PROTO_OK : PROTO_MALFORMED;
    const unsigned code = shadow_children_values(c);
    if (code != PROTO_OK)
        return code;
    if (shadow_access_malformed(c))
        return PROTO_MALFORMED;
    switch (c->head.kind) {
    case PROTO_CMD_org_create:
    case PROTO_CMD_org_set:
        if ((c->body.org_set.overrun_limit < 0 && GIVES(&c->body.org_set, overrun_limit)) ||
            (c->body.org_set.given && GIVES(&c->body.org_set, credit_line) &&
             (uint64_t)c->body.org_set.credit_line > UINT64_C(1000000000000000000)))
            return PROTO_AMOUNT_INVALID;
        if (c->body.org_set.given && GIVES(&c->body.org_set, ceiling) &&
            c->body.org_set.ceiling > 1)
            return PROTO_MALFORMED;
        return has_whole_zone(&c->body.org_set) ? PROTO_OK : PROTO_MALFORMED;
    case PROTO_CMD_deposit:
    case PROTO_CMD_grant:
    case PROTO_CMD_refund:
    case PROTO_CMD_chargeback:
        return c->body.deposit.amount > 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_adjust:
        return c->body.adjust.amount >= !c->body.adjust.free_budget ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_rebate:
        return shadow_rebate_values(&c->body.rebate);
    case PROTO_CMD_reserve:
        if (c->body.reserve.ttl_us <= 0 || c->body.reserve.ttl_us > DAY ||
            c->body.reserve.share > 2)
            return PROTO_MALFORMED;
        if (c->body.reserve.candidates.e[0].model.n == 0 &&
            (c->body.reserve.candidates.e[0].price.n > 0 || c->body.reserve.like.n > 0))
            return PROTO_MALFORMED; /* a price for no model */
        if ((c->body.reserve.flags & PROTO_RESERVE_FREE) && c->body.reserve.candidates.e[0].amount)
            return PROTO_AMOUNT_INVALID;
        return c->body.reserve.candidates.e[0].amount >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_budget_put:
        return c->body.budget_put.given || (c->body.budget_put.mode == PROTO_MODE_auto_downgrade) ==
                                               (c->body.budget_put.downgrade_to.n > 0)
                   ? PROTO_OK
                   : PROTO_MALFORMED;
    case PROTO_CMD_budget_raise:
        return c->body.budget_raise.amount >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_hold_end:
        return c->body.hold_end.amount >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_extend:
        if (c->body.extend.shrink_from ? !shadow_is_renewal(&c->body.extend)
                                       : c->body.extend.shrink_to != 0)
            return PROTO_MALFORMED;
        if (shadow_is_renewal(&c->body.extend))
            return c->body.extend.shrink_to >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
        if (c->body.extend.ttl_us <= 0 || c->body.extend.ttl_us > DAY)
            return PROTO_MALFORMED;
        return c->body.extend.amount >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_settle:
        if (c->body.settle.factor_ppm > 100000000 ||
            (c->body.settle.option.n > 0 && !strchr("@+", c->body.settle.option.p[0])))
            return PROTO_MALFORMED;
        return c->body.settle.cost >= 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_providers_put:
        return c->body.providers_put.sealed.n > 0 ? PROTO_OK : PROTO_MALFORMED;
    case PROTO_CMD_operator_reset:
        return proto_hash_none(&c->head.cred) ? PROTO_OK : PROTO_MALFORMED;
    case PROTO_CMD_note_put:
        return shadow_note_values(&c->body.note_put);
    default:
        if (c->head.kind >= PROTO_CMD_batch_open)
            return shadow_batch_values(c);
        return shadow_people_malformed(c) ? PROTO_MALFORMED : shadow_billing_values(c);
    }
}

static unsigned check_id(const struct shadow *s, const struct proto_command *c)
{
    int64_t t = shadow_id_us(&c->head.id);
    if (t > shadow_now(s) + AHEAD)
        return PROTO_MALFORMED;
    if (c->head.kind == PROTO_CMD_cluster_set_time)
        return PROTO_OK;
    bool old = t < shadow_now(s) - (proto_command_hot(c->head.kind) ? HOT : COLD);
    return old || t < s->set_us ? PROTO_COMMAND_TOO_OLD : PROTO_OK;
}

static void run_people(struct shadow *s, unsigned org, const struct shadow_sender *by,
                       const struct proto_command *c, struct proto_result *r)
{
    s->site.unchecked = true;
    if (c->head.kind <= PROTO_CMD_invite_accept)
        shadow_invites(s, org, by, c, r);
    else if (c->head.kind <= PROTO_CMD_org_delete)
        shadow_users(s, org, by, c, r);
    else if (c->head.kind >= PROTO_CMD_scim_put)
        shadow_scim(s, org, by, c, r);
    else
        shadow_sign_in(s, org, by, c, r);
}

static void run_once(struct shadow *s, unsigned org, const struct shadow_sender *by,
                     const struct proto_command *c, const struct proto_hash *digest,
                     struct proto_result *r)
{
    const unsigned kind = c->head.kind;
    const struct proto_hash *sender = by->login ? &by->login->root : &c->head.cred;
    if (done_before(s, org, sender, c, digest, r)) {
        shadow_attempt_pay(s, by, c, r);
        return;
    }
    shadow_code(r, by->login ? shadow_allowance(s, by, c) : PROTO_OK);
    if (r->code != PROTO_OK)
        return;
    const bool by_admin = org < SHADOW_ORGS && kind != PROTO_CMD_org_create &&
                          kind != PROTO_CMD_org_found && !proto_command_hot(kind);
    if (by_admin) { /* of keys that were revoked or stopped before the level was raised */
        shadow_free_revoked(s, org);
        s->org[org].watched = shadow_level(s) >= 15;
        shadow_children_release(s);
    }
    s->same_calls = false;
    if (shadow_of_people(kind))
        run_people(s, org, by, c, r);
    else if (shadow_of_children(kind))
        shadow_children(s, org, by->key, c, r);
    else if (kind == PROTO_CMD_providers_put)
        shadow_providers_put(&s->providers, &c->body.providers_put, r);
    else if (kind >= PROTO_CMD_batch_keep)
        shadow_quota(s, org, by, c, r);
    else if (kind >= PROTO_CMD_batch_open)
        shadow_batch_by_poller(s, org, c, r);
    else if (kind >= PROTO_CMD_payment_start)
        shadow_billing(s, org, by, c, r);
    else
        run(s, org, by, c, r);
    if (r->code == PROTO_OK && org < SHADOW_ORGS)
        shadow_access_take(&s->org[org], c);
    if ((r->code == PROTO_OK || r->code == PROTO_SSO_NO_RULE) && org < SHADOW_ORGS &&
        !proto_command_hot(kind))
        shadow_scim_follow_makers(s, org);
    if (by_admin)
        shadow_children_release(s);
    if (by->login)
        shadow_allowance_use(s, by, c);
    if (r->code != PROTO_OK && (shadow_for_strangers(kind) || kind == PROTO_CMD_invite_accept))
        return;
    if (r->shape == PROTO_SHAPE_cut && !proto_uuid_eq(&r->body.cut.first, &c->head.id))
        return; /* a repeated Idempotency-Key */
    if (s->dones == SHADOW_DONE)
        abort();
    struct shadow_done *d = &s->done[s->dones++];
    *d = (struct shadow_done){.org = org,
                              .cred = *sender,
                              .digest = *digest,
                              .id = c->head.id,
                              .code = r->code,
                              .shape = r->shape,
                              .same_calls = s->same_calls,
                              .index = s->index,
                              .keep_us = shadow_on_clock(s, shadow_id_us(&c->head.id)) +
                                         (proto_command_hot(kind) ? HOT : COLD)};
    if (r->shape == PROTO_SHAPE_created)
        d->number = r->body.created.number;
    if (r->shape == PROTO_SHAPE_cut)
        d->number = (uint32_t)r->body.cut.child;
}

static void end_plan_if_over(struct shadow *s, unsigned org, unsigned kind)
{
    if (org == SHADOW_ORGS || kind == PROTO_CMD_org_create || kind == PROTO_CMD_org_found ||
        !shadow_plan_is_over(s, org))
        return;
    shadow_seen.plan_over++;
    shadow_seen.plan_over_at_reserve += kind == PROTO_CMD_reserve;
    s->first_changes |= s->ordinal == 0;
    shadow_plan_run_out(s, org);
}

/* The attempts of all other senders are ignored. */
static bool has_requests(const struct shadow_sender *by)
{
    if (by->login && (by->login->invite || by->login->made_by == PROTO_CMD_link_make))
        return false;
    return by->role == PROTO_ROLE_operator || shadow_rank(by->role) >= 3 || by->user != 0 ||
           (by->service_rights & PROTO_SERVICE_PROVIDERS) != 0;
}

static void execute(struct shadow *s, const struct proto_command *c,
                    const struct proto_hash *digest, struct proto_result *r)
{
    unsigned org = 0, kind = c->head.kind;
    shadow_code(r, PROTO_OK);
    if (kind == PROTO_CMD_genesis) {
        if (!proto_hash_none(&s->operator_hash))
            shadow_code(r, PROTO_ALREADY_INITIALISED);
        else
            s->operator_hash = c->body.genesis.operator_hash;
        if (proto_uuid_none(&s->outbox_cluster))
            s->cluster = s->outbox_cluster = c->body.genesis.cluster;
        return;
    }
    unsigned code = level_of_fields(c) > shadow_level(s) ? PROTO_MALFORMED : check_values(c);
    if (code == PROTO_OK && (kind == PROTO_CMD_settle || kind == PROTO_CMD_release ||
                             kind == PROTO_CMD_batch_open || kind == PROTO_CMD_batch_note))
        s->about = shadow_org_of(&c->head.org);
    if (code == PROTO_OK && kind == PROTO_CMD_operator_reset) {
        operator_reset(s, &c->body.operator_reset, r);
        return;
    }
    if (code == PROTO_OK && kind == PROTO_CMD_settle) {
        shadow_settle(s, c, r);
        return;
    }
    if (code == PROTO_OK && kind == PROTO_CMD_release) {
        shadow_release(s, shadow_cred_find(s, &c->head.cred), c, r);
        return;
    }
    if (code == PROTO_OK && (kind == PROTO_CMD_batch_open || kind == PROTO_CMD_batch_note)) {
        shadow_batch_by_token(s, c, r);
        return;
    }
    if (code == PROTO_OK)
        code = check_id(s, c);
    const struct shadow_sender by = shadow_sender_of(s, &c->head.cred);
    struct proto_command without_attempt;
    if (c->head.attempt.n > 0 && !has_requests(&by)) {
        without_attempt = *c;
        without_attempt.head.attempt.n = 0;
        c = &without_attempt;
    }
    if (code == PROTO_OK) {
        s->about = shadow_org_found(s, &by, c);
        code = shadow_admit(s, &by, c, &org);
    }
    if (code == PROTO_OK)
        end_plan_if_over(s, org, kind);
    if (code != PROTO_OK)
        shadow_code(r, code);
    else if (kind == PROTO_CMD_reserve)
        shadow_reserve(s, org, by.key, c, digest, r);
    else if (shadow_attempt_is_behind(s, c))
        shadow_code(r, PROTO_IDEMPOTENT_REPEAT);
    else if (kind == PROTO_CMD_repeat_end)
        shadow_repeat_end(s, &by, c, r);
    else
        run_once(s, org, &by, c, digest, r);
    shadow_attempt_step(s, c, r);
}

void shadow_command(struct shadow *s, const struct proto_command *c,
                    const struct proto_hash *digest, struct proto_result *r)
{
    s->about = SHADOW_ORGS;
    s->needed = 0;
    execute(s, c, digest, r);
    shadow_tell_stop(s, c, r);
    for (unsigned org = 0; org < SHADOW_ORGS; org++)
        if (s->org[org].there)
            shadow_look_at_balance(s, org);
}
