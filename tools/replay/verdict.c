/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/verdict.h"

#include "proto/base/format.h"

#include <errno.h>

int replay_fail(struct replay_verdict *v, enum replay_exit exit, uint64_t index, const char *format,
                ...)
{
    if (v->set)
        return (int)v->exit;
    BASE_FORMAT(v->text, sizeof v->text, format);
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
