/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/yaml/tree.h"

#include "proto/base/check.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- memory ---- */

static void *take(void *ctx, size_t n)
{
    (void)ctx;
    void *p = malloc(n);
    CHECK(p != NULL);
    return p;
}

static void wipe(void *ctx, void *p)
{
    (void)ctx;
    if (p)
        explicit_bzero(p, malloc_usable_size(p));
    free(p);
}

static void *grow(void *ctx, void *old, size_t old_n, size_t n)
{
    void *p = memcpy(take(ctx, n), old, old_n < n ? old_n : n);
    wipe(ctx, old);
    return p;
}

static const yyjson_alc wiping = {.malloc = take, .realloc = grow, .free = wipe};

yyjson_mut_doc *tree_new(void)
{
    return yyjson_mut_doc_new(&wiping);
}

/* The document's pool of texts is the arena. */
void *tree_alloc(yyjson_mut_doc *doc, size_t n)
{
    const size_t align = _Alignof(max_align_t);
    char *zeros = memset(take(NULL, n + align), 0, n + align);
    char *p = (char *)yyjson_mut_get_str(yyjson_mut_strncpy(doc, zeros, n + align));
    free(zeros);
    return p + (align - (uintptr_t)p % align) % align;
}

const char *tree_vprint(yyjson_mut_doc *doc, const char *format, va_list ap)
{
    char *text;
    CHECK(vasprintf(&text, format, ap) >= 0);
    const char *kept = yyjson_mut_get_str(yyjson_mut_strcpy(doc, text));
    wipe(NULL, text);
    return kept;
}

const char *tree_print(yyjson_mut_doc *doc, const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    const char *text = tree_vprint(doc, format, ap);
    va_end(ap);
    return text;
}

const char *tree_dollars(yyjson_mut_doc *doc, int64_t nanos)
{
    char *text = tree_alloc(doc, PROTO_MONEY_TEXT_MAX);
    (void)proto_money_print(nanos, text);
    return text;
}

/* ---- values ---- */

const char *tree_text(yyjson_mut_val *object, const char *key)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(object, key));
    return text && *text ? text : NULL;
}

void tree_put(yyjson_mut_doc *doc, yyjson_mut_val *object, const char *key, yyjson_mut_val *value)
{
    /* A value can be in one container only, so the copy is linked. */
    (void)yyjson_mut_obj_put(object, yyjson_mut_str(doc, key), yyjson_mut_val_mut_copy(doc, value));
}

bool tree_says(yyjson_mut_val *v)
{
    if (yyjson_mut_is_str(v))
        return yyjson_mut_get_len(v) > 0 &&
               !tree_among(yyjson_mut_get_str(v), "false False FALSE {} [] null");
    return yyjson_mut_is_ctn(v) ? yyjson_mut_get_len(v) > 0
                                : v && !yyjson_mut_is_null(v) && !yyjson_mut_is_false(v);
}

bool tree_lists(yyjson_mut_val *array, const char *text)
{
    JSON_EACH (v, array)
        if (yyjson_mut_equals_str(v, text))
            return true;
    return false;
}

void tree_add(yyjson_mut_doc *doc, yyjson_mut_val *array, const char *text)
{
    if (!tree_lists(array, text))
        (void)yyjson_mut_arr_add_str(doc, array, text);
}

const char *tree_join(yyjson_mut_doc *doc, yyjson_mut_val *array, const char *between)
{
    size_t n = 1;
    JSON_EACH (v, array)
        n += yyjson_mut_get_len(v) + strlen(between);
    char *text = tree_alloc(doc, n), *end = text;
    JSON_EACH (v, array)
        if (yyjson_mut_is_str(v))
            end = stpcpy(stpcpy(end, end > text ? between : ""), yyjson_mut_get_str(v));
    return text;
}

bool tree_among(const char *word, const char *words)
{
    return admin_litellm_among(proto_str_of(word), words);
}

/* ---- JSON ---- */

static yyjson_mut_val *copy_json(yyjson_mut_doc *doc, yyjson_val *v, bool json, unsigned depth);

static yyjson_mut_val *copy_container(yyjson_mut_doc *doc, yyjson_val *v, bool json, unsigned depth)
{
    yyjson_mut_val *out = yyjson_is_arr(v) ? yyjson_mut_arr(doc) : yyjson_mut_obj(doc);
    JSON_EACH_ITEM (e, v)
        if (!yyjson_mut_arr_append(out, copy_json(doc, e, json, depth + 1)))
            return NULL;
    JSON_EACH_FIELD (key, e, v)
        if (!yyjson_mut_obj_add(out, copy_json(doc, key, json, depth),
                                copy_json(doc, e, json, depth + 1)))
            return NULL;
    return out;
}

static yyjson_mut_val *copy_json(yyjson_mut_doc *doc, yyjson_val *v, bool json, unsigned depth)
{
    if (yyjson_is_ctn(v))
        return depth < TREE_DEPTH_MAX ? copy_container(doc, v, json, depth) : NULL;
    if (yyjson_is_str(v) && strlen(yyjson_get_str(v)) != yyjson_get_len(v))
        return NULL;
    if (!json && yyjson_is_raw(v))
        return yyjson_mut_strncpy(doc, yyjson_get_raw(v), yyjson_get_len(v));
    if (!json && yyjson_is_bool(v))
        return yyjson_mut_str(doc, yyjson_get_bool(v) ? "true" : "false");
    return yyjson_val_mut_copy(doc, v);
}

yyjson_mut_val *tree_read_json(yyjson_mut_doc *doc, struct proto_str *text, bool json)
{
    yyjson_read_err fault;
    yyjson_doc *read =
        yyjson_read_opts((char *)text->p, text->n,
                         YYJSON_READ_NUMBER_AS_RAW | YYJSON_READ_STOP_WHEN_DONE, NULL, &fault);
    yyjson_mut_val *v = read ? copy_json(doc, yyjson_doc_get_root(read), json, 0) : NULL;
    size_t n = v ? yyjson_doc_get_read_size(read) : read ? 0 : fault.pos;
    n = n < text->n ? n : text->n;
    *text = (struct proto_str){text->p + n, text->n - (uint32_t)n};
    yyjson_doc_free(read);
    return v;
}
