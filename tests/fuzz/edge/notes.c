/* SPDX-License-Identifier: Apache-2.0
 * The leader's table of turn notes, which the tests' ledger lacks. An input can damage its answers.
 */
#include "ledger/attention/turn_table.h"
#include "tests/fuzz/edge/rig.h"
#include "tests/fuzz/fuzz.h"

#include <sys/queue.h>

struct answer {
    STAILQ_ENTRY(answer) next;
    ledger_done *done;
    void *arg;
    uint8_t *bytes;
    size_t n;
};

static STAILQ_HEAD(, answer) waiting = STAILQ_HEAD_INITIALIZER(waiting);
static struct turn_table table;
static struct fuzz_source damage;

void rig_notes_damage(struct proto_str changes)
{
    damage = (struct fuzz_source){(const uint8_t *)changes.p, changes.n};
}

static void apply_damage(struct answer *a)
{
    for (struct fuzz_source s = damage; s.n > 0;) {
        const size_t at = fuzz_number(&s, 2) % a->n;
        a->bytes[at] ^= fuzz_byte(&s);
    }
}

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
__typeof__(ledger_client_query) __real_ledger_client_query, __wrap_ledger_client_query;
/* NOLINTEND(bugprone-reserved-identifier) */

/* Each input has a new key, so it finds no notes of earlier inputs. */
int __wrap_ledger_client_query(struct ledger_client *c, const struct proto_query *query, bool stale,
                               unsigned timeout_ms, ledger_done *done, void *arg)
{
    if (query->head.kind != PROTO_QUERY_edges || query->head.of != PROTO_EDGES_TURNS)
        return __real_ledger_client_query(c, query, stale, timeout_ms, done, arg);
    uint8_t bytes[PROTO_TURN_MESSAGE_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    const struct turn_now now = {.term = 1, .mono_ms = uv_now(rig.ctx->loop)};
    turn_table_answer(&table, query->report, &now, &w);
    struct answer *a = malloc(sizeof *a);
    FUZZ_HOLDS(!w.full && w.n > 0 && a != NULL);
    *a = (struct answer){.done = done, .arg = arg, .bytes = fuzz_copy(bytes, w.n), .n = w.n};
    apply_damage(a);
    STAILQ_INSERT_TAIL(&waiting, a, next);
    return 0;
}

bool rig_notes_answer(void)
{
    struct answer *a = STAILQ_FIRST(&waiting);
    if (a == NULL)
        return false;
    STAILQ_REMOVE_HEAD(&waiting, next);
    struct proto_answer decoded;
    struct ledger_answer result = {.outcome = LEDGER_UNAVAILABLE, .detail = ""};
    const char *error;
    if (proto_answer_get(a->bytes, a->n, &decoded, &error)) {
        result.outcome = LEDGER_ANSWERED;
        result.answer = &decoded;
    }
    if (a->done != NULL)
        a->done(a->arg, &result);
    free(a->bytes);
    free(a);
    return true;
}
