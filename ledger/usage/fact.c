/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/fact.h"
#include "ledger/core/bill.h"
#include "proto/message/release_reason.h"
#include "proto/models/routing_suffix.h"

_Static_assert(sizeof(struct usage_fact) + USAGE_WHO_MAX + 1 + PROTO_NAME_MAX + 16 <=
                   USAGE_FACT_MAX,
               "the longest fact");

static const struct proto_str none;

static uint8_t *put_name(uint8_t *p, struct proto_str name)
{
    *p++ = (uint8_t)name.n;
    return name.n > 0 ? mempcpy(p, name.p, name.n) : p;
}

static const uint8_t *skip_names(const uint8_t *p, unsigned n)
{
    for (; n > 0; n--)
        p += 1 + *p;
    return p;
}

static struct proto_str name_at(const uint8_t *p)
{
    return (struct proto_str){(const char *)p + 1, *p};
}

/* p: behind the reason and the note. */
static void finish(struct usage_fact *f, uint8_t *p)
{
    memset(p, 0, 8);
    f->size = (uint16_t)((p - (uint8_t *)f + 7) & ~7);
}

/* Of its names, its note and the zeros behind them. */
static const uint8_t *end_of(const struct usage_fact *f)
{
    return (const uint8_t *)f + f->size - (f->utc_offset == USAGE_DAYS_FOLLOW ? 8 : 0);
}

/* Most commands make one fact, so the ordinal is near the fact's own number in the entry. The note
 * has the difference, which compresses to nearly nothing. 0: it is too large. */
enum { PLACE_BIAS = 128 };

static uint32_t number_in_entry(const struct usage_fact *f)
{
    return (uint32_t)f->id & ((1u << USAGE_ID_BITS) - 1);
}

static uint8_t place_note(const struct usage_fact *f, uint32_t ordinal)
{
    const uint32_t note = PLACE_BIAS + ordinal - number_in_entry(f);
    return note <= UINT8_MAX ? (uint8_t)note : 0;
}

/* The earlier tries of a call follow the place: this byte, which MessagePack never uses, their
 * length, and their bytes. */
enum { TRIES_MARK = 0xc1, TRIES_HEAD = 2 };
_Static_assert(PROTO_TRIES_BYTES <= UINT8_MAX, "the length of the tries is one byte");

/* If all names are very long, the tries have no room. */
static uint8_t *put_tries(const struct usage_fact *f, uint8_t *p, struct proto_str tries)
{
    const size_t used = (size_t)(p - (const uint8_t *)f);
    if (tries.n == 0 || used + TRIES_HEAD + tries.n > USAGE_FACT_MAX - 2 * sizeof(int64_t))
        return p;
    *p++ = TRIES_MARK;
    return put_name(p, tries);
}

static struct proto_str tries_at(const struct usage_fact *f, const uint8_t *p)
{
    const ptrdiff_t left = end_of(f) - p;
    if (left < TRIES_HEAD || p[0] != TRIES_MARK || left < TRIES_HEAD + p[1])
        return none;
    return name_at(p + 1);
}

/* The last notes of a call that has ended. */
struct last_notes {
    struct proto_str bill; /* encoded */
    uint64_t request;
};

/* If all names are very long, these notes have no room. */
static uint8_t *put_last_notes(const struct usage_fact *f, uint8_t *p, struct last_notes notes)
{
    const size_t room = USAGE_FACT_MAX - 2 * sizeof(int64_t) - (size_t)(p - (const uint8_t *)f);
    struct proto_writer w = proto_writer_over(p, room);
    if (notes.bill.n == 0 && notes.request == 0)
        return p;
    proto_put_bin(&w, notes.bill.p, notes.bill.n);
    if (notes.request != 0)
        proto_put_uint(&w, notes.request);
    return w.full ? p : p + w.n;
}

/* Returns where the notes go on behind the place and the tries. It may be beyond their end. */
static const uint8_t *behind_tries(const struct usage_fact *f)
{
    const uint8_t *note = skip_names(f->names, USAGE_NAMES + 1) + (f->event != PROTO_EVENT_OPENED);
    const struct proto_str tries = tries_at(f, note);
    return tries.n > 0 ? note + TRIES_HEAD + tries.n : note;
}

