/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/hold_end_all.h"

#include "proto/admin/nouns.h"
#include "proto/admin/refusal.h"
#include "proto/base/clock.h"
#include "proto/text/printed.h"

#include <stdlib.h>
#include <sys/param.h>

/* The preview may have been made on a machine whose clock is ahead by this much. */
enum { CLOCKS_DIFFER_US = 60 * 1000 * 1000 };

/* A preview has the figures of the holds that would end. Otherwise they are of those that have. */
struct outcome {
    bool preview;
    uint32_t percent;
    int64_t confirm_us; /* Holds with a later deadline stay. */
    uint32_t holds;
    int64_t held, charged, released;
    uint32_t left; /* further holds that a repeated request would end */
};

struct ending {
    struct outcome outcome;
    int64_t latest_us; /* the latest deadline of the holds that were found */
    uint32_t found, done;
    struct proto_unconfirmed_row holds[ADMIN_END_ALL_HOLDS]; /* the first that were found */
};

#define FIELD(json, member, is)                                                                    \
    .name = (json), .at = offsetof(struct outcome, member),                                        \
    .size = ADMIN_FIT_##is(((struct outcome *)0)->member), .kind = ADMIN_##is

const struct admin_field admin_hold_end_all_answer[] = {{FIELD("preview", preview, SWITCH)},
                                                        {FIELD("holds", holds, NUMBER)},
                                                        {FIELD("held", held, MONEY)},
                                                        {FIELD("percent", percent, NUMBER)},
                                                        {FIELD("charged", charged, MONEY)},
                                                        {FIELD("released", released, MONEY)},
                                                        {FIELD("left", left, NUMBER)},
                                                        {FIELD("confirm", confirm_us, TIME)},
                                                        {0}};

/* ---- the request ---- */

/* A preview leaves out the holds that become unconfirmed while it reads its pages, because it would
 * see only some of them. */
static bool read_request(struct admin_reader *r, struct outcome *o)
{
    static const struct admin_field percent = {FIELD("percent", percent, NUMBER), .max = 100};
    static const struct admin_field confirm = {FIELD("confirm", confirm_us, PAST)};
    o->preview = admin_member(r, "confirm") == NULL;
    o->confirm_us = base_wall_us();
    return admin_read_member(r, &percent, o) && admin_read_member(r, &confirm, o);
}

bool admin_hold_end_all_check(struct admin_reader *r)
{
    struct outcome asked = {0};
    if (!read_request(r, &asked))
        return false;
    if (asked.confirm_us > base_wall_us() + CLOCKS_DIFFER_US)
        return admin_refuse(r, "confirm", " is in the future: give the time that a preview prints");
    return true;
}

/* ---- sums ---- */

/* It is rounded down. */
static int64_t charge_of(const struct outcome *o, int64_t amount)
{
    return (int64_t)((__int128)amount * o->percent / 100);
}

static void add(int64_t *sum, int64_t amount)
{
    if (!proto_add(*sum, amount, sum))
        *sum = INT64_MAX;
}

static void count(struct outcome *o, int64_t amount)
{
    const int64_t charge = charge_of(o, amount);
    o->holds++;
    add(&o->held, amount);
    add(&o->charged, charge);
    add(&o->released, amount - charge);
}

/* ---- the stages, from the last to the first ---- */

static void answer(struct admin_task *t)
{
    struct ending *e = t->own;
    struct outcome *o = &e->outcome;
    yyjson_mut_doc *doc = t->reader.doc;
    if (o->preview)
        o->confirm_us = e->latest_us;
    else
        o->left = e->found - e->done;
    admin_write_fields(doc, t->out, admin_hold_end_all_answer, o, NULL);
    if (o->preview && o->holds > 0)
        admin_add_notice(doc, t->out,
                         "Ending a hold is final: if its edge comes back and reports the call's "
                         "real cost, that settlement is ignored.");
    if (o->left > 0)
        admin_add_notice(doc, t->out, "Not all holds have ended yet. Repeat the same request.");
}

/* `result` is NULL if the ledger did not answer. */
static void give_up(struct admin_task *t, const struct proto_result *result)
{
    static const struct admin_cause unknown;
    const struct ending *e = t->own;
    char cause[ADMIN_WHY_MAX] = "the ledger did not answer", why[2 * ADMIN_WHY_MAX];
    if (result != NULL)
        admin_refusal(t->command, result, &unknown, "", cause);
    (void)snprintf(why, sizeof why, "stopped at the hold %s, after %u of %u: %s. A repeat is safe",
                   proto_uuid_string(&e->holds[e->done].hold).text, (unsigned)e->done,
                   (unsigned)e->found, cause);
    if (result != NULL)
        admin_task_fail(t, 409, proto_code_name(result->code), why);
    else
        admin_task_fail(t, 504, "outcome_unknown", why);
}

static admin_stage end_next;

/* A hold is closed if its edge, or another request, was faster. */
static void see_result(struct admin_task *t, const struct proto_result *result)
{
    struct ending *e = t->own;
    if (result == NULL || (result->code != PROTO_OK && result->code != PROTO_HOLD_CLOSED)) {
        give_up(t, result);
        return;
    }
    if (result->code == PROTO_OK)
        count(&e->outcome, e->holds[e->done].amount);
    e->done++;
    t->then = end_next;
}

static void end_next(struct admin_task *t)
{
    const struct ending *e = t->own;
    if (e->outcome.preview || e->done == MIN(e->found, ADMIN_END_ALL_HOLDS)) {
        t->then = answer;
        return;
    }
    const struct proto_unconfirmed_row *row = &e->holds[e->done];
    t->new_id(&t->command->head.id);
    t->command->head.org = row->org;
    t->command->body.hold_end.hold = row->hold;
    t->command->body.hold_end.amount = charge_of(&e->outcome, row->amount);
    t->takes_failures = true;
    admin_task_send(t, see_result);
}

static bool see_hold(struct admin_task *t, const union admin_row *row)
{
    struct ending *e = t->own;
    const struct proto_unconfirmed_row *hold = &row->unconfirmed;
    if (hold->deadline_us > e->outcome.confirm_us)
        return true;
    if (e->outcome.preview)
        count(&e->outcome, hold->amount);
    if (e->found < ADMIN_END_ALL_HOLDS)
        e->holds[e->found] = *hold;
    e->found++;
    e->latest_us = MAX(e->latest_us, hold->deadline_us);
    return true;
}

void admin_hold_end_all(struct admin_task *t)
{
    const struct proto_query query = {.head.kind = PROTO_QUERY_unconfirmed};
    struct ending *e = t->own = calloc(1, sizeof *e);
    t->release = free;
    if (e == NULL) {
        admin_task_fail(t, 503, "unavailable", "out of memory");
        return;
    }
    (void)read_request(&t->reader, &e->outcome); /* It has been checked. */
    admin_task_ask(t, &query, see_hold, end_next);
}
