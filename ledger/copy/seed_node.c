/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/seed_node.h"

#include "ledger/copy/history.h"
#include "ledger/copy/seed_fetch.h"
#include "ledger/copy/seed_verify.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "ledger/store/origin.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>

enum {
    PATIENCE = 300,
    TRIES = 5, /* of both steps, when a node stops answering */
};

/* ---- the cluster ---- */

/* As many as a majority. Then one of every majority in which this node may have taken part is among
 * them, and they are enough to copy from and to compare with. */
unsigned seed_nodes_needed(unsigned n_others)
{
    const unsigned majority = (n_others + 1) / 2 + 1;
    return majority < n_others ? majority : n_others;
}

static void note_answer(struct seed_run *r, uint64_t node, uint64_t commit)
{
    unsigned at = r->n_there++;
    for (; at > 0 && r->commit[at - 1] < commit; at--) {
        r->there[at] = r->there[at - 1];
        r->commit[at] = r->commit[at - 1];
    }
    r->there[at] = node;
    r->commit[at] = commit;
}

/* Asks every node once. true: there is a leader of the highest term, and enough nodes answered. */
static bool ask_cluster(struct seed_run *r, struct store_why *why)
{
    const struct seed_config *c = r->config;
    const unsigned enough = seed_nodes_needed(c->n_others);
    uint64_t leader_term = 0;
    r->n_there = 0;
    r->term = r->log_end = r->facts.leader = 0;
    for (unsigned i = 0; i < c->n_others; i++) {
        struct proto_seed_ask ask = {.kind = SEED_HELLO};
        struct proto_seed_answer a;
        if (seed_run_ask(r, c->others[i], &ask, &a, why) != 0)
            continue;
        note_answer(r, c->others[i], a.commit);
        if (a.term > r->term)
            r->term = a.term;
        if (a.firm && a.leader == c->others[i] && a.term > leader_term) {
            leader_term = a.term;
            r->facts.leader = a.leader;
            r->log_end = a.last;
        }
    }
    if (r->n_there < enough) {
        const struct store_why silent = *why; /* why the last of them did not answer */
        (void)store_why_set(why, -EAGAIN, "%u of %u other nodes answer, %u are needed (%.200s)",
                            r->n_there, c->n_others, enough, silent.text);
        return false;
    }
    if (r->facts.leader != 0 && leader_term == r->term)
        return true;
    (void)store_why_set(why, -EAGAIN,
                        "no node leads and knows what is committed (%u of %u other nodes answer)",
                        r->n_there, c->n_others);
    return false;
}

static int find_cluster(struct seed_run *r, struct store_why *why)
{
    for (unsigned i = 0; i < r->patience; i++) {
        if (ask_cluster(r, why))
            return 0;
        int rv = seed_run_wait(r, why);
        if (rv)
            return rv;
    }
    return -EAGAIN;
}

/* The node whose state is copied. A copy that was begun is continued if its source answers.
 * Otherwise each attempt takes another node, and the leader last, because it has the most work. */
static void choose_source(struct seed_run *r)
{
    uint64_t order[SEED_OTHERS_MAX + 1];
    unsigned n = 0;
    for (unsigned i = 0; i < r->n_there; i++) {
        if (r->copy > 0 && r->there[i] == r->facts.source)
            return;
        if (r->there[i] != r->facts.leader)
            order[n++] = r->there[i];
    }
    order[n++] = r->facts.leader;
    r->copy = 0;
    r->facts.source = order[r->attempt++ % n];
}

/* ---- the directory ---- */

static void remove_part(const struct seed_run *r, const char *part)
{
    char path[PATH_MAX];
    files_remove(files_path(r->config->data, part, path));
}

static int begin(struct seed_run *r, int *lock, struct store_why *why)
{
    char path[PATH_MAX];
    struct stat st;
    if (r->config->n_others == 0)
        return store_why_set(why, -EINVAL, "the cluster has no other node");
    if (strlen(r->config->data) > PATH_MAX - 128)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", r->config->data);
    if (stat(files_path(r->config->data, "seed", path), &st) == 0) {
        int rv = data_dir_resume(r->config->data, lock, why);
        if (rv)
            return rv;
        rv = seed_fetch_resume(r, why);
        if (rv)
            data_dir_release(*lock);
        return rv;
    }
    int rv = data_dir_begin(r->config->data, lock, why);
    if (rv)
        return rv;
    rv = files_make_dir(path, why);
    if (rv) { /* or the next run would find a directory that is not empty */
        remove_part(r, "LOCK");
        data_dir_release(*lock);
    }
    return rv;
}

static int prepare_history(const struct seed_run *r, struct store_why *why)
{
    char path[PATH_MAX];
    const struct seed_config *c = r->config;
    const int rv = files_make_dir(files_path(c->data, HISTORY_FOLDER, path), why);
    if (rv && rv != -EEXIST)
        return rv;
    return origin_ensure(c->data, &c->id.cluster, &r->genesis, why);
}

static int finish(struct seed_run *r, int lock, struct store_why *why)
{
    /* This node may have voted in the current term and forgotten it. Its vote is now for itself, so
     * nobody else gets it. */
    const struct node_vote vote = {.term = r->term > r->applied_term ? r->term : r->applied_term,
                                   .voted_for = r->config->id.node,
                                   .incarnation = r->config->incarnation};
    int rv = data_dir_end_or_keep(r->config->data, lock, &r->config->id, &vote, why);
    if (rv == 0)
        remove_part(r, "seed");
    return rv;
}

/* ---- the whole ---- */

/* A store with gaps is better than none. Money does not depend on reports, so none will do, too. */
static int copy_usage(struct seed_run *r, struct store_why *why)
{
    int rv = seed_fetch_usage(r, 0, why);
    if (rv == -ENODATA) {
        r->facts.gap = *why;
        rv = seed_fetch_usage(r, UINT32_MAX, why);
    }
    return rv == -ENODATA ? 0 : rv;
}

/* -EAGAIN: a node did not answer; another call continues from here. */
static int try_once(struct seed_run *r, struct store_why *why)
{
    int rv = find_cluster(r, why);
    if (rv)
        return rv;
    if (!r->installed) {
        choose_source(r);
        rv = seed_fetch(r, why);
    }
    return rv ? rv : seed_verify(r, why);
}

int seed_node(const struct seed_config *config, struct seed_facts *out, struct store_why *why)
{
    struct seed_run r = {.config = config,
                         .patience = config->patience ? config->patience : PATIENCE};
    int lock = -1;
    int rv = begin(&r, &lock, why);
    if (rv)
        return rv;
    rv = -EAGAIN;
    for (unsigned i = 0; rv == -EAGAIN && i < TRIES; i++)
        rv = try_once(&r, why);
    if (rv == 0 && config->usage)
        rv = copy_usage(&r, why);
    if (rv == 0)
        rv = prepare_history(&r, why);
    *out = r.facts;
    if (rv == 0)
        return finish(&r, lock, why);
    if (rv == -EUCLEAN || rv == -ESTALE) { /* what was fetched is wrong, or cannot be continued */
        static const char *const parts[] = {HISTORY_FOLDER, "ORIGIN",         "seed", "state",
                                            "log",          "usage.restored", "LOCK"};
        for (unsigned i = 0; i < sizeof parts / sizeof *parts; i++)
            remove_part(&r, parts[i]);
    }
    data_dir_release(lock);
    return rv;
}
