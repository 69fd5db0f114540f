/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/repeat.h"

#include "ledger/core/account.h"
#include "ledger/core/allowance.h"
#include "ledger/core/key_block.h"
#include "ledger/core/page.h"
#include "ledger/core/people/invitation.h"
#include "proto/base/check.h"

enum {
    SEVERAL_SECRETS = PROTO_CMD_repeat_end, /* As `secret_kind`. That command makes no secret. */
    HEAD_BYTES_MAX = 160,                   /* An encoded head without an attempt fits into this. */
};
_Static_assert(sizeof(struct core_repeat) + PROTO_REPEAT_RESULT_MAX + PROTO_REPEAT_ANSWER_MAX <=
                   CORE_VALUE_MAX,
               "the longest record fits");

static const struct core_repeat *find(struct core_machine *m, const struct proto_hash *key)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_repeat, key->b, sizeof key->b);
    const struct core_repeat *r = core_get(m, &k);
    if (r == NULL || r->keep_until_us < m->at.clock_us)
        return NULL;
    return r;
}

static struct proto_str result_of(const struct core_repeat *r)
{
    return core_str((const char *)(r + 1), r->result_n);
}

static struct proto_str answer_of(const struct core_repeat *r)
{
    return core_str((const char *)(r + 1) + r->result_n, r->answer_n);
}

static uint32_t audits_of(struct core_machine *m, const struct proto_uuid *org_id)
{
    const struct core_org *org = core_org_get(m, org_id);
    return org ? org->audits : m->group.audits;
}

/* Other senders, such as API keys, have no allowance, so nothing would bound their records. */
static bool may_have_records(const struct core_command *x)
{
    const uint32_t to_change = PROTO_RIGHT_manage | PROTO_RIGHT_account | PROTO_RIGHT_providers;
    return (x->who.rights & to_change) != 0;
}

static bool has_attempt(const struct core_command *x)
{
    return x->c->head.attempt.n > 0 && may_have_records(x);
}

static bool is_resent(const struct core_repeat *r, const struct proto_attempt *a)
{
    return r != NULL && proto_uuid_eq(&r->attempt, &a->id) && r->steps > a->steps;
}

/* An attempt that takes over counts earlier spending long after the budget was put. An edit since
 * then may have asked to start from zero, which the ledger cannot tell from other edits. */
static bool could_undo_edit(struct core_machine *m, const struct core_command *x,
                            const struct core_repeat *r)
{
    const struct proto_command *c = x->c;
    if (r == NULL || proto_uuid_eq(&r->attempt, &c->head.attempt.e->id) ||
        c->head.kind != PROTO_CMD_budget_put || c->body.budget_put.budget != r->budget)
        return false;
    const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, &x->org_id, r->budget);
    return b != NULL && b->revision != r->budget_revision;
}

bool core_repeat_refuses(struct core_machine *m, struct core_command *x)
{
    if (!has_attempt(x))
        return false;
    const struct proto_attempt *a = x->c->head.attempt.e;
    const struct core_repeat *r = find(m, &a->key);
    bool is_next = a->steps == 0;
    if (r != NULL)
        is_next = r->status == 0 && r->steps == a->steps &&
                  memcmp(r->digest.b, a->digest.b, sizeof a->digest.b) == 0;
    if (!is_next && !is_resent(r, a))
        core_answer(x, PROTO_IDEMPOTENT_REPEAT);
    else if (could_undo_edit(m, x, r))
        core_answer(x, PROTO_VERSION_CONFLICT);
    else
        return false;
    return true;
}

