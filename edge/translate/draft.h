/* SPDX-License-Identifier: Apache-2.0
 * Private to this folder: a request while it is translated. A refusal does not stop the work. The
 * first one is kept, and the text is thrown away at the end.
 *
 * A field that cannot be translated is refused if it carries history, a region, a forced tool, the
 * form of the answer or a price. Hints and unknown fields are dropped, and so are old items of the
 * history and hosted tools: they are named in the losses. A strict draft refuses these, too.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_DRAFT_H
#define HOLDFAST_EDGE_TRANSLATE_DRAFT_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"
#include "edge/translate/writer.h"

#define DRAFT_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})
/* Codex adds this field to its items. It tells a model nothing. */
#define DRAFT_CODEX_LABEL "internal_chat_message_metadata_passthrough"
#define DRAFT_CACHE_MARK ",'cache_control':{'type':'ephemeral'}"
/* What Gemini and LiteLLM add to an answer, and want back. It means nothing to another provider. */
#define DRAFT_FOREIGN_NOTES "extra_content", "thought_signature", "provider_specific_fields"

struct draft {
    struct edge_writer w;
    struct edge_error *error;
    bool refused;
    const struct edge_dialect *upstream; /* The provider gets the request in this API. */
    const char *list; /* the member of the request whose item is translated; NULL: none */
    size_t item;
    bool strict;        /* The provider has translate_strict. */
    bool guarded;       /* Guardrails check the request. */
    bool lacks_tool;    /* A hosted tool was dropped. */
    bool for_claude;    /* The model's name says that it is Claude. */
    size_t merge_steps; /* The work that schema_merge.c has done for this request. */
    struct edge_losses *losses;
    struct base_buf words; /* A text while it is put together. */
    /* These belong to words.c. */
    yyjson_val *root;
    struct edge_text *texts;
    size_t n_texts;
};

/* `place` and `name` together are the member's path below the item, or below the request. */
void draft_refuse(struct draft *d, const char *place, const char *name);
/* The same, with a reason. */
__attribute__((format(printf, 4, 5))) void
draft_refuse_because(struct draft *d, const char *place, const char *name, const char *format, ...);
/* Refuses the object's `type`, and names its value. */
void draft_refuse_type(struct draft *d, const char *place, yyjson_val *object);
/* Refuses a member that is given, and is none of these words. */
void draft_allow_only(struct draft *d, yyjson_val *object, const char *place, const char *name,
                      const char *const *words);
/* Refuses these fields of the object, unless they are null, false or empty. */
void draft_forbid(struct draft *d, yyjson_val *object, const char *place, const char *const *names);
/* Drops one field. */
void draft_drop(struct draft *d, const char *place, struct proto_str name);
/* Drops a tool, an item or a block, and names it by its type. */
void draft_drop_type(struct draft *d, const char *place, yyjson_val *object);
/* Returns whether a tool of a chat is a function. One without `type` needs the field `function`. */
bool draft_is_function(yyjson_val *tool);
/* Drops a tool that the provider would run. Refuses one that the provider only defines: the client
 * runs it, and counts on it. */
void draft_drop_tool(struct draft *d, yyjson_val *tool);
/* Drops the object's other members, unless they are null, false or empty. */
void draft_allow(struct draft *d, yyjson_val *object, const char *place, const char *const *names);
/* The same for an object whose other fields even a strict draft does not refuse. */
void draft_tolerate(struct draft *d, yyjson_val *object, const char *place,
                    const char *const *names);
/* Refuses or drops a field of a chat that the provider's API lacks, unless it asks for nothing. */
void draft_lack_field(struct draft *d, yyjson_val *name, yyjson_val *value);
/* A member that must be an array if it is given. */
yyjson_val *draft_array(struct draft *d, yyjson_val *object, const char *name);
/* The text without the white space at its end, which is that of Unicode. */
struct proto_str draft_trimmed(struct proto_str text);

/* words.c: drops the object as draft_drop_type does, and returns the words that tell it. They are
 * valid until the next call. If the object has no text they are empty, unless `always` is set. */
struct proto_str draft_tell(struct draft *d, const char *place, yyjson_val *object, bool always);
/* Returns whether guardrails check this string of the request, and can redact it. */
bool draft_is_checked(struct draft *d, yyjson_val *string);
/* Frees the draft's memory. False: the request is refused or memory ran out; the error is set. */
bool draft_close(struct draft *d);

struct draft_schema {
    const char *place; /* The losses name its keywords below this path. */
    yyjson_val *schema;
    struct proto_str purpose; /* This text begins its description. It may be empty. */
    bool is_arguments;        /* It describes a tool's arguments, which are always an object. */
};
/* schema.c: writes the schema in the form that Claude can enforce. */
void draft_schema(struct draft *d, const struct draft_schema *s);

/* schema_merge.c: returns an equivalent schema in which one place lists all the fields of an object,
 * so that it can be closed. The caller frees it. NULL: the schema stays as it is. */
yyjson_doc *draft_merge_schema(struct draft *d, const struct draft_schema *s);

#endif
