/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/compare.h"

#include "proto/wire/hash.h"
#include "tools/replay/digest.h"
#include "tools/replay/execute.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

enum { STOP = 1 }; /* of a visit; the verdict has the reason */

struct comparison {
    struct replay *r;
    struct state_reader *view;   /* of the node's state */
    uint64_t ours;               /* records of the machine */
    uint64_t matched;            /* of these, equal in the state */
    uint64_t dead;               /* of these, deleted from the state, and rightly so */
    uint64_t theirs;             /* records of the state */
    uint64_t forgotten;          /* of these, dead ones that the machine no longer has */
    uint8_t last[STATE_KEY_MAX]; /* key that was counted last */
    size_t last_n;
    /* The sorted SHA-256 hashes of the machine's keys, if all its records are in memory. Only made
     * when the state has more records than were matched. */
    struct proto_hash *key;
    size_t keys;
};

static int fail_record(struct comparison *c, const char *what, const void *key, size_t klen,
                       const void *value, size_t vlen)
{
    char text[400];
    struct proto_text t = proto_text_over(text, sizeof text);
    core_record_print(&t, key, klen, value, vlen);
    if (t.n == 0)
        proto_text_hex(&t, key, klen < 64 ? klen : 64);
    (void)replay_fail(&c->r->verdict, REPLAY_MISMATCH, 0, "at entry %" PRIu64 " %s: %s",
                      c->r->machine.at.index, what, text);
    return STOP;
}

/* ---- the machine's records in the state ---- */

static int match(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct comparison *c = ctx;
    const void *theirs;
    size_t n;
    c->ours++;
    int rv = state_reader_get(c->view, key, klen, &theirs, &n);
    if (rv == -ENOENT) {
        if (!core_record_dead(key, klen, value, vlen, c->r->machine.at.clock_us))
            return fail_record(c, "the state lacks a record", key, klen, value, vlen);
        c->dead++;
        return 0;
    }
    if (rv) {
        (void)replay_fail(&c->r->verdict, rv == -EIO ? REPLAY_UNUSABLE : REPLAY_MISMATCH, 0,
                          "the state cannot be read: %s", strerror(-rv));
        return STOP;
    }
    if (n != vlen || (vlen > 0 && memcmp(theirs, value, vlen) != 0))
        return fail_record(c, "the state has another value than the log gives", key, klen, value,
                           vlen);
    c->matched++;
    return 0;
}

static bool match_all(struct comparison *c)
{
    struct replay *r = c->r;
    int rv = 0;
    if (!r->scratch)
        rv = core_machine_visit(r->machine.core, match, c);
    else if (replay_spill(r)) /* then the scratch has them all */
        rv = state_reader_scan(&r->machine.view, NULL, 0, NULL, 0, match, c);
    if (rv < 0)
        (void)replay_fail(&r->verdict, REPLAY_UNUSABLE, 0,
                          "the records of the machine cannot be read: %s", strerror(-rv));
    return !r->verdict.set;
}

/* ---- the state's records in the machine ---- */

/* A machine that began at a backup, or has swept its scratch store, lacks some dead records. */
static bool is_forgotten(struct replay *r, const void *key, size_t klen, const void *value,
                         size_t vlen)
{
    const void *ours;
    size_t n;
    return (r->facts.start.index > 0 || r->machine.sweep.swept > 0) &&
           core_record_dead(key, klen, value, vlen, r->machine.at.clock_us) &&
           state_reader_get(&r->machine.view, key, klen, &ours, &n) == -ENOENT;
}

/* Also checks that the keys ascend: damaged pages could lead a scan in circles. */
static int count(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct comparison *c = ctx;
    size_t n = klen < c->last_n ? klen : c->last_n;
    int order = n > 0 ? memcmp(key, c->last, n) : 0;
    if (klen == 0 || klen > sizeof c->last ||
        (c->last_n > 0 && (order < 0 || (order == 0 && klen <= c->last_n)))) {
        (void)replay_fail(&c->r->verdict, REPLAY_MISMATCH, 0,
                          "the records of the state are out of order");
        return STOP;
    }
    memcpy(c->last, key, klen);
    c->last_n = klen;
    c->theirs++;
    if (is_forgotten(c->r, key, klen, value, vlen))
        c->forgotten++;
    return 0;
}

static int hash_order(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct proto_hash));
}

static int note_key(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct comparison *c = ctx;
    (void)vlen;
    if (value)
        proto_sha256_of(key, klen, &c->key[c->keys++]);
    return 0;
}

static int find_foreign(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct comparison *c = ctx;
    struct proto_hash hash;
    const void *ours;
    size_t n;
    if (is_forgotten(c->r, key, klen, value, vlen))
        return 0;
    proto_sha256_of(key, klen, &hash);
    bool known = c->r->scratch ? state_reader_get(&c->r->machine.view, key, klen, &ours, &n) == 0
                               : bsearch(&hash, c->key, c->keys, sizeof hash, hash_order) != NULL;
    return known ? 0
                 : fail_record(c, "the state has a record that the log does not give", key, klen,
                               value, vlen);
}

