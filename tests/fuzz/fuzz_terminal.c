/* SPDX-License-Identifier: Apache-2.0
 * Any text as a name in a table, and as a document, on a terminal. The first byte chooses the
 * window's width and the locale. A shortened name fits its column, and no control character is printed.
 */
#include "proto/admin/statement/paper.h"
#include "tests/fuzz/fuzz.h"
#include "tools/ctl/terminal/document.h"
#include "tools/ctl/terminal/table.h"

#include <stdlib.h>

static void print_table(const struct screen *s, struct proto_str text)
{
    const char *fields = "name model time why";
    struct table t = {0};
    yyjson_mut_val *rows = yyjson_mut_arr(s->doc), *row = yyjson_mut_arr_add_obj(s->doc, rows);
    for (const char *field; (field = fields_next(s, &fields)) != NULL;) {
        table_add(&t, field, false);
        admin_put_text(s->doc, row, field, text);
    }
    FUZZ_HOLDS(table_fit(&t, s, rows));
    FUZZ_HOLDS(!table_fit(&t, s, rows));
    table_print_rows(&t, s, rows);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *shown = NULL;
    size_t n = 0;
    if (size == 0)
        return 0;
    const struct screen s = {.out = open_memstream(&shown, &n),
                             .doc = yyjson_mut_doc_new(NULL),
                             .width = SCREEN_WIDTH_MIN + data[0] / 2,
                             .utf8 = data[0] % 2 == 1};
    const struct proto_str text =
        admin_copy(s.doc, (struct proto_str){(const char *)data + 1, (uint32_t)size - 1});
    const char *escaped = screen_escape(&s, text.p);
    const char *shortened = screen_shorten(&s, escaped, s.width);
    if (screen_has_secret(escaped))
        FUZZ_HOLDS(strcmp(shortened, escaped) == 0);
    else
        FUZZ_HOLDS(paper_width(shortened) <= s.width);
    print_table(&s, text);
    document_print(&s, text);
    FUZZ_HOLDS(fclose(s.out) == 0);
    for (const uint8_t *p = (const uint8_t *)shown; p < (const uint8_t *)shown + n; p++) {
        const bool is_c1_control = p[0] == 0xc2 && p[1] < 0xa0;
        FUZZ_HOLDS(*p == '\n' || (*p >= ' ' && *p != 0x7f && !is_c1_control));
        FUZZ_HOLDS(s.utf8 || *p < 0x80);
    }
    free(shown);
    yyjson_mut_doc_free(s.doc);
    return 0;
}
