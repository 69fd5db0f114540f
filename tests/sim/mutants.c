/* SPDX-License-Identifier: Apache-2.0
 * Bugs that can be switched on, to show that the simulator finds them. Some are in disk.c and
 * replica.c. These ones change calls between shipped objects: the linker calls __wrap_NAME instead
 * of NAME (see CMakeLists.txt). The shipped code itself is not changed.
 */
#include "tests/sim/world.h"

#include "tests/sim/engine.h"
#include "tests/sim/wrap.h"

#include "ledger/copy/seed_digest.h"
#include "ledger/core/account.h"
#include "ledger/core/alert.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_write.h"
#include "ledger/core/budget/threshold.h"
#include "ledger/core/dedup.h"
#include "ledger/core/expire.h"
#include "ledger/core/hold.h"
#include "ledger/core/name.h"
#include "ledger/core/outbox.h"
#include "ledger/core/overrun.h"
#include "ledger/core/rate.h"
#include "ledger/core/rules.h"
#include "ledger/core/upgrade.h"
#include "ledger/node/admission.h"
#include "ledger/node/answer.h"
#include "ledger/raft/engine_heap.h"
#include "ledger/raft/pump_state.h"
#include "proto/message/reshape.h"
#include "proto/wire/level.h"

#include <stdlib.h>

enum sim_mutation sim_mutation;
int64_t sim_wall_us = INT64_MIN;
int sim_running;
int sim_alloc_left = -1;
unsigned sim_alloc_failed;
uint32_t sim_level[8], sim_first_level;

WRAP(bool, core_dedup_find, struct core_machine *m, struct core_command *x)
{
    return sim_mutation != SIM_skip_dedup && __real_core_dedup_find(m, x);
}

WRAP(struct core_closed *, core_closed_get, struct core_machine *m, const struct proto_uuid *org,
     const struct proto_uuid *id)
{
    return sim_mutation == SIM_forget_closed ? NULL : __real_core_closed_get(m, org, id);
}

WRAP(void, core_transfer, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, enum core_account from, enum core_account to, int64_t amount,
     enum core_transfer_kind kind, const struct proto_uuid *ref)
{
    __real_core_transfer(m, org_id, org, from, to, amount, kind, ref);
    if (sim_mutation == SIM_charge_twice && kind == CORE_TRANSFER_COST)
        __real_core_transfer(m, org_id, org, CORE_AVAILABLE, to, amount / 1000, kind, ref);
}

WRAP(void, core_budget_end, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_hold *h, int64_t spent, int64_t overrun, const int64_t *others)
{
    if (sim_mutation != SIM_keep_held || spent > 0)
        __real_core_budget_end(m, org_id, h, spent, overrun, others);
}

WRAP(enum proto_code, core_budget_check, struct core_machine *m,
     const struct core_budget_matches *matches, const struct proto_uuid *org, int64_t amount,
     struct proto_result *r)
{
    return sim_mutation == SIM_skip_budgets ? PROTO_OK
                                            : __real_core_budget_check(m, matches, org, amount, r);
}

WRAP(bool, core_name_has_place, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_org *org, const struct core_short_hash *hash)
{
    return sim_mutation == SIM_names_unlimited || __real_core_name_has_place(m, org_id, org, hash);
}

WRAP(bool, proto_is_given, uint32_t given, uint32_t nth)
{
    return sim_mutation == SIM_change_all || __real_proto_is_given(given, nth);
}

WRAP(bool, core_budget_above_soft, const struct core_budget_match *match, int64_t amount)
{
    return sim_mutation != SIM_skip_soft_limits && __real_core_budget_above_soft(match, amount);
}

WRAP(struct core_counter *, core_budget_use, struct core_machine *m,
     const struct proto_uuid *org_id, struct core_budget_match *match)
{
    static struct core_counter other;
    struct core_counter *c = __real_core_budget_use(m, org_id, match);
    return sim_mutation == SIM_raise_lost ? &other : c;
}

WRAP(void, core_rate_throttle, struct core_machine *m, const struct core_subject *s,
     const struct core_budget_matches *budgets, int64_t amount, struct core_rate_matches *matches)
{
    if (sim_mutation != SIM_skip_throttle)
        __real_core_rate_throttle(m, s, budgets, amount, matches);
}

WRAP(void, core_threshold_look, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_counter_ref *ref, struct core_counter *c)
{
    if (sim_mutation != SIM_alert_lost)
        __real_core_threshold_look(m, org_id, ref, c);
}