static struct last_notes last_notes_of(const struct usage_fact *f)
{
    struct last_notes notes = {.bill = none};
    const uint8_t *note = behind_tries(f);
    if (f->event == PROTO_EVENT_REFUSED || f->event >= PROTO_EVENT_ADJUSTED || note >= end_of(f))
        return notes;
    struct proto_reader r = proto_reader_over(note, (size_t)(end_of(f) - note));
    struct proto_reader behind = r;
    struct proto_provisional_row skipped;
    if (proto_provisional_row_get(&behind, &skipped))
        r = behind;
    if (!proto_get_bin(&r, &notes.bill, PROTO_BILL_BYTES))
        return (struct last_notes){.bill = none};
    if (!proto_get_uint(&r, &notes.request, UINT64_MAX))
        notes.request = 0;
    return notes;
}

/* A bill is stored with only the difference between each count and what the fact's own figures let
 * expect. That is mostly 0, so the bills of one model are equal, and compress to nearly nothing. */
static uint64_t expected_units(const struct usage_fact *f, unsigned unit)
{
    if (unit == PROTO_UNIT_input)
        return (uint64_t)f->input - f->cached;
    if (unit == PROTO_UNIT_cache_read)
        return f->cached;
    return unit == PROTO_UNIT_output ? f->output : 0;
}

/* After finish. */
static void put_days(struct usage_fact *f, int64_t days)
{
    f->utc_offset = (int8_t)(usage_days_are_plain(days) ? days : USAGE_DAYS_FOLLOW);
    if (f->utc_offset == USAGE_DAYS_FOLLOW) {
        memcpy((char *)f + f->size, &days, sizeof days);
        f->size += sizeof days;
    }
}

/* ---- from what the machine tells ---- */

static void add_tokens(uint32_t *to, int64_t n)
{
    *to = n < UINT32_MAX - *to ? *to + (uint32_t)n : UINT32_MAX;
}

static void count_tokens(struct usage_fact *f, const struct proto_usage *units, uint32_t n)
{
#define X(number, name, fallback, is_input) is_input,
    static const bool input[] = {PROTO_UNITS(X)};
#undef X
    for (const struct proto_usage *u = units; u < units + n; u++) {
        if (u->unit < PROTO_UNIT_request)
            add_tokens(input[u->unit] ? &f->input : &f->output, u->n);
        if (u->unit == PROTO_UNIT_cache_read || u->unit == PROTO_UNIT_audio_cache_read)
            add_tokens(&f->cached, u->n);
    }
}

/* Returns the end of the note. If all names are very long, the instance has no room. */
static uint8_t *put_cause(const struct usage_fact *f, uint8_t *p, const struct core_call *call)
{
    const size_t room = USAGE_FACT_MAX - 2 * sizeof(int64_t) - (size_t)(p - (const uint8_t *)f);
    struct proto_cause cause = call->cause ? *call->cause : (struct proto_cause){0};
    cause.tally = call->hold ? (struct proto_uuid){{0}} : call->command->head.id;
    for (unsigned tries = 0; tries < 2; tries++, cause.instance = none) {
        struct proto_writer w = proto_writer_over(p, room);
        proto_cause_put(&w, &cause);
        if (!w.full)
            return p + w.n;
    }
    return p;
}

/* Returns the end of the note. Even with the longest names there is room for it. */
static uint8_t *put_provisional(const struct usage_fact *f, uint8_t *p,
                                const struct proto_provisional_row *row)
{
    const size_t room = USAGE_FACT_MAX - 2 * sizeof(int64_t) - (size_t)(p - (const uint8_t *)f);
    struct proto_writer w = proto_writer_over(p, room);
    proto_provisional_row_put(&w, row);
    return w.full ? p : p + w.n;
}

