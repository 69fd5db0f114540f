/* SPDX-License-Identifier: Apache-2.0
 * The deciding part of a node, without a process around it. The test gives it a state from memory
 * and plays the other nodes.
 */
/* core_rig.h defines another struct log_entry. */
#define log_entry rig_log_entry
#include "core_rig.h"
#undef log_entry
#include "ledger/node/consensus.h"
#include "ledger/node/floor.h"
#include "ledger/node/node.h"
#include "ledger/node/propose.h"
#include "ledger/node/trim.h"
#include "ledger/raft/message.h"
#include "proto/message/envelope.h"

enum { SELF = 1, PEER = 2, SENT_MAX = 64 };

struct sent {
    uint64_t to;
    struct message m; /* its pointers are not valid any more */
};

/* The node, and what it has done. */
struct one {
    struct node node;
    struct node_config config;
    struct map map;
    struct rig rig;
    struct pump_now now;
    struct sent sent[SENT_MAX];
    unsigned n_sent;
    uint64_t appended_first, appended_last; /* the last write, until it is persisted; 0: none */
    uint64_t sequence;
    uint32_t flags;     /* of the peers' notices */
    uint64_t ahead;     /* The peers have applied so many entries more than the node. */
    uint64_t old_peer;  /* It knows only the level below the floor; 0: no peer does. */
    uint64_t last_peer; /* nodes 2 to last_peer answer */
    int64_t ahead_us;   /* the peers' clocks minus ours */
    unsigned learned;   /* how often the node told its process where a node is */
    unsigned checkpoints;
    uint64_t checkpoint; /* being written */
    bool changing;       /* by its last status, the configuration is changing ... */
    unsigned members;    /* ... and has so many members */
};
static struct one one;

/* ---- effects ---- */

static int save_term(void *ctx, uint64_t term, uint64_t voted_for, struct store_why *why)
{
    (void)ctx, (void)term, (void)voted_for, (void)why;
    return 0;
}

static int append_entries(void *ctx, const struct log_entry *entries, unsigned n)
{
    (void)ctx;
    assert_int_equal(one.appended_last, 0);
    one.appended_first = entries[0].index;
    one.appended_last = entries[n - 1].index;
    return 0;
}

static int read_entries(void *ctx, uint64_t first, unsigned n, size_t max_bytes,
                        const struct log_entry **out, struct store_why *why)
{
    (void)ctx, (void)first, (void)n, (void)max_bytes, (void)out, (void)why;
    return -EIO; /* the node still has all entries in memory */
}

static void send_message(void *ctx, uint64_t peer, const void *head, size_t head_len,
                         const void *body, size_t body_len)
{
    static struct log_entry entries[MESSAGE_ENTRIES_MAX];
    static uint8_t bytes[PUMP_MESSAGE_TAKE_MAX];
    const char *why;
    (void)ctx;
    memcpy(bytes, head, head_len);
    memcpy(bytes + head_len, body, body_len);
    struct sent *s = &one.sent[one.n_sent++ % SENT_MAX];
    s->to = peer;
    assert_int_equal(message_decode(bytes, head_len + body_len, &s->m, entries, &why), 0);
}

/* Of the answers, only the status is read. */
static void reply(void *ctx, struct request *r, struct net_frame *f)
{
    struct proto_reply_head head;
    struct proto_node_status s;
    uint32_t items;
    (void)ctx;
    assert_non_null(f);
    struct proto_reader in = proto_reader_over(f->bytes, f->len);
    assert_true(proto_reply_open(&in, &head, &items));
    s.facts.n = 0;
    if (r->kind == PROTO_REQUEST_STATUS)
        assert_true(proto_node_status_get(&in, &s));
    one.changing = false;
    one.members = 0;
    for (uint32_t i = 0; i < s.facts.n; i++) {
        one.changing |= proto_str_eq(s.facts.e[i].name, proto_str_of("changing"));
        one.members += proto_str_eq(s.facts.e[i].name, proto_str_of("member"));
    }
    net_frame_free(f);
    request_free(r);
}

static void learn(void *ctx, uint64_t peer, const char *address)
{
    (void)ctx, (void)peer, (void)address;
    one.learned++;
}

