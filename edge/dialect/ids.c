/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/ids.h"

#include "proto/text/each.h"
#include "proto/text/printed.h"

#include <ctype.h>

const char *edge_id_tail(struct proto_str id)
{
    if (id.n <= EDGE_STORED_TAIL)
        return NULL;
    const char *tail = id.p + id.n - EDGE_STORED_TAIL;
    for (size_t i = strlen(EDGE_STORED_MARK); i < EDGE_STORED_TAIL; i++)
        if (!isxdigit((unsigned char)tail[i]))
            return NULL;
    return memcmp(tail, EDGE_STORED_MARK, strlen(EDGE_STORED_MARK)) == 0 ? tail : NULL;
}

/* Its type may be left out. So may that of a message, which has a role and content then. */
static bool is_reference(yyjson_val *item)
{
    yyjson_val *type = yyjson_obj_get(item, "type");
    return yyjson_equals_str(type, "item_reference") ||
           (!edge_json_given(type) && (!edge_json_given(yyjson_obj_get(item, "role")) ||
                                       !edge_json_given(yyjson_obj_get(item, "content"))));
}

yyjson_val *edge_item_container(yyjson_val *item)
{
    if (edge_json_is(item, "code_interpreter_call"))
        return yyjson_obj_get(item, "container_id");
    if (edge_json_is(item, "shell_call"))
        return yyjson_obj_get(yyjson_obj_get(item, "environment"), "container_id");
    return NULL;
}

bool edge_item_has_stored_container(yyjson_val *item)
{
    if (!edge_json_given(edge_item_container(item)))
        return false;
    const struct proto_str id = edge_json_text(item, "id");
    return id.n <= PROTO_NAME_MAX && edge_id_tail(id) != NULL;
}

bool edge_item_is_kept(yyjson_val *item)
{
    yyjson_val *type = yyjson_obj_get(item, "type");
    const bool has_id = edge_json_given(yyjson_obj_get(item, "id"));
    if (yyjson_equals_str(type, "reasoning"))
        return has_id && edge_json_str(yyjson_obj_get(item, "encrypted_content")).n == 0 &&
               yyjson_arr_size(yyjson_obj_get(item, "content")) == 0;
    if (yyjson_equals_str(type, "image_generation_call"))
        return has_id && edge_json_str(yyjson_obj_get(item, "result")).n == 0;
    return is_reference(item) || (has_id && edge_item_has_stored_container(item));
}

/* ---- places ---- */

/* A member that is an id, or that has ids inside: an object, or a list of objects. */
struct place {
    const char *name; /* NULL ends a list of places */
    const struct place *inside;
};

static const struct place in_output[] = {{"id", NULL}, {0}};
static const struct place in_response[] = {{"id", NULL}, {"output", in_output}, {0}};
static const struct place in_event[] = {{"item_id", NULL},
                                        {"item", in_output},
                                        {"response", in_response},
                                        {"message", in_output},
                                        {"interaction", in_output},
                                        {"interaction_id", NULL},
                                        {0}};
static const struct place in_environment[] = {{"container_id", NULL}, {0}};
static const struct place in_input[] = {{"id", NULL},
                                        {"approval_request_id", NULL},
                                        {"container_id", NULL},
                                        {"environment", in_environment},
                                        {0}};
static const struct place in_cache[] = {{"comparison_response_id", NULL}, {0}};
static const struct place in_request[] = {{"previous_response_id", NULL},
                                          {"previous_interaction_id", NULL},
                                          {"prompt_cache_options", in_cache},
                                          {"input", in_input},
                                          {0}};

struct walk {
    const char *text;
    size_t n;
    edge_id_found *found;
    void *arg;
};

static void walk_object(const struct walk *w, size_t at, const struct place *places);

static bool ends_list(const struct walk *w, size_t at)
{
    return w->text[edge_json_skip_blanks(w->text, w->n, at)] == ']';
}

static void walk_list(const struct walk *w, size_t at, const struct place *places)
{
    for (bool ends = ends_list(w, at + 1); !ends; ends = ends_list(w, at)) {
        const struct edge_span item = edge_item_next(w->text, w->n, at);
        if (w->text[item.at] == '{')
            walk_object(w, item.at, places);
        at = item.end;
    }
}

static void walk_value(const struct walk *w, struct edge_span value, const struct place *inside)
{
    const char first = w->text[value.at];
    if (inside == NULL && first == '"' && value.end - value.at > 2)
        w->found(w->arg, w->text, (struct edge_span){value.at + 1, value.end - 1});
    else if (inside != NULL && first == '{')
        walk_object(w, value.at, inside);
    else if (inside != NULL && first == '[')
        walk_list(w, value.at, inside);
}

static void walk_object(const struct walk *w, size_t at, const struct place *places)
{
    struct edge_members members;
    if (!edge_members_find(w->text, w->n, at, &members))
        return;
    for (size_t i = 0; i < members.n; i++) {
        const char *name = w->text + members.name[i].at + 1;
        const size_t n = members.name[i].end - members.name[i].at - 2;
        for (const struct place *p = places; p->name != NULL; p++)
            if (strlen(p->name) == n && memcmp(p->name, name, n) == 0)
                walk_value(w, members.value[i], p->inside);
    }
}

