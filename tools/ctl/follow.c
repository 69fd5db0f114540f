/* SPDX-License-Identifier: Apache-2.0
 * --follow of facts, calls and heads: asks again and again for the rows after the last one. Ids are the
 * same on every node, so a new leader neither repeats a row nor leaves one out.
 *
 * Each line is one write of less than PIPE_BUF. So a signal may end the process at any time.
 */
#include "tools/ctl/ctl.h"

#include "proto/base/check.h"
#include "tools/ctl/terminal/answer.h"
#include "tools/ctl/terminal/lists.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

enum { PAUSE_MS = 1000, GO_ON = -1 /* beside enum ctl_exit */ };
enum { RECENT_CALLS = 10 };

struct follower {
    struct ctl *c;
    struct admin_export export;
    struct base_buf line;
    struct table table; /* of calls on a terminal */
    uint64_t after;
    enum { STARTING, FOLLOWING, RETRYING } state;
};

static void on_signal(int number)
{
    (void)number;
    _exit(CTL_OK);
}

/* A pipe whose reader has left ends the pause, and the command. */
static int pause_or_end(void)
{
    return poll(&(struct pollfd){.fd = STDOUT_FILENO}, 1, PAUSE_MS) > 0 ? CTL_OK : GO_ON;
}

/* A pipe gets a call as exact values with tabs between them. row NULL: the head. */
static bool add_tabbed(struct follower *f, yyjson_mut_val *row)
{
    const struct screen s = {.doc = f->c->doc, .utf8 = true};
    const char *fields = "id time event status reason key email customer model spent input_tokens "
                         "output_tokens took_ms";
    const char *line = "";
    for (const char *field; (field = fields_next(&s, &fields)) != NULL;) {
        const char *text = row != NULL ? admin_text_of(row, field).p : field;
        if (value_kind(row, field) == VALUE_NUMBER)
            text = value_text(&s, row, field);
        line = screen_join(&s, line, "\t", text[0] != '\0' ? screen_escape(&s, text) : "-");
    }
    return base_buf_add(&f->line, line, strlen(line)) == 0 && base_buf_add(&f->line, "\n", 1) == 0;
}

/* row NULL: the head. */
static int print_line(struct follower *f, yyjson_mut_val *row)
{
    base_buf_clear(&f->line);
    if (f->export.format == ADMIN_PLAIN)
        CHECK(add_tabbed(f, row));
    else
        CHECK(row ? admin_export_object(&f->export, row, &f->line)
                  : admin_export_head(&f->export, &f->line));
    const size_t n = base_buf_len(&f->line);
    if (n == 0 || (fwrite(base_buf_at(&f->line), n, 1, stdout) == 1 && fflush(stdout) == 0))
        return GO_ON;
    return errno == EPIPE ? CTL_OK
                          : ctl_fail(f->c, CTL_USAGE, "output", "the output cannot be written");
}

static int print_page(struct follower *f, yyjson_mut_val *page)
{
    yyjson_mut_val *row, *rows = yyjson_mut_obj_get(page, f->export.op->rows);
    const uint64_t next = yyjson_mut_get_uint(yyjson_mut_obj_get(page, "next"));
    int rv = f->state == STARTING ? print_line(f, NULL) : GO_ON;
    f->state = FOLLOWING;
    while (rv == GO_ON && (row = yyjson_mut_arr_remove_first(rows)) != NULL) {
        f->after = yyjson_mut_get_uint(yyjson_mut_obj_get(row, "id"));
        rv = print_line(f, row);
    }
    if (next != 0) /* it is also past the rows that a filter has left out */
        f->after = next;
    return rv == GO_ON && next == 0 ? pause_or_end() : rv;
}

/* ---- calls ---- */

/* Returns how many calls the next round may print. */
static size_t most_calls(const struct follower *f)
{
    const struct args *a = f->c->args;
    if (f->state != STARTING)
        return SIZE_MAX;
    if (args_given(a, "limit"))
        return (size_t)args_number(a, "limit");
    return args_given(a, "since") || args_given(a, "after") ? SIZE_MAX : RECENT_CALLS;
}

