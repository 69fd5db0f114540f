/* SPDX-License-Identifier: Apache-2.0
 * Reads subjects from the ledger: one, all, or a page.
 */
#include "edge/litellm/job.h"

#include "proto/rules/money.h"

static bool next_row(const struct ledger_answer *a, struct base_buf *copy,
                     struct proto_note_row *row)
{
    struct proto_str bytes;
    if (!proto_answer_row(a->answer, &bytes))
        return false;
    if (copy != NULL) {
        base_buf_clear(copy);
        if (base_buf_add(copy, bytes.p, bytes.n) < 0)
            return false;
        bytes.p = base_buf_at(copy);
    }
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    return proto_note_row_get(&r, row) && row->kind >= 1 && row->kind <= PROTO_NOTE_LAST;
}

static void ask(struct litellm_job *j, struct proto_query_head head, admin_step *on_rows)
{
    head.kind = PROTO_QUERY_notes;
    j->call->query = (struct proto_query){.head = head};
    admin_call_ask(j->call, on_rows);
}

static void unreadable(struct admin_call *c)
{
    admin_call_fail(c, 502, "", "the ledger's answer cannot be read");
}

/* ---- one ---- */

void litellm_begin(struct litellm_job *j, uint8_t kind, struct proto_str id)
{
    const struct proto_note_row row = {.kind = kind, .id = id, .text = {"", 0}, .name = {"", 0}};
    j->exists = false;
    litellm_subject_read(&j->it, j->call->doc, &row);
}

static void on_one(struct admin_call *c, const struct ledger_answer *a)
{
    struct litellm_job *j = c->own;
    struct proto_note_row row;
    if (a->answer->n == 0) {
        litellm_begin(j, (uint8_t)c->query.head.of, c->query.head.name);
    } else if (next_row(a, &j->bytes, &row)) {
        j->exists = true;
        litellm_subject_read(&j->it, c->doc, &row);
    } else {
        unreadable(c);
        return;
    }
    j->then(j);
}

void litellm_find(struct litellm_job *j, uint8_t kind, struct proto_str id, litellm_step *then)
{
    j->then = then;
    ask(j, (struct proto_query_head){.of = kind, .name = id}, on_one);
}

void litellm_find_number(struct litellm_job *j, uint8_t kind, uint32_t number, litellm_step *then)
{
    j->then = then;
    ask(j, (struct proto_query_head){.of = PROTO_NOTES_ONE + kind, .after = number}, on_one);
}

static void check_still_there(struct litellm_job *j)
{
    if (j->exists)
        litellm_next(j);
    else
        admin_call_fail(j->call, 404, "", "another request has deleted it meanwhile");
}

void litellm_read_again(struct litellm_job *j)
{
    const struct proto_note_row *v = &j->it.row;
    j->made = false; /* it is complete */
    if (v->kind == PROTO_NOTE_key || v->kind == PROTO_NOTE_team)
        litellm_find_number(j, v->kind, v->subject, check_still_there);
    else
        litellm_find(j, v->kind, v->id, check_still_there);
}

static void on_spend(struct admin_call *c, const struct ledger_answer *a)
{
    struct litellm_job *j = c->own;
    const int64_t before = litellm_number_in(j->it.note, LITELLM_spend);
    union admin_row row = {.usage.spent = 0};
    c->takes_refusals = false;
    c->party.work = c->op->query ? ADMIN_READS : ADMIN_OTHER_WORK;
    if (a->answer->code != PROTO_OK ||
        (a->answer->n > 0 && !admin_answer_row(a, PROTO_QUERY_usage, &row)) ||
        !proto_add(row.usage.spent > 0 ? row.usage.spent : 0, before > 0 ? before : 0,
                   &j->it.spend))
        j->it.spend = LITELLM_NONE;
    litellm_next(j);
}

void litellm_read_spend(struct litellm_job *j)
{
    struct admin_call *c = j->call;
    if (j->it.spend != LITELLM_NONE) {
        litellm_next(j);
        return;
    }
    c->query = (struct proto_query){.head.kind = PROTO_QUERY_usage, .usage.partial = true};
    if (j->it.row.kind == PROTO_NOTE_team)
        c->query.usage.team = j->it.row.subject;
    else
        c->query.usage.customer = j->it.row.id;
    c->takes_refusals = true; /* a node need not have a usage store */
    c->party.work = ADMIN_REPORTS;
    admin_call_ask(c, on_spend);
}

