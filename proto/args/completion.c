/* SPDX-License-Identifier: Apache-2.0
 * Writes the completion of a program for bash, zsh or fish from its tables.
 *
 * bash and zsh share one shell function. It maps the words so far to what may follow:
 *   "holdfastctl org"                   its commands and options
 *   "holdfastctl org set --over-budget" the values of that option
 * Names and values in the tables have no character that a shell would read, except "|".
 *
 * If the program has the command `completion`, the scripts also offer what `completion names`
 * prints. Other users have chosen those names, so a script must never expand them.
 */
#include "proto/args/forms.h"

#include <stdio.h>

#define LOWER "abcdefghijklmnopqrstuvwxyz0123456789_-"

/* ---- values ---- */

/* "a|b" lists the values themselves. A part in capitals stands for something else. */
static void put_choices(const char *value)
{
    const char *blank = "";
    for (const char *p = value; strchr(value, '|') && *p; p += *p == '|') {
        const size_t n = strcspn(p, "|");
        if (strspn(p, LOWER) == n) {
            (void)printf("%s%.*s", blank, (int)n, p);
            blank = " ";
        }
        p += n;
    }
}

static bool names_file(const char *value)
{
    return value && (strstr(value, "FILE") || strstr(value, "DIR") || strstr(value, "PATH"));
}

static bool offers_names(const struct args_program *program)
{
    for (const struct args_command *const *at = program->command.commands; at && *at; at++)
        if (strcmp((*at)->name, "completion") == 0)
            return true;
    return false;
}

typedef void put_command(const struct args_program *program, const struct args_command *c,
                         const char *path);

static void walk(const struct args_program *program, const struct args_command *c, const char *path,
                 put_command *put)
{
    char below[ARGS_PATH_MAX];
    put(program, c, path);
    for (const struct args_command *const *at = c->commands; at && *at; at++) {
        (void)snprintf(below, sizeof below, "%s %s", path, (*at)->name);
        walk(program, *at, below, put);
    }
}

/* ---- bash and zsh ---- */

static void put_names(const struct args_option *options)
{
    for (const struct args_option *o = options; o && o->name; o++)
        (void)printf("--%s ", o->name);
}

/* path NULL: of any command. */
static void put_value_cases(const struct args_option *options, const char *path)
{
    for (const struct args_option *o = options; o && o->name; o++) {
        if (!o->value)
            continue;
        (void)printf("    %s'%s --%s') files=%s words='", path ? "" : "*", path ? path : "",
                     o->name, names_file(o->value) ? "yes" : "");
        put_choices(o->value);
        (void)puts("' ;;");
    }
}

static void put_cases(const struct args_program *program, const struct args_command *c,
                      const char *path)
{
    (void)printf("    '%s') files=%s words='", path, names_file(c->operand) ? "yes" : "");
    for (const struct args_command *const *at = c->commands; at && *at; at++)
        (void)printf("%s ", (*at)->name);
    (void)fputs("' options='", stdout);
    put_names(c->options);
    put_names(c->run ? program->common : NULL);
    (void)puts("--help --version' ;;");
    put_value_cases(c->options, path);
}

/* NAME_next CURRENT WORD...: sets `words` and `files` from the words before the current one. */
static void put_next(const struct args_program *program)
{
    const char *name = program->command.name;
    (void)printf("_%s_table() {\n    case $1 in\n", name);
    walk(program, &program->command, name, put_cases);
    put_value_cases(program->common, NULL);
    (void)printf("    *) return 1 ;;\n"
                 "    esac\n"
                 "}\n"
                 "_%s_next() {\n"
                 "    local current=$1 at=%s options last\n"
                 "    shift\n"
                 "    while [[ $# -gt 0 && $1 != -* ]] && _%s_table \"$at $1\"; do\n"
                 "        at=\"$at $1\"\n"
                 "        shift\n"
                 "    done\n"
                 "    for last in \"$@\"; do\n"
                 "        [[ $last != -- ]] || { files=yes words= && return; }\n"
                 "    done\n"
                 "    [[ $# -gt 0 && $last == --* ]] && _%s_table \"$at $last\" && return\n"
                 "    _%s_table \"$at\"\n"
                 "    [[ $# -eq 0 ]] || words=\n"
                 "    [[ $current != -* && -n $words$files ]] || words=$options files=\n"
                 "}\n",
                 name, name, name, name, name);
}

/* COMP_WORDS is also split inside addresses and URLs, so this reads the line itself. bash replaces
 * only $2, the last piece of the typed word. xargs removes quotes, and expands nothing. */
static void put_bash_names(const char *name)
{
    (void)printf(
        "    local name last_word='^(.*[^\\])[ =](.*)$' line=${COMP_LINE:0:COMP_POINT}\n"
        "    COMPREPLY=()\n"
        "    if [[ $current != -* && $line =~ $last_word && ${BASH_REMATCH[2]} == *\"$2\" ]]; "
        "then\n"
        "        local before=${BASH_REMATCH[1]} typed=${BASH_REMATCH[2]}\n"
        "        while IFS= read -r name; do\n"
        "            printf -v name %%q \"$name\"\n"
        "            [[ $name != \"$typed\"* ]] || COMPREPLY+=(\"${name:${#typed}-${#2}}\")\n"
        "        done < <(xargs %s completion names -- <<<\"$before\" 2>/dev/null)\n"
        "    fi\n"
        "    [[ ${#COMPREPLY[@]} -eq 0 ]] || return 0\n",
        name);
}

