/* SPDX-License-Identifier: Apache-2.0
 * Reads one reply of a provider's API for reports or lists, and finds the cursor of the next page.
 * A reply that does not say whether it is the last one is refused, because a bill might be cut off.
 */
#include "tools/ctl/reconcile/bill.h"

#include "proto/text/each.h"

#include <stdlib.h>
#include <sys/param.h>

enum { KEY_PIECE = 8 }; /* A text with so many bytes of the key is not shown. */

static struct proto_str text_of(yyjson_val *object, const char *name)
{
    yyjson_val *v = yyjson_obj_get(object, name);
    if (!yyjson_is_str(v))
        return proto_str_of("");
    return (struct proto_str){yyjson_get_str(v), (uint32_t)yyjson_get_len(v)};
}

static bool read_cursor(struct bill *b, const char *file, yyjson_val *page, const char *field,
                        char cursor[BILL_CURSOR_MAX])
{
    yyjson_val *more = yyjson_obj_get(page, "has_more");
    const struct proto_str next = text_of(page, field);
    cursor[0] = '\0';
    if (!yyjson_is_arr(yyjson_obj_get(page, "data")) || !yyjson_is_bool(more))
        return bill_fail(b, "the reply of %s lacks 'data' or 'has_more'", file);
    if (yyjson_is_false(more))
        return true;
    if (next.n == 0 || next.n >= BILL_CURSOR_MAX || strlen(next.p) != next.n)
        return bill_fail(b, "the reply of %s says has_more, but has no usable '%s'", file, field);
    memcpy(cursor, next.p, next.n + 1);
    return true;
}

/* Returns NULL if the reply is no page. */
static yyjson_doc *open_page(struct bill *b, const char *file, struct proto_str reply,
                             const char *field, char cursor[BILL_CURSOR_MAX])
{
    yyjson_doc *doc = yyjson_read(reply.p, reply.n, YYJSON_READ_NUMBER_AS_RAW);
    if (!doc) {
        (void)bill_fail(b, "the reply of %s is %s", file, reply.n == 0 ? "empty" : "not JSON");
        return NULL;
    }
    if (read_cursor(b, file, yyjson_doc_get_root(doc), field, cursor))
        return doc;
    yyjson_doc_free(doc);
    return NULL;
}

bool bill_read_page(struct bill *b, const char *file, struct proto_str reply,
                    char cursor[BILL_CURSOR_MAX])
{
    yyjson_doc *doc = open_page(b, file, reply, "next_page", cursor);
    if (!doc)
        return false;
    char *text = yyjson_write(doc, 0, NULL);
    yyjson_doc_free(doc);
    const bool ok = text ? bill_read_json(b, file, text) : bill_fail(b, "no memory");
    free(text);
    return ok;
}

bool bill_read_list(struct bill *b, const char *file, struct proto_str reply,
                    struct base_buf *entries, char cursor[BILL_CURSOR_MAX])
{
    yyjson_doc *doc = open_page(b, file, reply, "last_id", cursor);
    bool ok = doc != NULL;
    JSON_EACH_ITEM (item, yyjson_obj_get(yyjson_doc_get_root(doc), "data")) {
        struct bill_entry entry;
        struct proto_str hint = text_of(item, "redacted_value");
        if (hint.n == 0)
            hint = text_of(item, "partial_key_hint");
        bill_copy_text(entry.id, sizeof entry.id, text_of(item, "id"));
        bill_copy_text(entry.name, sizeof entry.name, text_of(item, "name"));
        bill_copy_text(entry.hint, sizeof entry.hint, hint);
        ok = ok && bill_add(b, entries, &entry, sizeof entry);
    }
    yyjson_doc_free(doc);
    return ok;
}

static bool quotes_key(const char *text, const char *key)
{
    const size_t n = strlen(key), piece = MIN(n, KEY_PIECE);
    for (size_t i = 0; i + piece <= n; i++)
        if (memmem(text, strlen(text), key + i, piece))
            return true;
    return false;
}

void bill_read_error(struct proto_str reply, const char *key, char *message, size_t size)
{
    yyjson_doc *doc = yyjson_read(reply.p, reply.n, 0);
    const char *said = yyjson_get_str(yyjson_doc_ptr_get(doc, "/error/message"));
    if (!said || quotes_key(said, key))
        said = "";
    bill_copy_text(message, size, proto_str_of(said));
    yyjson_doc_free(doc);
}
