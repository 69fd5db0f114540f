/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/codes.h"

#include "proto/message/bounds.h"

/* The limits of a reserve. Each other command has its own text in proto/admin/refusal.c. */
_Static_assert(CORE_HOLD_COUNTERS == 16 && CORE_OPEN_HOLDS_MAX == 100000 &&
                   CORE_OPEN_HOLDS_SCARCE == 50000,
               "the text of QUOTA_EXCEEDED names them");

static const struct {
    const char *name, *type, *text;
    unsigned http;
} codes[PROTO_CODE_COUNT] = {
#define X(number, name, http, type, text) [number] = {#name, type, text, http},
    PROTO_CODES(X)
#undef X
};

const char *proto_code_name(unsigned code)
{
    return code < PROTO_CODE_COUNT ? codes[code].name : "?";
}
const char *proto_code_type(unsigned code)
{
    return code < PROTO_CODE_COUNT ? codes[code].type : "?";
}
const char *proto_code_text(unsigned code)
{
    return code < PROTO_CODE_COUNT ? codes[code].text : "?";
}
unsigned proto_code_http(unsigned code)
{
    return code < PROTO_CODE_COUNT ? codes[code].http : 500;
}
