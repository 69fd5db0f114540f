/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/note.h"

#include "ledger/core/audit.h"
#include "ledger/core/people/user.h"

static bool is_numbered(uint8_t kind)
{
    return kind == PROTO_NOTE_key || kind == PROTO_NOTE_team;
}

/* ---- the records ---- */
static void note_key(struct core_key *k, const struct proto_uuid *org, uint8_t kind,
                     uint32_t number)
{
    uint8_t tail[5] = {kind};
    base_put_be(tail + 1, number, 4);
    core_key_org_bytes(k, CORE_TABLE_note, org, tail, sizeof tail);
}

static void id_key(struct core_key *k, const struct proto_uuid *org, uint8_t kind,
                   struct proto_str id)
{
    uint8_t tail[1 + PROTO_NAME_MAX] = {kind};
    if (id.n > 0)
        memcpy(tail + 1, id.p, id.n);
    core_key_org_bytes(k, CORE_TABLE_note_id, org, tail, 1 + id.n);
}

static uint32_t index_get(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                          struct proto_str id)
{
    struct core_key k;
    id_key(&k, org, kind, id);
    const uint32_t *number = core_get(m, &k);
    return number ? *number : 0;
}

/* number 0 deletes the record. */
static void index_set(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                      struct proto_str id, uint32_t number)
{
    struct core_key k;
    id_key(&k, org, kind, id);
    void *old = core_get(m, &k);
    if (number != 0)
        memcpy(core_put(m, &k, sizeof number), &number, sizeof number);
    else if (old)
        core_drop(m, old);
}

struct core_note *core_note_get(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                                uint32_t number)
{
    struct core_key k;
    note_key(&k, org, kind, number);
    return core_get(m, &k);
}

uint32_t core_note_number(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                          struct proto_str id)
{
    return id.n > 0 ? index_get(m, org, kind, id) : 0;
}

uint32_t core_note_count(struct core_machine *m, const struct proto_uuid *org, uint8_t kind)
{
    return index_get(m, org, kind, core_str("", 0));
}

void core_note_drop(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                    uint32_t number)
{
    struct core_note *note = core_note_get(m, org, kind, number);
    if (!note)
        return;
    if (note->id_n > 0)
        index_set(m, org, kind, core_note_id(note), 0);
    core_drop(m, note);
}

static void store(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                  const struct proto_note_put *v, int64_t created_us)
{
    struct core_key k;
    note_key(&k, org, v->kind, number);
    struct core_note *note = core_put(m, &k, sizeof *note + v->id.n + v->text.n);
    note->created_us = created_us;
    note->id_n = (uint8_t)v->id.n;
    note->text_n = (uint16_t)v->text.n;
    memcpy(note->bytes + v->id.n, v->text.p, v->text.n);
    if (v->id.n > 0) {
        memcpy(note->bytes, v->id.p, v->id.n);
        index_set(m, org, v->kind, v->id, number);
    }
}

/* The note of a customer or template is gone. The last one takes its number. */
static void close_gap(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                      uint32_t number)
{
    const uint32_t count = core_note_count(m, org, kind);
    struct core_note *last = core_note_get(m, org, kind, count);
    if (last) {
        const struct proto_note_put v = {
            .kind = kind, .id = core_note_id(last), .text = core_note_text(last)};
        store(m, org, number, &v, last->created_us);
        core_drop(m, last);
    }
    index_set(m, org, kind, core_str("", 0), count - 1);
}

/* ---- note_put ---- */
static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_note_put *v = &c->body.note_put;
    return core_valid_if(v->kind >= 1 && v->kind <= PROTO_NOTE_LAST &&
                         (is_numbered(v->kind) ? v->subject != 0 : v->subject == 0 && v->id.n > 0));
}

static enum proto_code check_subject(struct core_machine *m, const struct core_command *x)
{
    const struct proto_note_put *v = &x->c->body.note_put;
    if (x->org->paused == CORE_ORG_DELETED)
        return PROTO_ORG_DELETED;
    if (v->kind == PROTO_NOTE_team)
        return core_team_if_live(m, &x->org_id, v->subject) ? PROTO_OK : PROTO_TEAM_UNKNOWN;
    if (v->kind != PROTO_NOTE_key)
        return PROTO_OK;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, v->subject);
    if (!key)
        return PROTO_KEY_UNKNOWN;
    return key->revoked ? PROTO_KEY_REVOKED : PROTO_OK;
}

/* holder: the number of the note that has the command's id. */
static enum proto_code decide(struct core_machine *m, const struct core_command *x, uint32_t holder,
                              const struct core_note *old)
{
    const struct proto_note_put *v = &x->c->body.note_put;
    const enum proto_code code = check_subject(m, x);
    if (code != PROTO_OK)
        return code;
    if (v->text.n == 0)
        return old ? PROTO_OK : PROTO_NOT_FOUND;
    if (is_numbered(v->kind))
        return holder == 0 || holder == v->subject ? PROTO_OK : PROTO_REFERENCE_USED;
    return old || core_note_count(m, &x->org_id, v->kind) < CORE_NOTES_MAX ? PROTO_OK
                                                                           : PROTO_QUOTA_EXCEEDED;
}

/* The text can have personal data, so the audit trail has only its length. */
static void print(struct proto_text *t, const struct proto_note_put *v)
{
    proto_text_put(t, proto_note_kind_name(v->kind));
    proto_text_put(t, "=");
    if (is_numbered(v->kind))
        proto_text_uint(t, v->subject);
    else
        proto_text_json(t, v->id);
    core_audit_number(t, " note_bytes=", v->text.n);
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_note_put *v = &x->c->body.note_put;
    const struct proto_uuid *org = &x->org_id;
    const uint32_t holder = core_note_number(m, org, v->kind, v->id);
    uint32_t number = is_numbered(v->kind) ? v->subject : holder;
    const struct core_note *old = core_note_get(m, org, v->kind, number);
    const int64_t created_us = old ? old->created_us : core_now_us(m);
    const enum proto_code code = decide(m, x, holder, old);
    core_answer(x, code);
    if (code != PROTO_OK)
        return;
    if (number == 0) {
        number = core_note_count(m, org, v->kind) + 1;
        index_set(m, org, v->kind, core_str("", 0), number);
    }
    core_note_drop(m, org, v->kind, number);
    if (v->text.n > 0)
        store(m, org, number, v, created_us);
    else if (!is_numbered(v->kind))
        close_gap(m, org, v->kind, number);
    print(&x->after, v);
}

const struct core_handler core_handle_note_put = {.check = put_check, .run = put_run};