yyjson_mut_val *litellm_write_it(struct litellm_job *j)
{
    return litellm_subject_write(&j->it, j->call->doc);
}

void litellm_list_it(struct litellm_job *j)
{
    if (j->exists)
        yyjson_mut_arr_append(j->list, litellm_write_it(j));
    litellm_next(j);
}

void litellm_answer_it(struct litellm_job *j)
{
    litellm_answer(j, litellm_write_it(j));
}

/* ---- all ---- */

static void on_page(struct admin_call *c, const struct ledger_answer *a)
{
    struct litellm_job *j = c->own;
    struct proto_note_row row;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!next_row(a, NULL, &row)) {
            unreadable(c);
            return;
        }
        j->visit(j, &row);
    }
    c->query.head.after = a->answer->next;
    if (a->answer->next != 0)
        admin_call_ask(c, on_page);
    else
        j->then(j);
}

void litellm_scan(struct litellm_job *j, uint8_t kind, litellm_visit *visit, litellm_step *then)
{
    j->visit = visit;
    j->then = then;
    ask(j, (struct proto_query_head){.of = kind}, on_page);
}

void litellm_collect(struct litellm_job *j, const struct proto_note_row *row)
{
    j->no_memory |= base_buf_add(&j->found, &row->subject, sizeof row->subject) < 0;
}

uint32_t litellm_found_take(struct litellm_job *j)
{
    uint32_t number;
    memcpy(&number, base_buf_at(&j->found), sizeof number);
    base_buf_take(&j->found, sizeof number);
    return number;
}

void litellm_list_into(struct litellm_job *j, yyjson_mut_val *list,
                       const struct proto_note_row *row)
{
    struct litellm_subject s;
    if (++j->rows > LITELLM_ROWS_MAX)
        return;
    litellm_subject_read(&s, j->call->doc, row);
    j->no_memory |= !yyjson_mut_arr_append(list, litellm_subject_write(&s, j->call->doc));
}

void litellm_list(struct litellm_job *j, const struct proto_note_row *row)
{
    litellm_list_into(j, j->list, row);
}

void litellm_check_rows(struct litellm_job *j)
{
    if (j->rows <= LITELLM_ROWS_MAX)
        litellm_next(j);
    else
        admin_call_fail(j->call, 400, "",
                        "this concerns more than %d keys, teams or customers; /key/list and "
                        "/v2/team/list have pages",
                        LITELLM_ROWS_MAX);
}

void litellm_answer_list(struct litellm_job *j)
{
    litellm_answer(j, j->list);
}

/* ---- a page ---- */

static uint64_t number_or(const struct litellm_job *j, enum litellm_field field, uint64_t otherwise)
{
    const int64_t number = litellm_value(j, field)->number;
    return number != LITELLM_NONE ? (uint64_t)number : otherwise;
}

/* Lists the row that was read last, and asks for the next one. */
static void read_rows_of_page(struct litellm_job *j)
{
    if (j->exists)
        yyjson_mut_arr_append(j->list, litellm_write_it(j));
    if (litellm_found_count(j) > 0)
        litellm_find_number(j, j->it.row.kind, litellm_found_take(j), read_rows_of_page);
    else
        litellm_next(j);
}

/* The scan has kept only numbers: which rows are on the page is known only at its end. */
void litellm_read_page(struct litellm_job *j, uint8_t kind, bool descending)
{
    enum { USUAL_SIZE = 10 };
    const char *all = base_buf_at(&j->found);
    uint32_t numbers[LITELLM_PAGE_MAX];
    size_t n = 0;
    j->rows = litellm_found_count(j);
    j->page = number_or(j, LITELLM_page, 1);
    j->page_size = number_or(j, LITELLM_size, number_or(j, LITELLM_page_size, USUAL_SIZE));
    j->pages = (j->rows + j->page_size - 1) / j->page_size;
    for (uint64_t i = (j->page - 1) * j->page_size; i < j->rows && n < j->page_size; i++)
        memcpy(&numbers[n++], all + (descending ? j->rows - 1 - i : i) * sizeof *numbers,
               sizeof *numbers);
    base_buf_clear(&j->found);
    j->no_memory |= n > 0 && base_buf_add(&j->found, numbers, n * sizeof *numbers) < 0;
    litellm_begin(j, kind, proto_str_of(""));
    read_rows_of_page(j);
}
