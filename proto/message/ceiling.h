/* SPDX-License-Identifier: Apache-2.0
 * An org's ceiling chooses the rules by which edges hold and charge its calls
 * (docs/reference/charging.md). The log holds the numbers.
 *
 * Some settings of an org let a bill exceed a budget. The ledger never lets an org have one of them
 * together with the strict ceiling.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_CEILING_H
#define HOLDFAST_PROTO_MESSAGE_CEILING_H

#include "proto/wire/fields.h"

#define PROTO_CEILINGS(X) X(0, standard) X(1, strict)
#define X(number, name) PROTO_CEILING_##name = (number),
enum proto_ceiling { PROTO_CEILINGS(X) };
#undef X
/* Returns "?" for an unknown number. */
const char *proto_ceiling_name(unsigned ceiling);

/* CEILING_CONFLICT: the settings that the org would have beside the strict ceiling. This shape of a
 * result exists from PROTO_LEVEL_CEILING on. */
#define PROTO_FIELDS_contradiction(F)                                                              \
    F(BOOL, allow_unpriced, 0)                                                                     \
    F(BOOL, provisional_prices, 0)                                                                 \
    F(BOOL, allow_unbounded, 0)                                                                    \
    F(BOOL, waive_unconfirmed, 0)
PROTO_DECLARE(contradiction)

#endif
