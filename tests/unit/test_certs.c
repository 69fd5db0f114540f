/* SPDX-License-Identifier: Apache-2.0
 * The certificates of a cluster: files and their modes, chains and roles as OpenSSL verifies them,
 * keys as BearSSL reads them. test_net.c tests handshakes.
 */
#include <openssl/pem.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tools/certs/layout.h"
#include "tools/certs/names.h"
#include "tools/certs/read.h"
#include "tools/certs/renew.h"
#include "tools/certs/show.h"
#include "tools/certs/store.h"

#include <bearssl.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEADLINE_MS 10000

static char
    dir[64]; /* the cluster that every test reads: 3 nodes, 2 edges, the host api.example.test */

static char *path_in(const char *folder, const char *name)
{
    static char paths[4][CERTS_PATH_MAX]; /* the last four results stay valid */
    static unsigned turn;
    char *path = paths[turn++ % 4];
    snprintf(path, sizeof paths[0], "%s/%s", folder, name);
    return path;
}

static void remove_folder(const char *folder)
{
    DIR *handle = opendir(folder);
    struct dirent *entry;
    while (handle != NULL && (entry = readdir(handle)) != NULL)
        (void)unlink(path_in(folder, entry->d_name));
    if (handle != NULL)
        closedir(handle);
    (void)rmdir(folder);
}

static void make_folder(char *folder, size_t size)
{
    const char *tmp = getenv("TMPDIR");
    snprintf(folder, size, "%s/hf-certs-XXXXXX", tmp != NULL ? tmp : "/tmp");
    assert_non_null(mkdtemp(folder));
}

static int group_setup(void **state)
{
    static const char *const hosts[] = {"api.example.test", "10.1.2.3", "*.edge.example.test"};
    static struct certs_files files;
    struct certs_error error;
    struct certs_options options = {.dir = dir, .hosts = hosts, .n_hosts = 3, .days = 825};
    (void)state;
    make_folder(dir, sizeof dir);
    return certs_layout_init(&options, 3, 2, &files, &error);
}

static int group_teardown(void **state)
{
    (void)state;
    remove_folder(dir);
    return 0;
}

static X509 *read_cert(const char *name)
{
    X509 *cert = certs_read(path_in(dir, name));
    assert_non_null(cert);
    return cert;
}

/* OpenSSL's verdict on a certificate, a CA, and a host name or NULL; 0: it is valid. */
static int verify(const char *name, const char *ca_name, const char *host)
{
    X509 *cert = read_cert(name);
    X509_STORE *cas = X509_STORE_new();
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    assert_int_equal(X509_STORE_load_file(cas, path_in(dir, ca_name)), 1);
    assert_int_equal(X509_STORE_CTX_init(check, cas, cert, NULL), 1);
    X509_STORE_CTX_set_flags(check, X509_V_FLAG_X509_STRICT); /* Python's default since 3.13 */
    assert_int_equal(X509_VERIFY_PARAM_set1_host(X509_STORE_CTX_get0_param(check), host, 0), 1);
    assert_true(X509_verify_cert(check) >= 0);
    const int verdict = X509_STORE_CTX_get_error(check);
    X509_STORE_CTX_free(check);
    X509_STORE_free(cas);
    X509_free(cert);
    return verdict;
}

static bool has_bytes(const char *name, const unsigned char *bytes, size_t n)
{
    unsigned char *der = NULL;
    X509 *cert = read_cert(name);
    const int size = i2d_X509(cert, &der);
    assert_true(size > 0);
    const bool has = memmem(der, (size_t)size, bytes, n) != NULL;
    OPENSSL_free(der);
    X509_free(cert);
    return has;
}

