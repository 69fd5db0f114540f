/* SPDX-License-Identifier: Apache-2.0
 * The vault, the addresses that webhooks may use, and what messages look like when customers choose
 * the names in them.
 */
#include "edge/courier/address.h"
#include "edge/courier/format.h"
#include "edge/courier/verdict.h"
#include "proto/base/random.h"
#include "proto/rules/budget.h"
#include "proto/secret/vault.h"

#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <yyjson.h>
// cmocka needs these before it
#include <cmocka.h>

static struct proto_str str(const char *text)
{
    return proto_str_of(text);
}

/* ---- the vault ---- */

static void F20_what_is_sealed_opens_with_the_same_vault_only(void **state)
{
    struct vault a, b;
    const struct proto_uuid one = {{1}}, two = {{2}};
    uint8_t first[VAULT_SEALED_MAX], again[VAULT_SEALED_MAX], other[VAULT_SEALED_MAX];
    char text[VAULT_TEXT_MAX + 1];
    (void)state;
    base_random(&a, sizeof a);
    base_random(&b, sizeof b);
    const size_t n = vault_seal(&a, &one, str("ann@example.com"), first);
    const struct proto_str sealed = {(const char *)first, (uint32_t)n};
    assert_int_equal(n, 15 + VAULT_OVERHEAD);
    assert_true(vault_open(&a, sealed, text));
    assert_string_equal(text, "ann@example.com");
    assert_false(vault_open(&b, sealed, text));
    /* A repeated command has the same bytes; another text or command has another nonce. */
    assert_int_equal(vault_seal(&a, &one, str("ann@example.com"), again), n);
    assert_memory_equal(first, again, n);
    (void)vault_seal(&a, &one, str("bob@example.com"), other);
    assert_memory_not_equal(first, other, 24);
    (void)vault_seal(&a, &two, str("ann@example.com"), other);
    assert_memory_not_equal(first, other, 24);
    for (size_t i = 0; i < n; i++) {
        first[i] ^= 1;
        assert_false(vault_open(&a, sealed, text));
        first[i] ^= 1;
    }
    assert_false(vault_open(&a, (struct proto_str){sealed.p, VAULT_OVERHEAD - 1}, text));
}

static void F20_a_text_that_is_too_long_is_refused(void **state)
{
    static char text[VAULT_TEXT_MAX + 2];
    uint8_t out[VAULT_SEALED_MAX];
    struct vault v = {{1}};
    const struct proto_uuid id = {{1}};
    (void)state;
    memset(text, 'a', VAULT_TEXT_MAX + 1);
    assert_int_equal(vault_seal(&v, &id, (struct proto_str){text, VAULT_TEXT_MAX + 1}, out), 0);
    assert_int_equal(vault_seal(&v, &id, (struct proto_str){text, VAULT_TEXT_MAX}, out),
                     VAULT_SEALED_MAX);
}

/* ---- addresses ---- */

static struct sockaddr_storage address(const char *text)
{
    struct sockaddr_storage a = {0};
    struct sockaddr_in *v4 = (void *)&a;
    struct sockaddr_in6 *v6 = (void *)&a;
    a.ss_family = strchr(text, ':') != NULL ? AF_INET6 : AF_INET;
    assert_int_equal(
        inet_pton(a.ss_family, text,
                  a.ss_family == AF_INET ? (void *)&v4->sin_addr : (void *)&v6->sin6_addr),
        1);
    return a;
}

static bool is_public(const char *text)
{
    const struct sockaddr_storage a = address(text);
    return address_is_public((const void *)&a);
}

static void F20_webhooks_reach_the_public_internet_only(void **state)
{
    static const char *const open[] = {"1.1.1.1",        "172.32.0.1",       "2606:4700::1111",
                                       "::ffff:8.8.8.8", "64:ff9b::808:808", "100.128.0.1"};
    static const char *const closed[] = {"127.0.0.1",
                                         "127.9.9.9",
                                         "10.0.0.1",
                                         "172.16.0.1",
                                         "172.31.255.255",
                                         "192.168.1.1",
                                         "169.254.169.254",
                                         "168.63.129.16",
                                         "100.100.100.200",
                                         "0.0.0.0",
                                         "224.0.0.1",
                                         "255.255.255.255",
                                         "::1",
                                         "::",
                                         "fe80::1",
                                         "fd00:ec2::254",
                                         "::ffff:127.0.0.1",
                                         "64:ff9b::a00:1",
                                         "2002:7f00:1::",
                                         "2001:db8::1",
                                         "64:ff9b:1::a00:1",
                                         "ff02::1"};
    (void)state;
    for (unsigned i = 0; i < sizeof open / sizeof *open; i++)
        if (!is_public(open[i]))
            fail_msg("%s is refused", open[i]);
    for (unsigned i = 0; i < sizeof closed / sizeof *closed; i++)
        if (is_public(closed[i]))
            fail_msg("%s is allowed", closed[i]);
}

