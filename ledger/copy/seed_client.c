/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/seed_client.h"

#include "proto/client/gossip.h"
#include "proto/client/recall.h"
#include "proto/net/blocking_client.h"
#include "proto/net/revoked.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

enum {
    HELLO_TIMEOUT_MS = 3000,
    STATE_TIMEOUT_MS = 600000, /* of open, digest and usage: the node reads a whole store */
    PART_TIMEOUT_MS = 120000,  /* of the others, which may wait behind one of those */
    PAUSE_MS = 200,
};

_Static_assert(SEED_OTHERS_MAX + 1 == LEDGER_NODES_MAX, "a seeding can ask every other node");

static int open_without(struct seed_client *c, const struct node_config *config, uint32_t left_out,
                        struct store_why *why)
{
    char error[256];
    *c = (struct seed_client){0};
    if (net_revoked_open(&c->revoked, config->revoked, error) != 0)
        return store_why_set(why, -EINVAL, "%s", error);
    struct cluster_conf cluster = config->cluster;
    cluster_conf_recall_with(&cluster, config->cluster_file, config->data, c->revoked);
    for (unsigned i = 0; i < cluster.n_nodes; i++) {
        const struct cluster_node *node = &cluster.nodes[i];
        if (node->id == left_out || (left_out != 0 && c->n == SEED_OTHERS_MAX))
            continue;
        const struct net_blocking_client_config client = {.address = node->peer,
                                                          .announced = node->announced_peer,
                                                          .server_name = node->peer_name,
                                                          .tls = {.ca_file = config->peer_ca,
                                                                  .cert_file = config->peer_cert,
                                                                  .revoked = c->revoked},
                                                          .pattern = NET_PAIR,
                                                          .frame_max = SEED_FRAME_MAX};
        if (net_blocking_client_new(&c->connection[c->n], &client, error) != 0)
            return store_why_set(why, -EINVAL, "%s", error);
        c->node[c->n++] = node->id;
    }
    return 0;
}

int seed_client_open(struct seed_client *c, const struct node_config *config, struct store_why *why)
{
    return open_without(c, config, config->id, why);
}

int seed_client_open_all(struct seed_client *c, const struct node_config *config,
                         struct store_why *why)
{
    return open_without(c, config, 0, why);
}

uint64_t seed_client_incarnation(struct seed_client *c, const struct node_config *config)
{
    const struct gossip_message ask = {.cluster = config->cluster.uuid};
    struct gossip_message answer = {0};
    bool answered = false;
    char error[256];
    for (unsigned i = 0; !answered && i < c->n; i++) {
        struct net_frame *request = gossip_encode(&ask), *reply = NULL;
        if (request &&
            net_blocking_client_ask(c->connection[i], request, GOSSIP_EVERY_MS, &reply, error) == 0)
            answered = gossip_decode(reply->bytes, reply->len, &answer);
        net_frame_free(reply);
    }
    const uint64_t now_s = (uint64_t)time(NULL);
    return answered ? MAX(now_s, roster_find(&answer.roster, config->id)->claim.since) : now_s;
}

void seed_client_cancel_by(struct seed_client *c, const atomic_bool *flag)
{
    for (unsigned i = 0; i < c->n; i++)
        net_blocking_client_cancel_by(c->connection[i], flag);
}

void seed_client_close(struct seed_client *c)
{
    for (unsigned i = 0; i < c->n; i++)
        net_blocking_client_free(c->connection[i]);
    net_frame_free(c->reply);
    net_revoked_close(c->revoked);
    *c = (struct seed_client){0};
}

static unsigned timeout_of(uint8_t kind)
{
    if (kind == SEED_HELLO)
        return HELLO_TIMEOUT_MS;
    const bool whole = kind == SEED_OPEN || kind == SEED_DIGEST || kind == SEED_USAGE;
    return whole ? STATE_TIMEOUT_MS : PART_TIMEOUT_MS;
}

/* Sends the question to node number i and waits for the reply. */
static int exchange(struct seed_client *c, unsigned i, const struct proto_seed_ask *ask,
                    struct store_why *why)
{
    uint8_t bytes[256];
    char error[256] = "";
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_seed_ask_put(&w, ask);
    struct net_frame *request = w.full ? NULL : net_frame_of(bytes, w.n);
    if (!request)
        return store_why_set(why, -ENOMEM, "no memory for a question");
    net_frame_free(c->reply);
    c->reply = NULL;
    if (net_blocking_client_ask(c->connection[i], request, timeout_of(ask->kind), &c->reply,
                                error) == 0)
        return 0;
    c->reply = NULL;
    return store_why_set(why, -EAGAIN, "node %" PRIu64 ": %s", c->node[i], error);
}

static int ask_node(void *ctx, uint64_t node, const struct proto_seed_ask *ask,
                    struct proto_seed_answer *answer, struct store_why *why)
{
    struct seed_client *c = ctx;
    unsigned i = 0;
    while (i < c->n && c->node[i] != node)
        i++;
    if (i == c->n)
        return store_why_set(why, -EAGAIN, "node %" PRIu64 " is not in cluster.conf", node);
    int rv = exchange(c, i, ask, why);
    if (rv)
        return rv;
    struct proto_reader r = proto_reader_over(c->reply->bytes, c->reply->len);
    struct proto_reader first = r; /* every format begins with its number */
    uint32_t fields;
    uint64_t format;
    if (proto_get_array(&first, &fields, UINT8_MAX) && proto_get_uint(&first, &format, UINT8_MAX) &&
        format > SEED_FORMAT) {
        char name[64];
        (void)snprintf(name, sizeof name, "the answer of node %" PRIu64, node);
        (void)store_why_newer(why, name, format, SEED_FORMAT);
        return -EAGAIN; /* the other nodes may be enough */
    }
    if (!proto_seed_answer_get(&r, answer) || !proto_get_end(&r))
        return store_why_set(why, -EAGAIN, "the answer of node %" PRIu64 " cannot be read: %s",
                             node, r.error ? r.error : "it is too long");
    return 0;
}

static void pause_briefly(void *ctx)
{
    const struct timespec t = {.tv_nsec = (long)PAUSE_MS * 1000000};
    (void)ctx;
    (void)nanosleep(&t, NULL);
}

struct seed_link seed_client_link(struct seed_client *c)
{
    return (struct seed_link){.ctx = c, .ask = ask_node, .pause = pause_briefly};
}
