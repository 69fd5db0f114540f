/* SPDX-License-Identifier: Apache-2.0
 * The bytes of a log file's head, block heads and trailer. For log_file_write.c and
 * log_file_read.c.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_FILE_CODEC_H
#define HOLDFAST_LEDGER_STORE_LOG_FILE_CODEC_H

#include "ledger/store/log_file.h"
#include "proto/wire/hash.h"

enum {
    LOG_HEAD_SIZE = 8 + 4 + 2 + 16 + 8 + 32,
    LOG_BLOCK_HEAD_SIZE = 4 + 4 + 4 + 8 + 32,
    LOG_TRAILER_SIZE = 8 + 5 * 8 + 32 + 32,
    LOG_LINK_SIZE = 32,
};

struct log_block {
    uint64_t at; /* offset of the stored bytes */
    uint64_t first;
    uint32_t raw, stored, n;
    struct proto_hash sum; /* of the stored bytes */
};

void log_head_put(uint8_t out[LOG_HEAD_SIZE], const struct log_file_facts *f);
/* Of a file that begins with these n bytes. 0: it is not a log file. */
uint64_t log_head_format(const uint8_t *in, size_t n);
/* 0; -EUCLEAN: not a log file of this format. */
__attribute__((warn_unused_result)) int log_head_get(const uint8_t in[LOG_HEAD_SIZE],
                                                     struct log_file_facts *f);

void log_block_put(uint8_t out[LOG_BLOCK_HEAD_SIZE], const struct log_block *b);
void log_block_get(const uint8_t in[LOG_BLOCK_HEAD_SIZE], struct log_block *b);
/* With f->link; the first LOG_TRAILER_SIZE - LOG_LINK_SIZE bytes do not depend on it. */
void log_trailer_put(uint8_t out[LOG_TRAILER_SIZE], const struct log_file_facts *f);
__attribute__((warn_unused_result)) int log_trailer_get(const uint8_t in[LOG_TRAILER_SIZE],
                                                        struct log_file_facts *f);

#endif
