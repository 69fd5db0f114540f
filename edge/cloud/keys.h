/* SPDX-License-Identifier: Apache-2.0
 * These functions read credential files that another program renews. Such a file has the edge's
 * credential for a provider: an API key, a workload identity token, or temporary AWS keys.
 */
#ifndef HOLDFAST_EDGE_CLOUD_KEYS_H
#define HOLDFAST_EDGE_CLOUD_KEYS_H

#include "edge/cloud/secret.h"
#include "edge/cloud/source.h"
#include "proto/base/typed.h"

/* Parses `text`, the content of s->file, into *out. Returns NULL on success, and otherwise a
 * static error message. */
const char *cloud_keys_of_text(const struct cloud_source *s, const char *text,
                               struct cloud_secret *out);
/* Parses AWS keys into the zeroed *out, and returns like cloud_keys_of_text. `doc` is `text` as
 * JSON. If it is NULL, `text` is a credentials file, or without `profile` the XML of STS. */
const char *cloud_keys_of_aws(struct proto_str text, yyjson_doc *doc, const char *profile,
                              struct cloud_secret *out);
/* Reads s->file into *out, and may block. On failure it returns false and writes the cause to
 * `why`. That message contains nothing of the file's content. */
bool cloud_keys_read(const struct cloud_source *s, struct cloud_secret *out,
                     char why[BASE_TYPED_WHY]);

#endif
