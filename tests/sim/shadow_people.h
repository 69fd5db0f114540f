/* SPDX-License-Identifier: Apache-2.0
 * This part of the shadow (the ledger's reference model, see shadow.h) covers users, invitations
 * and sign-in, which belong to feature level (protocol version) 5. The shadow keeps no indexes or
 * counts: a person, an SSO identity or an org's owners are found by linear search. The shadow never
 * deletes a record. For example, it only marks a user as removed.
 *
 * A `person` is the keyed hash of an e-mail address, and serves as the address's id. A *service* is
 * a program, such as the gateway, that has its own token for the ledger. sso_only is the org
 * setting that requires sign-in by SSO. The *ledger's clock* is the time that log entries carry.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_PEOPLE_H
#define HOLDFAST_TESTS_SIM_SHADOW_PEOPLE_H

#include "ledger/core/core.h"
#include "shadow_scim.h"

enum {
    SHADOW_USERS = 100, /* The shadow has room for this many users in each org. */
    SHADOW_INVITES = 400,
    SHADOW_SERVICES = 40,
    SHADOW_IDENTITIES = 32,
    SHADOW_ATTEMPTS = 32,
};

struct shadow_user {
    unsigned role; /* The role is 0 if the user was removed. */
    uint32_t team;
    /* `person` is all zero if the user's e-mail address was erased. `identity` is all zero if the
     * user has no SSO identity. `password` is all zero if the user has no password. */
    struct proto_hash person, identity, password;
    bool no_rule;
    bool lead, finance;
    /* sso_us is when the user last signed in by SSO. mailed_us is when the last sign-in mail was
     * sent to the user. Both times are on the ledger's clock. */
    int64_t sso_us, mailed_us;
    uint32_t sessions; /* The user has started this many sessions in total. */
    /* `detached` is true if the user's SSO identity was removed. `lapsed` keeps the user's API keys
     * disabled after the org turns sso_only off, if that setting had disabled them. A sign-in
     * clears both flags. */
    bool detached, lapsed;
    bool idled;   /* Earlier key_days have stopped the user. A sign-in by SSO clears this. */
    bool deleted; /* SCIM has removed the user, from feature level 10 on. */
    /* seen_us is the time of the last sign-in, and is recorded only from feature level 8 on.
     * told_us is the time at which the user's API keys will stop working, as announced in the last
     * warning mail. */
    int64_t seen_us, told_us;
    uint32_t notices;
    struct shadow_entry entry;
    int64_t changes, changes_hour;
};

struct shadow_invite {
    struct proto_hash person;
    /* `end` is the final state (accepted, revoked or replaced), or 0 if there is none yet. */
    unsigned role, end;
    uint32_t team, maker, token;
    bool lead, finance;
    bool by_operator, orphan; /* `orphan` says that the inviter has since been removed. */
    int64_t until_us;
};

/* Holds the users, invitations and sign-in settings of one org. */
struct shadow_people {
    struct shadow_user user[SHADOW_USERS];
    struct shadow_invite invite[SHADOW_INVITES];
    struct shadow_scim scim;
    uint32_t users, invites;
    char title[PROTO_NAME_MAX + 1];
    unsigned invite_days, key_days; /* For both settings, 0 selects the default. */
    bool budget_mails, see_own;
    bool sso_only, signed_up;
    /* sso_only_us is when sso_only was turned on. The time is recorded only from feature level 8
     * on. */
    int64_t sso_only_us;
    /* had_owner becomes true once the org has an owner in the real state machine. From then on, the
     * checks fail if the org loses its last owner. */
    bool had_owner;
    int64_t tries, tries_day, changes, changes_hour;
};

struct shadow_service {
    /* `hash` is the hash of the service's token, or all zero after the token was revoked. */
    struct proto_hash hash;
    uint32_t rights;
};

/* Tracks wrong passwords and sign-in mails, in order to limit their rate. All e-mail addresses
 * whose hashes begin with the two bytes in `id` share one record. */
struct shadow_attempt {
    uint8_t id[2];
    unsigned failures;
    int64_t failed_us, mailed_us;
};

