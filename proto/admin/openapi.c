/* SPDX-License-Identifier: Apache-2.0
 * The admin API as an OpenAPI 3.1 document: the table of operations, and the routes beside it.
 * x-roles says which tokens, keys and links may use an operation, and x-user-roles which members.
 */
#include "proto/admin/import/import.h"
#include "proto/admin/openapi_parts.h"
#include "proto/admin/preview/preview.h"
#include "proto/base/str.h"

#include <stdio.h>
#include <stdlib.h>

#define PREFIX "/admin/v1/"

/* ---- requests ---- */

static void put_words(yyjson_mut_doc *doc, yyjson_mut_val *schema, const struct admin_field *f)
{
    yyjson_mut_val *items = yyjson_mut_obj_get(schema, "items");
    yyjson_mut_val *list = openapi_put(doc, items ? items : schema, "enum", "[]");
    for (const char *word = f->words; *word; word += *word == '|') {
        const size_t n = strcspn(word, "|");
        if (f->kind == ADMIN_NUMBER)
            yyjson_mut_arr_add_uint(doc, list, strtoul(word, NULL, 10));
        else
            yyjson_mut_arr_add_strn(doc, list, word, n);
        word += n;
    }
}

static void put_asked(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name,
                      const struct admin_field *f)
{
    char help[512];
    yyjson_mut_val *schema = openapi_put(doc, to, name, openapi_type_of(f->kind, false));
    (void)snprintf(help, sizeof help, "%s%s", f->kind == ADMIN_MONEY ? "dollars: " : "", f->help);
    for (char *p = help; (p = strchr(p, '\t')) != NULL;)
        *p = ' ';
    yyjson_mut_obj_add_strcpy(doc, schema, "description", help);
    if (f->words)
        put_words(doc, schema, f);
    if (f->preset)
        yyjson_mut_obj_add_val(doc, schema, "default", admin_value(doc, f, f->preset));
}

static void put_content(yyjson_mut_doc *doc, yyjson_mut_val *to, yyjson_mut_val *schema)
{
    yyjson_mut_val *content = openapi_put(doc, to, "content", "{}");
    yyjson_mut_obj_add_val(doc, openapi_put(doc, content, "application/json", "{}"), "schema",
                           schema);
}

/* A request has no named schema, in which openapi-typescript would require each field that has a
 * default. */
static void put_request(yyjson_mut_doc *doc, yyjson_mut_val *to, yyjson_mut_val *schema)
{
    put_content(doc, openapi_put(doc, to, "requestBody", "{'required':true}"), schema);
}

static void put_body(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct admin_operation *op)
{
    yyjson_mut_val *schema = openapi_json(doc, EMPTY);
    put_request(doc, to, schema);
    yyjson_mut_val *properties = openapi_put(doc, schema, "properties", "{}");
    openapi_put(doc, schema, "additionalProperties", "false");
    for (const struct admin_field *f = op->fields; f && f->name; f++) {
        put_asked(doc, properties, f->name, f);
        if (f->must)
            openapi_require(doc, schema, f->name);
    }
    if (admin_previews(op))
        put_asked(doc, properties, admin_dry_run.name, &admin_dry_run);
}

static void put_parameters(yyjson_mut_doc *doc, yyjson_mut_val *to,
                           const struct admin_operation *op)
{
    yyjson_mut_val *list = openapi_put(doc, to, "parameters", "[]");
    if (op->org == ADMIN_ORG_NAMED || op->org == ADMIN_ORG_OR_GROUP)
        yyjson_mut_arr_append(list, openapi_json(doc, "{'$ref':'#/components/parameters/org'}"));
    if (op->rows) {
        yyjson_mut_arr_append(list, openapi_json(doc, "{'$ref':'#/components/parameters/after'}"));
        yyjson_mut_arr_append(list, openapi_json(doc, "{'$ref':'#/components/parameters/format'}"));
    }
    if (op->author)
        yyjson_mut_arr_append(
            list,
            openapi_json(doc, "{'in':'query','name':'format','schema':{'type':'string','enum':"
                              "['json','text','html','csv','raw-csv','excel']}}"));
    if (op->command) {
        yyjson_mut_arr_append(
            list, openapi_json(doc, "{'$ref':'#/components/parameters/idempotency_key'}"));
        yyjson_mut_arr_append(list, openapi_json(doc, "{'$ref':'#/components/parameters/id'}"));
    }
    for (const struct admin_field *f = op->fields; op->query && f && f->name; f++) {
        if (strcmp(f->name, "after") == 0)
            continue;
        yyjson_mut_val *parameter = openapi_json(doc, "{'in':'query','explode':false}");
        yyjson_mut_obj_add_str(doc, parameter, "name", f->name);
        yyjson_mut_obj_add_bool(doc, parameter, "required", f->must);
        put_asked(doc, parameter, "schema", f);
        yyjson_mut_arr_append(list, parameter);
    }
}

