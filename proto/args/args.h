/* SPDX-License-Identifier: Apache-2.0
 * Command lines. A program describes its commands and their options in tables. This module reads
 * argv by the tables, says what is wrong with it, and writes the help. Main thread, at start.
 *
 *   PROGRAM [COMMAND]... [--NAME VALUE | --NAME=VALUE | --FLAG | OPERAND]...
 *
 * - Options stand after the command. --help, -h and --version are known everywhere.
 * - PROGRAM --help=man writes the man page. --help=bash, =zsh and =fish write a completion.
 * - A word that begins with "--" is never taken for a value; write --NAME=--x. A lone "--" ends the
 *   options.
 * - Blanks around a number, a time, a word or a UUID do not count, nor does its letter case.
 * - Of an option that is given twice, the last value counts; but see `repeat` and `strict`.
 * - An error is a line on stderr. With --json it is an object on stdout, too:
 *   {"error": {"code": "usage", "message": "..."}}.
 *
 * The names of options in args_text() and its neighbours must be in the table: any other aborts.
 */
#ifndef HOLDFAST_PROTO_ARGS_ARGS_H
#define HOLDFAST_PROTO_ARGS_ARGS_H

#include "proto/text/plain.h"

enum {
    ARGS_RUN = -1,  /* no exit status: the command is to be run */
    ARGS_WRONG = 2, /* exit status: the command line cannot be understood */
    ARGS_OPTIONS_MAX = 48,
    ARGS_REPEATED_MAX = 64, /* values of all options that may be given several times */
    ARGS_OPERANDS_MAX = 1000,
    ARGS_EXPECTED_MAX = 160,
    ARGS_PATH_MAX = 64,
    ARGS_SUGGESTION_MAX = 2048,
};

struct args;
struct args_option;

/* Reads one value. false: `expected` says what it should be, as in "a number from 1 to 9". */
typedef bool args_type(const struct args_option *option, const char *text, int64_t *number,
                       char expected[ARGS_EXPECTED_MAX]);

/* {"timeout", "SECONDS", .help = "how long to wait", ARGS_TIME(1000, 60000), .preset = "10"}. A
 * table of options ends with {0}. */
struct args_option {
    const char *name;   /* without the dashes */
    const char *value;  /* what the help calls its value, as in "FILE"; NULL: a flag */
    const char *help;   /* completes "--name FILE  ..."; no full stop */
    args_type *type;    /* NULL: any text that is not empty */
    int64_t min, max;   /* for the type */
    const char *preset; /* the value where none is given; the help shows it */
    unsigned repeat;    /* how many values it takes; 0: one */
    bool required;
    /* The command's operand may give the value: `revoke NAME` means `revoke --key NAME`. */
    bool is_operand;
    bool plain;     /* the type and args_text() get the value as proto_plain() writes it */
    const void *of; /* for the type */
};

/* Types, with their limits: `.type = args_type_number, .min = 1, .max = 9` is ARGS_NUMBER(1, 9). */
args_type args_type_number, args_type_time, args_type_text, args_type_word, args_type_yes_no,
    args_type_money, args_type_uuid, args_type_date;
#define ARGS_NUMBER(least, most) .type = args_type_number, .min = (least), .max = (most)
/* A time in milliseconds: "90s", "1.5m", "2h", "3d", "20ms". A bare number is in the unit that the
 * option's `value` names: MS, else seconds. */
#define ARGS_TIME(least_ms, most_ms) .type = args_type_time, .min = (least_ms), .max = (most_ms)
/* UTF-8 without control characters, of so many bytes. */
#define ARGS_TEXT(least, most) .type = args_type_text, .min = (least), .max = (most)
/* One of the words in the option's `value`, as in "402|429". */
#define ARGS_WORD .type = args_type_word, .plain = true
#define ARGS_YES_NO .type = args_type_yes_no            /* 1 or 0 */
#define ARGS_MONEY .type = args_type_money              /* dollars, not negative, in nano-dollars */
#define ARGS_UUID .type = args_type_uuid, .plain = true /* args_text() has it; no number */
#define ARGS_DATE .type = args_type_date                /* as args_date_parse() */

/* "2026-11-22" or an RFC 3339 time, whose seconds may be left out, in microseconds since 1970.
 * false: not such a text. */
bool args_date_parse(const char *text, int64_t *us);
/* "90s", "1.5m", "2h", "3d", "20ms", "30 days". unit: of a bare number; "": it needs one. */
bool args_span_parse(const char *text, const char *unit, double *ms);

