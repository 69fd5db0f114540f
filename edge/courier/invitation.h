/* SPDX-License-Identifier: Apache-2.0
 * What the mail of an invitation says. No I/O.
 */
#ifndef HOLDFAST_EDGE_COURIER_INVITATION_H
#define HOLDFAST_EDGE_COURIER_INVITATION_H

#include "edge/courier/letter.h"
#include "proto/vault.h"

/* url: of the dashboard. The letter has the link, which is a secret: wipe it. */
void invitation_write(struct letter *l, const struct proto_item_row *r, const struct vault *vault,
                      const char *url);

#endif
