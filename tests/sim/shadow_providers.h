/* SPDX-License-Identifier: Apache-2.0
 * The reference model of the shared providers' versions. Unlike the ledger, it keeps a hash of every
 * version, in a plain list.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_PROVIDERS_H
#define HOLDFAST_TESTS_SIM_SHADOW_PROVIDERS_H

#include "proto/message/command.h"
#include "proto/message/result.h"

enum { SHADOW_DOCUMENTS = 200 };

struct core_machine;

struct shadow_providers {
    uint32_t newest;
    struct proto_hash sealed[SHADOW_DOCUMENTS]; /* The index is the version. */
};

/* Returns whether the command needs the level of shared providers. */
bool shadow_providers_is_new(const struct proto_command *c);
void shadow_providers_put(struct shadow_providers *p, const struct proto_providers_put *v,
                          struct proto_result *r);
/* Asks the machine for the kept versions and their neighbours. Returns a difference, or NULL. */
const char *shadow_providers_differ(const struct shadow_providers *p, struct core_machine *m);

#endif
