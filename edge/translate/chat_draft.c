/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/chat_draft.h"

#include "edge/dialect/unsigned.h"

/* Google's models refuse a call of a tool without its signature. This value stands for none. */
#define NO_SIGNATURE                                                                               \
    ",'extra_content':{'google':{'thought_signature':'skip_thought_signature_validator'}}"

static void add(struct chat_draft *c, struct base_buf *b, struct proto_str text)
{
    c->d.w.failed |= text.n > 0 && base_buf_add(b, text.p, text.n) < 0;
}

static void add_paragraph(struct chat_draft *c, struct base_buf *b, struct proto_str text)
{
    if (text.n > 0 && base_buf_len(b) > 0)
        add(c, b, proto_str_of("\n\n"));
    add(c, b, text);
}

/* ---- parts and their cache marks ---- */

static void text_to_part(struct chat_draft *c, struct base_buf *text, struct base_buf *parts)
{
    struct edge_writer w = {.out = parts};
    if (base_buf_len(text) > 0)
        edge_write(&w, ",{'type':'text','text':%s}", edge_buf_str(text));
    base_buf_clear(text);
    c->d.w.failed |= w.failed;
}

/* Marks the last part, unless that has a mark. */
static void mark_last(struct chat_draft *c, struct base_buf *text, struct base_buf *parts,
                      yyjson_val *mark)
{
    struct edge_writer w = {.out = parts};
    text_to_part(c, text, parts);
    if (base_buf_len(parts) == 0 || (c->marked == parts && c->marked_bytes == base_buf_len(parts)))
        return;
    parts->end--;
    edge_write(&w, ",'%r':%v}", proto_str_of(c->mark), mark);
    c->marked = parts;
    c->marked_bytes = base_buf_len(parts);
    c->d.w.failed |= w.failed;
}

/* OpenAI takes a system message anywhere but between a call and its result. */
static bool user_says_system(const struct chat_draft *c)
{
    return c->role == CHAT_SYSTEM && c->begun && (!c->exact_chat || c->unanswered > 0);
}

void chat_mark(struct chat_draft *c, yyjson_val *block)
{
    yyjson_val *mark = c->mark != NULL ? yyjson_obj_get(block, c->mark) : NULL;
    if (!yyjson_is_obj(mark))
        return;
    if (user_says_system(c))
        c->late_mark = mark;
    else if (c->role == CHAT_USER)
        mark_last(c, &c->user.text, &c->user.parts, mark);
    else
        mark_last(c, &c->text, &c->parts, mark);
}

/* Writes the content of a message that is not the user's. */
static void put_content(struct chat_draft *c)
{
    if (base_buf_len(&c->parts) == 0) {
        edge_write(&c->d.w, ",'content':%s", edge_buf_str(&c->text));
        return;
    }
    text_to_part(c, &c->text, &c->parts);
    edge_write(&c->d.w, ",'content':[%r]", edge_buf_str(&c->parts));
}

static bool has_content(const struct chat_draft *c)
{
    return base_buf_len(&c->text) > 0 || base_buf_len(&c->parts) > 0;
}

/* ---- the user's message ---- */

static void end_text_part(struct chat_draft *c)
{
    text_to_part(c, &c->user.text, &c->user.parts);
}

static void end_user(struct chat_draft *c)
{
    if (base_buf_len(&c->user.parts) > 0) {
        end_text_part(c);
        edge_write(&c->d.w, ",{'role':'user','content':[%r]}", edge_buf_str(&c->user.parts));
    } else if (c->user.open) {
        edge_write(&c->d.w, ",{'role':'user','content':%s}", edge_buf_str(&c->user.text));
    }
    base_buf_clear(&c->user.parts);
    base_buf_clear(&c->user.text);
    c->user.open = false;
    c->marked = NULL;
}

/* Writes the part up to the end of its URL's string. */
static void begin_part(struct chat_draft *c, struct edge_writer *w, const char *pattern,
                       const char *head, struct proto_str rest)
{
    if (c->role != CHAT_USER && c->role != CHAT_TOOL)
        draft_refuse(&c->d, "", "content");
    if (c->role == CHAT_TOOL) {
        add_paragraph(c, &c->text, proto_str_of("(see the attachment below)"));
        add_paragraph(c, &c->user.text, proto_str_of("Attachment of a tool's result:"));
    }
    end_text_part(c);
    edge_write(w, pattern, proto_str_of(head));
    w->failed |= edge_json_escape(w->out, rest) < 0;
    edge_write(w, "'");
}

