/* SPDX-License-Identifier: Apache-2.0
 * Which URLs go through the machine's proxy. Only texts are compared; nothing is sent.
 */
#include "edge/courier/config.h"
#include "proto/base/hosts.h"
#include "proto/base/outbound.h"
#include "proto/base/web_page.h"

#include <setjmp.h>
#include <stdarg.h>
// cmocka needs these before it
#include <cmocka.h>

struct row {
    const char *url;
    bool is_proxied;
};

static bool is_proxied(const struct base_outbound *o, const char *text)
{
    struct base_url url;
    assert_true(base_url_parse(&url, text));
    return base_outbound_is_proxied(o, &url);
}

static void F101_loopback_metadata_and_exceptions_are_direct(void **state)
{
    static const struct row rows[] = {
        {"https://api.example/v1", true},
        {"smtp://mail.example:587", true},
        {"https://LOCALHOST./", false},
        {"https://localhost.example", true},
        {"http://127.8.0.1:1", false},
        {"http://[::1]", false},
        {"http://[::ffff:127.0.0.1]:1", false},
        {"http://169.254.169.254/", false},
        {"http://[fd00:ec2::254]/", false},
        {"http://metadata.google.internal", false},
        {"https://corp.test", false},
        {"https://a.b.Corp.test:1?x", false},
        {"https://notcorp.test", true},
        {"https://a.example/corp.test", true},
        {"https://a.gpu", false},
        {"https://10.1.2.3", false},
        {"https://10.2.0.0", true},
        {"https://[fd01::5]:1", false},
        {"https://one.test", false},
        {"https://one.test:8443", true},
    };
    struct base_outbound o = {.proxy.url = "http://proxy.test:3128"};
    (void)state;
    base_outbound_except(&o, " .corp.test,gpu 10.1.0.0/16,,fd01::/16\none.test:443", "no_proxy");
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (is_proxied(&o, rows[i].url) != rows[i].is_proxied)
            fail_msg("%s", rows[i].url);
    base_outbound_except(&o, "*", "no_proxy");
    assert_false(is_proxied(&o, rows[0].url));
}

static void F101_exceptions_beyond_the_limit_are_left_out_whole(void **state)
{
    char list[2 * BASE_NO_PROXY_MAX + 1] = "";
    struct base_outbound o = {0};
    (void)state;
    for (size_t i = 0; i + 1 < sizeof list; i++)
        list[i] = "abc,"[i % 4];
    base_outbound_except(&o, list, "no_proxy");
    assert_int_equal(strlen(o.no_proxy), BASE_NO_PROXY_MAX - 1);
}

static void F101_webhooks_use_the_proxy_only_with_https_to_known_names(void **state)
{
    static const struct row rows[] = {
        {"https://hooks.slack.com/services/x", true},
        {"https://a.b.environment.api.powerplatform.com:443/x?y=z", true},
        {"https://ann:secret@listed.test/", true},
        {"https://a.wild.test", true},
        {"http://hooks.slack.com/", false},
        {"http://listed.test/", false},
        {"https://a.listed.test/", false},
        {"https://wild.test/", false},
        {"https://hooks.slack.com.other.test/", false},
        {"https://hooks.slack.com@other.test/", false},
        {"https://hooks.slack.com:443@other.test/", false},
        {"https://a@other.test@hooks.slack.com/", false},
        {"https://other.test#@hooks.slack.com/", false},
        {"https://other.test?.wild.test/", false},
        {"https://other.test\\@hooks.slack.com/", false},
        {"https://other.test%2f.wild.test/", false},
        {"https://192.0.2.1/", false},
        {"https://", false},
    };
    const struct courier_config c = {.allowed_names = "listed.test,*.wild.test"};
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (courier_config_allows_proxy(&c, rows[i].url) != rows[i].is_proxied)
            fail_msg("%s", rows[i].url);
    assert_int_equal(base_hosts_kind_of("10.0.0.300"), BASE_HOSTS_INVALID);
    assert_int_equal(base_hosts_kind_of("10.0.0.0/33"), BASE_HOSTS_INVALID);
}

