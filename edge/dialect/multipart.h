/* SPDX-License-Identifier: Apache-2.0
 * Iterates over the parts of a multipart/form-data body (RFC 7578) in contiguous memory. It copies
 * and allocates nothing: a part points into the body. It may run on any thread.
 *
 * The provider parses the same bytes again, and must find the same parts. So this parser refuses
 * everything that two parsers could read differently: text before the first part or after the last,
 * a boundary inside a part, a line that does not end with CRLF, a duplicate header or header
 * parameter, an escape in a name, and a transfer encoding. The caller must refuse duplicate part
 * names.
 */
#ifndef HOLDFAST_EDGE_DIALECT_MULTIPART_H
#define HOLDFAST_EDGE_DIALECT_MULTIPART_H

#include "proto/base/types.h"

enum {
    EDGE_BOUNDARY_MAX = 70,    /* A boundary has at most this many bytes (RFC 2046). */
    EDGE_FORM_PARTS_MAX = 256, /* A form with more parts than this is refused. */
    EDGE_FORM_HEAD_MAX = 4096, /* A part whose headers have more bytes than this is refused. */
};

struct edge_form_part {
    struct proto_str name; /* The name is printable ASCII, and is never empty. */
    /* `filename` is the file name as the client sent it, without quotes. filename.p is NULL if the
     * part has no file name. */
    struct proto_str filename;
    struct proto_str content_type; /* content_type.p is NULL if the part has no Content-Type. */
    const char *bytes;
    size_t n;
    /* The part takes up the bytes [at, end) of the body, from its boundary to the next one.
     * Removing these bytes leaves a valid form without the part. */
    size_t at, end;
};

struct edge_multipart {
    const char *body;
    size_t n, at;
    char delimiter[2 + EDGE_BOUNDARY_MAX + 1]; /* The delimiter is "--" followed by the boundary. */
    unsigned parts;
    /* This static text says why the form is invalid. It is NULL while no error has been found. */
    const char *why;
};

/* Starts the iteration. `content_type` is the value of the request's Content-Type header, or NULL.
 * The body must outlive *m. On an error, m->why is set, and the first edge_multipart_next returns
 * false. */
void edge_multipart_open(struct edge_multipart *m, const char *content_type, const char *body,
                         size_t n);
/* Fills *part with the next part. Returns false at the end of the form, or on an error, which sets
 * m->why. The form is known to be valid only after this function has returned false with m->why
 * still NULL. */
bool edge_multipart_next(struct edge_multipart *m, struct edge_form_part *part);

#endif
