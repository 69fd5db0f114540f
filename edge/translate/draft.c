/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/draft.h"

#include "edge/dialect/body.h"
#include "edge/translate/loss_classes.h"
#include "proto/base/format.h"
#include "proto/text/each.h"
#include "proto/text/text.h"

#include <stdio.h>

static void refuse(struct draft *d, const char *place, const char *name, const char *reason)
{
    static const char *const apis[EDGE_SCHEMAS] = {[EDGE_SCHEMA_CHAT] = "chat completions",
                                                   [EDGE_SCHEMA_MESSAGES] = "Anthropic's API",
                                                   [EDGE_SCHEMA_RESPONSES] = "the Responses API"};
    char item[64] = "";
    if (d->refused)
        return;
    d->refused = true;
    if (d->list != NULL)
        snprintf(item, sizeof item, "%s[%zu].", d->list, d->item);
    edge_error_of_request(d->error, d->list, "not_translatable",
                          "'%s%s%.64s'%s cannot be translated to %s, which this model "
                          "speaks. Change it, leave it out, or call %s.",
                          item, place, name, reason, apis[d->upstream->schema], d->upstream->path);
}

void draft_refuse(struct draft *d, const char *place, const char *name)
{
    refuse(d, place, name, "");
}

void draft_refuse_because(struct draft *d, const char *place, const char *name, const char *format,
                          ...)
{
    char why[128], reason[sizeof why + 3];
    BASE_FORMAT(why, sizeof why, format);
    (void)snprintf(reason, sizeof reason, " (%s)", why);
    refuse(d, place, name, reason);
}

void draft_refuse_type(struct draft *d, const char *place, yyjson_val *object)
{
    const struct proto_str type = edge_json_text(object, "type");
    draft_refuse_because(d, place, "type", "%.64s", type.n > 0 ? type.p : "none");
}

void draft_allow_only(struct draft *d, yyjson_val *object, const char *place, const char *name,
                      const char *const *words)
{
    yyjson_val *value = yyjson_obj_get(object, name);
    if (edge_json_given(value) && !edge_json_among(value, words))
        draft_refuse(d, place, name);
}

bool draft_is_empty(yyjson_val *value)
{
    return !yyjson_is_true(value) && yyjson_get_len(value) == 0;
}

void draft_forbid(struct draft *d, yyjson_val *object, const char *place, const char *const *names)
{
    for (; *names != NULL; names++)
        if (!draft_is_empty(yyjson_obj_get(object, *names)))
            draft_refuse(d, place, *names);
}

/* A type follows its path after a colon, and a field after a dot. */
static void write_path(const struct draft *d, const char *place, bool is_type,
                       char path[EDGE_LOSS_BYTES])
{
    struct proto_text t = proto_text_over(path, EDGE_LOSS_BYTES);
    proto_text_put(&t, d->list != NULL ? d->list : "");
    proto_text_put(&t, d->list != NULL ? "." : "");
    proto_text_put(&t, place);
    if (is_type && t.n > 0)
        path[t.n - 1] = ':';
}

/* prompt_settle_tools decides about a hosted tool, when all tools are known. */
static bool may_drop(struct draft *d, const char *path, struct proto_str name)
{
    const enum loss_class class = loss_class_of(d->client, path, name);
    if (class == LOSS_HOSTED_TOOL && d->hosted_tool[0] == '\0' && name.n > 0)
        (void)snprintf(d->hosted_tool, sizeof d->hosted_tool, "%.*s", EDGE_LOSS_BYTES, name.p);
    return class != LOSS_DECIDES && !d->strict;
}

void draft_drop(struct draft *d, const char *place, struct proto_str name)
{
    char path[EDGE_LOSS_BYTES];
    write_path(d, place, false, path);
    edge_losses_add(d->losses, path, name);
    if (!may_drop(d, path, name))
        draft_refuse(d, place, name.p);
}

void draft_unenforce(struct draft *d, const char *place, struct proto_str name)
{
    char path[EDGE_LOSS_BYTES];
    write_path(d, place, false, path);
    edge_losses_add(d->losses, path, name);
    if (d->strict)
        draft_refuse(d, place, name.p);
}

