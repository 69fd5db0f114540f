/* SPDX-License-Identifier: Apache-2.0
 * Any text as the org file of `holdfastctl apply`.
 *
 * The text is refused with its line, or gives records. Those, written as YAML, read as the same
 * records.
 */
#include "proto/base/typed.h"
#include "tests/fuzz/fuzz.h"
#include "tools/ctl/apply/org_file.h"

#include <stdlib.h>

static void write_and_read(yyjson_mut_doc *doc, const struct org_records *records)
{
    struct org_records again = {0};
    char *text = NULL;
    size_t n = 0;
    FILE *stream = open_memstream(&text, &n);
    FUZZ_HOLDS(stream && org_file_write(doc, records, false, stream));
    FUZZ_HOLDS(fclose(stream) == 0);
    FUZZ_HOLDS(org_file_read(doc, proto_str_of(text), &again) == NULL);
    FUZZ_HOLDS(yyjson_mut_equals(org_file_json(doc, records), org_file_json(doc, &again)));
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char why[BASE_TYPED_WHY];
    char *text = base_typed_value((const char *)data, size, NULL, why);
    if (!text)
        return 0;
    struct org_records records = {0};
    yyjson_mut_doc *doc = tree_new();
    const char *fault = org_file_read(doc, proto_str_of(text), &records);
    if (fault)
        FUZZ_HOLDS(strncmp(fault, "line ", 5) == 0);
    else
        write_and_read(doc, &records);
    yyjson_mut_doc_free(doc);
    free(text);
    return 0;
}