static void F32_certs_chain_to_their_ca_and_no_other(void **state)
{
    (void)state;
    assert_int_equal(verify("node-1.pem", "peer-ca.crt", "node-1.peer.holdfast"), 0);
    assert_int_equal(verify("node-3.pem", "peer-ca.crt", "node-3.peer.holdfast"), 0);
    assert_int_equal(verify("node-2-client.pem", "client-ca.crt", "node-2.ledger.holdfast"), 0);
    assert_int_equal(verify("edge-2.pem", "client-ca.crt", NULL), 0);
    assert_int_equal(verify("ctl.pem", "client-ca.crt", NULL), 0);
    assert_int_equal(verify("edge-1-web.crt", "web-ca.crt", "localhost"), 0);
    assert_int_not_equal(verify("node-1.pem", "client-ca.crt", NULL), 0);
    assert_int_not_equal(verify("edge-1.pem", "peer-ca.crt", NULL), 0);
    assert_int_not_equal(verify("ctl.pem", "web-ca.crt", NULL), 0);
}

static void F32_certs_name_only_their_hosts(void **state)
{
    (void)state;
    assert_int_not_equal(verify("node-1.pem", "peer-ca.crt", "node-2.peer.holdfast"), 0);
    assert_int_equal(verify("edge-1-web.crt", "web-ca.crt", "api.example.test"), 0);
    assert_int_equal(verify("edge-1-web.crt", "web-ca.crt", "eu.edge.example.test"), 0);
    assert_int_not_equal(verify("edge-1-web.crt", "web-ca.crt", "example.test"), 0);
}

static void F32_certs_carry_ip_addresses(void **state)
{
    static const unsigned char v4[] = {0x87, 4, 10, 1, 2, 3};
    static const unsigned char loopback[] = {0x87, 4, 127, 0, 0, 1};
    (void)state;
    assert_true(has_bytes("edge-1-web.crt", v4, sizeof v4));
    assert_true(has_bytes("edge-1-web.crt", loopback, sizeof loopback));
}

/* RFC 5758, section 3.2. Clients built on rustls refuse such a certificate. */
static void F32_an_ecdsa_signature_has_no_null_parameter(void **state)
{
    static const unsigned char null[] = {0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02, 0x05, 0};
    static const char *const names[] = {"web-ca.crt", "edge-1-web.crt", "node-1.pem"};
    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        assert_true(has_bytes(names[i], null, sizeof null - 2));
        assert_false(has_bytes(names[i], null, sizeof null));
    }
}

enum { SERVER = XKU_SSL_SERVER, CLIENT = XKU_SSL_CLIENT };

static bool may(const char *name, uint32_t usage)
{
    X509 *cert = read_cert(name);
    const bool has = (X509_get_extended_key_usage(cert) & usage) != 0;
    X509_free(cert);
    return has;
}

static void F32_an_edge_cannot_pose_as_a_ledger_node(void **state)
{
    (void)state;
    assert_true(may("node-1.pem", SERVER) && may("node-1.pem", CLIENT));
    assert_true(may("node-1-client.pem", SERVER) && !may("node-1-client.pem", CLIENT));
    assert_true(!may("edge-1.pem", SERVER) && may("edge-1.pem", CLIENT));
    assert_true(!may("ctl.pem", SERVER) && may("ctl.pem", CLIENT));
    assert_true(may("edge-1-web.crt", SERVER) && !may("edge-1-web.crt", CLIENT));
}

static void F32_keys_are_private_and_no_two_serials_equal(void **state)
{
    static const char *const secret[] = {"peer-ca.key", "client-ca.key",  "web-ca.key", "ctl.pem",
                                         "node-1.pem",  "edge-1-web.key", "edge-1.pem"};
    struct stat st;
    (void)state;
    for (size_t i = 0; i < sizeof secret / sizeof secret[0]; i++) {
        assert_int_equal(stat(path_in(dir, secret[i]), &st), 0);
        assert_int_equal(st.st_mode & 07777, 0600);
    }
    assert_int_equal(stat(path_in(dir, "peer-ca.crt"), &st), 0);
    assert_int_equal(st.st_mode & 07777, 0644);
    X509 *one = read_cert("node-1.pem"), *two = read_cert("node-2.pem");
    assert_int_equal(ASN1_STRING_length(X509_get0_serialNumber(one)), 16);
    assert_int_equal(ASN1_STRING_length(X509_get0_serialNumber(two)), 16);
    assert_int_not_equal(ASN1_INTEGER_cmp(X509_get0_serialNumber(one), X509_get0_serialNumber(two)),
                         0);
    X509_free(one);
    X509_free(two);
}

