/* SPDX-License-Identifier: Apache-2.0
 * Questions on a terminal. They are written to standard error.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_ASK_H
#define HOLDFAST_TOOLS_CTL_SETUP_ASK_H

#include "tools/ctl/ctl.h"

enum { ASK_LINE_MAX = 4097 }; /* The longest line of a terminal fits. */

/* Validates and stores an answer. If it returns an error, the error is printed and the question is
 * asked again. */
typedef int ask_taker(struct ctl *c, const char *answer, void *ctx);

struct ask {
    const char *question;
    /* This default replaces an empty line. If it is NULL, an empty line skips `take`. */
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
