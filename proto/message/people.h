/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands and query rows for users, invitations and sign-in (F33 to F37).
 * docs/guides/people.md explains the rules.
 *
 * A *member* is a user who belongs to an org. A *personal key* is an API key that belongs to one
 * user. The *operator* runs the cluster, and an *edge* is a gateway process. head.cred and head.org
 * are the credential and the org in a command's header.
 *
 * The ledger never sees an e-mail address or a person's name in clear text. The sender *seals*
 * (encrypts) both with the cluster's *vault key*, which the ledger does not have (proto/secret/vault.h).
 * Many commands share these fields:
 *   address  is the normalised e-mail address (address.h), sealed.
 *   person   is a keyed hash of the address, from vault_address_id. The ledger compares addresses
 *            only by this hash.
 *   name     is the person's sealed name, or is empty.
 *   vault    comes from vault_proof, and shows that the sender has the right vault key
 *            (ledger/core/people/site.h).
 *   secret   is the credential of the new session or link, if the command creates one.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PEOPLE_H
#define HOLDFAST_PROTO_MESSAGE_PEOPLE_H

#include "proto/rules/access.h"
#include "proto/wire/fields.h"

enum {
    PROTO_ADDRESS_MAX = 254,
    /* Encryption adds 40 bytes (VAULT_OVERHEAD). */
    PROTO_SEALED_ADDRESS_MAX = PROTO_ADDRESS_MAX + 40,
    PROTO_SEALED_NAME_MAX = PROTO_NAME_MAX + 40,
    /* An invitation is valid for this many days, unless the command or the org sets another
     * time. */
    PROTO_INVITE_DAYS = 7,
    PROTO_INVITE_DAYS_MAX = 30,
    /* This is the default of the org's setting key_days. If a user must use SSO, the user's
     * personal API keys stop working after key_days without a sign-in. */
    PROTO_KEY_DAYS = 30,
    PROTO_KEY_DAYS_MAX = 3650,
    /* Users are warned this many days before their personal API keys stop working. If key_days is
     * at most PROTO_NOTICE_DAYS, users are warned key_days / 2 days ahead instead. */
    PROTO_NOTICE_DAYS = 7,
    PROTO_MAILED_LINK_S = 1200,
};

/* The lists below have the form X(number, name). The numbers are stored in the log, so never reuse
 * one. */
/* These are the ways in which a user can sign in. `operator` means that the user opened a sign-in
 * link that the operator had created with member_link. */
#define PROTO_SIGN_INS(X)                                                                          \
    X(1, mail) X(2, operator) X(3, password) X(4, sso) X(5, invitation) X(6, sign_up)
/* These are the states of an invitation. The ledger stores the first four, and computes `expired`
 * and `void` when it needs them. `void` means that the inviter is currently not allowed to grant
 * the role that the invitation offers. */
#define PROTO_INVITE_STATES(X)                                                                     \
    X(1, pending) X(2, accepted) X(3, revoked) X(4, replaced) X(5, expired) X(6, void)
/* These are the delivery states of an invitation's mail. `none` means that no mail was requested,
 * or that the mail is no longer needed. */
#define PROTO_MAIL_STATES(X) X(1, none) X(2, waiting) X(3, sent) X(4, failed)
/* These are the reasons why a personal key or an admin token has stopped working
 * (ledger/core/people/standing.h). people.c has the message for each.
 *   viewer        The user has the role viewer.
 *   team          The user is no longer in the team that the key belongs to.
 *   no_rule       At the user's last sign-in by SSO, none of the rules that assign roles matched.
 *   idle          The user has not signed in by SSO for key_days days. key_days is an org setting.
 *   sso_only      The org requires SSO, but the user has no SSO identity, and the grace period of
 *                 key_days days is over.
 *   no_admin      The token's creator is no longer an owner or admin, or has left the org since
 *                 creating the token.
 *   blocked       An admin has blocked the user. The error code is KEY_BLOCKED.
 *   team_blocked  An admin has blocked the key's team. The error code is KEY_BLOCKED. */
