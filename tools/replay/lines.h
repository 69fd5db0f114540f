/* SPDX-License-Identifier: Apache-2.0
 * Prints the labelled lines of the text report to standard output.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_LINES_H
#define HOLDFAST_TOOLS_REPLAY_LINES_H

#define LINES_INDENT "         " /* As wide as the column of labels. */

/* Works like printf. On a terminal, it wraps at spaces to fit 80 columns, but never inside single
 * quotes, which enclose commands. A line can be printed in pieces, all through this function. */
void lines_print(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
