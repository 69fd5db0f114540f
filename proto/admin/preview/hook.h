/* SPDX-License-Identifier: Apache-2.0
 * A *hook* adds the effects of one command to its preview (preview.h), or refuses the command. The
 * hooks are listed in hooks.c. This header is private to proto/admin.
 *
 * A hook does not wait for the ledger. preview_ask() returns at once, with a code other than
 * PROTO_OK if the answer is not there yet. Whatever the hook then does to the effects, to `after`
 * and to the refusal is discarded, and the hook runs again from its start when the answer has come.
 * So one check covers both a query that is under way and one that has failed:
 *
 *     const struct preview_rows *limits = preview_about(p, PROTO_QUERY_limits, whose);
 *     if (limits->code != PROTO_OK)
 *         return;
 *     PREVIEW_EACH (row, limits)
 *         ... row.limits.rpm ...
 *
 * Each query is sent once for all hooks. Every real change waits for these queries, so ask only if
 * the request can have the effect. A request about one key must not list all keys or all rules.
 * A hook may amend p->command, but only if p->waits is false.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PREVIEW_HOOK_H
#define HOLDFAST_PROTO_ADMIN_PREVIEW_HOOK_H

#include "proto/admin/notice.h"
#include "proto/admin/preview/preview.h"

enum {
    PREVIEW_MS = 8000,            /* A preview sends no further query after this time. */
    PREVIEW_BYTES_MAX = 16 << 20, /* It keeps so many bytes of rows. Further queries fail. */
    PREVIEW_EFFECTS_MAX = 50, /* Further effects are left out, unless they are the first to ask. */
    PREVIEW_TEXT_MAX = 1024,  /* The bytes of an effect's text. */
};

/* The kinds of effects. */
#define PREVIEW_COUNT "count"             /* A budget's counter gets another value. */
#define PREVIEW_ALLOWANCE "allowance"     /* Somebody may spend or call more, or less. */
#define PREVIEW_RULE_ENDS "rule_ends"     /* A rule no longer binds somebody. */
#define PREVIEW_ACCESS_ENDS "access_ends" /* A key, a token or a link stops working. */
#define PREVIEW_CANNOT_WORK "cannot_work" /* A setting will not do what it says. */

/* The answer to one query. Its rows and their texts live as long as the task. */
struct preview_rows {
    unsigned code; /* PROTO_OK, the ledger's refusal, or ADMIN_NO_ANSWER. Only OK has rows. */
    uint32_t n;
    /* Only queries.c uses these fields. */
    struct proto_query_head head;
    struct proto_str question; /* The encoded query. */
    bool first_only;
    struct base_buf encoded; /* A struct proto_str for each row. */
    struct preview_rows *next;
};

struct admin_preview;
typedef void preview_hook(struct admin_preview *p);

struct admin_preview {
    struct admin_task *task;
    struct proto_command *command;
    yyjson_mut_doc *doc;
    /* The record, as a row of its noun's list. `before` is all zero unless `existed` is set. `after`
     * has the request's values. A hook corrects it if the ledger changes further fields. */
    union admin_row before, after;
    bool existed;
    bool vanishes; /* The record has no row afterwards. */
    bool waits;    /* The running hook has asked for an answer that is not there yet. */

    /* Hooks do not use these fields. */
    admin_stage *send;
    const struct admin_operation *whole; /* With admin_preview_part: the task's own operation. */
    const struct admin_field *columns;   /* Of the record. NULL: it could not be read. */
    unsigned done;                       /* The number of hooks that have finished. */
    yyjson_mut_val *effects;
    yyjson_mut_val *told; /* The answer's copy of `effects`, to which the advice adds. */
    bool asks;            /* One of the effects does. */
    struct {
        int status;
        const char *code, *why;
    } refusal;
    struct preview_rows *answers, *asked;
    struct proto_query question; /* The query of `asked`. */
    admin_stage *then;
    size_t bytes;
    uint64_t until_ms;
    unsigned patience; /* A query is repeated so often if the usage store is busy. */
    bool silent;       /* The ledger has failed to answer, so nothing more is asked. */
};