static void F32_existing_files_are_kept_without_force(void **state)
{
    static struct certs_files files;
    struct certs_error error;
    struct certs_options options = {.dir = dir, .days = 30};
    static char before[CERTS_PEM_MAX];
    static char after[CERTS_PEM_MAX];
    (void)state;
    assert_int_equal(certs_store_read(dir, "peer-ca.crt", before, sizeof before, &error), 0);
    assert_int_equal(certs_layout_init(&options, 3, 2, &files, &error), -EEXIST);
    assert_non_null(strstr(error.text, "peer-ca.crt exists"));
    assert_int_equal(files.n, 0);
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_NODE, "node-2", &files, &error),
                     -EEXIST);
    assert_int_equal(certs_store_read(dir, "peer-ca.crt", after, sizeof after, &error), 0);
    assert_string_equal(before, after);
}

static void F32_one_more_certificate_joins_later(void **state)
{
    static struct certs_files files;
    struct certs_error error;
    struct certs_options options = {.dir = dir, .days = 30};
    (void)state;
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_NODE, "node-4", &files, &error), 0);
    assert_int_equal(files.n, 2);
    assert_string_equal(files.name[0], "node-4.pem");
    assert_string_equal(files.name[1], "node-4-client.pem");
    assert_int_equal(verify("node-4.pem", "peer-ca.crt", "node-4.peer.holdfast"), 0);
    assert_int_equal(verify("node-4-client.pem", "client-ca.crt", "node-4.ledger.holdfast"), 0);
    options.force = true;
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_NODE, "node-4", &files, &error), 0);
    assert_int_equal(verify("node-4.pem", "peer-ca.crt", "node-4.peer.holdfast"), 0);
}

static void F32_bad_requests_name_their_cause(void **state)
{
    static const char *const bad_hosts[] = {"",         "a b",   "-x.test",  "x-.test",
                                            "a..b",     "1.2.3", "*",        "300.1.1.1",
                                            "a.*.test", "x\n",   "a_b.test", "a.test,DNS:b.test"};
    static const char *const bad_names[] = {"", "../x", "a/b", "-a", ".a", "a b", "a,CN=b"};
    static struct certs_files files;
    static struct certs_san san;
    struct certs_error error;
    struct certs_options options = {.dir = dir, .days = 30};
    (void)state;
    for (size_t i = 0; i < sizeof bad_hosts / sizeof bad_hosts[0]; i++) {
        assert_int_equal(certs_san_make(&bad_hosts[i], 1, &san, &error), -EINVAL);
        assert_non_null(strstr(error.text, "neither a DNS name nor an IP address"));
    }
    for (size_t i = 0; i < sizeof bad_names / sizeof bad_names[0]; i++)
        assert_int_equal(
            certs_layout_issue(&options, CERTS_KIND_EDGE, bad_names[i], &files, &error), -EINVAL);
    options.days = CERTS_DAYS_MAX + 1;
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_CTL, "late", &files, &error), -EINVAL);
    assert_non_null(strstr(error.text, "1 to 3650 days"));
    options.days = 0;
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_CTL, "late", &files, &error), -EINVAL);
    options = (struct certs_options){.dir = "/nonexistent/certs", .days = 30};
    assert_int_equal(certs_layout_init(&options, 3, 2, &files, &error), -ENOENT);
    assert_non_null(strstr(error.text, "/nonexistent/certs: No such file"));
    assert_int_equal(certs_layout_init(&options, 0, 2, &files, &error), -EINVAL);
    assert_int_equal(certs_layout_init(&options, 3, 65, &files, &error), -EINVAL);
}