/* clang-format off */
#define PROTO_KEY_STOPS(X)                                                                         \
    X(1, viewer) X(2, team) X(3, no_rule) X(4, idle) X(5, sso_only) X(6, no_admin)                 \
    X(7, blocked) X(8, team_blocked)
/* clang-format on */
/* With KEY_REVOKED and KEY_EXPIRED, the cause is a set of these, from PROTO_LEVEL_OVERLAPS on. */
enum {
    PROTO_KEY_END_ROTATED = 64, /* The key has a newer secret. */
    PROTO_KEY_END_SHARED = 128, /* It is no personal key. */
};
/* These say whose figures a user reads (ledger/core/sight.h). `team` includes the user's own. */
#define PROTO_SIGHTS(X) X(1, all) X(2, team) X(3, own)
/* These say who has blocked an API key (ledger/core/key_block.h). */
#define PROTO_BLOCKERS(X) X(1, admin) X(2, lead)

#define X(number, name) PROTO_SIGN_IN_##name = (number),
enum proto_sign_in { PROTO_SIGN_INS(X) };
#undef X
#define X(number, name) PROTO_INVITE_##name = (number),
enum proto_invite_state { PROTO_INVITE_STATES(X) };
#undef X
#define X(number, name) PROTO_MAIL_##name = (number),
enum proto_mail_state { PROTO_MAIL_STATES(X) };
#undef X
#define X(number, name) PROTO_KEY_STOP_##name = (number),
enum proto_key_stop { PROTO_KEY_STOPS(X) };
#undef X
#define X(number, name) PROTO_SIGHT_##name = (number),
enum proto_sight { PROTO_SIGHTS(X) };
#undef X
#define X(number, name) PROTO_BLOCKER_##name = (number),
enum proto_blocker { PROTO_BLOCKERS(X) };
#undef X

/* Each of these returns the name of an enum value as a static string, or "?" for an unknown
 * number. */
const char *proto_sign_in_name(unsigned method);
const char *proto_invite_state_name(unsigned state);
const char *proto_mail_state_name(unsigned state);
const char *proto_key_stop_name(unsigned stop);
const char *proto_sight_name(unsigned sight);
const char *proto_blocker_name(unsigned blocker);

/* Holds the error message for an API key or admin token that has stopped working. `cause` says why,
 * and way_out gives the remedy. Both are static strings that begin in lower case and have no full
 * stop. */
struct proto_stop_words {
    const char *cause, *way_out;
    /* signs_in is true if the remedy is to sign in. The caller may then append " at URL" to
     * way_out. */
    bool signs_in;
};
/* Returns the message for an enum proto_key_stop, or NULL for an unknown value. */
const struct proto_stop_words *proto_key_stop_words(uint64_t stop);

#define PROTO_PERSON(F)                                                                            \
    F(SECRET, vault, 0)                                                                            \
    F(HASH, person, 0)                                                                             \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)

/* ---- invitations ---- */
/* invite_make invites a person to the org, by creating an invitation link for an e-mail address.
 * The new invitation replaces any pending invitation for that address.
 *   keep    makes the command fail with INVITE_PENDING instead of replacing an invitation.
 *   secret  is the SHA-256 of the link's text. vault_link derives that text from `seed`, so an edge
 *           can rebuild the link to mail it.
 *   ttl_s   is how long the link is valid. If ttl_s is 0, the org's setting invite_days applies.
 *   mail    asks for the link to be mailed.
 *   shown   records in the audit trail that the link is shown to the inviter.
 * `lead` and `finance` are the flags that the person gets on joining, as in member_set. */
