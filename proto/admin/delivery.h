/* SPDX-License-Identifier: Apache-2.0
 * What people are told when alerts are not delivered.
 */
#ifndef HOLDFAST_PROTO_ADMIN_DELIVERY_H
#define HOLDFAST_PROTO_ADMIN_DELIVERY_H

#include <stdbool.h>

/* One line about a state of the courier (enum proto_courier): the fault, and what to do. The operator
 * hears the setting, and an org's user hears whom to ask. NULL: there is nothing to tell. */
const char *admin_delivery_text(unsigned courier, bool for_operator);

#endif
