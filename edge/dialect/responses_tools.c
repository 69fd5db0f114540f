/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/responses_tools.h"

#include "edge/dialect/ids.h"
#include "edge/dialect/others.h"
#include "edge/dialect/tools.h"
#include "proto/text/each.h"

#include <sys/param.h>

enum { CLOCK_TOKENS = 128 }; /* what a call of the tool `clock` adds to the input */

/* The tools that the provider can run. Their types begin with these names. */
enum kind { SEARCH, IMAGE, TOOL_SEARCH, CLOCK, SHELL, INTERPRETER, VIDEO, OTHER, KINDS };
static const char *const kind_names[OTHER] = {
    [SEARCH] = "web_search",
    [IMAGE] = "image_generation",
    [TOOL_SEARCH] = "tool_search",
    [CLOCK] = "clock",
    [SHELL] = "shell",
    [INTERPRETER] = "code_interpreter",
    [VIDEO] = "video_read",
};

struct reader {
    struct edge_call *call;
    struct edge_error *error;
    enum edge_tool_use use;
    int64_t calls;       /* How often the hosted tools may run, of all kinds together. */
    bool in_item;        /* The reader has reached the items of the input. */
    bool has_summary;    /* An item is the result of a compaction. */
    bool hosted[KINDS];  /* The request defines such a tool for the provider. */
    bool local[KINDS];   /* The request defines such a tool for the client. */
    yyjson_val *lasting; /* A hosted tool that an item defines or restores, or NULL. */
};

/* ---- one tool ---- */

static enum kind kind_of(yyjson_val *tool)
{
    const struct proto_str type = edge_json_text(tool, "type");
    for (enum kind kind = 0; type.n > 0 && kind < OTHER; kind++) {
        const char *name = kind_names[kind];
        const bool has_versions = kind == SEARCH || kind == TOOL_SEARCH;
        if (has_versions ? strncmp(type.p, name, strlen(name)) == 0 : edge_json_is(tool, name))
            return kind;
    }
    return OTHER;
}

static bool only_clients_run(yyjson_val *tool)
{
    static const char *const clients[] = {"function", "custom",    "local_shell", "apply_patch",
                                          "computer", "namespace", NULL};
    return edge_json_begins(yyjson_obj_get(tool, "type"), clients) || edge_tool_is_function(tool);
}

static bool is_local(yyjson_val *tool, enum kind kind)
{
    if (kind == SHELL)
        return edge_json_is(yyjson_obj_get(tool, "environment"), "local");
    return (edge_json_is(tool, "tool_search") || kind == VIDEO) && edge_runs_in_client(tool);
}

/* A long conversation may define the same tool in many updates. */
static bool add_image_tool(struct reader *r, yyjson_val *tool)
{
    struct edge_parts *parts = &r->call->parts;
    if (!edge_image_tool_read(r->call, tool, r->calls, r->error))
        return false;
    const struct edge_other *last = &parts->others[parts->n_others - 1];
    for (const struct edge_other *o = parts->others; r->in_item && o < last; o++) {
        if (strcmp(o->model, last->model) == 0 && o->size == last->size &&
            o->masks == last->masks) {
            parts->n_others--;
            break;
        }
    }
    return true;
}

static bool add_hosted(struct reader *r, yyjson_val *tool, enum kind kind)
{
    r->hosted[kind] = true;
    if (r->in_item)
        r->lasting = tool;
    if (r->use != EDGE_TOOLS_RUN)
        return true;
    if (kind == IMAGE)
        return add_image_tool(r, tool);
    if (kind != SEARCH && kind != TOOL_SEARCH && kind != CLOCK)
        edge_parts_unbounded_tool(&r->call->parts, edge_tool_type(tool));
    return true;
}

static bool read_list(struct reader *r, yyjson_val *tools);

static bool read_definition(struct reader *r, yyjson_val *tool)
{
    if (!edge_tool_check_own(r->call, tool, r->error) ||
        !read_list(r, yyjson_obj_get(tool, "tools"))) /* of a namespace */
        return false;
    if (only_clients_run(tool))
        return true;
    const enum kind kind = kind_of(tool);
    if (!is_local(tool, kind))
        return add_hosted(r, tool, kind);
    r->local[kind] = true;
    return true;
}

static bool refers_to_hosted(const struct reader *r, yyjson_val *reference)
{
    const enum kind kind = kind_of(reference);
    return !only_clients_run(reference) && (!r->local[kind] || r->hosted[kind]);
}

