/* SPDX-License-Identifier: Apache-2.0
 * A stream of server-sent events on its way to the client. Bytes go in as they come from the
 * provider, cut anywhere, and come out unchanged, without the events that the judge hides. An event
 * is passed on when it is complete, that is with its blank line. An event longer than
 * its event_max is passed on as it comes, and the judge does not see it. Lines end with CR, LF
 * or CRLF (WHATWG HTML, section 9.2.5). Pure; one owner.
 *
 * An event named `ping` whose data is no JSON object becomes a comment, and the judge does not see it.
 */
#ifndef HOLDFAST_EDGE_DIALECT_SSE_H
#define HOLDFAST_EDGE_DIALECT_SSE_H

#include "proto/base/buf.h"
#include "proto/base/types.h"

#include <stdbool.h>

#define EDGE_SSE_MARK "\xEF\xBB\xBF" /* This byte-order mark may begin a stream. */
#define EDGE_SSE_EVENT_MAX ((size_t)(4 << 20))
/* The last event of a response has all its images, and only behind them their report. */
#define EDGE_SSE_IMAGES_MAX ((size_t)(32 << 20))

/* Gets the data of each event that has any; its lines are joined by LF. True: the event is
 * hidden. */
typedef bool edge_sse_judge(void *arg, const char *data, size_t n);

struct edge_sse {
    edge_sse_judge *judge;
    void *arg;
    size_t event_max;         /* EDGE_SSE_EVENT_MAX, unless the owner sets it */
    bool judges_all;          /* the judge also gets events without data, as NULL */
    bool drops_strays;        /* Lines that are neither a field nor a comment are left out. */
    struct base_buf held;     /* the bytes of the unfinished event */
    const char *lent;         /* instead, while edge_sse_feed runs: they are the caller's */
    size_t lent_len;
    struct base_buf joined;   /* its data, if that has more than one line */
    size_t line_at, line_len; /* its unfinished line, in held */
    size_t data_at, data_len; /* its first line of data, in held */
    unsigned data_lines;
    /* The judge may put other data here, to be passed on instead. Data of several lines stay. */
    struct base_buf edited;
    bool passing;       /* the event is too long: its bytes are passed on as they come */
    size_t unjudged;    /* bytes of such events so far */
    bool after_cr;      /* the last byte was a CR; an LF now belongs to the same line end */
    bool closed_event;  /* the last line end has closed an event, */
    bool closed_hidden; /* ... and that one was hidden */
    bool has_id;        /* An event has had an `id` line. */
    bool is_ping;       /* The unfinished event has the name `ping`. */
    bool started;       /* a line has ended, so a byte-order mark can no longer come */
};

/* For the judge: copies the event to `out`, which is empty, with its data at *data_at. Lines of data
 * are joined by blanks. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int edge_sse_copy(struct edge_sse *s, struct base_buf *out,
                                                      size_t *data_at);

/* Returns what ends a comment that is added to this stream. Once an id has passed, OpenAI's Python
 * SDK takes every blank line for an event, and fails if that has no data. So the comment then has
 * no blank line, and belongs to the next event. */
static inline const char *edge_sse_comment_end(const struct edge_sse *s)
{
    return s->has_id ? "\n" : "\n\n";
}

/* Returns the length of the byte-order mark that begins the text, or 0. */
size_t edge_sse_mark_bytes(const char *p, size_t n);

void edge_sse_init(struct edge_sse *s, edge_sse_judge *judge, void *arg);
void edge_sse_close(struct edge_sse *s);
/* Adds to out what is to be passed on. 0, -ENOMEM, or -ENOBUFS of out. */
__attribute__((warn_unused_result)) int edge_sse_feed(struct edge_sse *s, const char *p, size_t n,
                                                      struct base_buf *out);
/* Bytes that the judge has not seen: those of too long events, and of the unfinished one. */
size_t edge_sse_unjudged(const struct edge_sse *s);
/* The first line of data of the unfinished event, as far as it has come. */
struct proto_str edge_sse_unfinished(struct edge_sse *s);
/* The stream has ended. An event without its blank line is judged, and passed on as it is. */
__attribute__((warn_unused_result)) int edge_sse_finish(struct edge_sse *s, struct base_buf *out);

#endif
