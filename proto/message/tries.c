/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/tries.h"

#include "proto/text/str.h"

PROTO_DEFINE(failed_try)
PROTO_DEFINE_NAME(proto_failure_name, PROTO_FAILURES)

const char *proto_failure_phrase(unsigned failure)
{
#define X(number, name, phrase) [number] = (phrase),
    static const char *const phrases[] = {PROTO_FAILURES(X)};
#undef X
    if (failure == PROTO_FAILURE_NONE || failure >= PROTO_FAILURE_COUNT)
        return "failed";
    return phrases[failure];
}

enum proto_failure proto_failure_named(struct proto_str name)
{
    for (unsigned failure = 1; failure < PROTO_FAILURE_COUNT; failure++)
        if (proto_str_is(name, proto_failure_name(failure)))
            return failure;
    return PROTO_FAILURE_NONE;
}
