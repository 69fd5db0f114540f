/* SPDX-License-Identifier: Apache-2.0
 * Writes records as an org file. The same rules give the same bytes, in whatever order they were
 * made, so that a diff of two exports shows only real changes.
 */
#include "tools/ctl/apply/org_file.h"

#include "proto/base/check.h"
#include "proto/text/plain.h"

#include <ctype.h>
#include <stdlib.h>
#include <yaml.h>

/* ---- the content ---- */

struct titled {
    const char *title;
    const struct org_record *record;
};

static int compare_titles(const void *a, const void *b)
{
    return strcmp(((const struct titled *)a)->title, ((const struct titled *)b)->title);
}

yyjson_mut_val *org_file_entry(yyjson_mut_doc *doc, const struct org_record *r)
{
    yyjson_mut_val *entry = yyjson_mut_obj(doc);
    for (const struct org_field *f = org_sections[r->kind].fields; f->name; f++) {
        yyjson_mut_val *v = yyjson_mut_obj_get(r->values, f->name);
        if (strcmp(f->name, "name") == 0)
            v = yyjson_mut_str(doc, r->unique_name);
        if (yyjson_mut_is_null(v))
            continue;
        /* A limit tells a reader little without its window. */
        if (strcmp(f->name, "window") == 0 || !yyjson_mut_equals(v, org_default(doc, r, f)))
            tree_put(doc, entry, f->name, v);
    }
    return entry;
}

yyjson_mut_val *org_file_json(yyjson_mut_doc *doc, const struct org_records *records)
{
    yyjson_mut_val *root = yyjson_mut_obj(doc);
    yyjson_mut_obj_add_uint(doc, root, "version", records->version);
    for (enum org_kind kind = 0; kind < ORG_SECTIONS; kind++) {
        size_t n = 0;
        ORG_EACH (r, records, kind)
            n++;
        if (kind == ORG_RIGHTS && n == 0)
            continue;
        struct titled *sorted = tree_alloc(doc, n * sizeof *sorted), *end = sorted;
        ORG_EACH (r, records, kind)
            *end++ = (struct titled){org_title(doc, r), r};
        qsort(sorted, n, sizeof *sorted, compare_titles);
        yyjson_mut_val *list = yyjson_mut_obj_add_arr(doc, root, org_sections[kind].name);
        for (size_t i = 0; i < n; i++)
            yyjson_mut_arr_append(list, org_file_entry(doc, sorted[i].record));
    }
    return root;
}

/* ---- YAML ---- */

/* libyaml quotes what the syntax demands. This also quotes what other YAML tools would take for a
 * number, a date, a boolean or null. */
static yaml_scalar_style_t style_of(const char *text)
{
    if (strchr(text, '\n'))
        return YAML_LITERAL_SCALAR_STYLE;
    const bool is_keyword =
        proto_plain_word("y|n|yes|no|true|false|on|off|null", proto_str_of(text)).n > 0;
    if (is_keyword || !isalpha((unsigned char)text[0]) || strpbrk(text, "#:"))
        return YAML_DOUBLE_QUOTED_SCALAR_STYLE;
    return YAML_PLAIN_SCALAR_STYLE;
}

static int add_scalar(yaml_document_t *yaml, const char *text, yaml_scalar_style_t style)
{
    const int node = yaml_document_add_scalar(yaml, NULL, (yaml_char_t *)text, -1, style);
    CHECK(node != 0);
    return node;
}

static int add_node(yyjson_mut_doc *doc, yaml_document_t *yaml, const char *field,
                    yyjson_mut_val *v)
{
    if (yyjson_mut_is_obj(v)) {
        const int mapping = yaml_document_add_mapping(yaml, NULL, YAML_BLOCK_MAPPING_STYLE);
        JSON_KEYS (key, v) {
            const char *name = yyjson_mut_get_str(key);
            const int left = add_scalar(yaml, name, YAML_PLAIN_SCALAR_STYLE);
            const int right = add_node(doc, yaml, name, JSON_VALUE(key));
            CHECK(yaml_document_append_mapping_pair(yaml, mapping, left, right));
        }
        return mapping;
    }
    if (yyjson_mut_is_arr(v)) {
        yaml_sequence_style_t style = YAML_FLOW_SEQUENCE_STYLE;
        if (yyjson_mut_is_obj(yyjson_mut_arr_get_first(v)))
            style = YAML_BLOCK_SEQUENCE_STYLE;
        const int list = yaml_document_add_sequence(yaml, NULL, style);
        JSON_EACH (item, v)
            CHECK(yaml_document_append_sequence_item(yaml, list, add_node(doc, yaml, field, item)));
        return list;
    }
    if (yyjson_mut_is_str(v) && !tree_among(field, "limit soft_limit"))
        return add_scalar(yaml, yyjson_mut_get_str(v), style_of(yyjson_mut_get_str(v)));
    return add_scalar(yaml, org_show(doc, v), YAML_PLAIN_SCALAR_STYLE);
}

bool org_file_write(yyjson_mut_doc *doc, const struct org_records *records, bool ascii, FILE *to)
{
    yaml_document_t yaml;
    yaml_emitter_t emitter;
    CHECK(yaml_document_initialize(&yaml, NULL, NULL, NULL, 1, 1));
    CHECK(yaml_emitter_initialize(&emitter));
    (void)add_node(doc, &yaml, "", org_file_json(doc, records));
    yaml_emitter_set_output_file(&emitter, to);
    yaml_emitter_set_unicode(&emitter, !ascii);
    yaml_emitter_set_width(&emitter, -1);
    const bool ok = yaml_emitter_dump(&emitter, &yaml); /* This also frees the document. */
    yaml_emitter_delete(&emitter);
    return ok && fflush(to) == 0;
}
