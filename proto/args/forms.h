/* SPDX-License-Identifier: Apache-2.0
 * Prints a program's help to stdout as a man page or as a shell completion script. `cmake
 * --install` saves the output as files.
 */
#ifndef HOLDFAST_PROTO_ARGS_FORMS_H
#define HOLDFAST_PROTO_ARGS_FORMS_H

#include "proto/args/args.h"

/* This string names the git commit of the build. cmake/Commit.cmake defines the string for the
 * programs that are shipped in a release. In other programs args_commit is NULL. */
extern const char args_commit[] __attribute__((weak));
/* This is the date of the build's commit, such as "2026-11-22", or is empty if the date is unknown.
 * Like args_commit, it is NULL in programs that are not shipped. */
extern const char args_commit_date[] __attribute__((weak));

/* Prints one man page (section 1) that covers all commands of the program. */
void args_man(const struct args_program *program);
/* Prints the completion script for "bash", "zsh" or "fish". For any other shell, it prints nothing
 * and returns false. */
bool args_completion(const struct args_program *program, const char *shell);

#endif
