/* SPDX-License-Identifier: Apache-2.0
 * The URL parser, and the definition of loopback.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/url.h"

#include <string.h>

static void a_url_is_split_into_the_parts_that_libcurl_uses(void **state)
{
    static const struct {
        const char *text, *scheme, *address, *path;
        uint16_t port;
        bool has_login;
    } rows[] = {
        {"https://api.example/v1", "https", "api.example", "/v1", 443, false},
        {"HTTP://api.example", "http", "api.example", "", 80, false},
        {"http://api.example:080?x=/y", "http", "api.example:80", "?x=/y", 80, false},
        {"https://[fd00:0::1]:8443/a/../b", "https", "[fd00::1]:8443", "/a/../b", 8443, false},
        {"smtps://mail.example", "smtps", "mail.example", "", 465, false},
        {"socks5h://proxy.example", "socks5h", "proxy.example", "", 0, false},
        {"https://ann:secret@a.example/", "https", "a.example", "/", 443, true},
        {"https://@a.example", "https", "a.example", "", 443, true},
        {"https://a.example#@b.example", "https", "a.example", "#@b.example", 443, false},
        {"https://a.example:1@b.example", "https", "b.example", "", 443, true},
        {"https://%61.example", "https", "a.example", "", 443, false},
        {"http://0x0a.1", "http", "10.0.0.1", "", 80, false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char address[BASE_URL_ADDRESS_BYTES];
        struct base_url url;
        if (!base_url_parse(&url, rows[i].text))
            fail_msg("%s", rows[i].text);
        assert_string_equal(url.scheme, rows[i].scheme);
        assert_string_equal(base_url_address(&url, address), rows[i].address);
        assert_string_equal(url.path, rows[i].path);
        assert_int_equal(url.port, rows[i].port);
        assert_int_equal(url.has_login, rows[i].has_login);
    }
}

static void an_invalid_url_has_no_host(void **state)
{
    char long_host[BASE_URL_HOST_BYTES + sizeof "http://"] = "http://";
    memset(long_host + strlen("http://"), 'a', BASE_URL_HOST_BYTES);
    const char *const invalid[] = {
        "",
        "localhost",
        "localhost:80/?to=http://a",
        "http://",
        "http:/localhost",
        "http:///localhost",
        "http://localhost:65536",
        "http://localhost:80x",
        "http://local host",
        "http://[::1].example",
        "http://localhost%00.example",
        "file:///etc/hosts",
        long_host,
    };
    (void)state;
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        struct base_url url;
        if (base_url_parse(&url, invalid[i]))
            fail_msg("%s", invalid[i]);
        assert_string_equal(url.host, "");
        assert_false(base_url_is_loopback(&url));
    }
}

static void only_localhost_and_loopback_addresses_are_loopback(void **state)
{
    static const struct {
        const char *text;
        bool is_loopback;
    } rows[] = {
        {"http://localhost:1", true},
        {"http://LocalHost", true},
        {"http://%6cocalhost", true},
        {"http://127.0.0.1", true},
        {"http://127.255.0.9", true},
        {"http://127.1", true},
        {"http://2130706433", true},
        {"http://[::1]:1", true},
        {"http://[0:0::1]", true},
        {"http://[::ffff:127.0.0.1]", true},
        {"http://a.example@localhost", true},
        {"http://localhost@a.example", false},
        {"http://localhost:1@a.example", false},
        {"http://[::1]@a.example", false},
        {"http://localhost.example", false},
        {"http://127.0.0.1.example", false},
        {"http://a.example/127.0.0.1", false},
        {"http://0127.0.0.1", false}, /* In octal, this is 87.0.0.1. */
        {"http://128.0.0.1", false},
        {"http://0.0.0.0", false},
        {"http://[::]", false},
        {"http://[::ffff:10.0.0.127]", false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct base_url url;
        if (!base_url_parse(&url, rows[i].text) ||
            base_url_is_loopback(&url) != rows[i].is_loopback)
            fail_msg("%s", rows[i].text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_url_is_split_into_the_parts_that_libcurl_uses),
        cmocka_unit_test(an_invalid_url_has_no_host),
        cmocka_unit_test(only_localhost_and_loopback_addresses_are_loopback),
    };
    return cmocka_run_group_tests_name("url", tests, NULL, NULL);
}
