/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/file_name.h"

#include "proto/base/clock.h"

#include <ctype.h>
#include <stdio.h>

/* Bytes. File systems take 255, and a browser may add " (2)". */
enum { PART_MAX = 48, SUBJECT_MAX = 160, FILE_NAME_MAX = 220 };

static unsigned bytes_of(unsigned char first)
{
    return first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

/* U+2000 to U+207F are blanks, punctuation, and marks that turn the direction of text. */
static bool is_kept(const unsigned char *c, unsigned n, bool first)
{
    if (n > 1)
        return c[0] != 0xe2 || c[1] > 0x81;
    return *c < 0x80 && (isalnum(*c) || *c == '_' || *c == '@' || (*c == '.' && !first));
}

/* Adds the text and a dash. */
static void put_part(struct proto_text *t, struct proto_str s)
{
    const size_t start = t->n;
    for (unsigned i = 0, n; i < s.n; i += n) {
        const unsigned char *c = (const unsigned char *)s.p + i;
        n = bytes_of(*c);
        if (i + n > s.n || t->n + n > start + PART_MAX || t->n + n > SUBJECT_MAX)
            break;
        if (is_kept(c, n, t->n == start))
            proto_text_raw(t, s.p + i, n);
        else if (t->n > start && t->base[t->n - 1] != '-')
            proto_text_put(t, "-");
    }
    if (t->n > start && t->base[t->n - 1] != '-')
        proto_text_put(t, "-");
}

static void put_pair(struct proto_text *t, const char *word, struct proto_str value)
{
    if (value.n == 0)
        return;
    put_part(t, proto_str_of(word));
    put_part(t, value);
}

static void put_numbered(struct proto_text *t, const char *word, uint32_t number,
                         struct proto_str name)
{
    char digits[16];
    (void)snprintf(digits, sizeof digits, "%u", (unsigned)number);
    if (number != 0)
        put_pair(t, word, name.n > 0 ? name : proto_str_of(digits));
}

static void put_subject(struct proto_text *t, const struct proto_usage_query *q,
                        const struct admin_file_names *names)
{
    put_numbered(t, "team", q->team, names->team);
    put_numbered(t, "key", q->key, names->key);
#define X(name) put_pair(t, #name, q->name);
    PROTO_USAGE_NAMES(X)
#undef X
    put_part(t, proto_str_of(q->event ? proto_event_name(q->event) : ""));
    put_part(t, proto_str_of(q->failed ? "failed" : ""));
    put_pair(t, "by", proto_str_of(q->by ? proto_dimension_name(q->by) : ""));
    put_pair(t, "and", proto_str_of(q->also_by ? proto_dimension_name(q->also_by) : ""));
    put_pair(t, "per", proto_str_of(q->step ? proto_step_name(q->step) : ""));
}

/* A list that has no period gets the date of today, in UTC. */
static void put_name(struct proto_text *t, const struct admin_export *e,
                     const struct admin_file_names *names)
{
    put_part(t, names->org);
    put_part(t, proto_str_of(e->op->rows));
    if (e->period) {
        put_subject(t, &e->query->usage, names);
        admin_period_name(e->period, t);
    } else {
        proto_text_date(t, base_wall_us());
    }
    proto_text_put(t, e->format == ADMIN_NDJSON ? ".ndjson" : ".csv");
}

static void put_disposition(const char *name, char value[ADMIN_DISPOSITION_MAX])
{
    struct proto_text t = proto_text_over(value, ADMIN_DISPOSITION_MAX);
    bool ascii = true;
    proto_text_put(&t, "attachment; filename=\"");
    for (const char *p = name; *p; p += bytes_of((unsigned char)*p)) {
        ascii &= isascii(*p);
        proto_text_raw(&t, isascii(*p) ? p : "_", 1);
    }
    proto_text_put(&t, ascii ? "\"" : "\"; filename*=UTF-8''");
    for (const char *p = name; !ascii && *p; p++) {
        if (isascii(*p) && *p != '@') {
            proto_text_raw(&t, p, 1);
        } else {
            proto_text_put(&t, "%");
            proto_text_hex(&t, (const uint8_t *)p, 1);
        }
    }
}

void admin_file_disposition(const struct admin_export *e, const struct admin_file_names *names,
                            char value[ADMIN_DISPOSITION_MAX])
{
    char name[FILE_NAME_MAX];
    struct proto_text file = proto_text_over(name, sizeof name);
    put_name(&file, e, names);
    put_disposition(name, value);
}

void admin_file_of_document(const char *org, const char *subject, const char *whose,
                            char value[ADMIN_DISPOSITION_MAX])
{
    char name[FILE_NAME_MAX];
    struct proto_text file = proto_text_over(name, sizeof name);
    put_part(&file, proto_str_of(org));
    put_part(&file, proto_str_of(subject));
    put_part(&file, proto_str_of(whose ? whose : ""));
    file.n -= file.n > 0; /* the last dash */
    proto_text_put(&file, ".csv");
    put_disposition(name, value);
}