static void F20_the_operator_lists_private_ranges(void **state)
{
    struct address_list l;
    struct sockaddr_storage in = address("10.1.255.3"), out = address("10.2.0.1"),
                            six = address("fd00:1::5"), mapped = address("::ffff:10.1.0.9");
    (void)state;
    assert_true(address_list_read(&l, "127.0.0.1, 10.1.0.0/16,fd00:1::/33"));
    assert_int_equal(l.n, 3);
    assert_true(address_is_listed(&l, (void *)&in));
    assert_true(address_is_listed(&l, (void *)&six));
    assert_true(address_is_listed(&l, (void *)&mapped));
    assert_false(address_is_listed(&l, (void *)&out));
    assert_false(address_list_read(&l, "10.0.0.0/33"));
    assert_false(address_list_read(&l, "10.0.0.0/"));
    assert_false(address_list_read(&l, "example.com"));
    assert_false(address_list_read(&l, "10.0.0.0/8x"));
}

/* ---- forms ---- */

#define EVIL "<!channel> & [a](http://b) \"x\" *b*"

static const struct proto_item_row *rows(void)
{
    static struct proto_item_row r[20];
    static char names[20][sizeof EVIL];
    for (unsigned i = 0; i < 20; i++) {
        memcpy(names[i], EVIL, sizeof EVIL);
        names[i][sizeof EVIL - 2] = (char)('a' + i);
        r[i] = (struct proto_item_row){.item = 7 + i,
                                       .org = {{9}},
                                       .org_name = str(EVIL),
                                       .kind = PROTO_ALERT_budget,
                                       .time_us = 1790000000000000,
                                       .budget = 3,
                                       .label = str("Nächtliche Läufe " EVIL),
                                       .scope = PROTO_SCOPE_customer,
                                       .name = str(names[i]),
                                       .percent = 80,
                                       .spent = 80123456789,
                                       .limit = 100000000000,
                                       .mode = PROTO_MODE_hard_block,
                                       .window = PROTO_WINDOW_monthly,
                                       .reset_us = 1791000000000000};
    }
    return r;
}

static struct letter letter;

static void F20_slack_reads_no_markup_in_names(void **state)
{
    (void)state;
    letter_write(&letter, rows(), 1, NULL);
    char *text = format_slack(&letter);
    assert_non_null(strstr(text, "&lt;!channel&gt; &amp; [a]"));
    assert_null(strstr(text, "<!"));
    assert_null(strstr(text, "mrkdwn"));
    yyjson_doc *d = yyjson_read(text, strlen(text), 0);
    yyjson_val *blocks = yyjson_obj_get(yyjson_doc_get_root(d), "blocks");
    assert_int_equal(yyjson_arr_size(blocks), 4);
    assert_string_equal(yyjson_get_str(yyjson_ptr_get(blocks, "/2/fields/0/text")),
                        "Spent: $80.12 of $100.00");
    yyjson_doc_free(d);
    free(text);
}

static void F20_teams_reads_no_markdown_in_names(void **state)
{
    (void)state;
    letter_write(&letter, rows(), 20, NULL);
    char *text = format_teams(&letter);
    yyjson_doc *d = yyjson_read(text, strlen(text), 0);
    yyjson_val *card = yyjson_ptr_get(yyjson_doc_get_root(d), "/attachments/0/content");
    assert_string_equal(yyjson_get_str(yyjson_obj_get(card, "type")), "AdaptiveCard");
    assert_null(strstr(text, "\"TextBlock\"")); /* reads Markdown */
    assert_non_null(strstr(text, "And 8 more."));
    assert_true(strlen(text) < 28 * 1024); /* Teams takes no more */
    yyjson_doc_free(d);
    free(text);
}

static void F20_mail_escapes_html(void **state)
{
    (void)state;
    letter_write(&letter, rows(), 1, NULL);
    char *html = format_mail_html(&letter), *plain = format_mail_text(&letter);
    assert_null(strstr(html, "<!channel>"));
    assert_non_null(strstr(html, "&lt;!channel&gt; &amp; [a](http://b) &quot;x&quot;"));
    assert_non_null(strstr(plain, "Spent: $80.12 of $100.00\r\n"));
    for (const char *p = strchr(plain, '\n'); p != NULL; p = strchr(p + 1, '\n'))
        assert_int_equal(p[-1], '\r');
    free(html);
    free(plain);
}

static void assert_subject(const char *title, const char *field)
{
    (void)snprintf(letter.title, sizeof letter.title, "%s", title);
    char *subject = format_mail_subject(&letter);
    assert_string_equal(subject, field);
    free(subject);
}

