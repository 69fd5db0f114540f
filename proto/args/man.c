/* SPDX-License-Identifier: Apache-2.0
 * Writes the man page of a program from its tables, in the macros of man(7).
 */
#include "proto/args/forms.h"

#include <ctype.h>
#include <stdio.h>

/* ---- text ---- */

/* So that roff shows the text as it is. A tab is a blank at which no line ends. */
static void put_text(const char *text, const char *newline)
{
    for (const char *p = text; *p; p++) {
        if (*p == '.' && (p == text || p[-1] == '\n'))
            (void)fputs("\\&", stdout);
        const char *escape = *p == '\\'   ? "\\e"
                             : *p == '-'  ? "\\-"
                             : *p == '\'' ? "\\(aq"
                             : *p == '"'  ? "\\(dq"
                             : *p == '`'  ? "\\(ga"
                             : *p == '~'  ? "\\(ti"
                             : *p == '^'  ? "\\(ha"
                             : *p == '\t' ? "\\ "
                             : *p == '\n' ? newline
                                          : NULL;
        if (*p == '\n' && (p[1] == '\n' || p[1] == '\0'))
            continue;
        if (escape)
            (void)fputs(escape, stdout);
        else
            (void)putchar(*p);
    }
}

static void put_line(const char *text)
{
    put_text(text, "\n.br\n");
    (void)putchar('\n');
}

static void put_in_font(char font, const char *text)
{
    (void)printf("\\f%c", font);
    put_text(text, " ");
    (void)fputs("\\fR", stdout);
}

/* ---- the parts of a command ---- */

static void put_head(const struct args_option *o)
{
    (void)fputs("\\fB\\-\\-\\fR", stdout);
    put_in_font('B', o->name);
    if (o->value) {
        (void)fputs("\\ ", stdout);
        put_in_font('I', o->value);
    }
}

static void put_options(const struct args_option *options)
{
    for (const struct args_option *o = options; o && o->name; o++) {
        (void)puts(".TP");
        put_head(o);
        (void)putchar('\n');
        put_text(o->help, " ");
        if (o->preset) {
            (void)fputs(" (default: ", stdout);
            put_text(o->preset, " ");
            (void)putchar(')');
        }
        (void)putchar('\n');
    }
}

static void put_usage(const struct args_command *c, const char *path)
{
    put_in_font('B', path);
    for (const struct args_option *o = c->options; o && o->name; o++)
        if (o->required) {
            (void)putchar(' ');
            put_head(o);
        }
    if (c->operand) {
        (void)putchar(' ');
        put_in_font('I', c->operand);
    }
    (void)puts(" [\\fIoptions\\fR]");
}

static void put_exits(const struct args_exit *exits)
{
    for (; exits->meaning; exits++) {
        (void)printf(".TP\n.B %d\n", exits->status);
        put_line(exits->meaning);
    }
}

/* Its lines are filled, because some are longer than a terminal is wide. */
static void put_example(const char *example)
{
    (void)puts(".RS 4");
    put_line(example);
    (void)puts(".RE");
}

static void put_commands(const struct args_program *program, const struct args_command *group,
                         const char *above)
{
    char path[ARGS_PATH_MAX];
    for (const struct args_command *const *at = group->commands; at && *at; at++) {
        const struct args_command *c = *at;
        (void)snprintf(path, sizeof path, "%s %s", above, c->name);
        (void)fputs(".SS ", stdout);
        put_line(path);
        if (c->run) {
            put_usage(c, path);
            (void)puts(".PP");
        }
        put_line(c->summary);
        put_options(c->options);
        if (c->notes) {
            (void)puts(".PP");
            put_line(c->notes);
        }
        if (c->exits && c->exits != program->exits) {
            (void)puts(".PP\nExit status:");
            put_exits(c->exits);
        }
        if (c->example && c->run) {
            (void)puts(".PP\nExample:");
            put_example(c->example);
        }
        put_commands(program, c, path);
    }
}

/* ---- the page ---- */

static void put_title(const struct args_program *program)
{
    const struct args_command *c = &program->command;
    (void)fputs(".TH ", stdout);
    for (const char *p = c->name; *p; p++)
        (void)putchar(toupper((unsigned char)*p));
    (void)printf(" 1 \"%s\" \"Holdfast %s\" \"Holdfast manual\"\n.nh\n.ad l\n.SH NAME\n",
                 args_commit_date ? args_commit_date : "", program->version);
    put_text(c->name, " ");
    (void)fputs(" \\- ", stdout);
    put_line(c->summary);
}

void args_man(const struct args_program *program)
{
    const struct args_command *c = &program->command;
    put_title(program);
    (void)puts(".SH SYNOPSIS");
    if (c->run)
        put_usage(c, c->name);
    if (c->commands) {
        (void)fputs(c->run ? ".br\n" : "", stdout);
        put_in_font('B', c->name);
        (void)puts(" \\fICOMMAND\\fR [\\fIoptions\\fR]");
    }
    (void)puts(".SH DESCRIPTION");
    put_line(c->summary);
    if (c->notes) {
        (void)puts(".PP");
        put_line(c->notes);
    }
    (void)puts(".SH OPTIONS");
    put_options(c->options);
    put_options(program->common);
    (void)puts(
        ".TP\n\\fB\\-h\\fR, \\fB\\-\\-help\\fR\nshow the help of the program or of a command\n"
        ".TP\n\\fB\\-\\-version\\fR\nshow the version and the commit");
    if (c->commands)
        (void)puts(".SH COMMANDS");
    put_commands(program, c, c->name);
    (void)puts(".SH EXIT STATUS");
    put_exits(c->exits ? c->exits : program->exits);
    if (c->example) {
        (void)puts(".SH EXAMPLES");
        put_example(c->example);
    }
    (void)puts(".SH SEE ALSO\nThe manual begins with\n.IR /usr/share/doc/holdfast/README.md ,\n"
               "or with that file below the prefix of the installation.");
}
