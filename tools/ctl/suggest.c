/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/suggest.h"

#include "proto/args/near.h"
#include "proto/base/shell.h"
#include "proto/base/terminal.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"
#include "proto/wire/wire.h"

#include <ctype.h>
#include <stdio.h>

/* With more arguments, or a longer one, only the help is suggested. */
enum { ARGUMENTS_MAX = 40, ARGUMENT_BYTES = 150 };
enum { LINE_WORDS = 3 * ARGUMENTS_MAX + 16 }; /* A correction makes at most three words of one. */

enum intent { SAME, MAKE, CHANGE, END, READ };

/* The verbs that people try, and those that a group of commands may have for them, the best first. */
static const struct {
    enum intent intent;
    const char *tried, *known;
} verbs[] = {
    {MAKE, "add create invite make new put", "create add invite make put set"},
    {CHANGE, "change edit modify put set update", "set put"},
    {END, "del delete remove revoke rm", "delete remove revoke"},
    {READ, "describe get list ls show", "list show"},
};
enum { VERB_KINDS = sizeof verbs / sizeof *verbs };

/* A command line that is being built. Its words follow those of refused->path. */
struct line {
    const struct args *refused;
    const struct args_command *command;
    enum intent intent;
    const char *replacement; /* of the first wrong word; NULL: no word was wrong */
    const char *words[LINE_WORDS + 1];
    unsigned n, n_path; /* The first n_path words name the command. */
    char scope[ARGS_PATH_MAX], operand_option[ARGS_PATH_MAX]; /* `words` may point to these. */
};

static bool is_one_of(struct proto_str word, const char *words, char separator)
{
    for (struct proto_str rest = proto_str_of(words); rest.n > 0;)
        if (proto_str_eq(proto_str_take(&rest, separator), word))
            return true;
    return false;
}

static void add(struct line *l, const char *word)
{
    l->words[l->n++] = word;
    l->words[l->n] = NULL;
}

static void replace(struct line *l, const char *known)
{
    if (l->replacement == NULL)
        l->replacement = known;
}

/* ---- options ---- */

/* Returns "team" for --team and --team=x, and "" for a word that is no option. */
static struct proto_str option_name(const char *word)
{
    if (strncmp(word, "--", 2) != 0)
        return proto_str_of("");
    return (struct proto_str){word + 2, (uint32_t)strcspn(word + 2, "=")};
}

static const struct args_option *option_called(const struct line *l, struct proto_str name)
{
    for (const struct args_option *o = l->command->options; o != NULL && o->name != NULL; o++)
        if (proto_str_is(name, o->name))
            return o;
    return NULL;
}

static bool takes(const struct line *l, const char *name)
{
    return option_called(l, proto_str_of(name)) != NULL;
}

static bool gives(const char *const *words, const char *name)
{
    for (; *words != NULL; words++)
        if (proto_str_is(option_name(*words), name))
            return true;
    return false;
}

static bool gives_other_scope(const char *const *words, struct proto_str scope)
{
    for (; *words != NULL; words++) {
        if (!proto_str_is(option_name(*words), "scope"))
            continue;
        const char *equals = strchr(*words, '=');
        const char *value = equals != NULL ? equals + 1 : words[1];
        return value == NULL || !proto_str_is(scope, value);
    }
    return false;
}

/* Returns whether --NAME stands for --scope NAME --subject, as in `budget put --team research`. */
static bool names_scope(const struct line *l, const char *const *arguments, struct proto_str name)
{
    const struct args_option *scope = option_called(l, proto_str_of("scope"));
    if (scope == NULL || l->scope[0] != '\0' || proto_str_is(name, "org"))
        return false;
    if (gives(arguments, "subject") || gives(arguments, "budget") ||
        gives_other_scope(arguments, name))
        return false;
    return takes(l, "subject") && is_one_of(name, scope->value, '|');
}

/* A record's name has the option --name, --label, or the record's own noun. */
static const struct args_option *option_for_name(const struct line *l, struct proto_str name)
{
    if (!is_one_of(name, "name label", ' ') || option_called(l, name) != NULL)
        return NULL;
    for (const struct args_option *o = l->command->options; o != NULL && o->name != NULL; o++)
        if (o->is_operand)
            return o;
    return NULL;
}

static void add_argument(struct line *l, const char *const *arguments, const char *word)
{
    const struct proto_str name = option_name(word);
    const struct args_option *naming = option_for_name(l, name);
    if (names_scope(l, arguments, name)) {
        (void)snprintf(l->scope, sizeof l->scope, "%.*s", (int)name.n, name.p);
        if (!gives(arguments, "scope")) {
            add(l, "--scope");
            add(l, l->scope);
        }
        add(l, "--subject");
        replace(l, "subject");
    } else if (naming != NULL) {
        (void)snprintf(l->operand_option, sizeof l->operand_option, "--%s", naming->name);
        add(l, l->operand_option);
        replace(l, naming->name);
    } else {
        add(l, word);
        return;
    }
    if (name.p[name.n] == '=')
        add(l, name.p + name.n + 1);
}

