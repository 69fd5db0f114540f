/* SPDX-License-Identifier: Apache-2.0
 * Large pages for large tables. Affects speed only, and does nothing where the kernel cannot do it.
 */
#ifndef HOLDFAST_PROTO_BASE_PAGES_H
#define HOLDFAST_PROTO_BASE_PAGES_H

#include <stddef.h>

enum { BASE_PAGE_LARGE = 2 << 20 }; /* bytes */

/* Asks the kernel for 2 MiB pages inside p[0..n). Call it before writing there. Random reads of a
 * table of many megabytes then miss the TLB less often. */
void base_pages_large(void *p, size_t n);

#endif
