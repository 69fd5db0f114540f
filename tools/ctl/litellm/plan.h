/* SPDX-License-Identifier: Apache-2.0
 * The *plan* is the report that `holdfastctl import litellm` prints. It has a row for each item,
 * such as an API key or a model, that the import creates, changes or leaves out. A row's *verdict*
 * says what happens to the item. The import changes nothing unless --apply is given. The same code
 * runs in both cases, so a run without --apply is a preview.
 *
 * A *restriction* is a LiteLLM setting that limits calls, such as a budget. If Holdfast cannot
 * enforce a restriction, the user can *waive* it with --without NAME, which accepts its loss.
 */
#ifndef HOLDFAST_TOOLS_CTL_LITELLM_PLAN_H
#define HOLDFAST_TOOLS_CTL_LITELLM_PLAN_H

#include "tools/ctl/ctl.h"
#include "tools/ctl/yaml/tree.h"

#define PLAN_VERDICTS(X)                                                                           \
    X(add)                                                                                         \
    X(update)                                                                                      \
    X(same)   /* No change is needed. Such items are counted, but not listed. */                   \
    X(note)   /* The item is imported, but works differently in Holdfast. */                       \
    X(skip)   /* The item is left out: Holdfast has no equivalent. No restriction is lost. */      \
    X(looser) /* A restriction is lost: the user has waived it, or it needs no waiver. */          \
    X(refuse) /* The item is not imported, and the user must decide what to do. */

#define X(name) PLAN_##name,
enum plan_verdict { PLAN_VERDICTS(X) PLAN_VERDICT_COUNT };
#undef X

struct plan {
    struct ctl *c;
    yyjson_mut_doc *doc; /* This document owns all values that the import reads or builds. */
    /* This array names the restrictions that the user waives with --without. */
    yyjson_mut_val *without;
    /* This array names the restrictions that cannot be imported and are not waived. */
    yyjson_mut_val *kept;
    bool apply;
    yyjson_mut_val *rows;
    unsigned count[PLAN_VERDICT_COUNT];
};

/* This names what a row of the plan is about, such as {"key", "alice"}. */
struct plan_subject {
    const char *what, *name;
};

void plan_tell(struct plan *p, struct plan_subject about, enum plan_verdict verdict,
               const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Reports in the plan that Holdfast cannot enforce the restriction `name`, for the reason `why`.
 * Returns true if the user has waived that restriction with --without. */
bool plan_gives_up(struct plan *p, struct plan_subject about, const char *name, const char *why);
/* Writes the plan's rows, and the count of each verdict, into the command's output. */
void plan_show(struct plan *p);

#endif
