/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/fetch/trust.h"

#include "proto/base/log.h"
#include "proto/base/shipped.h"
#include "proto/net/pem.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <limits.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Differs after a file or a folder has changed. All zero: it does not exist. */
struct stamp {
    int64_t inode, size, changed_s, changed_ns;
};

struct fetch_trust {
    struct fetch_trust *next;
    X509_STORE *store; /* NULL: not read yet */
    struct stamps {
        struct stamp file, folder;
        struct stamp added_file, added_folders; /* of SSL_CERT_FILE and SSL_CERT_DIR */
        struct stamp extra_file;
    } stamps;
    char name[]; /* of the file; empty: the system's */
};

/* The cache has one entry for each CA file, and lives as long as the process. */
static struct fetch_trust *cache;
static pthread_mutex_t cache_mutex = PTHREAD_MUTEX_INITIALIZER;
static const char *extra_file; /* NULL without [outbound]. cache_mutex guards it. */

static struct stamp stamp_of(const char *path)
{
    struct stat s;
    if (path == NULL || stat(path, &s) < 0)
        return (struct stamp){0};
    return (struct stamp){(int64_t)s.st_ino, s.st_size, s.st_ctim.tv_sec, s.st_ctim.tv_nsec};
}

/* NULL: no memory. */
static struct fetch_trust *entry_of(const char *name)
{
    struct fetch_trust *t;
    for (t = cache; t != NULL; t = t->next)
        if (strcmp(t->name, name) == 0)
            return t;
    size_t size = strlen(name) + 1;
    t = calloc(1, sizeof *t + size);
    if (t == NULL)
        return NULL;
    memcpy(t->name, name, size);
    t->next = cache;
    return cache = t;
}

static const char NO_CERTIFICATE[] = "the file has no certificate in PEM";

/* Adds the certificates and revocation lists of a file. NULL, or why there were none. */
static const char *load_file(X509_STORE *store, const char *file)
{
    char why[BASE_TYPED_WHY], *text = pem_text_read(file, PEM_BUNDLE_BYTES_MAX, why);
    if (text == NULL)
        return errno == EILSEQ ? NO_CERTIFICATE : strerror(errno);
    BIO *in = BIO_new_mem_buf(text, -1);
    STACK_OF(X509_INFO) *all = in != NULL ? PEM_X509_INFO_read_bio(in, NULL, NULL, "") : NULL;
    int added = 0;
    for (int i = 0; i < sk_X509_INFO_num(all); i++) {
        const X509_INFO *one = sk_X509_INFO_value(all, i);
        added += one->x509 != NULL && X509_STORE_add_cert(store, one->x509) == 1;
        added += one->crl != NULL && X509_STORE_add_crl(store, one->crl) == 1;
    }
    sk_X509_INFO_pop_free(all, X509_INFO_free);
    BIO_free(in);
    base_typed_free(text);
    ERR_clear_error();
    return added > 0 ? NULL : NO_CERTIFICATE;
}

/* As libcurl does: any certificate of the store may end a chain, not only a root. */
static X509_STORE *new_store(void)
{
    X509_STORE *store = X509_STORE_new();
    if (store != NULL)
        X509_STORE_set_flags(store, X509_V_FLAG_TRUSTED_FIRST | X509_V_FLAG_PARTIAL_CHAIN);
    return store;
}

static CURLcode use_store(X509_STORE *store, void *ssl_ctx)
{
    if (store == NULL)
        return CURLE_SSL_CACERT_BADFILE;
    return SSL_CTX_set1_verify_cert_store(ssl_ctx, store) == 1 ? CURLE_OK : CURLE_OUT_OF_MEMORY;
}

struct fetch_authorities {
    X509_STORE *store;
    char name[PATH_MAX + 64];
};

const char *fetch_authorities_read(struct fetch_authorities **out, const char *file)
{
    const struct stamp s = stamp_of(file);
    struct fetch_authorities *a = malloc(sizeof *a);
    if (a == NULL)
        return "out of memory";
    (void)snprintf(a->name, sizeof a->name, "%s#%" PRId64 ".%" PRId64, file, s.changed_s,
                   s.changed_ns);
    a->store = new_store();
    const char *fault = a->store != NULL ? load_file(a->store, file) : "out of memory";
    if (fault == NULL)
        *out = a;
    else
        fetch_authorities_free(a);
    return fault;
}

