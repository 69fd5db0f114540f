/* SPDX-License-Identifier: Apache-2.0
 * Reads what identity providers really send. Entra ID writes "Replace" and "False", and puts paths
 * such as "name.givenName" into the value of an operation without a path.
 */
#include "edge/scim/change.h"

#include "proto/base/format.h"
#include "proto/text/each.h"
#include "proto/text/plain.h"

#include <strings.h>

void scim_change_refuse(struct scim_change *ch, const char *type, const char *format, ...)
{
    if (ch->type)
        return;
    ch->type = type;
    BASE_FORMAT(ch->why, sizeof ch->why, format);
}

static struct proto_str text_of(yyjson_val *v)
{
    return yyjson_is_str(v) ? (struct proto_str){yyjson_get_str(v), (uint32_t)yyjson_get_len(v)}
                            : proto_str_of("");
}

static bool is_word(yyjson_val *v, const char *word)
{
    return yyjson_is_str(v) && strcasecmp(yyjson_get_str(v), word) == 0;
}

/* RFC 7643 2.1: names are case-insensitive. */
static yyjson_val *field(yyjson_val *object, const char *name)
{
    JSON_EACH_FIELD (key, value, object)
        if (is_word(key, name))
            return value;
    return NULL;
}

static bool is_true(yyjson_val *v)
{
    return yyjson_is_true(v) || is_word(v, "true");
}

static bool is_none(yyjson_val *v)
{
    return !v || yyjson_is_null(v);
}

/* ---- attributes; a value that is NULL removes one ---- */
static void set_text(struct scim_change *ch, enum scim_attribute a, yyjson_val *v)
{
    const struct proto_str text = text_of(v);
    if ((is_none(v) || yyjson_is_str(v)) && text.n <= SCIM_TEXT_MAX && proto_utf8_clean(text))
        memcpy(ch->user.text[a], text.p, text.n + 1);
    else
        scim_change_refuse(ch, "invalidValue",
                           "%s must be a string of at most %d bytes, without control characters",
                           scim_attribute_name(a), SCIM_TEXT_MAX);
}

static void set_active(struct scim_change *ch, yyjson_val *v)
{
    if (is_true(v))
        ch->turn = PROTO_SCIM_ACTIVATE;
    else if (yyjson_is_false(v) || is_word(v, "false"))
        ch->turn = PROTO_SCIM_DEACTIVATE;
    else if (!is_none(v))
        scim_change_refuse(ch, "invalidValue", "active must be true or false");
}

/* RFC 7644 3.5.2.3: the parts that the value leaves out stay. */
static void set_name(struct scim_change *ch, yyjson_val *v)
{
    if (!is_none(v) && !yyjson_is_obj(v))
        scim_change_refuse(ch, "invalidValue", "name must be an object");
    for (enum scim_attribute a = SCIM_FORMATTED; a <= SCIM_FAMILY_NAME; a++) {
        yyjson_val *part = field(v, strchr(scim_attribute_name(a), '.') + 1);
        if (part || is_none(v))
            set_text(ch, a, part);
    }
}

/* Holdfast keeps one email: that of the type work, else the primary one, else the first. */
static void set_emails(struct scim_change *ch, yyjson_val *v, bool adds)
{
    yyjson_val *best = yyjson_is_obj(v) ? v : NULL;
    int best_rank = best ? 0 : -1;
    if (!is_none(v) && !yyjson_is_ctn(v))
        scim_change_refuse(ch, "invalidValue", "emails must be a list of objects");
    JSON_EACH_ITEM (e, v) {
        const int rank = 2 * is_word(field(e, "type"), "work") + is_true(field(e, "primary"));
        best = rank > best_rank ? e : best;
        best_rank = rank > best_rank ? rank : best_rank;
    }
    if (!adds || best_rank > 0 || best == v || ch->user.text[SCIM_EMAIL][0] == '\0')
        set_text(ch, SCIM_EMAIL, field(best, "value"));
}

static void set(struct scim_change *ch, yyjson_val *path, yyjson_val *v, bool adds)
{
    const enum scim_attribute a = scim_attribute_of(text_of(path));
    if (a < SCIM_TEXTS)
        set_text(ch, a, v);
    else if (a == SCIM_ACTIVE)
        set_active(ch, v);
    else if (a == SCIM_NAME)
        set_name(ch, v);
    else if (a == SCIM_EMAILS)
        set_emails(ch, v, adds);
}

static void set_each(struct scim_change *ch, yyjson_val *object, bool adds)
{
    yyjson_val *const objects[] = {object, field(object, SCIM_USER_SCHEMA)};
    for (unsigned i = 0; i < 2; i++)
        JSON_EACH_FIELD (key, value, objects[i])
            set(ch, key, value, adds);
}

static void need_user_name(struct scim_change *ch)
{
    if (proto_plain_trim(proto_str_of(ch->user.text[SCIM_USER_NAME])).n == 0)
        scim_change_refuse(ch, "invalidValue", "userName is required");
}

/* ---- bodies ---- */
void scim_change_replace(struct scim_change *ch, yyjson_val *body)
{
    memset(ch->user.text, 0, sizeof ch->user.text);
    set_each(ch, body, false);
    need_user_name(ch);
}

static void operate(struct scim_change *ch, yyjson_val *operation)
{
    yyjson_val *op = field(operation, "op"), *path = field(operation, "path");
    yyjson_val *value = field(operation, "value");
    const bool adds = is_word(op, "add"), removes = is_word(op, "remove");
    if (!adds && !removes && !is_word(op, "replace"))
        scim_change_refuse(ch, "invalidSyntax", "op must be add, remove or replace");
    else if (!is_none(path) && !yyjson_is_str(path))
        scim_change_refuse(ch, "invalidPath", "path must be a string");
    else if (!removes && !value)
        scim_change_refuse(ch, "invalidValue", "add and replace need a value");
    else if (text_of(path).n > 0)
        set(ch, path, removes ? NULL : value, adds);
    else if (removes)
        scim_change_refuse(ch, "noTarget", "remove needs a path");
    else if (!yyjson_is_obj(value))
        scim_change_refuse(ch, "invalidValue", "without a path, value must be an object");
    else
        set_each(ch, value, adds);
}

void scim_change_patch(struct scim_change *ch, yyjson_val *body)
{
    yyjson_val *operations = field(body, "Operations");
    if (yyjson_arr_size(operations) == 0)
        scim_change_refuse(ch, "invalidSyntax", "Operations must list at least one operation");
    JSON_EACH_ITEM (operation, operations)
        operate(ch, operation);
    need_user_name(ch);
}