static uint8_t *put_like(struct usage_fact *f, uint8_t *p, const struct proto_reserve *r)
{
    const struct proto_candidate *c = r->candidates.e;
    const struct proto_provisional_row row = {.price = c->price.n > 0 ? c->price : c->model,
                                              .like = r->like};
    if (proto_str_eq(row.price, row.like)) /* only another model of the call lacks a price */
        return p;
    f->flags = USAGE_OPENED_PROVISIONAL;
    return put_provisional(f, p, &row);
}

/* A settle does not say whether its price is provisional. But each such settle has a factor. */
static uint8_t *put_units(const struct usage_fact *f, uint8_t *p, const struct core_call *call)
{
    const struct proto_settle *s = &call->command->body.settle;
    if (s->source == PROTO_COST_PROVIDER && (f->flags & PROTO_FLAG_COST_REFUSED) == 0)
        return p; /* the provider's own cost was charged */
    struct proto_provisional_row row = {
        .provider = s->provider,
        .paid = call->paid_cost,
        .fee = call->paid_fee,
        .class = s->class,
        .units.n = s->units.n,
        .factor_ppm = (s->factor_ppm + PROTO_PROVISIONAL_FACTOR - 1) / PROTO_PROVISIONAL_FACTOR,
        .option = s->option,
        .other_cost = s->source != PROTO_COST_PROVIDER || s->other_output > 0 ? s->cost : 0,
        .other_output = s->other_output};
    memcpy(row.units.e, s->units.e, s->units.n * sizeof *s->units.e);
    return put_provisional(f, p, &row);
}

static struct proto_str encode_bill(const struct usage_fact *f, const struct core_call *call,
                                    char room[PROTO_BILL_BYTES])
{
    struct proto_writer w = proto_writer_over(room, PROTO_BILL_BYTES);
    struct proto_bill bill;
    core_bill_of(call->payment, &bill);
    for (struct proto_bill_line *l = bill.lines.e; l < bill.lines.e + bill.lines.n; l++)
        l->n = (int64_t)((uint64_t)l->n - expected_units(f, l->unit));
    proto_bill_put(&w, &bill);
    return w.full ? none : (struct proto_str){room, (uint32_t)w.n};
}

/* A call that is opened or refused. */
static void make_beginning(struct usage_fact *f, const struct core_call *call)
{
    const struct proto_reserve *r = &call->command->body.reserve;
    const struct proto_tally *t = &call->command->body.tally;
    const bool tally = call->command->head.kind == PROTO_CMD_tally;
    struct proto_str reason = none;
    uint8_t *p = put_name(f->names, tally ? t->customer : r->customer);
    p = put_name(p, tally ? t->user : r->user);
    p = put_name(p, tally ? t->agent : r->agent);
    p = put_name(p, tally ? t->session : r->session);
    p = put_name(put_name(p, call->env), call->model);
    if (call->event == PROTO_EVENT_REFUSED) {
        f->refused = tally ? t->calls : 1;
        reason =
            tally && t->code == PROTO_OK ? t->reason : proto_str_of(proto_code_name(call->code));
    }
    p = put_name(put_name(p, none), reason);
    for (uint8_t *c = p - reason.n; c < p; c++) /* the ledger's codes are in capitals */
        if (*c >= 'A' && *c <= 'Z')
            *c += 'a' - 'A';
    if (call->event == PROTO_EVENT_REFUSED)
        p = put_cause(f, p, call);
    else if (r->like.n > 0 && proto_str_eq(call->model, r->candidates.e[0].model))
        p = put_like(f, p, r);
    finish(f, p);
}

