/* SPDX-License-Identifier: Apache-2.0
 * The command that holdfast-hold or holdfast-run starts. Signals that the program gets are passed
 * on to it. One job at a time, on the main thread.
 */
#ifndef HOLDFAST_TOOLS_HOLD_JOB_H
#define HOLDFAST_TOOLS_HOLD_JOB_H

#include "proto/args/args.h"

/* Exit statuses, as `env` and `timeout` have them. */
enum { JOB_NOT_STARTED = 125, JOB_NOT_EXECUTABLE = 126, JOB_NOT_FOUND = 127 };

/* Reads the command line and runs the program, whose ctx is the argv behind the "--". Returns the
 * exit status. No other thread may exist yet, because threads inherit the blocked signals. */
int job_main(const struct args_program *program, int argc, char **argv);
/* Runs in the new process, before that becomes the command. Returns 0 or an errno. */
typedef int job_prepare(const void *ctx);
/* `out` becomes the command's stdout. `prepare` may be NULL. Returns 0, or an errno if the command
 * could not be started. */
__attribute__((warn_unused_result)) int job_start(char *const argv[], int out, job_prepare *prepare,
                                                  const void *ctx);
/* Returns whether the program has got SIGINT or SIGTERM so far. */
bool job_is_interrupted(void);
/* Waits for its end and calls `work`, if any, every so many milliseconds. Returns its exit status;
 * 128 and the signal's number if a signal ended it. */
int job_wait(unsigned every_ms, void (*work)(void *ctx), void *ctx);

#endif
