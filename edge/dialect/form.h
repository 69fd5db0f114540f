/* SPDX-License-Identifier: Apache-2.0
 * Reads and writes a multipart form that uploads a recording or images. Its fields become a JSON
 * object, so the rest of the edge treats the request like any other. The provider gets a new form
 * that is written from that object, with a random boundary. So the provider reads exactly what the
 * edge has read.
 *
 * In the JSON object, each form field becomes a string, or an array of strings if its name ends
 * with "[]". A file's name is not passed on, because it can contain personal data.
 */
#ifndef HOLDFAST_EDGE_DIALECT_FORM_H
#define HOLDFAST_EDGE_DIALECT_FORM_H

#include "edge/audio/recording.h"
#include "edge/dialect/dialect.h"
#include "edge/dialect/json.h"

/* These JSON fields are placeholders for the files. Guardrails treat them as attachments. */
#define EDGE_FORM_RECORDING "input_audio"
#define EDGE_FORM_IMAGES "images"

/* A form is refused if its fields other than the files have more bytes than this in total. */
enum { EDGE_FORM_TEXT_MAX = 8 << 20 };

struct edge_form_file {
    struct proto_str field, bytes; /* Both point into the client's request body. */
    const char *type;
    char extension[8];
};

struct edge_form {
    enum edge_upload upload;
    unsigned n_files;
    struct edge_form_file *files;
    char *json;
    size_t json_len;
    struct edge_recording recording;
    char content_type[96]; /* This is the Content-Type header of the form that the provider gets. */
};

/* Parses the client's body into *form, which must be zero but for `upload`. Returns false and sets
 * `error` on failure. Call edge_form_close in either case. */
bool edge_form_read(struct edge_form *form, const char *content_type, const char *body, size_t n,
                    struct edge_error *error);
void edge_form_close(struct edge_form *form);
/* Refuses a field that a provider could take for another one that decides the cost. Spellings of the
 * field `but` pass. */
bool edge_form_check_names(struct edge_call *call, const char *but, struct edge_error *error);

/* ---- writing the form that the provider gets ---- */

/* Appends the JSON `value` to `out` as form fields called `name`: one field for a string, or one
 * for each string of an array. Returns 0 or an error of base_buf_add. */
int edge_form_add_member(const struct edge_form *form, const char *name, yyjson_val *value,
                         struct base_buf *out);
/* Appends one form field with the value `text` to `out`. Returns 0 or an error of base_buf_add. */
int edge_form_add_field(const struct edge_form *form, const char *name, struct proto_str text,
                        struct base_buf *out);
/* Appends the files and the form's closing boundary to `out`, so call it after all other fields
 * have been added. Returns 0 or an error of base_buf_add. */
int edge_form_add_files(const struct edge_form *form, struct base_buf *out);

#endif
