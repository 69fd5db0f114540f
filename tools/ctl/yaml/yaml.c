/* SPDX-License-Identifier: Apache-2.0
 * Builds a tree from libyaml's events. libyaml's own loader bounds neither the depth nor what aliases
 * repeat, and knows no merge keys.
 */
#include "proto/base/check.h"
#include "proto/base/typed.h"
#include "proto/text/plain.h"
#include "tools/ctl/yaml/tree.h"

#include <stdio.h>
#include <yaml.h>

struct reader {
    yyjson_mut_doc *doc;
    yaml_parser_t parser;
    yaml_event_t event;      /* the present one */
    yyjson_mut_val *anchors; /* by name */
    size_t nodes;
    char *error;
    struct proto_str text;
    bool strict;
};

/* In a strict tree, the text of each string is a part of this struct. */
struct located {
    size_t line;
    char text[];
};

/* Each mapping is a part of this struct. Its keys can have other lines, if they were merged. */
struct located_mapping {
    yyjson_mut_val value;
    size_t line;
};

__attribute__((format(printf, 2, 3))) static yyjson_mut_val *refuse(struct reader *r,
                                                                    const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    (void)snprintf(r->error, TREE_ERROR, "line %zu: %s", r->event.start_mark.line + 1,
                   tree_vprint(r->doc, format, ap));
    va_end(ap);
    return NULL;
}

/* Explains the usual slips, for which libyaml's message names no cause. */
static const char *likely_cause(struct reader *r)
{
    static const struct {
        const char *bytes, *what;
    } slips[] = {{"\t", "a tab; indent with spaces"},
                 {"\xC2\xA0", "a no-break space; use plain spaces"},
                 {"```", "a Markdown fence; remove it"}};
    if (r->parser.context && strstr(r->parser.context, "an alias"))
        return ". A text that begins with * needs quotes, as in \"*\"";
    for (size_t i = 0; i < sizeof slips / sizeof *slips; i++) {
        const char *at = memmem(r->text.p, r->text.n, slips[i].bytes, strlen(slips[i].bytes));
        if (at)
            return tree_print(r->doc, ". Line %zu has %s",
                              base_typed_line(r->text.p, (size_t)(at - r->text.p)), slips[i].what);
    }
    return "";
}

static bool advance(struct reader *r)
{
    yaml_event_delete(&r->event);
    if (yaml_parser_parse(&r->parser, &r->event))
        return true;
    r->event.start_mark = r->parser.problem_mark;
    if (r->parser.error == YAML_READER_ERROR) /* Such an error has only an offset. */
        r->event.start_mark.line = base_typed_line(r->text.p, r->parser.problem_offset) - 1;
    return refuse(r, "this is not YAML: %s%s", r->parser.problem ? r->parser.problem : "no memory",
                  r->strict ? likely_cause(r) : "");
}

static bool has_room(struct reader *r, unsigned depth)
{
    if (depth > TREE_DEPTH_MAX)
        return refuse(r, "more than %d levels of nesting", TREE_DEPTH_MAX);
    return ++r->nodes <= TREE_YAML_NODES ||
           refuse(r, "more than %d values, with those that aliases repeat", TREE_YAML_NODES);
}

static yyjson_mut_val *new_mapping(struct reader *r, size_t line)
{
    struct located_mapping *mapping = tree_alloc(r->doc, sizeof *mapping);
    *mapping = (struct located_mapping){.value.tag = YYJSON_TYPE_OBJ, .line = line};
    return &mapping->value;
}

/* Gives a mapping the line of the current event. */
static void locate(const struct reader *r, yyjson_mut_val *v)
{
    if (yyjson_mut_is_obj(v))
        ((struct located_mapping *)v)->line = r->event.start_mark.line + 1;
}

/* Texts are shared, so a long one costs nothing when it is repeated. */
static yyjson_mut_val *repeat(struct reader *r, yyjson_mut_val *v, unsigned depth)
{
    if (!has_room(r, depth))
        return NULL;
    if (!yyjson_mut_is_ctn(v)) {
        yyjson_mut_val *copy = yyjson_mut_null(r->doc);
        *copy = (yyjson_mut_val){.tag = v->tag, .uni = v->uni};
        return copy;
    }
    yyjson_mut_val *out =
        yyjson_mut_is_arr(v) ? yyjson_mut_arr(r->doc) : new_mapping(r, tree_line(v));
    JSON_EACH (e, v)
        if (!yyjson_mut_arr_append(out, repeat(r, e, depth + 1)))
            return NULL;
    JSON_KEYS (key, v)
        if (!yyjson_mut_obj_add(out, repeat(r, key, depth), repeat(r, JSON_VALUE(key), depth + 1)))
            return NULL;
    return out;
}