/* The ledger lists calls from the latest one backwards. This reads as far as f->after, and puts
 * the oldest first. The query `facts` would be simpler, but keys and members may not ask it. */
static int read_new_calls(struct follower *f, ctl_page *read_page, void *ctx, yyjson_mut_val *calls)
{
    const size_t most = most_calls(f);
    uint64_t next = 0, latest = f->after;
    do {
        yyjson_mut_val *page = NULL, *row;
        const int rv = read_page(f->c, next, &page, ctx);
        if (rv != CTL_OK)
            return rv;
        while ((row = yyjson_mut_arr_remove_first(yyjson_mut_obj_get(page, "calls"))) != NULL) {
            const uint64_t id = yyjson_mut_get_uint(yyjson_mut_obj_get(row, "id"));
            if (id > f->after && yyjson_mut_arr_size(calls) < most)
                yyjson_mut_arr_prepend(calls, row);
            if (id > latest)
                latest = id;
        }
        next = yyjson_mut_get_uint(yyjson_mut_obj_get(page, "next"));
        if (next > latest) /* Later rounds need not search what a filter has left out. */
            latest = next;
    } while (next > f->after && yyjson_mut_arr_size(calls) < most);
    f->after = latest;
    return CTL_OK;
}

/* The head is printed again whenever the columns move. */
static void show_calls(struct follower *f, yyjson_mut_val *calls)
{
    const struct screen s = screen_open(f->c->doc);
    if (f->state == STARTING)
        screen_wrap(&s, "", "Following calls; Ctrl-C ends it. Times are in UTC.");
    if (yyjson_mut_arr_size(calls) == 0)
        return;
    list_prepare(&f->table, &s, "calls", calls, NULL);
    if (table_fit(&f->table, &s, calls))
        table_print_head(&f->table, &s);
    table_print_rows(&f->table, &s, calls);
}

static int print_calls(struct follower *f, yyjson_mut_val *calls)
{
    int rv = GO_ON;
    if (f->export.format == ADMIN_PLAIN && terminal_is_used(f->c)) {
        show_calls(f, calls);
    } else {
        if (f->state == STARTING)
            rv = print_line(f, NULL);
        while (rv == GO_ON && yyjson_mut_arr_size(calls) > 0)
            rv = print_line(f, yyjson_mut_arr_remove_first(calls));
    }
    f->state = FOLLOWING;
    return rv == GO_ON ? pause_or_end() : rv;
}

/* ---- the loop ---- */

static int print_new_rows(struct follower *f, ctl_page *read_page, void *ctx)
{
    if (f->export.op->query == PROTO_QUERY_calls) {
        yyjson_mut_val *calls = yyjson_mut_arr(f->c->doc);
        const int rv = read_new_calls(f, read_page, ctx, calls);
        return rv == CTL_OK ? print_calls(f, calls) : rv;
    }
    yyjson_mut_val *page = NULL;
    const int rv = read_page(f->c, f->after, &page, ctx);
    return rv == CTL_OK ? print_page(f, page) : rv;
}

static int retry(struct follower *f)
{
    if (f->state != RETRYING)
        (void)fprintf(stderr, "holdfastctl: %s; trying again\n", f->c->error);
    f->state = RETRYING;
    return pause_or_end();
}

int ctl_follow(struct ctl *c, const struct admin_operation *op, const struct proto_query *query,
               ctl_page *read_page, void *ctx)
{
    struct follower f = {
        .c = c, .export = {c->format, op, query, .request = c->request}, .after = query->head.after};
    yyjson_mut_doc *const kept = c->doc;
    int rv = GO_ON;
    (void)signal(SIGINT, on_signal);
    (void)signal(SIGTERM, on_signal);
    (void)signal(SIGPIPE, SIG_IGN);
    while (rv == GO_ON) {
        c->doc = yyjson_mut_doc_new(NULL); /* one for each page, or memory would grow for ever */
        CHECK(c->doc != NULL);
        rv = print_new_rows(&f, read_page, ctx);
        if (rv == CTL_UNAVAILABLE && f.state != STARTING)
            rv = retry(&f);
        yyjson_mut_doc_free(c->doc);
    }
    c->doc = kept;
    base_buf_close(&f.line);
    return rv;
}