void chat_image(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *detail)
{
    struct edge_writer w = {.out = &c->user.parts};
    begin_part(c, &w, ",{'type':'image_url','image_url':{'url':'%r", head, rest);
    if (c->d.upstream->schema == EDGE_SCHEMA_MESSAGES) /* Claude has one level of detail. */
        detail = NULL;
    if (yyjson_equals_str(detail, "original")) /* a chat has nothing finer */
        edge_write(&w, ",'detail':'high'");
    else if (!yyjson_equals_str(detail, "auto"))
        edge_write_member(&w, "detail", detail);
    edge_write(&w, "}}");
    c->d.w.failed |= w.failed;
}

void chat_file(struct chat_draft *c, const char *head, struct proto_str rest, yyjson_val *name)
{
    struct edge_writer w = {.out = &c->user.parts};
    if (c->call->dialect->free && c->d.strict) /* its tokens can only be guessed */
        draft_refuse(&c->d, "", "content");
    begin_part(c, &w, ",{'type':'file','file':{'file_data':'%r", head, rest);
    edge_write(&w, ",'filename':%s}}",
               yyjson_is_str(name) ? edge_json_str(name) : proto_str_of("document.pdf"));
    c->d.w.failed |= w.failed;
}

/* ---- the other messages ---- */

static void put_assistant(struct chat_draft *c)
{
    struct edge_writer *w = &c->d.w;
    const bool calls = base_buf_len(&c->calls) > 0;
    edge_write(w, ",{'role':'assistant'");
    if (calls && !has_content(c))
        edge_write(w, ",'content':null");
    else
        put_content(c);
    if (base_buf_len(&c->reasoning) > 0)
        edge_write(w, ",'reasoning_content':%s", edge_buf_str(&c->reasoning));
    else if (c->wants_reasoning && (calls || tools_count(c->tools) > 0) &&
             !edge_hint_is_refused(c->call, EDGE_HINT_REASONING))
        edge_write(w, ",'reasoning_content':' '"); /* an empty one counts as none */
    if (base_buf_len(&c->thoughts) > 0)
        edge_write(w, ",'thinking_blocks':[%r]", edge_buf_str(&c->thoughts));
    if (calls)
        edge_write(w, ",'tool_calls':[%r]", edge_buf_str(&c->calls));
    edge_write(w, "}");
}

static void put_system(struct chat_draft *c)
{
    if (!has_content(c))
        return;
    if (!user_says_system(c)) {
        end_user(c);
        edge_write(&c->d.w, ",{'role':'system'");
        put_content(c);
        edge_write(&c->d.w, "}");
        return;
    }
    if (c->mark != NULL)
        end_text_part(c);
    add_paragraph(c, &c->user.text, proto_str_of("<system>\n"));
    add(c, &c->user.text, edge_buf_str(&c->text));
    add(c, &c->user.text, proto_str_of("\n</system>"));
    if (c->late_mark != NULL)
        mark_last(c, &c->user.text, &c->user.parts, c->late_mark);
    c->user.open = true;
}

static void put_result(struct chat_draft *c)
{
    edge_write(&c->d.w, ",{'role':'tool','tool_call_id':%s", c->result_id);
    put_content(c);
    edge_write(&c->d.w, "}");
}

static void end_message(struct chat_draft *c)
{
    if (c->open && c->role == CHAT_SYSTEM)
        put_system(c);
    else if (c->open && c->role == CHAT_ASSISTANT)
        put_assistant(c);
    else if (c->open && c->role == CHAT_TOOL)
        put_result(c);
    c->late_mark = NULL;
    c->marked = c->marked == &c->parts ? NULL : c->marked;
    base_buf_clear(&c->text);
    base_buf_clear(&c->parts);
    base_buf_clear(&c->reasoning);
    base_buf_clear(&c->thoughts);
    base_buf_clear(&c->calls);
    c->open = false;
}

