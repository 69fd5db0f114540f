/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/judge.h"

#include "proto/base/check.h"
#include "tools/ctl/reconcile/correction.h"

#include <stdlib.h>
#include <sys/param.h>

/* A difference is what one tally has found for one cause and subject. */
struct difference {
    enum daily_cause cause;
    char subject[PROTO_NAME_MAX + 1];
    int first, last;
    int64_t amount;
    bool is_uniform; /* All prices of its tally differ by one factor. */
};

struct judge {
    const struct tally_input *in;
    const char *account;
    struct judge_verdict *v;
    struct base_buf differences;
    bool lacks_memory;
};

/* A key is one finding, whether or not it seems to have replaced ours. */
static void name_finding(const struct judge *j, enum daily_cause cause, const char *subject,
                         char id[JUDGE_ID_MAX])
{
    char text[2 * PROTO_NAME_MAX];
    if (cause == DAILY_ROTATED)
        cause = DAILY_OTHER_KEY;
    (void)snprintf(text, sizeof text, "%s %s", daily_cause_name(cause), subject);
    const uint64_t hash = bill_hash(text) >> (64 - 4 * DAILY_BILL_ID);
    (void)snprintf(id, JUDGE_ID_MAX, "%s-%0*x", j->account, DAILY_BILL_ID, (unsigned)hash);
}

static int accepted_until(const struct judge *j, enum daily_cause cause, const char *subject)
{
    char id[JUDGE_ID_MAX];
    name_finding(j, cause, subject, id);
    return tally_until(j->in->accepted, id);
}

/* Returns the first judged day for which no finding has been accepted. */
static int after_accepted_days(const struct judge *j)
{
    const struct tally_ids *accepted = j->in->accepted;
    int day = j->v->first;
    for (unsigned i = 0; i < accepted->n; i++)
        if (accepted->e[i].until != TALLY_FOR_EVER)
            day = MAX(day, accepted->e[i].until);
    return day;
}

/* Returns whether the size is JUDGE_PERCENT of these days' charges, or of the bill of our keys. Other
 * keys do not count, because they may spend so much that no difference of ours would show. */
static bool is_noticeable(const struct judge_verdict *v, int64_t size, int first, int last)
{
    int64_t whole = 0;
    for (int day = MAX(first, v->first); day <= last; day++) {
        const struct judge_day *d = &v->days[day - v->first];
        tally_add(&whole, MAX(d->charged, d->billed));
    }
    return size > 0 && size >= tally_scale(whole, JUDGE_PERCENT, 100);
}

static bool is_large(const struct judge_verdict *v, int64_t size, int first, int last)
{
    return size >= JUDGE_NANOS && is_noticeable(v, size, first, last);
}

/* ---- differences ---- */

static void note(struct judge *j, struct difference d, enum daily_cause cause, const char *subject,
                 int64_t amount)
{
    d.cause = cause;
    d.amount = amount;
    (void)snprintf(d.subject, sizeof d.subject, "%s", subject);
    if (amount != 0 && base_buf_add(&j->differences, &d, sizeof d) != 0)
        j->lacks_memory = true;
}

/* Returns whether the finding is accepted for ever, or was open on this day at the last run. */
static bool is_known(const struct judge *j, enum daily_cause cause, const char *subject, int day)
{
    const struct daily_bill *earlier = &j->v->earlier;
    char id[JUDGE_ID_MAX];
    name_finding(j, cause, subject, id);
    if (tally_until(j->in->accepted, id) == TALLY_FOR_EVER)
        return true;
    for (unsigned i = 0; i < earlier->n_findings; i++)
        if (earlier->findings[i].cause != DAILY_ACCEPTED &&
            strcmp(earlier->findings[i].id, id + strlen(j->account) + 1) == 0)
            return day > earlier->agrees_through;
    return false;
}

/* Sums show no cause. A finding must not return as unexplained when its single calls are pruned, so
 * the difference stays with a known finding that can have caused it. */
static void note_sum(struct judge *j, struct difference d, const struct tally *t)
{
    enum daily_cause cause = DAILY_UNEXPLAINED;
    const char *subject = "";
    if (d.last < after_accepted_days(j))
        return;
    if (is_known(j, DAILY_PRICE_FACTOR, "", d.last))
        cause = DAILY_PRICE_FACTOR;
    if (t->unexplained > 0 && is_known(j, DAILY_KEY_ELSEWHERE, "", d.last))
        cause = DAILY_KEY_ELSEWHERE;
    TALLY_EACH (tally_model, m, t->models) {
        if (is_known(j, DAILY_WRONG_PRICE, m->name, d.last)) {
            cause = DAILY_WRONG_PRICE;
            subject = m->name;
        }
    }
    note(j, d, cause, subject, t->unexplained);
}

static struct judge_day find_differences(struct judge *j, int first, int last)
{
    struct tally t;
    if (!tally_open(&t, j->in, first, last))
        j->lacks_memory = true;
    const struct difference d = {
        .first = first, .last = last, .is_uniform = correction_is_uniform(&t)};
    TALLY_EACH (tally_amount, key, t.keys)
        note(j, d, key == t.rotated ? DAILY_ROTATED : DAILY_OTHER_KEY, key->name, key->cost);
    note(j, d, DAILY_KEY_ELSEWHERE, "", t.elsewhere);
    TALLY_EACH (tally_model, m, t.models)
        note(j, d, DAILY_WRONG_PRICE, m->name, m->price);
    if (first < j->in->detailed)
        note_sum(j, d, &t);
    else
        note(j, d, DAILY_UNEXPLAINED, "", t.unexplained);
    tally_close(&t);
    return (struct judge_day){t.charged, t.billed};
}

