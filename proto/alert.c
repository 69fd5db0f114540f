/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/alert.h"

#define X(number, name) [number] = #name,
static const char *const alerts[] = {PROTO_ALERTS(X)};
static const char *const channels[] = {PROTO_CHANNELS(X)};
static const char *const couriers[] = {PROTO_COURIERS(X)};
static const char *const states[] = {PROTO_CHANNEL_STATES(X)};
#undef X

const char *proto_alert_name(unsigned kind)
{
    return kind >= 1 && kind <= PROTO_ALERT_LAST ? alerts[kind] : "?";
}

const char *proto_channel_name(unsigned kind)
{
    return kind >= 1 && kind <= PROTO_CHANNEL_LAST ? channels[kind] : "?";
}

const char *proto_courier_name(unsigned state)
{
    return state >= 1 && state <= PROTO_COURIER_LAST ? couriers[state] : "?";
}

const char *proto_channel_state_name(unsigned state)
{
    return state >= 1 && state <= PROTO_CHANNEL_STATE_LAST ? states[state] : "?";
}

unsigned proto_channel_parse(struct proto_str s)
{
    for (unsigned i = 1; i <= PROTO_CHANNEL_LAST; i++)
        if (proto_str_eq(s, proto_str_of(channels[i])))
            return i;
    return 0;
}
