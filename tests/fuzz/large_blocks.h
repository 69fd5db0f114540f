/* SPDX-License-Identifier: Apache-2.0
 * Reuses large blocks of memory from one input to the next, in the place of malloc and free.
 *
 * A state machine allocates over 2 MB when it starts. ASan maps each large block anew and poisons
 * it twice, which takes far longer than applying an input. A reused block keeps its exact size, so
 * ASan still sees an access beyond its end, but no longer one after free. One thread only.
 */
#ifndef HOLDFAST_TESTS_FUZZ_LARGE_BLOCKS_H
#define HOLDFAST_TESTS_FUZZ_LARGE_BLOCKS_H

#include <stdbool.h>

/* Only the sizes that are allocated while this is true are ever reused. */
extern bool large_blocks_learn;

#endif
