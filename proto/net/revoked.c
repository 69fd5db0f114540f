/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/revoked.h"

#include "proto/base/log.h"
#include "proto/base/typed.h"
#include "proto/net/pem.h"
#include "proto/text/text.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { FILE_BYTES_MAX = 4 * 1024 * 1024 };

struct list {
    struct net_revocation *line; /* An unsigned line has zeros as its signature. */
    unsigned n;
};

struct signed_entry {
    struct net_revocation revocation;
    enum { LEARNED, IN_FILE, LIFTED } state;
};

struct net_revoked {
    char *file;
    pthread_mutex_t mutex; /* of the list and the entries */
    struct list list;
    struct signed_entry *entry; /* They are only appended. */
    unsigned n_entries;
    atomic_uint version;
    struct stat seen; /* of the file that was read last, or tried; the refreshing thread's */
};

/* ---- the file ---- */

/* The line's first word, if it is `size` bytes in hex. */
static bool parse_hex(const char *line, size_t n, uint8_t *out, size_t size)
{
    if (n < 2 * size || (n > 2 * size && !base_typed_blank(line + 2 * size, n - 2 * size)))
        return false;
    return proto_hex_parse((struct proto_str){line, (uint32_t)(2 * size)}, out, size);
}

/* A malformed signature counts as a remark. */
static bool parse_line(const char *line, size_t n, struct net_revocation *out)
{
    const char *mark = memmem(line, n, NET_REVOKED_MARK, strlen(NET_REVOKED_MARK));
    const size_t at = mark ? (size_t)(mark - line) + strlen(NET_REVOKED_MARK) : n;
    if (!parse_hex(line + at, n - at, out->signature, sizeof out->signature))
        memset(out->signature, 0, sizeof out->signature);
    return parse_hex(line, n, out->key, sizeof out->key);
}

static int parse(struct list *list, const char *text, const char *file, char error[256])
{
    unsigned number = 0;
    for (const char *line = text; *line; line += line[0] == '\n') {
        const char *id = line;
        size_t n = strcspn(line, "\n");
        line += n;
        number++;
        base_typed_trim(&id, &n);
        if (n > 0 && id[0] != '#') {
            if (list->n == NET_REVOKED_MAX) {
                (void)snprintf(error, 256, "%s: more than %d keys", file, NET_REVOKED_MAX);
                return -E2BIG;
            }
            if (!parse_line(id, n, &list->line[list->n++])) {
                (void)snprintf(error, 256, "%s:%u: expected 64 hex digits", file, number);
                return -EINVAL;
            }
        }
    }
    return 0;
}

static int load(struct list *list, const char *file, char error[256])
{
    *list = (struct list){.line = malloc(NET_REVOKED_MAX * sizeof *list->line)};
    char why[BASE_TYPED_WHY] = "out of memory";
    char *text = list->line ? base_typed_read_loose(file, FILE_BYTES_MAX, NULL, why) : NULL;
    int rv = text ? 0 : -errno;
    if (rv != 0)
        (void)snprintf(error, 256, "%s: %s", file, why);
    else
        rv = parse(list, text, file, error);
    free(text);
    if (rv != 0)
        free(list->line);
    return rv;
}

/* ---- signed revocations; the static functions need the mutex ---- */

static bool is_in_file(const struct net_revoked *r, const uint8_t id[NET_KEY_ID_BYTES])
{
    for (unsigned i = 0; i < r->list.n; i++)
        if (memcmp(r->list.line[i].key, id, NET_KEY_ID_BYTES) == 0)
            return true;
    return false;
}

/* Returns the newest entry of this revocation, or NULL. */
static const struct signed_entry *find(const struct net_revoked *r, const struct net_revocation *one)
{
    for (unsigned i = r->n_entries; i-- > 0;)
        if (memcmp(&r->entry[i].revocation, one, sizeof *one) == 0)
            return &r->entry[i];
    return NULL;
}

static void append(struct net_revoked *r, const struct net_revocation *one)
{
    struct signed_entry *grown = NULL;
    if (r->n_entries < NET_REVOKED_MAX)
        grown = realloc(r->entry, (r->n_entries + 1) * sizeof *grown);
    if (!grown) {
        base_log_seldom(BASE_LOG_ERROR, "revocation_dropped", "the list or the memory is full", NULL);
        return;
    }
    r->entry = grown;
    grown[r->n_entries++] = (struct signed_entry){*one, is_in_file(r, one->key) ? IN_FILE : LEARNED};
    atomic_fetch_add(&r->version, 1);
}

static void follow_file(struct net_revoked *r)
{
    static const uint8_t none[NET_SIGNATURE_BYTES];
    for (unsigned i = 0; i < r->n_entries; i++) {
        struct signed_entry *e = &r->entry[i];
        const bool listed = is_in_file(r, e->revocation.key);
        if (e->state == LEARNED && listed)
            e->state = IN_FILE;
        else if (e->state == IN_FILE && !listed)
            e->state = LIFTED;
    }
    for (unsigned i = 0; i < r->list.n; i++) {
        const struct net_revocation *line = &r->list.line[i];
        const struct signed_entry *e = find(r, line);
        if (memcmp(line->signature, none, sizeof none) != 0 && (!e || e->state == LIFTED))
            append(r, line);
    }
}

bool net_revoked_knows(struct net_revoked *r, const struct net_revocation *one)
{
    if (!r)
        return false;
    pthread_mutex_lock(&r->mutex);
    const bool known = find(r, one) != NULL;
    pthread_mutex_unlock(&r->mutex);
    return known;
}