void chat_begin(struct chat_draft *c, enum chat_role role)
{
    if (c->open && c->role == role)
        return;
    end_message(c);
    if (role == CHAT_ASSISTANT) {
        end_user(c);
        c->unanswered = 0;
    }
    c->role = role;
    c->open = true;
    c->begun |= role != CHAT_SYSTEM;
    c->user.open |= role == CHAT_USER;
}

void chat_begin_result(struct chat_draft *c, yyjson_val *call_id)
{
    end_message(c);
    c->role = CHAT_TOOL;
    c->open = c->begun = true;
    c->result_id = edge_json_str(call_id);
    c->unanswered -= c->unanswered > 0;
}

/* Marks move from turn to turn, and the cached text must stay the same. So with marks, each text is a
 * part of its own, whether it has a mark or not. */
void chat_text(struct chat_draft *c, struct proto_str text)
{
    const bool by_user = c->role == CHAT_USER;
    struct base_buf *said = by_user ? &c->user.text : &c->text;
    if (c->mark != NULL && text.n > 0 && !user_says_system(c))
        text_to_part(c, said, by_user ? &c->user.parts : &c->parts);
    add_paragraph(c, said, text);
}

void chat_tell(struct chat_draft *c, const char *place, yyjson_val *block)
{
    chat_text(c, draft_tell(&c->d, place, block, c->role != CHAT_ASSISTANT));
}

void chat_text_of(struct chat_draft *c, yyjson_val *object, const char *place, const char *name)
{
    yyjson_val *text = yyjson_obj_get(object, name);
    if (edge_json_given(text) && !yyjson_is_str(text))
        draft_refuse(&c->d, place, name);
    chat_text(c, edge_json_str(text));
}

void chat_reasoning(struct chat_draft *c, struct proto_str text, yyjson_val *signature)
{
    if (yyjson_equals_str(signature, EDGE_UNSIGNED) && !c->exact_chat &&
        chat_takes_hint(c, EDGE_HINT_REASONING))
        add_paragraph(c, &c->reasoning, text);
}

void chat_sealed_reasoning(struct chat_draft *c, struct proto_str text, yyjson_val *seal)
{
    struct edge_writer w = {.out = &c->thoughts};
    struct proto_str rest;
    const bool to_messages = c->d.upstream->schema == EDGE_SCHEMA_MESSAGES;
    const bool to_responses = c->d.upstream->schema == EDGE_SCHEMA_RESPONSES;
    if (to_messages && edge_seal_untag(seal, EDGE_TAG_THINKING, &rest))
        edge_write(&w, ",{'type':'thinking','thinking':%s,'signature':%s}", text, rest);
    else if (to_messages && edge_seal_untag(seal, EDGE_TAG_REDACTED, &rest))
        edge_write(&w, ",{'type':'redacted_thinking','data':%s}", rest);
    else if (to_responses && edge_seal_untag(seal, EDGE_TAG_REASONING, &rest))
        edge_write(&w, ",{'type':'thinking','thinking':%s,'signature':%v}", text, seal);
    c->d.w.failed |= w.failed;
}

static void add_custom_call(struct chat_draft *c, yyjson_val *id, const struct tool *tool,
                            yyjson_val *input)
{
    struct edge_writer w = {.out = &c->calls};
    edge_write(&w, ",{'id':%s,'type':'custom','custom':{'name':%s,'input':%s}}", edge_json_str(id),
               proto_str_of(tool->function), edge_json_str(input));
    c->d.w.failed |= w.failed;
}

static void add_function_call(struct chat_draft *c, yyjson_val *id, const struct tool *tool,
                              yyjson_val *arguments)
{
    struct base_buf json = {0};
    struct edge_writer w = {.out = &c->calls}, inner = {.out = &json};
    const bool first = base_buf_len(&c->calls) == 0;
    if (tool->kind == TOOL_CUSTOM)
        edge_write(&inner, "{'input':%v}", arguments);
    else if (yyjson_get_len(arguments) == 0)
        edge_write(&inner, "{}");
    else if (yyjson_is_str(arguments))
        edge_write(&inner, "%r", edge_json_str(arguments));
    else
        edge_write(&inner, "%v", arguments);
    edge_write(&w, ",{'id':%s,'type':'function','function':{'name':%s,'arguments':%s}",
               edge_json_str(id), proto_str_of(tool->function), edge_buf_str(&json));
    edge_write(&w, first && c->wants_signatures ? NO_SIGNATURE "}" : "}");
    base_buf_close(&json);
    c->d.w.failed |= w.failed || inner.failed;
}

