/* SPDX-License-Identifier: Apache-2.0
 * Any text as a provider's export. It is refused with a cause, or its rows are within the bill's
 * days and have no negative count. The same file given twice adds no row.
 */
#include "proto/base/typed.h"
#include "tests/fuzz/fuzz.h"
#include "tools/ctl/reconcile/bill.h"

#include <stdlib.h>

/* The number of rows; 0 also if it is refused. */
static size_t read_times(const char *text, unsigned times)
{
    struct bill b = {0};
    size_t n = 0;
    bool ok = true;
    for (unsigned i = 0; i < times && ok; i++)
        ok = bill_read(&b, "file", text);
    ok = ok && bill_finish(&b);
    FUZZ_HOLDS(ok || b.why[0] != '\0');
    const struct bill_row *rows = ok ? bill_rows(&b, &n) : NULL;
    for (size_t i = 0; i < n; i++) {
        FUZZ_HOLDS(rows[i].time_us >= b.since_us && rows[i].time_us < b.until_us);
        FUZZ_HOLDS(!rows[i].has_tokens || rows[i].model[0] != '\0');
        for (unsigned unit = 0; unit < PROTO_UNIT_request; unit++)
            FUZZ_HOLDS(rows[i].tokens[unit] >= 0 && rows[i].tokens[unit] <= BILL_TOKENS_MAX);
    }
    bill_close(&b);
    return n;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char why[BASE_TYPED_WHY];
    char *text = base_typed_value((const char *)data, size, NULL, why);
    FUZZ_HOLDS(!text || read_times(text, 1) == read_times(text, 2));
    free(text);
    return 0;
}