static void F32_a_damaged_ca_is_refused(void **state)
{
    char folder[64];
    static struct certs_files files;
    struct certs_error error;
    struct certs_options options = {.dir = folder, .days = 30};
    static struct certs_pair ca;
    static struct certs_pair other;
    (void)state;
    make_folder(folder, sizeof folder);
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_EDGE, "edge-1", &files, &error),
                     -ENOENT);
    assert_non_null(strstr(error.text, "client-ca.crt"));

    assert_int_equal(certs_ca_make("one.test", &ca, &error), 0);
    assert_int_equal(certs_ca_make("two.test", &other, &error), 0);
    assert_int_equal(certs_store_write(folder, "client-ca.crt", ca.cert_pem, 0644, false, &error),
                     0);
    assert_int_equal(certs_store_write(folder, "client-ca.key", other.key_pem, 0600, false, &error),
                     0);
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_EDGE, "edge-1", &files, &error),
                     -EINVAL);
    assert_non_null(strstr(error.text, "of another certificate"));
    assert_int_equal(certs_store_write(folder, "client-ca.crt", "rubbish", 0644, true, &error), 0);
    assert_int_equal(certs_layout_issue(&options, CERTS_KIND_EDGE, "edge-1", &files, &error),
                     -EINVAL);
    assert_non_null(strstr(error.text, "certificate cannot be read"));
    certs_pair_close(&ca);
    certs_pair_close(&other);
    remove_folder(folder);
}

static void F32_a_certificate_has_only_its_alternative_names(void **state)
{
    static const char *const has[] = {"API.example.test", "10.1.2.3", "0:0::1",
                                      "eu.edge.example.test", "*.edge.example.test"};
    static const char *const lacks[] = {"",         "example.test",          ".example.test",
                                        "10.1.2.4", "a.b.edge.example.test", "edge.example.test"};
    (void)state;
    for (size_t i = 0; i < sizeof has / sizeof *has; i++)
        if (!certs_has_name(path_in(dir, "edge-1-web.crt"), has[i]))
            fail_msg("it lacks %s", has[i]);
    for (size_t i = 0; i < sizeof lacks / sizeof *lacks; i++)
        if (certs_has_name(path_in(dir, "edge-1-web.crt"), lacks[i]))
            fail_msg("it has %s", lacks[i]);
    assert_false(certs_has_name(path_in(dir, "peer-ca.crt"), "peer-ca.holdfast"));
    assert_false(certs_has_name(path_in(dir, "missing.crt"), "localhost"));
}

static void F32_the_longest_list_of_names_fits(void **state)
{
    static char names[CERTS_HOSTS_MAX][CERTS_HOST_MAX + 1];
    static struct certs_pair ca, leaf;
    static struct certs_san san;
    const char *hosts[CERTS_HOSTS_MAX];
    struct certs_error error;
    char name[CERTS_NAME_MAX + 1];
    (void)state;
    (void)snprintf(name, sizeof name, "n%0*d", CERTS_NAME_MAX - 1, 0);
    for (int i = 0; i < CERTS_HOSTS_MAX; i++) {
        (void)snprintf(names[i], sizeof names[i], "%s.%s.h%026d", name, name, i % 100);
        hosts[i] = names[i];
    }
    const struct certs_request request = {.common_name = name,
                                          .hosts = hosts,
                                          .n_hosts = CERTS_HOSTS_MAX,
                                          .usage = CERTS_SERVER | CERTS_CLIENT,
                                          .days = 1};
    assert_int_equal(certs_san_make(hosts, CERTS_HOSTS_MAX, &san, &error), 0);
    assert_int_equal(strlen(san.text), CERTS_SAN_MAX - 1);
    assert_int_equal(certs_ca_make(name, &ca, &error), 0);
    assert_int_equal(certs_issue(&ca, &request, &leaf, &error), 0);
    strcat(names[0], "x");
    assert_int_equal(certs_issue(&ca, &request, &leaf, &error), -EINVAL);
    assert_string_equal(error.text, "the host names together are too long");
}