#define TEN "123456789 "
static void F20_a_subject_is_plain_where_that_is_safe(void **state)
{
    (void)state;
    assert_subject("Team a_b: 80% = much?", "Subject: Team a_b: 80% = much?");
    assert_subject(TEN TEN TEN TEN TEN TEN TEN "end",
                   "Subject: " TEN TEN TEN TEN TEN TEN "123456789\r\n end");
    assert_subject(TEN TEN TEN TEN TEN TEN TEN "  end ",
                   "Subject: " TEN TEN TEN TEN TEN "123456789\r\n " TEN "  end");
    assert_subject("\xc3\xa4", "Subject: =?utf-8?B?w6Q=?=");
    assert_subject("=?a?B?YQ?=", "Subject: =?utf-8?B?PT9hP0I/WVE/PQ==?=");
    assert_subject("a\r\nBcc: b", "Subject: =?utf-8?B?YQ0KQmNjOiBi?=");
}

static void F20_the_words_of_a_mail_server_become_a_clean_note(void **state)
{
    struct fetch_mail_end end = {.stage = FETCH_MAIL_MESSAGE,
                                 .code = 550,
                                 .words = "<ANN@example.com>\t\x1b[1m \xfc \xc3\xbc"};
    (void)state;
    assert_string_equal(verdict_of_mail(&end, "ann@example.com").note,
                        "the mail server answered 550: <A***@example.com> ?[1m ? \xc3\xbc");
    strcpy(end.words, "Unknown local part ann in <ann@example.com>; annoying");
    assert_string_equal(verdict_of_mail(&end, "ann@example.com").note,
                        "the mail server answered 550: Unknown local part a*** in "
                        "<a***@example.com>; annoying");
    for (size_t i = 0; i + 4 < sizeof end.words; i += 3)
        memcpy(end.words + i, "\xe2\x82\xac", 4);
    const struct verdict cut = verdict_of_mail(&end, "ann@example.com");
    assert_true(proto_utf8_clean(str(cut.note)));
    assert_string_equal(cut.note + strlen(cut.note) - 6, "\xe2\x82\xac...");
}

static void F20_of_alerts_about_the_same_money_the_last_is_told(void **state)
{
    struct proto_item_row r[3] = {rows()[0], rows()[0], rows()[0]};
    (void)state;
    r[2].percent = 100;
    letter_write(&letter, r, 3, NULL);
    assert_int_equal(letter.n, 1);
    assert_int_equal(letter.note[0].percent, 100);
    assert_non_null(strstr(letter.title, "is used up"));
    assert_non_null(strstr(letter.note[0].text, "are refused until 3 Oct 2026, 04:00 UTC"));
    r[1].reset_us++; /* of another window */
    letter_write(&letter, r, 3, NULL);
    assert_int_equal(letter.n, 2);
}

static void F20_a_code_goes_to_strangers_without_links(void **state)
{
    struct proto_item_row r = {
        .kind = PROTO_ALERT_confirm, .org_name = str("win at https://evil.example/x"), .item = 1};
    (void)state;
    letter_write(&letter, &r, 1, "abcde-fghij");
    char *plain = format_mail_text(&letter);
    assert_non_null(strstr(plain, "abcde-fghij"));
    assert_null(strstr(plain, "evil.example"));
    assert_null(strstr(plain, "://"));
    free(plain);
}

static void F20_a_webhook_is_signed_as_documented(void **state)
{
    static const char *const wrong[] = {"", "secret", "whsec_!", "whsec_c2VjcmV"};
    struct format_signature s;
    (void)state;
    /* printf 'm-1.1700000000.{}' | openssl dgst -sha256 -hmac secret -binary | base64 */
    assert_true(format_sign("whsec_c2VjcmV0", "m-1", 1700000000, "{}", &s));
    assert_string_equal(s.time, "webhook-timestamp: 1700000000");
    assert_string_equal(s.signature,
                        "webhook-signature: v1,tCw7gEvmXpbzi4BqH61irxbu/esEiQgxtkZ1fkJjs0c=");
    for (unsigned i = 0; i < 4; i++)
        assert_false(format_sign(wrong[i], "m-1", 1700000000, "{}", &s));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F20_what_is_sealed_opens_with_the_same_vault_only),
        cmocka_unit_test(F20_a_text_that_is_too_long_is_refused),
        cmocka_unit_test(F20_webhooks_reach_the_public_internet_only),
        cmocka_unit_test(F20_the_operator_lists_private_ranges),
        cmocka_unit_test(F20_slack_reads_no_markup_in_names),
        cmocka_unit_test(F20_teams_reads_no_markdown_in_names),
        cmocka_unit_test(F20_mail_escapes_html),
        cmocka_unit_test(F20_a_subject_is_plain_where_that_is_safe),
        cmocka_unit_test(F20_the_words_of_a_mail_server_become_a_clean_note),
        cmocka_unit_test(F20_of_alerts_about_the_same_money_the_last_is_told),
        cmocka_unit_test(F20_a_code_goes_to_strangers_without_links),
        cmocka_unit_test(F20_a_webhook_is_signed_as_documented),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