static void make_end(struct usage_fact *f, const struct core_call *call)
{
    const unsigned kind = call->command ? call->command->head.kind : 0;
    struct proto_str provider = none, reason = none, tries = none;
    struct last_notes last = {.bill = none};
    char bill[PROTO_BILL_BYTES];
    unsigned failure = PROTO_FAILURE_NONE;
    if (kind == PROTO_CMD_settle) {
        const struct proto_settle *s = &call->command->body.settle;
        f->status = s->status;
        f->took_ms = s->took_ms;
        f->first_ms = s->first_ms;
        provider = s->provider;
        failure = s->failure;
        tries = s->tries;
        last.request = s->request;
        count_tokens(f, s->units.e, s->units.n);
    } else if (kind == PROTO_CMD_batch_settle) {
        const struct proto_batch_settle *s = &call->command->body.batch_settle;
        struct proto_reader r = proto_reader_over(s->groups.p, s->groups.n);
        f->status = s->status;
        provider = s->provider;
        for (struct proto_batch_group g; r.p != r.end && proto_batch_group_get(&r, &g);)
            count_tokens(f, g.units.e, g.units.n);
    } else if (kind == PROTO_CMD_release) {
        const struct proto_release *r = &call->command->body.release;
        f->status = r->status;
        f->took_ms = r->took_ms;
        f->first_ms = r->first_ms;
        provider = r->provider;
        failure = r->failure;
        tries = r->tries;
        last.request = r->request;
        if ((r->reason & ~PROTO_RELEASE_UNSENT) == PROTO_RELEASE_COUNT)
            reason = proto_str_of(PROTO_RELEASE_COUNT_NAME);
    }
    if (failure != PROTO_FAILURE_NONE)
        reason = proto_str_of(proto_failure_name(failure));
    const bool was_made = kind != PROTO_CMD_release || f->status != 0;
    const bool was_counted = f->event == PROTO_EVENT_CORRECTED || f->event == PROTO_EVENT_ADJUSTED;
    f->calls = (int8_t)(was_made - was_counted);
    if (f->event == PROTO_EVENT_ADJUSTED)
        f->link = call->settle_index;
    memset(f->names, 0, USAGE_NAMES - 1);
    uint8_t *p = put_name(put_name(f->names + USAGE_NAMES - 1, provider), reason);
    *p++ = call->command ? place_note(f, call->ordinal) : 0;
    p = put_tries(f, p, tries);
    if (kind == PROTO_CMD_settle && call->command->body.settle.factor_ppm != 0)
        p = put_units(f, p, call);
    if (call->payment && f->event != PROTO_EVENT_RELEASED)
        last.bill = encode_bill(f, call, bill);
    finish(f, put_last_notes(f, p, last));
}

/* It has no call from which it could take its names. */
static void make_rebate(struct usage_fact *f, const struct proto_rebate *r)
{
    char room[PROTO_NAME_MAX];
    struct proto_text reason = proto_text_over(room, sizeof room);
    proto_text_put(&reason, r->first != 0 ? PROTO_SURPLUS_REASON : PROTO_REBATE_REASON);
    proto_text_date(&reason, r->day_us);
    const struct proto_str names[] = {r->customer, none, none, none, none, r->model};
    uint8_t *p = f->names;
    for (unsigned i = 0; i < USAGE_NAMES - 1; i++)
        p = put_name(p, names[i]);
    p = put_name(put_name(p, r->provider), proto_str_of(room));
    if (r->first != 0) {
        const struct usage_ended ended = {r->share, r->first, r->last};
        *p++ = 0; /* it has no place */
        p = mempcpy(p, &ended, sizeof ended);
    }
    finish(f, p);
}

void usage_note(struct usage_notes *notes, const struct core_call *call)
{
    if (base_buf_reserve(&notes->facts, USAGE_FACT_MAX) != 0) {
        notes->lost = true;
        return;
    }
    struct usage_fact *to = (void *)(notes->facts.base + notes->facts.end);
    notes->last_id = usage_next_id(notes->last_id, call->index);
    /* Member by member: for a whole struct GCC first writes zeros, by a slow instruction. */
    to->status = call->status;
    to->event = (uint8_t)call->event;
    to->flags = call->flags;
    to->calls = 0;
    to->id = notes->last_id;
    to->link = call->reserve_index << USAGE_ID_BITS | call->reserve_ordinal;
    to->time_us = call->time_us;
    to->org = *call->org;
    to->hold = call->hold ? *call->hold : (struct proto_uuid){{0}};
    to->cost = call->cost;
    to->fee = call->fee;
    to->written_off = call->written_off;
    to->input = to->cached = to->output = to->took_ms = to->first_ms = to->refused = 0;
    to->team = call->team;
    to->key = call->key;
    if (call->event == PROTO_EVENT_OPENED || call->event == PROTO_EVENT_REFUSED)
        make_beginning(to, call);
    else if (!call->hold)
        make_rebate(to, &call->command->body.rebate);
    else
        make_end(to, call);
    put_days(to, call->zoned
                     ? usage_days_number(call->day_start_us, call->day_end_us, call->offset_minutes)
                     : call->utc_offset);
    notes->facts.end += to->size;
}

