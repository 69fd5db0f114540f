/* SPDX-License-Identifier: Apache-2.0
 * Whatever is written must be read back unchanged by proto/base/conf.c. So a name or value can
 * never end its line and add another key.
 */
#include "proto/provider/sections.h"

#include "proto/base/format.h"
#include "proto/base/typed.h"
#include "proto/text/printed.h"

#include <stdlib.h>
#include <string.h>

/* A line has at most this many bytes beside its key and its name or value. */
enum { LINE_FRAME = 16 };

__attribute__((format(printf, 2, 3))) static void fail(struct sections *all, const char *format,
                                                       ...)
{
    if (all->error[0] == '\0')
        BASE_FORMAT(all->error, sizeof all->error, format);
}

static bool is_control(char c)
{
    return (unsigned char)c < ' ' && c != '\t';
}

static bool has_comment(const char *text, char mark)
{
    for (const char *p = text; *p != '\0'; p++)
        if (*p == mark && (p == text || p[-1] == ' ' || p[-1] == '\t'))
            return true;
    return false;
}

static bool needs_quotes(const struct schema_key *row, const char *value)
{
    size_t n = strlen(value);
    return !(row->flags & SCHEMA_VERBATIM) &&
           (has_comment(value, '#') || base_typed_unquote(&value, &n));
}

/* These three return why a line cannot hold the text, or NULL. */
static const char *fault_of_text(const char *text, size_t other_bytes)
{
    if (strlen(text) + other_bytes > BASE_CONF_LINE_MAX)
        return "is too long for a line";
    for (const char *p = text; *p != '\0'; p++)
        if (is_control(*p))
            return "has a line end or another control character";
    if (has_comment(text, ';'))
        return "has a ';' that would begin a comment";
    return NULL;
}

static const char *fault_of_name(const char *name)
{
    const char *inner = name;
    size_t n = strlen(name);
    base_typed_trim(&inner, &n);
    if (n == 0)
        return "is empty";
    if (n < strlen(name) || base_typed_unquote(&inner, &n))
        return "has spaces or quotes at its ends";
    if (strchr(name, ']') != NULL)
        return "has a ']'";
    return fault_of_text(name, LINE_FRAME);
}

static const char *fault_of_value(const struct schema_key *row, const char *key, const char *value)
{
    const size_t before = strlen(key) + strlen(" = ");
    if (!needs_quotes(row, value))
        return fault_of_text(value, before);
    if (strchr(value, '"') != NULL)
        return "has quotes that a line cannot keep";
    return fault_of_text(value, before + 2);
}

/* ---- lines ---- */

static void remove_line(struct section_line **place)
{
    struct section_line *line = *place;
    *place = line->next;
    base_typed_free(line->value);
    free(line);
}

/* Returns the link to the key's line, or else the link at the end. Comments have the key "". */
static struct section_line **place_of(struct section *s, const char *key)
{
    struct section_line **place = &s->lines;
    while (*place != NULL && ((*place)->row == NULL || strcmp((*place)->key, key) != 0))
        place = &(*place)->next;
    return place;
}

/* Takes `value` over. */
static void put_line(struct section *s, const struct schema_key *row, const char *key, char *value)
{
    struct section_line **place = place_of(s, key);
    if (value != NULL && *place == NULL)
        *place = calloc(1, sizeof **place);
    struct section_line *line = *place;
    if (value == NULL || line == NULL) {
        base_typed_free(value);
        fail(s->owner, "out of memory");
        return;
    }
    base_typed_free(line->value);
    line->value = value;
    line->row = row;
    (void)snprintf(line->key, sizeof line->key, "%s", key);
}

const char *section_get(const struct section *s, const char *key)
{
    if (s == NULL)
        return NULL;
    for (const struct section_line *line = s->lines; line != NULL; line = line->next)
        if (line->row != NULL && strcmp(line->key, key) == 0)
            return line->value;
    return NULL;
}

void section_set(struct section *s, const char *key, const char *value)
{
    if (s == NULL)
        return;
    const struct schema_key *row = schema_find(s->schema, key);
    if (row == NULL) {
        fail(s->owner, "unknown key '%.*s' in [%s %s]", SCHEMA_KEY_BYTES, key, s->schema->name,
             s->name);
        return;
    }
    if (value == NULL) {
        struct section_line **place = place_of(s, key);
        if (*place != NULL)
            remove_line(place);
        return;
    }
    size_t n = strlen(value);
    base_typed_trim(&value, &n);
    char *copy = strndup(value, n);
    const char *fault = copy != NULL ? fault_of_value(row, key, copy) : NULL;
    if (fault != NULL) {
        fail(s->owner, "[%s %s] %s: the value %s", s->schema->name, s->name, key, fault);
        base_typed_free(copy);
        return;
    }
    put_line(s, row, key, copy);
}

