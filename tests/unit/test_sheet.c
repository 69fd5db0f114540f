/* SPDX-License-Identifier: Apache-2.0
 * Lists of people as spreadsheets save them.
 */
#include "proto/admin/sheet.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
// cmocka needs these before it
#include <cmocka.h>

/* The rows as "LINE email role team;", or the refusal. */
static const char *read_as_text(const char *csv)
{
    static char text[1024];
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *rows = admin_sheet_read(doc, proto_str_of(csv), text), *row;
    size_t i, n, used = 0;
    yyjson_mut_arr_foreach(rows, i, n, row)
    {
        used += (size_t)snprintf(text + used, sizeof text - used, "%d %s %s %s;",
                                 yyjson_mut_get_int(yyjson_mut_obj_get(row, "line")),
                                 yyjson_mut_get_str(yyjson_mut_obj_get(row, "email")),
                                 yyjson_mut_get_str(yyjson_mut_obj_get(row, "role")),
                                 yyjson_mut_get_str(yyjson_mut_obj_get(row, "team")));
    }
    yyjson_mut_doc_free(doc);
    return text;
}

static void F34_spreadsheets_and_people_write_a_list_in_many_ways(void **state)
{
    static const char *const cases[][2] = {
        {"a@x.io", "1 a@x.io  ;"},
        {"a@x.io,admin,ML\nb@x.io\n", "1 a@x.io admin ML;2 b@x.io  ;"},
        {"nobody\nb@x.io\n", "1 nobody  ;2 b@x.io  ;"},
        {"\xef\xbb\xbf"
         "email,role,team\r\na@x.io,admin,ML\r\n",
         "2 a@x.io admin ML;"},
        {"email\ra@x.io\r\rb@x.io", "2 a@x.io  ;4 b@x.io  ;"},
        {"TEAM;Name;E-Mail Address [Required];Rôle\nML, EU;Lee, Ann;a@x.io;admin",
         "2 a@x.io admin ML, EU;"},
        {"role\temail\tteam\n\ta@x.io\tML\n", "2 a@x.io  ML;"},
        {"sep=;\nemail;team\na@x.io;a,b\n", "3 a@x.io  a,b;"},
        {"\"sep=|\"\r\na@x.io|admin", "2 a@x.io admin ;"},
        {"New people,,\n,,\nemail,role\n , \n a@x.io\xc2\xa0, \"admin\" \n", "5 a@x.io admin ;"},
        {"note,email,team\n\"two\nlines\",a@x.io,\"\"\"A\"\"\"\n,b@x.io,\x1b[m",
         "2 a@x.io  \"A\";4 b@x.io   [m;"},
        {"Address,Manager,Email\n1 Main St,m@x.io,a@x.io", "2 a@x.io  ;"},
        {"team,role,Login\nML,admin,a@x.io", "2 a@x.io admin ML;"},
        {"email,role\na@x.io,admin\nemail,role\nb@x.io,", "2 a@x.io admin ;4 b@x.io  ;"},
        {"Ann,a@x.io,admin", "1 a@x.io admin ;"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(read_as_text(cases[i][0]), cases[i][1]);
}

static void F34_a_malformed_list_is_refused_with_its_line(void **state)
{
    static const char *const cases[][2] = {
        {"", "no e-mail address"},
        {"email,role\n", "no e-mail address"},
        {"name,age\nAnn,30", "no e-mail address"},
        {"a@x.io\n\"b@x.io\nc@x.io\n", "line 2: a quotation mark"},
        {"a@x.io;admin\nb@x.io;ad\"min\n", "line 2: a quotation mark"},
        {"email,role,Role\na@x.io,viewer,admin", "'role' twice"},
        {"a@x.io\nb@x.io,,B\xfcro", "line 2 is not UTF-8"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        if (!strstr(read_as_text(cases[i][0]), cases[i][1]))
            fail_msg("%s gave: %s", cases[i][0], read_as_text(cases[i][0]));
}

static void F34_a_file_may_be_utf16_or_windows_1252(void **state)
{
    static const struct proto_str files[] = {
        {"\xfc\x80", 2}, {"\xff\xfe\xfc\0\xac\x20", 6}, {"\xfe\xff\0\xfc\x20\xac", 6}, {"ü€", 5}};
    (void)state;
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        char path[] = "/tmp/holdfast-sheet-XXXXXX", why[BASE_TYPED_WHY];
        const int fd = mkstemp(path);
        assert_int_equal(write(fd, files[i].p, files[i].n), files[i].n);
        close(fd);
        char *text = admin_sheet_file(path, why);
        unlink(path);
        assert_string_equal(text, "ü€");
        free(text);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F34_spreadsheets_and_people_write_a_list_in_many_ways),
        cmocka_unit_test(F34_a_malformed_list_is_refused_with_its_line),
        cmocka_unit_test(F34_a_file_may_be_utf16_or_windows_1252)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
