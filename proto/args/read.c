/* SPDX-License-Identifier: Apache-2.0
 * Reads argv: first the words that name a command, then its options and its operand.
 */
#include "proto/args/args.h"

#include "proto/args/forms.h"
#include "proto/args/near.h"
#include "proto/base/check.h"
#include "proto/base/format.h"
#include "proto/base/typed.h"
#include "proto/text/text.h"
#include "proto/wire/wire.h"

#include <stdio.h>

enum { SHOWN_MAX = 64 }; /* bytes of a value that an error repeats */

/* ---- errors ---- */

void args_error(const struct args *a, const char *code, const char *message)
{
    char text[4096];
    struct proto_text t = proto_text_over(text, sizeof text);
    (void)fprintf(stderr, "%s: %s\n", a->program->command.name, message);
    if (!a->json)
        return;
    proto_text_json(&t, proto_str_of(message));
    const char *quoted = t.full ? "\"\"" : text;
    (void)printf("{\"error\": {\"code\": \"%s\", \"message\": %s}", code, quoted);
    if (a->program->tells_cause)
        (void)printf(", \"result\": \"failed\", \"cause\": %s", quoted);
    (void)puts("}");
}

/* An entry without the command's words is for every option, but only for a first command. */
static const char *advice_for(const struct args *a, const char *word)
{
    char line[2 * ARGS_PATH_MAX];
    const int n = (int)strcspn(word, "=");
    (void)snprintf(line, sizeof line, "%s %.*s", a->path, n, word);
    const char *words = line + strlen(a->program->command.name) + 1;
    for (const struct args_elsewhere *e = a->program->elsewhere; e && e->word; e++)
        if (strcmp(e->word, words) == 0 || (word[0] == '-' && strcmp(e->word, word) == 0))
            return e->advice;
    return NULL;
}

/* A command with advice of its own gets no suggestion. */
static struct args_suggestion suggestion_for(const struct args *a)
{
    struct args_suggestion s = {0};
    if (!a->program->suggest || !a->rest || a->quiet)
        return s;
    if (!a->command->commands || !a->rest[0] || !advice_for(a, a->rest[0]))
        a->program->suggest(a, &s);
    return s;
}

int args_refuse(const struct args *a, const char *format, ...)
{
    char message[512];
    if (a->quiet)
        return ARGS_WRONG;
    BASE_FORMAT(message, sizeof message, format);
    args_error(a, "usage", message);
    const struct args_suggestion s = suggestion_for(a);
    if (s.replacement)
        (void)fprintf(stderr, "You may mean:\n%s", s.lines);
    (void)fprintf(stderr, "Try '%s --help'.\n", a->path);
    return ARGS_WRONG;
}

/* ---- the tables ---- */

static unsigned count(const struct args_option *options)
{
    unsigned n = 0;
    while (options && options[n].name)
        n++;
    return n;
}

/* The option of that position in a->value; NULL: there are no more. */
static const struct args_option *option_at(const struct args *a, unsigned i)
{
    unsigned common = count(a->program->common), own = count(a->command->options);
    CHECK(common + own <= ARGS_OPTIONS_MAX);
    if (i < common)
        return &a->program->common[i];
    return i < common + own ? &a->command->options[i - common] : NULL;
}

/* The position of the option called name[0..n); -1: there is none. */
static int find(const struct args *a, const char *name, size_t n)
{
    const struct args_option *o;
    for (unsigned i = 0; (o = option_at(a, i)); i++)
        if (strlen(o->name) == n && memcmp(o->name, name, n) == 0)
            return (int)i;
    return -1;
}

static int find_known(const struct args *a, const char *name)
{
    int i = find(a, name, strlen(name));
    CHECK(i >= 0);
    return i;
}

/* ---- options ---- */

static int unknown_option(const struct args *a, const char *word)
{
    const struct args_option *o;
    if (advice_for(a, word))
        return args_refuse(a, "unknown option: %s (%s)", word, advice_for(a, word));
    struct near near = near_to(word + strspn(word, "-"));
    for (unsigned i = 0; (o = option_at(a, i)); i++)
        near_try(&near, o->name);
    near_try(&near, "help");
    near_try(&near, "version");
    if (suggestion_for(a).replacement) /* It knows the meaning, and not only the spelling. */
        near.best = NULL;
    if (near.best)
        return args_refuse(a, "unknown option: %s (did you mean --%s?)", word, near.best);
    return args_refuse(a, "unknown option: %s", word);
}