/* Returns whether the command, which has the field `given`, sets this field. */
#define PREVIEW_GIVES(p, message, field)                                                           \
    proto_is_given((p)->command->body.message.given, offsetof(struct proto_##message##_nth, field))
/* Expands a struct proto_str to the two arguments that the format "%.*s" takes. */
#define PREVIEW_STR(s) (int)(s).n, (s).n > 0 ? (s).p : ""

/* ---- queries.c ---- */

/* These return all pages of the answer, and never NULL. */
const struct preview_rows *preview_ask(struct admin_preview *p, const struct proto_query *query);
const struct preview_rows *preview_list(struct admin_preview *p, uint8_t query_kind);
/* Asks for the rules of one subject, and the wider ones (proto/message/hint.h). */
const struct preview_rows *preview_about(struct admin_preview *p, uint8_t query_kind,
                                         struct admin_subject whose);
/* Asks for the first row only. */
const struct preview_rows *preview_first(struct admin_preview *p, struct proto_query_head query);
/* Decodes a row. Returns false if there are not so many. */
bool preview_row(const struct preview_rows *rows, uint32_t index, union admin_row *row);
/* Declares `row`, a union admin_row, and loops over the rows. `break` does not end the loop. */
#define PREVIEW_EACH(row, rows)                                                                    \
    for (uint32_t row##_index = 0; row##_index < (rows)->n; row##_index++)                         \
        for (union admin_row row, *row##_once = &(row);                                            \
             row##_once != NULL && preview_row(rows, row##_index, &(row)); row##_once = NULL)

/* These read one record by its number. They return false if it is unknown, or not there yet. */
bool preview_key(struct admin_preview *p, uint32_t number, struct proto_key_row *key);
bool preview_team(struct admin_preview *p, uint32_t number, struct proto_team_row *team);
bool preview_member(struct admin_preview *p, uint32_t number, struct proto_member_row *member);

/* Sends the query that a hook waits for, and then runs the stage `then`. */
void preview_fetch(struct admin_preview *p, admin_stage *then);

/* ---- effects.c ---- */

/* Adds an effect. Its text is whole sentences in the present tense, such as "The raise of $2.00
 * ends.", because it is shown before a change and after it. */
__attribute__((format(printf, 3, 4))) void
preview_effect(struct admin_preview *p, const struct admin_notice *effect, const char *format, ...);
/* Refuses the command, in a dry run and in a real one. `code` is a static text. */
__attribute__((format(printf, 4, 5))) void
preview_refuse(struct admin_preview *p, int status, const char *code, const char *format, ...);
/* Refuses a dry run as the ledger will refuse the command. A real run is left to the ledger. */
void preview_foresee(struct admin_preview *p, unsigned code);

/* ---- records.c, rights.c, changes.c ---- */

/* Fills in `existed`, `before`, `after`, `vanishes` and `columns`. */
preview_hook preview_find_record;
/* Refuses a dry run that the sender could not run for real. */
preview_hook preview_check_rights;
/* Copies the fields that the command gives into the columns of `after` that have their names. */
void preview_merge(struct admin_preview *p);
/* Returns the list `changes`. */
yyjson_mut_val *preview_changes(struct admin_preview *p);

/* ---- guardrail_effects.c ---- */

enum { PREVIEW_CHECKS_TEXT = 256 };
/* Writes a set of detectors as "personal data and secrets", and returns the list of their names. */
yyjson_mut_val *preview_name_checks(yyjson_mut_doc *doc, uint32_t set,
                                    char text[PREVIEW_CHECKS_TEXT]);

/* ---- hooks.c ---- */

/* Returns the command's hook with this index, or NULL after its last one. */
preview_hook *preview_hook_of(unsigned command, unsigned index);

#endif
