/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/reader.h"

#include "edge/dialect/unsigned.h"
#include "edge/translate/draft.h"
#include "proto/each.h"
#include "proto/text.h"

#include <stdio.h>
#include <stdlib.h>

static void keep(struct edge_chat_reader *r, struct base_buf *b, struct proto_str text)
{
    r->failed |= text.n > 0 && base_buf_add(b, text.p, text.n) < 0;
}

/* ---- items that go ---- */

/* A call waits for its first arguments, because its name may come in pieces. A blank text waits,
 * because it is dropped before a call. */
static bool can_open(const struct item *item)
{
    if (item->kind == ITEM_CALL)
        return item->has_ink && item->tool.name[0] != '\0';
    return item->has_ink || item->kind != ITEM_TEXT;
}

/* Clients want each id once, and Anthropic takes only these characters. */
static bool has_good_id(const struct edge_chat_reader *r, const struct item *call)
{
    enum { ID_LEAST = 9 }; /* shorter ones, such as "call_0", come again in each turn */
    static const char good[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
    const size_t n = strlen(call->id);
    for (const struct item *other = r->items; other < call; other++)
        if (other->id_hash == call->id_hash)
            return false;
    return n >= ID_LEAST && strspn(call->id, good) == n;
}

static void open_item(struct edge_chat_reader *r, struct item *item)
{
    if (item->kind == ITEM_CALL) {
        const struct tool *known = tools_find(r->source.tools, proto_str_of(item->tool.name));
        if (known != NULL)
            item->tool = *known;
        if (!has_good_id(r, item))
            (void)snprintf(item->id, sizeof item->id, "call_%.24s%u", r->id + 8, (unsigned)r->at);
        if (base_buf_len(&item->text) == 0)
            keep(r, &item->text, proto_str_of("{}"));
    }
    r->open = true;
    r->shape->open(r, item);
    r->shape->more(r, item, edge_buf_str(&item->text));
}

/* A call that has got no name is no call. None of them has been opened. */
static void forget_nameless(struct edge_chat_reader *r)
{
    size_t n = r->at;
    for (size_t i = r->at; i < r->n_items; i++) {
        if (r->items[i].kind == ITEM_CALL && r->items[i].tool.name[0] == '\0')
            base_buf_close(&r->items[i].text);
        else
            r->items[n++] = r->items[i];
    }
    r->n_items = n;
}

/* all: nothing more will come. */
static void pass_items(struct edge_chat_reader *r, bool all)
{
    if (all)
        forget_nameless(r);
    for (; !r->failed && r->at < r->n_items; r->at++) {
        struct item *item = &r->items[r->at];
        const bool followed = r->at + 1 < r->n_items;
        if (!r->open && (all || can_open(item) || (followed && item->kind == ITEM_TEXT)))
            open_item(r, item);
        const bool complete = item->kind != ITEM_CALL || item->json.complete;
        if (!all && (!r->open || !complete || !followed))
            return;
        r->shape->close(r, item);
        r->open = false;
    }
}

/* ---- items that come ---- */

static struct item *new_item(struct edge_chat_reader *r, enum item_kind kind)
{
    enum { STEP = 4 };
    struct item *last = r->n_items > r->at ? &r->items[r->n_items - 1] : NULL;
    /* Many models write line ends before a call. Anthropic would refuse them in a later turn. */
    if (kind == ITEM_CALL && last != NULL && last->kind == ITEM_TEXT && !last->has_ink) {
        base_buf_close(&last->text);
        r->n_items--;
    }
    if (r->n_items % STEP == 0) {
        struct item *more = r->n_items < EDGE_TRANSLATED_ITEMS_MAX
                                ? reallocarray(r->items, r->n_items + STEP, sizeof *more)
                                : NULL;
        r->failed |= more == NULL;
        if (more == NULL)
            return NULL;
        r->items = more;
    }
    r->items[r->n_items] = (struct item){.kind = kind};
    return &r->items[r->n_items++];
}

static void add_to(struct edge_chat_reader *r, struct item *item, struct proto_str text)
{
    r->failed |= text.n > r->room;
    if (r->failed || text.n == 0)
        return;
    r->room -= text.n;
    item->has_ink = item->has_ink || draft_trimmed(text).n > 0;
    keep(r, &item->text, text);
    if (r->open && item == &r->items[r->at])
        r->shape->more(r, item, text);
}

/* Returns the last item if more of this kind belongs to it, and otherwise a new one or NULL. */
static struct item *item_for(struct edge_chat_reader *r, enum item_kind kind)
{
    struct item *last = r->n_items > 0 ? &r->items[r->n_items - 1] : NULL;
    if (last != NULL && last->kind == kind && base_buf_len(&last->seal) == 0)
        return last;
    return new_item(r, kind);
}

static void read_text(struct edge_chat_reader *r, enum item_kind kind, struct proto_str text)
{
    if (text.n == 0)
        return;
    struct item *item = item_for(r, kind);
    if (item != NULL)
        add_to(r, item, text);
}

/* One of `thinking_blocks` ends an item of reasoning. In a stream, its text has come before. */
static void read_thought(struct edge_chat_reader *r, yyjson_val *block)
{
    struct proto_str seal = edge_json_text(block, "signature");
    const char *tag = EDGE_TAG_THINKING;
    if (edge_is_translated(block)) {
        tag = "";
    } else if (edge_json_is(block, "redacted_thinking")) {
        tag = EDGE_TAG_REDACTED;
        seal = edge_json_text(block, "data");
    }
    struct item *item = item_for(r, ITEM_REASONING);
    if (item != NULL && base_buf_len(&item->text) == 0)
        add_to(r, item, edge_json_text(block, "thinking"));
    r->failed |= seal.n > r->room;
    if (item == NULL || r->failed)
        return;
    r->room -= seal.n;
    keep(r, &item->seal, proto_str_of(tag));
    keep(r, &item->seal, seal);
}

static void read_reasoning(struct edge_chat_reader *r, yyjson_val *said)
{
    yyjson_val *thoughts = r->source.sealed ? yyjson_obj_get(said, "thinking_blocks") : NULL;
    const struct proto_str text = edge_json_text(said, "reasoning_content");
    JSON_EACH_ITEM (block, thoughts)
        read_thought(r, block);
    if (thoughts == NULL)
        read_text(r, ITEM_REASONING, text.n > 0 ? text : edge_json_text(said, "reasoning"));
}

/* Follows the arguments far enough to see their end. */
static void follow_json(struct item *call, struct proto_str text)
{
    for (uint32_t i = 0; i < text.n; i++) {
        const char c = text.p[i];
        if (call->json.in_string) {
            call->json.in_string = call->json.escaped || c != '"';
            call->json.escaped = !call->json.escaped && c == '\\';
        } else if (c == '"') {
            call->json.in_string = true;
        } else if (c == '{') {
            call->json.depth++;
        } else if (c == '}' && call->json.depth > 0) {
            call->json.complete = --call->json.depth == 0;
        }
    }
}

/* Some providers give all calls the same index, or none. NULL: this piece begins a call. */
static struct item *find_call(struct edge_chat_reader *r, int64_t index, bool named, bool has_text)
{
    for (size_t i = r->n_items; i-- > 0;) {
        struct item *call = &r->items[i];
        if (call->kind == ITEM_CALL && call->index == index)
            return named && call->json.complete && has_text ? NULL : call;
    }
    return NULL;
}

/* Some providers repeat the name in each piece. */
static void add_name(struct edge_chat_reader *r, struct item *call, struct proto_str piece)
{
    char *name = call->tool.name;
    const size_t n = strlen(name);
    if (piece.n == 0 || proto_str_eq(piece, proto_str_of(name)) ||
        (n > 0 && base_buf_len(&call->text) > 0))
        return;
    r->failed |= n + piece.n > EDGE_TRANSLATED_NAME_MAX || strlen(piece.p) != piece.n;
    if (!r->failed)
        memcpy(name + n, piece.p, piece.n + 1);
}

static void add_arguments(struct edge_chat_reader *r, struct item *call, struct proto_str text)
{
    const bool blank = draft_trimmed(text).n == 0;
    if (call < &r->items[r->at]) { /* it is closed */
        r->failed |= !blank;
    } else if (!blank || base_buf_len(&call->text) > 0) {
        follow_json(call, text);
        add_to(r, call, text);
    }
}

/* whole: it is no piece. */
static void read_call(struct edge_chat_reader *r, yyjson_val *piece, bool whole)
{
    struct base_buf json = {0};
    struct edge_writer w = {.out = &json};
    yyjson_val *function = yyjson_obj_get(piece, "function");
    yyjson_val *arguments = yyjson_obj_get(function, "arguments");
    const struct proto_str id = edge_json_text(piece, "id"),
                           name = edge_json_text(function, "name");
    const uint64_t id_hash = id.n > 0 ? tools_hash(id) : 0;
    int64_t index = -1;
    (void)edge_json_count(yyjson_obj_get(piece, "index"), &index);
    struct item *call =
        whole ? NULL : find_call(r, index, name.n > 0, yyjson_get_len(arguments) > 0);
    const bool other_id =
        call != NULL && id.n > 0 && call->id_hash != 0 && call->id_hash != id_hash;
    if (call == NULL || (other_id && name.n > 0))
        call = new_item(r, ITEM_CALL);
    if (call == NULL)
        return;
    call->index = index;
    if (id.n > 0 && call->id_hash == 0 && call->id[0] == '\0') {
        memcpy(call->id, id.p, id.n <= READER_ID_MAX ? id.n : 0);
        call->id_hash = id_hash;
    }
    add_name(r, call, name);
    if (yyjson_is_obj(arguments))
        edge_write(&w, "%v", arguments);
    add_arguments(r, call,
                  yyjson_is_obj(arguments) ? edge_buf_str(&json) : edge_json_str(arguments));
    r->failed |= w.failed;
    base_buf_close(&json);
}

/* Mistral's content is a list of parts, and so is the thinking in it. */
static void read_content(struct edge_chat_reader *r, enum item_kind kind, yyjson_val *content)
{
    read_text(r, kind, edge_json_str(content));
    JSON_EACH_ITEM (part, content) {
        read_text(r, kind, edge_json_text(part, "text"));
        if (kind == ITEM_TEXT)
            read_content(r, ITEM_REASONING, yyjson_obj_get(part, "thinking"));
    }
}

/* Providers of chats have many words for a success, so the other reasons are listed. */
static void read_finish(struct edge_chat_reader *r, yyjson_val *choice)
{
    static const char *const failures[] = {"error",
                                           "abort",
                                           "network_error",
                                           "insufficient_system_resource",
                                           "function_call_filter: MALFORMED_FUNCTION_CALL",
                                           EDGE_OFF_SCHEMA_REASON,
                                           NULL};
    static const char *const lengths[] = {"length",     "model_length",
                                          "max_tokens", "model_context_window_exceeded",
                                          "repetition", NULL};
    static const char *const filters[] = {"content_filter", "sensitive", NULL};
    yyjson_val *reason = yyjson_obj_get(choice, "finish_reason");
    if (edge_json_str(reason).n == 0)
        return;
    r->failed |= edge_json_among(reason, failures);
    if (edge_json_among(reason, lengths))
        r->stop = STOP_LENGTH;
    else if (edge_json_begins(reason, filters))
        r->stop = STOP_FILTER;
    else
        r->stop = STOP_DONE;
    base_buf_clear(&r->stop_sequence);
    keep(r, &r->stop_sequence, edge_json_text(choice, "stop_reason")); /* vLLM tells it */
}

static void begin(struct edge_chat_reader *r, struct proto_str model)
{
    if (r->begun)
        return;
    r->begun = true;
    keep(r, &r->model, model.n > 0 ? model : proto_str_of(r->source.call->model));
    r->shape->begin(r);
}

static void read_chunk(struct edge_chat_reader *r, yyjson_val *root, bool whole)
{
    yyjson_val *choice = yyjson_arr_get_first(yyjson_obj_get(root, "choices"));
    yyjson_val *said = yyjson_obj_get(choice, whole ? "message" : "delta");
    if (choice == NULL)
        return;
    begin(r, edge_json_text(root, "model"));
    read_reasoning(r, said);
    read_content(r, ITEM_TEXT, yyjson_obj_get(said, "content"));
    read_text(r, ITEM_REFUSAL, edge_json_text(said, "refusal"));
    JSON_EACH_ITEM (call, yyjson_obj_get(said, "tool_calls"))
        read_call(r, call, whole);
    read_finish(r, choice);
    pass_items(r, false);
}

/* ---- its life ---- */

static void init(struct edge_chat_reader *r, const struct edge_chat_source *source, size_t room)
{
    const bool messages = source->call->dialect->schema == EDGE_SCHEMA_MESSAGES;
    *r = (struct edge_chat_reader){
        .source = *source, .shape = messages ? &shape_messages : &shape_responses, .room = room};
    struct proto_text t = proto_text_over(r->id, sizeof r->id);
    proto_text_hex(&t, source->id.b, sizeof source->id.b);
}

static void close_reader(struct edge_chat_reader *r)
{
    for (size_t i = 0; i < r->n_items; i++) {
        base_buf_close(&r->items[i].text);
        base_buf_close(&r->items[i].seal);
    }
    free(r->items);
    base_buf_close(&r->model);
    base_buf_close(&r->stop_sequence);
}

bool edge_chat_answer(const struct edge_chat_source *source, int status, struct base_buf *answer)
{
    struct edge_chat_reader r;
    struct failure failure;
    struct base_buf out = {.limit = answer->limit};
    struct edge_writer w = {.out = &out};
    /* Providers write NaN among figures that are not translated. Broken UTF-8 fails the writer. */
    yyjson_doc *doc = edge_json_read_answer(base_buf_at(answer), base_buf_len(answer));
    init(&r, source, SIZE_MAX);
    r.events = (struct edge_writer){.out = &out, .failed = true}; /* so it writes nothing */
    if (failure_read(&failure, yyjson_doc_get_root(doc), status, edge_buf_str(answer))) {
        r.shape->error(&w, &failure);
    } else {
        read_chunk(&r, yyjson_doc_get_root(doc), true);
        pass_items(&r, true);
        r.shape->answer(&r, &w);
        w.failed |= r.failed || !r.begun;
    }
    yyjson_doc_free(doc);
    close_reader(&r);
    base_buf_close(w.failed ? &out : answer);
    if (!w.failed)
        *answer = out;
    return !w.failed;
}

/* ---- streams ---- */

/* The report of usage follows the finish_reason, so the end waits for the end of the chunks. */
static void end_stream(struct edge_chat_reader *r)
{
    begin(r, proto_str_of(""));
    pass_items(r, true);
    r->shape->end(r);
    r->ended = true;
}

/* Some providers send no finish_reason at all, and some relays add [DONE] to a stream that broke off.
 * So without that reason, a chat counts as finished if it has an answer and no half of a call. */
static bool seems_finished(const struct edge_chat_reader *r)
{
    bool has_answer = false;
    if (r->stop != STOP_UNKNOWN)
        return true;
    for (size_t i = 0; i < r->n_items; i++) {
        if (r->items[i].json.depth > 0)
            return false;
        has_answer |= r->items[i].kind != ITEM_REASONING;
    }
    return has_answer;
}

static bool on_event(void *arg, const char *data, size_t n)
{
    struct edge_chat_reader *r = arg;
    struct failure failure;
    const struct proto_str text = {data, (uint32_t)n};
    (void)r->meter(r->arg, data, n);
    if (r->ended || r->failed || n == 0)
        return true;
    if (proto_str_eq(text, proto_str_of("[DONE]"))) {
        if (seems_finished(r))
            end_stream(r);
        return true;
    }
    yyjson_doc *doc = edge_json_read_answer(data, n);
    r->failed = doc == NULL;
    r->ended = failure_read(&failure, yyjson_doc_get_root(doc), 200, text);
    if (r->ended)
        r->shape->fail(r, &failure);
    else
        read_chunk(r, yyjson_doc_get_root(doc), false);
    yyjson_doc_free(doc);
    return true;
}

bool edge_chat_reader_feed(struct edge_chat_reader *r, struct base_buf *bytes, bool last)
{
    keep(r, &r->in, edge_buf_str(bytes));
    base_buf_clear(bytes);
    r->events.out = bytes;
    if (edge_sse_feed(&r->sse, base_buf_at(&r->in), base_buf_len(&r->in), &r->comments) < 0 ||
        (last && edge_sse_finish(&r->sse, &r->comments) < 0) || r->sse.unjudged > 0)
        r->failed = true;
    if (last && !r->ended && !r->failed && r->stop != STOP_UNKNOWN)
        end_stream(r);
    base_buf_clear(&r->in);
    base_buf_clear(&r->comments);
    r->failed |= r->events.failed;
    if (r->failed)
        base_buf_clear(bytes);
    return !r->failed;
}

bool edge_chat_reader_ended(const struct edge_chat_reader *r)
{
    return r->ended && !r->failed;
}

void edge_chat_reader_count_rest(struct edge_chat_reader *r, struct edge_meter *meter)
{
    const struct proto_str rest = edge_sse_unfinished(&r->sse);
    edge_meter_broken(meter, rest.p, rest.n);
    meter->text_bytes += (int64_t)r->sse.unjudged;
}

struct edge_chat_reader *edge_chat_reader_new(const struct edge_chat_source *source,
                                              edge_sse_judge *meter, void *arg)
{
    struct edge_chat_reader *r = malloc(sizeof *r);
    if (r == NULL)
        return NULL;
    init(r, source, EDGE_TRANSLATED_STREAM_MAX);
    edge_sse_init(&r->sse, on_event, r);
    r->meter = meter;
    r->arg = arg;
    return r;
}

void edge_chat_reader_free(struct edge_chat_reader *r)
{
    if (r == NULL)
        return;
    close_reader(r);
    edge_sse_close(&r->sse);
    base_buf_close(&r->in);
    base_buf_close(&r->comments);
    free(r);
}
