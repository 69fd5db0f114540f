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

/* A subject has CORE_BUDGETS_PER_SUBJECT, and two are for max_budget and soft_budget. */
enum { SUBJECT_MODEL_BUDGETS = 6 };

/* The organisation that is imported into. */
struct site {
    struct plan *plan;
    struct proto_uuid org;
    bool offline;   /* there is no ledger to compare with */
    unsigned level; /* This is the ledger's feature level; without a ledger, the highest one. */
    int64_t now_us;
    yyjson_mut_val *aliases;       /* of config.yaml: group by name */
    yyjson_mut_val *model_budgets; /* that exist: [number, limit, window] by subject and model */
};

struct subject {
    struct site *site;
    struct plan_subject about;
    const char *id; /* of its note */
    struct dump_limits limits;
    int64_t spend_nanos;
    yyjson_mut_val *note; /* the members that the dump gives */
    /* in the ledger */
    bool found;
    struct proto_note_row now; /* its `subject` is the number, also of one that was just made */
    yyjson_mut_val *changes;   /* for the plan */
};

/* Reads what `site` needs from the ledger. */
int site_open(struct site *b);

/* Sets `found` and `now`. name: as the query `notes` takes it; NULL: by now.subject. */
int subject_find(struct subject *s, const char *name);
/* Notes a change for the plan, and makes it with --apply. *number, if not NULL: what was made. */
int subject_send(struct subject *s, struct proto_command *command, const char *change,
                 uint32_t *number);
/* Budgets with their spend, and the limit. */
int subject_restrict(struct subject *s);
/* The last step: a subject with a note is complete. */
int subject_put_note(struct subject *s);
/* Writes its row of the plan. rv: of the steps. Returns CTL_OK if the import can go on. */
int subject_finish(struct subject *s, int rv);

#endif
