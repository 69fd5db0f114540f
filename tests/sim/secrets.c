/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/secrets.h"

#include <stdlib.h>
#include <string.h>

static struct proto_hash sealed_of[SECRETS];
static uint16_t table[2 * SECRETS]; /* numbers, by their sealed secret; 0: the place is free */

static uint16_t *place_of(const struct proto_hash *sealed)
{
    size_t i = 2 * (size_t)(sealed->b[0] << 8 | sealed->b[1]);
    while (table[i] && memcmp(&sealed_of[table[i]], sealed, sizeof *sealed) != 0)
        i = (i + 1) % (sizeof table / sizeof *table);
    return &table[i];
}

struct proto_hash secret_of(uint32_t number)
{
    static const struct proto_hash none;
    struct proto_hash h = {{0xee}};
    memcpy(h.b + 1, &number, sizeof number);
    if (number >= SECRETS)
        abort();
    if (memcmp(&sealed_of[number], &none, sizeof none) == 0) {
        proto_sha256_of(h.b, sizeof h.b, &sealed_of[number]);
        *place_of(&sealed_of[number]) = (uint16_t)number;
    }
    return h;
}

struct proto_hash secret_sealed(uint32_t number)
{
    (void)secret_of(number);
    return sealed_of[number];
}

uint32_t secret_number(const struct proto_hash *sealed)
{
    return *place_of(sealed);
}