void net_revoked_learn(struct net_revoked *r, const struct net_revocation *one)
{
    if (!r)
        return;
    pthread_mutex_lock(&r->mutex);
    if (!find(r, one))
        append(r, one);
    pthread_mutex_unlock(&r->mutex);
}

unsigned net_revoked_next(struct net_revoked *r, enum net_revoked_which which, unsigned *cursor,
                          struct net_revocation *out, unsigned max)
{
    unsigned n = 0;
    if (!r)
        return 0;
    pthread_mutex_lock(&r->mutex);
    for (; *cursor < r->n_entries && n < max; ++*cursor) {
        const struct signed_entry *e = &r->entry[*cursor];
        if (e->state == LEARNED || (e->state == IN_FILE && which == NET_REVOKED_SIGNED))
            out[n++] = e->revocation;
    }
    pthread_mutex_unlock(&r->mutex);
    return n;
}

/* ---- the list ---- */

int net_revoked_open(struct net_revoked **out, const char *file, char error[256])
{
    struct net_revoked *r = calloc(1, sizeof *r);
    if (r && file)
        r->file = strdup(file);
    if (!r || (file && !r->file)) {
        free(r);
        (void)snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    (void)pthread_mutex_init(&r->mutex, NULL); /* cannot fail without attributes */
    int rv = 0;
    if (file) {
        (void)stat(file, &r->seen); /* a failure shows below */
        rv = load(&r->list, file, error);
    }
    if (rv != 0) {
        r->list.line = NULL;
        net_revoked_close(r);
        return rv;
    }
    follow_file(r);
    *out = r;
    return 0;
}

void net_revoked_close(struct net_revoked *r)
{
    if (!r)
        return;
    pthread_mutex_destroy(&r->mutex);
    free(r->list.line);
    free(r->entry);
    free(r->file);
    free(r);
}

static bool has_changed(struct net_revoked *r)
{
    struct stat now = {0}; /* of a missing file: all zero */
    (void)stat(r->file, &now);
    const bool same = now.st_ino == r->seen.st_ino && now.st_size == r->seen.st_size &&
                      now.st_mtim.tv_sec == r->seen.st_mtim.tv_sec &&
                      now.st_mtim.tv_nsec == r->seen.st_mtim.tv_nsec;
    r->seen = now;
    return !same;
}

void net_revoked_refresh(struct net_revoked *r, bool in_any_case)
{
    struct list list;
    char error[256];
    if (!r || !r->file || (!has_changed(r) && !in_any_case))
        return;
    if (load(&list, r->file, error) != 0) {
        base_log(BASE_LOG_ERROR, "revoked keys not read: the old list stays",
                 BASE_S("cause", error), NULL);
        return;
    }
    pthread_mutex_lock(&r->mutex);
    const struct list old = r->list;
    r->list = list;
    follow_file(r);
    pthread_mutex_unlock(&r->mutex);
    free(old.line);
    atomic_fetch_add(&r->version, 1);
    base_log(BASE_LOG_INFO, "revoked keys read", BASE_S("file", r->file), BASE_I("keys", list.n),
             NULL);
}

unsigned net_revoked_version(const struct net_revoked *r)
{
    return r ? atomic_load(&r->version) : 0;
}

/* ---- keys ---- */

void net_key_id(uint8_t out[NET_KEY_ID_BYTES], const br_x509_pkey *key)
{
    const bool rsa = key->key_type == BR_KEYTYPE_RSA;
    const unsigned char *p = rsa ? key->key.rsa.n : key->key.ec.q;
    size_t n = rsa ? key->key.rsa.nlen : key->key.ec.qlen;
    br_sha256_context sha;
    for (; n > 0 && *p == 0; n--)
        p++;
    br_sha256_init(&sha);
    br_sha256_update(&sha, p, n);
    br_sha256_out(&sha, out);
}

bool net_revoked_has(struct net_revoked *r, const br_x509_pkey *key)
{
    uint8_t id[NET_KEY_ID_BYTES];
    if (!r)
        return false;
    net_key_id(id, key);
    pthread_mutex_lock(&r->mutex);
    bool found = is_in_file(r, id);
    for (unsigned i = 0; !found && i < r->n_entries; i++)
        found = r->entry[i].state == LEARNED &&
                memcmp(r->entry[i].revocation.key, id, sizeof id) == 0;
    pthread_mutex_unlock(&r->mutex);
    return found;
}

int net_revoked_key_id(uint8_t out[NET_KEY_ID_BYTES], const char *file, char error[256])
{
    struct pem_file pem;
    bool found = false;
    int rv = pem_file_load(&pem, file, error, 256);
    if (rv != 0)
        return rv;
    for (size_t i = 0; !found && i < pem.count; i++) {
        br_x509_decoder_context x509;
        if (strstr(pem.objects[i].name, "CERTIFICATE") == NULL)
            continue;
        br_x509_decoder_init(&x509, NULL, NULL);
        br_x509_decoder_push(&x509, pem.objects[i].data, pem.objects[i].len);
        const br_x509_pkey *key = br_x509_decoder_get_pkey(&x509);
        if (key)
            net_key_id(out, key);
        found = key != NULL;
    }
    pem_file_close(&pem);
    if (found)
        return 0;
    (void)snprintf(error, 256, "%s: no certificate can be read from it", file);
    return -EINVAL;
}
