/* SPDX-License-Identifier: Apache-2.0
 * Reads from a backup what a new configuration must know, and counts what depends on the secrets of
 * the old one. It changes nothing, and needs no configuration.
 */
#ifndef HOLDFAST_LEDGER_COPY_INSPECT_H
#define HOLDFAST_LEDGER_COPY_INSPECT_H

#include "ledger/copy/manifest.h"
#include "proto/message/bounds.h"
#include "proto/message/providers.h"

/* The start of the stored hash of a secret, in hex. It is enough to recognise that secret. */
struct inspect_fingerprint {
    char text[8 + 1];
};

struct inspection {
    struct backup_manifest manifest;
    uint32_t level;
    bool has_first_format; /* The backup needs `migrate`, and the fields below are zero. */
    /* The operator's own org (ledger/core/operator_org.h); none: the backup names none. */
    struct proto_uuid org;
    char org_name[PROTO_NAME_MAX + 1];
    uint32_t last_service;      /* the last number given out */
    uint32_t providers_version; /* of the shared providers; 0: there are none */
    /* These count the orgs that are not deleted. */
    uint64_t members, channels, foreign_keys;
    uint32_t settings; /* a bit for each enum lone_setting that the ledger remembers */
    /* These fields let `setup` recognise the configuration that belongs to the backup. */
    struct proto_uuid first_org;
    struct inspect_fingerprint tokens[1 + CORE_SERVICES_MAX]; /* Operator and valid services. */
    unsigned n_tokens;
    struct inspect_fingerprint vault; /* "": no vault key is registered. */
    /* The ledger has no fingerprint of providers.key, so `setup` tries to decrypt this. */
    uint8_t sealed_providers[PROTO_PROVIDERS_SEALED_MAX];
    size_t sealed_providers_n;
};

/* It reads the whole state to check its hash. -ENOENT: `from` is no backup, or was interrupted.
 * -EUCLEAN: it is damaged. -ENOTSUP: a newer version wrote it. */
__attribute__((warn_unused_result)) int inspect_backup(const char *from, struct inspection *out,
                                                       struct store_why *why);

#endif
