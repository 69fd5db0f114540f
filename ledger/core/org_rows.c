/* SPDX-License-Identifier: Apache-2.0
 * The queries `orgs` and `calendar`: the settings and the balances of an org.
 */
#include "ledger/core/access.h"
#include "ledger/core/calendar.h"
#include "ledger/core/credit.h"
#include "ledger/core/name.h"
#include "ledger/core/overrun.h"
#include "ledger/core/page.h"
#include "ledger/core/people/user.h"

/* Whether a budget of the whole org refuses calls when it is full. */
static bool has_hard_budget(struct page *p, const struct proto_uuid *org)
{
    struct core_key k;
    core_key_budget_index(&k, org, PROTO_SCOPE_org, false, 0, core_str("", 0));
    const struct core_budget_index *index = core_get(p->m, &k);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *b =
            core_get_numbered(p->m, CORE_TABLE_budget, org, index->budget[i]);
        if (b && b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT &&
            b->models_bytes == 0)
            return true;
    }
    return false;
}

static bool org_row(struct page *p, const struct proto_uuid *id, const struct core_org *o)
{
    const int64_t *a = o->account;
    const struct core_zone *z = core_org_zone(p->m, o);
    struct proto_org_row v = {.number = o->number,
                              .org = *id,
                              .name = core_str(o->name, o->name_n),
                              .paused = o->paused,
                              .deleted = o->paused == CORE_ORG_DELETED,
                              .title = core_people_title(p->m, id),
                              .billing_day = o->billing_day,
                              .fee_ppm = o->fee_ppm,
                              .allow_unpriced = o->allow_unpriced,
                              .allow_unbounded = o->allow_unbounded,
                              .provisional_prices = o->provisional_prices,
                              .ceiling = o->ceiling,
                              .refusal_mail = o->refusal_mail,
                              .recounts = core_machine_level(p->m) >= PROTO_LEVEL_RECOUNT,
                              .revision = o->revision,
                              .models = core_list_get(p->m, id, PROTO_LIST_operator, 0),
                              .unconfirmed_s = o->unconfirmed_s,
                              .waive_unconfirmed = o->waive_unconfirmed,
                              .overrun_limit = o->overrun_limit,
                              .overrun_today = core_overrun_today(p->m, o),
                              .allow_provider_cost = o->allow_provider_cost,
                              .new_names = core_names_max(o),
                              .max_rpm = o->max_rpm,
                              .max_tpm = o->max_tpm,
                              .max_parallel = o->max_parallel,
                              .low_balance = o->low_balance,
                              .utc_offset = core_org_minutes(p->m, o) / 60,
                              .zone = core_str(z ? z->name : "", z ? z->name_n : 0),
                              .offsets = core_str(z ? z->offsets : "", z ? z->offsets_n : 0),
                              .rules_version = o->rules_version,
                              .open_holds = o->open_holds,
                              .keys = o->live_keys,
                              .budgets = o->live_budgets,
                              .last_key = o->keys,
                              .settled = o->settled,
                              .refused = o->refused,
                              .available = a[CORE_AVAILABLE],
                              .promo = a[CORE_PROMO],
                              .held = a[CORE_HELD],
                              .unconfirmed = o->unconfirmed,
                              .usage = a[CORE_USAGE],
                              .fees = a[CORE_FEES],
                              .funding = a[CORE_FUNDING],
                              .writeoff = a[CORE_WRITEOFF],
                              .created_us = o->created_us,
                              .credit_line = o->credit_line,
                              .drawn = o->drawn,
                              .debt = o->debt,
                              .set_aside = o->aside.free,
                              .credit_left = core_credit_left(o),
                              .uncapped = o->credit_line == PROTO_CREDIT_LINE_MAX &&
                                          !has_hard_budget(p, id)};
    if (v.unconfirmed_s == 0)
        v.unconfirmed_s = PROTO_UNCONFIRMED_S;
    RETURN_ROW(p, org_row, &v)
}

static bool org_by_number(struct page *p, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_org_number, number);
    const struct proto_uuid *id = core_get(p->m, &k);
    const struct core_org *o = id ? core_org_get(p->m, id) : NULL;
    return o ? org_row(p, id, o) : true;
}

/* The named one, or all. */
static void read_orgs(struct page *p)
{
    if (p->org)
        (void)org_row(p, &p->q->org, p->org);
    else
        core_page_list(p, p->m->group.orgs, org_by_number);
}

const struct core_reader core_read_orgs = {.rows = read_orgs, .any_org = true};

static bool calendar_row(struct page *p)
{
    const struct core_org *o = p->org;
    const struct core_zone *z = core_org_zone(p->m, o);
    const struct proto_org_row v = {.org = p->q->org,
                                    .name = core_str(o->name, o->name_n),
                                    .billing_day = o->billing_day,
                                    .utc_offset = core_org_minutes(p->m, o) / 60,
                                    .zone = core_str(z ? z->name : "", z ? z->name_n : 0),
                                    .offsets = core_str(z ? z->offsets : "", z ? z->offsets_n : 0)};
    RETURN_ROW(p, org_row, &v)
}

static void read_calendar(struct page *p)
{
    (void)calendar_row(p);
}

const struct core_reader core_read_calendar = {.rows = read_calendar};