static void redial(void *ctx, uint64_t peer)
{
    (void)ctx, (void)peer;
}

static int write_checkpoint(void *ctx, const struct state_changes *changes,
                            const struct state_meta *meta)
{
    (void)ctx, (void)changes;
    one.checkpoints++;
    one.checkpoint = meta->applied_index;
    return 0;
}

static int get(void *ctx, const void *key, size_t klen, const void **value, size_t *vlen)
{
    struct one *o = ctx;
    return map_get(&o->map, key, klen, value, vlen);
}

static int scan(void *ctx, const void *prefix, size_t plen, const void *from, size_t flen,
                state_visit *visit, void *arg)
{
    struct one *o = ctx;
    int rv = 0;
    (void)from, (void)flen;
    for (size_t b = 0; b < MAP_BUCKETS; b++)
        for (struct map_entry *e = o->map.bucket[b]; e && rv == 0; e = e->next)
            if (e->value && e->klen >= plen && memcmp(e->key, prefix, plen) == 0)
                rv = visit(arg, e->key, e->klen, e->value, e->vlen);
    return rv;
}

static int refresh(void *ctx)
{
    (void)ctx;
    return 0;
}

static void random_bytes(void *ctx, void *p, size_t n)
{
    (void)ctx;
    memset(p, 7, n);
}

/* ---- the node ---- */

