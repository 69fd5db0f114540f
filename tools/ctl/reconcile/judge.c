/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/judge.h"

#include "proto/base/check.h"

#include <stdlib.h>
#include <sys/param.h>

/* A difference is what one tally has found for one cause and subject. */
struct difference {
    enum daily_cause cause;
    char subject[PROTO_NAME_MAX + 1], id[JUDGE_ID_MAX];
    size_t place; /* Differences are numbered in the order in which they are found. */
    int first, last;
    int64_t amount;
    bool is_price;   /* Prices may have caused it. */
    bool is_uniform; /* All prices of its tally differ by one factor. */
};

struct judge {
    const struct tally_input *in;
    const struct correction_settings *settings;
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
        const struct tally *d = &v->days[day - v->first];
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
    d.place = j->differences.end / sizeof d;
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
static void note_sum(struct judge *j, struct difference d, const struct tally *t, int64_t amount)
{
    enum daily_cause cause = DAILY_UNEXPLAINED;
    const char *subject = "";
    if (d.last < after_accepted_days(j))
        return;
    if (is_known(j, DAILY_PRICE_FACTOR, "", d.last))
        cause = DAILY_PRICE_FACTOR;
    if (amount > 0 && is_known(j, DAILY_KEY_ELSEWHERE, "", d.last))
        cause = DAILY_KEY_ELSEWHERE;
    TALLY_EACH (tally_model, m, t->models) {
        if (is_known(j, DAILY_WRONG_PRICE, m->name, d.last)) {
            cause = DAILY_WRONG_PRICE;
            subject = m->name;
        }
    }
    d.is_price = cause == DAILY_WRONG_PRICE;
    note(j, d, cause, subject, amount);
}

/* Among many keys, one can have what ours lack by chance. So most of its dollars must have fitted. */
static bool is_rotated(struct correction_days days, const struct tally_amount *key)
{
    int64_t votes = 0;
    for (const struct tally *t = days.begin; t < days.end; t++) {
        if (t->rotated && strcmp(t->rotated->name, key->name) == 0)
            tally_add(&votes, t->rotated->cost);
        else
            tally_add(&votes, -tally_of_key(t, key));
    }
    return votes > 0;
}

/* The tally is one of `days`, and covers those from `first` to `last`. */
static void find_differences(struct judge *j, struct correction_days days, const struct tally *t,
                             int first, int last)
{
    struct difference d = {
        .first = first, .last = last, .is_uniform = correction_is_uniform(j->settings, days, t)};
    const struct tally_amount *rotated = NULL;
    int64_t unexplained = t->unexplained;
    if (t->rotated && is_rotated(days, t->rotated))
        rotated = t->rotated;
    else
        unexplained -= t->lacking;
    TALLY_EACH (tally_amount, key, t->keys)
        note(j, d, key == rotated ? DAILY_ROTATED : DAILY_OTHER_KEY, key->name, key->cost);
    if (first < j->in->detailed) {
        note_sum(j, d, t, unexplained);
        return;
    }
    note(j, d, DAILY_KEY_ELSEWHERE, "", t->elsewhere);
    d.is_price = true;
    TALLY_EACH (tally_model, m, t->groups)
        note(j, d, DAILY_WRONG_PRICE, m->name, m->price);
    note(j, d, DAILY_UNEXPLAINED, "", t->vague);
    d.is_price = false;
    note(j, d, DAILY_UNEXPLAINED, "", unexplained);
}

static bool is_unaccepted_price_finding(const struct judge *j, const struct difference *d)
{
    return d->is_price && d->last >= accepted_until(j, d->cause, d->subject);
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
        if (is_unaccepted_price_finding(j, d) && d->last >= merged_until)
            tally_add(&votes, d->is_uniform ? llabs(d->amount) : -llabs(d->amount));
    TALLY_EACH (difference, d, j->differences) {
        if (is_unaccepted_price_finding(j, d) && (votes > 0 || d->last < merged_until)) {
            d->cause = DAILY_PRICE_FACTOR;
            d->subject[0] = '\0';
        }
    }
}

/* ---- findings ---- */

static int difference_order(const void *left, const void *right)
{
    const struct difference *a = left, *b = right;
    const int ids = strcmp(a->id, b->id);
    return ids ? ids : (a->place > b->place) - (a->place < b->place);
}

static int finding_order(const void *left, const void *right)
{
    const struct judge_finding *a = left, *b = right;
    return (a->place > b->place) - (a->place < b->place);
}

static void sort(struct base_buf *all, size_t size, int (*order)(const void *, const void *))
{
    if (all->end > 0)
        qsort(all->base, all->end / size, size, order);
}

/* Returns `previous` if the difference belongs to it, or a new finding, or NULL without memory. */
static struct judge_finding *finding_of(const struct judge *j, struct base_buf *findings,
                                        struct judge_finding *previous, const struct difference *d)
{
    struct judge_finding added = {.cause = d->cause, .first = d->first, .place = d->place};
    const bool is_accepted = d->last < tally_until(j->in->accepted, d->id);
    if (previous && strcmp(previous->id, d->id) == 0 &&
        (previous->status == JUDGE_ACCEPTED) == is_accepted)
        return previous;
    if (is_accepted)
        added.status = JUDGE_ACCEPTED;
    memcpy(added.id, d->id, sizeof added.id);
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
    const int since = tally_until(j->in->accepted, f->id);
    if (f->status == JUDGE_SMALL && (is_large(j->v, f->last_size, d->first, d->last) ||
                                     is_large(j->v, f->size, since, j->v->last)))
        f->status = JUDGE_OPEN;
}

/* Uses the differences up. Returns whether any finding is open. */
static bool collect(struct judge *j, struct base_buf *findings)
{
    struct judge_finding *f = NULL;
    bool is_open = false;
    merge_prices(j);
    TALLY_EACH (difference, d, j->differences)
        name_finding(j, d->cause, d->subject, d->id);
    sort(&j->differences, sizeof(struct difference), difference_order);
    TALLY_EACH (difference, d, j->differences) {
        f = finding_of(j, findings, f, d);
        if (!f) {
            j->lacks_memory = true;
            break;
        }
        add_difference(j, f, d);
        is_open = is_open || f->status == JUDGE_OPEN;
    }
    sort(findings, sizeof *f, finding_order);
    base_buf_close(&j->differences);
    j->differences = (struct base_buf){0};
    return is_open;
}

/* A batch across midnight widens the bounds of two days, but not those of all days together. */
static bool judge_days_together(struct judge *j)
{
    struct base_buf findings = {0};
    const int first = after_accepted_days(j);
    struct tally t;
    if (first >= j->v->last)
        return false;
    if (tally_open(&t, j->in, first, j->v->last))
        find_differences(j, (struct correction_days){&t, &t + 1}, &t, first, j->v->last);
    else
        j->lacks_memory = true;
    tally_close(&t);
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

bool judge_bill(struct judge_verdict *v, const struct tally_input *in,
                const struct correction_settings *settings, const char *account)
{
    struct judge j = {.in = in, .settings = settings, .account = account, .v = v};
    CHECK(v->first <= v->last && v->last - v->first < JUDGE_DAYS);
    const struct correction_days days = {v->days, v->days + (v->last - v->first + 1)};
    for (int day = v->first; day <= v->last; day++)
        if (!tally_open(&v->days[day - v->first], in, day, day))
            return false;
    for (int day = v->first; day <= v->last; day++)
        find_differences(&j, days, &v->days[day - v->first], day, day);
    if (!collect(&j, &v->findings) && !judge_days_together(&j))
        judge_small_ones_together(v);
    conclude(&j);
    return !j.lacks_memory;
}

void judge_close(struct judge_verdict *v)
{
    for (size_t i = 0; i < JUDGE_DAYS; i++)
        tally_close(&v->days[i]);
    base_buf_close(&v->findings);
}

/* A price may have changed during the first day, so that one is left out if two others remain. */
struct correction_days judge_days_of(const struct judge_verdict *v, const struct judge_finding *f,
                                     int since)
{
    int first = f->first;
    if (f->last - first > 1)
        first = MAX(first + 1, f->last + 1 - JUDGE_ADVICE_DAYS);
    first = MIN(MAX(first, since), v->last + 1);
    return (struct correction_days){v->days + (first - v->first),
                                    v->days + (v->last + 1 - v->first)};
}
