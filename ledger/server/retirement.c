/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/retirement.h"

#include "ledger/raft/message.h"
#include "ledger/server/server_state.h"
#include "ledger/store/files.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/text.h"

#include <errno.h>
#include <stdio.h>

/* The digit is the number of the format. Fields that a newer program appends are ignored. */
#define MAGIC "retired 1"
#define MARK "RETIRED"

enum { MAGIC_BYTES = sizeof MAGIC - 1, TEXT_MAX = 2 * PROTO_NAME_MAX };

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
    s->old_node.id = id;
    s->old_node.cluster = *cluster;
    s->old_node.until_ms = base_mono_ms() + (uint64_t)RETIREMENT_FAULT_S * 1000;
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

void retirement_faults(const struct server *s, struct faults *f)
{
    char uuid[PROTO_UUID_TEXT];
    if (base_mono_ms() >= s->old_node.until_ms)
        return;
    proto_uuid_print(&s->old_node.cluster, uuid);
    faults_set(f, FAULT_old_nodes, FAULT_UNWELL,
               "node %u of the replaced cluster %s has run again, and was told to stop. Turn the "
               "old machines off: while they serve, budgets are spent twice",
               (unsigned)s->old_node.id, uuid);
}

/* ---- in the old cluster ---- */

static int end_retired(struct server *s, const char *cause)
{
    char why[TEXT_MAX + PATH_MAX + 256];
    (void)snprintf(why, sizeof why,
                   "%s. Turn this machine off; its data are kept. To undo this, stop the new "
                   "cluster for good, delete %s/" MARK ", and start this node",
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

/* A node that still ran after the successor was made has not been replaced by it. Only a UUID of
 * version 7 tells that time. */
static bool has_outlived(const struct server *s, uint64_t id, const struct proto_uuid *successor)
{
    const bool has_time = successor->b[6] >> 4 == 7;
    return has_time && peers_alive_us(s->peers, id) / 1000 > proto_uuid_time_ms(successor);
}

void retirement_on_answer(void *ctx, uint64_t id, const char *address, const struct net_frame *f)
{
    struct server *s = ctx;
    struct retirement_notice notice;
    struct store_why why;
    char uuid[PROTO_UUID_TEXT], cause[TEXT_MAX], line[TEXT_MAX + 1];
    if (s->node.failed || s->ended || !decode(f, &notice) ||
        !proto_uuid_eq(&notice.former, &s->node.config->cluster.uuid))
        return;
    if (!is_machine_of_member(s, id, address, &notice) || has_outlived(s, id, &notice.successor)) {
        base_log_seldom(BASE_LOG_WARN, "retirement_ignored", address, BASE_I("node", id), NULL);
        return;
    }
    proto_uuid_print(&notice.successor, uuid);
    (void)snprintf(cause, sizeof cause,
                   "node %u at %s says that the cluster %s has replaced this one", (unsigned)id,
                   address, uuid);
    (void)snprintf(line, sizeof line, "%s\n", cause);
    if (files_write_text(s->node.config->data, MARK, line, &why) != 0)
        base_log(BASE_LOG_WARN, "retirement_not_saved", BASE_S("cause", why.text), NULL);
    (void)end_retired(s, cause);
}

int retirement_refuse_start(struct server *s)
{
    char cause[TEXT_MAX] = "";
    const int rv = files_read_line(s->node.config->data, MARK, cause, sizeof cause);
    if (rv == -ENOENT || rv == -ENOTDIR)
        return 0;
    return end_retired(s, cause);
}
