/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/outage.h"

#include "ledger/core/alert.h"
#include "ledger/core/operator_org.h"
#include "ledger/core/people/user.h"

/* An outage's place in the list. */
struct place {
    const struct core_alert *alert; /* NULL: the outage is not open */
    uint32_t number;
    uint32_t newer; /* the alert before it; 0: none */
};

/* ---- the list of open outages ---- */

const struct core_alert *core_outage_next(struct core_machine *m, const struct proto_uuid *org,
                                          const struct core_alert *after)
{
    const uint32_t number = after ? after->next_outage : core_people_get(m, org)->first_outage;
    return number != 0 ? core_alert_get(m, org, number) : NULL;
}

/* A provider's label is its latest failure, which may change during the outage. */
static bool is_same(const struct core_alert *a, const struct core_alert *b)
{
    if (a->kind != b->kind || memcmp(a->name, b->name, sizeof a->name) != 0)
        return false;
    return a->kind == PROTO_ALERT_provider_failing ||
           memcmp(a->label, b->label, sizeof a->label) == 0;
}

static struct place find_open(struct core_machine *m, const struct proto_uuid *org,
                              const struct core_alert *like)
{
    struct place at = {core_outage_next(m, org, NULL), core_people_get(m, org)->first_outage, 0};
    while (at.alert != NULL && !is_same(at.alert, like))
        at = (struct place){core_outage_next(m, org, at.alert), at.alert->next_outage, at.number};
    return at;
}

static void set_link(struct core_machine *m, const struct proto_uuid *org, uint32_t from,
                     uint32_t to)
{
    if (from == 0) {
        core_people_change(m, org)->first_outage = to;
        return;
    }
    struct core_alert *a = core_get_numbered(m, CORE_TABLE_alert, org, from);
    if (a != NULL) {
        a->next_outage = to;
        core_touch(m, a);
    }
}

/* Returns false if the org has had all its alerts of this day. */
static bool begin(struct core_machine *m, const struct proto_uuid *id, struct core_org *org,
                  struct core_alert *a)
{
    a->next_outage = core_people_get(m, id)->first_outage;
    if (!core_alert_write(m, id, org, a, 0))
        return false;
    set_link(m, id, 0, org->alerts);
    return true;
}

/* ---- verdicts ---- */

static struct core_alert alert_of(enum proto_alert kind, struct proto_str label,
                                  struct proto_str name)
{
    struct core_alert a = {
        .kind = (uint8_t)kind, .label_n = (uint8_t)label.n, .name_n = (uint8_t)name.n};
    memcpy(a.label, label.p, label.n);
    memcpy(a.name, name.p, name.n);
    return a;
}

static void note_provider(struct core_machine *m, const struct proto_uuid *id, struct core_org *org,
                          const struct proto_outage *verdict)
{
    struct core_alert a = alert_of(PROTO_ALERT_provider_failing, verdict->cause, verdict->provider);
    const struct place open = find_open(m, id, &a);
    if (verdict->state == PROTO_OUTAGE_FAILING && open.alert == NULL) {
        (void)begin(m, id, org, &a);
    } else if (verdict->state != PROTO_OUTAGE_FAILING && open.alert != NULL) {
        set_link(m, id, open.newer, open.alert->next_outage);
        a = alert_of(PROTO_ALERT_provider_healthy, proto_str_of(""), verdict->provider);
        if (verdict->state == PROTO_OUTAGE_HEALTHY)
            (void)core_alert_write(m, id, org, &a, 0);
    }
}

static void keep_texts(struct core_machine *m, const struct proto_uuid *org, uint32_t alert,
                       const struct proto_trouble *from)
{
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_trouble, org, alert);
    struct core_trouble *t = core_put(m, &k, sizeof *t);
    t->keep_until_us = m->at.clock_us + CORE_ALERT_KEEP_US;
    t->since_us = from->since_us;
    t->severity = from->severity;
    t->text_n = (uint16_t)from->text.n;
    t->advice_n = (uint16_t)from->advice.n;
    memcpy(t->text, from->text.p, from->text.n);
    memcpy(t->advice, from->advice.p, from->advice.n);
}

/* An end quotes the alert that it ends. If it cannot be written today, the outage stays open. */
static void note_trouble(struct core_machine *m, const struct proto_uuid *id, struct core_org *org,
                         const struct proto_trouble *verdict)
{
    struct core_alert a = alert_of(PROTO_ALERT_trouble, verdict->kind, verdict->subject);
    const struct place open = find_open(m, id, &a);
    if (!verdict->ended) {
        if (open.alert == NULL && begin(m, id, org, &a))
            keep_texts(m, id, org->alerts, verdict);
        return;
    }
    a.kind = PROTO_ALERT_trouble_ended;
    if (open.alert == NULL || !core_alert_write(m, id, org, &a, 0))
        return;
    struct proto_trouble told = core_alert_trouble(m, id, open.number);
    told.advice.n = 0;
    keep_texts(m, id, org->alerts, &told);
    set_link(m, id, open.newer, open.alert->next_outage);
}

void core_outage_tell_event(struct core_machine *m, const struct proto_trouble *event)
{
    struct core_alert a = alert_of(PROTO_ALERT_trouble, event->kind, event->subject);
    const struct proto_uuid *id = core_operator_org(m, proto_str_of(""));
    struct core_org *org = id ? core_org_get(m, id) : NULL;
    if (org != NULL && core_alert_write(m, id, org, &a, 0))
        keep_texts(m, id, org->alerts, event);
}

static void warn_of_expiry(struct core_machine *m, struct proto_str label)
{
    const struct core_alert a = alert_of(PROTO_ALERT_certificate, label, proto_str_of(""));
    const struct proto_uuid *id = core_operator_org(m, proto_str_of(""));
    struct core_org *org = id ? core_org_get(m, id) : NULL;
    if (org != NULL)
        core_alert_owners(m, id, org, &a);
}

void core_outages_note(struct core_machine *m, const struct proto_outbox_lease *lease)
{
    core_operator_org_note(m, lease);
    if (lease->expiry.n > 0)
        warn_of_expiry(m, lease->expiry);
    if (lease->outages.n == 0 && lease->troubles.n == 0)
        return;
    const struct proto_uuid *id = core_operator_org(m, lease->operator_org);
    struct core_org *org = id ? core_org_get(m, id) : NULL;
    if (org == NULL)
        return;
    for (uint32_t i = 0; i < lease->outages.n; i++)
        note_provider(m, id, org, &lease->outages.e[i]);
    for (uint32_t i = 0; i < lease->troubles.n; i++)
        note_trouble(m, id, org, &lease->troubles.e[i]);
}
