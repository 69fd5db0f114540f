/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/seed_verify.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/seed_digest.h"
#include "ledger/store/files.h"
#include "ledger/store/log_store.h"

#include <errno.h>
#include <inttypes.h>

enum { CHANGED_MAX = 65536 /* records that bring a checkpoint */ };

struct verification {
    struct seed_run *run;
    struct log_store *log;
    struct state_store *state;
    struct disk_machine machine;
    struct log_page page; /* of one answer */
};

/* The code of a failed machine. Memory, disk and version are this node's; for all else, the bytes
 * that other nodes sent are to blame. */
static int blame(int rv)
{
    return rv == 0 || rv == -ENOMEM || rv == -EIO || rv == -ENOTSUP ? rv : -EUCLEAN;
}

/* ---- entries ---- */

static int apply(struct verification *v, const struct log_entry *e, struct store_why *why)
{
    struct core_outcome out;
    int rv = blame(disk_machine_apply(&v->machine, e, &out, why));
    if (rv == 0 && disk_machine_changed(&v->machine) >= CHANGED_MAX)
        rv = disk_machine_checkpoint(&v->machine, why);
    return rv;
}

/* Fetches entries up to `to` from `node`, writes them to the log and applies them. */
static int advance(struct verification *v, uint64_t node, uint64_t to, struct store_why *why)
{
    const struct core_position *at = &v->machine.at;
    const uint64_t from = at->index;
    while (at->index < to) {
        struct proto_seed_ask ask = {
            .kind = SEED_ENTRIES, .at = at->index + 1, .max = SEED_CHUNK_MAX};
        struct proto_seed_answer a;
        int rv = seed_run_ask(v->run, node, &ask, &a, why);
        if (rv == 0)
            rv = seed_read_entries(&a, ask.at, at->term, &v->page, why);
        if (rv)
            return rv;
        uint64_t n = a.count < to - at->index ? a.count : to - at->index;
        const struct log_append append = {v->page.entries, (unsigned)n};
        rv = log_store_append(v->log, &append, 1, why);
        for (uint64_t i = 0; i < n && rv == 0; i++)
            rv = apply(v, &v->page.entries[i], why);
        if (rv)
            return rv;
        if (!seed_run_report(v->run, "entries", at->index - from, to - from))
            return store_why_set(why, -ECANCELED, "interrupted: run it again to continue");
    }
    return 0;
}

/* ---- witnesses: the nodes that the state is compared with ---- */

static int compare(struct verification *v, uint64_t witness, const struct proto_seed_answer *a,
                   struct store_why *why)
{
    struct state_meta meta;
    struct proto_hash own;
    int rv = seed_digest(v->state, &meta, &own, why);
    if (rv)
        return rv;
    const char *what = NULL;
    if (meta.applied_index != a->index || meta.applied_term != a->index_term)
        what = "another term";
    else if (meta.clock_us != a->clock_us)
        what = "another clock";
    else if (memcmp(&meta.chain, &a->chain, sizeof a->chain) != 0)
        what = "another chain";
    else if (memcmp(&own, &a->sum, sizeof own) != 0)
        what = "other records";
    if (!what)
        return 0;
    return store_why_set(why, -EUCLEAN,
                         "node %" PRIu64 " has %s at entry %" PRIu64
                         " than the copy from node %" PRIu64
                         ": one of them has diverged. Run holdfast-replay on both before anything "
                         "else",
                         witness, what, a->index, v->run->facts.source);
}

/* Goes to the witness's checkpoint, which must hold the entry log_end, and compares there. */
static int meet(struct verification *v, uint64_t witness, struct store_why *why)
{
    struct seed_run *r = v->run;
    const uint64_t at = v->machine.at.index, least = at > r->log_end ? at : r->log_end;
    for (unsigned i = 0; i < r->patience; i++) {
        struct proto_seed_ask ask = {.kind = SEED_DIGEST};
        struct proto_seed_answer a;
        int rv = seed_run_ask(r, witness, &ask, &a, why);
        if (rv)
            return rv;
        if (a.index >= least) {
            rv = advance(v, witness, a.index, why); /* the views of `a` end here */
            if (rv == 0)
                rv = disk_machine_checkpoint(&v->machine, why);
            return rv ? rv : compare(v, witness, &a, why);
        }
        (void)store_why_set(why, -EAGAIN,
                            "the checkpoint of node %" PRIu64 " stands at entry %" PRIu64
                            ", entry %" PRIu64 " is needed",
                            witness, a.index, least);
        rv = seed_run_wait(r, why);
        if (rv)
            return rv;
    }
    return -EAGAIN;
}

static int meet_enough(struct verification *v, struct store_why *why)
{
    struct seed_run *r = v->run;
    const unsigned others = r->config->n_others;
    const unsigned wanted = (others + 1) / 2; /* with the source, a majority */
    int rv = 0;
    r->facts.witnesses = 0;
    for (unsigned i = 0; i < r->n_there && r->facts.witnesses < wanted; i++) {
        if (r->there[i] == r->facts.source)
            continue;
        rv = meet(v, r->there[i], why);
        if (rv && rv != -EAGAIN) /* -EAGAIN: another node may be the witness */
            return rv;
        r->facts.witnesses += rv == 0;
    }
    if (r->facts.witnesses >= wanted)
        return 0;
    if (others > 1)
        return rv ? rv : store_why_set(why, -EAGAIN, "too few other nodes to compare with");
    /* A cluster of two: no node but the source can be asked. */
    rv = advance(v, r->facts.source, r->log_end, why);
    return rv ? rv : disk_machine_checkpoint(&v->machine, why);
}

/* ---- the whole ---- */

static int open_parts(struct verification *v, struct store_why *why)
{
    const struct log_store_config log = {.segment_bytes = v->run->config->segment_bytes};
    char path[PATH_MAX];
    int rv = state_store_open(&v->state, files_path(v->run->config->data, "state", path),
                              STATE_STORE_WRITE, NULL, why);
    if (rv == 0)
        rv = log_store_open(&v->log, files_path(v->run->config->data, "log", path), LOG_STORE_WRITE,
                            &log, why);
    const struct disk_machine_config machine = {.store = v->state};
    if (rv == 0)
        rv = blame(disk_machine_open(&v->machine, &machine, why));
    if (rv == 0 && v->machine.at.index < v->run->copy)
        rv = store_why_set(why, -EUCLEAN,
                           "the copy from node %" PRIu64 " is older than the node said",
                           v->run->facts.source);
    return rv;
}

int seed_verify(struct seed_run *r, struct store_why *why)
{
    struct verification v = {.run = r};
    int rv = open_parts(&v, why);
    if (rv == 0)
        rv = meet_enough(&v, why);
    if (rv == 0)
        r->genesis = *core_machine_cluster(v.machine.core);
    r->applied_term = v.machine.at.term;
    r->facts.copied = r->copy;
    r->facts.bytes = r->size;
    r->facts.index = v.machine.at.index;
    r->facts.chain = v.machine.at.chain;
    disk_machine_close(&v.machine);
    state_store_close(v.state);
    log_store_close(v.log);
    log_page_close(&v.page);
    return rv;
}
