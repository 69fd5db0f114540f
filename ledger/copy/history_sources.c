/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/history_sources.h"

#include "ledger/copy/seed_run.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>

enum { ONE_ENTRY = 0 }; /* An answer ends with the entry that reaches the wanted bytes. */

/* A node refuses a whole answer for one damaged entry. Shorter answers give those before it. */
static const uint32_t answer_bytes[] = {SEED_CHUNK_MAX, SEED_CHUNK_MAX / 64, ONE_ENTRY};

/* The question names no asker, or the other node would report this one as being seeded.
 * -EIO: the node has answered that it cannot do it. */
static int ask(const struct history_sources *s, uint64_t node, struct proto_seed_ask question,
               struct proto_seed_answer *a, struct store_why *why)
{
    const struct node_identity nobody = {s->config->id.cluster, s->config->id.group, 0};
    *a = (struct proto_seed_answer){0};
    const int rv = seed_ask(&s->config->link, &nobody, node, &question, a, why);
    if (rv && a->code == SEED_FAILED)
        return -EIO;
    return rv;
}

static struct proto_seed_ask entries_from(uint64_t first, uint32_t max_bytes)
{
    return (struct proto_seed_ask){.kind = SEED_ENTRIES, .at = first, .max = max_bytes};
}

/* Finds the node's first entry by bisection. Returns 0 if the node does not answer. */
static uint64_t find_first(struct history_sources *s, uint64_t node)
{
    struct proto_seed_answer a;
    struct store_why why;
    if (ask(s, node, (struct proto_seed_ask){.kind = SEED_HELLO}, &a, &s->silence) != 0)
        return 0;
    if (a.commit < s->end) {
        (void)store_why_set(&s->silence, -EAGAIN, "node %" PRIu64 " is behind", node);
        return 0;
    }
    uint64_t lacks = 0, has = s->end + 1;
    for (uint64_t at = s->end; at > lacks; at = lacks + (has - lacks) / 2) {
        const int rv = ask(s, node, entries_from(at, ONE_ENTRY), &a, &why);
        if (rv == -ESTALE || (rv == 0 && a.count == 0)) {
            lacks = at;
        } else if (rv == 0 || rv == -EIO) {
            has = at;
        } else {
            s->silence = why;
            return 0;
        }
    }
    return has;
}

void history_sources_open(struct history_sources *s, const struct history_config *config,
                          uint64_t end)
{
    *s = (struct history_sources){.config = config, .end = end, .oldest = end + 1};
    for (unsigned i = 0; i < config->n_others; i++) {
        s->first[i] = find_first(s, config->others[i]);
        if (s->first[i] > 0)
            s->oldest = MIN(s->oldest, s->first[i]);
    }
}

void history_sources_close(struct history_sources *s)
{
    log_page_close(&s->page);
}

static int read_from(struct history_sources *s, unsigned i, struct proto_seed_ask question,
                     uint64_t term, struct store_why *why)
{
    const uint64_t node = s->config->others[i];
    struct proto_seed_answer a;
    int rv = ask(s, node, question, &a, why);
    if (rv == -EAGAIN)
        s->first[i] = 0; /* Each further question would wait for its timeout. */
    if (rv == 0)
        rv = seed_read_entries(&a, question.at, term, &s->page, why);
    if (rv == 0)
        s->page.n = (unsigned)MIN(s->page.n, s->end - question.at + 1);
    return rv;
}

int history_sources_read(struct history_sources *s, uint64_t first, uint64_t term,
                         struct store_why *why)
{
    struct store_why cause = s->silence;
    for (size_t k = 0; k < sizeof answer_bytes / sizeof *answer_bytes; k++) {
        for (unsigned i = 0; i < s->config->n_others; i++) {
            if (s->first[i] == 0 || s->first[i] > first)
                continue;
            if (read_from(s, i, entries_from(first, answer_bytes[k]), term, &cause) == 0)
                return 0;
        }
    }
    return store_why_set(why, -EAGAIN, "no node gives entry %" PRIu64 ": %s", first, cause.text);
}
