/* SPDX-License-Identifier: Apache-2.0
 * What the parts of `holdfastctl export` and `holdfastctl apply` share.
 *
 *   the ledger -- load.c ------> live ---+
 *                                        +-- match.c -- check.c -- interim.c -- report.c -- steps.c
 *   the file -- file_read.c --> wanted --+
 *
 * Only steps.c changes anything. No state is kept between runs: the run after an interrupted one
 * compares the file with the ledger again. Functions that return an int return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_APPLY_APPLY_H
#define HOLDFAST_TOOLS_CTL_APPLY_APPLY_H

#include "tools/ctl/apply/org_file.h"
#include "tools/ctl/ctl.h"

/* A budget has this label between giving up its name and being deleted. */
#define APPLY_REPLACED "replaced by holdfastctl apply"
/* These patterns match no model. interim.c says why a member's budget has one for a moment. */
#define APPLY_OWN_MARK "~apply-own"
#define APPLY_DEFAULT_MARK "~apply-default"
/* The name of a temporary guardrail (interim_guardrails.c) is this text and a number. */
#define APPLY_BRIDGE "~apply-"

/* `before` is NULL for a new record, and `after` is NULL for a deletion. */
struct apply_change {
    struct org_record *record; /* The file's record, or the ledger's for a deletion. */
    struct org_record *live;   /* The ledger's record, or NULL. */
    yyjson_mut_val *before, *after;
    yyjson_mut_val *present; /* The values that the ledger has at this moment. */
    yyjson_mut_val *interim; /* See interim.c. NULL: the record changes in one step. */
    struct apply_change *next;
};

struct apply {
    struct ctl *c;
    yyjson_mut_doc *doc;
    struct proto_uuid org; /* Not set with --url. */
    const char *path;
    bool prune;
    struct org_records live, wanted;
    struct org_records bridges; /* The temporary guardrails that this run makes. */
    void *index;
    struct apply_change *changes;
    unsigned kept; /* The number of records that only --prune would delete. */
};

/* ---- index.c ---- */

/* Returns the place for a record under this key. It holds NULL at first. */
struct org_record **apply_slot(struct apply *a, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Returns the place of the record with this name. */
struct org_record **apply_named(struct apply *a, enum org_kind kind, const char *name);
/* Returns the place of the ledger's record that has no name, and the title of `r`. */
struct org_record **apply_unnamed(struct apply *a, const struct org_record *r);
/* Returns the place of the file's record that has the title of `r`. */
struct org_record **apply_in_file(struct apply *a, const struct org_record *r);
/* Both return the head of the list of a subject's budgets. */
struct org_record **apply_budgets_of(struct apply *a, const char *scope, const char *subject);
struct org_record **apply_siblings(struct apply *a, const struct org_record *r);
/* Returns the kind of record that is the subject of these values, or ORG_KINDS for none. */
enum org_kind apply_subject_kind(yyjson_mut_val *values);
void apply_index_close(struct apply *a);

/* ---- request.c ---- */

/* Asks for all rows of a kind. For model lists, *rows is an object: the organisation's settings. */
int apply_list(struct apply *a, enum org_kind kind, yyjson_mut_val **rows);
/* Checks without sending anything that the admin API would take these values for the record.
 * Returns NULL, or the cause; *field is then the field at fault. */
const char *apply_try(struct apply *a, const struct org_record *r, yyjson_mut_val *values,
                      const char **field);
/* Gives the record these values, or deletes it if `values` is NULL. */
int apply_send(struct apply *a, struct org_record *r, yyjson_mut_val *values);

/* ---- load.c ---- */

int apply_load(struct apply *a);

/* ---- match.c ---- */

/* Pairs the file's records with the ledger's, and lists the changes. */
int apply_match(struct apply *a);
/* Tells whether a record is in the ledger and is going to be deleted. */
bool apply_deletes(const struct apply *a, const struct org_record *r);
/* Tells whether a record has values that the organisation will have in the end. */
bool apply_is_final(const struct apply *a, const struct org_record *r);
/* Returns the record with the scope and subject of `r`, as it is now or will be, or NULL. */
const struct org_record *apply_record_like(struct apply *a, const struct org_record *r,
                                           bool at_the_end);
/* Fails with the line of a field of the file's record `r`. */
int apply_refuse(struct apply *a, const struct org_record *r, const char *field, const char *format,
                 ...) __attribute__((format(printf, 4, 5)));

/* ---- check.c ---- */

/* Finds what the ledger would refuse halfway through the changes. */
int apply_check(struct apply *a);
/* Returns a parent of the budget that will have a lower limit, or NULL. */
const struct org_record *apply_lower_parent(struct apply *a, const struct org_record *budget);

/* ---- interim.c, interim_guardrails.c ---- */

/* Gives the changes their interim values. */
void apply_find_interims(struct apply *a);
/* Both return NULL if no values are as strict as both the old and the new ones. */
yyjson_mut_val *apply_interim_guardrail(struct apply *a, const struct apply_change *change);
yyjson_mut_val *apply_interim_binding(struct apply *a, const struct apply_change *change);

/* ---- report.c, steps.c ---- */

/* Writes the plan into c->out. Without --json, it also prints the plan. */
void apply_report(struct apply *a);
int apply_steps(struct apply *a);

#endif