/* If the request does not define the tool, a stored conversation may. */
static bool check_reference(struct reader *r, yyjson_val *reference, const char *field)
{
    if (refers_to_hosted(r, reference) && !r->hosted[kind_of(reference)] &&
        r->use == EDGE_TOOLS_RUN)
        edge_parts_unbounded(&r->call->parts,
                             "a reference to a hosted tool that the request does not define", field,
                             edge_tool_type(reference));
    return edge_tool_check_own(r->call, reference, r->error);
}

/* A reference in an update restores a tool. */
static bool read_reference(struct reader *r, yyjson_val *reference)
{
    if (refers_to_hosted(r, reference))
        r->lasting = reference;
    return check_reference(r, reference, "input");
}

/* ---- lists and updates ---- */

/* The limit is read with the first tools, and is ignored in a request that has none. */
static bool read_limit(struct reader *r)
{
    struct edge_call *call = r->call;
    if (r->calls > 0 || r->use != EDGE_TOOLS_RUN)
        return true;
    r->calls = call->hosted_calls;
    /* A provider could take 0 for no limit. */
    if (!edge_body_number(call, "max_tool_calls", 1, EDGE_OUTPUT_MAX, &r->calls, r->error))
        return false;
    /* Perplexity limits its rounds of tools by a field of its own. */
    int64_t steps = 0;
    if (edge_json_count(yyjson_obj_get(call->root, "max_steps"), &steps))
        r->calls = MAX(r->calls, steps);
    if (r->calls > EDGE_HOSTED_MAX) {
        call->parts.unbounded = "max_tool_calls";
        r->calls = EDGE_HOSTED_MAX;
    }
    return true;
}

static void add_overhead(struct reader *r)
{
    if (r->use == EDGE_TOOLS_RUN || r->in_item)
        r->call->parts.tokens += EDGE_TOOLS_OVERHEAD_TOKENS;
}

static bool read_list(struct reader *r, yyjson_val *tools)
{
    if (!edge_json_given(tools))
        return true;
    if (!read_limit(r) || !edge_tools_check_list(r->call, tools, "tools", r->error))
        return false;
    JSON_EACH_ITEM (tool, tools) {
        if (!read_definition(r, tool))
            return false;
    }
    add_overhead(r);
    return true;
}

static bool read_entry(struct reader *r, yyjson_val *entry, const char *list)
{
    JSON_EACH_FIELD (name, tool, entry) {
        const bool defines = yyjson_equals_str(name, "definition");
        if (!edge_json_given(tool))
            continue;
        if (!yyjson_is_obj(tool) || (!defines && !yyjson_equals_str(name, "reference")))
            return edge_tools_refuse_shape(
                list, "an array of objects that each have a 'definition' or a 'reference'",
                r->error);
        if (!edge_body_object(r->call, tool, list, EDGE_PART_MEMBERS_MAX, r->error))
            return false;
        if (!(defines ? read_definition(r, tool) : read_reference(r, tool)))
            return false;
    }
    return true;
}

static bool read_entries(struct reader *r, yyjson_val *update, const char *list)
{
    yyjson_val *entries = yyjson_obj_get(update, list);
    if (!edge_tools_check_list(r->call, entries, list, r->error))
        return false;
    JSON_EACH_ITEM (entry, entries) {
        if (!read_entry(r, entry, list))
            return false;
    }
    return true;
}

/* A removed tool stays in the hold, because a provider may ignore the update. */
static bool read_update(struct reader *r, yyjson_val *update)
{
    static const char *const lists[] = {"add", "replace", "remove", NULL};
    JSON_EACH_FIELD (name, entries, update) {
        if (edge_json_given(entries) && !edge_json_among(name, lists))
            return edge_tools_refuse_shape("tools", "an object with 'add', 'remove' or 'replace'",
                                           r->error);
    }
    add_overhead(r);
    return edge_body_object(r->call, update, "tools", EDGE_PART_MEMBERS_MAX, r->error) &&
           read_limit(r) && read_entries(r, update, "add") && read_entries(r, update, "replace") &&
           edge_tools_check_list(r->call, yyjson_obj_get(update, "remove"), "remove", r->error);
}

static bool read_item(struct reader *r, yyjson_val *item)
{
    yyjson_val *tools = yyjson_obj_get(item, "tools");
    r->has_summary |= edge_json_is(item, "compaction");
    if (yyjson_is_obj(tools) && edge_json_is(item, "configuration_update"))
        return read_update(r, tools);
    /* This only describes a server's tools. They cannot run unless the request defines the server. */
    if (edge_json_is(item, "mcp_list_tools")) {
        add_overhead(r);
        return edge_tools_check_list(r->call, tools, "tools", r->error);
    }
    return read_list(r, tools);
}