/* Also computes the digest, which is that of the machine if the comparison succeeds. */
static bool scan(struct comparison *c, state_visit *visit)
{
    int rv = replay_digest_scan(&c->r->machine, c->view, visit, c, &c->r->facts.digest);
    if (rv < 0)
        (void)replay_fail(&c->r->verdict, REPLAY_MISMATCH, 0, "the state cannot be read: %s",
                          strerror(-rv));
    return rv == 0;
}

static bool find_all_foreign(struct comparison *c)
{
    if (c->r->scratch)
        return scan(c, find_foreign);
    c->key = calloc(c->ours + 1, sizeof *c->key);
    if (!c->key)
        return REPLAY_FAIL(&c->r->verdict, REPLAY_UNUSABLE, 0, "no memory to compare records");
    bool ok = core_machine_visit(c->r->machine.core, note_key, c) == 0;
    qsort(c->key, c->keys, sizeof *c->key, hash_order);
    ok = ok && scan(c, find_foreign);
    free(c->key);
    return ok;
}

static bool compare_records(struct replay *r, struct state_reader *view)
{
    struct comparison c = {.r = r, .view = view};
    bool ok = match_all(&c) && scan(&c, count) &&
              (c.theirs == c.matched + c.forgotten || find_all_foreign(&c));
    r->facts.records = c.matched;
    r->facts.records_dead = c.dead;
    if (r->machine.sweep.swept > c.forgotten)
        r->facts.records_dead += r->machine.sweep.swept - c.forgotten;
    return ok;
}

/* ---- the position ---- */

static bool compare_position(struct replay *r, const struct state_meta *m)
{
    const struct core_position *p = &r->machine.at;
    const struct log_conf *conf = &r->machine.conf;
    const char *what = NULL;
    if (m->applied_term != p->term)
        what = "term";
    else if (m->clock_us != p->clock_us)
        what = "clock";
    else if (memcmp(&m->chain, &p->chain, sizeof p->chain) != 0)
        what = "chain";
    else if (m->conf.index != conf->index || m->conf.len != conf->len ||
             memcmp(m->conf.data, conf->data, conf->len) != 0)
        what = "configuration";
    if (!what)
        return true;
    char theirs[PROTO_HASH_TEXT], ours[PROTO_HASH_TEXT];
    return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, r->facts.confirmed + 1,
                       "%s at entry %" PRIu64 ": the state (term %" PRIu64 ", clock %" PRId64
                       ", chain %s) is not what the log gives (%" PRIu64 ", %" PRId64 ", %s)",
                       what, p->index, m->applied_term, m->clock_us,
                       proto_hash_print(&m->chain, theirs), p->term, p->clock_us,
                       proto_hash_print(&p->chain, ours));
}

/* ---- the books ---- */

static bool compare_book(struct replay *r, const struct replay_book *k, struct core_machine *m,
                         const char *where)
{
    const struct replay_tally *y = &k->tally[REPLAY_NOW];
    struct core_balances b;
    char org[PROTO_UUID_TEXT];
    proto_uuid_print(&k->org, org);
    int rv = core_machine_balances(m, &k->org, &b);
    if (rv)
        return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0, "org %s is not in %s: %s", org, where,
                           strerror(-rv));
    for (int a = 0; a < CORE_ACCOUNTS; a++)
        if (b.account[a] != y->account[a])
            return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0,
                               "org %s, account %s at entry %" PRIu64 ": its transactions sum to "
                               "%" PRId64 " nano-dollars, %s has %" PRId64,
                               org, core_account_name((enum core_account)a), r->machine.at.index,
                               y->account[a], where, b.account[a]);
    if (y->sum == replay_tally_balance(y) && replay_tally_zero(y) == 0)
        return true;
    return REPLAY_FAIL(&r->verdict, REPLAY_MISMATCH, 0, "org %s: its books do not add up", org);
}

bool replay_compare_books(struct replay *r, struct core_machine *m, const char *where)
{
    for (const struct replay_book *k = r->books.first; k; k = k->next)
        if (!compare_book(r, k, m, where))
            return false;
    return true;
}

/* The accounts as the node would read them after a restart. */
static bool compare_disk(struct replay *r, struct state_reader *view)
{
    const struct core_config config = {.backing = disk_machine_backing(view)};
    struct core_machine *disk = NULL;
    int rv = core_machine_new(&disk, &config, &r->machine.at);
    if (rv)
        return REPLAY_FAIL(&r->verdict, rv == -ENOMEM ? REPLAY_UNUSABLE : REPLAY_MISMATCH, 0,
                           "no machine can start from the state: %s", strerror(-rv));
    bool ok = replay_compare_books(r, disk, "the state");
    core_machine_free(disk);
    return ok;
}

bool replay_compare(struct replay *r, struct state_reader *view, const struct state_meta *meta)
{
    r->facts.open_holds = core_machine_open_holds(r->machine.core);
    return replay_compare_books(r, r->machine.core, "the machine") && compare_position(r, meta) &&
           compare_records(r, view) && compare_disk(r, view);
}