/* Holds the sign-in state that the whole cluster shares. */
struct shadow_site {
    /* `vault` identifies the vault key, with which the cluster's e-mail addresses are encrypted.
     * The value comes from vault_proof(), and is all zero until a vault key is registered. */
    struct proto_hash vault;
    int64_t sign_ups, sign_ups_day;
    /* level_8_us is when the cluster reached feature level 8. The time is recorded only if a vault
     * key was registered by then. */
    int64_t level_8_us;
    struct shadow_service service[SHADOW_SERVICES];
    struct shadow_attempt attempt[SHADOW_ATTEMPTS];
    struct {
        struct proto_hash id;
        unsigned org; /* The identity last signed in to this org. */
        uint32_t user;
    } identity[SHADOW_IDENTITIES];
    uint32_t services, attempts, identities;
    bool unchecked; /* A command about users has run since the last shadow_people_differ. */
};

/* Identifies the sender of a command, as found from its credential. */
struct shadow_sender {
    unsigned role; /* The role is PROTO_ROLE_none if the credential is not valid. */
    unsigned org;  /* This is SHADOW_ORGS if the sender belongs to no org. */
    uint32_t user, service_rights;
    const struct shadow_cred *key;
    struct shadow_login *login;
};

struct shadow;
struct shadow_org;
struct shadow_budget;
struct shadow_line;
struct shadow_item;

/* ---- shadow_sender.c ---- */
struct shadow_sender shadow_sender_of(struct shadow *s, const struct proto_hash *cred);
bool shadow_secret_taken(struct shadow *s, const struct proto_hash *secret);
/* Returns the org that the ledger finds for the command before it checks the sender's role in that
 * org. Returns SHADOW_ORGS if it finds none. */
unsigned shadow_org_found(const struct shadow *s, const struct shadow_sender *by,
                          const struct proto_command *c);
/* Returns OK if the sender may send the command, and otherwise the error code. *org is set to the
 * command's org, or to SHADOW_ORGS if it has none. */
unsigned shadow_admit(const struct shadow *s, const struct shadow_sender *by,
                      const struct proto_command *c, unsigned *org);
/* Returns the role's rank, from 1 for a viewer to 4 for an owner. Returns 0 for a role that is not
 * meant for users, such as the role of an API key. */
unsigned shadow_rank(unsigned role);
bool shadow_manages(const struct shadow_sender *by, unsigned role);
unsigned shadow_fresh(const struct shadow *s, const struct shadow_sender *by);
/* Checks that the sender's session, link or token is not used up. An invitation must still be
 * valid, a single-use link must be unused, and changes must stay within the hourly quota. Returns
 * OK or the error code. */
unsigned shadow_allowance(struct shadow *s, const struct shadow_sender *by,
                          const struct proto_command *c);
/* Records that the sender has used its credential for the command. It marks a single-use link as
 * used, or counts one change against the hourly quota. */
void shadow_allowance_use(struct shadow *s, const struct shadow_sender *by,
                          const struct proto_command *c);
/* Returns the newest service that has the permission `right`, or NULL if there is none. */
const struct shadow_service *shadow_service_with(const struct shadow *s, uint32_t right);
void shadow_service(struct shadow *s, const struct proto_command *c, struct proto_result *r);

/* ---- shadow_users.c ---- */
/* Finds the user whose e-mail address has the keyed hash `id`, in any org that is not deleted.
 * Returns the user's id and sets *org, or returns 0 if there is no such user. */
uint32_t shadow_find_person(const struct shadow *s, const struct proto_hash *id, unsigned *org);
/* Finds a user by SSO identity, in any org that is not deleted. Returns the user's id and sets
 * *org, or returns 0 if there is no such user. */
uint32_t shadow_find_identity(const struct shadow *s, const struct proto_hash *id, unsigned *org);
/* Returns the id of the org's user with this e-mail address, even if that user was removed. */
uint32_t shadow_known_as(const struct shadow_org *o, const struct proto_hash *person);
/* Returns the user's role, or 0 if the user is not a member. */
unsigned shadow_role(const struct shadow_org *o, uint32_t user);
unsigned shadow_owners(const struct shadow_org *o);
uint32_t shadow_join(struct shadow_org *o, const struct proto_hash *person, unsigned role,
                     uint32_t team);
