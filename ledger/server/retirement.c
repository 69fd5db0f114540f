/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/retirement.h"

#include "ledger/node/tenure.h"
#include "ledger/raft/message.h"
#include "ledger/server/server_state.h"
#include "ledger/store/files.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/client/former.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdio.h>

/* The digit is the number of the format. Fields that a newer program appends are ignored. */
#define MAGIC "retired 1"

enum { MAGIC_BYTES = sizeof MAGIC - 1, TEXT_MAX = RETIREMENT_TEXT_MAX, LOOK_MS = 100 };

struct retirement_notice {
    struct proto_uuid former, successor;
    struct proto_str peer; /* the address in the sender's own cluster.conf */
};

static struct net_frame *encode(const struct retirement_notice *notice)
{
    uint8_t bytes[MAGIC_BYTES + TEXT_MAX];
    memcpy(bytes, MAGIC, MAGIC_BYTES);
    struct proto_writer w = proto_writer_over(bytes + MAGIC_BYTES, TEXT_MAX);
    proto_put_bin(&w, notice->former.b, sizeof notice->former.b);
    proto_put_bin(&w, notice->successor.b, sizeof notice->successor.b);
    proto_put_str(&w, notice->peer);
    return net_frame_of(bytes, MAGIC_BYTES + w.n);
}

static bool decode(const struct net_frame *f, struct retirement_notice *out)
{
    if (f->len < MAGIC_BYTES || memcmp(f->bytes, MAGIC, MAGIC_BYTES) != 0)
        return false;
    struct proto_reader in = proto_reader_over(f->bytes + MAGIC_BYTES, f->len - MAGIC_BYTES);
    return proto_get_fixed(&in, out->former.b, sizeof out->former.b, false) &&
           proto_get_fixed(&in, out->successor.b, sizeof out->successor.b, false) &&
           proto_get_str(&in, &out->peer, PROTO_NAME_MAX);
}

static uint64_t in_seconds(unsigned seconds)
{
    return base_mono_ms() + (uint64_t)seconds * 1000;
}

/* ---- in the new cluster ---- */

/* A node that was put back into its former cluster still lists that UUID. */
static bool is_former(const struct server *s, const struct proto_uuid *cluster)
{
    const struct node_config *c = s->node.config;
    return former_has(&c->former, cluster) && !proto_uuid_eq(cluster, &c->cluster.uuid);
}

static void note_call(struct server *s, const struct proto_uuid *cluster, uint32_t id)
{
    char uuid[PROTO_UUID_TEXT];
    s->retirement.caller.id = id;
    s->retirement.caller.cluster = *cluster;
    s->retirement.caller.fault_until_ms = in_seconds(RETIREMENT_FAULT_S);
    proto_uuid_print(cluster, uuid);
    base_log_seldom(BASE_LOG_ERROR, "old_node_called", uuid, BASE_I("node", id), NULL);
}

struct net_frame *retirement_tell(struct server *s, const struct net_frame *request)
{
    const struct node_config *c = s->node.config;
    struct gossip_message m;
    if (c->former.n == 0 || !gossip_decode(request->bytes, request->len, &m) || m.sender.id == 0 ||
        !is_former(s, &m.cluster))
        return NULL;
    note_call(s, &m.cluster, m.sender.id);
    if (m.standing.refuses_to_retire)
        s->retirement.caller.yield_until_ms = in_seconds(RETIREMENT_YIELD_S);
    return encode(
        &(struct retirement_notice){m.cluster, c->cluster.uuid, proto_str_of(c->self->peer)});
}

void retirement_on_message(struct server *s, const void *bytes, size_t n)
{
    struct message_head head = {0};
    if (s->node.config->former.n > 0 && message_peek(bytes, n, &head) &&
        is_former(s, &head.cluster))
        note_call(s, &head.cluster, (uint32_t)head.from);
}

static void report_caller(const struct server *s, struct faults *f)
{
    char uuid[PROTO_UUID_TEXT];
    if (base_mono_ms() >= s->retirement.caller.fault_until_ms || s->node.hears_former_majority)
        return;
    proto_uuid_print(&s->retirement.caller.cluster, uuid);
    faults_set(f, FAULT_old_nodes, FAULT_UNWELL,
               "node %u of the replaced cluster %s has run again, and was told to stop. Turn the "
               "old machines off: while they serve, budgets are spent twice",
               (unsigned)s->retirement.caller.id, uuid);
}

/* ---- in the old cluster ---- */

static int end_retired(struct server *s, const char *cause)
{
    char why[TEXT_MAX + PATH_MAX + 256];
    (void)snprintf(why, sizeof why,
                   "%s. Turn this machine off; its data are kept. To undo this, stop the new "
                   "cluster permanently, delete %s/" FORMER_MARK ", and start this node",
                   cause, s->node.config->data);
    return node_fail(&s->node, NODE_EXIT_DATA, "this node is retired", why);
}

