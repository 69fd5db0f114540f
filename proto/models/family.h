/* SPDX-License-Identifier: Apache-2.0
 * Groups models into families, so that a new model can be priced like its predecessor
 * (message/provisional.h). Models are in one family if their names differ only in version and date.
 * For example, claude-opus-5-6 and claude-opus-4-5-20251101 are in one family, but gpt-7-pro and
 * gpt-6 are not. The functions are pure.
 *
 * A model's name is split into parts at the characters - _ @ : and /. The parts give three values:
 *   version  is the first sequence of one- or two-digit numbers, such as "5-6" or "6.3". The
 *            version may also be the end of a word, as in "o3", "v4" and "qwen2.5".
 *   date     has one of the forms 20251101, 2025-11-01, 11-2025, 251101 and 2511. A revision such
 *            as 001 also counts as a date. A date without a year (11-01 or 1101) is discarded, so
 *            it affects neither the family nor comparisons.
 *   name     is the family's name. It consists of all other parts, including a size such as "70b".
 */
#ifndef HOLDFAST_PROTO_MODELS_FAMILY_H
#define HOLDFAST_PROTO_MODELS_FAMILY_H

#include "proto/base/types.h"

/* A version has at most this many numbers. Further numbers become part of the family's name. */
enum { PROTO_VERSION_PARTS = 4 };

struct proto_family {
    char name[PROTO_NAME_MAX + 1];         /* An example of a family's name is "claude-opus". */
    uint32_t version[PROTO_VERSION_PARTS]; /* A shorter version is padded with zeros. */
    uint32_t date; /* The date has the form 20251101, or is 0 if there is none. */
};

/* Splits a model's name into family, version and date. The name must have at most PROTO_NAME_MAX
 * bytes. */
void proto_family_of(const char *model, struct proto_family *family);
/* Compares two models of one family by version, then by date. The result is positive if a is
 * newer. */
int proto_family_compare(const struct proto_family *a, const struct proto_family *b);
/* Returns the model that a dated name is a release of, such as "gpt-5" for "gpt-5-2025-08-07". Only a
 * date at the end counts, also before Bedrock's suffix "-v1:0". Any other name is returned as it is.
 * The ledger's budgets go by this function, so another result needs a new feature level. */
struct proto_str proto_model_undated(struct proto_str model);

#endif
