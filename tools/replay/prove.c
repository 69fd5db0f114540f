/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/prove.h"

#include "proto/text/printed.h"
#include "tools/replay/execute.h"
#include "tools/replay/old_log.h"
#include "tools/replay/run.h"
#include "tools/replay/start.h"
#include "tools/replay/tracer.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

struct prover {
    struct replay r; /* its source, machine, scratch and verdict */
    struct tracer tracer;
    const struct replay_receipt *receipt;
    uint64_t start; /* the machine began after this entry */
    bool continues; /* a leader has named a chain that the machine has, too */
};

#define FAIL(p, exit, ...) REPLAY_FAIL(&(p)->r.verdict, exit, 0, __VA_ARGS__)

/* ---- the beginning ---- */

static bool begin(struct prover *p)
{
    struct replay *r = &p->r;
    if (source_open(&r->source, r->o, &r->verdict) != 0 ||
        (r->o->from_backup && !replay_start_load(r)) ||
        !replay_open_machine(r, tracer_observer(&p->tracer)))
        return false;
    p->start = r->machine.at.index;
    p->continues = p->start == 0;
    const uint64_t first = source_first(&r->source);
    if (!source_check_cut(&r->source, p->start + 1, &r->verdict))
        return false;
    if ((first == 0 || first > p->start + 1) && !source_is_kept(&r->source, p->start + 1))
        return FAIL(p, REPLAY_UNUSABLE,
                    "the log lacks entry %" PRIu64 ": it was trimmed or set aside because of "
                    "damage, or the node was seeded. Give --archive DIR, or --from-backup DIR with "
                    "a backup from %s the call",
                    p->start + 1, p->start ? "just before" : "before");
    if (p->start == 0)
        replay_old_log_pass(r);
    return true;
}

/* ---- the receipt ---- */

/* None: the command is about no call. */
static struct proto_uuid hold_of(const struct proto_command *c)
{
    switch (c->head.kind) {
    case PROTO_CMD_reserve:
        return c->head.id;
    case PROTO_CMD_settle:
        return c->body.settle.hold;
    case PROTO_CMD_release:
        return c->body.release.hold;
    case PROTO_CMD_extend:
        return c->body.extend.hold;
    case PROTO_CMD_hold_end:
        return c->body.hold_end.hold;
    case PROTO_CMD_batch_settle:
        return c->body.batch_settle.hold;
    case PROTO_CMD_adjust:
        return c->body.adjust.hold;
    default:
        return (struct proto_uuid){{0}};
    }
}

/* A receipt may be that of a reserve, or of a settle that was sent again. So only its hold counts. */
static bool find_hold(struct prover *p)
{
    struct replay *r = &p->r;
    const uint64_t index = p->receipt->index;
    struct proto_batch batch;
    struct proto_str bytes;
    struct proto_command c;
    if (index > source_last(&r->source))
        return FAIL(p, REPLAY_MISMATCH,
                    "the log ends at entry %" PRIu64 ", before entry %" PRIu64
                    " of the receipt: it is of another cluster, or this copy is too old",
                    source_last(&r->source), index);
    if (index != 0 && index <= p->start)
        return FAIL(p, REPLAY_UNUSABLE,
                    "the backup stands at entry %" PRIu64 ", after entry %" PRIu64
                    " of the receipt: give an older one, or none",
                    p->start, index);
    if (index == 0 || p->receipt->fact != 0)
        return true;
    if (!source_need(&r->source, index, index, &r->verdict))
        return false;
    const struct log_entry *e = &r->source.page.entries[0];
    bool found = e->kind == ENTRY_COMMAND && proto_batch_open(&batch, e->data, e->len) &&
                 p->receipt->ordinal < batch.n;
    for (uint32_t i = 0; found && i <= p->receipt->ordinal; i++)
        found = proto_batch_next(&batch, &bytes);
    if (found && proto_command_get(bytes.p, bytes.n, &c, NULL)) {
        p->tracer.hold = hold_of(&c);
        p->tracer.org = proto_uuid_none(&c.head.org) ? p->tracer.org : c.head.org;
    }
    return true;
}

static bool too_early(struct prover *p, uint64_t index)
{
    return FAIL(p, REPLAY_UNUSABLE,
                "entry %" PRIu64 " is from before feature level %d, so no head covers it. With "
                "the whole log, --verify-receipt checks its receipt",
                index, PROTO_LEVEL_BILLING);
}

/* The machine stands at the receipt's entry. */
static bool check_receipt(struct prover *p)
{
    const struct core_position *at = &p->r.machine.at;
    if (proto_hash_none(&at->chain)) /* of a log that was migrated */
        return too_early(p, at->index);
    if (p->receipt->has_chain && memcmp(&at->chain, &p->receipt->chain, sizeof at->chain) != 0)
        return FAIL(p, REPLAY_MISMATCH,
                    "this log has another chain at entry %" PRIu64
                    ": the receipt is of another cluster, or it was changed",
                    at->index);
    if (proto_uuid_none(&p->tracer.hold))
        return FAIL(p, REPLAY_UNUSABLE,
                    "this receipt or id (entry %" PRIu64 ") is not that of a call with a hold",
                    at->index);
    return true;
}

/* ---- the log ---- */

