/* SPDX-License-Identifier: Apache-2.0
 * Prints the output of holdfast-edge --check --probe to stdout, wrapped to the terminal's width or
 * else to 80 columns. Control characters are replaced, so that a provider's text cannot control the
 * terminal.
 */
#ifndef HOLDFAST_EDGE_PROBE_PRINT_H
#define HOLDFAST_EDGE_PROBE_PRINT_H

/* Prints `label` unchanged, and the formatted text in a column to its right. A '\n' in the text
 * begins a new line. The text is truncated to 2 KiB. */
void probe_print(const char *label, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
