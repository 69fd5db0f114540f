/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/bench/conversation.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yyjson.h>

#define TAG "@@@@@@@@@@@@"
#define END "]}"
enum { TAG_BYTES = sizeof TAG - 1, END_BYTES = sizeof END - 1 };

/* Adds a value as JSON, without its last `cut` bytes, and then `after`. */
static bool add_json(struct base_buf *out, yyjson_mut_val *value, size_t cut, const char *after)
{
    size_t n = 0;
    char *json = yyjson_mut_val_write(value, 0, &n);
    const bool ok = json && base_buf_add(out, json, n - cut) == 0 &&
                    base_buf_add(out, after, strlen(after)) == 0;
    free(json);
    return ok;
}

static bool add_message(struct conversation_plan *plan, yyjson_mut_val *message, bool last)
{
    yyjson_mut_val *content = yyjson_mut_obj_get(message, "content");
    const size_t from = base_buf_len(&plan->text);
    char *tagged = NULL;
    if (yyjson_mut_is_str(content) && asprintf(&tagged, TAG " %s", yyjson_mut_get_str(content)) < 0)
        return false;
    const bool ok = (!tagged || yyjson_mut_set_str(content, tagged)) &&
                    add_json(&plan->text, message, 0, last ? END : ",");
    free(tagged);
    if (!ok)
        return false;
    const char *text = plan->text.base;
    const size_t to = base_buf_len(&plan->text);
    const char *tag = memmem(text + from, to - from, TAG, TAG_BYTES);
    if (tag)
        plan->messages[plan->n++] =
            (struct conversation_message){(size_t)(tag - text), to - (last ? END_BYTES : 1)};
    return tag || !last;
}

/* The messages come last, so that a turn can end after any of them. */
static bool add_body(struct conversation_plan *plan, yyjson_mut_val *root)
{
    yyjson_mut_val *message, *messages = yyjson_mut_obj_remove_key(root, "messages");
    size_t i, n = yyjson_mut_arr_size(messages);
    if (n < plan->turns)
        return false;
    plan->messages = calloc(n, sizeof *plan->messages);
    const char *member = yyjson_mut_obj_size(root) > 0 ? ",\"messages\":[" : "\"messages\":[";
    if (!plan->messages || !add_json(&plan->text, root, 1, member))
        return false;
    yyjson_mut_arr_foreach(messages, i, n, message)
    {
        if (!add_message(plan, message, i + 1 == n))
            return false;
    }
    return plan->n >= plan->turns;
}

const char *conversation_plan_init(struct conversation_plan *plan, const char *body, size_t body_n,
                                   unsigned turns)
{
    *plan = (struct conversation_plan){.turns = turns};
    base_buf_init(&plan->text, 0);
    yyjson_doc *read = yyjson_read(body, body_n, 0);
    yyjson_mut_doc *doc = yyjson_doc_mut_copy(read, NULL);
    const bool ok = add_body(plan, yyjson_mut_doc_get_root(doc));
    yyjson_mut_doc_free(doc);
    yyjson_doc_free(read);
    return ok ? NULL : "the body needs so many messages with a string content or with " TAG;
}

void conversation_plan_close(struct conversation_plan *plan)
{
    base_buf_close(&plan->text);
    free(plan->messages);
}

/* Letters only: digits could look like personal data to a guardrail. */
static void write_tag(char *at, uint64_t number)
{
    for (unsigned i = 0; i < TAG_BYTES; i++, number /= 26)
        at[i] = (char)('a' + number % 26);
}

void conversation_init(struct conversation *c, const struct conversation_plan *plan, char *room,
                       unsigned number)
{
    /* The connections begin at different turns, so the mean length does not change with time. */
    *c = (struct conversation){.body = room, .n = plan->n - number % plan->turns};
    memcpy(room, plan->text.base, base_buf_len(&plan->text));
    for (size_t i = 0; i < plan->n; i++)
        write_tag(room + plan->messages[i].tag, number);
}

size_t conversation_grow(struct conversation *c, const struct conversation_plan *plan,
                         struct load_random *random)
{
    const size_t old_end = plan->messages[c->n - 1].end;
    memcpy(c->body + old_end, plan->text.base + old_end, END_BYTES);
    c->n = (c->n == plan->n ? plan->n - plan->turns : c->n) + 1;
    const struct conversation_message *last = &plan->messages[c->n - 1];
    write_tag(c->body + last->tag, load_random_next(random));
    memcpy(c->body + last->end, END, END_BYTES);
    return last->end + END_BYTES;
}
