/* SPDX-License-Identifier: Apache-2.0
 * Any JSON object, and any query of a URL, as the request of every admin operation. A refusal names
 * its field. What is accepted is a message that a node can decode.
 */
#include "proto/admin/lookup.h"
#include "proto/secret/vault.h"
#include "tests/fuzz/fuzz.h"

#include <stdio.h>
#include <stdlib.h>

static bool find(void *ctx, enum admin_kind kind, struct proto_str text, uint32_t *number)
{
    struct admin_lookup l;
    (void)ctx;
    *number = admin_lookup_begin(&l, kind, text) ? l.number : 1;
    return true;
}

static bool find_budget(void *ctx, uint32_t number, struct proto_budget_row *row)
{
    (void)ctx;
    *row =
        (struct proto_budget_row){.scope = (uint8_t)(1 + number % 9), .mode = 1, .limit = number};
    return true;
}

static void read_as(const struct admin_operation *op, yyjson_mut_doc *doc)
{
    static const struct vault vault;
    static uint8_t bytes[PROTO_COMMAND_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_query q = {.head.kind = op->query};
    struct proto_command c;
    struct admin_reader r = {.find = find,
                             .budget = find_budget,
                             .head = &c.head,
                             .vault = &vault,
                             .web_url = "https://example.com",
                             .shows_links = true};
    memset(&c, 0, sizeof c);
    c.head.kind = op->command;
    if (!admin_read(&r, op, doc, yyjson_mut_doc_get_root(doc), op->command ? (void *)&c.body : &q))
        FUZZ_HOLDS(r.member != NULL && r.why[0] != '\0');
    else if (op->command)
        FUZZ_HOLDS(proto_command_put(&w, &c) && proto_command_seal(bytes, w.n, NULL));
    else
        FUZZ_HOLDS(proto_query_put(&w, &q) && w.n <= PROTO_QUERY_MAX &&
                   proto_query_seal(bytes, w.n, NULL));
}

/* In a URL every value is a text, and its field says what that means. */
static void read_parameters_as(const struct admin_operation *op, yyjson_mut_val *texts)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *object = yyjson_mut_obj(doc);
    yyjson_mut_doc_set_root(doc, object);
    for (const struct admin_field *f = op->fields; f && f->name; f++) {
        const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(texts, f->name));
        if (text)
            yyjson_mut_obj_add_val(doc, object, f->name, admin_value(doc, f, text));
    }
    read_as(op, doc);
    yyjson_mut_doc_free(doc);
}

static void put_encoded(FILE *to, yyjson_mut_val *text, char end)
{
    for (const char *p = yyjson_mut_get_str(text); *p; p++)
        (void)fprintf(to, "%%%02X", (unsigned)(uint8_t)*p);
    (void)fputc(end, to);
}

/* Parameters are UTF-8 without a NUL, each name once. Encoded again, they read the same. */
static void check_parameters(yyjson_mut_doc *doc, yyjson_mut_val *texts)
{
    char *query = NULL, *json = yyjson_mut_val_write(texts, 0, NULL);
    const char *twice;
    size_t i, n, length;
    yyjson_mut_val *name, *text;
    FILE *to = open_memstream(&query, &length);
    FUZZ_HOLDS(to != NULL && json != NULL && yyjson_mut_obj_size(texts) <= ADMIN_FIELDS_MAX);
    yyjson_mut_obj_foreach(texts, i, n, name, text)
    {
        FUZZ_HOLDS(yyjson_mut_obj_get(texts, yyjson_mut_get_str(name)) == text);
        put_encoded(to, name, '=');
        put_encoded(to, text, '&');
    }
    FUZZ_HOLDS(fclose(to) == 0 && yyjson_mut_equals(texts, admin_parameters(doc, query, &twice)));
    free(query);
    free(json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    yyjson_doc *read = yyjson_read((const char *)data, size, 0);
    yyjson_mut_doc *doc = read ? yyjson_doc_mut_copy(read, NULL) : yyjson_mut_doc_new(NULL);
    char *query = calloc(1, size + 1);
    FUZZ_HOLDS(query != NULL);
    if (size > 0)
        memcpy(query, data, size);
    const char *twice;
    yyjson_mut_val *texts = admin_parameters(doc, query, &twice);
    if (texts)
        check_parameters(doc, texts);
    for (unsigned n = 0; admin_nouns[n]; n++)
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++) {
            if (yyjson_is_obj(yyjson_doc_get_root(read)))
                read_as(op, doc);
            else if (texts)
                read_parameters_as(op, texts);
        }
    free(query);
    yyjson_mut_doc_free(doc);
    yyjson_doc_free(read);
    return 0;
}