static void F101_the_login_is_taken_out_of_a_proxys_url(void **state)
{
    static const char *const wrong[] = {
        "",           "none",    "ftp://p:1", "p:1/x.pac",   "p:1\nx",   "a:b/c@p:1",
        "a@:1",       "p:70000", "http://",   "a@",          "fd01::1",  "[]",
        "ann:secret", "3128",    "true",      "a.b:c@proxy", "http://p:"};
    struct base_proxy p = {0};
    (void)state;
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        assert_false(base_proxy_parse(&p, wrong[i]));
    assert_true(base_proxy_parse(&p, "corp%5cann:a:b@c%2F%4@[fd01::1]:3128/"));
    assert_string_equal(p.url, "http://[fd01::1]:3128");
    assert_string_equal(p.user, "corp\\ann");
    assert_string_equal(p.password, "a:b@c/%4");
}

static void a_proxys_url_gets_curls_scheme_and_port(void **state)
{
    static const char *const forms[][2] = {
        {"http://proxy", "http://proxy:1080"},
        {"proxy.test", "http://proxy.test:1080"},
        {"proxy:3128/", "http://proxy:3128"},
        {"HTTPS://a:b@proxy/", "https://proxy:443"},
        {"socks5://[fd01::1]", "socks5://[fd01::1]:1080"},
        {"Socks5H://10.0.0.1:9050", "socks5h://10.0.0.1:9050"},
    };
    struct base_proxy p = {0};
    (void)state;
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        assert_true(base_proxy_parse(&p, forms[i][0]));
        assert_string_equal(p.url, forms[i][1]);
    }
}

static void an_error_in_xml_or_json_is_not_a_web_page(void **state)
{
    static const char *const pages[] = {"\r\n<!DOCTYPE html><HTML>Error",
                                        "<!-- Exception --><meta>", "<?xml version='1.0'?><html>",
                                        "<"};
    static const char *const others[] = {"", "Forbidden", "{\"error\":\"<html>\"}",
                                         "<?xml version='1.0'?>\n<ErrorResponse xmlns='x'>",
                                         "<AccessDeniedException>"};
    (void)state;
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++)
        assert_true(base_is_web_page(pages[i], strlen(pages[i])));
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        assert_false(base_is_web_page(others[i], strlen(others[i])));
    assert_true(base_is_block_page(403, pages[0], strlen(pages[0])));
    assert_false(base_is_block_page(401, pages[0], strlen(pages[0])));
}

static void a_web_page_may_begin_with_text(void **state)
{
    static const char *const pages[] = {"Access denied by policy.<BR>Ask IT.", "Blocked<br/>",
                                        "Blocked. <a href=\"/why\">Why?</a>", "403\n<html>"};
    static const char *const others[] = {"Send 'Authorization: Bearer <api key>'", "Wrong key <b",
                                         "data: {\"text\":\"<br>\"}", "[\"<p>\"]", "\"<p>\""};
    (void)state;
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++)
        assert_true(base_is_web_page(pages[i], strlen(pages[i])));
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        assert_false(base_is_web_page(others[i], strlen(others[i])));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F101_loopback_metadata_and_exceptions_are_direct),
        cmocka_unit_test(F101_exceptions_beyond_the_limit_are_left_out_whole),
        cmocka_unit_test(F101_webhooks_use_the_proxy_only_with_https_to_known_names),
        cmocka_unit_test(F101_the_login_is_taken_out_of_a_proxys_url),
        cmocka_unit_test(a_proxys_url_gets_curls_scheme_and_port),
        cmocka_unit_test(an_error_in_xml_or_json_is_not_a_web_page),
        cmocka_unit_test(a_web_page_may_begin_with_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