#define PROTO_FIELDS_invite_make(F)                                                                \
    PROTO_PERSON(F)                                                                                \
    F(U8, role, 0)                                                                                 \
    F(U32, team, 0)                                                                                \
    F(U32, ttl_s, 0)                                                                               \
    F(HASH, seed, 0)                                                                               \
    F(SECRET, secret, 0)                                                                           \
    F(BOOL, mail, 0)                                                                               \
    F(BOOL, shown, 0)                                                                              \
    F(BOOL, keep, 0)                                                                               \
    F(LEVEL, flags, PROTO_LEVEL_INVITE_FLAGS)                                                      \
    F(BOOL, lead, 0)                                                                               \
    F(BOOL, finance, 0)
PROTO_DECLARE(invite_make)
#define PROTO_FIELDS_invite_revoke(F)                                                              \
    F(U32, invite, 0)                                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(invite_revoke)
/* invite_accept accepts an invitation. Its credential (head.cred) is the invitation's link. `vault`
 * is needed only if `name` is given. */
#define PROTO_FIELDS_invite_accept(F)                                                              \
    F(SECRET, secret, 0)                                                                           \
    F(SECRET, vault, 0)                                                                            \
    F(BIN, name, PROTO_SEALED_NAME_MAX)
PROTO_DECLARE(invite_accept)

/* ---- members ---- */
/* member_set changes a member's settings. The bit mask `given` selects the fields to change
 * (proto/wire/fields.h), and must not be 0.
 *   detach_sso  removes the user's SSO identity.
 *   sign_out    ends all sessions of the user.
 *   models      is the user's list of allowed models (access.h). Users who try to change their own
 *               list get FORBIDDEN, unless they have the role owner.
 *   blocked     reduces the user's rights to those of a viewer. Calls with the user's personal keys
 *               then get KEY_BLOCKED. Changing `blocked` needs the same rights as changing the
 *               role. Users who try to block or unblock themselves get FORBIDDEN.
 *   move_keys   moves the user's personal keys into the user's team, as key_set moves a shared key.
 *               It counts whatever `given` says. From PROTO_LEVEL_SIGN_IN_MOVES on, the keys of
 *               sign-ins follow each change of team without it.
 *   lead        makes the user a lead of the user's team. Without a team, the command gets
 *               TEAM_UNKNOWN. A change of team ends the flag, unless the same command gives it.
 *   finance     lets the user read all spend, with statements and CSV. Leaving ends both flags. */
#define PROTO_FIELDS_member_set(F)                                                                 \
    F(U32, member, 0)                                                                              \
    F(U8, role, 0)                                                                                 \
    F(U32, team, 0)                                                                                \
    F(BOOL, detach_sso, 0)                                                                         \
    F(BOOL, sign_out, 0)                                                                           \
    F(STR, reason, PROTO_REASON_MAX)                                                               \
    F(U32, given, 0)                                                                               \
    F(LEVEL, access, PROTO_LEVEL_ACCESS)                                                           \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(BOOL, blocked, 0)                                                                            \
    F(LEVEL, names, PROTO_LEVEL_NAMES)                                                             \
    F(BOOL, move_keys, 0)                                                                          \
    F(LEVEL, sight, PROTO_LEVEL_SIGHT)                                                             \
    F(BOOL, lead, 0)                                                                               \
    F(BOOL, finance, 0)
PROTO_DECLARE(member_set)
/* member_remove removes a user, revokes the user's personal keys and deletes the budgets that apply
 * to that user alone. If `erase` is set, the command also deletes the user's e-mail address and
 * name. A user who was removed earlier can still be erased in this way. */
#define PROTO_FIELDS_member_remove(F)                                                              \
    F(U32, member, 0)                                                                              \
    F(BOOL, erase, 0)                                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(member_remove)
/* member_leave removes the sender from the org, with the same effects as member_remove. With
 * `erase` set, the command gets FORBIDDEN if the user has a list of allowed models, has a rate
 * limit or is blocked. */
#define PROTO_FIELDS_member_leave(F)                                                               \
    F(BOOL, erase, 0)                                                                              \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(member_leave)
/* member_link creates a single-use sign-in link for a user. The command session_start exchanges the
 * link for a session. The link replaces any link that member_link has created for the user
 * before. */
