/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/lift.h"

#include "edge/dialect/block.h"
#include "edge/dialect/unescape.h"
#include "proto/base/pages.h"

#include <stdlib.h>

enum {
    LONG_BYTES = 64, /* of a string that is lifted, at least */
    LIKE_TRIES = 16, /* after so many changed strings in a row, an earlier text is of no more use */
};

/* Stands before each lifted string. */
struct place {
    uint32_t at, end; /* in the text, between the quotes */
    uint32_t length;  /* of the string; a NUL follows it */
};

/* The head of the block. */
struct lifted {
    char *end; /* of the strings, where the rest of the text begins */
    char first[];
};

/* Reads the place at *p, moves *p to the next one, and returns the string. */
static const char *next_string(const char **p, struct place *place)
{
    const char *string = *p + sizeof *place;
    memcpy(place, *p, sizeof *place);
    *p = string + place->length + 1;
    return string;
}

/* `at` is outside of all strings. Passes over those that have no escape and fit into a block.
 * Returns the place behind the opening quote of the next other one; n: there is none. */
static size_t find_string(const char *text, size_t n, size_t at)
{
    while (at + EDGE_BLOCK <= n) {
        const uint64_t escapes = edge_block_whole(text + at, edge_block_is, "\\");
        const uint64_t quotes =
            edge_block_whole(text + at, edge_block_is, "\"") & (escapes - 1) & ~escapes;
        if (quotes == 1)
            return at + 1;
        /* If a string is open at the block's end, the next block begins with that string. */
        at += EDGE_BLOCK - (__builtin_parityll(quotes) ? 1 + (size_t)__builtin_clzll(quotes) : 0);
    }
    return n;
}

/* Only lifted_of and give_to touch private fields of yyjson's document. Its public API cannot attach
 * memory to a document. cmake/Dependencies.cmake has the versions with which they were tested. */
#ifndef HOLDFAST_YYJSON_UNTESTED
const bool edge_lift_enabled = true;

/* NULL: the document is not one of edge_lift_read. */
static const struct lifted *lifted_of(const yyjson_doc *doc)
{
    return doc != NULL && doc->alc.ctx == doc->str_pool ? doc->alc.ctx : NULL;
}

static void give_to(yyjson_doc *doc, struct lifted *l)
{
    doc->str_pool = (char *)l; /* for yyjson_doc_free */
    doc->alc.ctx = l;          /* marks the document as ours */
}
#else
const bool edge_lift_enabled = false;

static const struct lifted *lifted_of(const yyjson_doc *doc)
{
    (void)doc;
    return NULL;
}

static void give_to(yyjson_doc *doc, struct lifted *l)
{
    (void)doc;
    (void)l;
    abort(); /* edge_lift_read makes no document */
}
#endif

/* The lifted strings of an earlier text that have not come again so far. */
struct earlier {
    const char *text, *next, *end;
};

/* As edge_unescape, if one of the next earlier strings is written just so. Else 0. */
static size_t copy_earlier(struct earlier *e, const char *text, size_t n, char *out, size_t *length)
{
    const char *p = e->next;
    for (unsigned i = 0; i < LIKE_TRIES && p != e->end; i++) {
        struct place place;
        const char *string = next_string(&p, &place);
        const size_t read = place.end + 1 - place.at;
        if (read > n || text[read - 1] != '"' || memcmp(text, e->text + place.at, read) != 0)
            continue;
        memcpy(out, string, *length = place.length);
        e->next = p;
        return read;
    }
    return 0;
}

/* False: a string is wrong. */
static bool lift(struct lifted *l, const char *text, size_t n, const struct edge_parsed *like)
{
    const struct lifted *old = like != NULL ? lifted_of(like->doc) : NULL;
    struct earlier earlier = {0};
    if (old != NULL)
        earlier = (struct earlier){like->text, old->first, old->end};
    for (size_t at = 0, read, length; (at = find_string(text, n, at)) < n; at += read) {
        char *string = l->end + sizeof(struct place);
        read = copy_earlier(&earlier, text + at, n - at, string, &length);
        if (read == 0) {
            read = edge_unescape(text + at, n - at, string, &length);
            if (read == 0 || (read > LONG_BYTES && !edge_is_utf8(string, length)))
                return false;
        }
        if (read <= LONG_BYTES)
            continue;
        const struct place place = {(uint32_t)at, (uint32_t)(at + read - 1), (uint32_t)length};
        memcpy(l->end, &place, sizeof place);
        string[length] = '\0';
        l->end = string + length + 1;
    }
    return true;
}

