/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/verdict.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

int replay_fail(struct replay_verdict *v, enum replay_exit exit, uint64_t index, const char *format,
                ...)
{
    if (v->set)
        return (int)v->exit;
    va_list args;
    va_start(args, format);
    (void)vsnprintf(v->text, sizeof v->text, format, args);
    va_end(args);
    v->set = true;
    v->exit = exit;
    v->index = index;
    return (int)exit;
}

int replay_fail_store(struct replay_verdict *v, int rv, const struct store_why *why)
{
    if (!v->set)
        v->age = rv == -ENOEXEC   ? REPLAY_FIRST_FORMAT
                 : rv == -ENOTSUP ? REPLAY_NEWER
                                  : REPLAY_OUR_AGE;
    return replay_fail(v, rv == -EUCLEAN ? REPLAY_MISMATCH : REPLAY_UNUSABLE, 0, "%s", why->text);
}