static void F32_a_renewal_adds_names_and_keeps_key_and_role(void **state)
{
    static const char *const hosts[] = {"api.example.test", "new.example.test", "fd00::7"};
    static struct certs_names before, after;
    struct certs_error error;
    (void)state;
    X509 *old = read_cert("edge-2-web.crt");
    certs_read_names(path_in(dir, "edge-2-web.crt"), &before);
    assert_int_equal(certs_renew_with_hosts(dir, path_in(dir, "edge-2-web.crt"), hosts, 1, &error),
                     CERTS_NOT_DUE);
    assert_int_equal(certs_renew_with_hosts(dir, path_in(dir, "edge-2-web.crt"), hosts, 3, &error),
                     CERTS_RENEWED);
    certs_read_names(path_in(dir, "edge-2-web.crt"), &after);
    assert_int_equal(after.n, before.n + 2);
    assert_string_equal(after.name[after.n - 1], "fd00::7");
    assert_int_equal(verify("edge-2-web.crt", "web-ca.crt", "new.example.test"), 0);
    assert_int_equal(verify("edge-2-web.crt", "web-ca.crt", "localhost"), 0);
    assert_true(may("edge-2-web.crt", SERVER) && !may("edge-2-web.crt", CLIENT));
    X509 *renewed = read_cert("edge-2-web.crt");
    assert_int_equal(EVP_PKEY_eq(X509_get0_pubkey(old), X509_get0_pubkey(renewed)), 1);
    assert_int_equal(X509_get_ext_count(renewed), X509_get_ext_count(old));
    X509_free(renewed);
    X509_free(old);
}

/* An openssl.cnf with "default_properties = fips=yes" has this effect. */
static void F32_a_demand_for_fips_stops_neither_issuing_nor_renewing(void **state)
{
    static const char *const host = "new.example.test";
    static struct certs_files files;
    char folder[sizeof dir];
    struct certs_error error;
    const struct certs_options options = {.dir = folder, .days = 30};
    (void)state;
    make_folder(folder, sizeof folder);
    assert_int_equal(EVP_set_default_properties(NULL, "fips=yes"), 1);
    const int made = certs_layout_init(&options, 1, 1, &files, &error);
    const int renewal =
        (int)certs_renew_with_hosts(folder, path_in(folder, "edge-1-web.crt"), &host, 1, &error);
    const int is_still_demanded = EVP_default_properties_is_fips_enabled(NULL);
    assert_int_equal(EVP_set_default_properties(NULL, ""), 1);
    remove_folder(folder);
    assert_int_equal(made, 0);
    assert_int_equal(renewal, CERTS_RENEWED);
    assert_true(is_still_demanded);
}

/* The names and key ids of such a certificate are those of a genuine one. */
static void F32_a_changed_certificate_is_not_renewed(void **state)
{
    static const char *const host = "new.example.test";
    struct certs_error error;
    (void)state;
    X509 *cert = read_cert("edge-1.pem");
    EVP_PKEY *other = EVP_EC_gen("P-256");
    assert_true(X509_sign(cert, other, EVP_sha256()) > 0);
    FILE *file = fopen(path_in(dir, "changed.cer"), "w");
    assert_int_equal(PEM_write_X509(file, cert), 1);
    assert_int_equal(fclose(file), 0);
    assert_true(certs_is_issued_by(dir, path_in(dir, "edge-1.pem")));
    assert_false(certs_is_issued_by(dir, path_in(dir, "changed.cer")));
    assert_int_equal(certs_renew_with_hosts(dir, path_in(dir, "changed.cer"), &host, 1, &error),
                     CERTS_NO_CA);
    EVP_PKEY_free(other);
    X509_free(cert);
}

