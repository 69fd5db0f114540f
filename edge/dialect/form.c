/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/form.h"

#include "edge/dialect/multipart.h"
#include "proto/base/random.h"
#include "proto/text/each.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define CONTENT_TYPE "Content-Type: multipart/form-data; boundary="

/* ---- from the client ---- */

/* Providers choose their decoder by it. Browsers often name the wrong one, or none. */
static void name_extension(struct edge_form *form, struct proto_str filename)
{
    uint32_t at = filename.n;
    while (at > 0 && isalnum((unsigned char)filename.p[at - 1]))
        at--;
    struct proto_str name = proto_str_of("bin");
    if (form->recording.extension != NULL)
        name = proto_str_of(form->recording.extension);
    else if (at > 0 && filename.p[at - 1] == '.')
        name = (struct proto_str){filename.p + at, filename.n - at};
    (void)snprintf(form->extension, sizeof form->extension, "%.*s", (int)name.n, name.p);
}

static bool take_file(struct edge_form *form, const struct edge_form_part *part,
                      struct edge_error *error)
{
    if (form->file.p != NULL)
        return edge_error_of_request(error, "file", "duplicate_key", "The form has two files.");
    form->file = (struct proto_str){part->bytes, (uint32_t)part->n};
    edge_recording_read(&form->recording, part->bytes, part->n);
    /* The client's type could name another decoder, a sample rate, or a form inside the file. */
    form->file_type = proto_str_of(form->recording.type != NULL ? form->recording.type
                                                                : "application/octet-stream");
    name_extension(form, part->filename);
    return true;
}

/* A name that appears twice stays so, unless it is that of a list. edge_call_read refuses it. */
static bool add_member(yyjson_mut_doc *doc, const struct edge_form_part *part)
{
    const struct proto_str name = part->name;
    yyjson_mut_val *root = yyjson_mut_doc_get_root(doc);
    yyjson_mut_val *key = yyjson_mut_strn(doc, name.p, name.n);
    yyjson_mut_val *text = yyjson_mut_strn(doc, part->bytes, part->n);
    if (name.n < 2 || memcmp(name.p + name.n - 2, "[]", 2) != 0)
        return yyjson_mut_obj_add(root, key, text);
    yyjson_mut_val *list = yyjson_mut_obj_getn(root, name.p, name.n);
    if (list != NULL)
        return yyjson_mut_arr_append(list, text);
    list = yyjson_mut_arr(doc);
    return yyjson_mut_arr_append(list, text) && yyjson_mut_obj_add(root, key, list);
}

static bool read_parts(struct edge_form *form, struct edge_multipart *m, yyjson_mut_doc *doc,
                       struct edge_error *error)
{
    struct edge_form_part part;
    size_t text = 0;
    while (edge_multipart_next(m, &part)) {
        const bool is_file = proto_str_eq(part.name, proto_str_of("file"));
        text += is_file ? 0 : part.n;
        if (is_file) {
            if (!take_file(form, &part, error))
                return false;
        } else if (text > EDGE_FORM_TEXT_MAX) {
            return edge_error_of_request(
                error, NULL, "invalid_form",
                "The fields beside 'file' are too long: the limit is %d MiB.",
                EDGE_FORM_TEXT_MAX >> 20);
        } else if (!add_member(doc, &part)) {
            return edge_error_no_memory(error);
        }
    }
    if (m->why != NULL)
        return edge_error_of_request(error, NULL, "invalid_form", "The form is not valid: %s.",
                                     m->why);
    if (form->file.n == 0)
        return edge_error_of_request(error, "file", "missing_required_parameter",
                                     "'file' must be a recording that is not empty.");
    return true;
}

static bool write_json(struct edge_form *form, yyjson_mut_doc *doc, struct edge_error *error)
{
    yyjson_write_err fault;
    if (!yyjson_mut_obj_add_str(doc, yyjson_mut_doc_get_root(doc), EDGE_FORM_FILE, "file"))
        return edge_error_no_memory(error);
    form->json = yyjson_mut_write_opts(doc, 0, NULL, &form->json_len, &fault);
    if (form->json == NULL && fault.code == YYJSON_WRITE_ERROR_INVALID_STRING)
        return edge_error_of_request(error, NULL, "invalid_form",
                                     "The form is not valid: a field beside 'file' is not UTF-8.");
    return form->json != NULL || edge_error_no_memory(error);
}

bool edge_form_read(struct edge_form *form, const char *content_type, const char *body, size_t n,
                    struct edge_error *error)
{
    struct edge_multipart m;
    uint64_t random[2];
    base_random(random, sizeof random);
    (void)snprintf(form->content_type, sizeof form->content_type,
                   CONTENT_TYPE "%016" PRIx64 "%016" PRIx64, random[0], random[1]);
    edge_multipart_open(&m, content_type, body, n);
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    if (doc == NULL)
        return edge_error_no_memory(error);
    yyjson_mut_doc_set_root(doc, yyjson_mut_obj(doc));
    const bool ok = read_parts(form, &m, doc, error) && write_json(form, doc, error);
    yyjson_mut_doc_free(doc);
    return ok;
}

void edge_form_close(struct edge_form *form)
{
    free(form->json);
    form->json = NULL;
}

/* ---- to the provider ---- */

static int add_all(struct base_buf *out, const struct proto_str *pieces, size_t n)
{
    size_t bytes = 0;
    for (size_t i = 0; i < n; i++)
        bytes += pieces[i].n;
    int rc = base_buf_reserve(out, bytes);
    for (size_t i = 0; rc == 0 && i < n; i++)
        rc = base_buf_add(out, pieces[i].p, pieces[i].n);
    return rc;
}

#define S(text) proto_str_of(text)
#define BOUNDARY(form) S("--"), S((form)->content_type + strlen(CONTENT_TYPE))
#define BEGIN(form) BOUNDARY(form), S("\r\nContent-Disposition: form-data; name=\"")

int edge_form_add_field(const struct edge_form *form, const char *name, struct proto_str text,
                        struct base_buf *out)
{
    const struct proto_str pieces[] = {BEGIN(form), S(name), S("\"\r\n\r\n"), text, S("\r\n")};
    return add_all(out, pieces, sizeof pieces / sizeof *pieces);
}

int edge_form_add_member(const struct edge_form *form, const char *name, yyjson_val *value,
                         struct base_buf *out)
{
    int rc = 0;
    if (!yyjson_is_arr(value))
        return edge_form_add_field(form, name, edge_json_str(value), out);
    JSON_EACH_ITEM (item, value) {
        if (rc == 0)
            rc = edge_form_add_field(form, name, edge_json_str(item), out);
    }
    return rc;
}

int edge_form_add_file(const struct edge_form *form, struct base_buf *out)
{
    const struct proto_str pieces[] = {BEGIN(form),        S("file\"; filename=\"audio."),
                                       S(form->extension), S("\"\r\nContent-Type: "),
                                       form->file_type,    S("\r\n\r\n"),
                                       form->file,         S("\r\n"),
                                       BOUNDARY(form),     S("--\r\n")};
    return add_all(out, pieces, sizeof pieces / sizeof *pieces);
}