/* ---- facts that are there ---- */

/* A correction keeps the provider of what it corrects, even none: so both are in the same sums. */
void usage_fact_join(struct usage_fact *to, const struct usage_fact *end,
                     const struct usage_fact *earlier)
{
    const uint8_t *provider = skip_names(earlier->names, USAGE_NAMES - 1);
    const uint8_t *own = skip_names(end->names, USAGE_NAMES - 1);
    *to = *end;
    uint8_t *p = mempcpy(to->names, earlier->names, (size_t)(provider - earlier->names));
    if (end->event != PROTO_EVENT_ADJUSTED && end->event != PROTO_EVENT_CORRECTED)
        provider = own;
    p = put_name(put_name(p, name_at(provider)), usage_fact_reason(end));
    const uint8_t *note = skip_names(own, 2);
    *p = note < end_of(end) ? *note : 0;
    p = put_tries(to, p + 1, tries_at(end, note + 1));
    finish(to, put_last_notes(to, p, (struct last_notes){.bill = last_notes_of(end).bill}));
    put_days(to, usage_fact_days(end));
}

const struct usage_fact *usage_fact_next(struct proto_str *facts)
{
    const struct usage_fact *f = (const void *)facts->p;
    if (facts->n <= sizeof *f || f->size > facts->n || f->size > USAGE_FACT_MAX || f->size % 8)
        return NULL;
    size_t at = 0;
    for (unsigned i = 0; i <= USAGE_NAMES; i++, at += 1u + f->names[at])
        if (sizeof *f + at >= f->size || f->names[at] > PROTO_NAME_MAX)
            return NULL;
    if (sizeof *f + at > f->size)
        return NULL;
    facts->p += f->size;
    facts->n -= f->size;
    return f;
}

struct proto_str usage_fact_who(const struct usage_fact *f)
{
    const char *p = (const char *)f + offsetof(struct usage_fact, team);
    return (struct proto_str){p, (uint32_t)((const char *)skip_names(f->names, USAGE_NAMES) - p)};
}

struct proto_str usage_fact_reason(const struct usage_fact *f)
{
    return name_at(skip_names(f->names, USAGE_NAMES));
}

bool usage_fact_cause(const struct usage_fact *f, struct proto_cause *cause)
{
    const uint8_t *note = skip_names(f->names, USAGE_NAMES + 1);
    if (f->event != PROTO_EVENT_REFUSED || note >= end_of(f))
        return false;
    struct proto_reader r = proto_reader_over(note, (size_t)(end_of(f) - note));
    return proto_cause_get(&r, cause);
}

uint32_t usage_fact_place(const struct usage_fact *f)
{
    const uint8_t *note = skip_names(f->names, USAGE_NAMES + 1);
    if (f->event == PROTO_EVENT_REFUSED || note >= end_of(f) || *note == 0)
        return 0;
    return 1 + number_in_entry(f) + *note - PLACE_BIAS;
}

struct proto_str usage_fact_tries(const struct usage_fact *f)
{
    if (f->event == PROTO_EVENT_REFUSED || f->event == PROTO_EVENT_ADJUSTED)
        return none;
    return tries_at(f, skip_names(f->names, USAGE_NAMES + 1) + 1);
}

bool usage_fact_provisional(const struct usage_fact *f, struct proto_provisional_row *row)
{
    const uint8_t *note = behind_tries(f);
    if (note >= end_of(f))
        return false;
    struct proto_reader r = proto_reader_over(note, (size_t)(end_of(f) - note));
    return proto_provisional_row_get(&r, row);
}

