/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/show.h"

#include "tools/certs/read.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool is_certificate(const char *name)
{
    size_t n = strlen(name);
    return n > 4 && (strcmp(name + n - 4, ".pem") == 0 || strcmp(name + n - 4, ".crt") == 0);
}

static X509 *read_der(const char *path)
{
    BIO *file = BIO_new_file(path, "rb");
    X509 *cert = file != NULL ? d2i_X509_bio(file, NULL) : NULL;
    BIO_free(file);
    return cert;
}

/* Writes "CN=node-1.peer.holdfast, O=Holdfast", as far as it fits. Only ASCII stays unescaped. */
static void print_name(const X509_NAME *name, char *out, int cap)
{
    const unsigned long format = XN_FLAG_SEP_CPLUS_SPC | ASN1_STRFLGS_UTF8_CONVERT |
                                 ASN1_STRFLGS_ESC_CTRL | ASN1_STRFLGS_ESC_MSB;
    BIO *text = BIO_new(BIO_s_mem());
    if (text == NULL || X509_NAME_print_ex(text, name, 0, format) < 0 ||
        BIO_gets(text, out, cap) <= 0)
        out[0] = '\0';
    BIO_free(text);
}

static int show_one(const char *dir, const char *file, struct certs_shown *out,
                    struct certs_error *error)
{
    char path[CERTS_PATH_MAX];
    if (snprintf(path, sizeof path, "%s/%s", dir, file) >= (int)sizeof path ||
        snprintf(out->file, sizeof out->file, "%s", file) >= (int)sizeof out->file)
        return certs_fail(error, -ENAMETOOLONG, "%s/%s: the path is too long", dir, file);
    X509 *cert = certs_read(path);
    if (cert == NULL)
        cert = read_der(path);
    if (cert == NULL)
        return certs_fail(error, -EINVAL, "%s: no certificate can be read from it", path);
    print_name(X509_get_subject_name(cert), out->subject, sizeof out->subject);
    print_name(X509_get_issuer_name(cert), out->issuer, sizeof out->issuer);
    out->ends_s = certs_dates_of(cert).ends_s;
    X509_free(cert);
    return 0;
}

static int by_end(const void *a, const void *b)
{
    const struct certs_shown *x = a, *y = b;
    if (x->ends_s != y->ends_s)
        return x->ends_s < y->ends_s ? -1 : 1;
    return strcmp(x->file, y->file);
}

int certs_show(const char *dir, struct certs_list *list, struct certs_error *error)
{
    DIR *folder = opendir(dir);
    struct dirent *e;
    int rc = 0;
    list->n = 0;
    if (folder == NULL)
        return certs_fail(error, -errno, "%s: %s", dir, strerror(errno));
    while (rc == 0 && (e = readdir(folder)) != NULL) {
        if (!is_certificate(e->d_name))
            continue;
        if (list->n == CERTS_SHOWN_MAX)
            rc = certs_fail(error, -E2BIG, "%s: more than %d certificates", dir, CERTS_SHOWN_MAX);
        else
            rc = show_one(dir, e->d_name, &list->one[list->n++], error);
    }
    closedir(folder);
    if (rc == 0 && list->n == 0)
        rc = certs_fail(error, -ENOENT, "%s: no .pem and no .crt file in it", dir);
    if (rc == 0)
        qsort(list->one, list->n, sizeof list->one[0], by_end);
    return rc;
}
