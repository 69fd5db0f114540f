/* SPDX-License-Identifier: Apache-2.0
 * Images and audio that stand in a request as base64. Their first bytes are decoded where they are
 * looked at. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_DATA_H
#define HOLDFAST_EDGE_DIALECT_DATA_H

#include "proto/base/types.h"

enum { EDGE_DATA_HEAD_MAX = 256 << 10 }; /* bytes that can be looked at */

struct edge_data {
    struct proto_str text; /* base64 */
    size_t checked;        /* so many characters are base64 and nothing else */
    bool failed;           /* a byte was asked for that is not there */
};

/* The base64 text of a URL like "data:image/png;base64,..."; an empty view: it is another one. */
struct proto_str edge_data_url(struct proto_str url);

/* The byte at that place; 0 and data->failed: there is none. All characters before it must be
 * base64: a decoder that skips others would see other bytes. */
uint32_t edge_data_byte(struct edge_data *data, size_t at);
uint32_t edge_data_big16(struct edge_data *data, size_t at);
uint32_t edge_data_little16(struct edge_data *data, size_t at);
/* Decodes base64 or base64url, and skips all other characters. Writes at most `room` bytes, and returns
 * their number. */
size_t edge_data_decode(struct proto_str text, char *out, size_t room);
/* Whether these bytes stand there. */
bool edge_data_is(struct edge_data *data, size_t at, const char *bytes);

#endif
