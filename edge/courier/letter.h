/* SPDX-License-Identifier: Apache-2.0
 * What a message to people says, before any format: a title, and for each alert a headline and
 * facts. mail.c, slack.c and teams.c give it its form, and escape it for that. Names in it are
 * customers' texts: UTF-8 without control characters, and nothing else is known about them.
 */
#ifndef HOLDFAST_EDGE_COURIER_LETTER_H
#define HOLDFAST_EDGE_COURIER_LETTER_H

#include "proto/message/query.h"

enum {
    LETTER_NAME = 272, /* of somebody, or an address, with a word before it */
    LETTER_LINE = 704, /* room for two names and some words */
    LETTER_TIME = 40,
    LETTER_FACTS = 6,
    LETTER_NOTES = 12, /* alerts told one by one; of more, only the number is told */
};

struct letter_fact {
    const char *name;
    char value[LETTER_LINE];
};

struct letter_note {
    char title[LETTER_LINE];
    char text[LETTER_LINE]; /* what follows from it, and what to do; told only of a single note */
    unsigned percent;       /* of a budget; 0: the alert is about none */
    struct letter_fact fact[LETTER_FACTS];
    unsigned n;
};

struct letter {
    char title[LETTER_LINE];
    char intro[LETTER_LINE];  /* "": none */
    char sender[LETTER_LINE]; /* who sends it, and why */
    const char *button;       /* what the link does; NULL: there is no link */
    char link[LETTER_LINE];
    struct letter_note note[LETTER_NOTES];
    unsigned n, left_out;
};

/* ---- any letter ---- */
/* Empties the letter, and returns its one note. The caller writes the title and the note's text. */
struct letter_note *letter_begin(struct letter *l);
/* Adds one of the LETTER_FACTS. name: static text. */
__attribute__((format(printf, 3, 4))) void letter_fact(struct letter_note *n, const char *name,
                                                       const char *format, ...);
/* "31 Jan 2027, 10:00 UTC" */
char *letter_time(int64_t us, char out[LETTER_TIME]);
/* A name of any bytes, for a mail to a stranger: one line in which no mail program sees a link. */
void letter_without_links(struct proto_str name, char out[LETTER_NAME]);
/* What people call the org. */
static inline struct proto_str letter_org(const struct proto_item_row *r)
{
    return r->title.n > 0 ? r->title : r->org_name;
}

/* ---- alerts. That of a member has the opened address as its `name` ---- */
/* Of n > 0 rows for one channel, the oldest first. Of alerts about the same money only the last is told. code: of a row that asks to confirm an address; otherwise NULL. */
void letter_write(struct letter *l, const struct proto_item_row *rows, unsigned n,
                  const char *code);
bool letter_is_about_payment(const struct proto_item_row *r);
/* Gives a letter about payments or budgets its link to the dashboard. If web_url is "", a single alert
 * of a budget gets the command that raises it instead. */
void letter_link(struct letter *l, const struct proto_item_row *rows, unsigned n,
                 const char *web_url);
/* One alert alone. */
void letter_note_write(struct letter_note *n, const struct proto_item_row *r, const char *code);

#endif
