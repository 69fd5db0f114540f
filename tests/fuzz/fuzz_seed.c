/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the messages that seed a new node with another node's data. The first byte selects what
 * the rest of the input is: a request, a response, or a list of corruptions to apply during a whole
 * seeding from real nodes. A corruption is a message's number, a two-byte offset, and the new byte.
 *
 * - A valid request or response has exactly one encoding.
 * - No message crashes the source or the new node.
 * - Seeding either reproduces the source's hash chain, or leaves a directory on which no node can
 *   start.
 */
#include "ledger/copy/seed_node.h"
#include "ledger/copy/seed_server.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "proto/base/log.h"
#include "tests/fuzz/fuzz.h"
#include "tests/replay/fixture.h"

#include <errno.h>
#include <unistd.h>

enum { SOURCES = 2 };

static char root[PATH_MAX];
static const struct proto_uuid cluster = {{7, 7, 7}};

/* The two source nodes have the same log. Node 1 is the leader, and has the newer checkpoint. */
static struct source {
    char path[PATH_MAX];
    struct fixture fixture;
    struct data_dir dir;
    struct seed_server *server;
} sources[SOURCES];

struct changes {
    struct fuzz_source list;
    unsigned messages;
};

static void close_sources(void)
{
    for (struct source *s = sources; s < sources + SOURCES; s++) {
        seed_server_stop(s->server);
        data_dir_close(&s->dir);
    }
    files_remove(root);
}

/* The files go to /dev/shm if possible, where fsync takes no time. */
static void open_sources(void)
{
    struct store_why why;
    base_log_open("fuzz", BASE_LOG_ERROR);
    (void)files_path(access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp", "hf-fuzz-XXXXXX", root);
    FUZZ_HOLDS(mkdtemp(root) != NULL);
    for (unsigned i = 0; i < SOURCES; i++) {
        struct source *s = &sources[i];
        const struct fixture_options options = {.rounds = 6, .per_entry = 1, .tail = 1 + 2 * i};
        fixture_make(files_path(root, i == 0 ? "1" : "2", s->path), &options, &s->fixture);
        FUZZ_HOLDS(data_dir_open(&s->dir, s->path, NULL, NULL, &why) == 0);
        const struct seed_server_config config = {
            .data = s->path, .log = s->dir.log, .state = s->dir.state, .id = {cluster, 0, 1 + i}};
        FUZZ_HOLDS(seed_server_start(&s->server, &config) == 0);
    }
    FUZZ_HOLDS(atexit(close_sources) == 0);
}

/* The result is valid until the next call. */
static struct proto_writer answer_of(uint64_t node, const struct proto_seed_ask *q)
{
    static uint8_t frame[SEED_FRAME_MAX];
    const uint64_t commit = sources[0].fixture.applied;
    const struct seed_standing standing = {
        .term = 99, .leader = 1, .commit = commit, .last = commit, .firm = node == 1};
    struct proto_seed_answer a;
    struct proto_writer w = proto_writer_over(frame, sizeof frame);
    FUZZ_HOLDS(node >= 1 && node <= SOURCES);
    seed_server_answer(sources[node - 1].server, q, &standing, &a);
    proto_seed_answer_put(&w, &a);
    struct proto_reader r = proto_reader_over(frame, w.n);
    FUZZ_HOLDS(proto_seed_answer_get(&r, &a));
    return w;
}

static void question(const uint8_t *p, size_t n)
{
    struct proto_seed_ask q;
    uint8_t again[512];
    uint8_t *copy = fuzz_copy(p, n);
    struct proto_reader r = proto_reader_over(copy, n);
    bool wants_digest;
    const uint64_t asker = seed_server_asker(copy, n, &wants_digest);
    if (proto_seed_ask_get(&r, &q) && proto_get_end(&r)) {
        FUZZ_HOLDS(asker == q.node);
        struct proto_writer w = proto_writer_over(again, sizeof again);
        proto_seed_ask_put(&w, &q);
        FUZZ_HOLDS(!w.full && w.n == n && memcmp(again, copy, n) == 0);
        (void)answer_of(1, &q);
    }
    free(copy);
}

static void answer(const uint8_t *p, size_t n)
{
    struct proto_seed_answer a;
    static uint8_t again[SEED_FRAME_MAX];
    uint8_t *copy = fuzz_copy(p, n);
    struct proto_reader r = proto_reader_over(copy, n);
    if (proto_seed_answer_get(&r, &a) && proto_get_end(&r)) {
        struct proto_writer w = proto_writer_over(again, sizeof again);
        proto_seed_answer_put(&w, &a);
        FUZZ_HOLDS(!w.full && w.n == n && memcmp(again, copy, n) == 0);
    }
    free(copy);
}

static struct proto_reader change(struct changes *c, struct proto_writer message)
{
    c->messages++;
    for (struct fuzz_source list = c->list; list.n > 0;) {
        const unsigned number = fuzz_byte(&list);
        const size_t place = fuzz_number(&list, 2) % message.n;
        const uint8_t byte = fuzz_byte(&list);
        if (number % 32 == c->messages)
            message.base[place] = byte;
    }
    return proto_reader_over(message.base, message.n);
}

static int ask(void *ctx, uint64_t node, const struct proto_seed_ask *q,
               struct proto_seed_answer *a, struct store_why *why)
{
    uint8_t bytes[512];
    struct proto_seed_ask got;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_seed_ask_put(&w, q);
    struct proto_reader r = change(ctx, w);
    if (!proto_seed_ask_get(&r, &got))
        return store_why_set(why, -EAGAIN, "no answer");
    r = change(ctx, answer_of(node, &got));
    if (!proto_seed_answer_get(&r, a))
        return store_why_set(why, -EAGAIN, "the answer cannot be read");
    return 0;
}

static void pause_not(void *ctx)
{
    (void)ctx;
}

static void seeding(struct fuzz_source *s)
{
    char data[PATH_MAX], vote[PATH_MAX];
    struct changes changes = {.list = *s};
    struct seed_facts facts;
    struct store_why why;
    (void)files_path(files_path(root, "node", data), "vote", vote);
    const struct seed_config config = {.data = data,
                                       .id = {.cluster = cluster, .node = 3},
                                       .others = {1, 2},
                                       .n_others = 2,
                                       .incarnation = 1,
                                       .patience = 2,
                                       .usage = true,
                                       .link = {.ctx = &changes, .ask = ask, .pause = pause_not}};
    int rv = seed_node(&config, &facts, &why);
    FUZZ_HOLDS(rv <= 0);
    FUZZ_HOLDS(rv == 0 || access(vote, F_OK) != 0); /* after a failure no node can start on it */
    FUZZ_HOLDS(rv == 0 || s->n > 0);
    FUZZ_HOLDS(rv != 0 ||
               memcmp(&facts.chain, &sources[0].fixture.applied_chain, sizeof facts.chain) == 0);
    files_remove(data);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct fuzz_source s = {data, n};
    if (root[0] == '\0')
        open_sources();
    switch (fuzz_byte(&s) % 3) {
    case 0:
        question(s.p, s.n);
        break;
    case 1:
        answer(s.p, s.n);
        break;
    default:
        seeding(&s);
    }
    return 0;
}
