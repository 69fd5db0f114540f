/* SPDX-License-Identifier: Apache-2.0
 * Puts a prompt's blocks in the order that all providers demand: a turn, a result for each of its
 * calls, and then what the user says. No step depends on what follows the next turn, so the
 * provider's cache still matches in later calls.
 */
#include "edge/translate/call_ids.h"

#define NO_RESULT "The call was interrupted, and its outcome is unknown."
#define LONE_RESULT "Result of an earlier tool call:"

enum {
    STAND_INS_MAX = 1024, /* Further calls and results of a request stay as they are. */
    STAND_IN_BYTES = 192, /* A stand-in adds at most so many bytes in any API, without its id. */
    ESCAPE_BYTES = 6,     /* JSON needs at most so many bytes for one. */
};

struct order {
    struct prompt *p;
    struct base_buf blocks;
    unsigned stand_ins; /* So many may still be made. Then the provider decides about the rest. */
    bool begun;         /* The first system messages have ended. */
};

static void put(struct order *o, const struct block *first, const struct block *end)
{
    const size_t bytes = (size_t)(end - first) * sizeof *first;
    o->p->d.w.failed |= bytes > 0 && base_buf_add(&o->blocks, first, bytes) < 0;
}

/* Adds a head with one text. */
static void put_words(struct order *o, struct block head, struct proto_str text, yyjson_val *mark)
{
    const struct block both[] = {
        head,
        {.kind = BLOCK_TEXT, .role = head.role, .item = head.item, .text = text, .mark = mark}};
    put(o, both, both + 2);
}

/* ---- an interrupted history ---- */

static void note_stand_in(struct order *o, const struct block *b, const char *name)
{
    struct edge_losses *losses = o->p->d.losses;
    const bool of_responses = o->p->call->dialect->schema == EDGE_SCHEMA_RESPONSES;
    edge_losses_add(losses, of_responses ? "input:" : "messages:", proto_str_of(name));
    o->stand_ins--;
    losses->stand_in_bytes += STAND_IN_BYTES + ESCAPE_BYTES * (int64_t)b->call.id.n;
}

static void put_missing_result(struct order *o, const struct block *call)
{
    const struct block head = {
        .kind = BLOCK_RESULT, .role = PROMPT_TOOL, .item = call->item, .call = call->call};
    note_stand_in(o, call, "call_without_result");
    put_words(o, head, proto_str_of(NO_RESULT), NULL);
}

static void put_lone_result(struct order *o, struct block *result, struct block *end)
{
    const struct block head = {.kind = BLOCK_MESSAGE, .role = PROMPT_USER, .item = result->item};
    note_stand_in(o, result, "result_without_call");
    put_words(o, head, proto_str_of(LONE_RESULT), NULL);
    for (struct block *b = result + 1; b < end; b++) {
        b->role = PROMPT_USER;
        if (b->kind == BLOCK_LOAD) /* Claude loads a tool only in a result. */
            prompt_tool_at(o->p, b->tool)->late = false;
        if (b + 1 == end && b->mark == NULL)
            b->mark = result->mark;
    }
    put(o, result + 1, end);
}

/* ---- later system messages ---- */

/* Most models and chat templates take a system message only at the start. */
static void put_as_user(struct order *o, struct block *first, struct block *end)
{
    struct edge_writer words = {.out = &o->p->d.words};
    const struct block head = {.kind = BLOCK_MESSAGE, .role = PROMPT_USER, .item = first->item};
    yyjson_val *mark = NULL;
    bool has_media = false;
    base_buf_clear(words.out);
    for (const struct block *b = first; b < end; b++) {
        if (b->kind == BLOCK_TEXT)
            edge_write(&words, base_buf_len(words.out) > 0 ? "\n\n%r" : "<system>\n%r", b->text);
        if (b->mark != NULL)
            mark = b->mark;
        has_media |= block_is_media(b);
    }
    const bool has_text = base_buf_len(words.out) > 0;
    if (has_text) {
        edge_write(&words, "\n</system>");
        put_words(o, head, prompt_keep(o->p, edge_buf_str(words.out)), mark);
    } else if (has_media) {
        put(o, &head, &head + 1);
    } else { /* The empty head keeps two turns apart. */
        put(o, first, first + 1);
    }
    o->p->d.w.failed |= words.failed;
    for (struct block *b = first; b < end; b++) {
        if (b->kind != BLOCK_LOAD && !block_is_media(b))
            continue;
        if (has_text || has_media)
            b->role = PROMPT_USER;
        put(o, b, b + 1);
    }
}

/* ---- turns ---- */

static bool is_answer(const struct block *head)
{
    return head->kind == BLOCK_RESULT && head->call.is_paired;
}

/* Adds what stands between two turns, except the results of the first one's calls. */
static void put_rest(struct order *o, struct block *first, const struct block *end)
{
    for (struct block *b = first, *next; b < end; b = next) {
        next = prompt_content_end(o->p, b);
        o->begun |= b->role != PROMPT_SYSTEM;
        if (b->role == PROMPT_SYSTEM && o->begun && !o->p->is_openai) {
            next = prompt_role_end(o->p, b, PROMPT_SYSTEM);
            put_as_user(o, b, next);
        } else if (b->kind == BLOCK_RESULT && !is_answer(b) && o->stand_ins > 0) {
            put_lone_result(o, b, next);
        } else if (!is_answer(b)) {
            put(o, b, next);
        }
    }
}

/* A chat may end with a message for Claude to continue. Nothing has interrupted that turn. */
static bool continues_last_turn(const struct prompt *p)
{
    return p->call->dialect->schema == EDGE_SCHEMA_CHAT &&
           p->d.upstream->schema == EDGE_SCHEMA_MESSAGES;
}

/* Adds a turn, which may be empty, and all up to the next one. Returns the start of that. */
static struct block *put_turn(struct order *o, struct block *turn)
{
    struct block *rest = prompt_role_end(o->p, turn, PROMPT_ASSISTANT), *end = rest;
    put(o, turn, rest);
    o->begun |= rest > turn;
    while (end < prompt_end(o->p) && end->role != PROMPT_ASSISTANT) {
        struct block *head = end;
        end = prompt_content_end(o->p, head);
        if (is_answer(head))
            put(o, head, end);
    }
    const bool is_open = rest == prompt_end(o->p) && continues_last_turn(o->p);
    for (const struct block *b = turn; b < rest && o->stand_ins > 0 && !is_open; b++)
        if (b->kind == BLOCK_CALL && !b->call.is_paired)
            put_missing_result(o, b);
    put_rest(o, rest, end);
    return end;
}

void prompt_arrange(struct prompt *p)
{
    struct order o = {.p = p, .begun = p->is_excerpt};
    if (!p->d.strict && !p->is_excerpt)
        o.stand_ins = STAND_INS_MAX;
    p->d.w.failed |= base_buf_reserve(&o.blocks, base_buf_len(&p->blocks)) < 0;
    call_ids_pair(p);
    for (struct block *b = prompt_first(p); b < prompt_end(p);)
        b = put_turn(&o, b);
    base_buf_close(&p->blocks);
    p->blocks = o.blocks;
    if (p->d.w.failed) /* A head may be missing. */
        base_buf_clear(&p->blocks);
}
