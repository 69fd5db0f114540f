/* SPDX-License-Identifier: Apache-2.0
 * Counts the text that a model has generated. Estimates rest on it, so other bytes must not count.
 */
#include "edge/dialect/json.h"
#include "edge/dialect/letters.h"
#include "edge/dialect/outline.h"
#include "edge/dialect/usage.h"
#include "proto/text/each.h"

enum { TEXT_DEPTH_MAX = 8 };

void edge_meter_text(struct edge_meter *meter, const char *text, size_t n)
{
    const unsigned char *p = (const unsigned char *)text;
    int64_t plain = 0, odd = 0, words = n > 0 && p[0] == ' ';
    for (size_t i = 0; i < n; i++)
        plain += edge_is_letter(p[i]) || p[i] == ' ';
    for (size_t i = 1; i < n; i++) {
        words += p[i] == ' ' && p[i - 1] != ' ';
        odd +=
            edge_is_letter(p[i]) && edge_is_letter(p[i - 1]) && !edge_is_usual_pair(p[i - 1], p[i]);
    }
    meter->odd_bytes += odd;
    meter->words += words;
    meter->text_bytes += (int64_t)n;
    meter->plain_bytes += plain;
}

static const char *const reasoning_names[] = {"reasoning_content", "reasoning", "reasoning_details",
                                              NULL};

/* Some providers send the same reasoning under two names. */
static bool repeats_reasoning(yyjson_val *object, yyjson_val *key)
{
    if (!edge_json_among(key, reasoning_names))
        return false;
    for (const char *const *name = reasoning_names; !yyjson_equals_str(key, *name); name++)
        if (edge_json_str(yyjson_obj_get(object, *name)).n > 0)
            return true;
    return false;
}

/* An image that a model has made can stand in its text. */
static bool has_data_url(yyjson_val *text)
{
    enum { BYTES_MIN = 4096 };
    return yyjson_get_len(text) >= BYTES_MIN && strstr(yyjson_get_str(text), ";base64,") != NULL;
}

static void add_strings(struct edge_meter *meter, yyjson_val *value, unsigned depth)
{
    static const char *const labels[] = {"role",
                                         "id",
                                         "type",
                                         "format",
                                         "signature",
                                         "thought_signature",
                                         "extra_content",
                                         "provider_specific_fields",
                                         "thinking_blocks",
                                         "annotations",
                                         "logprobs",
                                         "images",
                                         NULL};
    if (meter->outline != NULL && meter->outline->count(meter, value))
        return;
    if (yyjson_is_str(value) && !has_data_url(value))
        edge_meter_text(meter, yyjson_get_str(value), yyjson_get_len(value));
    if (depth == TEXT_DEPTH_MAX)
        return;
    if (yyjson_is_arr(value)) {
        JSON_EACH_ITEM (item, value)
            add_strings(meter, item, depth + 1);
    } else if (yyjson_is_obj(value) &&
               !yyjson_equals_str(yyjson_obj_get(value, "type"), "reasoning.encrypted")) {
        JSON_EACH_FIELD (key, item, value) {
            if (yyjson_equals_str(key, "content")) {
                add_strings(meter, item, depth + 1);
            } else if (!edge_json_among(key, labels) && !repeats_reasoning(value, key)) {
                const int64_t answer_bytes = meter->text_bytes - meter->thought_bytes;
                add_strings(meter, item, depth + 1);
                if (depth == 0 && edge_json_among(key, reasoning_names))
                    meter->thought_bytes = meter->text_bytes - answer_bytes;
            }
        }
    }
}

void edge_meter_strings(struct edge_meter *meter, yyjson_val *value)
{
    add_strings(meter, value, 0);
}

void edge_meter_thought(struct edge_meter *meter, yyjson_val *value)
{
    const int64_t answer_bytes = meter->text_bytes - meter->thought_bytes;
    add_strings(meter, value, 0);
    meter->thought_bytes = meter->text_bytes - answer_bytes;
}

void edge_meter_caller(struct edge_meter *meter, yyjson_val *item)
{
    yyjson_val *type = yyjson_obj_get(yyjson_obj_get(item, "caller"), "type");
    if (yyjson_is_str(type) && !yyjson_equals_str(type, "direct"))
        meter->by_program = true;
}

yyjson_doc *edge_meter_parse(struct edge_meter *meter, yyjson_doc *(*parse)(const char *, size_t),
                             const char *text, size_t n)
{
    yyjson_doc *doc = parse(text, n);
    if (doc == NULL)
        edge_meter_broken(meter, text, n);
    else if (meter->summary != NULL)
        edge_summary_read(meter->summary, yyjson_doc_get_root(doc));
    return doc;
}

/* ---- JSON that cannot be parsed ---- */

static bool names_text(const char *name, size_t n)
{
    static const char *const names[] = {
        "content",      "text",     "delta",     "refusal",           "arguments",
        "partial_json", "thinking", "reasoning", "reasoning_content", "transcript"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (strlen(names[i]) == n && memcmp(names[i], name, n) == 0)
            return true;
    return false;
}

/* The place of the quote that ends the string at `at`; n: it has no end. */
static size_t end_of_string(const char *json, size_t n, size_t at)
{
    while (at < n && json[at] != '"')
        at += json[at] == '\\' ? 2 : 1;
    return at < n ? at : n;
}

void edge_meter_broken(struct edge_meter *meter, const char *json, size_t n)
{
    bool is_text = false; /* the last string was the name of a member with text */
    if (meter->outline != NULL) {
        json = meter->outline->answer.p;
        n = meter->outline->answer.n;
    }
    size_t at = edge_json_skip_blanks(json, n, 0);
    if (at < n && json[at] == '[') /* Gemini may send a list of responses. */
        at = edge_json_skip_blanks(json, n, at + 1);
    if (at == n || json[at] != '{')
        return;
    for (; at < n; at++) {
        if (json[at] != '"') {
            is_text = is_text && (json[at] == ':' || edge_json_is_blank(json[at]));
            continue;
        }
        const size_t start = at + 1;
        at = end_of_string(json, n, start);
        if (is_text)
            edge_meter_text(meter, json + start, at - start);
        is_text = !is_text && names_text(json + start, at - start);
    }
}
