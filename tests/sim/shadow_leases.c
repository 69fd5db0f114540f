/* SPDX-License-Identifier: Apache-2.0
 * The shadow's leases (level 14). A call is missed a minute after its last reserve or extend. It stops
 * counting as a parallel one 40 seconds after the entry that has missed it.
 */
#include "shadow.h"

#define PATIENCE (MINUTE * 2 / 3)

bool shadow_is_renewal(const struct proto_extend *v)
{
    return (v->amount | v->ttl_us | v->tokens) == 0 && (!v->whole || v->shrink_from);
}

bool shadow_has_lease(const struct shadow_hold *h)
{
    return h->leased && h->state == OPEN && !h->batch;
}

void shadow_lease_begin(const struct shadow *s, struct shadow_hold *h,
                        const struct proto_reserve *v)
{
    for (unsigned i = 0; i < h->rates; i++)
        if (h->rate[i].budget == 0 && (v->flags & PROTO_RESERVE_LEASED))
            h->leased = true;
    h->heard_us = s->clock_us;
}

void shadow_lease_renew(const struct shadow *s, struct shadow_hold *h)
{
    shadow_seen.lease_renewed_after_lapse += shadow_has_lease(h) && h->lapsed;
    h->heard_us = s->clock_us;
    h->missed_us = 0;
    h->lapsed = false;
}

static int64_t lapse_us(const struct shadow *s, const struct shadow_hold *h)
{
    if (!shadow_has_lease(h) || h->missed_us == 0 || h->lapsed)
        return INT64_MAX;
    if (h->missed_us + PATIENCE < s->grace_until_us)
        return s->grace_until_us;
    return h->missed_us + PATIENCE;
}

/* No run has so many leases that the bound on the steps of one entry matters. */
void shadow_leases_expire(struct shadow *s)
{
    s->lease_changed = false;
    for (unsigned i = 0; i < s->holds; i++) {
        struct shadow_hold *h = &s->hold[i];
        if (shadow_has_lease(h) && h->missed_us == 0 && s->clock_us - h->heard_us >= MINUTE) {
            h->missed_us = s->clock_us;
            s->lease_changed = true;
        } else if (lapse_us(s, h) <= s->clock_us) {
            h->lapsed = true;
            s->lease_changed = true;
            shadow_seen.lease_lapsed++;
        }
    }
}

int64_t shadow_lease_wait_us(const struct shadow *s)
{
    int64_t first_us = INT64_MAX;
    for (unsigned i = 0; i < s->holds; i++)
        first_us = shadow_least(first_us, lapse_us(s, &s->hold[i]));
    return first_us - s->clock_us;
}