/* Writes what is left of the text behind the strings, and returns its length. */
static size_t write_rest(const struct lifted *l, const char *text, size_t n)
{
    struct place place;
    char *to = l->end;
    size_t at = 0;
    for (const char *p = l->first; p < l->end; at = place.end) {
        (void)next_string(&p, &place);
        to = mempcpy(to, text + at, place.at - at);
    }
    to = mempcpy(to, text + at, n - at);
    memset(to, 0, YYJSON_PADDING_SIZE);
    return (size_t)(to - l->end);
}

/* A document's values are one array, in the order of the text. Each string lies where it was parsed.
 * False: yyjson has found no string at one of the places. */
static bool put_back(const struct lifted *l, yyjson_doc *doc)
{
    struct place place;
    yyjson_val *value = yyjson_doc_get_root(doc), *end = value + yyjson_doc_get_val_count(doc);
    size_t gone = 0;
    for (const char *p = l->first; p < l->end; gone += place.end - place.at) {
        const char *string = next_string(&p, &place), *empty = l->end + (place.at - gone);
        while (value < end && yyjson_get_str(value) != empty)
            value++;
        if (value == end || !yyjson_set_strn(value, string, place.length))
            return false;
    }
    return true;
}

yyjson_doc *edge_lift_read(const char *text, size_t n, const yyjson_alc *memory,
                           const struct edge_parsed *like)
{
    if (!edge_lift_enabled)
        return NULL;
    const size_t places = (n / LONG_BYTES + 1) * (sizeof(struct place) + 1);
    struct lifted *l =
        n <= UINT32_MAX ? malloc(sizeof *l + n + places + EDGE_UNESCAPE_SLACK) : NULL;
    yyjson_doc *doc = NULL;
    if (l == NULL)
        return NULL;
    if (n >= 2 * (size_t)BASE_PAGE_LARGE) /* the loop frees the block, and small pages take long */
        base_pages_large(l, n);
    l->end = l->first;
    if (lift(l, text, n, like) && l->end > l->first)
        doc = yyjson_read_opts(l->end, write_rest(l, text, n),
                               YYJSON_READ_NUMBER_AS_RAW | YYJSON_READ_INSITU, memory, NULL);
    if (doc != NULL && put_back(l, doc)) {
        give_to(doc, l);
        return doc;
    }
    yyjson_doc_free(doc);
    free(l);
    return NULL;
}

bool edge_lift_span(yyjson_doc *doc, const char *string, struct edge_span *span)
{
    const struct lifted *l = lifted_of(doc);
    struct place place;
    if (l == NULL || string >= l->end)
        return false;
    memcpy(&place, string - sizeof place, sizeof place);
    *span = (struct edge_span){place.at, place.end};
    return true;
}

bool edge_lift_names(yyjson_doc *doc, size_t *at)
{
    const struct lifted *l = lifted_of(doc);
    if (l == NULL)
        return false;
    size_t i, max, gone = 0;
    yyjson_val *name, *value;
    const char *p = l->first;
    yyjson_obj_foreach(yyjson_doc_get_root(doc), i, max, name, value)
    {
        struct place place;
        if (yyjson_get_str(name) < l->end)
            return false;
        const size_t in_rest = (size_t)(yyjson_get_str(name) - l->end);
        for (const char *next = p; p < l->end; p = next, gone += place.end - place.at) {
            (void)next_string(&next, &place);
            if (place.at > in_rest + gone)
                break;
        }
        at[i] = in_rest + gone - 1;
    }
    return true;
}
