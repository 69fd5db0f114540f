/* SPDX-License-Identifier: Apache-2.0
 * Helps to import people from the CSV export of an HR system or a user directory (sheet.h). The
 * functions classify a column by its name, and tell whether a cell says that the person has left
 * the company. They ignore case, accents and punctuation, and do no I/O.
 */
#ifndef HOLDFAST_PROTO_ADMIN_IMPORT_SHEET_WORDS_H
#define HOLDFAST_PROTO_ADMIN_IMPORT_SHEET_WORDS_H

#include <stdbool.h>
#include <stdint.h>

enum sheet_kind {
    SHEET_EMAIL,
    SHEET_ROLE,
    SHEET_TEAM,
    SHEET_STATUS, /* The column has words such as Active and Terminated. */
    /* The column's name is ambiguous, like "State": the column may hold the person's status, or a
     * part of a postal address. */
    SHEET_STATE,
    SHEET_ACTIVE,  /* The column says "no" if the person has left. */
    SHEET_TICKED,  /* The column says "no" or is empty if the person has left. */
    SHEET_GONE,    /* The column says "yes" if the person has left. */
    SHEET_END,     /* The column has the date on which the person leaves. */
    SHEET_NOT_OWN, /* The column has another person's email address, or a private one. */
    SHEET_UNKNOWN,
};

/* If several columns could hold the e-mail address, the one with the lowest rank (sheet_name.rank)
 * is used. A column with a vague name, such as "Login", may hold something else, so its rank is
 * SHEET_RANK_VAGUE or higher. */
enum { SHEET_RANK_VAGUE = 100 };

struct sheet_name {
    uint8_t kind;
    uint8_t rank; /* Of several columns of one kind, the one with the lowest rank is used. */
};

struct sheet_name sheet_name_of(const char *cell);
/* Returns whether a column of this name seems to give the flag `lead` or `finance`. */
bool sheet_names_flag(const char *cell);
bool sheet_says_left(enum sheet_kind kind, const char *cell, int64_t now_us);

#endif
