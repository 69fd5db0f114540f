/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/trace/parent.h"

#include "proto/text/text.h"

#include <sodium.h>

/* Reads 2n digits in lower case, and the dash behind them if there is one. */
static bool take_hex(const char **at, uint8_t *out, uint32_t n)
{
    const struct proto_str digits = {*at, (uint32_t)strspn(*at, "0123456789abcdef")};
    const char next = digits.p[digits.n];
    *at += digits.n + (next == '-');
    return (next == '-' || next == '\0') && proto_hex_parse(digits, out, n);
}

static bool state_fits(const char *state)
{
    for (size_t i = 0; state[i] != '\0'; i++)
        if (i == TRACE_STATE_MAX || state[i] < ' ' || state[i] > '~')
            return false;
    return true;
}

bool trace_parent_read(const char *traceparent, const char *tracestate, struct trace_parent *out)
{
    const char *at = traceparent;
    struct trace_parent p = {.has_span = true};
    uint8_t version, flags;
    *out = (struct trace_parent){0};
    if (at == NULL || !take_hex(&at, &version, 1) || !take_hex(&at, p.trace, sizeof p.trace) ||
        !take_hex(&at, p.span, sizeof p.span) || !take_hex(&at, &flags, 1))
        return false;
    const bool goes_on = at[-1] == '-'; /* only later versions may have more */
    if (version == UINT8_MAX || (version == 0 && goes_on) ||
        sodium_is_zero(p.trace, sizeof p.trace) || sodium_is_zero(p.span, sizeof p.span))
        return false;
    p.sampled = (flags & 1) != 0;
    if (tracestate != NULL && state_fits(tracestate))
        memcpy(p.state, tracestate, strlen(tracestate));
    *out = p;
    return true;
}
