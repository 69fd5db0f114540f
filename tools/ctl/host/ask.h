/* SPDX-License-Identifier: Apache-2.0
 * Asks the user questions on a terminal. The questions are written to standard error.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_ASK_H
#define HOLDFAST_TOOLS_CTL_HOST_ASK_H

#include "tools/ctl/ctl.h"

/* A buffer of this size holds the longest line that a terminal accepts. */
enum { ASK_LINE_MAX = 4097 };

/* A callback of this type validates and stores the user's answer. If the callback returns an error,
 * the error is printed and the question is asked again. */
typedef int ask_taker(struct ctl *c, const char *answer, void *ctx);

struct ask {
    const char *question;
    /* `preset` is the default answer, which is used if the user enters an empty line. If `preset`
     * is NULL, `take` is not called for an empty line. */
    const char *preset;
    bool secret; /* If true, the terminal does not echo the answer. */
    ask_taker *take;
    void *ctx;
};

bool ask_is_possible(void);
/* Reads a password without echo, and keeps its spaces. Returns false at the end of the input. */
bool ask_password(const char *question, char line[ASK_LINE_MAX]);
/* Asks until `take` accepts an answer. Fails only at the end of the input. */
int ask_line(struct ctl *c, struct ask ask);
/* Asks a yes-or-no question. *yes holds the default, and receives the answer. */
int ask_yes(struct ctl *c, const char *question, bool *yes);

#endif
