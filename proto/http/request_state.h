/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/http: a request as the parser fills it, and the framing of its answer. A
 * connection has one of these and uses it again for every request.
 */
#ifndef HOLDFAST_PROTO_HTTP_REQUEST_STATE_H
#define HOLDFAST_PROTO_HTTP_REQUEST_STATE_H

#include "proto/base/buf.h"
#include "proto/http/request.h"
#include "proto/http/server.h"

/* How the client finds the end of the answer's body. */
enum http_framing {
    HTTP_FRAME_NONE, /* there is no body: HEAD, 204, 304 */
    HTTP_FRAME_LENGTH,
    HTTP_FRAME_CHUNKED,
    HTTP_FRAME_CLOSE,
};

struct http_field { /* offsets into the head's strings */
    uint32_t name;
    uint32_t value;
};

struct http_request {
    /* Of the connection: set once. */
    const char *peer;
    bool is_tls;
    size_t *body_total; /* memory that holds bodies, of all the server's requests */
    /* Memory: kept for the next request, unless it is large. */
    struct base_buf head; /* NUL-terminated strings: URL, then name, value, name, value ... */
    struct base_buf body;
    size_t body_counted; /* this request's part of *body_total */
    struct http_field fields[HTTP_HEADERS_MAX];
    char noted_value[HTTP_NOTED_BYTES];
    /* From here on http_request_clear sets everything to zero. */
    size_t fields_count;
    uint32_t path; /* offsets into the head's strings */
    uint32_t query;
    uint32_t host; /* 0: none */
    size_t body_limit;            /* less what the handler has taken */
    http_body_news *on_body_news; /* NULL: the body is not streamed */
    void *body_arg;
    uint64_t body_announced; /* HTTP_BODY_UNTOLD: it comes in chunks */
    size_t body_taken;       /* by the handler of a streamed body */
    struct http_decoder *decoder; /* from a compressed body's first byte until all is decoded */
    size_t compressed_bytes;      /* received so far */
    bool compressed;              /* the body is to be decoded */
    bool body_arrived;            /* the decoder has been given the last byte */
    void *user;
    const char *noted_name; /* of http_request_note_field; NULL: none */
    uint8_t method; /* llhttp's number */
    bool http10;
    bool keep_alive; /* the client allows another request on this connection */
    bool trailers;   /* the client takes trailers */
    bool held;       /* the handler has it and has not completed it */
    bool gone;       /* on_client_gone was called */
    enum http_framing framing;
    bool trailer_announced;
    bool over_high_water;
    uint64_t remaining; /* HTTP_FRAME_LENGTH: bytes that the handler still owes */
};

/* Ready for the next request. */
void http_request_clear(struct http_request *req);
void http_request_free(struct http_request *req); /* its memory */
/* 0 or a negative errno. */
int http_request_add_body(struct http_request *req, const char *bytes, size_t n);
/* Gives the body's memory back. */
void http_request_drop_body(struct http_request *req);
/* Brings *body_total up to date after the body has grown. */
void http_request_count_body(struct http_request *req);

/* ---- compressed.c ---- */

struct http_decoded {
    int status;         /* of the refusal; 0: none */
    const char *reason; /* static text */
    bool more;          /* Another piece can be decoded without more input. */
};

/* Decodes at most HTTP_BODY_PIECE bytes into the body. Drops the decoder after the last of them. */
struct http_decoded http_request_decode_piece(struct http_request *req);
void http_request_drop_decoder(struct http_request *req);

#endif
