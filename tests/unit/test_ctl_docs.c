/* SPDX-License-Identifier: Apache-2.0
 * F47: docs/reference/commands.md lists every command with the words of its help. After a change of the
 * tables, `test_ctl_docs --write` makes the list anew.
 */
#include "tools/ctl/ctl.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

static const char page[] = "docs/reference/commands.md";
static const char head[] = "\n| command | what it does |\n|---|---|\n";

/* A text in a cell of a Markdown table. */
static void put_cell(FILE *f, const char *text)
{
    for (; *text; text++)
        (void)fprintf(f, *text == '|' ? "\\%c" : "%c", *text);
}

static void put_command(FILE *f, const char *before, const struct args_command *c)
{
    char name[ARGS_PATH_MAX];
    (void)snprintf(name, sizeof name, "%s%s%s", before, *before ? " " : "", c->name);
    if (c->run) {
        (void)fprintf(f, "| `%s", name);
        for (const struct args_option *o = c->options; o && o->name; o++)
            if (o->required) {
                (void)fprintf(f, " --%s ", o->name);
                put_cell(f, o->value);
            }
        put_cell(f, c->operand ? " " : "");
        put_cell(f, c->operand ? c->operand : "");
        (void)fputs("` | ", f);
        put_cell(f, c->summary);
        (void)fputs(" |\n", f);
    }
    for (const struct args_command *const *next = c->commands; next && *next; next++)
        put_command(f, name, *next);
}

/* The page with the list as it should be. *now: as it is. The caller frees both. */
static char *page_made(char **now)
{
    char *made = NULL;
    size_t n = 0;
    FILE *f = fopen(page, "r");
    assert_non_null(f);
    *now = NULL;
    assert_true(getdelim(now, &n, '\0', f) > 0);
    (void)fclose(f);
    const char *at = strstr(*now, head);
    assert_non_null(at);
    const char *end = strstr(at + 1, "\n\n");
    assert_non_null(end);
    f = open_memstream(&made, &n);
    (void)fprintf(f, "%.*s%s", (int)(at - *now), *now, head);
    for (const struct args_command *const *c = ctl_program()->command.commands; *c; c++)
        put_command(f, "", *c);
    (void)fprintf(f, "%s", end + 1);
    (void)fclose(f);
    return made;
}

static void F47_the_documents_list_every_command(void **state)
{
    char *now, *made = page_made(&now);
    const bool same = strcmp(now, made) == 0;
    (void)state;
    free(now);
    free(made);
    if (!same)
        fail_msg("%s has other commands than holdfastctl: run test_ctl_docs --write", page);
}

static void write_page(void **state)
{
    char *now, *made = page_made(&now);
    FILE *f = fopen(page, "w");
    (void)state;
    assert_non_null(f);
    assert_true(fputs(made, f) >= 0);
    assert_int_equal(fclose(f), 0);
    free(now);
    free(made);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest check[] = {cmocka_unit_test(F47_the_documents_list_every_command)};
    const struct CMUnitTest write[] = {cmocka_unit_test(write_page)};
    return argc > 1 && strcmp(argv[1], "--write") == 0 ? cmocka_run_group_tests(write, NULL, NULL)
                                                       : cmocka_run_group_tests(check, NULL, NULL);
}
