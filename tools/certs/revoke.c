/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/revoke.h"

#include "proto/base/typed.h"
#include "proto/net/revoked.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { LIST_BYTES_MAX = 4 * 1024 * 1024, LINE_BYTES_MAX = CERTS_PATH_MAX + 256 };

const char certs_revoked_head[] =
    "# Certificates with these keys are refused. 'holdfastctl certs revoke' adds to this list.\n"
    "# Nodes and edges read it again when it changes.\n";

static int add_file(struct certs_keys *keys, const char *path, struct certs_error *error)
{
    uint8_t id[NET_KEY_ID_BYTES];
    char why[256];
    if (net_revoked_key_id(id, path, why) != 0)
        return certs_fail(error, -EINVAL, "%s", why);
    (void)snprintf(keys->one[keys->n].file, CERTS_PATH_MAX, "%s", path);
    struct proto_text key = proto_text_over(keys->one[keys->n].key, CERTS_KEY_TEXT);
    proto_text_hex(&key, id, sizeof id);
    keys->n++;
    return 0;
}

static int find_keys(const char *dir, const char *what, struct certs_keys *keys,
                     struct certs_error *error)
{
    static const char *const ends[] = {".pem", "-client.pem"};
    char path[CERTS_PATH_MAX];
    uint8_t id[NET_KEY_ID_BYTES];
    int rc = 0;
    keys->n = 0;
    if (proto_hex_parse(proto_str_of(what), id, sizeof id)) {
        keys->one[0].file[0] = '\0';
        memcpy(keys->one[keys->n++].key, what, CERTS_KEY_TEXT);
        return 0;
    }
    /* `add-edge` makes a folder that has the name of its certificate. */
    struct stat st;
    const bool is_folder = stat(what, &st) == 0 && S_ISDIR(st.st_mode);
    if (strchr(what, '/') || (!is_folder && access(what, R_OK) == 0))
        return add_file(keys, what, error);
    for (unsigned i = 0; rc == 0 && i < 2; i++) {
        if (snprintf(path, sizeof path, "%s/%s%s", dir, what, ends[i]) >= (int)sizeof path)
            return certs_fail(error, -ENAMETOOLONG, "%s: the path is too long", dir);
        if (access(path, F_OK) == 0)
            rc = add_file(keys, path, error);
    }
    if (rc == 0 && keys->n == 0)
        return certs_fail(error, -ENOENT,
                          "%s/%s.pem: %s. Check the name and --out, or pass the key_id instead",
                          dir, what, strerror(ENOENT));
    return rc;
}

static void sign(const char *dir, struct certs_keys *keys)
{
    char cert[CERTS_PATH_MAX], key[CERTS_PATH_MAX];
    struct net_identity ca = {0};
    (void)snprintf(cert, sizeof cert, "%s/client-ca.crt", dir);
    (void)snprintf(key, sizeof key, "%s/client-ca.key", dir);
    keys->not_signed[0] = '\0';
    const int rc = net_identity_load(&ca, cert, key, keys->not_signed, sizeof keys->not_signed);
    for (size_t i = 0; rc == 0 && i < keys->n; i++) {
        struct net_revocation *r = &keys->one[i].revocation;
        (void)proto_hex_parse(proto_str_of(keys->one[i].key), r->key, sizeof r->key);
        if (!net_revocation_sign(r, &ca))
            (void)snprintf(keys->not_signed, sizeof keys->not_signed,
                           "the key of the client CA is not on the curve P-256");
    }
    net_identity_close(&ca);
}

int certs_keys_find(const char *dir, const char *what, struct certs_keys *keys,
                    struct certs_error *error)
{
    const int rc = find_keys(dir, what, keys, error);
    if (rc == 0)
        sign(dir, keys);
    return rc;
}

enum { SIGNATURE_TEXT = sizeof NET_REVOKED_MARK + (size_t)2 * NET_SIGNATURE_BYTES };

static void print_signature(const struct net_revocation *r, char out[SIGNATURE_TEXT])
{
    struct proto_text t = proto_text_over(out, SIGNATURE_TEXT);
    proto_text_put(&t, NET_REVOKED_MARK);
    proto_text_hex(&t, r->signature, sizeof r->signature);
}

int certs_keys_revoke(const char *dir, const struct certs_keys *keys, struct certs_error *error)
{
    char path[CERTS_PATH_MAX], day[16], why[BASE_TYPED_WHY];
    struct tm tm;
    const time_t now = time(NULL);
    size_t n = 0;
    if (snprintf(path, sizeof path, "%s/%s", dir, CERTS_REVOKED) >= (int)sizeof path)
        return certs_fail(error, -ENAMETOOLONG, "%s: the path is too long", dir);
    char *old = base_typed_read_loose(path, LIST_BYTES_MAX, &n, why);
    if (!old && errno != ENOENT)
        return certs_fail(error, -errno, "%s: %s", path, why);
    const char *head = old ? old : certs_revoked_head;
    const size_t size = strlen(head) + 2 + sizeof keys->one / sizeof keys->one[0] * LINE_BYTES_MAX;
    char *text = malloc(size);
    if (!text) {
        free(old);
        return certs_fail(error, -ENOMEM, "out of memory");
    }
    int at = snprintf(text, size, "%s%s", head, n > 0 && old[n - 1] != '\n' ? "\n" : "");
    (void)strftime(day, sizeof day, "%Y-%m-%d", gmtime_r(&now, &tm));
    for (size_t i = 0; i < keys->n; i++) {
        char signature[SIGNATURE_TEXT] = "";
        if (!keys->not_signed[0])
            print_signature(&keys->one[i].revocation, signature);
        if (!strstr(text, keys->one[i].key) || !strstr(text, signature))
            at += snprintf(text + at, size - (size_t)at, "%s  %s %s%s\n", keys->one[i].key, day,
                           keys->one[i].file, signature);
    }
    int rc = certs_store_write(dir, CERTS_REVOKED, text, 0644, true, error);
    free(text);
    free(old);
    return rc;
}
