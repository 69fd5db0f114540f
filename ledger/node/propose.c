/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/propose.h"

#include "ledger/core/state.h"
#include "ledger/node/admission.h"
#include "ledger/node/node_state.h"
#include "proto/base/log.h"

#include <errno.h>
#include <sys/param.h>

enum { OWN_COMMAND_MAX = 256 }; /* bytes of a command that the node makes itself */

static struct proto_batch_header header_of(const struct node *n)
{
    struct core_position at;
    core_machine_position(n->machine, &at);
    struct proto_batch_header h = {.format = PROTO_LOG_FORMAT,
                                   .machine = PROTO_MACHINE_VERSION,
                                   .stamp_us = n->view.now.wall_us};
    if (at.index > 0 && core_machine_chain_at(n->machine, at.index, &h.check_chain))
        h.check_index = at.index;
    return h;
}

/* When the machine has work without a command: a hold expires, or a head is written. */
static int64_t next_work_us(const struct node *n)
{
    const int64_t expiry_us = core_machine_next_expiry(n->machine);
    const int64_t head_us = core_machine_next_head(n->machine);
    return head_us < expiry_us ? head_us : expiry_us;
}

/* Such work is due by our clock, and no entry is on its way that would do it. */
static bool expiry_is_due(const struct node *n)
{
    return n->intake.flights == 0 && next_work_us(n) <= n->view.now.wall_us;
}

/* A new leader needs an entry of its own: once that is committed, everything before it is. (If its
 * log ends with entries that are not committed, consensus adds one itself.) */
static bool leadership_is_new(const struct node *n)
{
    return n->intake.flights == 0 && !n->view.leads_firmly && n->view.applied == n->view.last;
}

/* An empty entry is of use. */
static bool entry_is_due(const struct node *n)
{
    return expiry_is_due(n) || leadership_is_new(n);
}

static bool commands_gather(const struct node *n)
{
    if (n->intake.normal.n > 0 && !n->config->gather_given)
        return false; /* Only settles and releases wait, and they have the other queue. */
    const unsigned waiting = intake_waiting(&n->intake);
    const bool one_client = n->lone && waiting == 1 && n->intake.flights == 0;
    return waiting > 0 && waiting < PROPOSE_ENOUGH && !one_client &&
           n->view.now.mono_ms < n->gather_until_ms;
}

/* Each entry takes gather_ms of time. Up to PROPOSE_BURST entries can take time that has passed. */
static void pace(struct node *n)
{
    const uint64_t now = n->view.now.mono_ms, step = n->config->gather_ms;
    const uint64_t oldest = now > step * PROPOSE_BURST ? now - step * PROPOSE_BURST : 0;
    const uint64_t from = n->gather_until_ms < now ? n->gather_until_ms : now;
    n->gather_until_ms = (from > oldest ? from : oldest) + step;
    n->lone = n->intake.filling.n <= 1;
}

static int propose_batch(struct node *n)
{
    const struct proto_batch_header h = header_of(n);
    uint64_t index, term;
    members_filling(&n->members);
    size_t len = intake_fill(&n->intake, &h, n->view.now.wall_us);
    if (n->intake.filling.n == 0 && !entry_is_due(n))
        return 0; /* no command that waited goes into the log */
    int rv = pump_submit(n->pump, n->view.now, n->intake.payload, len, &index, &term);
    if (rv != 0) {
        intake_put_back(&n->intake);
        return rv;
    }
    pace(n);
    members_submitted(&n->members, index, term);
    intake_submitted(&n->intake, index, term);
    return 0;
}