/* A value for a message, in quotes. A long one is cut and gets its length. Control characters and
 * bytes that are not UTF-8 are written as \xe9. */
static void put_value(struct proto_text *t, const char *text)
{
    const size_t size = strlen(text);
    size_t at = 0;
    proto_text_put(t, "'");
    while (at < size && at < SHOWN_MAX) {
        uint32_t n = 1;
        while (n <= 4 && at + n <= size && !proto_utf8_clean((struct proto_str){text + at, n}))
            n++;
        if (n <= 4 && at + n <= size) {
            proto_text_raw(t, text + at, n);
            at += n;
        } else {
            proto_text_put(t, "\\x");
            proto_text_hex(t, (const uint8_t *)text + at++, 1);
        }
    }
    proto_text_put(t, at < size ? "...' (" : "'");
    if (at < size) {
        proto_text_uint(t, size);
        proto_text_put(t, " bytes)");
    }
}

static int read_value(struct args *a, const struct args_option *o, struct args_value *v)
{
    char expected[ARGS_EXPECTED_MAX] = "a text that is not empty", shown[4 * SHOWN_MAX + 40];
    struct proto_text t = proto_text_over(shown, sizeof shown);
    const char *text = o->plain ? proto_plain(proto_str_of(v->text), v->plain) : v->text;
    if (o->type ? o->type(o, text, &v->number, expected) : text[0] != '\0')
        return ARGS_RUN;
    put_value(&t, v->text);
    return args_refuse(a, "--%s %s: expected %s, not %s", o->name, o->value, expected, shown);
}

/* Documents turn "--" into a dash, and a blank into one that the shell does not split at. */
static int check_pasted(const struct args *a, const char *word)
{
    struct proto_str rest = proto_str_of(word);
    bool typographic = false;
    for (uint32_t n; (n = proto_plain_dash(rest)) > 0 || rest.p[0] == '-';) {
        typographic = typographic || n > 0;
        rest = proto_str_of(rest.p + (n > 0 ? n : 1));
    }
    const int name = (int)strspn(rest.p, "abcdefghijklmnopqrstuvwxyz0123456789-");
    const size_t blank = base_typed_blank(rest.p + name, rest.n - (size_t)name);
    if (name > 0 && typographic)
        return args_refuse(a, "%s begins with a typographic dash: type --%.*s", word, name, rest.p);
    if (name > 0 && blank > 1)
        return args_refuse(a, "a no-break space stands behind %.*s: type a plain blank",
                           (int)(rest.p - word) + name, word);
    return ARGS_RUN;
}

static int keep_value(struct args *a, const struct args_option *o, struct args_value *v,
                      const char *text)
{
    unsigned times = 1;
    for (unsigned i = 0; i < a->n_repeated; i++)
        times += a->repeated[i].option == o;
    const bool own = v >= a->value + count(a->program->common);
    if (v->given && o->repeat == 0 && own && a->program->strict)
        return args_refuse(a, "--%s is given twice", o->name);
    if (o->repeat > 0 && (times > o->repeat || a->n_repeated == ARGS_REPEATED_MAX))
        return args_refuse(a, "--%s is given more than %u times", o->name, times - 1);
    if (o->repeat > 0) {
        a->repeated[a->n_repeated].option = o;
        a->repeated[a->n_repeated++].text = text;
    }
    v->given = true;
    v->text = text;
    return read_value(a, o, v);
}

/* argv[*at] is an option; *at moves to its value, where that is a word of its own. */
static int read_option(struct args *a, const char *const *argv, int *at)
{
    const char *word = argv[*at], *name = word + 2, *equals = strchr(word, '=');
    size_t n = equals ? (size_t)(equals - name) : strlen(name);
    if (strcmp(word, "-h") == 0 || strcmp(word, "--help") == 0 || strcmp(word, "--version") == 0) {
        a->help = a->help || word[2] != 'v';
        a->version = a->version || word[2] == 'v';
        return ARGS_RUN;
    }
    int i = word[1] == '-' ? find(a, name, n) : -1;
    if (i < 0)
        return check_pasted(a, word) == ARGS_RUN ? unknown_option(a, word) : ARGS_WRONG;
    const struct args_option *o = option_at(a, (unsigned)i);
    struct args_value *v = &a->value[i];
    if (!o->value) {
        v->given = true;
        return equals ? args_refuse(a, "--%s takes no value", o->name) : ARGS_RUN;
    }
    if (equals)
        return keep_value(a, o, v, equals + 1);
    const char *next = argv[*at + 1];
    if (!next || strncmp(next, "--", 2) == 0)
        return args_refuse(a, "--%s %s: the value is missing", o->name, o->value);
    ++*at;
    return keep_value(a, o, v, next);
}

