/* SPDX-License-Identifier: Apache-2.0
 * Reads and writes a multipart form that uploads an audio recording. Its fields become a JSON
 * object, so the rest of the edge treats the request like any other. The provider gets a new form
 * that is written from that object, with a random boundary. So the provider reads exactly what the
 * edge has read.
 *
 * In the JSON object, each form field becomes a string, or an array of strings if its name ends
 * with "[]". The JSON field EDGE_FORM_FILE is a placeholder for the recording. The file's name is
 * not passed on, because it can contain personal data.
 */
#ifndef HOLDFAST_EDGE_DIALECT_FORM_H
#define HOLDFAST_EDGE_DIALECT_FORM_H

#include "edge/audio/recording.h"
#include "edge/dialect/error.h"
#include "edge/dialect/json.h"

/* This is the name of the JSON field that is a placeholder for the recording. Guardrails treat it
 * as an attachment. */
#define EDGE_FORM_FILE "input_audio"

/* A form is refused if its fields other than the file have more bytes than this in total. */
enum { EDGE_FORM_TEXT_MAX = 8 << 20 };

struct edge_form {
    char *json;
    size_t json_len;
    /* `file` is the content of the uploaded file. It points into the client's request body. */
    struct proto_str file;
    struct proto_str file_type;
    char extension[8];
    struct edge_recording recording;
    char content_type[96]; /* This is the Content-Type header of the form that the provider gets. */
};

/* Parses the client's body into *form, which must be zeroed. Returns false and sets `error` on
 * failure. Call edge_form_close in either case. */
bool edge_form_read(struct edge_form *form, const char *content_type, const char *body, size_t n,
                    struct edge_error *error);
void edge_form_close(struct edge_form *form);

/* ---- writing the form that the provider gets ---- */

/* Appends the JSON `value` to `out` as form fields called `name`: one field for a string, or one
 * for each string of an array. Returns 0 or an error of base_buf_add. */
int edge_form_add_member(const struct edge_form *form, const char *name, yyjson_val *value,
                         struct base_buf *out);
/* Appends one form field with the value `text` to `out`. Returns 0 or an error of base_buf_add. */
int edge_form_add_field(const struct edge_form *form, const char *name, struct proto_str text,
                        struct base_buf *out);
/* Appends the recording and the form's closing boundary to `out`, so call it after all other fields
 * have been added. Returns 0 or an error of base_buf_add. */
int edge_form_add_file(const struct edge_form *form, struct base_buf *out);

#endif
