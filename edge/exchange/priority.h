/* SPDX-License-Identifier: Apache-2.0
 * The scheduling of threads whose long work must not delay an event loop on the same core.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_PRIORITY_H
#define HOLDFAST_EDGE_EXCHANGE_PRIORITY_H

/* Lowers the priority of the calling thread, as far as the kernel allows that. */
void edge_priority_lower(void);

#endif
