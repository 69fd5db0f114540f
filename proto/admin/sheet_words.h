/* SPDX-License-Identifier: Apache-2.0
 * Interprets the words in exports of HR systems and directories: what a column's name means, and
 * whether a cell says that the person has left. Case, accents and punctuation are ignored. The
 * functions do no I/O.
 */
#ifndef HOLDFAST_PROTO_ADMIN_SHEET_WORDS_H
#define HOLDFAST_PROTO_ADMIN_SHEET_WORDS_H

#include <stdbool.h>
#include <stdint.h>

enum sheet_kind {
    SHEET_EMAIL,
    SHEET_ROLE,
    SHEET_TEAM,
    SHEET_STATUS,  /* The column has words such as Active and Terminated. */
    SHEET_STATE,   /* The column has a status, or the state of a postal address. */
    SHEET_ACTIVE,  /* The column says "no" if the person has left. */
    SHEET_TICKED,  /* The column says "no" or is empty if the person has left. */
    SHEET_GONE,    /* The column says "yes" if the person has left. */
    SHEET_END,     /* The column has the date on which the person leaves. */
    SHEET_NOT_OWN, /* The column has another person's email address, or a private one. */
    SHEET_UNKNOWN,
};

/* Ranks from this value up (see sheet_name.rank) mark email columns with a vague name, such as
 * "Login". Such a column may hold something other than addresses. */
enum { SHEET_RANK_VAGUE = 100 };

struct sheet_name {
    uint8_t kind;
    uint8_t rank; /* Of several columns of one kind, the one with the lowest rank is used. */
};

struct sheet_name sheet_name_of(const char *cell);
bool sheet_says_left(enum sheet_kind kind, const char *cell, int64_t now_us);

#endif
