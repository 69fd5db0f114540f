/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/handover/signers.h"

#include "proto/base/random.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
    NONCE_BYTES = crypto_secretbox_NONCEBYTES,
    ADDED_BYTES = NONCE_BYTES + crypto_secretbox_MACBYTES,
};

static void make_key(uint8_t key[crypto_secretbox_KEYBYTES], const struct edge_provider *p)
{
    static const char purpose[] = "holdfast hand-over of signers";
    const char *secret = edge_provider_lasting_secret(p);
    crypto_auth_hmacsha256_state h;
    if (secret == NULL)
        secret = p->name;
    crypto_auth_hmacsha256_init(&h, (const uint8_t *)secret, strlen(secret));
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)purpose, sizeof purpose);
    crypto_auth_hmacsha256_final(&h, key);
    sodium_memzero(&h, sizeof h);
}

static bool write_line(int fd, const struct edge_provider *next, const char *secret)
{
    uint8_t key[crypto_secretbox_KEYBYTES];
    const size_t n = strlen(secret) + ADDED_BYTES;
    uint8_t *sealed = malloc(n);
    char *hex = malloc(2 * n + 1);
    bool ok = sealed != NULL && hex != NULL;
    if (ok) {
        make_key(key, next);
        base_random(sealed, NONCE_BYTES);
        crypto_secretbox_easy(sealed + NONCE_BYTES, (const uint8_t *)secret, strlen(secret), sealed,
                              key);
        sodium_memzero(key, sizeof key);
        ok = dprintf(fd, "%s %s\n", next->name, sodium_bin2hex(hex, 2 * n + 1, sealed, n)) > 0;
    }
    free(sealed);
    free(hex);
    return ok;
}

int handover_signers_write(const struct edge_targets *running, const struct edge_targets *next)
{
    const int fd = memfd_create("signers", MFD_CLOEXEC);
    bool ok = fd >= 0;
    for (unsigned i = 0; ok && i < running->n_providers; i++) {
        const struct edge_provider *p = &running->providers[i];
        const struct edge_provider *heir = edge_targets_provider(next, proto_str_of(p->name));
        if (heir == NULL || heir->if_missing != NULL || p->origin == EDGE_FROM_DOCUMENT)
            continue;
        const bool is_protected = edge_provider_lasting_secret(heir) != NULL;
        const char *signer;
        for (unsigned k = 0; ok && (signer = edge_provider_signer(p, k)) != NULL; k++)
            if (is_protected || edge_provider_signer_is_random(signer))
                ok = write_line(fd, heir, signer);
    }
    if (ok && lseek(fd, 0, SEEK_SET) == 0)
        return fd;
    if (fd >= 0)
        (void)close(fd);
    return -1;
}

static bool add_secret(struct edge_provider *p, const char *hex)
{
    uint8_t key[crypto_secretbox_KEYBYTES];
    const size_t size = strlen(hex) / 2 + 1;
    size_t n = 0;
    uint8_t *sealed = malloc(size);
    char *secret = calloc(1, size);
    bool ok = sealed != NULL && secret != NULL;
    make_key(key, p);
    if (ok && sodium_hex2bin(sealed, size, hex, strlen(hex), "\n", &n, NULL) == 0 &&
        n > ADDED_BYTES &&
        crypto_secretbox_open_easy((uint8_t *)secret, sealed + NONCE_BYTES, n - NONCE_BYTES, sealed,
                                   key) == 0)
        ok = edge_provider_add_former(p, secret);
    sodium_memzero(key, sizeof key);
    base_typed_free(secret);
    free(sealed);
    return ok;
}

bool handover_signers_read(int fd, struct edge_targets *targets)
{
    char *line = NULL;
    size_t size = 0;
    bool ok = true;
    FILE *file = fdopen(fd, "r");
    if (file == NULL) {
        (void)close(fd);
        return false;
    }
    while (ok && getline(&line, &size, file) > 0) {
        char *space = strrchr(line, ' ');
        if (space == NULL)
            continue;
        *space = '\0';
        for (unsigned i = 0; i < targets->n_providers; i++)
            if (strcmp(targets->providers[i].name, line) == 0)
                ok = add_secret(&targets->providers[i], space + 1);
    }
    free(line);
    (void)fclose(file);
    return ok;
}
