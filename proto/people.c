/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/people.h"

PROTO_DEFINE(member_row)
PROTO_DEFINE(invite_row)
PROTO_DEFINE(people_row)
PROTO_DEFINE(session_row)

#define X(number, name) [number] = #name,
PROTO_DEFINE_NAME(proto_sign_in_name, PROTO_SIGN_INS)
PROTO_DEFINE_NAME(proto_invite_state_name, PROTO_INVITE_STATES)
PROTO_DEFINE_NAME(proto_mail_state_name, PROTO_MAIL_STATES)
PROTO_DEFINE_NAME(proto_key_stop_name, PROTO_KEY_STOPS)
