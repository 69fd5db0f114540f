/* SPDX-License-Identifier: Apache-2.0
 * The known word that somebody most likely meant.
 */
#ifndef HOLDFAST_PROTO_ARGS_NEAR_H
#define HOLDFAST_PROTO_ARGS_NEAR_H

#include <stddef.h>

struct near {
    const char *word;
    const char *best; /* of the words tried so far; NULL: none is near */
    size_t distance;  /* of best; before that, one more than is allowed */
};

struct near near_to(const char *word);
void near_try(struct near *near, const char *known);

#endif
