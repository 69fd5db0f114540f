/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/multipart.h"

#include "proto/text/str.h"

#include <sys/param.h>

static bool fail(struct edge_multipart *m, const char *why)
{
    m->why = why;
    return false;
}

/* ---- header fields ---- */

/* Takes the bytes before the first of `stops`, or all. */
static struct proto_str take_until(struct proto_str *s, const char *stops)
{
    struct proto_str taken = {s->p, 0};
    while (taken.n < s->n && strchr(stops, s->p[taken.n]) == NULL)
        taken.n++;
    *s = (struct proto_str){s->p + taken.n, s->n - taken.n};
    return taken;
}

static bool take(struct proto_str *s, char c)
{
    if (s->n == 0 || s->p[0] != c)
        return false;
    *s = (struct proto_str){s->p + 1, s->n - 1};
    return true;
}

static void skip_blanks(struct proto_str *s)
{
    while (take(s, ' ') || take(s, '\t'))
        ;
}

/* Takes `; name=value`. Parsers disagree on whether \" ends a quoted value, so that is refused. */
static bool take_parameter(struct proto_str *s, struct proto_str *name, struct proto_str *value)
{
    if (!take(s, ';'))
        return false;
    skip_blanks(s);
    *name = take_until(s, "=;\" \t");
    if (name->n == 0 || !take(s, '='))
        return false;
    const bool quoted = take(s, '"');
    *value = take_until(s, quoted ? "\"" : ";\"\\ \t");
    if (quoted && (!take(s, '"') || (value->n > 0 && value->p[value->n - 1] == '\\')))
        return false;
    skip_blanks(s);
    return true;
}

static bool set_once(struct proto_str *slot, struct proto_str value)
{
    const bool first = slot->p == NULL;
    *slot = value;
    return first;
}

static bool is_plain_name(struct proto_str name)
{
    for (uint32_t i = 0; i < name.n; i++)
        if (name.p[i] <= ' ' || name.p[i] > '~' || strchr("\\%;=", name.p[i]) != NULL)
            return false;
    return name.n > 0;
}

static bool read_disposition(struct proto_str s, struct edge_form_part *part)
{
    struct proto_str name, value;
    if (part->name.p != NULL || !proto_str_is_nocase(take_until(&s, "; \t"), "form-data"))
        return false;
    skip_blanks(&s);
    while (s.n > 0) {
        if (!take_parameter(&s, &name, &value))
            return false;
        if (proto_str_is_nocase(name, "filename*")) /* .NET sends it beside `filename` */
            continue;
        const bool is_name = proto_str_is_nocase(name, "name");
        if ((!is_name && !proto_str_is_nocase(name, "filename")) ||
            !set_once(is_name ? &part->name : &part->filename, value))
            return false;
    }
    return is_plain_name(part->name);
}

static bool read_field(struct edge_multipart *m, struct proto_str line, struct edge_form_part *part)
{
    for (uint32_t i = 0; i < line.n; i++)
        if ((unsigned char)line.p[i] < ' ' && line.p[i] != '\t')
            return fail(m, "a header field of a part has a control character");
    const struct proto_str name = take_until(&line, ": \t");
    if (name.n == 0 || !take(&line, ':'))
        return fail(m, "a part has a line that is not a header field");
    skip_blanks(&line);
    if (proto_str_is_nocase(name, "content-disposition") && !read_disposition(line, part))
        return fail(m, "a part needs one Content-Disposition with a plain name, and at most one "
                       "filename without quotes in it");
    if (proto_str_is_nocase(name, "content-type") && !set_once(&part->content_type, line))
        return fail(m, "a part has two content types");
    if (proto_str_is_nocase(name, "content-transfer-encoding") &&
        !proto_str_is_nocase(line, "binary") && !proto_str_is_nocase(line, "8bit") &&
        !proto_str_is_nocase(line, "7bit"))
        return fail(m, "a part has a transfer encoding");
    return true;
}