void edge_ids_of_answer(const char *text, size_t n, bool event, edge_id_found *found, void *arg)
{
    walk_object(&(struct walk){text, n, found, arg}, 0, event ? in_event : in_response);
}

void edge_previous_of_answer(const char *field, const char *text, size_t n, bool event,
                             edge_id_found *found, void *arg)
{
    const struct place previous[] = {{field, NULL}, {0}};
    const struct place response[] = {{"response", previous}, {"interaction", previous}, {0}};
    walk_object(&(struct walk){text, n, found, arg}, 0, event ? response : previous);
}

void edge_compared_of_answer(const char *text, size_t n, bool event, edge_id_found *found,
                             void *arg)
{
    static const struct place options[] = {{"prompt_cache_options", in_cache}, {0}};
    static const struct place response[] = {{"response", options}, {0}};
    walk_object(&(struct walk){text, n, found, arg}, 0, event ? response : options);
}

void edge_containers_of_answer(const char *text, size_t n, bool event, edge_id_found *found,
                               void *arg)
{
    static const struct place call[] = {
        {"container_id", NULL}, {"environment", in_environment}, {0}};
    static const struct place response[] = {{"output", call}, {0}};
    static const struct place of_event[] = {{"item", call}, {"response", response}, {0}};
    walk_object(&(struct walk){text, n, found, arg}, 0, event ? of_event : response);
}

void edge_ids_of_request(const char *text, size_t n, edge_id_found *found, void *arg)
{
    walk_object(&(struct walk){text, n, found, arg}, 0, in_request);
}

/* Edits are added in the order of the text, which keeps their sorting linear. */
struct stripping {
    struct edge_edits *edits;
    size_t n;              /* The length of the text. */
    yyjson_arr_iter items; /* The items still to be visited. There are none if all can stay. */
    size_t visited_end;    /* The end of the last visited item, or the place of their list. */
    size_t replaced_end;   /* The end of the last item that has become a reference. */
};

/* Replaces the calls with a stored container, up to the item that has the place `at`. */
static void replace_calls(struct stripping *s, const char *text, size_t at)
{
    while (s->visited_end <= at && yyjson_arr_iter_has_next(&s->items)) {
        yyjson_val *item = yyjson_arr_iter_next(&s->items);
        const struct edge_span place = edge_item_next(text, s->n, s->visited_end);
        s->visited_end = place.end;
        if (!edge_item_has_stored_container(item))
            continue;
        const struct proto_str id = edge_json_text(item, "id");
        char reference[6 * PROTO_NAME_MAX + 64]; /* Every byte may be escaped. */
        struct proto_text t = proto_text_over(reference, sizeof reference);
        proto_text_put(&t, "{\"type\":\"item_reference\",\"id\":");
        proto_text_json(&t, (struct proto_str){id.p, id.n - EDGE_STORED_TAIL});
        proto_text_put(&t, "}");
        edge_edits_put(s->edits, place, reference);
        s->replaced_end = place.end;
    }
}

static void strip(void *arg, const char *text, struct edge_span id)
{
    struct stripping *s = arg;
    replace_calls(s, text, id.at);
    if (id.at >= s->replaced_end &&
        edge_id_tail((struct proto_str){text + id.at, (uint32_t)(id.end - id.at)}) != NULL)
        edge_edits_put(s->edits, (struct edge_span){id.end - EDGE_STORED_TAIL, id.end}, "");
}

static bool has_stored_container(yyjson_val *input)
{
    JSON_EACH_ITEM (item, input) {
        if (edge_item_has_stored_container(item))
            return true;
    }
    return false;
}

/* As walk_value, but in the document. That is far less work than a walk over the text. */
static bool has_tail(yyjson_val *value, const struct place *inside)
{
    if (inside == NULL)
        return edge_id_tail(edge_json_str(value)) != NULL;
    JSON_EACH_ITEM (item, value)
        if (has_tail(item, inside))
            return true;
    for (const struct place *p = inside; yyjson_is_obj(value) && p->name != NULL; p++)
        if (has_tail(yyjson_obj_get(value, p->name), p->inside))
            return true;
    return false;
}

/* A tail that is written with escapes stays. The provider then knows no such id. */
void edge_ids_strip(yyjson_val *root, const char *text, size_t n, struct edge_edits *edits)
{
    if (!has_tail(root, in_request))
        return;
    struct stripping s = {.edits = edits, .n = n};
    struct edge_members fields;
    yyjson_val *input = yyjson_obj_get(root, "input");
    if (has_stored_container(input) &&
        edge_members_find(text, n, edge_json_skip_blanks(text, n, 0), &fields)) {
        s.items = yyjson_arr_iter_with(input);
        s.visited_end = fields.value[edge_member_of(root, "input")].at;
    }
    edge_ids_of_request(text, n, strip, &s);
    replace_calls(&s, text, n); /* The walk misses an id whose field is written with escapes. */
}