#define PROTO_FIELDS_member_link(F)                                                                \
    F(U32, member, 0)                                                                              \
    F(SECRET, secret, 0)                                                                           \
    F(U32, ttl_s, 0)
PROTO_DECLARE(member_link)

/* ---- the sender's own name, password and sessions ---- */
#define PROTO_FIELDS_account_set(F)                                                                \
    F(SECRET, vault, 0)                                                                            \
    F(BIN, name, PROTO_SEALED_NAME_MAX)
PROTO_DECLARE(account_set)
/* password_set sets the sender's password. `proof` is the password's Argon2id hash, or all zero to
 * remove the password. The command also invalidates the user's sign-in links, and ends all of the
 * user's sessions except the current one. */
#define PROTO_FIELDS_password_set(F)                                                               \
    F(SECRET, vault, 0)                                                                            \
    F(SECRET, proof, 0)
PROTO_DECLARE(password_set)
/* sessions_end ends the sender's session whose id is `session`. If `session` is 0, it ends all of
 * the sender's sessions except the current one. */
#define PROTO_FIELDS_sessions_end(F) F(U32, session, 0)
PROTO_DECLARE(sessions_end)

/* ---- the org ---- */
/* people_set changes an org's settings. The bit mask `given` selects the fields to change.
 *   title        is the org's display name. If `title` is empty, the org's name is shown.
 *   invite_days  is how long invitations are valid. 0 selects PROTO_INVITE_DAYS.
 *   key_days     is how long personal keys work without a sign-in, for users who must use SSO. 0
 *                selects PROTO_KEY_DAYS.
 *   sso_only     forbids sign-in by password or by mailed link.
 *   models       is the org's own list of allowed models (access.h).
 *   budget_mails has members mailed about their own budgets (ledger/core/budget/budget_mail.h).
 *   members_see  is PROTO_SIGHT_all or PROTO_SIGHT_own, for the role member. 0 selects `all`. */
#define PROTO_FIELDS_people_set(F)                                                                 \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(U8, invite_days, 0)                                                                          \
    F(U16, key_days, 0)                                                                            \
    F(BOOL, sso_only, 0)                                                                           \
    F(U32, given, 0)                                                                               \
    F(LEVEL, access, PROTO_LEVEL_ACCESS)                                                           \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(LEVEL, attention, PROTO_LEVEL_ATTENTION)                                                     \
    F(BOOL, budget_mails, 0)                                                                       \
    F(LEVEL, sight, PROTO_LEVEL_SIGHT)                                                             \
    F(U8, members_see, 0)
PROTO_DECLARE(people_set)
/* org_delete deletes the org. As a confirmation, `name` must repeat the org's name or title. */
#define PROTO_FIELDS_org_delete(F)                                                                 \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(org_delete)

/* ---- signing in: sent by a service (such as an edge) that has the permission `people` ---- */
/* These values tell a service which mail to send to a person who wants to sign in. The command
 * link_ask returns one of them in its result `created`. */
enum proto_letter {
    /* Mail a sign-in link. The link's credential is the `secret` of link_ask, which session_start
     * accepts for PROTO_MAILED_LINK_S seconds. */
    PROTO_LETTER_LINK = 1,
    /* Mail an offer to sign up. The address belongs to no org, and sign_up was set in link_ask. */
    PROTO_LETTER_SIGN_UP = 2,
    PROTO_LETTER_USE_SSO = 3,
};
/* link_ask requests a sign-in mail for an address. The service must not send a mail if the result
 * is NOT_FOUND (no user has the address) or LIMIT_REQUESTS (a mail was just sent to the
 * address). */
#define PROTO_FIELDS_link_ask(F)                                                                   \
    F(SECRET, vault, 0)                                                                            \
    F(HASH, person, 0)                                                                             \
    F(SECRET, secret, 0)                                                                           \
    F(BOOL, sign_up, 0)
