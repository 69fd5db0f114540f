/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/csv.h"

#include <string.h>

static bool put(struct base_buf *out, const char *text)
{
    return base_buf_add(out, text, strlen(text)) == 0;
}

static bool is_formula(const char *text)
{
    text += strspn(text, " ");
    return text[0] && strchr("=+-@\t\r\n", text[0]);
}

/* Spreadsheets of some countries begin a new cell at a semicolon. */
bool base_csv_put(struct base_buf *out, const char *text, bool defuse)
{
    const char *quote = strpbrk(text, "\",;\t\r\n") ? "\"" : "";
    bool ok = put(out, quote);
    for (const char *p = text; ok && *p; p++) {
        if (defuse && (p == text || p[-1] == ';') && is_formula(p + strspn(p, "\"")))
            ok = put(out, "'");
        ok = ok && base_buf_add(out, p, 1) == 0 && (*p != '"' || put(out, "\""));
    }
    return ok && put(out, quote);
}
