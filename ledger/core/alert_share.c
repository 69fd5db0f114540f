/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/alert_share.h"

#define DAY_US INT64_C(86400000000)

_Static_assert((int)PROTO_SHARE_LAST < (int)CORE_SHARES, "the record has room for each share");

const struct core_shares *core_shares_get(struct core_machine *m, const struct proto_uuid *org)
{
    static const struct core_shares none;
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_shares, org->b, sizeof org->b);
    const struct core_shares *shares = core_get(m, &k);
    return shares ? shares : &none;
}

static struct core_shares *change(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_shares, org->b, sizeof org->b);
    return core_get_to_change(m, &k, sizeof(struct core_shares));
}

uint32_t core_share_alerts(struct core_machine *m, const struct proto_uuid *org, unsigned share,
                           int64_t now_us)
{
    const struct core_shares *shares = core_shares_get(m, org);
    return shares->day == now_us / DAY_US ? shares->alerts[share] : 0;
}

uint32_t core_share_count_alert(struct core_machine *m, const struct proto_uuid *org,
                                unsigned share)
{
    struct core_shares *shares = change(m, org);
    const int64_t day = core_now_us(m) / DAY_US;
    if (shares->day != day) {
        shares->day = day;
        memset(shares->alerts, 0, sizeof shares->alerts);
    }
    return ++shares->alerts[share];
}

bool core_share_has_reserve(struct core_machine *m, const struct proto_uuid *org, unsigned share)
{
    return core_has_shares(m) && core_shares_get(m, org)->items[share] < CORE_SHARE_ITEMS;
}

void core_share_count_item(struct core_machine *m, const struct proto_uuid *org, unsigned share,
                           int by)
{
    if (share != PROTO_SHARE_NONE && share < CORE_SHARES)
        change(m, org)->items[share] += (uint32_t)by;
}

void core_share_note_drop(struct core_machine *m, const struct proto_uuid *org, unsigned share,
                          enum core_drop_cause cause)
{
    if (!core_has_shares(m))
        return;
    const int64_t now_us = core_now_us(m);
    struct core_drops *drops = &change(m, org)->drops[cause];
    if (drops->n == 0 || now_us >= drops->last_us + CORE_DROPS_SHOWN_US)
        *drops = (struct core_drops){.since_us = now_us};
    drops->last_us = now_us;
    drops->shares |= UINT32_C(1) << share;
    if (drops->n < UINT32_MAX)
        drops->n++;
}