void draft_drop_type(struct draft *d, const char *place, yyjson_val *object)
{
    const struct proto_str type = edge_json_text(object, "type");
    char path[EDGE_LOSS_BYTES];
    write_path(d, place, true, path);
    edge_losses_add(d->losses, path, type);
    if (type.n == 0 || !may_drop(d, path, type))
        draft_refuse_type(d, place, object);
}

bool draft_is_function(yyjson_val *tool)
{
    return edge_json_is(tool, "function") ||
           (edge_tool_is_function(tool) && yyjson_is_obj(yyjson_obj_get(tool, "function")));
}

void draft_drop_tool(struct draft *d, yyjson_val *tool)
{
    if (!may_drop(d, "tools:", edge_json_text(tool, "type")) ||
        edge_json_is(yyjson_obj_get(tool, "environment"), "local"))
        draft_refuse_type(d, "", tool);
    draft_drop_type(d, "", tool);
    d->lacks_tool = true;
}

void draft_allow(struct draft *d, yyjson_val *object, const char *place, const char *const *names)
{
    if (object == NULL)
        return;
    JSON_EACH_FIELD (name, value, object)
        if (!draft_is_empty(value) && !edge_json_among(name, names))
            draft_drop(d, place, edge_json_str(name));
}

void draft_tolerate(struct draft *d, yyjson_val *object, const char *place,
                    const char *const *names)
{
    const bool strict = d->strict;
    d->strict = false;
    draft_allow(d, object, place, names);
    d->strict = strict;
}

/* Many clients send these with the value that asks for nothing. */
static bool is_neutral(yyjson_val *name, yyjson_val *value)
{
    int64_t n;
    if (edge_json_among(name, DRAFT_NAMES("frequency_penalty", "presence_penalty", "top_logprobs")))
        return edge_json_number_up(value, &n) && n == 0;
    if (edge_json_among(name, DRAFT_NAMES("logprobs", "store", "enable_search")))
        return yyjson_is_false(value);
    if (yyjson_equals_str(name, "search_parameters"))
        return yyjson_equals_str(yyjson_obj_get(value, "mode"), "off");
    if (edge_json_among(name, DRAFT_NAMES("data_sources", "mcp_servers")))
        return draft_is_empty(value);
    if (yyjson_equals_str(name, "n"))
        return edge_json_count(value, &n) && n == 1;
    if (yyjson_equals_str(name, "modalities"))
        return yyjson_arr_size(value) == 1 &&
               yyjson_equals_str(yyjson_arr_get_first(value), "text");
    return yyjson_equals_str(name, "logit_bias") && yyjson_obj_size(value) == 0;
}

void draft_lack_field(struct draft *d, yyjson_val *name, yyjson_val *value)
{
    if (edge_json_given(value) && !is_neutral(name, value))
        draft_drop(d, "", edge_json_str(name));
}

yyjson_val *draft_array(struct draft *d, yyjson_val *object, const char *name)
{
    yyjson_val *value = yyjson_obj_get(object, name);
    if (edge_json_given(value) && !yyjson_is_arr(value))
        draft_refuse(d, "", name);
    return value;
}

/* The bytes of the white space character that ends the text; 0: it ends with another one. */
static uint32_t last_blank(struct proto_str text)
{
    static const char *const wide[] = {"\xc2\x85", "\u00a0", "\u1680", "\u2000", "\u2001",
                                       "\u2002",   "\u2003", "\u2004", "\u2005", "\u2006",
                                       "\u2007",   "\u2008", "\u2009", "\u200a", "\u2028",
                                       "\u2029",   "\u202f", "\u205f", "\u3000"};
    const unsigned char last = text.n > 0 ? (unsigned char)text.p[text.n - 1] : 0;
    if (last < 0x80)
        return last == ' ' || (last >= '\t' && last <= '\r');
    for (size_t i = 0; i < sizeof wide / sizeof *wide; i++) {
        const uint32_t n = (uint32_t)strlen(wide[i]);
        if (text.n >= n && memcmp(text.p + text.n - n, wide[i], n) == 0)
            return n;
    }
    return 0;
}

struct proto_str draft_trimmed(struct proto_str text)
{
    for (uint32_t n; (n = last_blank(text)) > 0;)
        text.n -= n;
    return text;
}
