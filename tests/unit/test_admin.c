/* SPDX-License-Identifier: Apache-2.0
 * F47: the table of admin operations: its rows are whole, and its reader says what is wrong.
 */
#include "proto/admin/admin.h"
#include "proto/rules/budget.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

static const struct admin_operation *operation(const char *noun, const char *verb)
{
    for (unsigned n = 0; admin_nouns[n]; n++)
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++)
            if (strcmp(admin_nouns[n]->name, noun) == 0 && op->verb && strcmp(op->verb, verb) == 0)
                return op;
    fail_msg("no %s %s", noun, verb);
    return NULL;
}

/* Teams and keys are called as their number; any other name is unknown. */
static bool find(void *ctx, enum admin_kind kind, struct proto_str text, uint32_t *number)
{
    (void)ctx;
    (void)kind;
    *number = proto_str_eq(text, proto_str_of("seven")) ? 7 : 0;
    return *number > 0;
}

static struct proto_command command; /* that was read last */

/* Reads a request. Returns what is wrong with it, or "". */
static const char *read(const char *noun, const char *verb, const char *json)
{
    static char wrong[640];
    static yyjson_mut_doc *doc; /* the command has views of it */
    const struct admin_operation *op = operation(noun, verb);
    struct admin_reader r = {.find = find};
    yyjson_doc *text = yyjson_read(json, strlen(json), 0);
    assert_non_null(text);
    yyjson_mut_doc_free(doc);
    doc = yyjson_doc_mut_copy(text, NULL);
    yyjson_doc_free(text);
    command = (struct proto_command){.head.kind = op->command};
    if (admin_read(&r, op, doc, yyjson_mut_doc_get_root(doc), &command.body))
        return "";
    (void)snprintf(wrong, sizeof wrong, "/%s%s", r.member, r.why);
    return wrong;
}

static void F47_a_request_becomes_a_command(void **state)
{
    const struct proto_limit_put *l = &command.body.limit_put;
    (void)state;
    assert_string_equal(
        read("limit", "put", "{\"subject\": \"seven\", \"scope\": \"team\", \"tpm\": 4294967295}"),
        "");
    assert_int_equal(l->scope, PROTO_SCOPE_team);
    assert_int_equal(l->subject, 7);
    assert_int_equal(l->tpm, UINT32_MAX);
    /* scope, subject, selector and tpm: the ledger leaves the others as they are */
    assert_int_equal(l->given, 1 | 2 | 4 | 16);
    assert_string_equal(read("limit", "put", "{\"scope\": \"customer\", \"subject\": \"bob\"}"),
                        "");
    assert_true(proto_str_eq(l->selector, proto_str_of("bob")));
    assert_string_equal(read("team", "delete", "{\"team\": 3}"), "");
    assert_int_equal(command.body.team_delete.team, 3);
}

static void F47_a_change_names_its_fields(void **state)
{
    const struct proto_org_set *s = &command.body.org_set;
    (void)state;
    assert_string_equal(read("org", "set", "{\"unconfirmed_hours\": 2}"), "");
    assert_int_equal(s->unconfirmed_s, 7200);
    assert_int_equal(s->given, 1 << offsetof(struct proto_org_set_nth, unconfirmed_s));
    assert_string_equal(read("org", "set", "{}"),
                        "/name is missing, or something else to change"); /* 0 would be: all */
}

static void F47_times_and_lists_of_models(void **state)
{
    const struct proto_key_set *s = &command.body.key_set;
    (void)state;
    assert_string_equal(read("key", "set", "{\"key\": \"seven\", \"expires\": \"2100-01-01\"}"),
                        "");
    assert_int_equal(s->key, 7);
    assert_int_equal(s->expires_us, INT64_C(4102444800000000));
    assert_string_equal(read("key", "set", "{\"key\": 7, \"expires\": \"never\"}"), "");
    assert_int_equal(s->expires_us, 0);
    assert_string_equal(read("key", "set", "{\"key\": 7, \"models\": [\"a\", \"b\"]}"), "");
    assert_int_equal(s->models.n, 2);
    assert_true(proto_str_eq(s->models.e[1].model, proto_str_of("b")));
    assert_string_equal(read("key", "set", "{\"key\": 7, \"models\": [\"\"]}"),
                        "/models: expected at most 16 names of models");
    assert_string_equal(read("key", "set", "{\"key\": 7, \"models\": 3}"),
                        "/models: expected at most 16 names of models");
    assert_string_equal(read("key", "set", "{\"key\": 7, \"expires\": \"2020-01-01\"}"),
                        "/expires: expected a time to come, as 30d, 12h, 2027-01-31 or "
                        "2027-01-31T10:00:00Z, or never");
}

static void F47_what_is_wrong_is_named(void **state)
{
    (void)state;
    assert_string_equal(read("team", "create", "{\"lable\": 1}"), "/lable: no such field");
    assert_string_equal(read("team", "create", "{}"), "/name is missing");
    assert_string_equal(read("team", "create", "{\"name\": \"\"}"),
                        "/name: expected 1 to 128 bytes of UTF-8 without control characters");
    assert_string_equal(read("limit", "put", "{\"scope\": \"agent\"}"),
                        "/scope: expected org, team, key, customer, member, model or provider");
    assert_string_equal(read("limit", "put", "{\"scope\": \"key\"}"),
                        "/subject is missing: which key");
    assert_string_equal(read("limit", "put", "{\"scope\": \"org\", \"subject\": \"x\"}"),
                        "/subject: expected nothing, as the scope is org");
    for (const char *const *bad = (const char *const[]){"-1", "1.5", "4294967296", "\"5\"", NULL};
         *bad; bad++) {
        char json[64];
        (void)snprintf(json, sizeof json, "{\"scope\": \"org\", \"rpm\": %s}", *bad);
        assert_string_equal(read("limit", "put", json),
                            "/rpm: expected a number from 0 to 4294967295");
    }
    assert_string_equal(read("team", "delete", "{\"team\": \"nobody\"}"), "/team");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F47_a_request_becomes_a_command),
        cmocka_unit_test(F47_a_change_names_its_fields),
        cmocka_unit_test(F47_times_and_lists_of_models),
        cmocka_unit_test(F47_what_is_wrong_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
