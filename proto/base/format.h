/* SPDX-License-Identifier: Apache-2.0
 * A helper for functions that take a printf format and its arguments.
 */
#ifndef HOLDFAST_PROTO_BASE_FORMAT_H
#define HOLDFAST_PROTO_BASE_FORMAT_H

#include <stdarg.h>
#include <stdio.h>

/* Writes the calling function's variable arguments to `out`, as snprintf would. `format` is that
 * function's last named parameter. A text that does not fit into `size` bytes is cut. */
#define BASE_FORMAT(out, size, format)                                                             \
    do {                                                                                           \
        va_list base_arguments;                                                                    \
        va_start(base_arguments, format);                                                          \
        (void)vsnprintf(out, size, format, base_arguments);                                        \
        va_end(base_arguments);                                                                    \
    } while (0)

#endif