static yyjson_mut_val *new_string(struct reader *r, const char *text)
{
    if (!r->strict)
        return yyjson_mut_strcpy(r->doc, text);
    const size_t size = strlen(text) + 1;
    struct located *string = tree_alloc(r->doc, sizeof *string + size);
    string->line = r->event.start_mark.line + 1;
    memcpy(string->text, text, size);
    return yyjson_mut_str(r->doc, string->text);
}

size_t tree_line(yyjson_mut_val *v)
{
    if (yyjson_mut_is_obj(v))
        return ((const struct located_mapping *)v)->line;
    const void *start = v->uni.str - offsetof(struct located, text);
    return ((const struct located *)start)->line;
}

static yyjson_mut_val *read_scalar(struct reader *r)
{
    const char *text = (const char *)r->event.data.scalar.value;
    if (strlen(text) != r->event.data.scalar.length)
        return refuse(r, "a text has a NUL");
    if (r->event.data.scalar.plain_implicit && (!*text || tree_among(text, "~ null Null NULL")))
        return yyjson_mut_null(r->doc);
    yyjson_mut_val *v = new_string(r, text);
    v->tag |= r->event.data.scalar.plain_implicit ? 0 : TREE_QUOTED;
    return v;
}

static yyjson_mut_val *read_node(struct reader *r, unsigned depth);

static yyjson_mut_val *read_sequence(struct reader *r, unsigned depth)
{
    yyjson_mut_val *out = yyjson_mut_arr(r->doc);
    while (advance(r)) {
        if (r->event.type == YAML_SEQUENCE_END_EVENT)
            return out;
        if (!yyjson_mut_arr_append(out, read_node(r, depth + 1)))
            break;
    }
    return NULL;
}

static bool put(struct reader *r, yyjson_mut_val *object, yyjson_mut_val *key, yyjson_mut_val *v)
{
    if (yyjson_mut_obj_size(object) == TREE_YAML_MEMBERS)
        return refuse(r, "more than %d keys in a mapping, or anchors", TREE_YAML_MEMBERS);
    return v && yyjson_mut_obj_put(object, key, v);
}

/* A mapping's own keys win over merged ones, and an earlier merged mapping over a later one. */
static bool merge(struct reader *r, yyjson_mut_val *into, yyjson_mut_val *from, unsigned depth)
{
    JSON_EACH (each, from)
        if (!merge(r, into, each, depth))
            return false;
    if (!yyjson_mut_is_ctn(from))
        return refuse(r, "<< needs a mapping, or a list of mappings");
    JSON_KEYS (key, from)
        if (!yyjson_mut_obj_get(into, yyjson_mut_get_str(key)) &&
            !put(r, into, yyjson_mut_str(r->doc, yyjson_mut_get_str(key)),
                 repeat(r, JSON_VALUE(key), depth + 1)))
            return false;
    return true;
}

static bool is_merge_key(const yaml_event_t *e)
{
    if (e->type != YAML_SCALAR_EVENT || strcmp((const char *)e->data.scalar.value, "<<") != 0)
        return false;
    const char *tag = (const char *)e->data.scalar.tag;
    return e->data.scalar.plain_implicit || (tag && strcmp(tag, "tag:yaml.org,2002:merge") == 0);
}

static yyjson_mut_val *read_mapping(struct reader *r, unsigned depth)
{
    yyjson_mut_val *out = new_mapping(r, 0), *own_keys = yyjson_mut_arr(r->doc);
    while (advance(r)) {
        if (tree_line(out) == 0)
            locate(r, out);
        if (r->event.type == YAML_MAPPING_END_EVENT)
            return out;
        const bool merges = is_merge_key(&r->event);
        yyjson_mut_val *key = read_node(r, depth + 1);
        if (key && !yyjson_mut_is_str(key))
            return refuse(r, "a key is no text. Is a template such as {{ x }} not filled in?");
        if (key && r->strict) {
            if (tree_lists(own_keys, yyjson_mut_get_str(key)))
                return refuse(r, "this field is given twice. Is a new entry missing its \"- \"?");
            yyjson_mut_arr_add_str(r->doc, own_keys, yyjson_mut_get_str(key));
        }
        yyjson_mut_val *v = key && advance(r) ? read_node(r, depth + 1) : NULL;
        if (!v || !(merges ? merge(r, out, v, depth) : put(r, out, key, v)))
            break;
    }
    return NULL;
}