static void F32_show_reads_pem_and_der(void **state)
{
    static struct certs_list list;
    struct certs_error error;
    char folder[64];
    (void)state;
    make_folder(folder, sizeof folder);
    X509 *cert = read_cert("node-1.pem");
    FILE *der = fopen(path_in(folder, "a.crt"), "w"), *pem = fopen(path_in(folder, "b.pem"), "w");
    assert_true(i2d_X509_fp(der, cert) == 1 && PEM_write_X509(pem, cert) == 1);
    assert_true(fclose(der) == 0 && fclose(pem) == 0);
    assert_int_equal(certs_show(folder, &list, &error), 0);
    assert_int_equal(list.n, 2);
    for (size_t i = 0; i < list.n; i++) {
        assert_string_equal(list.one[i].subject, "CN=node-1.peer.holdfast, O=Holdfast");
        assert_string_equal(list.one[i].issuer, "CN=peer-ca.holdfast, O=Holdfast");
        assert_int_equal(list.one[i].ends_s, net_dates_of_file(path_in(dir, "node-1.pem")).ends_s);
    }
    X509_free(cert);
    remove_folder(folder);
}

/* The edge checks its key files with BearSSL. */
static void push_key(void *decoder, const void *bytes, size_t len)
{
    br_skey_decoder_push(decoder, bytes, len);
}

static void F32_bearssl_reads_the_web_key(void **state)
{
    static char text[CERTS_PEM_MAX];
    br_pem_decoder_context pem;
    br_skey_decoder_context key;
    struct certs_error error;
    size_t done = 0;
    size_t len;
    int found = 0;
    (void)state;
    assert_int_equal(certs_store_read(dir, "edge-1-web.key", text, sizeof text, &error), 0);
    len = strlen(text);
    br_pem_decoder_init(&pem);
    br_skey_decoder_init(&key);
    while (done < len) {
        done += br_pem_decoder_push(&pem, text + done, len - done);
        switch (br_pem_decoder_event(&pem)) {
        case BR_PEM_BEGIN_OBJ:
            if (strcmp(br_pem_decoder_name(&pem), "EC PRIVATE KEY") == 0)
                br_pem_decoder_setdest(&pem, push_key, &key);
            break;
        case BR_PEM_END_OBJ:
            found = 1;
            break;
        default:
            break;
        }
    }
    assert_true(found);
    assert_int_equal(br_skey_decoder_last_error(&key), 0);
    assert_int_equal(br_skey_decoder_key_type(&key), BR_KEYTYPE_EC);
    assert_int_equal(br_skey_decoder_get_ec(&key)->curve, BR_EC_secp256r1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F32_certs_chain_to_their_ca_and_no_other),
        cmocka_unit_test(F32_certs_name_only_their_hosts),
        cmocka_unit_test(F32_certs_carry_ip_addresses),
        cmocka_unit_test(F32_an_ecdsa_signature_has_no_null_parameter),
        cmocka_unit_test(F32_an_edge_cannot_pose_as_a_ledger_node),
        cmocka_unit_test(F32_keys_are_private_and_no_two_serials_equal),
        cmocka_unit_test(F32_existing_files_are_kept_without_force),
        cmocka_unit_test(F32_one_more_certificate_joins_later),
        cmocka_unit_test(F32_bad_requests_name_their_cause),
        cmocka_unit_test(F32_a_damaged_ca_is_refused),
        cmocka_unit_test(F32_a_certificate_has_only_its_alternative_names),
        cmocka_unit_test(F32_the_longest_list_of_names_fits),
        cmocka_unit_test(F32_a_renewal_adds_names_and_keeps_key_and_role),
        cmocka_unit_test(F32_a_demand_for_fips_stops_neither_issuing_nor_renewing),
        cmocka_unit_test(F32_a_changed_certificate_is_not_renewed),
        cmocka_unit_test(F32_show_reads_pem_and_der),
        cmocka_unit_test(F32_bearssl_reads_the_web_key),
    };
    return cmocka_run_group_tests_name("certs", tests, group_setup, group_teardown);
}
