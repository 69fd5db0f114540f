/* SPDX-License-Identifier: Apache-2.0
 * A grant is one sign-in from a terminal (RFC 8628). No edge stores it: it travels sealed with the
 * vault, and any edge with that vault derives the same user code and the same API key from it.
 *
 *   terminal (oauth.h)                               browser (grant_confirm.h)
 *   start --> device code, user code, link
 *                                        '---------> session + ticket + user code --> key_create
 *   poll with the device code --> the key, once the ledger knows it
 *
 * The device code and the link's ticket are sealed for different uses, so a ticket never yields the
 * key. The ledger never accepts a secret twice, so only the first confirmation counts, even after
 * the key is revoked. This file does no I/O.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_GRANT_H
#define HOLDFAST_EDGE_PEOPLE_GRANT_H

#include "proto/secret/vault.h"

enum {
    GRANT_LIFE_S = 600,
    GRANT_NAME_MAX = 40,  /* Longer names of a client or a device are cut. */
    GRANT_TEXT = 256,     /* A sealed grant in base64url, with its NUL. */
    GRANT_CODE_TEXT = 10, /* "BCDF-GHJK", with its NUL. */
};

enum grant_use { GRANT_DEVICE_CODE, GRANT_TICKET };
enum grant_state { GRANT_INVALID, GRANT_EXPIRED, GRANT_OPEN };

struct grant {
    struct proto_uuid seed; /* All 128 bits are random. */
    int64_t started_s;
    char ip[GRANT_NAME_MAX + 1]; /* The address from which it was started. */
    /* The terminal chooses both names, so they prove nothing. They may be empty. */
    char client[GRANT_NAME_MAX + 1], device[GRANT_NAME_MAX + 1];
};

/* In the names, '_' replaces each byte other than a letter, a digit, '.' or '-'. So they can hold
 * no sentence and no link. `ip` has 0, 4 or 16 bytes. */
void grant_start(struct grant *g, struct proto_str ip, const char *client, const char *device,
                 int64_t now_us);
void grant_seal(const struct grant *g, const struct vault *vault, enum grant_use use,
                char out[GRANT_TEXT]);
/* Writes *out unless the result is GRANT_INVALID. */
enum grant_state grant_open(const char *text, const struct vault *vault, enum grant_use use,
                            int64_t now_us, struct grant *out);

void grant_user_code(const struct grant *g, const struct vault *vault, char out[GRANT_CODE_TEXT]);
/* Ignores case, dashes and spaces (RFC 8628, section 6.1). */
bool grant_user_code_is(const struct grant *g, const struct vault *vault, const char *typed);
/* The caller must wipe `out`. */
void grant_key(const struct grant *g, const struct vault *vault, char out[PROTO_KEY_TEXT_LEN + 1]);

#endif
