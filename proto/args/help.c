/* SPDX-License-Identifier: Apache-2.0
 * Writes the help of a command from its tables, for terminals of 80 columns.
 */
#include "proto/args/args.h"

#include <ctype.h>
#include <stdio.h>

enum {
    COLUMNS = 80,
    HEAD_MAX = 26,   /* a longer "--name VALUE" has a line of its own */
    TEXT_LEAST = 30, /* columns that are left to a text at least */
};

/* ---- layout ---- */

/* Writes words from column `at` on. A full line continues at column `indent`. A tab is a blank at
 * which no line ends. */
static unsigned put_words(const char *text, unsigned indent, unsigned at)
{
    while (*text) {
        size_t n = strcspn(text, " \n");
        if (at > indent && at + 1 + n > COLUMNS) {
            (void)printf("\n%*s", (int)indent, "");
            at = indent;
        } else if (at > indent) {
            (void)putchar(' ');
            at++;
        }
        for (size_t i = 0; i < n; i++)
            (void)putchar(text[i] == '\t' ? ' ' : text[i]);
        at += (unsigned)n;
        text += n;
        if (*text == '\n') {
            (void)printf("\n%*s", (int)indent, "");
            at = indent;
        }
        text += *text != '\0';
    }
    return at;
}

/* "  head  text", the text at column `column`. */
static void put_row(const char *head, const char *text, unsigned column)
{
    int n = printf("  %s", head);
    if (n + 2 > (int)column) {
        (void)putchar('\n');
        n = 0;
    }
    (void)printf("%*s", (int)column - n, "");
    (void)put_words(text, column, column);
    (void)putchar('\n');
}

/* ---- options ---- */

static void head_of(const struct args_option *o, char head[COLUMNS])
{
    (void)snprintf(head, COLUMNS, "--%s%s%s", o->name, o->value ? " " : "",
                   o->value ? o->value : "");
}

static unsigned wider(unsigned column, const char *head)
{
    unsigned n = (unsigned)strlen(head);
    return n <= HEAD_MAX && n + 4 > column ? n + 4 : column;
}

static unsigned column_of(const struct args_option *options, unsigned column)
{
    char head[COLUMNS];
    for (const struct args_option *o = options; o && o->name; o++) {
        head_of(o, head);
        column = wider(column, head);
    }
    return column;
}

static void put_options(const struct args_option *options, unsigned column)
{
    char head[COLUMNS], text[512];
    for (const struct args_option *o = options; o && o->name; o++) {
        head_of(o, head);
        (void)snprintf(text, sizeof text, "%s%s%s%s", o->help, o->preset ? " (default:\t" : "",
                       o->preset ? o->preset : "", o->preset ? ")" : "");
        put_row(head, text, column);
    }
}

/* ---- the sections ---- */

/* An operand that stands for an option is named after it: LABEL for --label. A value that lists its
 * forms, such as NAME|NUMBER, says more than that name. */
static void put_operand_usage(const struct args *a, const struct args_option *o)
{
    if (strchr(o->value, '|') != NULL) {
        (void)printf("       %s %s ...\n", a->path, o->value);
        return;
    }
    (void)printf("       %s ", a->path);
    for (const char *p = o->name; *p != '\0'; p++)
        (void)putchar(toupper((unsigned char)*p));
    (void)printf(" ...\n");
}

static void put_usage(const struct args *a)
{
    const struct args_command *c = a->command;
    unsigned indent = (unsigned)strlen("usage: ") + (unsigned)strlen(a->path) + 1;
    unsigned at = indent;
    char text[COLUMNS + 4];
    if (c->run) {
        (void)printf("usage: %s ", a->path);
        for (const struct args_option *o = c->options; o && o->name; o++)
            if (o->required) {
                head_of(o, text);
                if (indent + strlen(text) > COLUMNS) /* The option's own row lists its choices. */
                    (void)snprintf(text, sizeof text, "--%s CHOICE", o->name);
                at = put_words(text, indent, at);
            }
        if (c->operand)
            at = put_words(c->operand, indent, at);
        (void)put_words("[options]", indent, at);
        (void)putchar('\n');
    }
    for (const struct args_option *o = c->options; o && o->name; o++)
        if (o->is_operand)
            put_operand_usage(a, o);
    if (c->commands)
        (void)printf("%s %s COMMAND [options]\n", c->run ? "      " : "usage:", a->path);
}

static void put_commands(const struct args *a)
{
    unsigned column = 0;
    if (!a->command->commands)
        return;
    for (const struct args_command *const *c = a->command->commands; *c; c++)
        column = wider(column, (*c)->name);
    (void)printf("\ncommands:\n");
    for (const struct args_command *const *c = a->command->commands; *c; c++)
        put_row((*c)->name, (*c)->summary, column);
    (void)printf("'%s COMMAND --help' shows the options of a command.\n", a->path);
}

static void put_all_options(const struct args *a)
{
    const struct args_option *common = a->program->common, *own = a->command->options;
    unsigned column = column_of(own, column_of(common, wider(0, "-h, --help")));
    if (own || !common)
        (void)printf("\noptions:\n");
    put_options(own, column);
    if (common)
        (void)printf("\noptions of every command:\n");
    put_options(common, column);
    put_row("-h, --help", "show this text", column);
    put_row("--version", "show the version", column);
}

static void put_own_options(const struct args_option *own)
{
    if (own == NULL || own->name == NULL)
        return;
    (void)printf("\noptions:\n");
    put_options(own, column_of(own, 0));
}

static void put_exits(const struct args_exit *exits)
{
    char status[8];
    (void)printf("\nexit status:\n");
    for (; exits->meaning; exits++) {
        (void)snprintf(status, sizeof status, "%d", exits->status);
        put_row(status, exits->meaning, 5);
    }
}

void args_help(const struct args *a)
{
    const struct args_command *c = a->command;
    /* A program with an overview shows what its commands share only in "help all". */
    const bool shows_shared = a->program->overview == NULL || a->help_all;
    put_usage(a);
    (void)putchar('\n');
    (void)put_words(c->summary, 0, 0);
    (void)putchar('\n');
    put_commands(a);
    if (shows_shared)
        put_all_options(a);
    else
        put_own_options(c->options);
    if (c->notes) {
        (void)putchar('\n');
        (void)put_words(c->notes, 0, 0);
        (void)putchar('\n');
    }
    if (c->exits != NULL)
        put_exits(c->exits);
    else if (shows_shared)
        put_exits(a->program->exits);
    if (c->example) {
        (void)printf("\nexample:\n  ");
        (void)put_words(c->example, 2, 2);
        (void)putchar('\n');
    }
    if (!shows_shared)
        (void)printf("\nGlobal options (such as --json) and common exit statuses: %s help all\n",
                     a->program->command.name);
}
