/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/ini.h"

#include "proto/base/check.h"
#include "proto/base/str.h"
#include "proto/base/typed.h"

#include <stdlib.h>

struct ini_line {
    struct ini_line *next;
    enum { BLANK, COMMENT, MARK, HEADER, SETTING } kind;
    char *text; /* It ends with a newline. */
    char *name; /* The section of a header, or the key of a setting. NULL: the line is invalid. */
};

/* ---- lines ---- */

static void classify(struct ini_line *line)
{
    char error[BASE_CONF_ERROR];
    struct base_conf *conf;
    struct base_conf_entry entry;
    const char *words = line->text;
    size_t n = strlen(words);
    base_typed_trim(&words, &n);
    line->kind = SETTING;
    if (base_conf_parse(&conf, "a line", line->text, error) != 0)
        return;
    if (base_conf_entry(conf, 0, &entry)) {
        line->kind = entry.section[0] != '\0' ? HEADER : SETTING;
        line->name = strdup(line->kind == HEADER ? entry.section : entry.key);
        CHECK(line->name != NULL);
    } else if (base_starts_with(words, "; BEGIN of '") || base_starts_with(words, "; END of '")) {
        line->kind = MARK;
    } else {
        line->kind = n > 0 ? COMMENT : BLANK;
    }
    base_conf_free(conf);
}

/* Inserts the lines of `text` at `place`, and returns the place behind them. */
static struct ini_line **insert(struct ini_line **place, const char *text)
{
    while (*text != '\0') {
        const size_t n = strcspn(text, "\n");
        struct ini_line *line = calloc(1, sizeof *line);
        CHECK(line != NULL);
        const int written = asprintf(&line->text, "%.*s\n", (int)n, text);
        CHECK(written >= 0);
        classify(line);
        line->next = *place;
        *place = line;
        place = &line->next;
        text += n + (text[n] == '\n');
    }
    return place;
}

static struct ini_line **insert_setting(struct ini_line **place, const char *key, const char *value)
{
    struct disk_text line;
    disk_print(disk_text_open(&line), "%s = %s\n", key, value);
    place = insert(place, disk_text_close(&line));
    base_typed_free(line.p);
    return place;
}

static struct ini_line **insert_header(struct ini_line **place, const char *section)
{
    struct disk_text lines;
    disk_print(disk_text_open(&lines), "[%s]\n", section);
    place = insert(place, disk_text_close(&lines));
    free(lines.p);
    return place;
}

/* Removes the lines from `place` up to the line `end`, which stays. */
static void remove_until(struct ini_line **place, const struct ini_line *end)
{
    while (*place != end) {
        struct ini_line *line = *place;
        *place = line->next;
        base_typed_free(line->text);
        free(line->name);
        free(line);
    }
}

/* Returns the place at the end, after an empty line unless the text is empty. */
static struct ini_line **new_paragraph(struct ini *ini)
{
    struct ini_line **place = &ini->first;
    bool is_apart = true;
    for (; *place != NULL; place = &(*place)->next)
        is_apart = (*place)->kind == BLANK;
    return is_apart ? place : insert(place, "\n");
}

static char *text_between(const struct ini_line *first, const struct ini_line *end)
{
    struct disk_text text;
    FILE *out = disk_text_open(&text);
    for (const struct ini_line *line = first; line != end; line = line->next)
        disk_print(out, "%s", line->text);
    return disk_text_close(&text);
}

void ini_open(struct ini *ini, const char *text)
{
    ini->first = NULL;
    (void)insert(&ini->first, text);
}

void ini_open_settings(struct ini *ini, const struct base_conf *conf)
{
    struct base_conf_entry entry;
    struct ini_line **end = &ini->first;
    const char *section = "";
    ini->first = NULL;
    for (unsigned i = 0; base_conf_entry(conf, i, &entry); i++) {
        if (strcmp(entry.section, section) != 0) /* A repeated header has no entry of its own. */
            end = insert_header(new_paragraph(ini), entry.section);
        section = entry.section;
        if (entry.key[0] != '\0')
            end = insert_setting(end, entry.key, entry.value);
    }
}

