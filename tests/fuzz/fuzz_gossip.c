/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes gossip messages, whose format the file `roster` shares. A node handles the message as a
 * request, and a client handles it as a response. An input that is not gossip is handled as a
 * notice of retirement (ledger/server/retirement.h).
 *
 * - A valid message has exactly one encoding.
 * - Merging a roster leaves a usable list of nodes, and merging it again changes nothing.
 * - Neither the node nor the client accepts an unsigned revocation.
 * - A node retires only if the notice names its cluster and the sender's known address.
 */
#include "tests/fuzz/fuzz.h"

#include "ledger/server/server_state.h"
#include "proto/base/log.h"
#include "proto/client/cluster_conf.h"
#include "proto/client/gossip.h"
#include "proto/net/keyring.h"
#include "proto/net/revoked.h"
#include "tests/fuzz/wrap.h"

static const struct roster ours = {.row = {{{1, 5, "127.0.0.1:1", "127.0.0.1:11"}, 1, true},
                                           {{2, 5, "127.0.0.1:2", "127.0.0.1:12"}, 1, true},
                                           {{3, 5, "127.0.0.1:3", "127.0.0.1:13"}, 1, true}},
                                   .n = 3};

/* Checks and frees a message that the code under test has sent. */
static void check_sent(struct net_frame *f)
{
    struct gossip_message m;
    FUZZ_HOLDS(f && gossip_decode(f->bytes, f->len, &m) && m.revocations.n == 0);
    net_frame_free(f);
}

WRAP(int, net_conn_send, struct net_conn *conn, struct net_frame *f)
{
    check_sent(f);
    return 0;
}

WRAP(struct net_keys *, net_keyring_take, struct net_keyring *ring)
{
    static struct net_keys without_ca;
    return &without_ca;
}

WRAP(void, net_keys_release, struct net_keys *keys)
{
}

WRAP(bool, peers_has_process, const struct peers *p, uint64_t process)
{
    return process == 2;
}

/* Node 2 answers, and the others are silent. */
WRAP(uint64_t, peers_answered_ms, struct peers *p, uint64_t id)
{
    return id == 2 ? INT64_MAX : 0;
}

WRAP(int64_t, peers_alive_us, struct peers *p, uint64_t id)
{
    return INT64_C(1767225600000000); /* 2026-01-01 */
}

/* The frame is node 2's answer, from another address than the roster has for node 2. */
static void check_retirement(const uint8_t *data, size_t n)
{
    static const struct node_config config = {.cluster.uuid = {"the old cluster"}};
    static struct server server;
    const struct proto_uuid *cluster = &config.cluster.uuid;
    const char *address = ours.row[1].claim.peer;
    struct net_frame *f = net_frame_of(data, n);
    server.node.config = &config;
    server.node.view = (struct view){.self = 1, .peer = {{.id = 2}}, .n = 1};
    server.retirement = (struct retirement){0};
    server.gossip.known = gossip_new(cluster, NULL);
    FUZZ_HOLDS(f != NULL && server.gossip.known != NULL);
    gossip_merge(server.gossip.known, &ours);
    (void)retirement_on_answer(&server, 2, "127.0.0.1:9", f);
    if (retirement_is_pending(&server)) {
        FUZZ_HOLDS(memmem(data, n, cluster->b, sizeof cluster->b) != NULL);
        FUZZ_HOLDS(memmem(data, n, address, strlen(address)) != NULL);
    }
    gossip_free(server.gossip.known);
    net_frame_free(f);
}

static void check_claims(const struct gossip_message *m)
{
    static struct server server;
    server.gossip.claims = (struct claims){0};
    server.node.addresses.roster = ours;
    server.node.view = (struct view){
        .self = 1,
        .leader = 2,
        .membership = VIEW_VOTER,
        .address = "127.0.0.1:1",
        .peer = {{.id = 2, .address = "127.0.0.1:2"}, {.id = 3, .address = "127.0.0.1:3"}},
        .n = 2};
    if (!claims_believe_caller(&server, m) || m->process == 2)
        return;
    /* Gossip from an unknown process must not change the address of a node. */
    struct roster merged = ours;
    (void)roster_merge(&merged, &m->roster);
    for (const struct roster_row *row = ours.row; row < ours.row + ours.n; row++) {
        const struct roster_claim *now = &roster_find(&merged, row->claim.id)->claim;
        FUZZ_HOLDS(now->id == 0 || strcmp(now->peer, row->claim.peer) == 0);
    }
}

static void check_exchange(const struct gossip_message *m, const struct net_frame *f)
{
    struct net_revoked *revoked;
    struct gossip_link link;
    struct net_conn *conn = (void *)&link; /* This pointer is never dereferenced. */
    char error[256];
    FUZZ_HOLDS(net_revoked_open(&revoked, NULL, error) == 0);
    struct gossip *g = gossip_new(&m->cluster, revoked);
    FUZZ_HOLDS(g != NULL);
    gossip_merge(g, &ours);
    gossip_link_open(&link, g, NULL, conn);
    gossip_link_answered(&link, conn, f);
    (void)gossip_link_is_outdated(&link);
    gossip_claim(g, &ours.row[0].claim);
    (void)gossip_link_is_outdated(&link);
    check_sent(gossip_answer(g, NULL, m, link.rivals));
    gossip_free(g);
    net_revoked_close(revoked);
}

static void check_merge(const struct roster *from)
{
    struct roster roster = {0};
    struct cluster_conf conf = {.nodes = {{.id = 1}, {.id = 3}}, .n_nodes = 2};
    (void)roster_merge(&roster, from);
    FUZZ_HOLDS(!roster_merge(&roster, from));
    (void)cluster_conf_follow(&conf, &roster);
    FUZZ_HOLDS(conf.n_nodes >= 1 && conf.n_nodes <= LEDGER_NODES_MAX);
    for (unsigned i = 1; i < conf.n_nodes; i++)
        FUZZ_HOLDS(conf.nodes[i - 1].id < conf.nodes[i].id);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct gossip_message m;
    base_log_open("fuzz", BASE_LOG_ERROR);
    if (!gossip_decode(data, n, &m)) {
        check_retirement(data, n);
        return 0;
    }
    struct net_frame *f = gossip_encode(&m);
    FUZZ_HOLDS(f && f->len <= n && memcmp(f->bytes, data, f->len) == 0);
    check_exchange(&m, f);
    net_frame_free(f);
    check_claims(&m);
    check_merge(&m.roster);
    return 0;
}
