/* SPDX-License-Identifier: Apache-2.0
 * How many input tokens an image can be billed as. Its size is read from its head: PNG, JPEG
 * and WebP. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_IMAGE_H
#define HOLDFAST_EDGE_DIALECT_IMAGE_H

#include "proto/base/types.h"

enum {
    EDGE_IMAGE_TOKENS_LEAST = 1200,
    EDGE_IMAGE_TOKENS_MAX = 16384, /* providers scale larger images down */
    /* An image model bills at most so many tokens for an image that it reads. The image's size says
     * little, because high input fidelity adds up to 6,240 tokens even to a small one. */
    EDGE_IMAGE_INPUT_TOKENS = 8192,
};

/* An upper bound of the tokens of an image of w times h pixels. */
int64_t edge_image_tokens(uint32_t w, uint32_t h);
/* False: the size is not found. The provider then may find one all the same. */
bool edge_image_size(struct proto_str base64, uint32_t *w, uint32_t *h);

enum { EDGE_IMAGE_TYPE_BYTES = 12 }; /* So many bytes show an image's type. */
/* Returns the media type that a file's first bytes show, or NULL. */
const char *edge_image_type(struct proto_str bytes);

#endif