/* `choice` is the request's, or one of the tools that it allows, which may be a namespace. */
static bool check_choice(struct reader *r, yyjson_val *choice)
{
    yyjson_val *allowed = yyjson_obj_get(choice, "tools");
    if (!edge_body_object(r->call, choice, "tool_choice", EDGE_PART_MEMBERS_MAX, r->error) ||
        !edge_tools_check_list(r->call, allowed, "tools", r->error))
        return false;
    JSON_EACH_ITEM (tool, allowed) {
        if (!check_reference(r, tool, "tool_choice") || !check_choice(r, tool))
            return false;
    }
    return true;
}

/* ---- the request ---- */

static bool may_compact(const struct reader *r)
{
    return r->use == EDGE_TOOLS_COMPACT || r->call->parts.summaries > 0;
}

/* A tool that needs a container can come with this call, an earlier call or a later call. */
static bool may_use_container(const struct reader *r)
{
    const struct edge_call *call = r->call;
    const bool names_tool =
        r->hosted[INTERPRETER] || r->hosted[SHELL] || r->hosted[OTHER] || r->lasting != NULL;
    const bool inherits = call->previous[0] != '\0' || call->kept_item[0] != '\0' || r->has_summary;
    return names_tool || inherits || call->stores || may_compact(r);
}

/* `owner` is the item or its environment. The exchange checks the tail of a signed container. */
static bool check_container(struct reader *r, yyjson_val *item, yyjson_val *owner)
{
    yyjson_val *id = yyjson_obj_get(owner, "container_id");
    if (id == edge_item_container(item) && edge_id_tail(edge_json_str(id)) != NULL)
        return edge_body_name(id, "input", r->call->kept_item, r->error);
    if (edge_body_own(owner, "container_id", r->error))
        return true;
    edge_error_add(r->error, " Leave that item out, or send it as this gateway has returned it.");
    return false;
}

/* OpenAI runs a tool in the container that an item of the conversation names, if it is still active.
 * That container may be another organisation's. */
static bool check_containers(struct reader *r, yyjson_val *input)
{
    if (!may_use_container(r))
        return true;
    JSON_EACH_ITEM (item, input) {
        if (edge_item_has_stored_container(item))
            continue;
        yyjson_val *environment = yyjson_obj_get(item, "environment");
        if (!edge_body_object(r->call, environment, "input", EDGE_PART_MEMBERS_MAX, r->error) ||
            !check_container(r, item, item) || !check_container(r, item, environment))
            return false;
    }
    return true;
}

static void add_rounds(const struct reader *r)
{
    struct edge_call *call = r->call;
    struct edge_parts *parts = &call->parts;
    const bool finds = r->hosted[SEARCH] || r->hosted[IMAGE] || r->hosted[TOOL_SEARCH];
    if (!finds && !r->hosted[CLOCK])
        return;
    (void)edge_parts_hosted(parts, r->calls, "context_management");
    parts->limited_by_edge = !edge_json_given(yyjson_obj_get(call->root, "max_tool_calls"));
    if (r->hosted[SEARCH])
        parts->searches = r->calls;
    if (r->hosted[TOOL_SEARCH]) /* It finds the tools that stand in the request. */
        parts->found = MAX(parts->found, (int64_t)call->body_len);
    if (!finds && parts->summaries == 0 && parts->unbounded == NULL)
        parts->found = CLOCK_TOKENS;
}

static void check_later_calls(const struct reader *r)
{
    static const char stored[] = "a hosted tool that later calls would inherit: put it in 'tools', "
                                 "or set 'store' to false";
    static const char compacted[] = "a hosted tool that a summary may keep: put it in 'tools'";
    struct edge_parts *parts = &r->call->parts;
    if (r->lasting == NULL || parts->unbounded != NULL)
        return;
    if (may_compact(r))
        edge_parts_unbounded(parts, compacted, "input", edge_tool_type(r->lasting));
    else if (r->call->stores)
        edge_parts_unbounded(parts, stored, "input", edge_tool_type(r->lasting));
}

bool edge_responses_read_tools(struct edge_call *call, enum edge_tool_use use,
                               struct edge_error *error)
{
    struct reader r = {.call = call, .error = error, .use = use};
    yyjson_val *input = yyjson_obj_get(call->root, "input");
    if (!read_list(&r, yyjson_obj_get(call->root, "tools")))
        return false;
    r.in_item = true;
    JSON_EACH_ITEM (item, input) {
        if (!read_item(&r, item))
            return false;
    }
    if (!check_choice(&r, yyjson_obj_get(call->root, "tool_choice")))
        return false;
    if (use == EDGE_TOOLS_RUN)
        add_rounds(&r);
    if (use != EDGE_TOOLS_COUNT)
        check_later_calls(&r);
    return check_containers(&r, input);
}
