/* SPDX-License-Identifier: Apache-2.0
 * Signing in (docs/sign-in.md): the routes that the port of [web] has beside its own. The edge proves
 * who asks, and tells the ledger as a service with the right `people`. All on the port's thread.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PEOPLE_H
#define HOLDFAST_EDGE_PEOPLE_PEOPLE_H

#include "edge/admin/port.h"

/* Adds the routes to the open port, also without a section [people]: they then say that it is
 * missing. 0, or a negative errno with the cause in error. */
__attribute__((warn_unused_result)) int people_open(struct edge_admin *port, uv_loop_t *loop,
                                                    char error[BASE_CONF_ERROR]);
/* Whether an edge that drains has sent its mails. */
bool people_is_idle(const struct edge_admin *port);
/* Call it before the port is closed. Ends the calls that wait for something else than the ledger. */
void people_close(struct edge_admin *port);
/* After the loop has ended. */
void people_free(struct edge_admin *port);

#endif
