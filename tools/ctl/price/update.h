/* SPDX-License-Identifier: Apache-2.0
 * The state of one price update. update_rows.c decides which rows of a catalogue are taken,
 * update_report.c tells the user about the others, and price_update.c is the command.
 */
#ifndef HOLDFAST_TOOLS_CTL_PRICE_UPDATE_H
#define HOLDFAST_TOOLS_CTL_PRICE_UPDATE_H

#include "proto/prices/doubt.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/price/wrong_figures.h"

/* A row of the catalogue that is not taken. */
struct left {
    const char *model;
    const char *stays; /* the active row for its calls; NULL: there is none */
    bool by_hand;
    bool is_rolled_back;
    bool displaces;    /* It would take calls from the row that stays. */
    bool is_higher;    /* Its price is above that of the row that stays. */
    bool has_stand_in; /* A stand-in (proto/prices/choice.h) has its price. */
    struct prices_doubt doubt;
};

struct update {
    const struct args *a; /* NULL: the update is a step of another command. */
    const char *from;
    enum price_turn turn;             /* It is PRICE_TURN_NONE unless the update is automatic. */
    struct price_providers providers; /* empty for a new provider, which gets all its rows */
    struct prices catalogue, built_in, outdated;
    struct rollbacks rollbacks;
    struct prices openrouter; /* OpenRouter's list, if its rows were added to the catalogue */
    struct prices stand_ins;  /* the catalogue's rows for Azure, named as their stand-ins */
    struct left *left;        /* has room for each row of the catalogue, and each stand-in */
    uint32_t n_left;
    struct prices of_vendors; /* built-in rows with the prices of their vendors' waiting rows */
    int error;                /* of adding a row to of_vendors */
};

/* Returns whether the active catalogue lacks a row of this name. */
bool left_is_new(const struct left *left);
/* Such a row is reported as kept, and any other as held back. */
bool left_is_kept(const struct left *left);
bool left_is_in_use(const struct price_change *change, const struct left *left);

/* Returns the row that the update has for this model, or NULL. */
const struct proto_price *update_offered(const struct update *u, struct proto_str model);
/* Fills u->stand_ins from the catalogue. */
int update_name_stand_ins(struct update *u);

/* These are `make` and `advise` of a price_change whose `ctx` is the update. */
int update_make(struct ctl *c, struct price_change *change);
void update_advise(struct ctl *c, const struct price_change *change);

#endif
