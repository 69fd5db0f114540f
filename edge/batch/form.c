/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/form.h"

#include "proto/text/str.h"

#include <stdio.h>
#include <sys/param.h>

static bool refuse(struct edge_error *error, const char *why)
{
    return edge_error_of_request(error, NULL, "invalid_form", "The form is not valid: %s.", why);
}

static void keep_name(struct batch_form *f, struct proto_str name)
{
    const uint32_t n = MIN(name.n, (uint32_t)BATCH_FILE_NAME - 1);
    name = n > 0 ? (struct proto_str){name.p + name.n - n, n} : proto_str_of("batch.jsonl");
    const bool clean = proto_utf8_clean(name);
    for (uint32_t i = 0; i < name.n; i++) {
        const unsigned char c = (unsigned char)name.p[i];
        const bool fits = c >= ' ' && c != '"' && c != '\\' && (c < 0x7f || clean);
        f->filename[i] = (char)(fits ? name.p[i] : '_');
    }
}

/* Whether what is kept ends with the head of the file. To tell, it is closed for a moment. */
static bool file_begins(struct batch_form *f)
{
    struct edge_multipart m;
    struct edge_form_part part, last = {0};
    if (f->n < 4 || memcmp(f->kept + f->n - 4, "\r\n\r\n", 4) != 0)
        return false;
    edge_multipart_open(&m, f->content_type, f->kept, f->n);
    const size_t n = (size_t)snprintf(f->end, sizeof f->end, "\r\n%s", m.delimiter);
    memcpy(f->kept + f->n, f->end, n);
    memcpy(f->kept + f->n + n, "--", 2);
    edge_multipart_open(&m, f->content_type, f->kept, f->n + n + 2);
    while (edge_multipart_next(&m, &part))
        last = part;
    if (m.why != NULL || !proto_str_is(last.name, "file"))
        return false;
    keep_name(f, last.filename);
    return true;
}

/* Hands on all that cannot be the beginning of the part's end. */
static bool pass_file(struct batch_form *f, struct base_buf *file)
{
    const char *p = base_buf_at(&f->in);
    const size_t n = base_buf_len(&f->in), end_n = strlen(f->end);
    const char *end = n > 0 ? memmem(p, n, f->end, end_n) : NULL;
    const size_t sure = end != NULL ? (size_t)(end - p) : n - MIN(n, end_n);
    if (base_buf_add(file, p, sure) < 0)
        return false;
    base_buf_take(&f->in, sure);
    if (end != NULL)
        f->place = BATCH_FORM_BEHIND;
    return true;
}

static void keep_bytes(struct batch_form *f)
{
    while (f->place != BATCH_FORM_FILE && base_buf_len(&f->in) > 0 && f->n < BATCH_FORM_BYTES) {
        f->kept[f->n++] = *base_buf_at(&f->in);
        base_buf_take(&f->in, 1);
        if (f->place == BATCH_FORM_BEFORE && file_begins(f))
            f->place = BATCH_FORM_FILE;
    }
}

static bool read_seconds(struct batch_form *f, struct proto_str value, struct edge_error *error)
{
    enum { DIGITS_MAX = 9 };
    bool ok = value.n <= DIGITS_MAX;
    f->expires_s = 0;
    for (uint32_t i = 0; ok && i < value.n; i++) {
        ok = value.p[i] >= '0' && value.p[i] <= '9';
        f->expires_s = f->expires_s * 10 + value.p[i] - '0';
    }
    return (ok && f->expires_s >= BATCH_FILE_LIFE_MIN_S && f->expires_s <= BATCH_FILE_LIFE_S) ||
           edge_error_of_request(error, "expires_after", "invalid_value",
                                 "'expires_after[seconds]' must be a whole number from %d to %d.",
                                 BATCH_FILE_LIFE_MIN_S, BATCH_FILE_LIFE_S);
}

static bool read_fields(struct batch_form *f, struct edge_error *error)
{
    enum { FILE_PART, PURPOSE, ANCHOR, SECONDS, FIELDS };
    static const char *const names[FIELDS] = {"file", "purpose", "expires_after[anchor]",
                                              "expires_after[seconds]"};
    struct proto_str values[FIELDS] = {0};
    struct edge_multipart m;
    struct edge_form_part part;
    edge_multipart_open(&m, f->content_type, f->kept, f->n);
    while (edge_multipart_next(&m, &part)) {
        unsigned i = 0;
        while (i < FIELDS && !proto_str_is(part.name, names[i]))
            i++;
        if (i == FIELDS || values[i].p != NULL)
            return edge_error_of_request(error, NULL, "invalid_form", "The field '%.*s' %s.",
                                         (int)MIN(part.name.n, 64u), part.name.p,
                                         i == FIELDS ? "is not known" : "appears twice");
        values[i] = (struct proto_str){part.bytes, (uint32_t)part.n};
    }
    if (m.why != NULL || f->place != BATCH_FORM_BEHIND)
        return refuse(error, m.why != NULL ? m.why : "it has no field 'file'");
    if (!proto_str_is(values[PURPOSE], "batch"))
        return edge_error_of_request(error, "purpose", "not_served",
                                     "Only files with the purpose 'batch' are served.");
    if (values[ANCHOR].p != NULL && !proto_str_is(values[ANCHOR], "created_at"))
        return edge_error_of_request(error, "expires_after", "invalid_value",
                                     "'expires_after[anchor]' must be 'created_at'.");
    f->expires_s = BATCH_FILE_LIFE_S;
    return (values[ANCHOR].p == NULL && values[SECONDS].p == NULL) ||
           read_seconds(f, values[SECONDS], error);
}

bool batch_form_read(struct batch_form *f, bool last, struct base_buf *file,
                     struct edge_error *error)
{
    keep_bytes(f);
    if (f->place == BATCH_FORM_FILE && !pass_file(f, file))
        return edge_error_no_memory(error);
    keep_bytes(f);
    if (f->place == BATCH_FORM_FILE || base_buf_len(&f->in) == 0)
        return !last || read_fields(f, error);
    struct edge_multipart m;
    edge_multipart_open(&m, f->content_type, f->kept, f->n);
    if (m.why != NULL)
        return refuse(error, m.why);
    return edge_error_of_request(error, NULL, "invalid_form",
                                 "The form has too much beside its field 'file': the limit is %d "
                                 "bytes.",
                                 BATCH_FORM_BYTES);
}