void chat_call(struct chat_draft *c, yyjson_val *id, const struct tool *tool, yyjson_val *arguments)
{
    if (tool->kind == TOOL_CUSTOM && c->keeps_custom)
        add_custom_call(c, id, tool, arguments);
    else
        add_function_call(c, id, tool, arguments);
    c->unanswered++;
}

void chat_end_messages(struct chat_draft *c)
{
    end_message(c);
    end_user(c);
    edge_write(&c->d.w, "]");
}

bool chat_close(struct chat_draft *c)
{
    base_buf_close(&c->text);
    base_buf_close(&c->parts);
    base_buf_close(&c->reasoning);
    base_buf_close(&c->thoughts);
    base_buf_close(&c->calls);
    base_buf_close(&c->user.parts);
    base_buf_close(&c->user.text);
    return draft_close(&c->d);
}

/* ---- tools ---- */

bool chat_name_tool(struct chat_draft *c, struct tool *t, yyjson_val *space, struct proto_str name)
{
    if (tool_name(t, edge_json_str(space), name))
        return true;
    draft_refuse_because(&c->d, "", "name", "the limit is 1 to %d bytes", EDGE_TRANSLATED_NAME_MAX);
    return false;
}

void chat_add_tool(struct chat_draft *c, const struct tool *t)
{
    struct tool *before = tools_find(c->tools, proto_str_of(t->function));
    if (before != NULL && strcmp(before->name, t->name) == 0 &&
        strcmp(before->space, t->space) == 0)
        *before = *t;
    else if (before != NULL)
        draft_refuse_because(&c->d, "", "name", "two tools would be named %s", t->function);
    else if (tools_count(c->tools) == EDGE_TRANSLATED_TOOLS_MAX)
        draft_refuse_because(&c->d, "", "name", "the limit is %d tools", EDGE_TRANSLATED_TOOLS_MAX);
    else
        c->d.w.failed |= base_buf_add(c->tools, t, sizeof *t) < 0;
}

/* What a function has no member for is told to the model in words. A namespace is described once. */
static void put_description(struct chat_draft *c, const struct tool *t, bool first_of_space)
{
    struct edge_writer w = {.out = &c->text};
    yyjson_val *format = yyjson_obj_get(t->definition, "format");
    yyjson_val *examples = yyjson_obj_get(t->definition, "input_examples");
    yyjson_val *output = yyjson_obj_get(t->definition, "output_schema");
    if (first_of_space)
        add_paragraph(c, &c->text, edge_json_str(t->space_description));
    add_paragraph(c, &c->text, edge_json_str(yyjson_obj_get(t->definition, "description")));
    if (t->kind == TOOL_CUSTOM)
        add_paragraph(c, &c->text, proto_str_of("Pass the raw text as the argument `input`."));
    if (yyjson_equals_str(yyjson_obj_get(format, "type"), "grammar"))
        edge_write(&w, " It must follow this %r grammar:\n%r",
                   edge_json_str(yyjson_obj_get(format, "syntax")),
                   edge_json_str(yyjson_obj_get(format, "definition")));
    if (yyjson_arr_size(examples) > 0)
        edge_write(&w, "\n\nExamples of the arguments: %v", examples);
    if (edge_json_given(output))
        edge_write(&w, "\n\nSchema of the result: %v", output);
    if (base_buf_len(&c->text) > 0)
        edge_write(&c->d.w, ",'description':%s", edge_buf_str(&c->text));
    base_buf_clear(&c->text);
    c->d.w.failed |= w.failed;
}