static bool is_open_price(const struct judge *j, const struct difference *d)
{
    return d->cause == DAILY_WRONG_PRICE && d->last >= accepted_until(j, d->cause, d->subject);
}

/* A day on which a factor changes, or with only one model, does not look uniform. So the dollars of
 * all days decide whether the prices are one finding. Accepted days have no vote. */
static void merge_prices(struct judge *j)
{
    int merged_until = accepted_until(j, DAILY_PRICE_FACTOR, "");
    int64_t votes = 0;
    if (merged_until == TALLY_FOR_EVER)
        merged_until = 0;
    TALLY_EACH (difference, d, j->differences)
        if (is_open_price(j, d) && d->last >= merged_until)
            tally_add(&votes, d->is_uniform ? llabs(d->amount) : -llabs(d->amount));
    TALLY_EACH (difference, d, j->differences) {
        if (is_open_price(j, d) && (votes > 0 || d->last < merged_until)) {
            d->cause = DAILY_PRICE_FACTOR;
            d->subject[0] = '\0';
        }
    }
}

/* ---- findings ---- */

/* Returns NULL if memory runs out. */
static struct judge_finding *finding_of(const struct judge *j, struct base_buf *findings,
                                        const struct difference *d)
{
    struct judge_finding added = {.cause = d->cause, .first = d->first};
    name_finding(j, d->cause, d->subject, added.id);
    const bool is_accepted = d->last < tally_until(j->in->accepted, added.id);
    TALLY_EACH (judge_finding, f, *findings)
        if (strcmp(f->id, added.id) == 0 && (f->status == JUDGE_ACCEPTED) == is_accepted)
            return f;
    if (is_accepted)
        added.status = JUDGE_ACCEPTED;
    memcpy(added.subject, d->subject, sizeof added.subject);
    if (base_buf_add(findings, &added, sizeof added) != 0)
        return NULL;
    return (void *)(findings->base + findings->end - sizeof added);
}

static void add_difference(const struct judge *j, struct judge_finding *f,
                           const struct difference *d)
{
    if (f->last != d->last)
        f->last_size = 0;
    f->last = d->last;
    tally_add(&f->amount, d->amount);
    tally_add(&f->size, llabs(d->amount));
    tally_add(&f->last_size, llabs(d->amount));
    if (d->cause == DAILY_ROTATED)
        f->cause = DAILY_ROTATED;
    if (f->last_size >= f->example_size / 2) {
        f->example_first = d->first;
        f->example_last = d->last;
        f->example_size = f->last_size;
    }
    const int since = tally_until(j->in->accepted, f->id);
    if (f->status == JUDGE_SMALL && (is_large(j->v, f->last_size, d->first, d->last) ||
                                     is_large(j->v, f->size, since, j->v->last)))
        f->status = JUDGE_OPEN;
}

/* Uses the differences up. Returns whether any finding is open. */
static bool collect(struct judge *j, struct base_buf *findings)
{
    bool is_open = false;
    merge_prices(j);
    TALLY_EACH (difference, d, j->differences) {
        struct judge_finding *f = finding_of(j, findings, d);
        if (!f) {
            j->lacks_memory = true;
            break;
        }
        add_difference(j, f, d);
        is_open = is_open || f->status == JUDGE_OPEN;
    }
    base_buf_close(&j->differences);
    j->differences = (struct base_buf){0};
    return is_open;
}

/* A batch across midnight widens the bounds of two days, but not those of all days together. */
static bool judge_days_together(struct judge *j)
{
    struct base_buf findings = {0};
    const int first = after_accepted_days(j);
    if (first < j->v->last)
        (void)find_differences(j, first, j->v->last);
    const bool is_open = collect(j, &findings);
    TALLY_EACH (judge_finding, f, findings)
        if (f->status == JUDGE_OPEN && base_buf_add(&j->v->findings, f, sizeof *f) != 0)
            j->lacks_memory = true;
    base_buf_close(&findings);
    return is_open;
}

/* Many small findings can be large together. Then the largest one is opened. */
static void judge_small_ones_together(struct judge_verdict *v)
{
    struct judge_finding *largest = NULL;
    int64_t size = 0;
    TALLY_EACH (judge_finding, f, v->findings) {
        if (f->status != JUDGE_SMALL)
            continue;
        tally_add(&size, f->size);
        if (!largest || f->size > largest->size)
            largest = f;
    }
    if (largest && is_large(v, size, v->first, v->last))
        largest->status = JUDGE_OPEN;
}

static void conclude(const struct judge *j)
{
    struct judge_verdict *v = j->v;
    int64_t size = 0;
    v->state = DAILY_BILL_AGREES;
    v->agrees_through = v->last;
    TALLY_EACH (judge_finding, f, v->findings) {
        tally_add(&size, f->size);
        if (f->status == JUDGE_ACCEPTED)
            v->state = MAX(v->state, DAILY_BILL_TOLERATED);
        if (f->status == JUDGE_OPEN) {
            v->state = DAILY_BILL_DIFFERS;
            v->agrees_through = MIN(v->agrees_through, f->first - 1);
        }
    }
    if (is_noticeable(v, size, v->first, v->last) || after_accepted_days(j) > v->first)
        v->state = MAX(v->state, DAILY_BILL_TOLERATED);
    if (v->agrees_through < v->first)
        v->agrees_through = 0;
}

bool judge_bill(struct judge_verdict *v, const struct tally_input *in, const char *account)
{
    struct judge j = {.in = in, .account = account, .v = v};
    CHECK(v->first <= v->last && v->last - v->first < JUDGE_DAYS);
    for (int day = v->first; day <= v->last; day++)
        v->days[day - v->first] = find_differences(&j, day, day);
    if (!collect(&j, &v->findings) && !judge_days_together(&j))
        judge_small_ones_together(v);
    conclude(&j);
    return !j.lacks_memory;
}