/* `budget put` makes a further budget, unless it is told which one to change. */
static void name_budget(struct line *l)
{
    const char **first = &l->words[l->n_path];
    if (gives(l->words, "budget") || gives(l->words, "update") || gives(l->words, "help"))
        return;
    if (gives(l->words, "scope") || gives(l->words, "template")) {
        if (l->intent == CHANGE)
            add(l, "--update");
    } else if (l->intent == MAKE) {
        add(l, "--scope");
        add(l, "org");
    } else if (l->intent == CHANGE && *first != NULL && **first != '-') {
        memmove((void *)(first + 1), (const void *)first, (l->n - l->n_path + 1) * sizeof *first);
        *first = "--budget";
        l->n++;
    } else if (l->intent == CHANGE) {
        add(l, "--budget");
        add(l, "NAME");
    }
}

static bool add_arguments(struct line *l, const char *const *arguments)
{
    for (unsigned i = 0; arguments[i] != NULL; i++) {
        const struct proto_str word = proto_str_of(arguments[i]);
        if (i == ARGUMENTS_MAX || word.n > ARGUMENT_BYTES || !proto_utf8_clean(word))
            return false;
        add_argument(l, arguments, word.p);
    }
    if (takes(l, "budget") && takes(l, "scope") && takes(l, "update"))
        name_budget(l);
    return true;
}

/* ---- writing a line ---- */

/* An option that a file can also give may have a secret, which must not get into a log. */
static bool hides_value(const struct line *l, const char *word)
{
    const struct proto_str name = option_name(word);
    char file_option[ARGUMENT_BYTES + sizeof "-file"];
    (void)snprintf(file_option, sizeof file_option, "%.*s-file", (int)name.n, name.p);
    return takes(l, file_option) && !base_is_for_person(STDERR_FILENO);
}

/* A URL can have a password, and somebody may paste a whole key in place of its name. */
static void put_word(struct proto_text *t, const char *word)
{
    static const char *const before_secret[] = {"://", "-hf-", NULL};
    size_t n = strlen(word);
    for (const char *const *mark = before_secret; *mark != NULL; mark++) {
        const char *at = memmem(word, n, *mark, strlen(*mark));
        if (at != NULL && !base_is_for_person(STDERR_FILENO))
            n = (size_t)(at - word) + strlen(*mark);
    }
    char shown[ARGUMENT_BYTES + sizeof "..."];
    (void)snprintf(shown, sizeof shown, "%.*s%s", (int)n, word, word[n] != '\0' ? "..." : "");
    proto_text_printf(t, " %s", base_shell_word(shown).text);
}

static void put_words(struct proto_text *t, const struct line *l)
{
    proto_text_put(t, l->refused->path);
    for (unsigned i = 0; i < l->n; i++) {
        const char *word = l->words[i];
        if (!hides_value(l, word)) {
            put_word(t, word);
            continue;
        }
        proto_text_printf(t, " %.*s ...", (int)strcspn(word, "="), word);
        if (strchr(word, '=') == NULL)
            i++;
    }
}

static void put_missing(struct proto_text *t, const struct args *parsed)
{
    const struct args_command *command = parsed->command;
    if (command->operand != NULL && command->operand[0] != '[' && parsed->operand == NULL)
        proto_text_printf(t, " %s", command->operand);
    for (const struct args_option *o = command->options; o != NULL && o->name != NULL; o++) {
        if (!o->required || args_given(parsed, o->name))
            continue;
        proto_text_printf(t, " --%s ", o->name);
        for (const char *letter = o->name; *letter != '\0'; letter++)
            proto_text_printf(t, "%c", toupper((unsigned char)*letter));
    }
}

/* Adds the line with these arguments, if it corrects something and the parser accepts it. */
static bool offer(struct line l, const char *const *arguments, struct args_suggestion *out)
{
    char text[sizeof out->lines / 2];
    struct proto_text t = proto_text_over(text, sizeof text);
    struct args parsed;
    l.n_path = l.n;
    if (!add_arguments(&l, arguments) || l.replacement == NULL)
        return false;
    if (!args_try(&parsed, l.refused, l.words))
        return false;
    proto_text_put(&t, "  ");
    put_words(&t, &l);
    if (!parsed.help)
        put_missing(&t, &parsed);
    proto_text_put(&t, "\n");
    if (t.full)
        return false;
    const size_t used = strlen(out->lines);
    if (used == 0)
        out->replacement = l.replacement;
    if (strcmp(out->lines, text) != 0)
        (void)snprintf(out->lines + used, sizeof out->lines - used, "%s", text);
    return true;
}