struct core_short_hash core_repeat_digest(const struct core_command *x)
{
    struct proto_command_head head;
    struct proto_reader body = proto_reader_over(x->bytes.p, x->bytes.n);
    CHECK(proto_get_array_of(&body, 2) && proto_command_head_get(&body, &head));
    head.attempt.n = 0;
    uint8_t bytes[HEAD_BYTES_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_put_array(&w, 2);
    proto_command_head_put(&w, &head);

    struct proto_sha256 state;
    struct proto_hash hash;
    proto_sha256_init(&state);
    proto_sha256_add(&state, bytes, w.n);
    proto_sha256_add(&state, body.p, (size_t)(body.end - body.p));
    proto_sha256_out(&state, &hash);
    return core_short_hash_of(&hash);
}

/* ---- secrets ---- */

/* Returns false if the command makes no secret. A webhook's secret is a part of its sealed address. */
static bool hash_secret(const struct proto_command *c, struct proto_hash *hash)
{
    switch (c->head.kind) {
    case PROTO_CMD_key_create:
        *hash = c->body.key_create.secret;
        return true;
    case PROTO_CMD_key_rotate:
        *hash = c->body.key_rotate.secret;
        return true;
    case PROTO_CMD_token_create:
        *hash = c->body.token_create.secret;
        return true;
    case PROTO_CMD_invite_make:
        *hash = c->body.invite_make.secret;
        return true;
    case PROTO_CMD_channel_put:
        if (c->body.channel_put.kind != PROTO_CHANNEL_webhook || c->body.channel_put.sealed.n == 0)
            return false;
        proto_sha256_of(c->body.channel_put.sealed.p, c->body.channel_put.sealed.n, hash);
        return true;
    default:
        return false;
    }
}

static void note_secret(struct core_repeat *r, const struct core_command *x)
{
    if (!hash_secret(x->c, &r->secret))
        return;
    r->secret_kind = r->secret_kind == 0 ? x->c->head.kind : SEVERAL_SECRETS;
    if (x->r->shape == PROTO_SHAPE_created)
        r->secret_number = x->r->body.created.number;
}

/* A rotated secret has ended, even while it still works for an overlap. */
static bool key_has_secret(struct core_machine *m, const struct core_repeat *r)
{
    const struct core_authority who = core_authority_of(m, &r->secret);
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &r->org, who.key);
    return key != NULL && who.stale == 0 && !core_key_is_given_up(key);
}

static bool token_has_secret(struct core_machine *m, const struct core_repeat *r)
{
    const struct core_token *t = core_get_numbered(m, CORE_TABLE_token, &r->org, r->secret_number);
    return t != NULL && !t->revoked;
}

static bool channel_has_secret(struct core_machine *m, const struct core_repeat *r)
{
    const struct core_channel *channel =
        core_get_numbered(m, CORE_TABLE_channel, &r->org, r->secret_number);
    if (channel == NULL)
        return false;
    struct proto_hash hash;
    proto_sha256_of(channel->sealed, channel->sealed_n, &hash);
    return memcmp(hash.b, r->secret.b, sizeof hash.b) == 0;
}

static bool secret_has_ended(struct core_machine *m, const struct core_repeat *r)
{
    switch (r->secret_kind) {
    case PROTO_CMD_key_create:
    case PROTO_CMD_key_rotate:
        return !key_has_secret(m, r);
    case PROTO_CMD_token_create:
        return !token_has_secret(m, r);
    case PROTO_CMD_invite_make:
        return core_invite_state(m, &r->org, r->secret_number) != PROTO_INVITE_pending;
    case PROTO_CMD_channel_put:
        return !channel_has_secret(m, r);
    default:
        return r->secret_kind == SEVERAL_SECRETS;
    }
}

/* ---- steps ---- */

static void note_budget(struct core_machine *m, struct core_repeat *r, const struct core_command *x)
{
    if (x->c->head.kind != PROTO_CMD_budget_put)
        return;
    const struct core_budget *b =
        core_get_numbered(m, CORE_TABLE_budget, &x->org_id, x->r->body.created.number);
    if (b == NULL)
        return;
    r->budget = b->number;
    r->budget_revision = b->revision;
}

/* Writes the command's result, and the attempt's answer after it. */
static void take_answer(struct core_repeat *r, const struct core_command *x, uint8_t *tail)
{
    const struct proto_str answer = x->c->head.attempt.e->answer;
    struct proto_writer w = proto_writer_over(tail, PROTO_REPEAT_RESULT_MAX);
    w.level = PROTO_LEVEL_REPEATS;
    r->result_n = proto_result_put(&w, x->r) ? (uint8_t)w.n : 0;
    r->answer_n = (uint16_t)answer.n;
    memcpy(tail + r->result_n, answer.p, answer.n);
}