PROTO_DECLARE(link_ask)
/* password_use signs a user in by password. It returns SIGN_IN_FAILED for a wrong password or an
 * unknown e-mail address. After too many wrong passwords it returns SIGN_IN_BLOCKED, and
 * limited.wait_us in the result says how long to wait. SSO_REQUIRED is returned only if the
 * password was right. */
#define PROTO_FIELDS_password_use(F)                                                               \
    F(SECRET, vault, 0)                                                                            \
    F(HASH, person, 0)                                                                             \
    F(SECRET, proof, 0)                                                                            \
    F(SECRET, secret, 0)
PROTO_DECLARE(password_use)
/* sso_use signs in a person whom an identity provider has authenticated. The edge fills in the
 * command according to the [sso] section of its configuration. head.org is the org that the section
 * names. ledger/core/people/sso.c lists which sign-ins are accepted.
 *   identity         is the hash (vault_identity_id) of the ID token's issuer and subject.
 *   person, address  are set only if the identity provider has verified the person's e-mail
 *                    address, and the section lists the address's domain.
 *   role_rules       says that the section has rules that assign roles.
 *   team_rules       says that the section has rules that assign teams.
 *   role, team       are what those rules assign to this person, or 0.
 *   attach           is optional. It is the credential of a recently started session, or of an
 *                    invitation link. `identity` is then linked to the session's user, or to the
 *                    invited person. */
#define PROTO_FIELDS_sso_use(F)                                                                    \
    PROTO_PERSON(F)                                                                                \
    F(BIN, name, PROTO_SEALED_NAME_MAX)                                                            \
    F(HASH, identity, 0)                                                                           \
    F(BOOL, role_rules, 0)                                                                         \
    F(U8, role, 0)                                                                                 \
    F(BOOL, team_rules, 0)                                                                         \
    F(U32, team, 0)                                                                                \
    F(SECRET, attach, 0)                                                                           \
    F(SECRET, secret, 0)
PROTO_DECLARE(sso_use)
/* org_found signs up a new org. It creates three things: the org (whose id is head.org), a user who
 * owns the org, and a session for that user. most_a_day is the maximum number of sign-ups in the
 * whole cluster on one day (UTC). */
#define PROTO_FIELDS_org_found(F)                                                                  \
    PROTO_PERSON(F)                                                                                \
    F(BIN, name, PROTO_SEALED_NAME_MAX)                                                            \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(U32, most_a_day, 0)                                                                          \
    F(SECRET, secret, 0)
PROTO_DECLARE(org_found)
/* vault_check verifies that the sender has the cluster's vault key. If the cluster has no vault key
 * registered yet, the command registers the sender's. A service sends this command at startup. */
#define PROTO_FIELDS_vault_check(F) F(SECRET, vault, 0)
PROTO_DECLARE(vault_check)
/* vault_replace lets the operator register a new vault key after the old one was lost. Existing
 * users can then no longer be found by their e-mail addresses. */
#define PROTO_FIELDS_vault_replace(F)                                                              \
    F(SECRET, vault, 0)                                                                            \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(vault_replace)

/* ---- rows ---- */
/* This row describes one member.
 *   role          is 0 if the user was removed, was deactivated through SCIM, or was provisioned
 *                 through SCIM and has not joined yet.
 *   removed       is set if both `role` and `scim` are 0.
 *   address       is empty if it was erased.
 *   keys          counts the personal keys that are not revoked.
 *   stop          says why all the user's personal keys have stopped working (enum proto_key_stop),
 *                 or is 0.
 *   signed_in_us  is the time of the last sign-in.
 *   spent         is the total spending of all personal keys that the user has ever had.
 *   stops_us      is when the personal keys will stop working unless the user signs in again. It is
 *                 0 if the keys have no such deadline, or have already stopped working.
 *   scim          is the user's state in SCIM provisioning (enum proto_scim_state), or 0. */
