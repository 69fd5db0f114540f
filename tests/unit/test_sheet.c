/* SPDX-License-Identifier: Apache-2.0
 * Lists of people as spreadsheets save them.
 */
#include "proto/admin/import/sheet.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
// cmocka needs these before it
#include <cmocka.h>

#define NOW_US INT64_C(1781524800000000) /* 2026-06-15, at noon */

/* The rows as "LINE email role team;", with "-" before one that is skipped; or the refusal. */
static const char *read_with(const char *csv, struct admin_sheet sheet)
{
    static char text[1024];
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    sheet.now_us = NOW_US;
    yyjson_mut_val *rows = admin_sheet_read(doc, proto_str_of(csv), &sheet), *row;
    (void)snprintf(text, sizeof text, "%s", sheet.why);
    size_t i, n, used = 0;
    yyjson_mut_arr_foreach(rows, i, n, row)
    {
        used += (size_t)snprintf(text + used, sizeof text - used, "%s%d %s %s %s;",
                                 yyjson_mut_obj_get(row, "why") ? "-" : "",
                                 yyjson_mut_get_int(yyjson_mut_obj_get(row, "line")),
                                 yyjson_mut_get_str(yyjson_mut_obj_get(row, "email")),
                                 yyjson_mut_get_str(yyjson_mut_obj_get(row, "role")),
                                 yyjson_mut_get_str(yyjson_mut_obj_get(row, "team")));
    }
    yyjson_mut_doc_free(doc);
    return text;
}