void section_setf(struct section *s, const char *key, const char *format, ...)
{
    char value[BASE_CONF_LINE_MAX + 1]; /* A value that is cut here is too long for a line. */
    BASE_FORMAT(value, sizeof value, format);
    section_set(s, key, value);
    explicit_bzero(value, sizeof value);
}

void section_comment(struct section *s, const char *text)
{
    if (s == NULL)
        return;
    char *copy = strdup(text);
    for (char *p = copy; p != NULL && *p != '\0'; p++)
        if (is_control(*p))
            *p = ' ';
    put_line(s, NULL, "", copy);
}

void section_copy(struct section *to, const struct section *from)
{
    if (from == NULL)
        return;
    for (const struct section_line *line = from->lines; line != NULL; line = line->next) {
        if (line->row != NULL)
            section_set(to, line->key, line->value);
        else
            section_comment(to, line->value);
    }
}

/* ---- sections ---- */

struct section *sections_find(const struct sections *all, const struct schema *schema,
                              const char *name)
{
    for (struct section *s = all->first; s != NULL; s = s->next)
        if (s->schema == schema && strcmp(s->name, name) == 0)
            return s;
    return NULL;
}

/* Returns the link to `s`. For NULL, that is the link at the end. */
static struct section **link_to(struct sections *all, const struct section *s)
{
    struct section **link = &all->first;
    while (*link != s)
        link = &(*link)->next;
    return link;
}

struct section *sections_add(struct sections *all, const struct schema *schema, const char *name)
{
    struct section *s = sections_find(all, schema, name);
    if (s != NULL)
        return s;
    const char *fault = fault_of_name(name);
    if (fault != NULL) {
        fail(all, "the name of the [%s] %s", schema->name, fault);
        return NULL;
    }
    const size_t size = strlen(name) + 1;
    s = calloc(1, sizeof *s + size);
    if (s == NULL) {
        fail(all, "out of memory");
        return NULL;
    }
    s->owner = all;
    s->schema = schema;
    memcpy(s->name, name, size);
    *link_to(all, NULL) = s;
    return s;
}

static void remove_section(struct section **link)
{
    struct section *s = *link;
    *link = s->next;
    while (s->lines != NULL)
        remove_line(&s->lines);
    free(s);
}

void section_remove(struct section *s)
{
    if (s != NULL)
        remove_section(link_to(s->owner, s));
}

void sections_close(struct sections *all)
{
    while (all->first != NULL)
        remove_section(&all->first);
}

void sections_read(struct sections *all, struct base_conf *conf)
{
    struct base_conf_entry e;
    schema_mark_verbatim(conf);
    for (unsigned i = 0; base_conf_entry(conf, i, &e); i++) {
        const struct schema *schema = schema_of(e.section);
        if (schema == NULL)
            continue;
        struct section *s = sections_add(all, schema, base_conf_name(e.section, schema->name));
        if (e.key[0] != '\0')
            section_set(s, e.key, base_conf_get(conf, e.section, e.key));
    }
}

/* ---- the text ---- */

static void write_line(struct proto_text *t, const struct section_line *line,
                       enum sections_secrets secrets)
{
    if (line->row == NULL)
        proto_text_printf(t, "; %s\n", line->value);
    else if (secrets == SECTIONS_HIDE_SECRETS && (line->row->flags & SCHEMA_SECRET))
        proto_text_printf(t, "; %s is set\n", line->key);
    else if (needs_quotes(line->row, line->value))
        proto_text_printf(t, "%s = \"%s\"\n", line->key, line->value);
    else
        proto_text_printf(t, "%s = %s\n", line->key, line->value);
}

/* The text is allocated once, because realloc would leave copies of its secrets. */
static size_t most_bytes(const struct sections *all)
{
    size_t n = 1;
    for (const struct section *s = all->first; s != NULL; s = s->next) {
        n += strlen(s->name) + LINE_FRAME;
        for (const struct section_line *line = s->lines; line != NULL; line = line->next)
            n += strlen(line->key) + strlen(line->value) + LINE_FRAME;
    }
    return n;
}

char *sections_text(struct sections *all, enum sections_secrets secrets)
{
    if (all->error[0] != '\0')
        return NULL;
    const size_t size = most_bytes(all);
    char *text = malloc(size);
    if (text == NULL) {
        fail(all, "out of memory");
        return NULL;
    }
    struct proto_text t = proto_text_over(text, size);
    for (const struct section *s = all->first; s != NULL; s = s->next) {
        if (s != all->first)
            proto_text_put(&t, "\n");
        proto_text_printf(&t, "[%s %s]\n", s->schema->name, s->name);
        for (const struct section_line *line = s->lines; line != NULL; line = line->next)
            write_line(&t, line, secrets);
    }
    return text;
}
