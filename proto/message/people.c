/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/people.h"

PROTO_DEFINE(member_row)
PROTO_DEFINE(invite_row)
PROTO_DEFINE(people_row)
PROTO_DEFINE(session_row)

PROTO_DEFINE_NAME(proto_sign_in_name, PROTO_SIGN_INS)
PROTO_DEFINE_NAME(proto_invite_state_name, PROTO_INVITE_STATES)
PROTO_DEFINE_NAME(proto_mail_state_name, PROTO_MAIL_STATES)
PROTO_DEFINE_NAME(proto_key_stop_name, PROTO_KEY_STOPS)
PROTO_DEFINE_NAME(proto_sight_name, PROTO_SIGHTS)
PROTO_DEFINE_NAME(proto_blocker_name, PROTO_BLOCKERS)

const struct proto_stop_words *proto_key_stop_words(uint64_t stop)
{
    static const struct proto_stop_words words[] = {
        [PROTO_KEY_STOP_viewer] = {"its member is a viewer", "ask an admin for the member role"},
        [PROTO_KEY_STOP_team] = {"its member is now in another team",
                                 "create a new key on the dashboard's My keys page", true},
        [PROTO_KEY_STOP_no_rule] = {"no SSO rule gave its member a role at the last sign-in",
                                    "ask for the group at the identity provider, then sign in",
                                    true},
        [PROTO_KEY_STOP_idle] = {"its member has not signed in for too long",
                                 "it works again when the member signs in", true},
        [PROTO_KEY_STOP_sso_only] =
            {"the organisation asks for SSO, and its member has not "
             "connected it",
             "ask the operator for a sign-in link, then press Connect SSO on the Account page"},
        [PROTO_KEY_STOP_no_admin] = {"the member who made it has left, or is no owner or admin",
                                     "ask an owner or admin for a new token"},
        [PROTO_KEY_STOP_blocked] = {"an admin has blocked its member",
                                    "ask an admin to lift the block"},
        [PROTO_KEY_STOP_team_blocked] = {"an admin has blocked its team",
                                         "ask an admin to lift the block"},
    };
    return stop < sizeof words / sizeof *words && words[stop].cause ? &words[stop] : NULL;
}