/* ---- commands ---- */

static const struct args_command *command_called(const struct line *l, struct proto_str name)
{
    const struct args_command *const *c = l->command->commands;
    while (*c != NULL && !proto_str_is(name, (*c)->name))
        c++;
    return *c;
}

static const struct args_command *command_near(const struct line *l, const char *word)
{
    struct near near = near_to(word);
    for (const struct args_command *const *c = l->command->commands; *c != NULL; c++)
        near_try(&near, (*c)->name);
    if (near.best == NULL)
        return NULL;
    return command_called(l, proto_str_of(near.best));
}

static struct line with_command(struct line l, const struct args_command *command,
                                const char *typed)
{
    if (strcmp(command->name, typed) != 0)
        replace(&l, command->name);
    add(&l, command->name);
    l.command = command;
    return l;
}

static void offer_help(const struct line *l, struct args_suggestion *out)
{
    if (out->replacement == NULL)
        (void)offer(*l, (const char *const[]){"--help", NULL}, out);
}

/* `put` may mean to make or to change, so it can get two suggestions. Returns false if the group
 * has no verb with the meaning of `typed`. */
static bool offer_verbs(const struct line *group, const char *typed, const char *const *arguments,
                        struct args_suggestion *out)
{
    const struct args_command *best = NULL;
    for (unsigned i = 0; i < VERB_KINDS; i++) {
        if (!is_one_of(proto_str_of(typed), verbs[i].tried, ' '))
            continue;
        for (struct proto_str known = proto_str_of(verbs[i].known); known.n > 0;) {
            const struct args_command *verb = command_called(group, proto_str_take(&known, ' '));
            if (verb == NULL)
                continue;
            if (best == NULL)
                best = verb;
            struct line l = with_command(*group, verb, typed);
            l.intent = verbs[i].intent;
            if (offer(l, arguments, out))
                break;
        }
    }
    if (best != NULL) {
        const struct line l = with_command(*group, best, typed);
        offer_help(&l, out);
    }
    return best != NULL;
}

static bool is_verb(const char *word)
{
    for (unsigned i = 0; i < VERB_KINDS; i++)
        if (is_one_of(proto_str_of(word), verbs[i].tried, ' '))
            return true;
    return false;
}

static bool is_command_word(const struct line *l, const char *word)
{
    return l->command->commands != NULL && word != NULL && word[0] != '-';
}

/* Follows the verb `typed` of the group in `l`. */
static void follow_verb(struct line l, const char *typed, const char *const *arguments,
                        struct args_suggestion *out)
{
    const struct args_command *verb = command_called(&l, proto_str_of(typed));
    if (verb == NULL && offer_verbs(&l, typed, arguments, out))
        return;
    if (verb == NULL)
        verb = command_near(&l, typed);
    if (verb != NULL)
        l = with_command(l, verb, typed);
    if (verb == NULL || !offer(l, arguments, out))
        offer_help(&l, out);
}

/* A plural without a verb, as `keys`, asks for the list. */
static bool asks_for_list(const struct args_command *group, const char *noun)
{
    const size_t n = strlen(group->name);
    return group->commands != NULL && strncmp(noun, group->name, n) == 0 &&
           strcmp(noun + n, "s") == 0;
}

/* The first word is wrong. It is a verb in `create team`, and a misspelt noun in `teams list`. */
static void follow_noun(struct line l, const char *const *words, struct args_suggestion *out)
{
    const bool verb_is_first = is_verb(words[0]) && is_command_word(&l, words[1]);
    const char *noun = words[0], *verb = words[1];
    if (verb_is_first) {
        noun = words[1];
        verb = words[0];
    }
    const struct args_command *group = command_called(&l, proto_str_of(noun));
    if (group == NULL)
        group = command_near(&l, noun);
    if (group == NULL)
        return;
    if (verb_is_first)
        replace(&l, "");
    l = with_command(l, group, noun);
    if (is_command_word(&l, verb))
        follow_verb(l, verb, words + 2, out);
    else if (!verb_is_first && asks_for_list(group, noun))
        follow_verb(l, "list", words + 1, out);
    else if (verb_is_first || !offer(l, words + 1, out))
        offer_help(&l, out);
}

void ctl_suggest(const struct args *refused, struct args_suggestion *out)
{
    const char *const *words = refused->rest;
    struct line l = {.refused = refused, .command = refused->command};
    if (!is_command_word(&l, words[0]))
        (void)offer(l, words, out);
    else if (l.command == &refused->program->command)
        follow_noun(l, words, out);
    else
        follow_verb(l, words[0], words + 1, out);
}
