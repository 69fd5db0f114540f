/* SPDX-License-Identifier: Apache-2.0
 * Vendors serve some models under several names. The edge tells the ledger one further name of a call's
 * model, and `budget put` warns of the rest. The ledger may not consult this table, because releases
 * change it. Pure.
 */
#ifndef HOLDFAST_PROTO_MODELS_ALIAS_H
#define HOLDFAST_PROTO_MODELS_ALIAS_H

#include <stdbool.h>

struct proto_alias {
    const char *name, *model;
    bool is_counted; /* A budget for either name binds both. A model has at most one such alias. */
};

enum { PROTO_ALIASES = 12 };
/* The counted aliases come first. */
extern const struct proto_alias proto_aliases[PROTO_ALIASES];

/* Returns the further name by which budgets count this model, as static text, or "". */
const char *proto_counted_alias(const char *model);
/* Returns the model with which the Gemini API serves and bills this retired one, or NULL. Vertex has
 * no such redirects. */
const char *proto_gemini_successor(const char *model);

#endif
