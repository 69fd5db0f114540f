/* SPDX-License-Identifier: Apache-2.0
 * Prints the lines and warnings of `holdfastctl apply`, which have names that users chose.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/base/terminal.h"
#include "tools/ctl/terminal/screen.h"

/* A terminal would obey control characters in a name. */
void apply_print(struct apply *a, FILE *to, const char *line)
{
    if (base_is_for_person(fileno(to))) {
        const struct screen screen = screen_open(a->doc);
        line = screen_escape(&screen, line);
    }
    (void)fprintf(to, "%s\n", line);
}

void apply_warn(struct apply *a, const struct org_record *r, const char *format, ...)
{
    struct ctl *c = a->c;
    va_list ap;
    va_start(ap, format);
    const char *text = tree_vprint(a->doc, format, ap);
    va_end(ap);
    if (r && r->entry)
        text = tree_print(a->doc, "line %zu: %s", org_line(r->entry, ""), text);
    yyjson_mut_val *warnings = yyjson_mut_obj_get(c->out, "warnings");
    yyjson_mut_arr_add_strcpy(c->doc, warnings ? warnings : out_list(c, "warnings"), text);
    apply_print(a, stderr, tree_print(a->doc, "holdfastctl: warning: %s: %s", a->path, text));
}
