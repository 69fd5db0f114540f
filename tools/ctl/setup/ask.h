/* SPDX-License-Identifier: Apache-2.0
 * Questions on a terminal. They are written to standard error.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_ASK_H
#define HOLDFAST_TOOLS_CTL_SETUP_ASK_H

#include "tools/ctl/ctl.h"

enum { ASK_LINE_MAX = 4097 }; /* a terminal's longest line fits */

/* Takes an answer. Anything but CTL_OK: the error is shown, and the question is asked again. */
typedef int ask_taker(struct ctl *c, const char *answer, void *ctx);

struct ask {
    const char *question;
    const char *preset; /* what an empty line means; NULL: none, and `take` is not called for it */
    bool secret;        /* the terminal does not show what is typed */
    ask_taker *take;
    void *ctx;
};

bool ask_is_possible(void);
/* The line as it is typed, with all its blanks. The terminal does not show it. false: no input. */
bool ask_password(const char *question, char line[ASK_LINE_MAX]);
/* They fail only if the input has ended. */
int ask_line(struct ctl *c, struct ask ask);
/* *yes is the preset, too. */
int ask_yes(struct ctl *c, const char *question, bool *yes);

#endif