/* A word too many. If the operand is an option with a typographic dash, that is the cause. */
static int unexpected(const struct args *a, const char *word)
{
    if (check_pasted(a, word) != ARGS_RUN ||
        (a->operand && check_pasted(a, a->operand) != ARGS_RUN))
        return ARGS_WRONG;
    return args_refuse(a, "unexpected argument: %s", word);
}

/* An option that may be left out takes only the first word. A later one is more likely the rest of a
 * value, as in `--limit 1 000`. */
static int keep_operand(struct args *a, const char *word, bool is_first)
{
    const char *name = a->command->operand;
    const struct args_option *o;
    for (unsigned i = 0; (o = option_at(a, i)); i++) {
        if (!o->is_operand || a->value[i].given || !(is_first || o->required))
            continue;
        if (proto_plain_dash(proto_str_of(word)) > 0)
            return unexpected(a, word);
        return keep_value(a, o, &a->value[i], word);
    }
    if (!name || (a->operand && !strstr(name, "...")))
        return unexpected(a, word);
    if (a->n_operands == ARGS_OPERANDS_MAX)
        return args_refuse(a, "%s: at most %d are allowed", name, ARGS_OPERANDS_MAX);
    a->operands[a->n_operands++] = word;
    a->operand = a->operands[0];
    return ARGS_RUN;
}

static int read_words(struct args *a)
{
    const char *const *argv = a->rest;
    bool options = true;
    for (int at = 0, rv = ARGS_RUN; argv[at]; at++) {
        if (options && strcmp(argv[at], "--") == 0)
            options = false;
        else if (options && argv[at][0] == '-' && argv[at][1] != '\0')
            rv = read_option(a, argv, &at);
        else
            rv = keep_operand(a, argv[at], at == 0);
        if (rv != ARGS_RUN)
            return rv;
    }
    return ARGS_RUN;
}

/* Presets take the place of what is not given; what must be given and is not is refused. */
static int complete(struct args *a)
{
    const struct args_option *o;
    const char *operand = a->command->operand;
    for (unsigned i = 0; (o = option_at(a, i)); i++) {
        struct args_value *v = &a->value[i];
        if (o->required && !v->given)
            return args_refuse(a, "--%s %s is missing", o->name, o->value);
        if (o->preset && !v->given) {
            v->text = o->preset;
            CHECK(read_value(a, o, v) == ARGS_RUN);
        }
    }
    if (operand && operand[0] != '[' && !a->operand)
        return args_refuse(a, "%s is missing", operand);
    return ARGS_RUN;
}

/* ---- the command ---- */

static int unknown_command(const struct args *a, const char *word)
{
    if (check_pasted(a, word) != ARGS_RUN)
        return ARGS_WRONG;
    if (advice_for(a, word))
        return args_refuse(a, "unknown command: %s (%s)", word, advice_for(a, word));
    struct near near = near_to(word);
    for (const struct args_command *const *c = a->command->commands; *c; c++)
        near_try(&near, (*c)->name);
    const struct args_suggestion s = suggestion_for(a);
    if (s.replacement)
        near.best = s.replacement;
    if (near.best && near.best[0]) /* No word replaces one that is only in the wrong place. */
        return args_refuse(a, "unknown command: %s (did you mean %s?)", word, near.best);
    if (advice_for(a, "*"))
        return args_refuse(a, "unknown command: %s (%s)", word, advice_for(a, "*"));
    return args_refuse(a, "unknown command: %s", word);
}

static int missing_command(const struct args *a, const char *word)
{
    char names[256];
    struct proto_text t = proto_text_over(names, sizeof names);
    if (word)
        return args_refuse(a, "options stand after the command: %s", word);
    for (const struct args_command *const *c = a->command->commands; *c; c++) {
        proto_text_put(&t, c == a->command->commands ? "" : c[1] ? ", " : " or ");
        proto_text_put(&t, (*c)->name);
    }
    return args_refuse(a, "a command is missing: %s", names);
}

static const struct args_command *command_called(const struct args *a, const char *word)
{
    const struct args_command *const *c = a->command->commands;
    while (*c && strcmp((*c)->name, word) != 0)
        c++;
    return *c;
}

