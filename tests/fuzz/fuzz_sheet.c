/* SPDX-License-Identifier: Apache-2.0
 * Any text as a list of people. It is refused with a cause, or its cells are fit for a terminal and
 * for JSON.
 */
#include "proto/admin/import/sheet.h"
#include "tests/fuzz/fuzz.h"

static bool is_clean(yyjson_mut_val *row, const char *name)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(row, name));
    return text && proto_utf8_clean(proto_str_of(text));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct admin_sheet sheet = {0};
    const struct proto_str text = {(const char *)data, (uint32_t)size};
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *rows = admin_sheet_read(doc, text, &sheet), *row;
    size_t i, n;
    int line = 0;
    FUZZ_HOLDS(rows ? yyjson_mut_arr_size(rows) - 1 < ADMIN_SHEET_ROWS_MAX : sheet.why[0] != '\0');
    FUZZ_HOLDS(proto_utf8_clean(proto_str_of(sheet.why)));
    yyjson_mut_arr_foreach(rows, i, n, row)
    {
        FUZZ_HOLDS(is_clean(row, "email") && is_clean(row, "role") && is_clean(row, "team"));
        FUZZ_HOLDS(yyjson_mut_get_int(yyjson_mut_obj_get(row, "line")) > line);
        line = yyjson_mut_get_int(yyjson_mut_obj_get(row, "line"));
    }
    yyjson_mut_doc_free(doc);
    return 0;
}