/* ---- operations ---- */

static bool allows(const struct admin_operation *op, uint32_t rights)
{
    return op->command ? proto_rights_send(rights, op->command)
                       : proto_rights_read(rights, op->query);
}

/* Whether a token, a key or the operator's session with this role may. */
static bool is_for(const struct admin_operation *op, unsigned role)
{
    if (op->query == PROTO_QUERY_prices || op->query == PROTO_QUERY_totals)
        return true;
    if (op->org == ADMIN_ORG_NONE && op->query != PROTO_QUERY_whoami)
        return role == PROTO_ROLE_operator;
    return allows(op, role == PROTO_ROLE_operator ? proto_login_rights(proto_role_rights(role))
                                                  : proto_role_rights(role));
}

static bool is_for_user(const struct admin_operation *op, unsigned role)
{
    return op->org == ADMIN_ORG_NONE || op->query == PROTO_QUERY_prices ||
                   op->query == PROTO_QUERY_totals
               ? is_for(op, role)
               : allows(op, proto_user_rights(role));
}

/* Adds an operation with its ID, summary and response. `name` is the path below /admin/v1. */
static yyjson_mut_val *put_path(yyjson_mut_doc *doc, yyjson_mut_val *root, const char *name,
                                bool is_post, const char *summary, yyjson_mut_val *answer)
{
    char path[ADMIN_PATH_MAX];
    (void)snprintf(path, sizeof path, PREFIX "%s", name);
    yyjson_mut_val *methods = openapi_put(doc, yyjson_mut_obj_get(root, "paths"), path, "{}");
    yyjson_mut_val *to = openapi_put(doc, methods, is_post ? "post" : "get", "{}");
    yyjson_mut_obj_add_val(doc, to, "operationId", openapi_operation_id(doc, name));
    yyjson_mut_obj_add_str(doc, to, "summary", summary);
    yyjson_mut_arr_add_strncpy(doc, openapi_put(doc, to, "tags", "[]"), name, strcspn(name, "/."));
    yyjson_mut_val *responses =
        openapi_put(doc, to, "responses", "{'default':{'$ref':'#/components/responses/Error'}}");
    put_content(doc, openapi_put(doc, responses, "200", "{'description':'Done.'}"),
                openapi_name(doc, root, name, "Response", answer));
    return to;
}

static void put_operation(yyjson_mut_doc *doc, yyjson_mut_val *root, const struct admin_noun *noun,
                          const struct admin_operation *op)
{
    static const uint8_t roles[] = {PROTO_ROLE_operator, PROTO_ROLE_admin, PROTO_ROLE_viewer,
                                    PROTO_ROLE_key};
    static const uint8_t of_users[] = {PROTO_ROLE_owner, PROTO_ROLE_admin, PROTO_ROLE_member,
                                       PROTO_ROLE_viewer};
    char path[ADMIN_PATH_MAX];
    admin_path(noun, op, path);
    const char *name = path + strlen(PREFIX);
    yyjson_mut_val *to = put_path(doc, root, name, op->command != 0, op->summary,
                                  openapi_answer(doc, root, name, noun, op));
    if (op->notes)
        yyjson_mut_obj_add_str(doc, to, "description", op->notes);
    yyjson_mut_val *list = openapi_put(doc, to, "x-roles", "[]");
    for (unsigned i = 0; i < sizeof roles; i++)
        if (is_for(op, roles[i]))
            yyjson_mut_arr_add_str(doc, list, proto_role_name(roles[i]));
    list = openapi_put(doc, to, "x-user-roles", "[]");
    for (unsigned i = 0; i < sizeof of_users; i++)
        if (is_for_user(op, of_users[i]))
            yyjson_mut_arr_add_str(doc, list, proto_role_name(of_users[i]));
    put_parameters(doc, to, op);
    if (op->command)
        put_body(doc, to, op);
}

static void put_route(yyjson_mut_doc *doc, yyjson_mut_val *root, const struct route *r)
{
    yyjson_mut_val *to =
        put_path(doc, root, r->path, r->body != NULL, r->summary, openapi_json(doc, r->answer));
    if (!r->signed_in)
        openapi_put(doc, to, "security", "[]");
    if (strcmp(r->path, &ADMIN_IMPORT_PATH[strlen(PREFIX)]) == 0)
        openapi_put(doc, to, "parameters", "[{'$ref':'#/components/parameters/org'}]");
    if (strcmp(r->path, "provider/show") == 0)
        openapi_put(doc, to, "parameters",
                    "[{'in':'query','name':'version','schema':{'type':'integer'}}]");
    if (strcmp(r->path, "provider/changes") == 0)
        openapi_put(doc, to, "parameters", "[{'$ref':'#/components/parameters/after'}]");
    if (r->body && (base_after(r->path, "provider/") || base_after(r->path, "price/")))
        openapi_put(doc, to, "parameters", "[{'$ref':'#/components/parameters/idempotency_key'}]");
    if (r->body)
        put_request(doc, to, openapi_json(doc, r->body));
}