void fetch_authorities_free(struct fetch_authorities *a)
{
    if (a != NULL)
        X509_STORE_free(a->store);
    free(a);
}

const char *fetch_authorities_name(const struct fetch_authorities *a, const char *file)
{
    return a != NULL ? a->name : file;
}

CURLcode fetch_authorities_apply(const struct fetch_authorities *a, void *ssl_ctx)
{
    return use_store(a != NULL ? a->store : NULL, ssl_ctx);
}

const char *fetch_trust_file_fault(const char *file)
{
    struct fetch_authorities *a = NULL;
    const char *fault = fetch_authorities_read(&a, file);
    fetch_authorities_free(a);
    return fault;
}

/* ---- the CAs that the environment and [outbound] add ---- */

/* This stands for a file's name, in the cache and for libcurl. */
static const char WITH_VARIABLES[] = "$SSL_CERT_FILE:$SSL_CERT_DIR";

static const char *variable(const char *name)
{
    const char *value = getenv(name);
    return value != NULL ? value : "";
}

const char *fetch_trust_with_variables(void)
{
    if (*variable("SSL_CERT_FILE") == '\0' && *variable("SSL_CERT_DIR") == '\0')
        return NULL;
    return WITH_VARIABLES;
}

void fetch_trust_set_extra(const char *file)
{
    pthread_mutex_lock(&cache_mutex);
    extra_file = file;
    pthread_mutex_unlock(&cache_mutex);
}

/* Takes the next folder from a list with colons. Returns false at the list's end. */
static bool next_folder(const char **list, char folder[PATH_MAX])
{
    *list += strspn(*list, ":");
    const size_t n = strcspn(*list, ":");
    (void)snprintf(folder, PATH_MAX, "%.*s", (int)n, *list);
    *list += n;
    return n > 0;
}

static void stamp_added(struct stamps *s)
{
    char folder[PATH_MAX];
    s->extra_file = stamp_of(extra_file);
    s->added_file = stamp_of(variable("SSL_CERT_FILE"));
    for (const char *list = variable("SSL_CERT_DIR"); next_folder(&list, folder);) {
        const struct stamp one = stamp_of(folder);
        s->added_folders.changed_s += one.changed_s;
        s->added_folders.changed_ns += one.changed_ns;
    }
}

/* Reading a pipe could stop the edge. */
static const char *load_regular_file(X509_STORE *store, const char *file)
{
    struct stat s;
    if (stat(file, &s) == 0 && !S_ISREG(s.st_mode))
        return "it is not a regular file";
    return load_file(store, file);
}

/* OpenSSL finds a certificate in a folder only under its hash. Returns NULL, or why it finds none. */
static const char *load_folder(X509_STORE *store, const char *folder)
{
    DIR *dir = opendir(folder);
    if (dir == NULL)
        return strerror(errno);
    const struct dirent *entry = readdir(dir);
    while (entry != NULL && fnmatch("????????.0", entry->d_name, 0) != 0)
        entry = readdir(dir);
    const bool has_hash = entry != NULL;
    (void)closedir(dir);
    if (!has_hash)
        return "the directory has no certificate under its hash; run `openssl rehash` on it";
    return X509_STORE_load_path(store, folder) == 1 ? NULL : "out of memory";
}

/* Returns whether there is no fault, and else logs it. */
static bool is_usable(const char *name, const char *path, const char *fault)
{
    char cause[PATH_MAX + 160];
    if (fault == NULL)
        return true;
    (void)snprintf(cause, sizeof cause, "%s adds no CA from %s: %s", name, path, fault);
    base_log(BASE_LOG_WARN, "config_warning", BASE_S("cause", cause), NULL);
    return false;
}