void chat_put_custom_tool(struct edge_writer *w, struct proto_str name, yyjson_val *flat)
{
    yyjson_val *format = yyjson_obj_get(flat, "format");
    edge_write(w, ",{'type':'custom','custom':{'name':%s", name);
    edge_write_copy(w, flat, "description");
    if (yyjson_obj_get(format, "definition") != NULL)
        edge_write(w, ",'format':{'type':'grammar','grammar':{'syntax':%v,'definition':%v}}",
                   yyjson_obj_get(format, "syntax"), yyjson_obj_get(format, "definition"));
    else
        edge_write_member(w, "format", format);
    edge_write(w, "}}");
}

static void put_tool(struct chat_draft *c, const struct tool *t, bool first_of_space)
{
    struct edge_writer *w = &c->d.w;
    yyjson_val *schema = yyjson_obj_get(t->definition, "parameters");
    if (!edge_json_given(schema))
        schema = yyjson_obj_get(t->definition, "input_schema");
    edge_write(w, ",{'type':'function','function':{'name':%s", proto_str_of(t->function));
    put_description(c, t, first_of_space);
    if (t->kind == TOOL_CUSTOM)
        edge_write(w, ",'parameters':{'type':'object','properties':{'input':{'type':'string'}},"
                      "'required':['input']}");
    else if (edge_json_given(schema))
        edge_write(w, ",'parameters':%v", schema);
    else
        edge_write(w, ",'parameters':{'type':'object','properties':{}}");
    edge_write(w,
               yyjson_is_true(yyjson_obj_get(t->definition, "strict")) ? ",'strict':true}" : "}");
    if (c->mark != NULL && yyjson_is_obj(yyjson_obj_get(t->definition, c->mark)))
        edge_write_copy(w, t->definition, c->mark);
    edge_write(w, "}");
}

/* A namespace whose tools were defined again may be scattered over the list. */
static bool is_first_of_space(struct base_buf *tools, size_t i)
{
    yyjson_val *description = tools_at(tools, i)->space_description;
    for (size_t k = 0; description != NULL && k < i; k++)
        if (tools_at(tools, k)->offered && tools_at(tools, k)->space_description == description)
            return false;
    return true;
}

void chat_put_tools(struct chat_draft *c, const char *choice, const struct tool *chosen,
                    bool one_call)
{
    struct edge_writer *w = &c->d.w;
    bool any = false;
    if (chosen != NULL && c->d.lacks_tool &&
        tools_find(c->tools, proto_str_of(chosen->function)) == NULL)
        draft_refuse(&c->d, "", "tool_choice");
    for (size_t i = 0; i < tools_count(c->tools); i++) {
        struct tool *t = tools_at(c->tools, i);
        t->offered |= c->offers_deferred && !t->removed;
        if (!t->offered)
            continue;
        edge_write(w, any ? "" : ",'tools':[");
        if (t->kind == TOOL_CUSTOM && c->keeps_custom)
            chat_put_custom_tool(w, proto_str_of(t->function), t->definition);
        else
            put_tool(c, t, is_first_of_space(c->tools, i));
        any = true;
    }
    if (!any) {
        if (chosen != NULL || (choice != NULL && strcmp(choice, "required") == 0))
            draft_refuse(&c->d, "", "tool_choice");
        return;
    }
    edge_write(w, one_call ? "],'parallel_tool_calls':false" : "]");
    if (chosen != NULL && chosen->kind == TOOL_CUSTOM && c->keeps_custom)
        edge_write(w, ",'tool_choice':{'type':'custom','custom':{'name':%s}}",
                   proto_str_of(chosen->function));
    else if (chosen != NULL)
        edge_write(w, ",'tool_choice':{'type':'function','function':{'name':%s}}",
                   proto_str_of(chosen->function));
    else if (choice != NULL)
        edge_write(w, ",'tool_choice':%s", proto_str_of(choice));
}

/* ---- settings ---- */

bool chat_takes_hint(const struct chat_draft *c, enum edge_hint hint)
{
    if (!edge_hint_is_refused(c->call, hint))
        return true;
    c->d.losses->hints |= 1U << hint;
    return false;
}

void chat_put_hint(struct chat_draft *c, enum edge_hint hint, yyjson_val *value)
{
    if (edge_json_given(value) && chat_takes_hint(c, hint))
        edge_write_member(&c->d.w, edge_hint_names[hint], value);
}
