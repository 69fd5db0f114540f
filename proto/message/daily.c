/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/daily.h"

#include "proto/text/str.h"

static const char *const names[DAILY_STATES] = {
    [DAILY_OFF] = "off",         [DAILY_WAITING] = "waiting", [DAILY_OK] = "ok",
    [DAILY_FLAWED] = "flawed",   [DAILY_SKIPPED] = "skipped", [DAILY_FAILED] = "failed",
    [DAILY_OVERDUE] = "overdue",
};

const char *daily_state_name(enum daily_state state)
{
    return names[state];
}

bool daily_state_parse(struct proto_str name, enum daily_state *out)
{
    for (enum daily_state state = 0; state < DAILY_STATES; state++) {
        if (proto_str_is(name, names[state])) {
            *out = state;
            return true;
        }
    }
    return false;
}