/* cluster.conf may still name the machine of a node that was removed or replaced. */
static bool is_machine_of_member(const struct server *s, uint64_t id, const char *dialled,
                                 const struct retirement_notice *notice)
{
    struct gossip_message known;
    if (!view_peer(&s->node.view, id))
        return false;
    gossip_snapshot(s->gossip.known, &known);
    const char *address = roster_find(&known.roster, id)->claim.peer;
    return address[0] == '\0' || strcmp(address, dialled) == 0 ||
           proto_str_eq(notice->peer, proto_str_of(address));
}

/* Only a UUID of version 7 tells when its cluster was made. Any other gives 0. */
static int64_t made_us(const struct proto_uuid *cluster)
{
    if (cluster->b[6] >> 4 != 7)
        return 0;
    return proto_uuid_time_ms(cluster) * 1000;
}

/* A node that still ran after the successor was made has not been replaced by it. */
static bool has_outlived(const struct server *s, uint64_t id, const struct proto_uuid *successor)
{
    return made_us(successor) != 0 &&
           peers_alive_us(s->peers, id) / 1000 > made_us(successor) / 1000;
}

static bool refuses(const struct server *s, const struct proto_uuid *successor)
{
    return tenure_spans(&s->retirement.tenure, made_us(successor), base_wall_us());
}

bool retirement_on_answer(void *ctx, uint64_t id, const char *address, const struct net_frame *f)
{
    struct server *s = ctx;
    struct retirement *r = &s->retirement;
    struct retirement_notice notice;
    char uuid[PROTO_UUID_TEXT];
    if (s->node.failed || s->ended || !decode(f, &notice) ||
        !proto_uuid_eq(&notice.former, &s->node.config->cluster.uuid))
        return false;
    const bool is_refused = refuses(s, &notice.successor);
    if (!is_machine_of_member(s, id, address, &notice) ||
        (!is_refused && has_outlived(s, id, &notice.successor))) {
        base_log_seldom(BASE_LOG_WARN, "retirement_ignored", address, BASE_I("node", id), NULL);
        return false;
    }
    r->told.id = id;
    r->told.alive_us = peers_alive_us(s->peers, id);
    r->told.successor = notice.successor;
    proto_uuid_print(&notice.successor, uuid);
    (void)snprintf(r->told.cause, sizeof r->told.cause,
                   "node %u at %s says that the cluster %s has replaced this one", (unsigned)id,
                   address, uuid);
    if (is_refused) {
        r->told.fault_until_ms = in_seconds(RETIREMENT_FAULT_S);
        base_log_seldom(BASE_LOG_ERROR, "retirement_refused", r->told.cause, NULL);
    } else if (r->told.obey_ms == 0) {
        r->told.obey_ms = in_seconds(RETIREMENT_WAIT_S);
    }
    return true;
}

void retirement_on_gossip(struct server *s, const struct gossip_message *m)
{
    tenure_merge(&s->retirement.tenure, &m->standing.tenure, base_wall_us());
}

bool retirement_is_pending(const struct server *s)
{
    return s->retirement.told.obey_ms != 0;
}

static void retire(struct server *s, const char *cause)
{
    struct store_why why;
    char line[TEXT_MAX + 1];
    (void)snprintf(line, sizeof line, "%s\n", cause);
    if (files_write_text(s->node.config->data, FORMER_MARK, line, &why) != 0)
        base_log(BASE_LOG_WARN, "retirement_not_saved", BASE_S("cause", why.text), NULL);
    (void)end_retired(s, cause);
}

/* The refusal is over as soon as the real member is back. */
static bool has_refused_lately(const struct server *s)
{
    const struct retirement *r = &s->retirement;
    return base_mono_ms() < r->told.fault_until_ms &&
           peers_alive_us(s->peers, r->told.id) <= r->told.alive_us;
}

int retirement_refuse_start(struct server *s)
{
    char cause[TEXT_MAX] = "";
    const int rv = files_read_line(s->node.config->data, FORMER_MARK, cause, sizeof cause);
    if (rv == -ENOENT || rv == -ENOTDIR)
        return 0;
    return end_retired(s, cause);
}

/* ---- in both ---- */

void retirement_turn(struct server *s)
{
    struct retirement *r = &s->retirement;
    const uint64_t now_ms = s->node.view.now.mono_ms;
    if (s->node.failed || now_ms < r->look_ms)
        return;
    r->look_ms = now_ms + LOOK_MS;
    s->node.hears_former_majority = now_ms < r->caller.yield_until_ms;
    tenure_observe(&r->tenure, &s->node.view);
    if (refuses(s, &r->told.successor))
        r->told.obey_ms = 0;
    gossip_set_standing(s->gossip.known,
                        &(struct gossip_standing){r->tenure, has_refused_lately(s)});
    if (r->told.obey_ms != 0 && now_ms >= r->told.obey_ms)
        retire(s, r->told.cause);
}

void retirement_faults(const struct server *s, struct faults *f)
{
    report_caller(s, f);
    if (has_refused_lately(s))
        faults_set(f, FAULT_two_ledgers, FAULT_CAUSE,
                   "this is the old ledger, and it goes on because it has never stopped working. "
                   "But %s",
                   s->retirement.told.cause);
}