/* Takes away the user's role and credentials, when the user is deactivated. */
void shadow_end_access(struct shadow *s, unsigned org, uint32_t user);
/* Takes away the user's role, credentials, individual budgets and team membership, when the user is
 * removed from the org. */
void shadow_take_all(struct shadow *s, unsigned org, uint32_t user);
/* Returns OK if the sender may change the member, invitation or setting that the command names, and
 * otherwise the error code. */
unsigned shadow_people_may(const struct shadow *s, unsigned org, const struct shadow_sender *by,
                           const struct proto_command *c);
/* Executes a command that manages a member, changes the org's settings, or changes the sender's own
 * name, password or sessions. */
void shadow_users(struct shadow *s, unsigned org, const struct shadow_sender *by,
                  const struct proto_command *c, struct proto_result *r);
bool shadow_people_malformed(const struct proto_command *c);

/* ---- shadow_standing.c ---- */
/* A *standing* says whether a user's credentials (personal API keys, or the tokens and invitations
 * that the user has created) still work, and when they will stop working. */
struct shadow_standing {
    /* `stop` says why the credentials no longer work (enum proto_key_stop). It is 0 if they
     * work. */
    unsigned stop;
    /* at_us is when the credentials will stop working, on the ledger's clock. at_us is 0 if no such
     * deadline is pending. */
    int64_t at_us;
    bool soon;
};
struct shadow_standing shadow_user_standing(const struct shadow *s, const struct shadow_org *o,
                                            uint32_t user);
/* Returns whether and when the tokens and invitations that the user `maker` has created stop
 * working. `maker` is 0 if no user created them. */
struct shadow_standing shadow_maker_standing(const struct shadow *s, const struct shadow_org *o,
                                             uint32_t maker);
/* Returns why a personal key has stopped working, or 0 if it works. shadow_keys.c defines it. */
unsigned shadow_key_stop(const struct shadow *s, const struct shadow_org *o, uint32_t key);
void shadow_user_seen(const struct shadow *s, struct shadow_user *u);
/* Marks the users who are stopped, if key_days rise to `days`. */
void shadow_set_key_days(const struct shadow *s, struct shadow_people *p, unsigned days);
void shadow_switch_sso_only(const struct shadow *s, struct shadow_people *p, bool on);
/* Adds the reason for a refusal (enum proto_key_stop) to the result *r. Does nothing unless the
 * command was refused because its API key or token has stopped working. */
void shadow_tell_stop(struct shadow *s, const struct proto_command *c, struct proto_result *r);
void shadow_notices(struct shadow *s);
bool shadow_notice_is_needed(const struct shadow *s, const struct shadow_item *item);

/* ---- shadow_invites.c ---- */
unsigned shadow_invite_state(const struct shadow *s, unsigned org, uint32_t number);
/* Returns the id of the open invitation for this e-mail address, or 0 if there is none. An
 * invitation is open until it is accepted, revoked or replaced. */
uint32_t shadow_invite_of(const struct shadow_org *o, const struct proto_hash *person);
unsigned shadow_invite_refusal(const struct shadow *s, unsigned org, uint32_t number, bool by_sso);
void shadow_invite_end(struct shadow *s, unsigned org, uint32_t number, unsigned end);
/* Accepts the invitation, and returns the id of the user who has joined. */
uint32_t shadow_invite_accept(struct shadow *s, unsigned org, uint32_t number);
void shadow_invites(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c, struct proto_result *r);

/* ---- shadow_sign_in.c ---- */
unsigned shadow_vault(const struct shadow *s, const struct shadow_sender *by,
                      const struct proto_hash *vault);
bool shadow_needs_sso(const struct shadow_org *o, uint32_t user);
struct shadow_attempt *shadow_attempt(struct shadow *s, const struct proto_hash *person);
void shadow_identity_used(struct shadow_site *site, const struct proto_hash *identity, unsigned org,
                          uint32_t user);
