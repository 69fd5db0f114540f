/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/cost_field.h"

#include "proto/rules/money.h"

#include <stdio.h>

static bool has_at(struct proto_str s, size_t i, char c)
{
    return i < s.n && s.p[i] == c;
}

static size_t string_end(struct proto_str s, size_t i)
{
    for (i++; i < s.n; i++) {
        if (s.p[i] == '"')
            return i + 1;
        if (s.p[i] == '\\')
            i++;
    }
    return s.n;
}

/* Returns the place of the comma or bracket that follows the value at i. */
static size_t value_end(struct proto_str s, size_t i)
{
    for (size_t depth = 0; i < s.n;) {
        const char c = s.p[i];
        const bool closes = c == '}' || c == ']';
        if (depth == 0 && (closes || c == ','))
            break;
        if (c == '{' || c == '[')
            depth++;
        else if (closes)
            depth--;
        i = c == '"' ? string_end(s, i) : i + 1;
    }
    return i;
}

/* Returns the place of a field's value in the object at i, or s.n. `name` has its quotes. */
static size_t find_field(struct proto_str s, size_t i, const char *name)
{
    for (char sign = '{'; has_at(s, i, sign); sign = ',') {
        const size_t at = edge_json_skip_blanks(s.p, s.n, i + 1);
        if (!has_at(s, at, '"'))
            break;
        const size_t end = string_end(s, at), colon = edge_json_skip_blanks(s.p, s.n, end);
        if (!has_at(s, colon, ':'))
            break;
        const size_t value = edge_json_skip_blanks(s.p, s.n, colon + 1);
        if (end - at == strlen(name) && memcmp(s.p + at, name, end - at) == 0)
            return value;
        i = value_end(s, value);
    }
    return s.n;
}

bool edge_cost_place_find(struct proto_str json, struct edge_cost_place *place)
{
    const size_t root = edge_json_skip_blanks(json.p, json.n, 0);
    size_t usage = find_field(json, root, "\"usage\"");
    if (usage == json.n)
        usage = find_field(json, find_field(json, root, "\"response\""), "\"usage\"");
    if (!has_at(json, usage, '{'))
        return false;
    const size_t cost = find_field(json, usage, "\"cost\"");
    if (cost < json.n) {
        *place = (struct edge_cost_place){{cost, value_end(json, cost)}, "", ""};
        return true;
    }
    const bool is_empty = has_at(json, edge_json_skip_blanks(json.p, json.n, usage + 1), '}');
    *place = (struct edge_cost_place){{usage + 1, usage + 1}, "\"cost\":", is_empty ? "" : ","};
    return true;
}

bool edge_cost_place_in_events(struct proto_str events, size_t *event_at,
                               struct edge_cost_place *place)
{
    static const char name[] = "data:";
    const char *newline;
    bool found = false;
    size_t begun = 0;
    for (size_t at = 0; (newline = memchr(events.p + at, '\n', events.n - at)) != NULL;) {
        const size_t end = (size_t)(newline - events.p), data = at + strlen(name);
        if (end == at || (end == at + 1 && events.p[at] == '\r')) {
            begun = end + 1;
        } else if (data < end && memcmp(events.p + at, name, strlen(name)) == 0 &&
                   edge_cost_place_find((struct proto_str){events.p + data, (uint32_t)(end - data)},
                                        place)) {
            place->span.at += data;
            place->span.end += data;
            *event_at = begun;
            found = true;
        }
        at = end + 1;
    }
    return found;
}

void edge_cost_place_fill(const struct edge_cost_place *place, const char *cost,
                          struct base_buf *text)
{
    char field[PROTO_MONEY_TEXT_MAX + sizeof "'cost':,"];
    const size_t n =
        (size_t)snprintf(field, sizeof field, "%s%s%s", place->before, cost, place->after);
    const size_t rest = base_buf_len(text) - place->span.end;
    if (base_buf_add(text, field, n) < 0) /* This only makes room. */
        return;
    char *at = text->base + text->off + place->span.at;
    memmove(at + n, at + (place->span.end - place->span.at), rest);
    memcpy(at, field, n);
    text->end = text->off + place->span.at + n + rest;
}
