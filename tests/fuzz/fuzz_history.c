/* SPDX-License-Identifier: Apache-2.0
 * What a node gets while it fetches its history. The input chooses the answers of two other nodes.
 * Their entries have valid checksums, so that they reach the later checks. Whatever they send, the
 * node's log still opens, keeps its own entry, and never gains an entry 1 with another chain.
 */
#include "ledger/copy/history.h"
#include "ledger/store/entry_codec.h"
#include "ledger/store/files.h"
#include "tests/fuzz/fuzz.h"

#include <errno.h>
#include <unistd.h>

enum {
    OWN_INDEX = 7,
    OWN_TERM = 5,
    ENTRIES_MAX = 8,
    PAYLOAD_MAX = ENTRY_CONF_MAX + 1,
    ATTEMPTS = 2
};
enum answer { SOUND, SILENT, REFUSED, FLIPPED, MISCOUNTED, ANSWERS };

struct peers {
    struct fuzz_source input;
    uint64_t first;
    uint8_t bytes[ENTRIES_MAX * (ENTRY_SEQUENCE_HEAD + PAYLOAD_MAX)];
};

static void put_entries(struct peers *p, uint64_t first, struct proto_seed_answer *a)
{
    a->count = 1U + fuzz_byte(&p->input) % ENTRIES_MAX;
    for (uint32_t i = 0; i < a->count; i++) {
        size_t n;
        struct log_entry e = {.index = first + i, .term = fuzz_byte(&p->input)};
        e.kind = fuzz_byte(&p->input);
        e.data = fuzz_piece(&p->input, PAYLOAD_MAX, &n);
        e.len = (uint32_t)n;
        a->bytes.n += (uint32_t)entry_sequence_put(p->bytes + a->bytes.n, &e);
    }
}

static int ask(void *ctx, uint64_t node, const struct proto_seed_ask *q,
               struct proto_seed_answer *a, struct store_why *why)
{
    struct peers *p = ctx;
    *a = (struct proto_seed_answer){.format = SEED_FORMAT,
                                    .node = node,
                                    .commit = OWN_INDEX,
                                    .count = q->at >= p->first,
                                    .text = {"", 0},
                                    .bytes = {(const char *)p->bytes, 0}};
    if (q->max <= 1)
        return 0;
    const unsigned answer = fuzz_byte(&p->input) % ANSWERS;
    if (answer == SILENT)
        return store_why_set(why, -EAGAIN, "no answer");
    put_entries(p, q->at, a);
    if (answer == REFUSED)
        a->code = fuzz_byte(&p->input);
    else if (answer == FLIPPED)
        p->bytes[fuzz_byte(&p->input)] ^= 1;
    else if (answer == MISCOUNTED)
        a->count = (uint32_t)fuzz_number(&p->input, 4);
    return 0;
}

static struct log_store *open_log(const char *dir)
{
    char path[PATH_MAX];
    struct log_store *log;
    struct log_conf *confs;
    struct store_why why;
    unsigned n;
    FUZZ_HOLDS(log_store_open(&log, files_path(dir, "log", path), LOG_STORE_WRITE, NULL, &why) ==
               0);
    FUZZ_HOLDS(log_store_confs(log, &confs, &n, &why) == 0);
    free(confs);
    return log;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    char dir[PATH_MAX];
    struct history_facts facts;
    struct store_why why;
    struct peers peers = {.input = {data, n}};
    /* The files go to /dev/shm if possible, where fsync takes no time. */
    (void)files_path(access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp", "hf-fuzz-XXXXXX", dir);
    FUZZ_HOLDS(mkdtemp(dir) != NULL);
    struct history_config config = {.data = dir,
                                    .log = open_log(dir),
                                    .applied = {OWN_INDEX, OWN_TERM, 0, {{1}}},
                                    .others = {1, 2},
                                    .n_others = 2,
                                    .link = {.ctx = &peers, .ask = ask},
                                    .cache_records = 100};
    const struct log_entry own = {.index = OWN_INDEX, .term = OWN_TERM, .kind = ENTRY_BARRIER};
    FUZZ_HOLDS(log_store_append(config.log, &(struct log_append){&own, 1}, 1, &why) == 0);
    for (unsigned i = 0; i < ATTEMPTS; i++) {
        peers.first = fuzz_byte(&peers.input) % (OWN_INDEX + 1);
        FUZZ_HOLDS(history_fetch(&config, &facts, &why) <= 0);
        const uint64_t first = log_store_first(config.log);
        log_store_close(config.log);
        config.log = open_log(dir);
        FUZZ_HOLDS(first > 1 && log_store_first(config.log) == first);
        FUZZ_HOLDS(log_store_last(config.log) == OWN_INDEX);
        FUZZ_HOLDS(log_store_term(config.log, OWN_INDEX) == OWN_TERM);
    }
    log_store_close(config.log);
    files_remove(dir);
    return 0;
}
