/* SPDX-License-Identifier: Apache-2.0
 * The parts of the OpenAPI document, and the functions that build them. This header is private to
 * the files openapi*.c. Constant JSON is written with ' for ".
 */
#ifndef HOLDFAST_PROTO_ADMIN_OPENAPI_PARTS_H
#define HOLDFAST_PROTO_ADMIN_OPENAPI_PARTS_H

#include "proto/admin/admin.h"
#include "proto/admin/openapi_route.h"

/* ---- openapi_schema.c ---- */
yyjson_mut_val *openapi_json(yyjson_mut_doc *doc, const char *text);
/* Sets the field `name` of `to` to constant JSON, and returns the new value. */
yyjson_mut_val *openapi_put(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name,
                            const char *text);
/* Returns the schema of a field in a request or, with `answer`, in a response. */
const char *openapi_type_of(enum admin_kind kind, bool answer);
/* Adds `name` to the fields that the object `schema` requires. */
void openapi_require(yyjson_mut_doc *doc, yyjson_mut_val *schema, const char *name);
/* Adds `schema` to the named schemas of the document, and returns a reference to it. `path` is below
 * /admin/v1: "key/create" and the suffix "Response" give the name KeyCreateResponse. */
yyjson_mut_val *openapi_name(yyjson_mut_doc *doc, yyjson_mut_val *root, const char *path,
                             const char *suffix, yyjson_mut_val *schema);
/* Returns the ID of an operation, such as keyCreate for "key/create". */
yyjson_mut_val *openapi_operation_id(yyjson_mut_doc *doc, const char *path);

/* ---- openapi_answer.c ---- */
/* Returns the schema of the operation's response. The rows of a list get a named schema. */
yyjson_mut_val *openapi_answer(yyjson_mut_doc *doc, yyjson_mut_val *root, const char *path,
                               const struct admin_noun *noun, const struct admin_operation *op);

/* ---- openapi_errors.c and openapi_webhook.c: each adds its named schemas to the document ---- */
void openapi_add_errors(yyjson_mut_doc *doc, yyjson_mut_val *root);
void openapi_add_webhook(yyjson_mut_doc *doc, yyjson_mut_val *root);

#endif
