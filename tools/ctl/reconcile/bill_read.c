/* SPDX-License-Identifier: Apache-2.0
 * Chooses the reader of a file by its content. Downloads have any name.
 */
#include "tools/ctl/reconcile/bill.h"

bool bill_read(struct bill *b, const char *file, const char *text)
{
    const char first = text[strspn(text, " \t\n")];
    if (first == '\0')
        return bill_fail(b, "%s is empty", file);
    return first == '{' || first == '[' ? bill_read_json(b, file, text)
                                        : bill_read_csv(b, file, text);
}
