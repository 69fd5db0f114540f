/* SPDX-License-Identifier: Apache-2.0
 * A node that is being seeded asks this one for its state and its log. The questions come to the
 * peers' port; the seed thread (ledger/copy/seed_server.h) answers them.
 */
#include "ledger/server/server_state.h"

static void refuse(struct server *s, struct net_frame *request, const char *text)
{
    uint8_t bytes[256];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    const struct proto_seed_answer a = {.format = SEED_FORMAT,
                                        .code = SEED_FAILED,
                                        .text = proto_str_of(text),
                                        .node = s->node.config->id};
    proto_seed_answer_put(&w, &a);
    net_service_answer(request, w.full ? NULL : net_frame_of(bytes, w.n));
}

/* firm: this leader knows of everything that was committed. It does once an entry of its own term
 * is committed. On an idle night nobody proposes one after an election; then it is enough that its
 * whole log is committed. */
static struct seed_standing standing_of(const struct node *n)
{
    const struct view *v = &n->view;
    return (struct seed_standing){.term = v->term,
                                  .leader = v->leader,
                                  .commit = v->commit,
                                  .commit_term = pump_term_of(n->pump, v->commit),
                                  .last = v->last,
                                  .firm = v->leads_firmly ||
                                          (v->role == PUMP_LEADER && v->commit == v->last)};
}

void server_on_seed_request(void *ctx, struct net_frame *request)
{
    struct server *s = ctx;
    const struct seed_standing standing = standing_of(&s->node);
    /* A node that has gone back cannot vouch for what the asker has acknowledged. */
    const bool gone_back = pump_gone_back(s->node.pump)->phase != GONE_BACK_SOUND;
    bool gives =
        s->seeds && !s->node.quarantine.on && !gone_back; /* a wrong state is given to nobody */
    bool digest;
    uint64_t asker = seed_server_asker(request->bytes, request->len, &digest);
    if (asker > 0 && gives && !s->node.failed && !s->ended)
        node_on_seeding(&s->node, server_now(), asker, digest);
    if (!gives || !seed_server_ask(s->seeds, request, request->bytes, request->len, &standing))
        refuse(s, request,
               gives       ? "it is busy"
               : gone_back ? "it has gone back to an old copy of its data"
                           : "its own state is wrong");
}

/* On the seed thread. */
static void on_answer(void *ctx, void *request, const void *answer, size_t n)
{
    (void)ctx;
    net_service_post(request, n > 0 ? net_frame_of(answer, n) : NULL);
}

static uint64_t keep_free(void *ctx, uint64_t total_bytes)
{
    struct server *s = ctx;
    return disk_space_bound(s->node.config, total_bytes);
}

int server_open_seeds(struct server *s)
{
    const struct seed_server_config config = {.data = s->node.config->data,
                                              .log = s->dir.log,
                                              .state = s->dir.state,
                                              .id = server_identity(s->node.config),
                                              .ctx = s,
                                              .keep_free = keep_free,
                                              .on_answer = on_answer};
    if (seed_server_start(&s->seeds, &config) != 0)
        return node_fail(&s->node, NODE_EXIT_FATAL, "threads", "cannot be started");
    return 0;
}
