/* SPDX-License-Identifier: Apache-2.0
 * An *org file* describes the rules of one organisation in YAML (docs/guides/org-file.md). It has
 * sections, such as `budgets`, and each section is a list of records.
 *
 * A record's values are in canonical form, whether they come from a file or from the ledger: every
 * field is present, and equal settings are equal JSON values. All memory belongs to one document
 * of tree.h. Nothing here asks the ledger.
 */
#ifndef HOLDFAST_TOOLS_CTL_APPLY_ORG_FILE_H
#define HOLDFAST_TOOLS_CTL_APPLY_ORG_FILE_H

#include "proto/admin/admin.h"
#include "tools/ctl/yaml/tree.h"

#include <stdio.h>

/* Both versions have the same fields. The first one may lose ceilings and counted spend. */
enum { ORG_FILE_FIRST = 1, ORG_FILE_SAFE = 2 };

/* The value of a check or a rate that a wider record decides (inheritance.c). */
#define ORG_INHERIT "inherit"

enum org_kind {
    ORG_TEAM,
    ORG_BUDGET,
    ORG_RATE_LIMIT,
    ORG_MODEL_LIST,
    ORG_GUARDRAIL,
    ORG_BINDING,
    ORG_CHANNEL,
    ORG_RIGHTS,
    ORG_SECTIONS,
    /* Keys and members have no section. They are only the subjects of other records. */
    ORG_KEY = ORG_SECTIONS,
    ORG_MEMBER,
    ORG_KINDS,
};

struct org_field {
    const char *name;
    const char *preset;             /* The value if the file has none. NULL: it is required. */
    const struct admin_field *type; /* NULL: the field of this name in the section's `put`. */
};

struct org_section {
    const char *name, *singular;
    const struct admin_noun *noun;
    const char *list, *put, *remove; /* Verbs of the noun. */
    const char *name_field;          /* The admin API's field for the name. NULL: it has none. */
    const char *number_field;        /* The same for the record's number. */
    unsigned max;                    /* The ledger's quota. 0: there is none. */
    const struct org_field *fields;  /* Ends with {0}. */
};

struct org_record {
    enum org_kind kind;
    yyjson_mut_val *values;
    struct org_record *next;
    /* The name by which a file refers to the record. It ends in " #NUMBER" if others share it. */
    const char *unique_name;
    yyjson_mut_val *entry; /* The mapping in the file. NULL for a record of the ledger. */
    yyjson_mut_val *row;   /* The ledger's row. NULL for a record of the file. */
    uint32_t number;       /* 0 until the ledger has the record. */

    struct org_record *subject; /* The team, key or member that the record is for, or NULL. */
    struct org_record *team;    /* The team of a key, member or `*` budget, or NULL. */
    struct org_record *peer;    /* The same record on the other side, or NULL. */
    struct org_record *sibling; /* The next budget or limit of the same subject, on either side. */
    struct org_record *next_of_team; /* The next budget that has a team. */
    struct org_record
        *successor;         /* The file's budget that has this one's name, for another subject. */
    bool has_twin;          /* Another record of the ledger answers to this name. */
    bool is_replaced;       /* The file gives this budget's name to another subject. */
    bool is_unfinished;     /* An interrupted apply has left a mark in this budget's models. */
    bool is_leftover;       /* An interrupted apply has left this temporary guardrail. */
    bool is_named;          /* The file has this team, or a rule for this team or key. */
    bool is_invited;        /* This member has not accepted the invitation yet. */
    bool needs_count;       /* This budget has still to count the spend of its window. */
    const char *absence;    /* Why a file's rules for this key or member are skipped, or NULL. */
    bool changes;           /* The plan adds, changes or deletes the record. */
    yyjson_mut_val *report; /* The record's row in the plan, or NULL. */
};

struct org_records {
    struct org_record *first[ORG_KINDS], *last[ORG_KINDS];
    bool has_section[ORG_SECTIONS];
    unsigned version;
};

#define ORG_EACH(r, records, kind)                                                                 \
    for (struct org_record * (r) = (records)->first[kind]; (r); (r) = (r)->next)

