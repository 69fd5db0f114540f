/* SPDX-License-Identifier: Apache-2.0
 * This file has the wording of the email that invites a person to join an organisation. It does no
 * I/O.
 */
#ifndef HOLDFAST_EDGE_COURIER_INVITATION_H
#define HOLDFAST_EDGE_COURIER_INVITATION_H

#include "edge/courier/config.h"
#include "edge/courier/letter.h"
#include "proto/secret/vault.h"

/* Writes the email for the invitation `r` into *l. l->link contains a secret, so wipe it after
 * use. */
void invitation_write(struct letter *l, const struct proto_item_row *r, const struct vault *vault,
                      const struct courier_config *config);

#endif