static void ask_for_node_4(struct rig *g)
{
    struct proto_command c = command(g, PROTO_CMD_cluster_add);
    c.head.org = (struct proto_uuid){{0}};
    c.head.cred = secret(OPERATOR);
    c.body.cluster_add = (struct proto_cluster_add){4, S("127.0.0.1:7003")};
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* A ledger with an open hold, of nodes 1 to 3. grows: an operator has asked for node 4. */
static void make_state(struct state_meta *meta, bool grows)
{
    struct core_position at;
    struct pump_member servers[3];
    char address[3][32];
    rig_begin(&one.rig);
    rig_open(&one.rig);
    rig_ready(&one.rig);
    assert_int_equal(pay(&one.rig, PROTO_CMD_deposit, USD(9), ""), PROTO_OK);
    (void)reserve(&one.rig, 100, USD(1), PROTO_OK);
    if (grows)
        ask_for_node_4(&one.rig);
    assert_int_equal(core_machine_changes(one.rig.m, map_set, &one.map), 0);
    core_machine_position(one.rig.m, &at);
    core_machine_free(one.rig.m);
    *meta = (struct state_meta){.applied_index = at.index,
                                .applied_term = at.term,
                                .clock_us = at.clock_us,
                                .chain = at.chain,
                                .conf = {.index = 1}};
    for (unsigned i = 0; i < 3; i++) {
        (void)snprintf(address[i], sizeof address[i], "127.0.0.1:%u", 7000 + i);
        servers[i] = (struct pump_member){.id = SELF + i, .address = address[i]};
    }
    int n = configuration_encode(servers, 3, meta->conf.data);
    assert_true(n > 0);
    meta->conf.len = (uint32_t)n;
}

static void open_state(uint64_t last_peer, bool grows)
{
    static const struct cluster_node self = {.id = SELF, .peer = "127.0.0.1:7000"};
    struct state_meta meta;
    memset(&one, 0, sizeof one);
    make_state(&meta, grows);
    one.last_peer = last_peer;
    one.config = (struct node_config){.id = SELF,
                                      .self = &self,
                                      .cluster = {.uuid = uuid_of(0xcc)},
                                      .election_timeout_ms = 500,
                                      .heartbeat_ms = 100,
                                      .gather_ms = 4,
                                      .cache_records = 100000,
                                      .checkpoint_ms = 1000,
                                      .checkpoint_records = 1000,
                                      .clock_bound_ms = 500};
    const struct node_io io = {.ctx = &one,
                               .save_term = save_term,
                               .append = append_entries,
                               .read_entries = read_entries,
                               .send = send_message,
                               .reply = reply,
                               .learn = learn,
                               .redial = redial,
                               .write_checkpoint = write_checkpoint,
                               .get = get,
                               .scan = scan,
                               .refresh = refresh,
                               .random = random_bytes};
    const struct log_recovered log = {.term = meta.applied_term,
                                      .incarnation = 1,
                                      .applied_index = meta.applied_index,
                                      .applied_term = meta.applied_term,
                                      .applied_conf = meta.conf};
    const struct node_start start = {.state = &meta, .log = &log};
    one.now = (struct pump_now){.mono_ms = 1000, .wall_us = meta.clock_us};
    assert_int_equal(node_open(&one.node, &one.config, &io, &start), 0);
    assert_int_equal(node_start(&one.node, one.now, &start), 0);
}

static void open_node(uint64_t last_peer)
{
    open_state(last_peer, false);
}

static void close_node(void)
{
    node_close(&one.node);
    map_clear(&one.map);
}

/* A turn of the loop. */
static void turn(void)
{
    if (one.appended_last > 0) {
        uint64_t first = one.appended_first, last = one.appended_last;
        one.appended_last = 0;
        node_on_persisted(&one.node, one.now, first, last);
    }
    node_timers(&one.node, one.now);
    node_propose(&one.node);
    assert_false(one.node.failed);
}

static void pass(uint64_t ms)
{
    one.now.mono_ms += ms;
    one.now.wall_us += (int64_t)ms * 1000;
}

/* The node gets the message `m` from a peer. chain: the peer's chain at the entry that the node
 * applied last; NULL: the same as the node's. */
static void hear(uint64_t peer, const struct raft_message *m, unsigned kind,
                 const struct proto_hash *chain)
{
    uint8_t bytes[1024];
    struct core_position at;
    core_machine_position(one.node.machine, &at);
    const uint32_t level = peer == one.old_peer ? PROTO_LEVEL_FLOOR - 1 : PROTO_LEVEL_FLOOR;
    const struct message_head head = {.cluster = one.config.cluster.uuid,
                                      .from = peer,
                                      .to = SELF,
                                      .incarnation = 1,
                                      .sequence = ++one.sequence,
                                      .clock_us = one.now.wall_us + one.ahead_us,
                                      .notice = {.level = level,
                                                 .flags = one.flags,
                                                 .applied = at.index + one.ahead,
                                                 .index = at.index,
                                                 .chain = chain ? *chain : at.chain}};
    size_t n = message_put_head(bytes, &head, kind);
    struct proto_writer w = proto_writer_over(bytes + n, sizeof bytes - n);
    message_put_body(&w, m, NULL, 0, (struct proto_str){0});
    node_on_message(&one.node, one.now, bytes, n + w.n);
}

static const struct raft_message note = {.type = (enum raft_message_type)MESSAGE_NOTICE};

/* The peers grant every vote and store every entry. chain: as in hear. */
static void answer(const struct proto_hash *chain)
{
    unsigned n = one.n_sent;
    one.n_sent = 0;
    for (unsigned i = 0; i < n; i++) {
        const struct raft_message q = one.sent[i].m.raft;
        struct raft_message a = {.type = RAFT_REQUEST_VOTE_RESULT};
        if (one.sent[i].to > one.last_peer)
            continue;
        if (q.type == RAFT_REQUEST_VOTE) {
            a.request_vote_result.term = q.request_vote.term;
            a.request_vote_result.vote_granted = true;
            a.request_vote_result.pre_vote = q.request_vote.pre_vote;
        } else if (q.type == RAFT_APPEND_ENTRIES) {
            a.type = RAFT_APPEND_ENTRIES_RESULT;
            a.append_entries_result.term = q.append_entries.term;
            a.append_entries_result.last_log_index =
                q.append_entries.prev_log_index + q.append_entries.n_entries;
        } else {
            continue;
        }
        hear(one.sent[i].to, &a, a.type, chain);
    }
}

static void lead(void)
{
    for (unsigned i = 0; i < 100 && one.node.view.role != PUMP_LEADER; i++) {
        answer(NULL);
        turn();
        pass(node_wait_ms(&one.node));
    }
    assert_int_equal(one.node.view.role, PUMP_LEADER);
}

/* How often the loop turns in so much time, while peers answer with this chain. */
static unsigned turns_in(uint64_t ms, const struct proto_hash *chain)
{
    unsigned turns = 0;
    for (const uint64_t end = one.now.mono_ms + ms; one.now.mono_ms < end && turns < 10000;
         turns++) {
        answer(chain);
        turn();
        pass(node_wait_ms(&one.node));
    }
    return turns;
}

static const struct proto_hash other = {{0x66}};

/* A dispute may last until a third node is heard. */
static void F50_a_node_in_dispute_waits(void **state)
{
    (void)state;
    open_node(PEER);
    hear(PEER, &note, MESSAGE_NOTICE, &other);
    assert_int_equal(one.node.divergence.verdict, DIVERGENCE_DISPUTED);
    assert_in_range(turns_in(10000, &other), 10, 1000);
    assert_int_equal(one.checkpoints, 0); /* a disputed state is not written to disk */
    close_node();
}

static void F50_a_leader_in_dispute_waits_with_holds_that_are_due(void **state)
{
    (void)state;
    open_node(PEER);
    lead();
    hear(PEER, &note, MESSAGE_NOTICE, &other);
    assert_int_equal(one.node.divergence.verdict, DIVERGENCE_DISPUTED);
    one.now.wall_us += 10 * MINUTE;
    assert_true(core_machine_next_expiry(one.node.machine) < one.now.wall_us);
    assert_in_range(turns_in(10000, &other), 10, 1000);
    assert_int_equal(one.node.view.role, PUMP_LEADER);
    close_node();
}

/* Nobody takes over the leadership that it offers. */
static void F7_a_leader_whose_clock_is_out_waits_with_holds_that_are_due(void **state)
{
    (void)state;
    open_node(PEER + 1);
    lead();
    one.ahead_us = -MINUTE;
    one.now.wall_us += 10 * MINUTE;
    assert_in_range(turns_in(10000, NULL), 10, 1000);
    assert_int_equal(one.node.clock.verdict, CLOCK_OUT);
    assert_true(core_machine_next_expiry(one.node.machine) < one.now.wall_us);
    assert_int_equal(one.node.view.role, PUMP_LEADER);
    close_node();
}

static void F64_two_nodes_alone_whose_clocks_are_far_apart_decide_nothing(void **state)
{
    (void)state;
    open_node(PEER);
    lead();
    (void)turns_in(1000, NULL);
    const uint64_t last = pump_last_index(one.node.pump);
    one.now.wall_us += 24 * 60 * MINUTE; /* the hold is due */
    one.ahead_us = -24 * 60 * MINUTE;
    assert_in_range(turns_in(5000, NULL), 5, 500);
    assert_int_equal(one.node.clock.verdict, CLOCK_APART);
    assert_int_equal(one.node.view.role, PUMP_LEADER); /* the other one would know no more */
    assert_int_equal(pump_last_index(one.node.pump), last);
    one.ahead_us = -MINUTE / 2;
    (void)turns_in(2000, NULL);
    assert_int_equal(one.node.clock.verdict, CLOCK_DOUBTFUL);
    assert_true(pump_last_index(one.node.pump) > last);
    close_node();
}

/* An entry without commands. */
static uint64_t submit_entry(void)
{
    uint8_t bytes[128];
    uint64_t index, term;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    const struct proto_batch_header h = {
        .format = PROTO_LOG_FORMAT, .machine = PROTO_MACHINE_VERSION, .stamp_us = one.now.wall_us};
    proto_batch_begin(&w, &h, 0);
    node_pump_result(&one.node, pump_submit(one.node.pump, one.now, bytes, w.n, &index, &term));
    assert_false(one.node.failed);
    return index;
}

static unsigned sent_of(unsigned type)
{
    unsigned n = 0;
    for (unsigned i = 0; i < one.n_sent; i++)
        n += one.sent[i].m.raft.type == type;
    return n;
}

/* Consensus would wait for such a node itself, often in vain. */
static void F7_a_leader_whose_clock_is_out_waits_for_an_heir_with_the_whole_log(void **state)
{
    (void)state;
    open_node(PEER + 1);
    lead();
    (void)turns_in(1000, NULL);
    (void)submit_entry();
    one.now.wall_us += MINUTE;
    one.ahead_us = -MINUTE;
    one.node.clock.next_ms = one.now.mono_ms;
    turn();
    assert_int_equal(one.node.clock.verdict, CLOCK_OUT);
    assert_int_equal(pump_transferee(one.node.pump), 0);
    answer(NULL); /* now they have the whole log */
    turn();
    assert_int_not_equal(pump_transferee(one.node.pump), 0);
    assert_int_equal(sent_of(RAFT_TIMEOUT_NOW), 1);
    close_node();
}

static void ask_status(void)
{
    uint8_t bytes[256];
    struct request_refusal refusal;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    const struct proto_request_head head = {.version = PROTO_ENVELOPE_VERSION,
                                            .cluster = one.config.cluster.uuid,
                                            .kind = PROTO_REQUEST_STATUS};
    proto_request_begin(&w, &head, 0);
    struct net_frame *f = net_frame_of(bytes, w.n);
    assert_non_null(f);
    struct request *r = request_open(f, &one.config.cluster.uuid, 0, &refusal);
    assert_non_null(r);
    node_on_request(&one.node, one.now, r);
}

/* An operator who acts on it earlier may start the node on an empty directory; if the removal is
 * then taken back, that node has a vote and has forgotten everything. */
static void F43_a_node_is_gone_once_that_is_committed(void **state)
{
    (void)state;
    struct pump_member m[PUMP_SERVERS_MAX];
    uint64_t index;
    open_node(PEER);
    lead();
    one.now.wall_us += 10 * MINUTE; /* the hold is due: the leader proposes an entry */
    (void)turns_in(1000, NULL);
    ask_status();
    assert_int_equal(one.members, 3);
    assert_false(one.changing);
    assert_int_equal(pump_members(one.node.pump, m), 3);
    assert_int_equal(pump_change(one.node.pump, one.now, m, 2, &index), 0);
    turn(); /* our own write is done */
    ask_status();
    assert_int_equal(one.members, 2);
    assert_true(one.changing);
    (void)turns_in(1000, NULL);
    ask_status();
    assert_int_equal(one.members, 2);
    assert_false(one.changing);
    close_node();
}

/* Adds an entry that only nodes up to last_peer store, and waits for a checkpoint with it. */
static void add_entry(void)
{
    uint64_t index = submit_entry();
    (void)turns_in(TRIM_FOLLOWER_MS / 2, NULL);
    if (one.checkpoint < index) {
        node_on_checkpoint(&one.node, one.now, one.checkpoint);
        node_start_checkpoint(&one.node);
    }
    assert_true(one.checkpoint >= index);
    node_on_checkpoint(&one.node, one.now, one.checkpoint);
    node_on_wanted(&one.node, one.now, UINT64_MAX);
}

static enum proto_code admitted(const struct proto_command *c)
{
    char reason[PROTO_REASON_MAX];
    struct node *n = &one.node;
    n->members.admitted = false;
    return members_admit(&n->members, &n->view, &one.config.cluster, c, reason);
}

/* A node that needs entries from before the leader's log answers, but cannot follow. If it were one
 * of only two voters, nothing could be committed. */
static void F43_who_is_behind_the_trimmed_log_is_not_well(void **state)
{
    (void)state;
    struct proto_command c = {.head.kind = PROTO_CMD_cluster_remove};
    open_node(PEER + 1);
    one.node.trail = 1;
    lead();
    one.now.wall_us += 10 * MINUTE;
    (void)turns_in(1000, NULL);
    c.body.cluster_remove.node = PEER;
    assert_int_equal(admitted(&c), PROTO_OK);
    uint64_t known = pump_last_index(one.node.pump);
    one.last_peer = PEER;
    for (unsigned i = 0; i < 5; i++)
        add_entry();
    assert_true(pump_first(one.node.pump) > known + 1);
    hear(PEER + 1, &note, MESSAGE_NOTICE, NULL);
    assert_int_equal(admitted(&c), PROTO_CLUSTER_NOT_READY);
    c.body.cluster_remove.node = PEER + 1;
    assert_int_equal(admitted(&c), PROTO_OK);
    close_node();
}

/* Nodes that it has not heard yet would count as short of space. */
static void F43_a_new_leader_hears_the_others_before_it_refuses(void **state)
{
    (void)state;
    open_node(PEER + 1);
    for (unsigned i = 0; i < 5000 && one.node.view.role != PUMP_LEADER; i++) {
        one.node.disk.next_ms = one.now.mono_ms + 1;
        answer(NULL);
        turn();
        pass(node_wait_ms(&one.node));
    }
    assert_int_equal(one.node.view.role, PUMP_LEADER);
    assert_int_equal(one.node.disk.next_ms, one.node.view.leader_ms + DISK_SPACE_HEARD_MS);
    close_node();
}

/* It may have started with a cluster.conf that lacks a node whose vote it needs. Its role changes
 * all the time meanwhile. */
static void F43_a_node_that_is_not_elected_goes_on_learning_where_the_others_are(void **state)
{
    (void)state;
    open_node(PEER + 1);
    turn();
    assert_int_equal(one.learned, 2);
    while (one.now.mono_ms < 10000) {
        one.node.view.role = PUMP_LEADER; /* so the next turn finds another role */
        (void)node_role_changed(&one.node);
        turn();
        pass(100);
    }
    assert_true(one.learned >= 8);
    close_node();
}

/* The leader that accepted it may die before it has changed the configuration. */
static void F43_an_accepted_change_of_members_outlives_its_leader(void **state)
{
    (void)state;
    struct pump_member m[PUMP_SERVERS_MAX];
    open_state(PEER + 1, true);
    lead();
    assert_int_equal(pump_members(one.node.pump, m), 3);
    (void)turns_in(1000, NULL);
    assert_int_equal(pump_members(one.node.pump, m), 4);
    assert_int_equal(m[3].id, PEER + 2);
    assert_string_equal(m[3].address, "127.0.0.1:7003");
    assert_true(m[3].joining);
    (void)turns_in(10000, NULL); /* it is carried out only once */
    assert_int_equal(pump_members(one.node.pump, m), 4);
    close_node();
}

/* Only the kind matters, so the ledger may refuse the command. */
static void ask_for(enum proto_command_kind kind)
{
    uint8_t bytes[512], encoded[256];
    struct request_refusal refusal;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_writer item = proto_writer_over(encoded, sizeof encoded);
    const struct proto_request_head head = {.version = PROTO_ENVELOPE_VERSION,
                                            .cluster = one.config.cluster.uuid,
                                            .kind = PROTO_REQUEST_COMMANDS};
    struct proto_command c = command(&one.rig, kind);
    if (kind == PROTO_CMD_extend)
        c.body.extend.ttl_us = 1; /* Without it, this would be a renewal, which needs level 14. */
    assert_true(proto_command_put(&item, &c));
    proto_request_begin(&w, &head, 1);
    proto_put_bin(&w, encoded, item.n);
    struct request *r =
        request_open(net_frame_of(bytes, w.n), &one.config.cluster.uuid, 0, &refusal);
    assert_non_null(r);
    node_on_request(&one.node, one.now, r);
}

/* Sends so many commands in each millisecond, and rests. Returns the entries that they took. */
static uint64_t entries_for(enum proto_command_kind kind, unsigned commands, unsigned ms)
{
    const uint64_t before = pump_last_index(one.node.pump);
    for (unsigned at = 0; at < ms + 100; at++) {
        for (unsigned i = 0; i < commands && at < ms; i++)
            ask_for(kind);
        memset(&one.node.crowds, 0, sizeof one.node.crowds); /* Refusals stay in the log. */
        turn();
        answer(NULL);
        turn();
        if (intake_waiting(&one.node.intake) > 0)
            assert_in_range(node_wait_ms(&one.node), 1, one.config.gather_ms);
        pass(1);
    }
    assert_int_equal(intake_waiting(&one.node.intake) + one.node.intake.flights, 0);
    return pump_last_index(one.node.pump) - before;
}

static void assert_shares_entries(enum proto_command_kind kind)
{
    assert_int_equal(entries_for(kind, 2, PROPOSE_BURST), PROPOSE_BURST);
    assert_in_range(entries_for(kind, 2, 400), 100, 100 + PROPOSE_BURST + 1);
    assert_int_equal(entries_for(kind, 1, 400), 400);
    assert_int_equal(entries_for(kind, PROPOSE_ENOUGH, 100), 100);
}

static void F43_only_steady_load_of_several_clients_waits_to_share_entries(void **state)
{
    (void)state;
    open_node(PEER);
    lead();
    (void)turns_in(1000, NULL);
    assert_shares_entries(PROTO_CMD_settle);
    assert_shares_entries(PROTO_CMD_release);
    close_node();
}

static void F43_a_hold_starts_an_entry_at_once_and_takes_waiting_settles_along(void **state)
{
    (void)state;
    open_node(PEER);
    lead();
    (void)turns_in(1000, NULL);
    assert_int_equal(entries_for(PROTO_CMD_reserve, 2, 400), 400);
    assert_int_equal(entries_for(PROTO_CMD_extend, 2, 400), 400);
    for (unsigned i = 0; i < 2 * PROPOSE_BURST && intake_waiting(&one.node.intake) == 0; i++) {
        ask_for(PROTO_CMD_settle);
        ask_for(PROTO_CMD_release);
        turn();
        answer(NULL);
        turn();
    }
    assert_int_equal(intake_waiting(&one.node.intake), 2);
    assert_int_equal(entries_for(PROTO_CMD_reserve, 1, 1), 1);
    close_node();
}

static void F43_a_configured_gather_time_applies_to_all_commands(void **state)
{
    (void)state;
    open_node(PEER);
    lead();
    (void)turns_in(1000, NULL);
    one.config.gather_given = true;
    assert_shares_entries(PROTO_CMD_reserve);
    assert_shares_entries(PROTO_CMD_deposit);
    one.config.gather_ms = 0;
    assert_int_equal(entries_for(PROTO_CMD_settle, 2, 400), 400);
    close_node();
}

static bool tells_of_courier(void)
{
    struct notice told = {0};
    node_pump_io(&one.node).notice(&one.node, PEER, &told);
    return (told.flags & NOTICE_COURIER) != 0;
}

static void F20_only_the_leader_passes_on_the_heartbeat_of_a_courier(void **state)
{
    (void)state;
    open_node(PEER);
    one.flags = NOTICE_COURIER;
    hear(PEER, &note, MESSAGE_NOTICE, NULL);
    assert_true(core_machine_hears_courier(one.node.machine, one.now.wall_us));
    assert_false(tells_of_courier());
    lead();
    (void)turns_in(2000, NULL);
    assert_false(tells_of_courier());
    core_machine_courier_heard(one.node.machine, one.now.wall_us);
    assert_true(tells_of_courier());
    close_node();
}

/* ---- the floor. The node's state has level 1. ---- */

/* Runs the loop with the floor for so long. */
static void keep_floor(struct floor *f, uint64_t ms)
{
    for (const uint64_t end = one.now.mono_ms + ms; one.now.mono_ms < end; pass(10)) {
        answer(NULL);
        turn();
        floor_turn(f, &one.node);
    }
}

static void F118_a_leader_raises_the_level_once_a_silent_node_counts_as_down(void **state)
{
    (void)state;
    struct floor f = {0};
    open_node(PEER);
    lead();
    keep_floor(&f, VIEW_SILENT_MS / 2);
    assert_int_equal(core_machine_level(one.node.machine), PROTO_LEVEL_FIRST);
    keep_floor(&f, VIEW_SILENT_MS);
    assert_int_equal(core_machine_level(one.node.machine), PROTO_LEVEL_FLOOR);
    close_node();
}

static void F118_a_leader_yields_to_a_node_that_does_not_know_the_floor(void **state)
{
    (void)state;
    struct floor f = {0};
    open_node(PEER + 1);
    one.old_peer = PEER + 1;
    lead();
    keep_floor(&f, 300);
    assert_int_equal(pump_transferee(one.node.pump), one.old_peer);
    keep_floor(&f, 3 * VIEW_SILENT_MS);
    assert_int_equal(core_machine_level(one.node.machine), PROTO_LEVEL_FIRST);
    close_node();
}

/* Returns whether the node asks for votes within ten seconds, while node 2 leads and raises nothing. */
static bool follower_campaigns(uint64_t old_peer, uint64_t ahead)
{
    struct floor f = {0};
    struct core_position at;
    open_node(PEER);
    one.old_peer = old_peer;
    one.ahead = ahead;
    core_machine_position(one.node.machine, &at);
    const struct raft_message heartbeat = {.type = RAFT_APPEND_ENTRIES,
                                           .append_entries = {.term = at.term + 1,
                                                              .prev_log_index = at.index,
                                                              .prev_log_term = at.term,
                                                              .leader_commit = at.index}};
    bool campaigns = false;
    for (unsigned i = 0; i < 100 && !campaigns; i++) {
        one.n_sent = 0;
        hear(PEER, &heartbeat, heartbeat.type, NULL);
        turn();
        floor_turn(&f, &one.node);
        campaigns = sent_of(RAFT_REQUEST_VOTE) > 0;
        pass(100);
    }
    close_node();
    return campaigns;
}

static void F118_a_follower_takes_over_only_from_a_leader_that_knows_the_floor(void **state)
{
    (void)state;
    assert_true(follower_campaigns(0, 0));
    assert_false(follower_campaigns(PEER, 0));
}

/* The entries that it lacks may have raised the level. */
static void F118_a_follower_that_is_behind_starts_no_election(void **state)
{
    (void)state;
    assert_false(follower_campaigns(0, 1000));
}

/* `cluster set-time` is the remedy, and it needs the raised level. */
static void F118_the_level_rises_while_the_time_of_the_ledger_is_months_ahead(void **state)
{
    (void)state;
    struct floor f = {0};
    open_node(PEER + 1);
    one.now.wall_us -= 90 * 24 * 60 * MINUTE;
    lead();
    keep_floor(&f, VIEW_SILENT_MS);
    assert_int_equal(core_machine_level(one.node.machine), PROTO_LEVEL_FLOOR);
    close_node();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F43_a_new_leader_hears_the_others_before_it_refuses),
        cmocka_unit_test(F43_a_node_that_is_not_elected_goes_on_learning_where_the_others_are),
        cmocka_unit_test(F43_only_steady_load_of_several_clients_waits_to_share_entries),
        cmocka_unit_test(F43_a_hold_starts_an_entry_at_once_and_takes_waiting_settles_along),
        cmocka_unit_test(F43_a_configured_gather_time_applies_to_all_commands),
        cmocka_unit_test(F20_only_the_leader_passes_on_the_heartbeat_of_a_courier),
        cmocka_unit_test(F50_a_node_in_dispute_waits),
        cmocka_unit_test(F50_a_leader_in_dispute_waits_with_holds_that_are_due),
        cmocka_unit_test(F43_a_node_is_gone_once_that_is_committed),
        cmocka_unit_test(F43_who_is_behind_the_trimmed_log_is_not_well),
        cmocka_unit_test(F43_an_accepted_change_of_members_outlives_its_leader),
        cmocka_unit_test(F7_a_leader_whose_clock_is_out_waits_with_holds_that_are_due),
        cmocka_unit_test(F64_two_nodes_alone_whose_clocks_are_far_apart_decide_nothing),
        cmocka_unit_test(F7_a_leader_whose_clock_is_out_waits_for_an_heir_with_the_whole_log),
        cmocka_unit_test(F118_a_leader_raises_the_level_once_a_silent_node_counts_as_down),
        cmocka_unit_test(F118_a_leader_yields_to_a_node_that_does_not_know_the_floor),
        cmocka_unit_test(F118_a_follower_takes_over_only_from_a_leader_that_knows_the_floor),
        cmocka_unit_test(F118_a_follower_that_is_behind_starts_no_election),
        cmocka_unit_test(F118_the_level_rises_while_the_time_of_the_ledger_is_months_ahead),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
