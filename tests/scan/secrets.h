/* SPDX-License-Identifier: Apache-2.0
 * Made-up secrets. They are generated when a test runs, so that no file holds one. Their shapes follow
 * the detector's own formats. So they show that each format works, and not that a vendor's real keys
 * have that shape.
 */
#ifndef HOLDFAST_TESTS_SCAN_SECRETS_H
#define HOLDFAST_TESTS_SCAN_SECRETS_H

#include <stddef.h>
#include <stdint.h>

enum { SECRETS_TEXT_MAX = 2048 };

struct secrets_shape {
    const char *name; /* of the finding; NULL ends a table */
    const char *shape;
};
extern const struct secrets_shape secrets_of_vendors[];
extern const char *const secrets_surroundings[][2]; /* before and after a secret; NULL ends it */
extern const char *const secrets_lookalikes[]; /* shapes of texts with no secret; NULL ends it */

/* Appends a shape to `text` and returns the new length. <a20> stands for 20 random characters:
 * a letters and digits, l the same in lower case, c in capitals, d digits, h hex, b base64, u base64url. */
size_t secrets_append(char text[SECRETS_TEXT_MAX], const char *shape, uint64_t *seed);

#endif