struct args_exit {
    int status;
    const char *meaning; /* NULL: the end of the table */
};

/* A command that is run, or a group of them, or both: the commands then only refine it. */
struct args_command {
    const char *name;
    const char *summary;                            /* one sentence */
    int (*run)(void *ctx, const struct args *args); /* the program's exit status; NULL: a group */
    const struct args_option *options;              /* NULL: none */
    const char *operand; /* "FILE"; "[FILE]": it may be left out; "FILE...": many; NULL: none */
    const struct args_command *const *commands; /* ended by NULL; NULL: none */
    const char *notes;                          /* more for the help; NULL: none */
    const char *example;                        /* a command line or more, one a line */
    const struct args_exit *exits;              /* NULL: the program's */
};

/* A command or "--option" that people try although the program lacks it. Words of the command
 * line may stand before it, as in "key show" and "key set --budget". A "*" stands for any
 * command that resembles none of its group. */
struct args_elsewhere {
    const char *word; /* NULL ends a table */
    const char *advice;
};

/* A group of commands that lacks the command `word` runs its command `means` instead. */
struct args_alias {
    const char *word, *means; /* NULL ends a table */
};

/* What a refused command line probably meant. All zero: nothing is known. */
struct args_suggestion {
    const char *replacement; /* the name of the command or option for the first wrong word */
    char lines[ARGS_SUGGESTION_MAX]; /* whole commands, each as an indented line */
};
typedef void args_suggester(const struct args *refused, struct args_suggestion *out);

struct args_program {
    struct args_command command;            /* its name is the program's */
    const struct args_elsewhere *elsewhere; /* NULL: none */
    const struct args_alias *aliases;       /* NULL: none */
    args_suggester *suggest;                /* NULL: none */
    const char *version;
    /* If set, --help and the bare program show this text. Only "help all" shows the whole help,
     * with `common` and `exits`. */
    const char *overview;
    const struct args_option *common; /* options of every command; NULL: none */
    const struct args_exit *exits;
    bool strict;      /* a second value for a command's own option is refused */
    bool tells_cause; /* an error's object also has "result": "failed" and "cause" */
};

struct args_value {
    const char *text; /* NULL: not given, and there is no preset */
    int64_t number;
    bool given; /* on the command line */
    char plain[PROTO_PLAIN_MAX];
};

struct args {
    const struct args_program *program;
    const struct args_command *command; /* what is to be run */
    char path[ARGS_PATH_MAX];           /* "holdfast-ledger backup" */
    const char *const *rest;            /* the words behind those of `path`, ended by NULL */
    bool quiet;                         /* errors are not printed */
    const char *operand;                /* NULL: not given */
    bool json;                          /* --json stands on the command line */
    bool help, help_all, version;
    struct args_value value[ARGS_OPTIONS_MAX]; /* the common options', then the command's */
    struct {
        const struct args_option *option;
        const char *text;
    } repeated[ARGS_REPEATED_MAX];
    unsigned n_repeated;
    const char *operands[ARGS_OPERANDS_MAX]; /* `operand` is the first */
    unsigned n_operands;
};

/* Returns ARGS_RUN: call args->command->run. Else it has printed help, version or an error, and the
 * program ends with the status that is returned. `args` keeps pointers into argv. */
int args_read(struct args *args, const struct args_program *program, int argc, char **argv)
    __attribute__((warn_unused_result));

/* Reads `words` in the place of from->rest, and prints nothing. Returns whether they are right,
 * although required options may be missing. */
bool args_try(struct args *args, const struct args *from, const char *const *words);

const char *args_text(const struct args *args, const char *name); /* NULL: none, and no preset */
int64_t args_number(const struct args *args, const char *name);   /* 0: none, and no preset */
bool args_given(const struct args *args, const char *name);
/* The values of an option that may be given several times, one a call; NULL: no more. *at begins
 * with 0. */
const char *args_next(const struct args *args, const char *name, unsigned *at);

/* Says that the command line is wrong, what it may have meant, and where its help is. Returns
 * ARGS_WRONG. */
int args_refuse(const struct args *args, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Says why a command failed, on stderr and, with --json, on stdout. code: a word for machines. */
void args_error(const struct args *args, const char *code, const char *message);

/* Writes the help of args->command to stdout. */
void args_help(const struct args *args);

#endif