void core_repeat_note(struct core_machine *m, const struct core_command *x, uint32_t audits)
{
    const struct proto_command_head *head = &x->c->head;
    if (!has_attempt(x) || x->trial || x->r->code != PROTO_OK)
        return;
    const struct proto_attempt *a = head->attempt.e;
    struct core_repeat next = {
        .digest = a->digest, .org = x->org_id, .audits = audits_of(m, &x->org_id)};
    const struct core_repeat *last = find(m, &a->key);
    if (is_resent(last, a))
        return;
    uint8_t tail[PROTO_REPEAT_RESULT_MAX + PROTO_REPEAT_ANSWER_MAX];
    if (last != NULL) {
        next = *last;
        next.audits += audits;
        memcpy(tail, last + 1, (size_t)last->result_n + last->answer_n);
    }
    next.attempt = a->id;
    next.steps++;
    next.step_us = m->at.clock_us;
    next.keep_until_us = m->at.clock_us + CORE_IDEMPOTENCY_US;
    if (head->kind == PROTO_CMD_repeat_end)
        next.status = x->c->body.repeat_end.status;
    if (a->answer.n > 0)
        take_answer(&next, x, tail);
    note_secret(&next, x);
    note_budget(m, &next, x);

    struct core_key k;
    const size_t tail_n = (size_t)next.result_n + next.answer_n;
    core_key_bytes(&k, CORE_TABLE_repeat, a->key.b, sizeof a->key.b);
    struct core_repeat *r = core_put(m, &k, sizeof *r + tail_n);
    *r = next;
    memcpy(r + 1, tail, tail_n);
}

void core_repeat_note_unchanged(struct core_machine *m, struct core_command *x)
{
    if (!has_attempt(x) || x->r->code != PROTO_OK)
        return;
    const bool counts = x->who.login != NULL && find(m, &x->c->head.attempt.e->key) == NULL;
    const enum proto_code code = counts ? core_allowance_check_unchanged(m, x) : PROTO_OK;
    if (code != PROTO_OK) {
        *x->r = (struct proto_result){.code = code};
        return;
    }
    if (core_trial_ends(x))
        return;
    if (counts)
        core_allowance_use(m, x);
    core_repeat_note(m, x, 0);
}

/* ---- repeat_end ---- */

static enum proto_code check_end(const struct proto_command *c)
{
    return core_valid_if(c->head.attempt.n == 1 && c->head.attempt.e->answer.n > 0 &&
                         c->body.repeat_end.status != 0);
}

static enum proto_code may_end(struct core_machine *m, const struct core_command *x)
{
    (void)m;
    return may_have_records(x) ? PROTO_OK : PROTO_FORBIDDEN;
}

static void run_end(struct core_machine *m, struct core_command *x)
{
    if (core_repeat_refuses(m, x))
        return;
    core_answer(x, PROTO_OK);
    core_repeat_note_unchanged(m, x);
}

const struct core_handler core_handle_repeat_end = {
    .check = check_end, .may = may_end, .run = run_end, .org = CORE_ORG_MAYBE, .own_record = true};

/* ---- the query ---- */

static bool add_row(struct page *p, const struct core_repeat *r)
{
    const struct proto_repeat_row row = {.digest = r->digest,
                                         .steps = r->steps,
                                         .status = r->status,
                                         .answer = answer_of(r),
                                         .result = result_of(r),
                                         .idle_us = p->m->at.clock_us - r->step_us,
                                         .interleaved = audits_of(p->m, &r->org) != r->audits,
                                         .secret_ended = secret_has_ended(p->m, r)};
    RETURN_ROW(p, repeat_row, &row);
}

static void read_repeat(struct page *p)
{
    struct proto_hash key;
    if (!proto_hex_parse(p->q->name, key.b, sizeof key.b)) {
        p->code = PROTO_MALFORMED;
        return;
    }
    const struct core_repeat *r = find(p->m, &key);
    if (r != NULL)
        add_row(p, r);
}

const struct core_reader core_read_repeat = {.rows = read_repeat, .any_org = true};
