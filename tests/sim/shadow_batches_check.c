/* SPDX-License-Identifier: Apache-2.0
 * Compares what the machine answers about batches and notes with the shadow.
 */
#include "tests/sim/shadow_rows.h"

static struct proto_str wanted_object;

/* An object can be longer than a row here. So it is compared apart, and only a wrong one stays. */
ROW_IS(batch_row, v.api = v.price = (struct proto_str){0}; v.tiers.n = 0;
       v.object = proto_str_of(proto_str_eq(v.object, wanted_object) ? "" : "differs"))
ROW_IS(batch_quota_row, (void)v)

static bool has_batch(const struct shadow *s, struct proto_answer *a, const struct shadow_batch *b,
                      bool for_key)
{
    const struct shadow_org *o = &s->org[b->hold->org];
    struct proto_batch_row row = b->row;
    row.provider = proto_str_of(b->provider.s);
    row.id = proto_str_of(for_key && row.guessed ? "" : b->id.s);
    const bool has_object = for_key && row.id.n > 0 && s->clock_us <= b->opened_us + 45 * DAY;
    wanted_object = shadow_object(b->object_at, has_object ? b->object_n : 0);
    row.due_us = b->due_us ? b->due_us - s->behind_us : 0;
    row.cancel = !proto_batch_ended(row.state) &&
                 (o->paused || o->key[row.key].revoked || o->key[row.key].given_up);
    return batch_row_is(a, &row);
}

/* key NULL: the operator asks. */
static const char *list_differs(const struct shadow *s, struct core_machine *m, unsigned org,
                                const struct shadow_cred *key)
{
    struct proto_answer a =
        shadow_ask(m, (struct proto_query_head){.kind = PROTO_QUERY_batches,
                                                .org = shadow_org_id(org),
                                                .cred = key ? key->hash : s->operator_hash});
    if (key && a.code != PROTO_OK) /* the key does not work now */
        return NULL;
    for (const struct shadow_batch *b = s->batch + s->batches; b-- > s->batch;) {
        if (b->hold->org != org)
            continue;
        if (!shadow_batch_is_kept(s, b))
            break;
        if (key && !shadow_batch_is_own(s, b, key) &&
            (!s->quota[org].shared_list || shadow_batch_is_closed(s, b, key)))
            continue;
        if (!has_batch(s, &a, b, key != NULL))
            return why;
    }
    return a.n > 0 ? "the machine lists more batches" : NULL;
}

static const char *quota_differs(const struct shadow *s, struct core_machine *m, unsigned org)
{
    const struct proto_batch_quota_row row = shadow_quota_row(s, org);
    struct proto_answer a = shadow_ask(m, (struct proto_query_head){.kind = PROTO_QUERY_batch_quota,
                                                                    .org = shadow_org_id(org),
                                                                    .cred = s->operator_hash});
    return batch_quota_row_is(&a, &row) ? NULL : why;
}

static bool is_before(const struct shadow *s, const struct shadow_batch *a,
                      const struct shadow_batch *b)
{
    if (a->due_us != b->due_us)
        return a->due_us < b->due_us;
    if (a->hold->org != b->hold->org)
        return s->org[a->hold->org].number < s->org[b->hold->org].number;
    return a < b;
}

static const char *due_differ(const struct shadow *s, struct core_machine *m)
{
    const struct shadow_service *poller = shadow_service_with(s, PROTO_SERVICE_BATCHES);
    const struct shadow_batch *last = NULL;
    if (!poller)
        return NULL;
    struct proto_answer a = shadow_ask(
        m, (struct proto_query_head){.kind = PROTO_QUERY_batches_due, .cred = poller->hash});
    for (unsigned n = 0; n < PROTO_BATCH_DUE_ROWS; n++) {
        const struct shadow_batch *next = NULL;
        for (const struct shadow_batch *b = s->batch; b < s->batch + s->batches; b++)
            if (b->due_us && b->due_us <= s->clock_us && (!last || is_before(s, last, b)) &&
                (!next || is_before(s, b, next)))
                next = b;
        if (!next)
            break;
        if (!has_batch(s, &a, next, false))
            return why;
        last = next;
    }
    return a.n > 0 ? "the machine has more batches that are due" : NULL;
}

/* How many notes of the shadow the row has: 0 or 1. */
static unsigned matches(const struct shadow *s, unsigned org, const struct proto_note_row *row)
{
    for (const struct shadow_note *n = s->note; n < s->note + s->notes; n++)
        if (n->org == org && n->kind == row->kind && shadow_note_is_there(s, n) &&
            (n->subject == 0 || n->subject == row->subject) && shadow_name_is(&n->id, row->id) &&
            shadow_name_is(&n->text, row->text))
            return 1;
    return 0;
}

static const char *notes_differ(const struct shadow *s, struct core_machine *m, unsigned org,
                                unsigned kind)
{
    struct proto_answer a = shadow_ask(m, (struct proto_query_head){.kind = PROTO_QUERY_notes,
                                                                    .org = shadow_org_id(org),
                                                                    .cred = s->operator_hash,
                                                                    .of = kind});
    unsigned missing = 0;
    struct proto_str bytes;
    for (const struct shadow_note *n = s->note; n < s->note + s->notes; n++)
        missing += n->org == org && n->kind == kind && shadow_note_is_there(s, n);
    while (a.n-- > 0 && proto_answer_row(&a, &bytes)) {
        struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
        struct proto_note_row row;
        if (!proto_note_row_get(&r, &row) || matches(s, org, &row) != (row.text.n > 0))
            return "the machine has a note that the shadow lacks";
        const struct shadow_key *key = &s->org[org].key[kind == PROTO_NOTE_key ? row.subject : 0];
        if (kind == PROTO_NOTE_key && (row.team != key->team || row.blocked != key->blocked))
            return "a key has another team, or is blocked otherwise";
        missing -= row.text.n > 0;
    }
    return missing > 0 ? "the machine lacks a note" : NULL;
}

const char *shadow_batches_differ(const struct shadow *s, struct core_machine *m)
{
    if (shadow_level(s) < PROTO_LEVEL_BATCHES)
        return NULL;
    const char *fault = due_differ(s, m);
    const unsigned org = (unsigned)(s->index % SHADOW_FIRST_ORGS);
    if (!fault)
        fault = list_differs(s, m, org, NULL);
    const struct shadow_cred *key = s->creds > 0 ? &s->cred[s->index % s->creds] : NULL;
    if (!fault && key && s->org[key->org].batches > 0)
        fault = list_differs(s, m, key->org, key);
    if (!fault && shadow_level(s) >= 8 && s->index % 5 == 0)
        fault = quota_differs(s, m, org);
    return fault ? fault
                 : notes_differ(s, m, org, 1 + s->index / SHADOW_FIRST_ORGS % PROTO_NOTE_LAST);
}
