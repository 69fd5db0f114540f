/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/form.h"

#include "edge/dialect/image.h"
#include "edge/dialect/multipart.h"
#include "proto/base/random.h"
#include "proto/text/each.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define CONTENT_TYPE "Content-Type: multipart/form-data; boundary="

/* ---- from the client ---- */

static const struct upload {
    const char *field;       /* Errors name the files by this field. */
    const char *content;     /* What that field must have. */
    const char *placeholder; /* The JSON field that stands for the files. */
    const char *stem;        /* The provider gets each file under this name. */
} uploads[] = {
    [EDGE_UPLOAD_RECORDING] = {"file", "a recording", EDGE_FORM_RECORDING, "audio"},
    [EDGE_UPLOAD_IMAGES] = {"image", "an image", EDGE_FORM_IMAGES, "image"},
};

/* Clients write a list of images as `image`, `image[]`, `image[0]` or `image.0`. */
static bool is_file(const struct edge_form *form, struct proto_str name)
{
    if (form->upload == EDGE_UPLOAD_RECORDING)
        return proto_str_eq(name, proto_str_of("file"));
    if (proto_str_eq(name, proto_str_of("mask")) || proto_str_eq(name, proto_str_of("markup")))
        return true;
    while (name.n > 0 && strchr("[].0123456789", name.p[name.n - 1]) != NULL)
        name.n--;
    return proto_str_eq(name, proto_str_of("image"));
}

/* Providers choose their decoder by it. Browsers often name the wrong one, or none. `known` is the
 * extension that the bytes show, or NULL. */
static void name_extension(struct edge_form_file *file, const char *known,
                           struct proto_str filename)
{
    uint32_t at = filename.n;
    while (at > 0 && isalnum((unsigned char)filename.p[at - 1]))
        at--;
    struct proto_str name = proto_str_of("bin");
    if (known != NULL)
        name = proto_str_of(known);
    else if (at > 0 && filename.p[at - 1] == '.')
        name = (struct proto_str){filename.p + at, filename.n - at};
    (void)snprintf(file->extension, sizeof file->extension, "%.*s", (int)name.n, name.p);
}

/* The client's type could name another decoder, a sample rate, or a form inside the file. */
static void find_format(struct edge_form *form, struct edge_form_file *file,
                        struct proto_str filename)
{
    const char *extension = NULL;
    if (form->upload == EDGE_UPLOAD_RECORDING) {
        edge_recording_read(&form->recording, file->bytes.p, file->bytes.n);
        file->type = form->recording.type;
        extension = form->recording.extension;
    } else {
        file->type = edge_image_type(file->bytes);
        if (file->type != NULL)
            extension = file->type + strlen("image/");
    }
    if (file->type == NULL)
        file->type = "application/octet-stream";
    name_extension(file, extension, filename);
}

static bool take_file(struct edge_form *form, const struct edge_form_part *part,
                      struct edge_error *error)
{
    if (form->upload == EDGE_UPLOAD_RECORDING && form->n_files > 0)
        return edge_error_of_request(error, "file", "duplicate_key", "The form has two files.");
    if (form->upload == EDGE_UPLOAD_IMAGES && part->n == 0)
        return true; /* A browser sends an empty part for a file that was not chosen. */
    struct edge_form_file *files = reallocarray(form->files, form->n_files + 1, sizeof *files);
    if (files == NULL)
        return edge_error_no_memory(error);
    form->files = files;
    struct edge_form_file *file = &files[form->n_files++];
    *file = (struct edge_form_file){.field = part->name, .bytes = {part->bytes, (uint32_t)part->n}};
    find_format(form, file, part->filename);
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
    const struct upload *upload = &uploads[form->upload];
    struct edge_form_part part;
    size_t text = 0;
    while (edge_multipart_next(m, &part)) {
        const bool has_file = is_file(form, part.name);
        text += has_file ? 0 : part.n;
        if (has_file) {
            if (!take_file(form, &part, error))
                return false;
        } else if (text > EDGE_FORM_TEXT_MAX) {
            return edge_error_of_request(
                error, NULL, "invalid_form",
                "The fields beside '%s' are too long: the limit is %d MiB.", upload->field,
                EDGE_FORM_TEXT_MAX >> 20);
        } else if (!add_member(doc, &part)) {
            return edge_error_no_memory(error);
        }
    }
    if (m->why != NULL)
        return edge_error_of_request(error, NULL, "invalid_form", "The form is not valid: %s.",
                                     m->why);
    if (form->n_files == 0 || form->files[0].bytes.n == 0)
        return edge_error_of_request(error, upload->field, "missing_required_parameter",
                                     "'%s' must be %s that is not empty.", upload->field,
                                     upload->content);
    return true;
}