WRAP(bool, core_alert_write, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, const struct core_alert *a, uint32_t channel)
{
    if (sim_mutation == SIM_alert_twice)
        (void)__real_core_alert_write(m, org_id, org, a, channel);
    return __real_core_alert_write(m, org_id, org, a, channel);
}

WRAP(void, core_outbox_add, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, uint32_t alert, uint32_t channel)
{
    if (sim_mutation != SIM_alert_unsent)
        __real_core_outbox_add(m, org_id, org, alert, channel);
}

WRAP(void, core_rules_change, struct core_machine *m, struct core_command *x, struct proto_str from,
     struct proto_str to)
{
    const uint32_t version = x->org->rules_version;
    __real_core_rules_change(m, x, from, to);
    if (sim_mutation == SIM_keep_rules_version)
        x->org->rules_version = version;
}

WRAP(void, core_rate_find, struct core_machine *m, const struct core_subject *s,
     struct core_rate_matches *matches)
{
    const int64_t early_us = sim_mutation == SIM_short_minute ? 1000000 : 0;
    m->at.clock_us += early_us;
    __real_core_rate_find(m, s, matches);
    m->at.clock_us -= early_us;
}

static struct core_rate_call changed(const struct core_rate_call *call)
{
    struct core_rate_call c = *call;
    if (sim_mutation == SIM_count_again)
        c.counted = false;
    if (sim_mutation == SIM_strict_is_likely)
        c.most_tokens = c.tokens;
    return c;
}

WRAP(enum proto_code, core_rate_check, struct core_machine *m,
     const struct core_rate_matches *matches, const struct proto_uuid *org,
     const struct core_rate_call *call, struct proto_result *r)
{
    const struct core_rate_call c = changed(call);
    return __real_core_rate_check(m, matches, org, &c, r);
}

WRAP(void, core_rate_hold, struct core_machine *m, const struct core_subject *s,
     struct core_rate_matches *matches, const struct core_rate_call *call, struct core_hold *h)
{
    const struct core_rate_call c = changed(call);
    __real_core_rate_hold(m, s, matches, &c, h);
}

WRAP(void, core_rate_extend, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, struct core_hold *h, uint32_t tokens)
{
    __real_core_rate_extend(m, org_id, org, h, sim_mutation == SIM_free_growth ? 0 : tokens);
}

WRAP(int64_t, core_overrun_take, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, const struct core_hold *h, int64_t missing)
{
    return sim_mutation == SIM_take_overrun ? missing
                                            : __real_core_overrun_take(m, org_id, org, h, missing);
}

WRAP(struct proto_span, proto_window_utc, unsigned window, unsigned billing_day, int64_t time_us)
{
    return __real_proto_window_utc(window, billing_day,
                                   time_us - (sim_mutation == SIM_window_off_by_one));
}

WRAP(const struct core_open_hold *, core_expiry_queue_first, const struct core_expiry_queue *q)
{
    if (sim_mutation == SIM_expiry_order && sim_running % 2 == 1 && q->n > 1 &&
        q->nodes[q->heap[1]].deadline_us <= sim_wall_us)
        return &q->nodes[q->heap[1]];
    return __real_core_expiry_queue_first(q);
}

WRAP(uint32_t, core_expire, struct core_machine *m, struct proto_sha256 *tail)
{
    int64_t clock_us = m->at.clock_us;
    if (sim_mutation == SIM_expire_by_local_clock && sim_wall_us > clock_us)
        m->at.clock_us = sim_wall_us;
    uint32_t n = __real_core_expire(m, tail);
    m->at.clock_us = clock_us;
    return n;
}

WRAP(int, core_machine_apply, struct core_machine *m, uint64_t index, uint64_t term,
     const void *payload, size_t n, struct core_outcome *out)
{
    if (sim_mutation == SIM_clock_goes_back)
        m->at.clock_us = 0;
    return __real_core_machine_apply(m, index, term, payload, n, out);
}

WRAP(enum clock_verdict, clock_guard_judge, const struct clock_guard *g, const struct view *v)
{
    enum clock_verdict verdict = __real_clock_guard_judge(g, v);
    return sim_mutation == SIM_no_clock_majority && verdict > CLOCK_OUT ? CLOCK_GOOD : verdict;
}

WRAP(uint64_t, slow_disk_heir, struct slow_disk *d, const struct view *v, unsigned timeout_ms)
{
    if (sim_mutation == SIM_slow_leader_flees && d->ill && d->index != 0 &&
        v->role == PUMP_LEADER && v->n > 0)
        return v->peer[0].id;
    return __real_slow_disk_heir(d, v, timeout_ms);
}