#define PROTO_FIELDS_member_row(F)                                                                 \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(BIN, name, PROTO_SEALED_NAME_MAX)                                                            \
    F(U8, role, 0)                                                                                 \
    F(BOOL, removed, 0)                                                                            \
    F(U32, team, 0)                                                                                \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(U32, keys, 0)                                                                                \
    F(U8, stop, 0)                                                                                 \
    F(BOOL, sso, 0)                                                                                \
    F(I64, joined_us, 0)                                                                           \
    F(I64, signed_in_us, 0)                                                                        \
    F(I64, spent, 0)                                                                               \
    F(LEVEL, leavers, PROTO_LEVEL_LEAVERS)                                                         \
    F(I64, stops_us, 0)                                                                            \
    F(U8, scim, 0)                                                                                 \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(BOOL, blocked, 0)                                                                            \
    F(LEVEL, sight, PROTO_LEVEL_SIGHT)                                                             \
    F(BOOL, lead, 0)                                                                               \
    F(BOOL, finance, 0)
PROTO_DECLARE(member_row)

/* This row describes one invitation.
 *   state          is an enum proto_invite_state.
 *   ended          is true if `state` is not `pending`.
 *   mail           is the delivery state of the invitation's mail (enum proto_mail_state).
 *   note           says why the last attempt to send the mail failed.
 *   maker          is the inviter's user id, or 0 if the inviter was not a user.
 *   maker_address  is the inviter's sealed e-mail address. */
#define PROTO_FIELDS_invite_row(F)                                                                 \
    F(U32, invite, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(U8, role, 0)                                                                                 \
    F(U32, team, 0)                                                                                \
    F(STR, team_name, PROTO_NAME_MAX)                                                              \
    F(U8, state, 0)                                                                                \
    F(BOOL, ended, 0)                                                                              \
    F(U8, mail, 0)                                                                                 \
    F(STR, note, PROTO_NAME_MAX)                                                                   \
    F(U32, maker, 0)                                                                               \
    F(BIN, maker_address, PROTO_SEALED_ADDRESS_MAX)                                                \
    F(I64, created_us, 0)                                                                          \
    F(I64, expires_us, 0)                                                                          \
    F(LEVEL, flags, PROTO_LEVEL_INVITE_FLAGS)                                                      \
    F(BOOL, lead, 0)                                                                               \
    F(BOOL, finance, 0)
PROTO_DECLARE(invite_row)

/* This row holds an org's settings and counts of users. `title` is the org's display name, which
 * defaults to the org's name. without_sso counts the members who have no SSO identity. invites_left
 * is how many more invitations the org may attempt today. `models` is the list of allowed models
 * that the org has set, and operator_models is the list that the operator has set. */
#define PROTO_FIELDS_people_row(F)                                                                 \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(U8, invite_days, 0)                                                                          \
    F(U16, key_days, 0)                                                                            \
    F(BOOL, sso_only, 0)                                                                           \
    F(U32, members, 0)                                                                             \
    F(U32, owners, 0)                                                                              \
    F(U32, without_sso, 0)                                                                         \
    F(U32, invites_left, 0)                                                                        \
    F(LEVEL, access, PROTO_LEVEL_ACCESS)                                                           \
    F(STR, models, PROTO_LIST_MAX)                                                                 \
    F(STR, operator_models, PROTO_LIST_MAX)                                                        \
    F(LEVEL, attention, PROTO_LEVEL_ATTENTION)                                                     \
    F(BOOL, budget_mails, 0)                                                                       \
    F(LEVEL, sight, PROTO_LEVEL_SIGHT)                                                             \
    F(U8, members_see, 0)
PROTO_DECLARE(people_row)

/* This row describes one session of a user. `method` says how the user signed in (enum
 * proto_sign_in). `current` marks the session that has sent the query. */
#define PROTO_FIELDS_session_row(F)                                                                \
    F(U32, session, 0)                                                                             \
    F(U8, method, 0)                                                                               \
    F(BIN, ip, PROTO_IP_MAX)                                                                       \
    F(I64, started_us, 0)                                                                          \
    F(I64, expires_us, 0)                                                                          \
    F(BOOL, current, 0)
PROTO_DECLARE(session_row)

#endif
