/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/attention.h"

#include "proto/base/format.h"
#include "proto/message/query.h"

#include <stdlib.h>

/* A long list already has many kinds, and takes one more line of each other kind. */
enum { LONG_LIST_KINDS = ATTENTION_LONG_LIST / ATTENTION_PER_KIND };
enum { LINES_MAX = ATTENTION_LONG_LIST + ATTENTION_KIND_END - LONG_LIST_KINDS };
enum { UTF8_MAX = 4, FRAMING = 32 };
_Static_assert(LINES_MAX <= (int)PROTO_ANSWER_ROWS &&
                   LINES_MAX * (sizeof(struct attention_line) + FRAMING) < PROTO_ANSWER_MAX,
               "the longest list fits one answer");

PROTO_DEFINE_NAME(attention_kind_name, ATTENTION_KINDS)
PROTO_DEFINE_NAME(attention_severity_name, ATTENTION_SEVERITIES)

enum attention_severity attention_severity_of(enum attention_kind kind)
{
#define X(number, name, severity) [number] = ATTENTION_##severity,
    static const enum attention_severity severities[] = {ATTENTION_KINDS(X)};
#undef X
    return severities[kind];
}

bool attention_is_of_cluster(unsigned kind)
{
    if (kind == ATTENTION_write_off || kind == ATTENTION_set_aside ||
        kind == ATTENTION_narrow_guardrail || kind == ATTENTION_dropped_alerts ||
        kind == ATTENTION_hidden_check || kind == ATTENTION_stuck_guardrail ||
        kind == ATTENTION_lifted_default || kind == ATTENTION_quota)
        return false;
    return kind < ATTENTION_channel || kind > ATTENTION_token;
}

/* Returns the length of the text's first character, or 0 if that is not allowed. */
static uint32_t character_length(const char *p, uint32_t left)
{
    for (uint32_t n = 1; n <= left && n <= UTF8_MAX; n++)
        if (proto_utf8_clean((struct proto_str){p, n}))
            return n;
    return 0;
}

void attention_copy_text(char *out, size_t size, struct proto_str text)
{
    struct proto_text t = proto_text_over(out, size);
    while (t.n < text.n && !t.full) {
        const uint32_t n = character_length(text.p + t.n, text.n - (uint32_t)t.n);
        if (n == 0)
            proto_text_put(&t, "?");
        else
            proto_text_raw(&t, text.p + t.n, n);
    }
}

static struct attention_line *line_at(const struct attention_list *list, unsigned i)
{
    struct attention_line *lines = (void *)list->lines.base;
    return &lines[i];
}

static int compare(const void *first, const void *second)
{
    const struct attention_line *a = first, *b = second;
    int order = (int)attention_severity_of(a->kind) - (int)attention_severity_of(b->kind);
    if (order == 0)
        order = (int)a->kind - (int)b->kind;
    if (order == 0)
        order = strcmp(a->org, b->org);
    if (order == 0)
        order = strcmp(a->subject, b->subject);
    return order;
}

static struct attention_line *find(const struct attention_list *list,
                                   const struct attention_line *line)
{
    for (unsigned i = 0; i < list->n; i++)
        if (compare(line_at(list, i), line) == 0)
            return line_at(list, i);
    return NULL;
}

const struct attention_line *attention_find(const struct attention_list *list,
                                            enum attention_kind kind, const char *subject)
{
    struct attention_line line = {.kind = kind};
    attention_copy_text(line.subject, sizeof line.subject, proto_str_of(subject));
    return find(list, &line);
}

bool attention_has_fault(const struct attention_list *list)
{
    for (unsigned i = 0; i < list->n; i++)
        if (attention_severity_of(line_at(list, i)->kind) != ATTENTION_notice)
            return true;
    return false;
}

bool attention_has_room(const struct attention_list *list, unsigned kind)
{
    if (list->n >= ATTENTION_LONG_LIST)
        return list->of_kind[kind] == 0;
    return list->of_kind[kind] < ATTENTION_PER_KIND;
}

void attention_add(struct attention_list *list, const struct proto_attention_row *row)
{
    if (row->kind == 0 || row->kind >= ATTENTION_KIND_END || !attention_has_room(list, row->kind))
        return;
    struct attention_line line = {.kind = row->kind, .since_us = row->since_us};
    attention_copy_text(line.subject, sizeof line.subject, row->subject);
    attention_copy_text(line.org, sizeof line.org, row->org);
    struct attention_line *same = find(list, &line);
    if (same != NULL && attention_is_of_cluster(line.kind)) {
        if (line.since_us != 0 && (same->since_us == 0 || line.since_us < same->since_us))
            same->since_us = line.since_us;
        return;
    }
    attention_copy_text(line.text, sizeof line.text, row->text);
    attention_copy_text(line.advice, sizeof line.advice, row->advice);
    if (base_buf_add(&list->lines, &line, sizeof line) != 0)
        return;
    list->n++;
    list->of_kind[line.kind]++;
}

void attention_say(struct attention_list *list, enum attention_kind kind, const char *subject,
                   int64_t since_us, const char *advice, const char *format, ...)
{
    char text[PROTO_ATTENTION_TEXT_MAX + 1];
    BASE_FORMAT(text, sizeof text, format);
    attention_add(list, &(struct proto_attention_row){.kind = (uint8_t)kind,
                                                      .subject = proto_str_of(subject),
                                                      .since_us = since_us,
                                                      .text = proto_str_of(text),
                                                      .advice = proto_str_of(advice)});
}

struct proto_attention_row attention_row(const struct attention_list *list, unsigned i)
{
    const struct attention_line *line = line_at(list, i);
    return (struct proto_attention_row){.kind = (uint8_t)line->kind,
                                        .severity = (uint8_t)attention_severity_of(line->kind),
                                        .subject = proto_str_of(line->subject),
                                        .org = proto_str_of(line->org),
                                        .since_us = line->since_us,
                                        .text = proto_str_of(line->text),
                                        .advice = proto_str_of(line->advice)};
}

void attention_append(struct attention_list *list, const struct attention_list *more)
{
    for (unsigned i = 0; i < more->n; i++) {
        const struct proto_attention_row row = attention_row(more, i);
        attention_add(list, &row);
    }
}

void attention_date(struct attention_list *list, const struct attention_list *earlier,
                    int64_t now_us)
{
    for (unsigned i = 0; i < list->n; i++) {
        struct attention_line *line = line_at(list, i);
        if (line->since_us != 0)
            continue;
        const struct attention_line *same = find(earlier, line);
        line->since_us = same != NULL ? same->since_us : now_us;
    }
}

void attention_sort(struct attention_list *list)
{
    if (list->n > 0)
        qsort(list->lines.base, list->n, sizeof(struct attention_line), compare);
}

void attention_replace(struct attention_list *list, struct attention_list *next)
{
    base_buf_close(&list->lines);
    *list = *next;
    *next = (struct attention_list){0};
}

void attention_close(struct attention_list *list)
{
    attention_replace(list, &(struct attention_list){0});
}
