/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/args/near.h"

#include "proto/base/str.h"

#include <string.h>

enum { WORD_MAX = 32 };

/* One letter in three may be wrong. */
struct near near_to(const char *word)
{
    size_t n = strlen(word);
    return (struct near){.word = word, .distance = n < WORD_MAX ? n / 3 + 2 : 0};
}

void near_try(struct near *near, const char *known)
{
    size_t n = strlen(near->word);
    if (near->distance == 0 || n < 2 || strlen(known) >= WORD_MAX)
        return;
    size_t d = strncmp(known, near->word, n) == 0 ? 0 : base_distance(near->word, known);
    if (d < near->distance) {
        near->distance = d;
        near->best = known;
    }
}