static bool write_json(struct edge_form *form, yyjson_mut_doc *doc, struct edge_error *error)
{
    const struct upload *upload = &uploads[form->upload];
    yyjson_write_err fault;
    if (!yyjson_mut_obj_add_str(doc, yyjson_mut_doc_get_root(doc), upload->placeholder, "file"))
        return edge_error_no_memory(error);
    form->json = yyjson_mut_write_opts(doc, 0, NULL, &form->json_len, &fault);
    if (form->json == NULL && fault.code == YYJSON_WRITE_ERROR_INVALID_STRING)
        return edge_error_of_request(error, NULL, "invalid_form",
                                     "The form is not valid: a field beside '%s' is not UTF-8.",
                                     upload->field);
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
    free(form->files);
    form->json = NULL;
    form->files = NULL;
    form->n_files = 0;
}

/* Web frameworks read `model[]`, `model[0]`, `[model]` or `model.x` as `model`, and `response.format` as
 * `response_format`. Some ignore case. */
static bool may_mean(const char *field, const char *name)
{
    field += strspn(field, "[].");
    for (; *name != '\0'; field++, name++)
        if (*name == '_' ? *field == '\0' || isalnum((unsigned char)*field)
                         : tolower((unsigned char)*field) != *name)
            return false;
    return !isalnum((unsigned char)*field) && *field != '_' && *field != '-';
}

bool edge_form_check_names(struct edge_call *call, const char *but, struct edge_error *error)
{
    const struct edge_cost_member *members = call->dialect->cost_members;
    JSON_EACH_FIELD (key, value, call->root) {
        const char *field = yyjson_get_str(key);
        for (const struct edge_cost_member *m = members; m->name != NULL; m++) {
            if (m->kind == EDGE_COST_FREE || strcmp(field, m->name) == 0 ||
                !may_mean(field, m->name) || may_mean(but, m->name))
                continue;
            if (m->kind != EDGE_COST_UNBOUNDED)
                return edge_error_of_request(error, m->name, "duplicate_key",
                                             "A provider could read the field '%.64s' as '%s'. "
                                             "Send it once, under that name.",
                                             field, m->name);
            call->parts.unbounded = m->name;
        }
    }
    return true;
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

static int add_file(const struct edge_form *form, const struct edge_form_file *file,
                    struct base_buf *out)
{
    char head[128];
    (void)snprintf(head, sizeof head, "\"; filename=\"%s.%s\"\r\nContent-Type: %s\r\n\r\n",
                   uploads[form->upload].stem, file->extension, file->type);
    const struct proto_str pieces[] = {BEGIN(form), file->field, S(head), file->bytes, S("\r\n")};
    return add_all(out, pieces, sizeof pieces / sizeof *pieces);
}

int edge_form_add_files(const struct edge_form *form, struct base_buf *out)
{
    enum { FRAME_BYTES = 256 }; /* A file's boundaries and headers take fewer bytes. */
    size_t bytes = 0;
    for (unsigned i = 0; i < form->n_files; i++)
        bytes += (size_t)FRAME_BYTES + form->files[i].field.n + form->files[i].bytes.n;
    int rc = base_buf_reserve(out, bytes);
    for (unsigned i = 0; rc == 0 && i < form->n_files; i++)
        rc = add_file(form, &form->files[i], out);
    const struct proto_str end[] = {BOUNDARY(form), S("--\r\n")};
    return rc < 0 ? rc : add_all(out, end, sizeof end / sizeof *end);
}