WRAP(bool, slow_disk_may_stand, const struct slow_disk *d, const struct view *v,
     unsigned timeout_ms)
{
    return sim_mutation == SIM_ill_node_stands || __real_slow_disk_may_stand(d, v, timeout_ms);
}

WRAP(bool, guard_answer_is_due, const struct raft *raft, unsigned writes, uint64_t silent_ms)
{
    return sim_mutation != SIM_guard_answer && __real_guard_answer_is_due(raft, writes, silent_ms);
}

WRAP(bool, slow_disk_wants_probe, const struct slow_disk *d, const struct view *v)
{
    const bool idle = d->index == 0;
    if (sim_mutation == (idle ? SIM_ill_while_idle : SIM_slow_leader_stays))
        return false;
    return __real_slow_disk_wants_probe(d, v);
}

WRAP(void, intake_round_begun, struct intake *in)
{
    __real_intake_round_begun(in);
    if (sim_mutation == SIM_leader_refuses)
        (void)intake_round_confirmed(in);
}

WRAP(void, reads_add, struct reads *r, struct request *request)
{
    struct node *n = (struct node *)(void *)((char *)r - offsetof(struct node, reads));
    if (sim_mutation == SIM_leader_read) {
        node_answer_query(n, request);
        return;
    }
    if (sim_mutation == SIM_read_rides_early && n->round.open && r->waiting.first) {
        r->waiting.last->next = request;
        r->waiting.last = request;
        request->next = NULL;
        return;
    }
    __real_reads_add(r, request);
}

/* The highest entry that more than half of `voters` nodes have, if the copies of all in `among`
 * count. */
static raft_index agreed(const struct raft *r, unsigned among, unsigned voters)
{
    raft_index best = 0;
    for (unsigned id = 1; id <= SIM_NODES; id++) {
        raft_index at = 0;
        unsigned copies = 0;
        if ((among >> id & 1) && raft_match_index(r, id, &at) == 0)
            for (unsigned other = 1; other <= SIM_NODES; other++) {
                raft_index match = 0;
                copies +=
                    (among >> other & 1) && raft_match_index(r, other, &match) == 0 && match >= at;
            }
        if (2 * copies > voters && at > best)
            best = at;
    }
    return best;
}

static raft_index old_majority(const struct raft *r)
{
    const struct log_conf *c = &((const struct pump *)(const void *)r)->applied_conf;
    unsigned among = c->len > 0 ? engine_voters(c->data, c->len) : 0;
    return agreed(r, among, (unsigned)__builtin_popcount(among));
}

static raft_index joining_votes(const struct raft *r)
{
    const struct raft_configuration *c = &r->configuration;
    unsigned among = 0, voters = 0;
    for (unsigned i = 0; i < c->n; i++) {
        among |= 1u << c->servers[i].id;
        voters += c->servers[i].role == RAFT_VOTER;
    }
    return agreed(r, among, voters);
}

WRAP(raft_index, raft_commit_index, const struct raft *r)
{
    raft_index commit = __real_raft_commit_index(r), wrong = 0;
    if (r->state != RAFT_LEADER)
        return commit;
    if (sim_mutation == SIM_commit_alone)
        return r->last_stored;
    if (sim_mutation == SIM_old_majority)
        wrong = old_majority(r);
    if (sim_mutation == SIM_joining_votes)
        wrong = joining_votes(r);
    return wrong > commit ? wrong : commit;
}

WRAP(void, intake_drop_all, struct intake *in, enum proto_reply_status waiting)
{
    if (sim_mutation == SIM_unknown_as_refused)
        for (struct request *r = in->requests; r; r = r->next)
            r->proposed = false;
    __real_intake_drop_all(in, waiting);
}

WRAP(enum divergence_verdict, divergence_judge, struct divergence *d, const struct view *view)
{
    if (sim_mutation == SIM_diverged_goes_on)
        return DIVERGENCE_SOUND;
    if (sim_mutation == SIM_stale_agreement)
        for (unsigned i = 0; i < PUMP_SERVERS_MAX; i++)
            if (d->peer[i].with == DIVERGENCE_AGREES)
                d->peer[i].compared = UINT64_MAX;
    enum divergence_verdict v = __real_divergence_judge(d, view);
    if (sim_mutation == SIM_right_one_stops && v == DIVERGENCE_DISPUTED)
        v = d->verdict = DIVERGENCE_MINORITY;
    return v;
}

