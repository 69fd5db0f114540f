/* SPDX-License-Identifier: Apache-2.0
 * Defines the secret that authenticates calls to a cloud provider: a token, or AWS keys. This file
 * also has the helpers that the parsers of secrets share. It does no I/O.
 */
#ifndef HOLDFAST_EDGE_CLOUD_SECRET_H
#define HOLDFAST_EDGE_CLOUD_SECRET_H

#include "proto/base/types.h"

#include <yyjson.h>

enum {
    CLOUD_TOKEN_MAX = 8192,
    CLOUD_AWS_KEY_MAX = 128,
    /* A credentials file or a token server's response may have this many bytes. */
    CLOUD_TEXT_MAX = 65536,
};

/* The strings of a secret are printable ASCII, padded with NUL bytes. Wipe a secret after use. */
struct cloud_secret {
    /* `token` is the access token or API key. For AWS, it is the session token, or "" if there is
     * none. */
    char token[CLOUD_TOKEN_MAX + 1];
    char key_id[CLOUD_AWS_KEY_MAX + 1], secret_key[CLOUD_AWS_KEY_MAX + 1];
    int64_t ends_ms; /* The secret expires at this wall-clock time; 0 means unknown. */
};

static inline bool cloud_secret_has_ended(const struct cloud_secret *secret, int64_t now_ms)
{
    return secret->ends_ms != 0 && secret->ends_ms <= now_ms;
}

/* Copies `text` to `out` and returns true if `text` consists of 1 to cap - 1 printable ASCII
 * characters without spaces. Otherwise it returns false. */
bool cloud_word(char *out, size_t cap, struct proto_str text);
/* Parses an RFC 3339 timestamp, ignoring fractions of a second. Returns false if it is
 * malformed. */
bool cloud_time(struct proto_str text, int64_t *ms);

/* Parses JSON that may contain secrets. Returns NULL if the JSON is invalid. Free the document with
 * cloud_json_free, which wipes the secrets. */
yyjson_doc *cloud_json_read(struct proto_str text);
/* Wipes the document's strings and frees it. `doc` may be NULL. */
void cloud_json_free(yyjson_doc *doc);
/* Returns the string field `name`, or an empty text if there is none. */
struct proto_str cloud_json_str(yyjson_val *object, const char *name);

/* Returns the text of the first XML element that begins with `tag`, such as "<Code>", or an empty
 * text. It decodes no entities: AWS keys and error codes need none. */
struct proto_str cloud_xml_str(struct proto_str xml, const char *tag);

#endif