static const char *read_as_text(const char *csv)
{
    return read_with(csv, (struct admin_sheet){0});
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
        {"```csv\na@x.io,admin\n```\n", "2 a@x.io admin ;"},
        {"Ann,a@x.io,admin", "1 a@x.io admin ;"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        assert_string_equal(read_as_text(cases[i][0]), cases[i][1]);
}

static void F34_a_malformed_list_is_refused_with_its_line(void **state)
{
    static const char *const cases[][2] = {
        {"", "no email address"},
        {"email,role\n", "no email address"},
        {"name,age\nAnn,30", "no email address"},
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

static void F34_the_own_work_address_wins_in_either_order(void **state)
{
    static const char *const pairs[][2] = {
        {"Email", "Manager Email"},
        {"Work Email", "Email"},
        {"Email - Work", "Email - Home"},
        {"Email - Primary Work", "Email - Work"},
        {"Email (Work)", "Email (Personal)"},
        {"Email", "Email (Manager)"},
        {"Email", "Timesheet Reviewer Work Email"},
        {"Employee Email", "Manager's Work Email"},
        {"workEmail", "supervisorEmail"},
        {"Work email", "Reports to"},
        {"Email Address [Required]", "Recovery Email"},
        {"Email Address [Required]", "Work Secondary Email"},
        {"Email Address [Required]", "New Primary Email [UPLOAD ONLY]"},
        {"mail", "userPrincipalName"},
        {"userPrincipalName", "alternateEmailAddress"},
        {"user.email", "user.secondEmail"},
        {"Primary email", "Username"},
        {"Login", "Supervisor"},
        {"Colleague", "Manager"},
        {"E-Mail (geschäftlich)", "E-Mail"},
        {"Dienstliche E-Mail-Adresse", "Private E-Mail"},
        {"E-Mail", "E-Mail des Vorgesetzten"},
        {"Adresse e-mail professionnelle", "Adresse e-mail"},
        {"Correo electrónico de trabajo", "Correo del jefe"},
        {"E-mailadres", "E-mail leidinggevende"},
    };
    char csv[256];
    (void)state;
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        for (unsigned own = 0; own < 2; own++) {
            (void)snprintf(csv, sizeof csv, "Name,%s,%s,Title\nAnn,%s,CTO", pairs[i][own],
                           pairs[i][!own], own == 0 ? "a@x.io,m@x.io" : "m@x.io,a@x.io");
            if (strcmp(read_as_text(csv), "2 a@x.io  ;") != 0)
                fail_msg("%s gave: %s", csv, read_as_text(csv));
        }
    }
    assert_string_equal(read_as_text("Name,Email - Work,Title\nAnn,a@x.io,CTO"), "2 a@x.io  ;");
    assert_string_equal(read_as_text("Work Email,Email\n,a@x.io"), "2 a@x.io  ;");
    assert_string_equal(read_as_text("Work Email,Email\n,p@x.io\nb@x.io,"), "2   ;3 b@x.io  ;");
    assert_string_equal(read_as_text("Employee emails\nEmail,Role\na@x.io,admin"),
                        "3 a@x.io admin ;");
    assert_string_equal(read_as_text("Made by,hr@x.io\nName,Manager,Email\nAnn,m@x.io,a@x.io"),
                        "-1 hr@x.io  ;3 a@x.io  ;");
    assert_string_equal(read_as_text("a@x.io,admin,ML,m@x.io"), "1 a@x.io admin ML;");
}

static void F34_unclear_columns_are_named_and_can_be_chosen(void **state)
{
    static const char *const cases[][2] = {
        {"Name,Manager Email\nAnn,a@x.io", "'Manager Email' (column 2). Choose"},
        {"Role,Personal Email\n,a@x.io", "'Personal Email' (column 2). Choose"},
        {"上司,メール\nm@x.io,a@x.io", "'上司' (column 1), 'メール' (column 2). Choose"},
        {"Work Email,Business Email\nm@x.io,a@x.io", "(column 1), 'Business Email' (column 2)"},
        {"m@x.io,a@x.io", "'m@x.io' (column 1), 'a@x.io' (column 2)"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (!strstr(read_as_text(cases[i][0]), cases[i][1]))
            fail_msg("%s gave: %s", cases[i][0], read_as_text(cases[i][0]));
        assert_string_equal(read_with(cases[i][0], (struct admin_sheet){.chosen = {"2"}}) + 1,
                            " a@x.io  ;");
    }
    static const char csv[] = "Who,Level,Role,Unit,Team,Status,Here\n"
                              "a@x.io,admin,CTO,ML,Red,Inactive,yes\nb@x.io,,,,,Active,no";
    assert_string_equal(
        read_with(csv, (struct admin_sheet){.chosen = {"who", "Level", "4", "Here"}}),
        "2 a@x.io admin ML;-3 b@x.io  ;");
    assert_string_equal(
        read_with(csv, (struct admin_sheet){.chosen = {NULL, "none", "none", "none"}}),
        "2 a@x.io  ;3 b@x.io  ;");
    assert_string_equal(read_with(csv, (struct admin_sheet){.chosen = {NULL, "Rank"}}),
                        "the head line has no column 'Rank'");
}

static void F34_people_who_have_left_are_skipped(void **state)
{
    /* A column, a value of somebody who has left, and one of somebody who stays. */
    static const char *const cases[][3] = {
        {"status", "Deactivated", "Admin"},
        {"status", "Bot", "Member"},
        {"Status [READ ONLY]", "Suspended", "Active"},
        {"Status [READ ONLY]", "Archived", ""},
        {"user.status", "DEPROVISIONED", "LOCKED_OUT"},
        {"Okta user status", "SUSPENDED", "PROVISIONED"},
        {"Employment Status", "Terminated", "Full-Time"},
        {"Position Status", "Terminated", "Leave"},
        {"HR Status", "Inactive", "Active"},
        {"Assignment Status", "Terminated", "Active - Payroll Eligible"},
        {"Lifecycle status", "Garden leave", "Parental leave"},
        {"roleState", "TERMINATED", "HIRED"},
        {"Status", "inactive", "onboarding"},
        {"Status", "Inaktiv", "Aktiv"},
        {"Statut", "Désactivé", "Actif"},
        {"accountEnabled", "False", "True"},
        {"Aktiv", "FALSCH", "WAHR"},
        {"Active", "0", ""},
        {"Active Status", "", "Yes"},
        {"suspended", "TRUE", "FALSE"},
        {"Block credential", "True", "False"},
        {"Account deactivated (UTC)", "\"Jan 5, 2025\"", ""},
        {"Terminated", "2025-01-31", "No"},
        {"Termination Date", "2026-06-15", "2026-06-16"},
        {"terminationDate", "2019-01-01T00:00:00Z", "0000-00-00"},
        {"Last Day of Work", "12/31/2025", "12/31/2026"},
        {"End date", "07/01/2026", "07/08/2026"},
        {"Dismissal date", "1/5/26", "N/A"},
        {"Termination date", "\"May 3, 2026\"", "3-Jul-26"},
        {"Termination date", "46188", "46189"},
        {"Austrittsdatum", "07.01.2026", "01.07.2026"},
    };
    char csv[256];
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        (void)snprintf(csv, sizeof csv, "Email,%s\na@x.io,%s\nb@x.io,%s", cases[i][0], cases[i][1],
                       cases[i][2]);
        if (strcmp(read_as_text(csv), "-2 a@x.io  ;3 b@x.io  ;") != 0)
            fail_msg("%s gave: %s", csv, read_as_text(csv));
    }
    assert_string_equal(
        read_as_text("Email,MFA Status,Marital Status,billing-active,Manager Status,"
                     "Probation End Date,state\n"
                     "a@x.io,Disabled,Separated,0,Terminated,2020-01-01,NO"),
        "2 a@x.io  ;");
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
        cmocka_unit_test(F34_the_own_work_address_wins_in_either_order),
        cmocka_unit_test(F34_unclear_columns_are_named_and_can_be_chosen),
        cmocka_unit_test(F34_people_who_have_left_are_skipped),
        cmocka_unit_test(F34_a_file_may_be_utf16_or_windows_1252)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