/* bash hands "--name=value" over as three words. */
static void put_bash(const struct args_program *program)
{
    const char *name = program->command.name;
    put_next(program);
    (void)printf("_%s() {\n"
                 "    local current=${COMP_WORDS[COMP_CWORD]} n=$((COMP_CWORD - 1)) words files\n",
                 name);
    if (offers_names(program))
        put_bash_names(name);
    (void)printf("    [[ $current != = ]] || current=\n"
                 "    [[ ${COMP_WORDS[n]} != = ]] || n=$((n - 1))\n"
                 "    _%s_next \"$current\" \"${COMP_WORDS[@]:1:n}\"\n"
                 "    mapfile -t COMPREPLY < <(compgen -W \"$words\" -- \"$current\")\n"
                 "    [[ -z $files ]] || compopt -o default 2>/dev/null\n"
                 "}\n"
                 "complete -F _%s %s\n",
                 name, name, name);
}

/* In zsh, `words` is the command line. */
static void put_zsh(const struct args_program *program)
{
    const char *name = program->command.name;
    (void)printf("#compdef %s\n", name);
    put_next(program);
    (void)printf("_%s_find() {\n"
                 "    local -h words\n"
                 "    _%s_next \"$@\"\n"
                 "    found=(${=words})\n"
                 "}\n"
                 "local files found before=(\"${(@)words[2,CURRENT-1]}\")\n"
                 "compset -P 1 '--*=' && before+=(\"${IPREFIX%%=}\")\n"
                 "_%s_find \"$PREFIX\" \"${before[@]}\"\n",
                 name, name, name);
    if (offers_names(program))
        (void)printf("local ask=(%s completion names -- %s \"${(@Q)before}\")\n"
                     "[[ $PREFIX != -* ]] && compadd -- ${(f)\"$($ask 2>/dev/null)\"} && return\n",
                     name, name);
    (void)puts("compadd -a found || { [[ -n $files ]] && _files }");
}

/* ---- fish ---- */

static void put_fish_description(const char *text)
{
    (void)fputs(" -d '", stdout);
    for (; *text; text++) {
        if (*text == '\'' || *text == '\\')
            (void)putchar('\\');
        (void)putchar(*text == '\n' || *text == '\t' ? ' ' : *text);
    }
    (void)puts("'");
}

/* The words behind the program's name, and what may stand behind them. */
static void put_fish_rule(const char *name, const char *path, const char *behind)
{
    (void)printf("complete -c %s -n '__%s_at \"%s%s\"'", name, name, path + strlen(name), behind);
}

static void put_fish_options(const struct args_program *program, const struct args_option *options,
                             const char *path, const char *behind)
{
    const char *name = program->command.name;
    for (const struct args_option *o = options; o && o->name; o++) {
        put_fish_rule(name, path, behind);
        (void)printf(" -l %s", o->name);
        if (o->value) {
            (void)printf(" %s -a '", names_file(o->value) ? "-rF" : "-x");
            put_choices(o->value);
            if (offers_names(program))
                (void)printf(" (__%s_names --%s)", name, o->name);
            (void)putchar('\'');
        }
        put_fish_description(o->help);
    }
}

static void put_fish_command(const struct args_program *program, const struct args_command *c,
                             const char *path)
{
    const char *name = program->command.name, *behind = c->commands ? "( -.*)?" : "( .*)?";
    for (const struct args_command *const *at = c->commands; at && *at; at++) {
        put_fish_rule(name, path, "");
        (void)printf(" -a %s", (*at)->name);
        put_fish_description((*at)->summary);
    }
    put_fish_options(program, c->options, path, behind);
    put_fish_options(program, c->run ? program->common : NULL, path, behind);
    if (names_file(c->operand)) {
        put_fish_rule(name, path, behind);
        (void)puts(" -F");
    }
}

static void put_fish(const struct args_program *program)
{
    const char *name = program->command.name;
    (void)printf("function __%s_at\n"
                 "    set -l words (commandline -opc)\n"
                 "    set words[1] x\n"
                 "    string match -qr -- \"^x$argv[1]\\$\" \"$words\"\n"
                 "end\n"
                 "complete -c %s -f\n"
                 "complete -c %s -l help -s h -d 'show the help'\n"
                 "complete -c %s -l version -d 'show the version'\n",
                 name, name, name, name);
    if (offers_names(program))
        (void)printf("function __%s_names\n"
                     "    set -l words (commandline -opc)\n"
                     "    test \"$words[-1]\" = \"$argv\"; or set -a words $argv\n"
                     "    %s completion names -- $words 2>/dev/null\n"
                     "end\n"
                     "complete -c %s -a '(__%s_names)'\n",
                     name, name, name, name);
    walk(program, &program->command, name, put_fish_command);
}

bool args_completion(const struct args_program *program, const char *shell)
{
    void (*put)(const struct args_program *) = strcmp(shell, "bash") == 0   ? put_bash
                                               : strcmp(shell, "zsh") == 0  ? put_zsh
                                               : strcmp(shell, "fish") == 0 ? put_fish
                                                                            : NULL;
    if (put)
        put(program);
    return put != NULL;
}
