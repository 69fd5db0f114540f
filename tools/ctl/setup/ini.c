/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/ini.h"

#include "proto/base/typed.h"

/* Whether the line has the word, with blanks around it, and then one of the characters. */
static bool has_word(const char *line, const char *word, const char *then)
{
    line += strspn(line, " \t");
    if (strncmp(line, word, strlen(word)) != 0)
        return false;
    line += strlen(word);
    line += strspn(line, " \t");
    return *line != '\0' && strchr(then, *line) != NULL;
}

static char *with_edit(const char *text, const struct ini_edit *edit)
{
    const char *from = NULL, *to = NULL; /* what the new line replaces */
    bool inside = false;
    struct disk_text out;
    FILE *f = disk_text_open(&out);
    for (const char *line = text, *next; *line; line = next) {
        const char *first = line + strspn(line, " \t");
        next = line + strcspn(line, "\n");
        next += *next != '\0';
        if (*first == '[')
            inside = has_word(first + 1, edit->section, "]");
        if (inside && *first == '[' && !from)
            from = to = next;
        if (inside && edit->key && has_word(line, edit->key, "=:"))
            from = line, to = next;
        if (!inside && !edit->key)
            disk_print(f, "%.*s", (int)(next - line), line);
    }
    if (!edit->key)
        return disk_text_close(&out);
    if (!edit->value)
        disk_print(f, "%.*s%s", from ? (int)(from - text) : 0, text, from ? to : text);
    else if (from)
        disk_print(f, "%.*s%s%s = %s\n%s", (int)(from - text), text, from[-1] == '\n' ? "" : "\n",
                   edit->key, edit->value, to);
    else
        disk_print(f, "%s\n[%s]\n%s = %s\n", text, edit->section, edit->key, edit->value);
    return disk_text_close(&out);
}

int ini_set(struct ctl *c, const char *dir, const char *name, const char *as,
            const struct ini_edit *edits)
{
    char why[BASE_TYPED_WHY];
    char *text = base_typed_read_loose(disk_path(dir, name).text, DISK_FILE_MAX, NULL, why);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "files", "%s/%s: %s", dir, name, why);
    for (; edits->section; edits++) {
        char *next = with_edit(text, edits);
        base_typed_free(text);
        text = next;
    }
    const int rv = disk_write(c, dir, as, text, 0644);
    base_typed_free(text);
    return rv;
}
