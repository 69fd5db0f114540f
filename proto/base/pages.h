/* SPDX-License-Identifier: Apache-2.0
 * Advice to the kernel about the pages of large blocks. It affects only speed, and does nothing
 * where the kernel cannot follow it.
 */
#ifndef HOLDFAST_PROTO_BASE_PAGES_H
#define HOLDFAST_PROTO_BASE_PAGES_H

#include <stddef.h>

enum { BASE_PAGE_LARGE = 2 << 20 }; /* bytes */

/* Asks the kernel for 2 MiB pages inside p[0..n). Call it before writing there. Random reads of a
 * table of many megabytes then miss the TLB less often. */
void base_pages_large(void *p, size_t n);
/* Maps the pages inside p[0..n) with one system call, which is cheaper than a fault for each. */
void base_pages_prefault(void *p, size_t n);
/* Returns the pages inside p[0..n) to the kernel. Their content is lost. */
void base_pages_release(void *p, size_t n);

#endif
