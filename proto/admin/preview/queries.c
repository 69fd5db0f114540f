/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger for the hooks of a preview, and keeps the answers.
 */
#include "proto/admin/preview/hook.h"

#include "proto/base/clock.h"
#include "proto/message/hint.h"

#include <stdlib.h>

static const struct preview_rows no_answer = {.code = ADMIN_NO_ANSWER};

/* ---- for hooks ---- */

static const struct preview_rows *answer_to(struct admin_preview *p,
                                            const struct proto_query *query, bool first_only)
{
    uint8_t bytes[PROTO_QUERY_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    if (!proto_query_put(&w, query))
        return &no_answer;
    const struct proto_str question = {(const char *)bytes, (uint32_t)w.n};
    for (const struct preview_rows *rows = p->answers; rows != NULL; rows = rows->next)
        if (rows != p->asked && rows->first_only == first_only &&
            proto_str_eq(rows->question, question))
            return rows;
    if (base_mono_ms() > p->until_ms)
        p->silent = true;
    if (p->waits || p->silent)
        return &no_answer;
    struct preview_rows *rows = calloc(1, sizeof *rows);
    if (rows == NULL)
        return &no_answer;
    *rows = (struct preview_rows){.head = query->head,
                                  .question = admin_copy(p->doc, question),
                                  .first_only = first_only,
                                  .encoded.limit = PREVIEW_BYTES_MAX,
                                  .next = p->answers};
    p->answers = rows;
    /* The copy does not point into the hook's stack. */
    if (!proto_query_get(rows->question.p, rows->question.n, &p->question, NULL)) {
        rows->code = PROTO_MALFORMED;
        return rows;
    }
    p->asked = rows;
    p->waits = true;
    return &no_answer;
}

const struct preview_rows *preview_ask(struct admin_preview *p, const struct proto_query *query)
{
    return answer_to(p, query, false);
}

const struct preview_rows *preview_list(struct admin_preview *p, uint8_t query_kind)
{
    return answer_to(p, &(struct proto_query){.head.kind = query_kind}, false);
}

const struct preview_rows *preview_about(struct admin_preview *p, uint8_t query_kind,
                                         struct admin_subject whose)
{
    const struct proto_query query = {
        .head = proto_query_about(query_kind, whose.scope, whose.subject, whose.selector)};
    return answer_to(p, &query, false);
}

const struct preview_rows *preview_first(struct admin_preview *p, struct proto_query_head query)
{
    query.rows = 1;
    return answer_to(p, &(struct proto_query){.head = query}, true);
}

bool preview_row(const struct preview_rows *rows, uint32_t index, union admin_row *row)
{
    struct proto_str bytes;
    if (index >= rows->n)
        return false;
    memcpy(&bytes, rows->encoded.base + index * sizeof bytes, sizeof bytes);
    return admin_row_get(rows->head.kind, bytes, row);
}

static bool first_after(struct admin_preview *p, uint8_t kind, uint32_t number,
                        union admin_row *row)
{
    return number != 0 && preview_row(preview_first(p, proto_query_numbered(kind, number)), 0, row);
}

bool preview_key(struct admin_preview *p, uint32_t number, struct proto_key_row *key)
{
    union admin_row row;
    if (!first_after(p, PROTO_QUERY_keys, number, &row) || row.keys.key != number)
        return false;
    *key = row.keys;
    return true;
}

bool preview_team(struct admin_preview *p, uint32_t number, struct proto_team_row *team)
{
    union admin_row row;
    if (!first_after(p, PROTO_QUERY_teams, number, &row) || row.teams.team != number)
        return false;
    *team = row.teams;
    return true;
}

bool preview_member(struct admin_preview *p, uint32_t number, struct proto_member_row *member)
{
    const struct proto_query_head query = {.kind = PROTO_QUERY_members, .of = number};
    union admin_row row;
    if (number == 0 || !preview_row(preview_first(p, query), 0, &row))
        return false;
    *member = row.members;
    return true;
}

/* ---- the stages ---- */

static bool keep_row(struct admin_task *t, const union admin_row *row)
{
    struct admin_preview *p = t->preview;
    (void)row; /* Its texts do not outlive this call. */
    p->bytes += t->encoded.n;
    const struct proto_str copy = admin_copy(p->doc, t->encoded);
    if (p->bytes > PREVIEW_BYTES_MAX || copy.n == 0 ||
        base_buf_add(&p->asked->encoded, &copy, sizeof copy) != 0) {
        t->code = PROTO_QUOTA_EXCEEDED;
        return false;
    }
    p->asked->n++;
    return !p->asked->first_only;
}

static admin_stage after_page;

static void ask_page(struct admin_task *t)
{
    admin_task_ask(t, &t->preview->question, keep_row, after_page);
    t->by_page = true; /* The time may run out between two pages. */
    t->takes_failures = true;
}

static void after_page(struct admin_task *t)
{
    struct admin_preview *p = t->preview;
    if (t->next != 0 && base_mono_ms() > p->until_ms) {
        t->code = ADMIN_NO_ANSWER;
    } else if (t->next != 0) {
        p->question.head.after = t->next;
        ask_page(t);
        return;
    } else if (t->code == PROTO_USAGE_BUSY && p->patience > 0) {
        p->patience--;
        ask_page(t);
        return;
    }
    p->asked->code = t->code;
    if (t->code != PROTO_OK)
        p->asked->n = 0;
    if (t->code == ADMIN_NO_ANSWER && !proto_query_about_usage(p->question.head.kind))
        p->silent = true;
    p->asked = NULL;
    t->takes_failures = false;
    t->then = p->then;
}

void preview_fetch(struct admin_preview *p, admin_stage *then)
{
    p->then = then;
    ask_page(p->task);
}

bool admin_preview_is_asking(const struct admin_task *t)
{
    return t->preview != NULL && t->preview->asked != NULL;
}