/* ---- schema.c ---- */

extern const struct org_section org_sections[ORG_KINDS];
/* The noun must have this verb. NULL stands for its first operation. */
const struct admin_operation *org_operation(const struct admin_noun *noun, const char *verb);
const struct admin_field *org_field_type(enum org_kind kind, const struct org_field *f);

/* ---- record.c ---- */

struct org_record *org_add(yyjson_mut_doc *doc, struct org_records *to, enum org_kind kind);
/* Returns NULL for a required field. A default may depend on the record's earlier fields. */
yyjson_mut_val *org_default(yyjson_mut_doc *doc, const struct org_record *r,
                            const struct org_field *f);
/* Returns "" if there is no such text. */
const char *org_text(yyjson_mut_val *values, const char *field);
/* The text must live as long as the document. */
void org_set_text(yyjson_mut_doc *doc, yyjson_mut_val *values, const char *field, const char *text);
bool org_is(yyjson_mut_val *values, const char *field, const char *text);
bool org_same(yyjson_mut_val *a, yyjson_mut_val *b, const char *field);
/* Both return an amount of a budget in nano-dollars, or PROTO_NO_LIMIT. */
int64_t org_dollars(yyjson_mut_val *budget, const char *field);
int64_t org_limit(yyjson_mut_val *budget);
/* Returns a higher number for a budget with a longer window. */
unsigned org_window_rank(yyjson_mut_val *budget);
/* Returns the canonical form of a list of models: sorted, each name once, and [] for ["*"]. */
yyjson_mut_val *org_models(yyjson_mut_doc *doc, yyjson_mut_val *list);
/* Returns a value as one line of text. */
const char *org_show(yyjson_mut_doc *doc, yyjson_mut_val *value);
/* Returns the rule's scope as in enum proto_scope, or 0. */
unsigned org_scope(yyjson_mut_val *values);
/* Returns whether the rule is for each key or for each member. */
bool org_is_record_default(yyjson_mut_val *values);
/* Returns scope and subject, as `team "research"`. */
const char *org_whose(yyjson_mut_doc *doc, const struct org_record *r);
/* Returns the words that identify a record, as `rate limit of team "research"`. */
const char *org_title(yyjson_mut_doc *doc, const struct org_record *r);
/* Returns whether this field of a rate limit can be inherited. */
bool org_is_limit_value(const char *field);
/* Returns whether a guardrail's `where` has the default value. */
bool org_has_usual_places(yyjson_mut_val *guardrail);
/* Returns the line of a field in a mapping of the file, or else a line of that mapping. */
size_t org_line(yyjson_mut_val *entry, const char *field);

/* ---- words.c ---- */

/* Returns the canonical form of a stored word list: a text that is read as the same words. */
yyjson_mut_val *org_words(yyjson_mut_doc *doc, yyjson_mut_val *stored);
/* Returns the number of words that a text is read as. */
uint32_t org_words_count(yyjson_mut_doc *doc, const char *text);
/* Returns a text that is read as this one word, if the word has no line end. */
const char *org_word_quoted(yyjson_mut_doc *doc, struct proto_str word);
/* Joins two lists in canonical form. Returns `list` itself if it has all words of `other`. */
const char *org_words_of_both(yyjson_mut_doc *doc, const char *list, const char *other);

/* ---- file_read.c, file_write.c ---- */

/* Checks each value by itself. Returns NULL, or the first fault as "line N: cause". */
const char *org_file_read(yyjson_mut_doc *doc, struct proto_str text, struct org_records *out);
/* Sorts the records by title, and leaves defaults out. With `ascii`, all other characters are
 * escaped. Returns false if writing fails. */
bool org_file_write(yyjson_mut_doc *doc, const struct org_records *records, bool ascii, FILE *to);
/* Returns the same content as a JSON object. */
yyjson_mut_val *org_file_json(yyjson_mut_doc *doc, const struct org_records *records);
/* Returns one record of that object. */
yyjson_mut_val *org_file_entry(yyjson_mut_doc *doc, const struct org_record *r);

#endif