WRAP(bool, divergence_sound, const struct divergence *d)
{
    return sim_mutation == SIM_disputed_decides || __real_divergence_sound(d);
}

WRAP(enum members_step, members_next, const struct members *m, const struct view *v,
     const struct divergence *d, const struct core_machine *machine, struct pump_member *member,
     unsigned *n)
{
    const struct core_member_change *c = core_machine_member_change(machine);
    struct view seen = *v;
    if (sim_mutation == SIM_change_forgotten && (m->term != v->term || m->index != c->index) &&
        seen.conf < c->index)
        seen.conf = c->index; /* as if it had been carried out */
    return __real_members_next(m, &seen, d, machine, member, n);
}

WRAP(int, seed_digest, struct state_store *s, struct state_meta *meta, struct proto_hash *out,
     struct store_why *why)
{
    int rv = __real_seed_digest(s, meta, out, why);
    if (sim_mutation == SIM_seed_unverified)
        *out = (struct proto_hash){{0}};
    return rv;
}

/* ---- feature levels of the running program ---- */

WRAP(uint32_t, proto_level_known, void)
{
    (void)__real_proto_level_known;
    return sim_running > 0 ? sim_level[sim_running] : SIM_LEVELS;
}

WRAP(uint32_t, node_first_level, const struct node *n)
{
    const uint32_t level = __real_node_first_level(n);
    return level < sim_first_level ? level : sim_first_level;
}

WRAP(void, core_upgrade_org, struct core_machine *m, struct core_command *x)
{
    const uint16_t level = m->group.level;
    if (sim_mutation == SIM_level_2_early)
        m->group.level = 2;
    __real_core_upgrade_org(m, x);
    m->group.level = level;
}

WRAP(void, core_budget_free_key, struct core_machine *m, struct core_command *x, uint32_t key)
{
    if (sim_mutation != SIM_revoked_counts)
        __real_core_budget_free_key(m, x, key);
}

WRAP(bool, proto_reshape_result, struct proto_writer *w, struct proto_str result)
{
    return sim_mutation != SIM_reply_too_new && __real_proto_reshape_result(w, result);
}

/* The simulated history: which level has brought which command. */
WRAP(uint32_t, proto_level_of, unsigned kind)
{
    return kind == PROTO_CMD_extend             ? 2
           : kind == PROTO_CMD_cluster_transfer ? 3
                                                : __real_proto_level_of(kind);
}

WRAP(enum proto_code, node_admit, void *ctx, const struct request_command *c, const char **reason)
{
    enum proto_code code = __real_node_admit(ctx, c, reason);
    bool raise = proto_command_kind(c->p, c->n) == PROTO_CMD_feature_level;
    if (sim_mutation == SIM_level_unasked && raise && code == PROTO_CLUSTER_NOT_READY)
        return PROTO_OK;
    if (sim_mutation == SIM_level_unchecked && code == PROTO_LEVEL_TOO_LOW)
        return PROTO_OK;
    return code;
}

/* ---- no memory ---- */

static bool no_memory(void)
{
    if (sim_running == 0 || sim_alloc_left < 0 || sim_host || sim_alloc_left-- > 0)
        return false;
    sim_alloc_failed++;
    return true;
}

WRAP(void *, malloc, size_t n)
{
    return no_memory() ? NULL : __real_malloc(n);
}

WRAP(void *, calloc, size_t n, size_t size)
{
    return no_memory() ? NULL : __real_calloc(n, size);
}

WRAP(void *, realloc, void *p, size_t n)
{
    return no_memory() ? NULL : __real_realloc(p, n);
}

/* libraft always gets memory: otherwise the process would end (ledger/raft/engine_heap.h). */

static void *heap_malloc(void *data, size_t n)
{
    (void)data;
    return __real_malloc(n);
}

static void *heap_calloc(void *data, size_t n, size_t size)
{
    (void)data;
    return __real_calloc(n, size);
}

static void *heap_realloc(void *data, void *p, size_t n)
{
    (void)data;
    return __real_realloc(p, n);
}

static void heap_free(void *data, void *p)
{
    (void)data;
    free(p);
}

WRAP(void, engine_heap_use, void)
{
    static struct raft_heap heap = {
        .malloc = heap_malloc, .free = heap_free, .calloc = heap_calloc, .realloc = heap_realloc};
    (void)__real_engine_heap_use;
    raft_heap_set(&heap);
}
