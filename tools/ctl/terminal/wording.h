/* SPDX-License-Identifier: Apache-2.0
 * The sentence that each command prints after a change.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_WORDING_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_WORDING_H

#include "tools/ctl/terminal/value.h"

struct wording {
    const char *command;
    /* The command that reads the record before and after the change, or NULL. */
    const char *reader;
    /* "{}" stands for the record, and "{amount}" for that field of the answer. NULL: the command
     * creates or updates the record, and the sentence is made of its options. */
    const char *sentence;
    /* The sentence ends with the old and new values of those of these fields that have changed. */
    const char *watched;
};

/* The reader of the commands about keys. */
extern const char wording_keys[];

/* `path` is a command with its program, as "holdfastctl key revoke". Returns NULL if the command
 * has no wording. */
const struct wording *wording_of(const char *path);
/* Fills in the sentence, and removes the fields that it names from `answer`. */
const char *wording_fill(const struct screen *s, const char *sentence, const char *record,
                         yyjson_mut_val *answer);

#endif