static yyjson_mut_val *read_node(struct reader *r, unsigned depth)
{
    const yaml_event_t *e = &r->event;
    if (e->type == YAML_ALIAS_EVENT) {
        yyjson_mut_val *v = yyjson_mut_obj_get(r->anchors, (const char *)e->data.alias.anchor);
        if (!v)
            return refuse(r, "an alias has no anchor that ends before it");
        v = repeat(r, v, depth);
        locate(r, v);
        return v;
    }
    const bool scalar = e->type == YAML_SCALAR_EVENT, list = e->type == YAML_SEQUENCE_START_EVENT;
    const yaml_char_t *anchor = scalar ? e->data.scalar.anchor
                                : list ? e->data.sequence_start.anchor
                                       : e->data.mapping_start.anchor;
    const yaml_char_t *tag = scalar ? e->data.scalar.tag
                             : list ? e->data.sequence_start.tag
                                    : e->data.mapping_start.tag;
    if (tag && tag[0] == '!' && tag[1] != '\0')
        return refuse(r, "%s reads no tags such as !include", r->strict ? "Holdfast" : "LiteLLM");
    yyjson_mut_val *name = yyjson_mut_strcpy(r->doc, (const char *)anchor);
    if (!has_room(r, depth))
        return NULL;
    yyjson_mut_val *v = scalar ? read_scalar(r)
                        : list ? read_sequence(r, depth)
                               : read_mapping(r, depth);
    return v && name && !put(r, r->anchors, name, repeat(r, v, depth)) ? NULL : v;
}

static bool is_empty(const yaml_event_t *e)
{
    return e->type == YAML_SCALAR_EVENT && e->data.scalar.plain_implicit &&
           e->data.scalar.length == 0;
}

static yyjson_mut_val *read_stream(struct reader *r)
{
    yyjson_mut_val *root = NULL;
    while (advance(r)) {
        if (r->event.type == YAML_STREAM_END_EVENT)
            return root ? root : yyjson_mut_null(r->doc);
        if (r->event.type != YAML_DOCUMENT_START_EVENT)
            continue;
        const yaml_mark_t start = r->event.start_mark;
        if (!advance(r))
            break;
        if (is_empty(&r->event))
            continue;
        if (root) {
            r->event.start_mark = start;
            return refuse(r, "a second document begins here");
        }
        root = read_node(r, 0);
        if (!root)
            break;
    }
    return NULL;
}

/* JSON escapes a character above U+FFFF as a surrogate pair, which libyaml refuses. If the text is
 * JSON, this returns it with such characters in UTF-8. */
static struct proto_str without_surrogates(yyjson_mut_doc *doc, struct proto_str text)
{
    enum { PAIR = sizeof "\\ud83d\\udcb8" - 1 };
    struct proto_str rest = text;
    if (text.n == 0 || !memchr(text.p, '\\', text.n) || !tree_read_json(doc, &rest, true) ||
        proto_plain_trim(rest).n > 0)
        return text;
    char *copy = tree_alloc(doc, text.n), *end = copy;
    for (const char *p = text.p; p < text.p + text.n;) {
        /* The JSON is valid, so each escape is whole, and a high surrogate has its low one. */
        if (p[0] == '\\' && p[1] == 'u' && strchr("dD", p[2]) && strchr("89abAB", p[3])) {
            struct proto_str pair = proto_str_of(tree_print(doc, "\"%.*s\"", PAIR, p));
            const struct proto_str character = admin_text(tree_read_json(doc, &pair, true));
            end = mempcpy(end, character.p, character.n);
            p += PAIR;
        } else {
            if (*p == '\\')
                *end++ = *p++;
            *end++ = *p++;
        }
    }
    return (struct proto_str){copy, (uint32_t)(end - copy)};
}

static yyjson_mut_val *read_text(yyjson_mut_doc *doc, struct proto_str text, bool strict,
                                 char error[TREE_ERROR])
{
    text = without_surrogates(doc, text);
    struct reader r = {
        .doc = doc, .anchors = yyjson_mut_obj(doc), .error = error, .text = text, .strict = strict};
    error[0] = '\0';
    CHECK(yaml_parser_initialize(&r.parser));
    yaml_parser_set_input_string(&r.parser, (const unsigned char *)text.p, text.n);
    yyjson_mut_val *root = read_stream(&r);
    yaml_event_delete(&r.event);
    yaml_parser_delete(&r.parser);
    return root;
}

yyjson_mut_val *tree_read_yaml(yyjson_mut_doc *doc, struct proto_str text, char error[TREE_ERROR])
{
    return read_text(doc, text, false, error);
}

yyjson_mut_val *tree_read_strict_yaml(yyjson_mut_doc *doc, struct proto_str text,
                                      char error[TREE_ERROR])
{
    return read_text(doc, text, true, error);
}
