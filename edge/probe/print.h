/* SPDX-License-Identifier: Apache-2.0
 * Prints the probe's output to stdout, wrapped to the terminal's width or else to 80 columns.
 * Control characters are replaced, so that a provider's text cannot control the terminal.
 */
#ifndef HOLDFAST_EDGE_PROBE_PRINT_H
#define HOLDFAST_EDGE_PROBE_PRINT_H

/* Prints the label as it is, and the text beside it. A LF in the text begins a new line. The text
 * is cut at 2 KiB. */
void probe_print(const char *label, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