/* Returns whether these sources have added anything. */
static bool load_added(X509_STORE *store)
{
    char folder[PATH_MAX];
    const char *file = variable("SSL_CERT_FILE");
    bool added = *file != '\0' && is_usable("$SSL_CERT_FILE", file, load_regular_file(store, file));
    for (const char *list = variable("SSL_CERT_DIR"); next_folder(&list, folder);)
        added |= is_usable("$SSL_CERT_DIR", folder, load_folder(store, folder));
    if (extra_file != NULL && *extra_file != '\0')
        added |= is_usable("extra_ca", extra_file, load_regular_file(store, extra_file));
    return added;
}

/* ---- the cache ---- */

/* A certificate of a folder is read when a connection first needs it. NULL: nothing is usable. */
static X509_STORE *read_store(const char *file, const char *folder, bool with_added)
{
    X509_STORE *store = new_store();
    if (store == NULL)
        return NULL;
    bool has_file = file != NULL && load_file(store, file) == NULL;
    bool has_folder = folder != NULL && X509_STORE_load_path(store, folder) == 1;
    bool has_added = with_added && load_added(store);
    ERR_clear_error();
    if (!has_file && !has_folder && !has_added) {
        X509_STORE_free(store);
        return NULL;
    }
    return store;
}

/* libcurl compares the names of the folders before it shares a connection or a session. It reads
 * nothing from them, because the store of fetch_trust_apply is used in place of its own. */
void fetch_trust_prepare(CURL *easy, const char *ca_file, const char *proxy_ca_file)
{
    curl_easy_setopt(easy, CURLOPT_CAINFO, NULL);
    curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, NULL);
    if (ca_file != NULL)
        curl_easy_setopt(easy, CURLOPT_CAPATH, ca_file);
    if (proxy_ca_file != NULL)
        curl_easy_setopt(easy, CURLOPT_PROXY_CAPATH, proxy_ca_file);
}

/* Returns the file's entry, brought up to date. NULL: no memory. The caller holds cache_mutex. */
static const struct fetch_trust *current_entry(CURL *easy, const char *file)
{
    const char *folder = NULL;
    struct fetch_trust *t = entry_of(file != NULL ? file : "");
    if (t == NULL)
        return NULL;
    const bool with_added = file == WITH_VARIABLES || (file == NULL && extra_file != NULL);
    if (file == NULL || with_added)
        file = base_shipped_authorities();
    if (file == NULL) { /* these two tell libcurl's defaults, whatever is set */
        curl_easy_getinfo(easy, CURLINFO_CAINFO, &file);
        curl_easy_getinfo(easy, CURLINFO_CAPATH, &folder);
    }
    struct stamps now = {.file = stamp_of(file), .folder = stamp_of(folder)};
    if (with_added)
        stamp_added(&now);
    if (t->store == NULL || memcmp(&now, &t->stamps, sizeof now) != 0) {
        X509_STORE_free(t->store); /* open connections keep their reference */
        t->store = read_store(file, folder, with_added);
        t->stamps = now;
    }
    return t;
}

CURLcode fetch_trust_apply(CURL *easy, void *ssl_ctx, const char *file)
{
    CURLcode code = CURLE_OUT_OF_MEMORY;
    pthread_mutex_lock(&cache_mutex);
    const struct fetch_trust *t = current_entry(easy, file);
    if (t != NULL)
        code = use_store(t->store, ssl_ctx);
    pthread_mutex_unlock(&cache_mutex);
    return code;
}

void fetch_trust_preload(const char *file)
{
    CURL *easy = curl_easy_init();
    if (easy == NULL)
        return;
    pthread_mutex_lock(&cache_mutex);
    (void)current_entry(easy, file);
    pthread_mutex_unlock(&cache_mutex);
    curl_easy_cleanup(easy);
}

bool fetch_trust_blames_name(long result)
{
    /* libcurl checks the name itself, and then has no result of OpenSSL's. */
    return result == X509_V_OK || result == X509_V_ERR_UNSPECIFIED;
}

const char *fetch_trust_fault(long result)
{
    if (fetch_trust_blames_name(result))
        return "the certificate is for another host name";
    return X509_verify_cert_error_string(result);
}
