/* SPDX-License-Identifier: Apache-2.0
 * Feature levels: how programs of different versions work in one cluster. docs/develop/levels.md tells how
 * to add one.
 *
 * A program knows all levels up to proto_level_known(). The log says which level is in force: 1
 * until the command feature_level raises it. It is never lowered. Every program behaves as if it did
 * not know higher levels than that, so nodes of all versions get the same results and chains. A
 * program that does not know the level in force refuses the log and the state.
 *
 * A cluster mixes only this release and the one before it, whose level is PROTO_LEVEL_FLOOR. The
 * leader raises a lower level to the floor, and no node serves a client until then. So only
 * ledger/core, and the code that reads stored files, tests for a level at or below the floor.
 *
 * Tests link another level.c to act as an older or a newer program.
 */
#ifndef HOLDFAST_PROTO_WIRE_LEVEL_H
#define HOLDFAST_PROTO_WIRE_LEVEL_H

#include <stdint.h>

/* A name for each change, with the level that has brought it. */
enum {
    PROTO_LEVEL_FIRST = 1,
    PROTO_LEVEL_REVOKED_KEYS = 2, /* their budgets and limits use up no quota */
    PROTO_LEVEL_PRICING = 2,      /* a candidate's own price row; a settle's factor and option */
    PROTO_LEVEL_BLANKS = 3,       /* at the ends of a name do not count */
    PROTO_LEVEL_COUNTED = 3,      /* a budget can begin with what was spent before */
    PROTO_LEVEL_ZONES = 3,        /* an org's days follow a time zone */
    PROTO_LEVEL_GUARDS = 3,  /* a guardrail spares examples; moderators redact and check answers */
    PROTO_LEVEL_CREDIT = 4,  /* credit lines */
    PROTO_LEVEL_PEOPLE = 5,  /* users, invitations, personal keys; budgets for some models */
    PROTO_LEVEL_BILLING = 6, /* payments, plans, months, rebates, heads, alerts on forecasts */
    PROTO_LEVEL_BATCHES = 7, /* batches, notes, keys of other gateways */
    PROTO_LEVEL_PROVISIONAL = 8, /* provisional prices */
    PROTO_LEVEL_TOKENS = 8,      /* token limits without cache reads; a guess never exceeds one */
    PROTO_LEVEL_SKIPPED = 8,     /* a reserve tells that a budget has wanted a cheaper model */
    PROTO_LEVEL_LEAVERS = 8,     /* a member's tokens stop with their keys; notices before a stop */
    PROTO_LEVEL_SCIM = 8,        /* users whom an identity provider manages */
    PROTO_LEVEL_ACCESS = 8,      /* model lists, limits and blocks above the key */
    PROTO_LEVEL_OWN_BATCHES = 8, /* a key lists only its own batches; a quota of stored bytes */
    PROTO_LEVEL_DEBT = 9,        /* held money that is taken back is owed, not written off */
    PROTO_LEVEL_TOPUP = 9,       /* holds and refusals start top-ups; a top-up can be stuck */
    PROTO_LEVEL_PLAN_DAYS = 9,   /* a plan lasts for the days that stay paid */
    PROTO_LEVEL_STRIPE = 9,      /* the daily check; only opened sessions count as starts */
    PROTO_LEVEL_REBATES = 9,     /* a later rebate completes an earlier one */
    PROTO_LEVEL_DEFAULTS = 10,   /* a default for members goes on counting while it is replaced */
    PROTO_LEVEL_OTHERS = 10,     /* a model's budgets count its use as a fallback or tool */
    PROTO_LEVEL_BY_HAND = 10,    /* a refund that was entered by hand hides no dispute */
    PROTO_LEVEL_USER_NAMES = 10, /* SCIM ends access under a userName, and frees addresses */
    PROTO_LEVEL_KEY_DAYS = 10,   /* raising key_days revives no key or token */
    PROTO_LEVEL_MAKERS = 10,     /* admins are told which shared keys a leaver has made */
    PROTO_LEVEL_RUNS = 10,       /* the expired keys of holdfast-run make room at a quota */
    PROTO_LEVEL_EXPIRY = 10,     /* the first org is warned of a certificate that expires */
    PROTO_LEVEL_TENTATIVE = 10,  /* a refusal does not count if the caller will ask again */
    PROTO_LEVEL_PROVIDERS = 11,  /* the sealed document of providers that all edges share */
    PROTO_LEVEL_ATTENTION = 11,  /* alerts on providers; mail to members; why a try has failed */
    PROTO_LEVEL_CHILDREN = 11,   /* child keys, paid tools, money set aside, providers' budgets */
    PROTO_LEVEL_REFUSING = 12,   /* since when a budget refuses; early alerts use the real pace */
    PROTO_LEVEL_DUTY = 12,       /* an idle courier polls the query `duty`, and renews no lease */
    PROTO_LEVEL_NAMES = 12,      /* renamed teams, keys that follow a member, budgets of invitees */
    PROTO_LEVEL_TROUBLE = 13,    /* alerts on each lasting trouble of the cluster */
    PROTO_LEVEL_LOST_EDGES = 14, /* dead calls are not parallel ones; alerts on unconfirmed holds */
    PROTO_LEVEL_CAP_HOSTS = 14,  /* all edges can load a shared provider with `cap_hosts` */
    PROTO_LEVEL_DATED = 15,      /* a budget for a model binds its dated names */
    PROTO_LEVEL_WRITE_OFFS = 15, /* a written-off overrun uses up room; adjust can free room */
    PROTO_LEVEL_STOPPED = 15,    /* a key that was stopped keeps no money aside */
    PROTO_LEVEL_TEAM_DEFAULTS = 15, /* a default budget for the members of one team */
    PROTO_LEVEL_ANY_MODEL = 15,     /* one hold for all fallbacks under a budget for each model */
    PROTO_LEVEL_SHRINK = 15,        /* a running call's hold can become smaller */
    PROTO_LEVEL_MOVES = 16,         /* the majority commits a node's new address */
    PROTO_LEVEL_RESTORES = 16,      /* the log records each restore and survivor */
    PROTO_LEVEL_NEW_TOKEN = 16,     /* the client CA's key can make a new operator token */
    PROTO_LEVEL_LONE_SETTINGS = 16, /* the cluster remembers what only one machine has */
    PROTO_LEVEL_SIGHT = 17,         /* members may see only their own figures; finance */
    PROTO_LEVEL_LEADS = 17,         /* a team's lead sees it, gets its mails, raises its members */
    PROTO_LEVEL_BINDING = 17,       /* results and rows name the budget that binds a member */
    PROTO_LEVEL_SIGN_OUT = 17,      /* the key from a terminal's sign-in can revoke itself */
    PROTO_LEVEL_CEILING = 18,       /* an org can have the strict ceiling */
    PROTO_LEVEL_GROWTH_ROOM = 18,   /* a refusal names the room that is kept for running streams */
    PROTO_LEVEL_CHECKSUMS = 18,     /* each stored record of the state has a checksum */
    PROTO_LEVEL_KEY_PATTERNS = 18,  /* the model lists of keys and child keys take patterns */
    PROTO_LEVEL_RATE_MODELS = 18,   /* a rate limit can bind certain models, or a provider */
    PROTO_LEVEL_SIGN_IN_MOVES = 18, /* a sign-in's key follows its member to another team */
    PROTO_LEVEL_REFUSAL_MAIL = 18,  /* a refusal is mailed to whoever can raise the budget */
    PROTO_LEVEL_LEAD_BLOCKS = 18,   /* a lead can block the keys of their team */
    PROTO_LEVEL_INVITE_FLAGS = 18,  /* an invitation can name a lead or finance */
    PROTO_LEVEL_OWNER_ZONE = 18,    /* the owners of the operator's org can set its time zone */
    PROTO_LEVEL_OLD_BLOCKS = 19,    /* a block from below level 18 does not prevent a sign-in */
    PROTO_LEVEL_RESET_ROOM = 19,    /* a refusal tells what all budgets allow after the reset */
    PROTO_LEVEL_WANTED = 19,        /* a reserve can hold more than it needs, if money is ample */
    PROTO_LEVEL_MACHINES = 19,      /* the ledger lists the added edges and their keys */
    PROTO_LEVEL_ROUTING = 19,       /* a budget for a model binds its routing suffixes */
    PROTO_LEVEL_WRITE_AHEAD = 19,   /* a node commits entries to a write-ahead file */
    PROTO_LEVEL_KEY_MAIL = 19,      /* a personal key's owner gets the mails about its budget */
    PROTO_LEVEL_ALL_WANTED = 20,    /* money is ample only if all open holds together are small */
    PROTO_LEVEL_REPLACEABLE = 20,   /* a team's default or a name's own budget replaces a default */
    PROTO_LEVEL_SCOPE_ROUTING = 20, /* a model's scope matches routing suffixes as `models` does */
    PROTO_LEVEL_RATE_PLACES = 21,   /* a call that is refused for money takes no place in a limit */
    PROTO_LEVEL_GUARD_PLACES = 21,  /* `block` and `flag` check the places that `redact` checks */
    PROTO_LEVEL_ALERT_SHARES = 21,  /* alerts about customers leave room for all other alerts */
    PROTO_LEVEL_AHEAD_FILL = 21,    /* zeros in the write-ahead file are damage, not its end */
    PROTO_LEVEL_AUTO_CAPS = 21,     /* every edge caps OpenRouter's hosts without `cap_hosts` */
    PROTO_LEVEL_OPTIONAL = 21,      /* a hold has an optional part, which is freed if unconfirmed */
    PROTO_LEVEL_RECOUNT = 21,       /* an edited budget can start again from what it now counts */
    PROTO_LEVEL_TYPED_LIMIT = 21,   /* a new limit or window absorbs or ends a budget's raise */
    PROTO_LEVEL_ADDED_CAPS = 21,    /* a shorter and lower budget is added to a default */
    PROTO_LEVEL_OVERLAPS = 21,      /* a second rotation keeps the secrets that still overlap */
    PROTO_LEVEL_INHERITS = 21,      /* a guardrail inherits the checks that it does not mention */
    PROTO_LEVEL_PRICE_AUTHOR = 21,  /* a change of prices records its author and its values */
    PROTO_LEVEL_OWNER_CEILING = 21, /* the owners of the operator's org can set its ceiling */
    PROTO_LEVEL_NO_GUESS = 21,      /* no forecast alert in the first tenth of a window */
    PROTO_LEVEL_FIRST_REFUSAL = 21, /* a budget that has admitted no call is refusing at once */
    PROTO_LEVEL_REFUSAL_ALERT = 21, /* channels hear of a refusal that reaches no threshold */
    PROTO_LEVEL_CHARGED_CALLS = 21, /* usage counts the charged calls, and sorts calls by cost */
    PROTO_LEVEL_TEAM_HEIR = 21,     /* a deleted team can pass its invitations to another team */
    PROTO_LEVEL_ALL_MODELS = 21,    /* a budget for the models `*` refuses like a plain budget */
    PROTO_LEVEL_KEY_DEFAULTS = 21,  /* a default budget for each key of an org or a team */
    PROTO_LEVEL_KEY_CUSTOMER = 21,  /* a lasting key can be bound to a customer */
    PROTO_LEVEL_MANY_KEYS = 21,     /* an org may have more keys, and their labels have an index */
    PROTO_LEVEL_REPEATS = 21,       /* a repeated admin request gets the answer of the first one */
    PROTO_LEVEL_ALERT_BATCHES = 21, /* one webhook carries many alerts */
    PROTO_LEVEL_REQUEST_IDS = 21,   /* a call can be found by its provider's request ID */
    PROTO_LEVEL_FLOOR = 20,         /* the level of the previous release */
    PROTO_LEVEL_LATEST = 21,
    PROTO_LEVEL_MAX = UINT16_MAX
};

/* The release that brought PROTO_LEVEL_FLOOR. */
#define PROTO_FLOOR_VERSION "0.24.0"

/* The highest level that this program knows. */
uint32_t proto_level_known(void);
/* The first level with commands of this kind. */
uint32_t proto_level_of(unsigned kind);

#endif
