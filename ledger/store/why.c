/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/why.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

int store_why_set(struct store_why *why, int rv, const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    (void)vsnprintf(why->text, sizeof why->text, format, ap);
    va_end(ap);
    return rv;
}

int store_why_newer(struct store_why *why, const char *what, uint64_t format, unsigned known)
{
    return store_why_set(why, -ENOTSUP,
                         "%.380s was written by a newer version (format %" PRIu64
                         "; this version reads format %u): run a newer version",
                         what, format, known);
}
