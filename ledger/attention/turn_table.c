/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/turn_table.h"

#include "proto/base/bytes.h"
#include "proto/message/codes.h"

#include <stdlib.h>

enum {
    RECENT_MS = 600000, /* This is twice the time for which a note can give a discount. */
    OLD_MS = 3600000,
    ROW_BYTES = PROTO_TURN_SEALED + 64,
};

struct note {
    uint64_t put_ms, ended_index;
    uint32_t owner;
    uint16_t claims;
    char sealed[PROTO_TURN_SEALED];
};

/* The names stand together, so that a search reads few cache lines. */
struct turn_set {
    unsigned n;
    struct proto_uuid names[TURN_WAYS];
    struct note notes[TURN_WAYS];
};

static struct turn_set *set_of(const struct turn_table *t, const struct proto_uuid *name)
{
    return &t->sets[base_get_le(name->b, sizeof(uint32_t)) % TURN_SETS];
}

static struct note *find(struct turn_set *set, const struct proto_uuid *name)
{
    for (unsigned i = 0; i < set->n; i++)
        if (proto_uuid_eq(&set->names[i], name))
            return &set->notes[i];
    return NULL;
}

/* ---- writing ---- */

static bool limits_discounts(const struct note *note, uint64_t now_ms)
{
    return note->ended_index != 0 && now_ms - note->put_ms < RECENT_MS;
}

/* Of a full set, the note with the highest rank makes room for a note of `writer`. */
static unsigned rank_of(const struct turn_set *set, const struct note *note, uint32_t writer,
                        uint64_t now_ms)
{
    if (now_ms - note->put_ms >= OLD_MS)
        return UINT32_MAX;
    unsigned owned = note->owner == writer;
    for (unsigned i = 0; i < TURN_WAYS; i++)
        owned += set->notes[i].owner == note->owner;
    return 2 * owned + !limits_discounts(note, now_ms);
}

/* Returns NULL if the new note must be dropped. */
static struct note *make_room(struct turn_set *set, uint32_t writer, uint64_t now_ms)
{
    if (set->n < TURN_WAYS)
        return &set->notes[set->n++];
    struct note *victim = set->notes;
    unsigned highest = 0;
    for (struct note *note = set->notes; note < set->notes + TURN_WAYS; note++) {
        const unsigned rank = rank_of(set, note, writer, now_ms);
        if (rank > highest || (rank == highest && note->put_ms < victim->put_ms)) {
            victim = note;
            highest = rank;
        }
    }
    if (victim->owner == writer && limits_discounts(victim, now_ms))
        return NULL;
    return victim;
}

/* A request may arrive twice. Its second copy must not reset the note's counts. */
static void put(struct turn_table *t, const struct proto_turn_put *p, uint32_t owner,
                uint64_t now_ms)
{
    struct turn_set *set = set_of(t, &p->name);
    struct note *note = find(set, &p->name);
    if (note == NULL)
        note = make_room(set, owner, now_ms);
    else if (!p->replaces || memcmp(note->sealed, p->sealed.p, sizeof note->sealed) == 0)
        return;
    if (note == NULL)
        return;
    set->names[note - set->notes] = p->name;
    *note = (struct note){.put_ms = now_ms, .ended_index = p->ended_index, .owner = owner};
    memcpy(note->sealed, p->sealed.p, sizeof note->sealed);
}

/* ---- reading ---- */

static void add_row(struct proto_writer *rows, const struct proto_uuid *name,
                    const struct note *note, uint64_t now_ms)
{
    uint8_t bytes[ROW_BYTES];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    const struct proto_turn_row row = {.name = *name,
                                       .sealed = {note->sealed, sizeof note->sealed},
                                       .age_ms = now_ms - note->put_ms,
                                       .claims = note->claims,
                                       .ended_index = note->ended_index};
    proto_turn_row_put(&w, &row);
    proto_put_bin(rows, bytes, w.n);
}

/* Returns the number of rows. */
static uint32_t execute(struct turn_table *t, const struct proto_turn_request *r,
                        const struct turn_now *now, struct proto_writer *rows)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < r->names.n && n < PROTO_TURN_ROWS; i++) {
        const struct proto_uuid *name = &r->names.e[i].name;
        struct note *note = find(set_of(t, name), name);
        if (note == NULL)
            continue;
        add_row(rows, name, note, now->mono_ms);
        n++;
        if (r->end != PROTO_TURN_NOT_ENDED)
            note->ended_index = now->applied_index;
        if (r->end == PROTO_TURN_LEFT && note->claims < UINT16_MAX)
            note->claims++;
    }
    for (uint32_t i = 0; i < r->puts.n; i++)
        put(t, &r->puts.e[i], r->owner, now->mono_ms);
    return n;
}

static bool decode(struct proto_str bytes, struct proto_turn_request *r)
{
    struct proto_reader in = proto_reader_over(bytes.p, bytes.n);
    if (!proto_turn_request_get(&in, r) || !proto_get_end(&in) || r->end > PROTO_TURN_BROKEN)
        return false;
    for (uint32_t i = 0; i < r->puts.n; i++)
        if (r->puts.e[i].sealed.n != PROTO_TURN_SEALED)
            return false;
    return true;
}

void turn_table_answer(struct turn_table *t, struct proto_str request, const struct turn_now *now,
                       struct proto_writer *answer)
{
    if (t->term != now->term)
        turn_table_close(t);
    t->term = now->term;
    if (t->sets == NULL) /* Without memory, the answer has no rows. */
        t->sets = calloc(TURN_SETS, sizeof *t->sets);

    uint8_t bytes[PROTO_TURN_ROWS * ROW_BYTES];
    struct proto_writer rows = proto_writer_over(bytes, sizeof bytes);
    struct proto_turn_request r;
    uint16_t code = PROTO_OK;
    uint32_t n = 0;
    if (!decode(request, &r))
        code = PROTO_MALFORMED;
    else if (t->sets != NULL)
        n = execute(t, &r, now, &rows);
    (void)proto_answer_put(answer, code, 0, n, bytes, rows.n);
}

void turn_table_close(struct turn_table *t)
{
    free(t->sets);
    t->sets = NULL;
}