/* ---- the document ---- */

static const char frame[] =
    "{'openapi':'3.1.0','info':{'title':'Holdfast admin API','version':'1',"
    " 'description':'A field that selects a record takes an integer, which is always its number, "
    "or a string. A string is a name, or a number such as `3` or `#3`. `name:3` is the name `3`. "
    "A string that fits two records is refused with 409 `ambiguous`.'},"
    "'servers':[{'url':'/','description':'the edge that serves this description'},"
    " {'url':'http://127.0.0.1:7480','description':'an edge on this machine'}],"
    "'security':[{'token':[]},{'session':[]}],"
    "'components':{"
    " 'securitySchemes':{"
    "  'token':{'type':'http','scheme':'bearer'},"
    "  'session':{'type':'apiKey','in':'cookie','name':'__Host-holdfast'}},"
    " 'parameters':{"
    "  'org':{'in':'query','name':'org','schema':{'type':'string'},"
    "   'description':'name or UUID; only the operator needs it'},"
    "  'after':{'in':'query','name':'after','schema':{'type':'integer'},"
    "   'description':'`next` from the previous page'},"
    "  'format':{'in':'query','name':'format',"
    "   'schema':{'type':'string','enum':['json','csv','raw-csv','ndjson','excel']},"
    "   'description':'json returns one page. Other formats return the whole list, "
    "and require the export right or a key'},"
    "  'idempotency_key':{'in':'header','name':'Idempotency-Key','schema':{'type':'string'},"
    "   'description':'up to 255 bytes; for a day, a repeat of the request returns the first response'},"
    "  'id':{'in':'header','name':'x-holdfast-command-id','schema':{'type':'string'},"
    "   'description':'a UUIDv7; commands with the same ID are executed only once'}},"
    " 'schemas':{'Name':{'type':'object','properties':{'scope':{'type':'string'},"
    "  'name':{'type':'string'},'used':{'type':['boolean','null']},"
    "  'similar':{'type':'array','items':{'type':'string'}}}},"
    " 'Change':{'type':'object','required':['field','before','after'],"
    "  'properties':{'field':{'type':'string'},'before':{},'after':{}}},"
    " 'Notice':{'type':'object','required':['kind','text'],'properties':{"
    "  'kind':{'type':'string'},'text':{'type':'string'},'subject':{'type':'object'},"
    "  'before':{},'after':{},"
    "  'asks':{'type':'boolean','description':'of an effect: a person should confirm it'},"
    "  'remedy':{'type':'object','description':'a request to send after the change',"
    "   'properties':{'label':{'type':'string'},'path':{'type':'string'},"
    "    'body':{'type':'object'}}}}},"
    " 'Receipt':{'type':'object','required':['index','ordinal','chain','duplicate'],"
    "  'properties':{'org':{'type':'string'},'index':{'type':'integer'},"
    "   'ordinal':{'type':'integer'},'chain':{'type':'string'},'duplicate':{'type':'boolean'}}}},"
    " 'responses':{}},"
    "'paths':{}}";

static bool is_object_type(yyjson_mut_val *type)
{
    return yyjson_mut_equals_str(type, "object") ||
           yyjson_mut_equals_str(yyjson_mut_arr_get_first(type), "object");
}

/* Generators take an object that lists no fields for an empty one, unless it allows further fields. */
static void open_objects(yyjson_mut_doc *doc, yyjson_mut_val *v)
{
    JSON_EACH (element, v)
        open_objects(doc, element);
    JSON_KEYS (key, v)
        open_objects(doc, JSON_VALUE(key));
    if (is_object_type(yyjson_mut_obj_get(v, "type")) && !yyjson_mut_obj_get(v, "properties") &&
        !yyjson_mut_obj_get(v, "additionalProperties"))
        openapi_put(doc, v, "additionalProperties", "true");
}

yyjson_mut_val *admin_openapi(yyjson_mut_doc *doc)
{
    yyjson_mut_val *root = openapi_json(doc, frame);
    openapi_add_errors(doc, root);
    openapi_add_webhook(doc, root);
    for (const struct route *r = admin_openapi_routes; r->path; r++)
        put_route(doc, root, r);
    for (const struct route *r = admin_openapi_providers; r->path; r++)
        put_route(doc, root, r);
    for (unsigned n = 0; admin_nouns[n]; n++)
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++)
            put_operation(doc, root, admin_nouns[n], op);
    open_objects(doc, root);
    return root;
}
