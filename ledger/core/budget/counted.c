/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/counted.h"

#include "ledger/core/budget/counter.h"
#include "ledger/core/budget/threshold.h"
#include "ledger/core/calendar.h"
#include "ledger/core/child/child_hold.h"

#include <errno.h>
#include <sys/param.h>

#define SECOND_US INT64_C(1000000)

_Static_assert(sizeof(struct core_closed) + CORE_COUNTED_BYTES <= CORE_VALUE_MAX,
               "the largest closed hold");

/* The list begins with these numbers. Its counters follow. */
struct head {
    int64_t spent, written_off; /* What still counts. */
    uint64_t child, times_set, counters;
};

struct entry {
    struct core_counter_ref ref;
    int64_t most; /* The most that it has counted of the call, or CORE_PART_ALL. */
};

/* ---- the encoding ---- */
static void put_head(struct proto_writer *w, const struct head *head)
{
    proto_put_int(w, head->spent);
    proto_put_int(w, head->written_off);
    proto_put_uint(w, head->child);
    proto_put_uint(w, head->times_set);
    proto_put_uint(w, head->counters);
}

static bool get_head(struct proto_reader *r, struct head *head)
{
    return proto_get_int(r, &head->spent) && proto_get_int(r, &head->written_off) &&
           proto_get_uint(r, &head->child, UINT64_MAX) &&
           proto_get_uint(r, &head->times_set, UINT16_MAX) &&
           proto_get_uint(r, &head->counters, CORE_HOLD_COUNTERS_ALL);
}

/* Windows begin at whole seconds. */
static void put_entry(struct proto_writer *w, const struct core_counter_ref *ref, int64_t most)
{
    const bool has_instance = !proto_zero(ref->instance.b, sizeof ref->instance.b);
    proto_put_uint(w, ref->budget);
    proto_put_uint(w, ref->generation);
    proto_put_int(w, ref->start_us / SECOND_US);
    proto_put_bin(w, ref->instance.b, has_instance ? sizeof ref->instance.b : 0);
    proto_put_int(w, most);
}

static bool get_entry(struct proto_reader *r, struct entry *e)
{
    uint64_t budget, generation;
    int64_t start_s;
    if (!proto_get_uint(r, &budget, UINT32_MAX) || !proto_get_uint(r, &generation, UINT32_MAX) ||
        !proto_get_int(r, &start_s) ||
        !proto_get_fixed(r, e->ref.instance.b, sizeof e->ref.instance.b, true))
        return false;
    e->ref.budget = (uint32_t)budget;
    e->ref.generation = (uint32_t)generation;
    return !__builtin_mul_overflow(start_s, SECOND_US, &e->ref.start_us) &&
           proto_get_int(r, &e->most);
}

static int64_t most_of(const struct core_hold *h, unsigned i, const int64_t *others)
{
    if (!core_hold_is_part(h, i))
        return CORE_PART_ALL;
    if (h->state == CORE_HOLD_ASSUMED) /* A correction has only lowered the counter. */
        return MIN(others[i], core_hold_parts(h)[i]);
    return others[i];
}

void core_counted_write(const struct core_machine *m, struct proto_writer *w,
                        const struct core_hold *h, int64_t spent, int64_t written_off,
                        const int64_t *others)
{
    struct head head = {
        .spent = spent, .written_off = written_off, .times_set = m->group.times_set};
    if (core_hold_has_child(h))
        head.child = *core_hold_child(h);
    if (m->group.times_set == 0 || h->created_us > m->group.set_clock_us)
        head.counters = h->counters;
    if ((spent == 0 && written_off == 0) || (head.child == 0 && head.counters == 0))
        return;
    put_head(w, &head);
    for (unsigned i = 0; i < head.counters; i++)
        put_entry(w, &h->counter[i], most_of(h, i, others));
}

/* ---- freeing ---- */
static bool is_open(struct core_machine *m, const struct core_command *x,
                    const struct core_counter_ref *ref)
{
    const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, &x->org_id, ref->budget);
    return b && !b->deleted && b->generation == ref->generation &&
           core_budget_window(m, x->org, b).start_us == ref->start_us;
}

static int64_t share_of(const struct entry *e, int64_t amount)
{
    return e->most == CORE_PART_ALL ? amount : MIN(amount, e->most);
}

static void free_counter(struct core_machine *m, const struct core_command *x,
                         const struct entry *e, const struct head *was, int64_t stays)
{
    const int64_t counted = share_of(e, was->spent + was->written_off);
    const int64_t freed = counted - share_of(e, stays);
    struct core_counter *c = core_counter_get(m, &x->org_id, &e->ref);
    if (!c || freed == 0 || !is_open(m, x, &e->ref))
        return;
    c->spent -= MIN(freed, c->spent);
    c->written_off -= MIN(counted - share_of(e, was->spent), c->written_off);
    core_threshold_look(m, &x->org_id, &e->ref, c);
}

int64_t core_counted_free(struct core_machine *m, const struct core_command *x,
                          struct core_closed *call)
{
    uint8_t *list = (uint8_t *)(call + 1);
    struct proto_reader r = proto_reader_over(list, call->counted_bytes);
    struct head was = {0};
    struct entry e[CORE_HOLD_COUNTERS_ALL];
    if (call->counted_bytes == 0)
        return 0;
    bool is_whole = get_head(&r, &was);
    for (unsigned i = 0; is_whole && i < was.counters; i++)
        is_whole = get_entry(&r, &e[i]);
    if (!is_whole) {
        core_fail(m, -EIO, "a settled call's budgets cannot be read: the state is damaged");
        return 0;
    }

    struct head now = was;
    now.spent =
        call->cost - call->written_off - call->adjusted_usage + call->fee - call->adjusted_fees;
    now.written_off = 0;
    const int64_t freed = was.spent + was.written_off - now.spent;
    for (unsigned i = 0; i < was.counters && was.times_set == m->group.times_set; i++)
        free_counter(m, x, &e[i], &was, now.spent);
    if (was.child != 0)
        core_path_free(m, &x->org_id, was.child, freed, was.written_off);

    /* The numbers have only fallen, so the list fits its old place. */
    struct proto_writer w =
        proto_writer_over(memset(list, 0, call->counted_bytes), call->counted_bytes);
    put_head(&w, &now);
    for (unsigned i = 0; i < now.counters; i++)
        put_entry(&w, &e[i].ref, e[i].most);
    core_touch(m, call);
    return freed;
}