/* A later difference is a leader's that has diverged. The proof's head shows whether it matters. */
static bool check_backup(struct prover *p, const struct log_entry *e)
{
    struct proto_batch b;
    if (!p->continues && p->tracer.mismatch != 0)
        return FAIL(p, REPLAY_MISMATCH,
                    "the log does not continue the backup: they have other chains at entry "
                    "%" PRIu64 ". Is the backup of another cluster?",
                    p->tracer.mismatch);
    p->continues =
        p->continues || (proto_batch_open(&b, e->data, e->len) && b.header.check_index >= p->start);
    return true;
}

static bool execute(struct prover *p, const struct log_entry *e)
{
    struct replay *r = &p->r;
    struct tracer *t = &p->tracer;
    const struct proto_hash before = r->machine.at.chain;
    struct core_outcome out;
    if (!replay_apply(r, e, &out) || (e->kind == ENTRY_COMMAND && !check_backup(p, e)))
        return false;
    r->trace->index = e->index;
    r->facts.commands += out.n;
    tracer_entry(t, r->machine.core, (struct proto_str){(const char *)e->data, e->len}, &out,
                 &before);
    return (e->index != p->receipt->index || check_receipt(p)) &&
           (disk_machine_changed(&r->machine) < r->changed_records || replay_spill(r));
}

/* Later entries cannot change the outcome. */
static bool is_decided(const struct prover *p)
{
    const struct tracer *t = &p->tracer;
    if (p->r.machine.at.index < p->receipt->index || t->index == 0)
        return false;
    if (t->event == PROTO_EVENT_ASSUMED && (t->state == TRACER_WAITING || t->proof->by_ledger))
        return false; /* it may still be settled */
    return t->state == TRACER_WAITING || t->state == TRACER_WHOLE || t->too_far;
}

static bool execute_log(struct prover *p)
{
    struct replay *r = &p->r;
    const uint64_t last = source_last(&r->source);
    while (r->machine.at.index < last && !is_decided(p)) {
        if (!source_need(&r->source, r->machine.at.index + 1, last, &r->verdict))
            return false;
        for (unsigned i = 0; i < r->source.page.n && !is_decided(p); i++)
            if (!execute(p, &r->source.page.entries[i]))
                return false;
        replay_show_progress(r, last);
    }
    return true;
}

/* ---- the outcome ---- */

static bool no_charge(struct prover *p)
{
    if (p->tracer.event == PROTO_EVENT_OPENED)
        return FAIL(p, REPLAY_UNUSABLE, "the call has no charge yet: its hold is still open");
    if (p->tracer.event == PROTO_EVENT_REFUSED)
        return FAIL(p, REPLAY_UNUSABLE, "the call was refused, so it has no charge");
    if (p->tracer.event == PROTO_EVENT_ADJUSTED && p->receipt->fact != 0)
        return FAIL(p, REPLAY_UNUSABLE, "this id is that of an adjustment: give its hold");
    return FAIL(p, REPLAY_MISMATCH,
                "this log has no charge for that call: it is of another cluster or organisation, "
                "or %s",
                p->start ? "from before the backup" : "it was refused, or this copy is too old");
}

static bool no_head_yet(struct prover *p)
{
    return FAIL(p, REPLAY_UNUSABLE,
                "the charge has no head yet in this log: it is due at %.16sZ. 'holdfastctl heads "
                "close' makes it now",
                proto_timestamp(core_machine_next_head(p->r.machine.core)).text);
}

static bool judge(struct prover *p)
{
    const struct tracer *t = &p->tracer;
    /* All commands of an entry have one chain: another ordinal makes another org's receipt. */
    if (!proto_uuid_eq(&t->org, &p->r.o->org))
        return FAIL(p, REPLAY_MISMATCH, "the receipt is not of the organisation that --org names");
    switch (t->state) {
    case TRACER_WAITING:
        return t->index != 0 ? too_early(p, t->index) : no_charge(p);
    case TRACER_IN_TREE:
        return no_head_yet(p);
    case TRACER_HEADED:
        return FAIL(p, t->too_far ? REPLAY_UNUSABLE : REPLAY_MISMATCH,
                    "the charge is under head %" PRIu32 ". --head is neither that one nor one of "
                    "the %" PRIu32 " after it%s",
                    t->proof->head[0].number, t->proof->heads - 1,
                    t->too_far ? ", and a proof has no more" : " in this log");
    default:
        return true;
    }
}

bool replay_prove(struct proof *out, const struct replay_options *o, struct replay_trace *trace,
                  struct replay_verdict *v)
{
    static struct prover p; /* too large for the stack */
    p.r.o = o;
    p.r.trace = trace;
    p.r.progress = o->progress || isatty(STDERR_FILENO);
    p.receipt = &o->prove;
    p.tracer = (struct tracer){.proof = out,
                               .org = o->org,
                               .hold = o->prove.hold,
                               .fact = o->prove.fact,
                               .saved = o->has_saved_head ? &o->saved_head : NULL};
    bool ok = begin(&p);
    trace->phase = REPLAY_EXECUTING;
    ok = ok && find_hold(&p) && execute_log(&p) && judge(&p);
    if (p.r.progress)
        (void)fputs("\r\033[K", stderr);
    *v = p.r.verdict;
    disk_machine_close(&p.r.machine);
    state_store_close(p.r.scratch);
    source_close(&p.r.source);
    return ok;
}
