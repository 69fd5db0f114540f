/* SPDX-License-Identifier: Apache-2.0
 * Is an error free? An error with a report costs that report, and some kinds of provider are known to
 * bill certain errors. These rules are for all other errors. The shape of an error cannot
 * tell who has sent it, so they go by its status and its time.
 *
 * Under the strict ceiling, only a refusal is free: a 4xx other than 408, or an error status within
 * EDGE_EARLY_ERROR_MS. Any other error pays the hold (charge.h).
 *
 * Under the standard ceiling, an error costs only its text until EDGE_LATE_ERROR_MS. After that time:
 *
 *   408, 504 or 524                          A proxy has given up, and the provider may go on.
 *   another 5xx, in no provider's format     The same.
 *   an error event, or a failed response     The provider has broken off.
 *   any other error                          It costs only its text.
 *
 * A try without text that is charged by these rules fails over or is repeated as after a free error,
 * and each try has its own hold.
 */
#ifndef HOLDFAST_EDGE_MONEY_ERROR_H
#define HOLDFAST_EDGE_MONEY_ERROR_H

#include "edge/money/answer.h"

enum { EDGE_EARLY_ERROR_MS = 5000, EDGE_LATE_ERROR_MS = 30000 };

/* What the body of an error tells. */
struct edge_error_body {
    bool has_providers_format; /* It is JSON, in a format that providers use for errors. */
    int status; /* A failed response with status 200 names this status, or it is 0. */
};

/* Returns whether the answer is a refusal, as the strict ceiling defines it. */
bool edge_answer_is_refusal(const struct edge_answer *a);
/* Returns how an error has ended the try: EDGE_PROVIDER_GIVEN_UP or EDGE_PROVIDER_FAILED. Returns
 * EDGE_PROVIDER_OWN_END if the answer has no error, if the error is free, or if it shows its cost. */
enum edge_provider_end edge_error_end(const struct edge_try *t, const struct edge_answer *a,
                                      struct edge_error_body body);

#endif