static const struct args_command *find_command(const struct args *a, const char *word)
{
    const struct args_command *found = command_called(a, word);
    for (const struct args_alias *alias = a->program->aliases; alias && alias->word; alias++)
        if (!found && strcmp(alias->word, word) == 0)
            found = command_called(a, alias->means);
    return found;
}

/* Follows the first words of a->rest through the tables, and takes them off. */
static int read_command(struct args *a)
{
    for (const char *word; a->command->commands && (word = *a->rest) && word[0] != '-'; a->rest++) {
        const bool wants_all = a->help && strcmp(word, "all") == 0 && !command_called(a, word);
        if (strcmp(word, "help") == 0 || wants_all) {
            a->help_all = wants_all;
            a->help = true;
            continue;
        }
        const struct args_command *c = find_command(a, word);
        if (!c)
            return unknown_command(a, word);
        size_t n = strlen(a->path);
        (void)snprintf(a->path + n, sizeof a->path - n, " %s", c->name);
        a->command = c;
    }
    return ARGS_RUN;
}

/* A group of commands understands --help and --version alone. */
static int read_group(struct args *a)
{
    const char *word = a->rest[0];
    if (word && (strcmp(word, "-h") == 0 || strcmp(word, "--help") == 0))
        a->help = true;
    else if (word && strcmp(word, "--version") == 0)
        a->version = true;
    return a->help || a->version ? ARGS_RUN : missing_command(a, word);
}

static int read_rest(struct args *a)
{
    const int rv = read_command(a);
    if (rv != ARGS_RUN)
        return rv;
    return a->command->run ? read_words(a) : read_group(a);
}

bool args_try(struct args *a, const struct args *from, const char *const *words)
{
    *a = (struct args){
        .program = from->program, .command = from->command, .rest = words, .quiet = true};
    memcpy(a->path, from->path, sizeof a->path);
    return read_rest(a) == ARGS_RUN;
}

static void put_version(const struct args_program *program)
{
    (void)printf("%s %s", program->command.name, program->version);
    if (args_commit)
        (void)printf(" (%s)", args_commit);
    (void)putchar('\n');
}

/* --help=FORM */
static int put_form(const struct args *a, const char *form)
{
    if (strcmp(form, "man") == 0)
        args_man(a->program);
    else if (!args_completion(a->program, form))
        return args_refuse(a, "--help=FORM: expected man, bash, zsh or fish");
    return fflush(stdout) == 0 ? 0 : ARGS_WRONG;
}

int args_read(struct args *a, const struct args_program *program, int argc, char **argv)
{
    *a = (struct args){.program = program, .command = &program->command};
    (void)snprintf(a->path, sizeof a->path, "%s", program->command.name);
    for (int i = 1; i < argc; i++) /* first, because it also holds for errors */
        a->json = a->json || strcmp(argv[i], "--json") == 0;
    if (argc == 2 && strncmp(argv[1], "--help=", 7) == 0)
        return put_form(a, argv[1] + 7);
    if (argc == 1 && program->overview) {
        (void)fputs(program->overview, stderr);
        return ARGS_WRONG;
    }
    a->rest = (const char *const *)argv + 1;
    const int rv = read_rest(a);
    if (rv != ARGS_RUN)
        return rv;
    if (!a->help && !a->version)
        return complete(a);
    if (a->help && !a->help_all && program->overview && a->command == &program->command)
        (void)fputs(program->overview, stdout);
    else if (a->help)
        args_help(a);
    else
        put_version(program);
    return fflush(stdout) == 0 ? 0 : ARGS_WRONG;
}

/* ---- what was read ---- */

const char *args_text(const struct args *a, const char *name)
{
    const struct args_value *v = &a->value[find_known(a, name)];
    return v->plain[0] ? v->plain : v->text;
}

int64_t args_number(const struct args *a, const char *name)
{
    return a->value[find_known(a, name)].number;
}

bool args_given(const struct args *a, const char *name)
{
    return a->value[find_known(a, name)].given;
}

const char *args_next(const struct args *a, const char *name, unsigned *at)
{
    const struct args_option *o = option_at(a, (unsigned)find_known(a, name));
    while (*at < a->n_repeated && a->repeated[*at].option != o)
        ++*at;
    return *at < a->n_repeated ? a->repeated[(*at)++].text : NULL;
}
