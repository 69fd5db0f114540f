/* SPDX-License-Identifier: Apache-2.0
 * What carries out a command. To add one: a row in PROTO_COMMANDS (proto/message/command.h), and a
 * `const struct core_handler core_handle_NAME` in the file of its noun. execute.c calls it.
 */
#ifndef HOLDFAST_LEDGER_CORE_HANDLER_H
#define HOLDFAST_LEDGER_CORE_HANDLER_H

#include "ledger/core/authority.h"

enum { CORE_AUDIT_TEXT = PROTO_REASON_MAX + 1 };

/* One command while it is carried out. */
struct core_command {
    const struct proto_command *c;
    struct proto_str bytes; /* as they stand in the log */
    const struct proto_hash *hash; /* of the bytes; NULL: not known yet */
    uint32_t ordinal;       /* in its entry */
    struct core_authority who;
    struct proto_uuid org_id;
    struct core_org *org;          /* NULL: the command has none */
    struct core_short_hash digest; /* of the bytes; not set for settle and release */
    struct proto_result *r;
    bool unrecorded; /* nothing was decided: the same id may come again */
    bool audited;    /* it is refused, but has changed something: the audit trail shows it */
    bool trial;      /* only find out whether it is refused; change nothing (core_machine_trial) */
    bool idle;       /* in a trial: no earlier reserve waits */
    bool changes;    /* the answer of a trial: it is not refused, so it would change the state */
    uint8_t retry_flags; /* enum proto_result_flag: what only a retry of the command is told */
    int64_t topup_for; /* the largest hold that lacks only the money of one top-up; 0: none */
    /* For the audit trail. */
    struct proto_text before, after;
    struct proto_str reason;
    char before_text[CORE_AUDIT_TEXT], after_text[CORE_AUDIT_TEXT];
};

enum core_org_use {
    CORE_ORG_NAMED, /* the command names an org, which must exist, or its key belongs to one */
    CORE_ORG_MAYBE, /* the same, or it is about the whole group */
    CORE_ORG_MADE,  /* the command names the org that it makes */
    CORE_ORG_NONE,  /* the command is about the whole group and must name no org */
};

struct core_handler {
    /* Whether the values are right by themselves: OK, MALFORMED or AMOUNT_INVALID. Looks at nothing
     * but the command. NULL: all values are. */
    enum proto_code (*check)(const struct proto_command *c);
    /* Narrows the right of its row by what the command is about: OK, or the refusal, which leaves no
     * record. Changes nothing. NULL: the right is enough. */
    enum proto_code (*may)(struct core_machine *m, const struct core_command *x);
    /* Decides everything first, then changes the state. So a refusal changes nothing but the record
     * of the refusal. Fills in x->r. Those of hot commands obey x->trial; no other one is called in
     * a trial. */
    void (*run)(struct core_machine *m, struct core_command *x);
    enum core_org_use org;
    bool by_token;   /* authorised by a hold's token or a signature, not by a credential */
    bool own_record; /* finds its earlier outcome itself when it is sent again */
};

#define X(number, name, ...) extern const struct core_handler core_handle_##name;
PROTO_COMMANDS(X)
#undef X

/* For core_handler.check. */
static inline enum proto_code core_valid_if(bool valid)
{
    return valid ? PROTO_OK : PROTO_MALFORMED;
}

/* For core_handler.may. */
static inline enum proto_code core_may_if_fresh(struct core_machine *m,
                                                const struct core_command *x)
{
    return core_authority_fresh(m, &x->who);
}

static inline enum proto_code core_may_if_key(struct core_machine *m, const struct core_command *x)
{
    (void)m;
    return x->who.role == PROTO_ROLE_key ? PROTO_OK : PROTO_FORBIDDEN;
}

/* ---- results ---- */
/* A result that is only a code; also OK. */
static inline void core_answer(struct core_command *x, enum proto_code code)
{
    *x->r = (struct proto_result){.code = (uint16_t)code};
}
/* The same for a refusal, unless the result already has this code, with details. */
static inline void core_answer_refusal(struct core_command *x, enum proto_code code)
{
    if (x->r->code != code)
        core_answer(x, code);
}
/* Everything is decided, and the state is changed next. True: this is a trial, which ends here. */
static inline bool core_trial_ends(struct core_command *x)
{
    x->changes = true;
    return x->trial;
}
/* OK, with the number of what was created. */
static inline void core_answer_created(struct core_command *x, uint32_t number)
{
    *x->r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_created};
    x->r->body.created.number = number;
}
/* OK, with a child key and the id of the command that has made it. */
static inline void core_answer_cut(struct core_command *x, uint64_t child,
                                   const struct proto_uuid *first)
{
    *x->r = (struct proto_result){.code = PROTO_OK, .shape = PROTO_SHAPE_cut};
    x->r->body.cut = (struct proto_cut){x->org_id, child, *first};
}

#endif