static bool add_own(struct node *n, struct proto_writer *batch, struct proto_command *c)
{
    uint8_t bytes[OWN_COMMAND_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    n->io.random(n->io.ctx, c->head.id.b, sizeof c->head.id.b);
    /* The ledger refuses an id that is far behind its own time, which may be ahead of the clock. */
    proto_uuid_stamp(&c->head.id, MAX(n->view.now.wall_us, core_machine_time(n->machine)) / 1000);
    if (!proto_command_put(&w, c))
        return false;
    proto_batch_add(batch, bytes, w.n);
    return !batch->full;
}

/* The first entry also raises the feature level, in the operator's name. Every release reads that
 * command, so an older program can tell that the log is too new for it. */
static int propose_genesis(struct node *n)
{
    const struct cluster_conf *cluster = &n->config->cluster;
    uint8_t batch[PROTO_BATCH_HEADER_MAX + 3 * OWN_COMMAND_MAX];
    uint64_t index, term;
    struct proto_command c = {.head = {.kind = PROTO_CMD_genesis}};
    if (n->genesis_term == n->view.term || pump_applied_index(n->pump) < pump_last_index(n->pump))
        return 0; /* it is under way, or may stand in an entry that is not applied yet */
    c.body.genesis = (struct proto_genesis){.cluster = cluster->uuid,
                                            .group = cluster->group,
                                            .machine = PROTO_MACHINE_VERSION,
                                            .seed = cluster->seed,
                                            .operator_hash = cluster->operator_hash};
    struct proto_command raise = {
        .head = {.kind = PROTO_CMD_feature_level, .cred = cluster->operator_hash},
        .body.feature_level.level = node_first_level(n)};
    const bool raises = raise.body.feature_level.level > PROTO_LEVEL_FIRST;
    struct proto_writer b = proto_writer_over(batch, sizeof batch);
    const struct proto_batch_header h = header_of(n);
    proto_batch_begin(&b, &h, raises ? 2 : 1);
    if (!add_own(n, &b, &c) || (raises && !add_own(n, &b, &raise)))
        return node_fail(n, NODE_EXIT_FATAL, "genesis", "it cannot be encoded");
    int rv = pump_submit(n->pump, n->view.now, batch, b.n, &index, &term);
    if (rv != 0)
        return rv;
    n->genesis_term = n->view.term;
    intake_submitted_genesis(&n->intake, index, term);
    base_log(BASE_LOG_INFO, "genesis proposed", BASE_I("index", index), NULL);
    return 0;
}

int node_propose_entries(struct node *n)
{
    int rv = 0;
    if (!core_machine_initialised(n->machine))
        rv = propose_genesis(n);
    else
        while (rv == 0 && !n->failed && intake_may_submit(&n->intake) && !commands_gather(n) &&
               (intake_waiting(&n->intake) > 0 || entry_is_due(n)))
            rv = propose_batch(n);
    return rv == PUMP_NOT_LEADER || rv == -EBUSY ? 0 : rv; /* these two: not now */
}

int node_propose_command(struct node *n, struct proto_command *c)
{
    uint8_t batch[PROTO_BATCH_HEADER_MAX + 2 * OWN_COMMAND_MAX];
    uint64_t index, term;
    struct proto_writer w = proto_writer_over(batch, sizeof batch);
    const struct proto_batch_header h = header_of(n);
    c->head.cred = n->machine->group.operator_hash;
    proto_batch_begin(&w, &h, 1);
    if (!add_own(n, &w, c))
        return 0;
    const int rv = pump_submit(n->pump, n->view.now, batch, w.n, &index, &term);
    return rv == PUMP_NOT_LEADER || rv == -EBUSY ? 0 : rv;
}

int node_propose_probe(struct node *n)
{
    uint8_t batch[PROTO_BATCH_HEADER_MAX];
    uint64_t index, term;
    if (!core_machine_initialised(n->machine))
        return 0;
    struct proto_writer w = proto_writer_over(batch, sizeof batch);
    const struct proto_batch_header h = header_of(n);
    proto_batch_begin(&w, &h, 0);
    const int rv = pump_submit(n->pump, n->view.now, batch, w.n, &index, &term);
    return rv == PUMP_NOT_LEADER || rv == -EBUSY ? 0 : rv;
}

uint64_t node_propose_due_ms(const struct node *n)
{
    const struct pump_now *now = &n->view.now;
    if (commands_gather(n))
        return n->gather_until_ms;
    if (n->view.role != PUMP_LEADER || n->intake.flights > 0)
        return UINT64_MAX;
    int64_t at = next_work_us(n);
    if (at == INT64_MAX)
        return UINT64_MAX;
    if (at <= now->wall_us)
        return now->mono_ms + PROPOSE_RETRY_MS;
    return now->mono_ms + (uint64_t)(at - now->wall_us) / 1000 + 1;
}
