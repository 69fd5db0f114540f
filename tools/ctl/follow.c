/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl facts --follow: asks again and again for the rows after the last one. Ids are the
 * same on every node, so a new leader neither repeats a row nor leaves one out.
 *
 * Each line is one write of less than PIPE_BUF. So a signal may end the process at any time.
 */
#include "tools/ctl/ctl.h"

#include "proto/base/check.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

enum { PAUSE_MS = 1000, GO_ON = -1 /* beside enum ctl_exit */ };

struct follower {
    struct ctl *c;
    struct admin_export export;
    struct base_buf line;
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

/* row NULL: the head. */
static int print_line(struct follower *f, yyjson_mut_val *row)
{
    base_buf_clear(&f->line);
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
        yyjson_mut_val *page = NULL;
        c->doc = yyjson_mut_doc_new(NULL); /* one for each page, or memory would grow for ever */
        CHECK(c->doc != NULL);
        rv = read_page(c, f.after, &page, ctx);
        if (rv == CTL_OK)
            rv = print_page(&f, page);
        else if (rv == CTL_UNAVAILABLE && f.state != STARTING)
            rv = retry(&f);
        yyjson_mut_doc_free(c->doc);
    }
    c->doc = kept;
    base_buf_close(&f.line);
    return rv;
}