bool usage_fact_bill(const struct usage_fact *f, struct proto_bill *bill)
{
    const struct proto_str encoded = last_notes_of(f).bill;
    if (encoded.n == 0)
        return false;
    struct proto_reader r = proto_reader_over(encoded.p, encoded.n);
    if (!proto_bill_get(&r, bill))
        return false;
    for (struct proto_bill_line *l = bill->lines.e; l < bill->lines.e + bill->lines.n; l++)
        l->n = (int64_t)((uint64_t)l->n + expected_units(f, l->unit));
    return true;
}

uint64_t usage_fact_request(const struct usage_fact *f)
{
    return last_notes_of(f).request;
}

bool usage_fact_ended(const struct usage_fact *rebate, struct usage_ended *ended)
{
    const uint8_t *note = skip_names(rebate->names, USAGE_NAMES + 1) + 1;
    if (end_of(rebate) - note < (ptrdiff_t)sizeof *ended)
        return false;
    memcpy(ended, note, sizeof *ended);
    return true;
}

int64_t usage_fact_days(const struct usage_fact *f)
{
    int64_t days;
    if (f->utc_offset != USAGE_DAYS_FOLLOW)
        return f->utc_offset;
    memcpy(&days, (const char *)f + f->size - sizeof days, sizeof days);
    return days;
}

unsigned usage_facts_format(struct proto_str facts)
{
    for (const struct usage_fact *f; facts.n > 0; facts.p += f->size, facts.n -= f->size) {
        f = (const void *)facts.p;
        if (f->utc_offset == USAGE_DAYS_FOLLOW)
            return USAGE_FORMAT_ZONES;
    }
    return USAGE_FORMAT;
}

/* ---- who ---- */

uint32_t usage_who_pack(const struct usage_who *who, unsigned columns, uint8_t to[USAGE_WHO_MAX])
{
    const uint32_t numbers[] = {columns & PROTO_BY(team) ? who->team : 0,
                                columns & PROTO_BY(key) ? who->key : 0};
    uint8_t *p = mempcpy(to, numbers, sizeof numbers);
    for (unsigned i = 0; i < USAGE_NAMES; i++)
        p = put_name(p, columns & PROTO_BY(customer) << i ? who->name[i] : none);
    return (uint32_t)(p - to);
}

void usage_who_unpack(struct usage_who *who, struct proto_str packed)
{
    const uint8_t *p = (const uint8_t *)packed.p;
    uint32_t numbers[2] = {0}, at = sizeof numbers;
    if (packed.n >= at)
        memcpy(numbers, p, at);
    who->team = numbers[0];
    who->key = numbers[1];
    for (unsigned i = 0; i < USAGE_NAMES; i++) {
        const bool sound = at < packed.n && p[at] < packed.n - at && p[at] <= PROTO_NAME_MAX;
        who->name[i] = sound ? name_at(p + at) : none;
        at += 1 + who->name[i].n;
    }
}

unsigned usage_who_wanted(struct usage_who *wanted, const struct proto_usage_query *q)
{
#define X(name) q->name,
    *wanted = (struct usage_who){q->team, q->key, {PROTO_USAGE_NAMES(X)}};
#undef X
    unsigned given = (q->team ? PROTO_BY(team) : 0) | (q->key ? PROTO_BY(key) : 0);
    for (unsigned i = 0; i < USAGE_NAMES; i++)
        given |= wanted->name[i].n > 0 ? PROTO_BY(customer) << i : 0;
    return given;
}

static bool name_matches(unsigned dimension, struct proto_str name, struct proto_str wanted)
{
    if (wanted.n == 0 || proto_str_eq(name, wanted))
        return true;
    return dimension == PROTO_BY_model &&
           proto_str_eq(proto_routed_model(name), proto_routed_model(wanted));
}

bool usage_who_matches(const struct usage_who *who, const struct usage_who *wanted)
{
    for (unsigned i = 0; i < USAGE_NAMES; i++)
        if (!name_matches(PROTO_BY_customer + i, who->name[i], wanted->name[i]))
            return false;
    return (!wanted->team || who->team == wanted->team) &&
           (!wanted->key || who->key == wanted->key);
}
