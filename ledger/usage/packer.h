/* SPDX-License-Identifier: Apache-2.0
 * Makes a block of facts small, at little cost. zstd is quick on names that come again, but slow on
 * numbers. So of each fact's numbers only the words are kept that differ from the fact before:
 *
 *   where the names begin; for each fact a mask of 32-bit words, and those words; all names, by zstd
 */
#ifndef HOLDFAST_LEDGER_USAGE_PACKER_H
#define HOLDFAST_LEDGER_USAGE_PACKER_H

#include "ledger/usage/fact.h"

#include <zstd.h>

enum { USAGE_BLOCK_BYTES = 64 * 1024 }; /* before it is packed */

struct usage_packer {
    ZSTD_CCtx *compressor;
    ZSTD_DCtx *decompressor;
    char names[USAGE_BLOCK_BYTES];
    _Alignas(8) char out[2 * USAGE_BLOCK_BYTES];
};

/* False: no memory. Close it even then. */
bool usage_packer_init(struct usage_packer *p);
void usage_packer_close(struct usage_packer *p);
/* The results are valid until the next call. Empty: no memory, or the block is damaged. */
struct proto_str usage_pack(struct usage_packer *p, struct proto_str facts);
struct proto_str usage_unpack(struct usage_packer *p, struct proto_str packed);

#endif