/* Executes a command that a service sends for someone who is not signed in yet, such as a sign-in
 * by password. Also executes vault_replace, which registers a new encryption key for the
 * cluster. */
void shadow_sign_in(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c, struct proto_result *r);

/* ---- shadow_sight.c ---- */
/* Returns the team that the user leads now, or 0. */
uint32_t shadow_leads(const struct shadow_org *o, uint32_t user);
bool shadow_team_has_lead(const struct shadow_org *o, uint32_t team);
/* Asks the machine what each session of the org reads. Returns NULL, or what differs. */
const char *shadow_sight_differs(const struct shadow *s, unsigned org, struct core_machine *m);

/* ---- shadow_logins.c: users' sessions and sign-in links ---- */
void shadow_session_add(struct shadow *s, unsigned org, uint32_t user, unsigned method,
                        const struct proto_hash *secret, struct proto_result *r);
void shadow_link_add(struct shadow *s, unsigned org, uint32_t user, unsigned method,
                     const struct proto_hash *secret, int64_t ttl_us);
/* Returns the user's session with the serial number `serial`, or NULL. If `serial` is 0, any
 * session of the user matches. The search includes expired sessions, but skips revoked sessions and
 * the session `but`. */
struct shadow_login *shadow_session_find(struct shadow *s, unsigned org, uint32_t user,
                                         uint32_t serial, const struct shadow_login *but);
/* Ends all sign-in links and sessions of the user except `kept`, which may be NULL. */
void shadow_sign_out(struct shadow *s, unsigned org, uint32_t user,
                     const struct shadow_login *kept);

/* ---- shadow_member_budgets.c ---- */
bool shadow_counts_model(const struct shadow *s, const struct shadow_budget *b,
                         const struct proto_candidate *model);
bool shadow_counts_member(const struct shadow_org *o, const struct shadow_budget *b, uint32_t user);
/* Returns whether `b` is a default that counts the user's calls, but does not limit them. */
bool shadow_is_replaced(const struct shadow *s, const struct shadow_org *o,
                        const struct shadow_budget *b, uint32_t user);
/* Returns whether b is a replaceable default that `own` replaces when both apply to a call. */
bool shadow_gives_way(const struct shadow_budget *b, const struct shadow_budget *own);
/* Marks the defaults among the lines of a running call that another of its lines replaces. */
void shadow_mark_replaced(const struct shadow *s, struct shadow_line *line, unsigned n);
/* Parses `name` as a decimal user id. Returns 0 if `name` is not a number. */
uint32_t shadow_member_named(struct proto_str name);
/* Carries a member's spending over from one budget to another. `own` is the id of a budget for that
 * member alone, which overrides the org's default budgets for members. If to_own is true, the
 * spending is copied from the default budgets to `own`. Otherwise it is copied from `own` to the
 * default budgets. */
void shadow_carry(struct shadow *s, unsigned org, uint32_t own, bool to_own);
/* Returns whether an edit that keeps the subject and window of a team's default carries nothing. */
bool shadow_has_carried(const struct shadow *s, const struct shadow_budget *was,
                        const struct shadow_budget *b);
/* The defaults of the new team go on with what the member or key has spent. */
void shadow_carry_to_team(struct shadow *s, unsigned org, unsigned scope, uint32_t spender,
                          uint32_t former, uint32_t team);
void shadow_change_team(struct shadow *s, unsigned org, uint32_t user, uint32_t team);
/* Moves all of the user's keys, or only the keys of sign-ins. */
void shadow_move_keys(struct shadow *s, unsigned org, uint32_t user, uint32_t team, bool all);
void shadow_left(const struct shadow_line *line, unsigned n, struct proto_reserved *r);

/* ---- shadow_people_check.c ---- */
/* Checks the invariants of the real state machine's user records, and compares the records with the
 * shadow's. Returns a description of a problem, or NULL. */
const char *shadow_people_differ(struct shadow *s, struct core_machine *m);

#endif
