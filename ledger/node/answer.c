/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/answer.h"

#include "ledger/node/node_state.h"
#include "ledger/node/reply.h"
#include "proto/message/query.h"

const char *node_client_address(const struct node *n, uint64_t id)
{
    const char *told = addresses_client(&n->addresses, id);
    const struct cluster_node *node = cluster_conf_node(&n->config->cluster, (uint32_t)id);
    return told[0] || !node ? told : node->client;
}

struct proto_reply_head node_reply_head(const struct node *n, enum proto_reply_status status,
                                        const char *detail)
{
    const uint32_t leader = (uint32_t)n->view.leader;
    struct core_position at;
    core_machine_position(n->machine, &at);
    return (struct proto_reply_head){.status = (uint8_t)status,
                                     .leader = leader,
                                     .leader_address = proto_str_of(node_client_address(n, leader)),
                                     .retry_ms =
                                         status == PROTO_REPLY_busy ? ANSWER_BUSY_RETRY_MS : 0,
                                     .term = n->view.term,
                                     .applied = at.index,
                                     .detail = proto_str_of(detail),
                                     .level = core_machine_level(n->machine)};
}

void node_reply(struct node *n, struct request *r, enum proto_reply_status status,
                const char *detail)
{
    const struct proto_reply_head head = node_reply_head(n, status, detail);
    n->io.reply(n->io.ctx, r, reply_frame(r, &head));
}

void node_answer_commands(void *ctx, struct request *r, enum proto_reply_status status)
{
    struct node *n = ctx;
    const struct proto_reply_head head = node_reply_head(n, status, "");
    n->io.reply(n->io.ctx, r,
                status == PROTO_REPLY_done ? reply_frame_commands(n->machine, r, &head)
                                           : reply_frame(r, &head));
}

/* The host has the rows of some queries. The machine's answer in `w` only allows them. Returns true
 * if the host will also send the reply. */
static bool pass_to_host(struct node *n, struct request *r, struct proto_writer *w)
{
    struct proto_query q;
    struct proto_answer a;
    if (!proto_query_get(r->query.p, r->query.n, &q, NULL) ||
        !proto_answer_get(n->answer, w->n, &a, NULL) || a.code != PROTO_OK)
        return false;
    if (n->io.usage_query && proto_query_about_usage(q.head.kind)) {
        n->io.usage_query(n->io.ctx, r, &q);
        return true;
    }
    if (n->io.attention_query &&
        (q.head.kind == PROTO_QUERY_edges || q.head.kind == PROTO_QUERY_attention ||
         q.head.kind == PROTO_QUERY_duty))
        n->io.attention_query(n->io.ctx, r, &q, w);
    return false;
}

void node_answer_query(struct node *n, struct request *r)
{
    struct proto_writer w = proto_writer_over(n->answer, PROTO_ANSWER_MAX);
    int rv = core_machine_query(n->machine, r->query.p, r->query.n, n->view.now.wall_us, &w);
    if (rv != 0 || w.full) {
        (void)node_fail_by(n, rv, NODE_EXIT_FATAL, "query",
                           rv ? core_machine_error(n->machine) : "its answer does not fit");
        node_reply(n, r, PROTO_REPLY_unavailable, "the node is stopping");
        return;
    }
    if (pass_to_host(n, r, &w))
        return;
    struct proto_answer answer;
    if (proto_answer_get(n->answer, w.n, &answer, NULL))
        n->query_rows += answer.n;
    const struct proto_reply_head head = node_reply_head(n, PROTO_REPLY_done, "");
    n->io.reply(n->io.ctx, r, reply_frame_query(r, &head, n->answer, w.n));
}

void node_drop_requests(struct node *n, enum proto_reply_status waiting)
{
    struct request *r;
    n->round.open = false;
    intake_drop_all(&n->intake, waiting);
    while ((r = reads_drop(&n->reads)) != NULL)
        node_reply(n, r, waiting, "");
}