/* Takes the header fields and the empty line from the front of the part's bytes. */
static bool read_head(struct edge_multipart *m, struct edge_form_part *part)
{
    const char *const limit = part->bytes + MIN(part->n, (size_t)EDGE_FORM_HEAD_MAX);
    for (;;) {
        const char *end = memmem(part->bytes, (size_t)(limit - part->bytes), "\r\n", 2);
        if (end == NULL)
            return fail(m, "the header fields of a part do not end within 4096 bytes");
        const struct proto_str line = {part->bytes, (uint32_t)(end - part->bytes)};
        part->bytes += line.n + 2;
        part->n -= line.n + 2;
        if (line.n == 0)
            return part->name.p != NULL || fail(m, "a part has no name");
        if (!read_field(m, line, part))
            return false;
    }
}

/* ---- the body ---- */

static bool read_boundary(const char *content_type, struct proto_str *boundary)
{
    struct proto_str s = proto_str_of(content_type), name, value;
    if (!proto_str_is_nocase(take_until(&s, "; \t"), "multipart/form-data"))
        return false;
    skip_blanks(&s);
    while (s.n > 0) {
        if (!take_parameter(&s, &name, &value))
            return false;
        if (proto_str_is_nocase(name, "boundary") ? !set_once(boundary, value)
                                                  : !proto_str_is_nocase(name, "charset"))
            return false;
    }
    return boundary->n > 0 && boundary->n <= EDGE_BOUNDARY_MAX &&
           memchr(boundary->p, '\\', boundary->n) == NULL;
}

/* Passes these bytes, if they come next. */
static bool pass(struct edge_multipart *m, const char *bytes)
{
    const size_t n = strlen(bytes);
    if (m->n - m->at < n || memcmp(m->body + m->at, bytes, n) != 0)
        return false;
    m->at += n;
    return true;
}

void edge_multipart_open(struct edge_multipart *m, const char *content_type, const char *body,
                         size_t n)
{
    struct proto_str boundary = {0};
    *m = (struct edge_multipart){.body = body, .n = n, .delimiter = "--"};
    if (content_type == NULL || !read_boundary(content_type, &boundary)) {
        m->why = "Content-Type must be multipart/form-data, with a boundary of 1 to 70 bytes";
        return;
    }
    memcpy(m->delimiter + 2, boundary.p, boundary.n);
    (void)pass(m, "\r\n");
    if (!pass(m, m->delimiter))
        m->why = "it does not begin with its boundary";
}

/* m->at is behind a delimiter. It stays there if that is the last one. */
static bool is_last(struct edge_multipart *m)
{
    const size_t at = m->at;
    if (!pass(m, "--"))
        return false;
    while (pass(m, "\r\n") || pass(m, "\n"))
        ;
    if (m->at < m->n)
        m->why = "bytes follow its last boundary";
    m->at = at;
    return true;
}

bool edge_multipart_next(struct edge_multipart *m, struct edge_form_part *part)
{
    const size_t delimiter = strlen(m->delimiter);
    if (m->why != NULL || is_last(m))
        return false;
    const size_t at = m->at - delimiter;
    if (!pass(m, "\r\n"))
        return fail(m, "a boundary is not followed by CRLF");
    if (++m->parts > EDGE_FORM_PARTS_MAX)
        return fail(m, "it has more than 256 parts");
    const char *from = m->body + m->at, *next = memmem(from, m->n - m->at, m->delimiter, delimiter);
    if (next == NULL)
        return fail(m, "its last boundary is missing");
    if (next - from < 2 || memcmp(next - 2, "\r\n", 2) != 0)
        return fail(m, "its boundary stands inside a part");
    *part = (struct edge_form_part){
        .bytes = from, .n = (size_t)(next - from) - 2, .at = at, .end = (size_t)(next - m->body)};
    m->at = part->end + delimiter;
    return read_head(m, part);
}
