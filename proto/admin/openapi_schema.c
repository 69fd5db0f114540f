/* SPDX-License-Identifier: Apache-2.0
 * Builds the values, names and types that all parts of the OpenAPI document use.
 */
#include "proto/admin/openapi_parts.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum { NAME_MAX_BYTES = 2 * ADMIN_PATH_MAX };

yyjson_mut_val *openapi_json(yyjson_mut_doc *doc, const char *text)
{
    char *copy = strdup(text);
    for (char *p = copy; p && (p = strchr(p, '\'')) != NULL;)
        *p = '"';
    yyjson_doc *read = copy ? yyjson_read(copy, strlen(copy), 0) : NULL;
    yyjson_mut_val *v = yyjson_val_mut_copy(doc, yyjson_doc_get_root(read));
    yyjson_doc_free(read);
    free(copy);
    return v;
}

yyjson_mut_val *openapi_put(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name,
                            const char *text)
{
    yyjson_mut_val *v = openapi_json(doc, text);
    yyjson_mut_obj_put(to, yyjson_mut_strcpy(doc, name), v);
    return v;
}

const char *openapi_type_of(enum admin_kind kind, bool answer)
{
    switch (kind) {
    case ADMIN_NUMBER:
    case ADMIN_SIGNED:
        return "{'type':'integer'}";
    case ADMIN_SWITCH:
    case ADMIN_FLAG:
        return "{'type':'boolean'}";
    case ADMIN_LISTS:
        return "{'type':'object','additionalProperties':"
               "{'type':'array','items':{'type':'string'}}}";
    case ADMIN_MODELS:
    case ADMIN_LIST:
    case ADMIN_SET:
        return "{'type':'array','items':{'type':'string'}}";
    case ADMIN_NUMBERS:
        return "{'type':'array','items':{'type':'integer'}}";
    case ADMIN_MONEY:
    case ADMIN_TIME:
    case ADMIN_UUID:
    case ADMIN_NAMED:
    case ADMIN_SEALED:
        return answer ? "{'type':['string','null']}" : "{'type':'string'}";
    default:
        if (kind < ADMIN_TEAM)
            return "{'type':'string'}";
        return answer ? "{'type':'integer'}" : "{'type':['integer','string']}";
    }
}

void openapi_require(yyjson_mut_doc *doc, yyjson_mut_val *schema, const char *name)
{
    yyjson_mut_val *required = yyjson_mut_obj_get(schema, "required");
    if (required == NULL)
        required = openapi_put(doc, schema, "required", "[]");
    JSON_EACH (known, required)
        if (yyjson_mut_equals_str(known, name))
            return;
    yyjson_mut_arr_add_strcpy(doc, required, name);
}

static void camel_case(const char *path, bool is_capital, char name[ADMIN_PATH_MAX])
{
    size_t n = 0;
    for (; *path != '\0' && n + 1 < ADMIN_PATH_MAX; path++) {
        const bool is_letter = isalpha((unsigned char)*path);
        if (is_letter && is_capital)
            name[n++] = (char)toupper((unsigned char)*path);
        else if (is_letter)
            name[n++] = *path;
        is_capital = !is_letter;
    }
    name[n] = '\0';
}

yyjson_mut_val *openapi_operation_id(yyjson_mut_doc *doc, const char *path)
{
    char id[ADMIN_PATH_MAX];
    camel_case(path, false, id);
    return yyjson_mut_strcpy(doc, id);
}

yyjson_mut_val *openapi_name(yyjson_mut_doc *doc, yyjson_mut_val *root, const char *path,
                             const char *suffix, yyjson_mut_val *schema)
{
    char stem[ADMIN_PATH_MAX], pointer[NAME_MAX_BYTES];
    camel_case(path, true, stem);
    (void)snprintf(pointer, sizeof pointer, "#/components/schemas/%s%s", stem, suffix);
    yyjson_mut_val *name = yyjson_mut_strcpy(doc, strrchr(pointer, '/') + 1);
    yyjson_mut_obj_put(yyjson_mut_ptr_get(root, "/components/schemas"), name, schema);
    yyjson_mut_val *reference = yyjson_mut_obj(doc);
    yyjson_mut_obj_add_strcpy(doc, reference, "$ref", pointer);
    return reference;
}
