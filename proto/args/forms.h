/* SPDX-License-Identifier: Apache-2.0
 * The help of a whole program in other forms, on stdout. `cmake --install` makes files of them.
 */
#ifndef HOLDFAST_PROTO_ARGS_FORMS_H
#define HOLDFAST_PROTO_ARGS_FORMS_H

#include "proto/args/args.h"

/* cmake/Commit.cmake defines them for the shipped programs. In other programs they are NULL. */
extern const char args_commit[] __attribute__((weak));
extern const char args_commit_date[] __attribute__((weak)); /* "2026-11-22"; empty: unknown */

/* One page of section 1 with all commands. */
void args_man(const struct args_program *program);
/* shell: "bash", "zsh" or "fish". false: it is none of them, and nothing is written. */
bool args_completion(const struct args_program *program, const char *shell);

#endif
