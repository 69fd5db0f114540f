/* SPDX-License-Identifier: Apache-2.0
 * Any answer of a token server, any file with credentials, and any path to sign (F66). The first byte
 * chooses the status, and whether AWS answers. What is accepted fits into one header field or form,
 * and a fault quotes nothing.
 */
#include "edge/cloud/answer.h"
#include "edge/cloud/google.h"
#include "edge/cloud/grant.h"
#include "edge/cloud/keys.h"
#include "edge/cloud/sigv4.h"
#include "edge/fetch/encode.h"
#include "proto/base/web_page.h"
#include "tests/fuzz/fuzz.h"

#include <stdio.h>

#define NOW_MS INT64_C(1800000000000)

static bool is_word(const char *text)
{
    while (*text > ' ' && *text <= '~')
        text++;
    return *text == '\0';
}

static void read_answer(uint8_t choice, struct proto_str body)
{
    static const int statuses[] = {200, 200, 302, 400, 401, 403, 429, 503};
    struct cloud_secret secret;
    struct cloud_fault fault;
    const int status = statuses[choice & 7];
    const bool of_aws = (choice & 8) != 0;
    if (cloud_answer_read(of_aws, status, body, NOW_MS, &secret, &fault)) {
        FUZZ_HOLDS(status == 200 && (of_aws ? secret.secret_key : secret.token)[0] != '\0');
        FUZZ_HOLDS(is_word(secret.token) && is_word(secret.key_id) && is_word(secret.secret_key));
        FUZZ_HOLDS(secret.ends_ms > NOW_MS &&
                   secret.ends_ms - NOW_MS <= CLOUD_LIFE_MAX_S * INT64_C(1000));
    } else if (fault.cause == CLOUD_UNREACHABLE) {
        char expected[sizeof fault.text];
        (void)snprintf(expected, sizeof expected, "the token request got status %d: %s", status,
                       BASE_WEB_PAGE_CAUSE);
        FUZZ_HOLDS(base_is_block_page(status, body.p, body.n) && strcmp(fault.text, expected) == 0);
    } else {
        FUZZ_HOLDS(fault.cause != CLOUD_FINE && strncmp(fault.text, "the token server", 16) == 0);
        FUZZ_HOLDS(fault.text[strspn(fault.text, FETCH_UNRESERVED " ,'")] == '\0');
        FUZZ_HOLDS(strstr(fault.text, "s3cr3t") == NULL);
    }
}

/* No value adds a parameter. */
static void write_form(const struct cloud_source *s, const char *subject, unsigned parameters)
{
    static char form[CLOUD_GRANT_BYTES];
    struct proto_text t = proto_text_over(form, sizeof form);
    if (!cloud_grant_form(s, subject, NOW_MS / 1000, &t))
        return;
    FUZZ_HOLDS(form[strspn(form, FETCH_UNRESERVED "%=&")] == '\0');
    for (const char *at = form; (at = strchr(at, '=')) != NULL; at++)
        parameters--;
    FUZZ_HOLDS(parameters == 0);
}

static void read_google(const char *text)
{
    struct cloud_source s = {0};
    if (cloud_google_read(&s, text) == NULL) {
        FUZZ_HOLDS(s.url != NULL && (s.secret == NULL) != (s.file == NULL));
        write_form(&s, "a&b=c", s.kind == CLOUD_GOOGLE_KEY ? 2 : 6);
    }
    cloud_source_close(&s);
}

static void read_token(const char *text, char *member)
{
    char word[] = "x";
    const struct cloud_source s = {CLOUD_ENTRA, .part = member, .client = word, .scope = word};
    struct cloud_secret secret;
    if (cloud_keys_of_text(&s, text, &secret) != NULL)
        return;
    FUZZ_HOLDS(secret.token[0] != '\0' && is_word(secret.token));
    write_form(&s, secret.token, 5);
}

/* The text is also the request's path. */
static void read_aws(const char *text)
{
    static struct cloud_signature with_get, with_post;
    char profile[] = "default", word[] = "x", url[] = "https://example.com:443/";
    const struct cloud_source s = {CLOUD_AWS, .part = profile, .region = word, .service = word};
    const struct fetch_server server = {.base_url = url};
    struct fetch_request r = {.server = &server, .path = text};
    struct cloud_secret keys;
    struct base_url parts;
    FUZZ_HOLDS(base_url_parse(&parts, url));
    if (cloud_keys_of_text(&s, text, &keys) == NULL)
        FUZZ_HOLDS(keys.key_id[0] != '\0' && keys.secret_key[0] != '\0' && keys.ends_ms >= 0);
    FUZZ_HOLDS(is_word(keys.key_id) && is_word(keys.secret_key) && is_word(keys.token));
    if (!cloud_sigv4(&s, &keys, &parts, &r, NOW_MS / 1000, &with_post))
        return;
    r.method = "GET";
    FUZZ_HOLDS(cloud_sigv4(&s, &keys, &parts, &r, NOW_MS / 1000, &with_get));
    FUZZ_HOLDS(strcmp(with_get.authorization, with_post.authorization) != 0);
    for (const char *const *field = with_get.fields; *field != NULL; field++)
        FUZZ_HOLDS(strpbrk(*field, "\r\n") == NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    char member[] = "access_token";
    if (n == 0)
        return 0;
    read_answer(data[0], (struct proto_str){(const char *)data + 1, (uint32_t)n - 1});
    char *text = fuzz_string((const char *)data + 1, n - 1);
    FUZZ_HOLDS(text != NULL);
    read_google(text);
    read_token(text, NULL);
    read_token(text, member);
    read_aws(text);
    free(text);
    return 0;
}