char *ini_text(const struct ini *ini)
{
    return text_between(ini->first, NULL);
}

void ini_close(struct ini *ini)
{
    remove_until(&ini->first, NULL);
}

/* ---- edits ---- */

static bool has_name(const struct ini_line *line, const char *name)
{
    return line->name != NULL && strcmp(line->name, name) == 0;
}

/* Comments belong to the line directly below them, and empty lines to the line above them. */
static void remove_section(struct ini *ini, const char *section)
{
    bool inside = false, removed = false;
    for (struct ini_line **place = &ini->first; *place != NULL;) {
        struct ini_line *line = *place;
        while (line->kind == COMMENT && line->next != NULL)
            line = line->next;
        if (line->kind == HEADER)
            inside = has_name(line, section);
        if (line->kind == BLANK)
            removed = removed && line == *place;
        else
            removed = inside && (line->kind == HEADER || line->kind == SETTING);
        if (removed)
            remove_until(place, line->next);
        else
            place = &line->next;
    }
}

/* A new setting becomes the first of its section. */
static void set_key(struct ini *ini, struct ini_edit edit)
{
    struct ini_line **found = NULL;
    bool inside = false;
    for (struct ini_line **place = &ini->first; *place != NULL; place = &(*place)->next) {
        struct ini_line *line = *place;
        if (line->kind == HEADER)
            inside = has_name(line, edit.section);
        if (inside && found == NULL)
            found = &line->next;
        if (inside && line->kind == SETTING && has_name(line, edit.key)) {
            remove_until(place, line->next);
            found = place;
            break;
        }
    }
    if (edit.value == NULL)
        return;
    if (found == NULL)
        found = insert_header(new_paragraph(ini), edit.section);
    if (edit.key[0] != '\0')
        (void)insert_setting(found, edit.key, edit.value);
}

void ini_apply(struct ini *ini, struct ini_edit edit)
{
    if (edit.key != NULL)
        set_key(ini, edit);
    else
        remove_section(ini, edit.section);
}

int ini_set(struct ctl *c, const char *dir, const char *name, const char *as,
            const struct ini_edit *edits)
{
    char why[BASE_TYPED_WHY];
    struct ini ini;
    char *text = base_typed_read_loose(disk_path(dir, name).text, DISK_FILE_MAX, NULL, why);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "files", "%s/%s: %s", dir, name, why);
    ini_open(&ini, text);
    base_typed_free(text);
    for (; edits->section; edits++)
        ini_apply(&ini, *edits);
    text = ini_text(&ini);
    ini_close(&ini);
    const int rv = disk_write(c, dir, as, text, 0644);
    base_typed_free(text);
    return rv;
}

/* ---- blocks ---- */

static struct ini_line *find_mark(struct ini_line *line, const char *mark)
{
    while (line != NULL && strcmp(line->text, mark) != 0)
        line = line->next;
    return line;
}

char *ini_block(const struct ini *ini, struct ini_marks marks)
{
    struct ini_line *begin = find_mark(ini->first, marks.begin);
    const struct ini_line *end = find_mark(begin != NULL ? begin : ini->first, marks.end);
    if (begin == NULL && end == NULL)
        return text_between(NULL, NULL);
    if (begin == NULL || end == NULL)
        return NULL;
    return text_between(begin->next, end);
}

void ini_set_block(struct ini *ini, struct ini_marks marks, const char *text)
{
    struct ini_line *begin = find_mark(ini->first, marks.begin);
    if (begin == NULL) {
        (void)insert(insert(insert(new_paragraph(ini), marks.begin), text), marks.end);
        return;
    }
    remove_until(&begin->next, find_mark(begin, marks.end));
    (void)insert(&begin->next, text);
}
