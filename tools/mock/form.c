/* SPDX-License-Identifier: Apache-2.0
 * Reads the form of a transcription (transcription.c) or of an image edit (media.c).
 *
 * The mock decodes nothing. A recording lasts as long as the field mock_seconds says, else a second for
 * each 8,000 bytes. The fields mock_* and user_id stand for those of `metadata` in the other APIs.
 */
#include "tools/mock/mock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yyjson.h>

enum { SECOND_BYTES = 8000, SECOND_TOKENS = 10, SECONDS_MAX = 100000 };

struct form {
    yyjson_mut_doc *doc;
    yyjson_mut_val *fields, *images;
    size_t file_bytes;
};

static void read_part(struct form *f, const char *part, const char *end)
{
    const char *body = memmem(part, (size_t)(end - part), "\r\n\r\n", 4);
    const char *name = body ? memmem(part, (size_t)(body - part), "; name=\"", 8) : NULL;
    const char *quote = name ? memchr(name + 8, '"', (size_t)(end - name - 8)) : NULL;
    if (!quote || end - body < 6)
        return;
    const size_t n = (size_t)(end - body) - 6;
    yyjson_mut_val *key = yyjson_mut_strncpy(f->doc, name + 8, (size_t)(quote - name - 8));
    if (yyjson_mut_equals_str(key, "file"))
        f->file_bytes = n;
    else if (yyjson_mut_equals_str(key, "image") || yyjson_mut_equals_str(key, "image[]"))
        yyjson_mut_arr_add_obj(f->doc, f->images);
    else if (!yyjson_mut_equals_str(key, "mask") && !yyjson_mut_equals_str(key, "markup"))
        yyjson_mut_obj_add(f->fields, key, yyjson_mut_strncpy(f->doc, body + 4, n));
}

static void read_form(struct form *f, const char *type, const char *body, size_t len)
{
    char delimiter[80];
    const char *boundary = type ? strstr(type, "boundary=") : NULL, *end = body + len, *next;
    if (!boundary || len == 0)
        return;
    const size_t n = (size_t)snprintf(delimiter, sizeof delimiter, "--%.70s", boundary + 9);
    for (; (next = memmem(body, (size_t)(end - body), delimiter, n)) != NULL; body = next + n)
        read_part(f, body, next);
}

static const char *field(const struct form *f, const char *name, const char *usual)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(f->fields, name));
    return text ? text : usual;
}

static void hear(struct mock_ask *ask, const struct form *f)
{
    uint64_t seconds = strtoull(field(f, "mock_seconds", "0"), NULL, 10);
    seconds = seconds > 0 ? seconds : (f->file_bytes + SECOND_BYTES - 1) / SECOND_BYTES;
    seconds = seconds < SECONDS_MAX ? seconds : SECONDS_MAX;
    (void)snprintf(ask->format, sizeof ask->format, "%s", field(f, "response_format", "json"));
    if (strstr(ask->model, "whisper") != NULL) {
        ask->units = (uint32_t)seconds;
        return;
    }
    ask->stream = strcmp(field(f, "stream", ""), "true") == 0;
    ask->heard = (uint32_t)seconds * SECOND_TOKENS;
    ask->prompt_tokens += ask->heard;
}

int mock_form_read(struct mock_ask *ask, const struct mock_options *options,
                   enum mock_endpoint endpoint, const char *type, const char *body, size_t len,
                   const char **message)
{
    struct form f = {.doc = yyjson_mut_doc_new(NULL)};
    yyjson_mut_val *root = yyjson_mut_obj(f.doc);
    f.fields = yyjson_mut_obj(f.doc);
    f.images = yyjson_mut_arr(f.doc);
    read_form(&f, type, body, len);
    yyjson_mut_obj_add_str(f.doc, root, "model", field(&f, "model", ""));
    yyjson_mut_obj_add_str(f.doc, root, "prompt", field(&f, "prompt", ""));
    yyjson_mut_obj_add_val(f.doc, root, "metadata", f.fields);
    const bool is_edit = endpoint == MOCK_IMAGE_EDITS;
    if (is_edit) {
        yyjson_mut_obj_add_val(f.doc, root, "images", f.images);
        yyjson_mut_obj_add_uint(f.doc, root, "n", strtoull(field(&f, "n", "1"), NULL, 10));
    }
    char *json = yyjson_mut_val_write(root, 0, &len);
    *message = "the body is not a form with a file";
    int status = 400;
    if (json && (is_edit || f.file_bytes > 0))
        status = mock_ask_read(ask, options, endpoint, json, len, message);
    if (status == 0 && !is_edit)
        hear(ask, &f);
    free(json);
    yyjson_mut_doc_free(f.doc);
    return status;
}
