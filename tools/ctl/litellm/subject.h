/* SPDX-License-Identifier: Apache-2.0
 * Brings the budgets, the limit and the note (proto/note.h) of a key, team or customer to what the
 * dump says. Each step compares first, so a run can be repeated from any point. What the dump no
 * longer has stays: an import removes no restriction.
 *
 * Functions that return int give an enum ctl_exit. After CTL_REFUSED the import goes on with the next
 * subject.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_SUBJECT_H
#define HOLDFAST_TOOLS_CTL_LITELLM_SUBJECT_H

#include "tools/ctl/litellm/dump.h"
#include "tools/ctl/litellm/plan.h"

/* A subject can have this many budgets for single models. The ledger allows two more, which are for
 * max_budget and soft_budget. */
enum { SUBJECT_MODEL_BUDGETS = 6 };

/* A site is the organisation that receives the import. */
struct site {
    struct plan *plan;
    struct proto_uuid org;
    bool offline;   /* No ledger is configured, so the plan assumes an empty one. */
    unsigned level; /* This is the ledger's feature level; without a ledger, the highest one. */
    int64_t now_us;
    yyjson_mut_val *aliases; /* This object maps each alias in config.yaml to its model_name. */
    /* This object has the ledger's budgets for single models. It maps a subject and its models to
     * [budget number, limit, window]. */
    yyjson_mut_val *model_budgets;
};

struct subject {
    struct site *site;
    struct plan_subject about;
    const char *id; /* This is the subject's id in LiteLLM, which its note keeps. */
    struct dump_limits limits;
    int64_t spend_nanos;
    yyjson_mut_val *note; /* This object has the fields that the dump gives to the note. */
    /* `found` is true if the ledger had the subject before this run. */
    bool found;
    /* This is the subject's state in the ledger. now.subject is its number, also if this run has
     * created it. */
    struct proto_note_row now;
    /* This array describes each change, for the subject's row in the plan. */
    yyjson_mut_val *changes;
};

/* Reads the ledger's budgets for single models into b->model_budgets. */
int site_open(struct site *b);

/* Looks the subject up in the ledger, and sets `found` and `now`. `name` is its id or a key's hash.
 * If `name` is NULL, the number in now.subject is used. */
int subject_find(struct subject *s, const char *name);
/* Records the text `change` for the plan, and sends the command if --apply is given. Unless
 * `number` is NULL, it receives the number of what the command has created. */
int subject_send(struct subject *s, struct proto_command *command, const char *change,
                 uint32_t *number);
/* Imports the subject's budgets, its spend and its rate limits. */
int subject_restrict(struct subject *s);
/* Writes the subject's note. Call it last, because the note marks the subject as completely
 * imported. */
int subject_put_note(struct subject *s);
/* Adds the subject's row to the plan. `rv` is the result of the earlier steps. Returns CTL_OK if
 * the import can continue. */
int subject_finish(struct subject *s, int rv);

#endif
