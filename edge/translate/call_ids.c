/* SPDX-License-Identifier: Apache-2.0
 * All uses of ids are sorted, so that those of one id stand together in the conversation's order.
 */
#include "edge/translate/call_ids.h"

#include "proto/each.h"

#include <stdlib.h>

#define MADE "hf_"
#define DIGITS "0123456789"

enum { ID_MAX = 64 };

/* A call or a result. */
struct use {
    struct proto_str id;
    uint32_t place; /* among all uses */
    uint32_t turn;  /* counts the messages before it that are not the assistant's */
    bool is_call;
};

static bool may_stay(struct proto_str id)
{
    static const char GOOD[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_-" DIGITS;
    const size_t made = strlen(MADE);
    if (id.n == 0 || id.n > ID_MAX || strspn(id.p, GOOD) != id.n)
        return false;
    return strncmp(id.p, MADE, made) != 0 || made + strspn(id.p + made, DIGITS) != id.n;
}

static void add_use(struct use *uses, uint32_t *n, yyjson_val *id, uint32_t turn, bool is_call)
{
    if (uses != NULL)
        uses[*n] = (struct use){edge_json_str(id), *n, turn, is_call};
    ++*n;
}

/* Returns their number. uses may be NULL. */
static uint32_t find_uses(yyjson_val *messages, struct use *uses)
{
    uint32_t n = 0, turn = 0;
    JSON_EACH_ITEM (message, messages) {
        yyjson_val *role = yyjson_obj_get(message, "role");
        yyjson_val *list = NULL;
        if (yyjson_equals_str(role, "assistant"))
            list = yyjson_obj_get(message, "tool_calls");
        else
            turn++;
        JSON_EACH_ITEM (call, list) {
            add_use(uses, &n, yyjson_obj_get(call, "id"), turn, true);
        }
        if (yyjson_equals_str(role, "tool"))
            add_use(uses, &n, yyjson_obj_get(message, "tool_call_id"), turn, false);
    }
    return n;
}

static int compare_ids(struct proto_str a, struct proto_str b)
{
    if (a.n != b.n)
        return a.n < b.n ? -1 : 1;
    return a.n == 0 ? 0 : memcmp(a.p, b.p, a.n);
}

static int compare_uses(const void *left, const void *right)
{
    const struct use *a = left, *b = right;
    const int by_id = compare_ids(a->id, b->id);
    return by_id != 0 ? by_id : (a->place > b->place) - (a->place < b->place);
}

/* The uses of one id. Results belong to the last turn before them that has calls with this id: the
 * first result to the first call, and so on. A result without a call is the provider's to refuse. */
static void number_uses(const struct use *uses, uint32_t n, uint32_t *numbers)
{
    uint32_t waiting = 0, end = 0; /* uses[waiting, end) are calls without a result */
    for (uint32_t i = 0; i < n; i++) {
        const struct use *u = &uses[i];
        numbers[u->place] = i == 0 && may_stay(u->id) ? 0 : u->place + 1;
        if (u->is_call) {
            if (i > 0 && (!uses[i - 1].is_call || uses[i - 1].turn != u->turn))
                waiting = i;
            end = i + 1;
        } else if (end > 0) {
            numbers[u->place] = numbers[uses[waiting < end ? waiting++ : end - 1].place];
        }
    }
}

uint32_t *call_ids_number(yyjson_val *messages)
{
    const uint32_t n = find_uses(messages, NULL);
    struct use *uses = calloc(n + 1, sizeof *uses);
    uint32_t *numbers = uses != NULL ? calloc(n + 1, sizeof *numbers) : NULL;
    if (numbers != NULL) {
        find_uses(messages, uses);
        qsort(uses, n, sizeof *uses, compare_uses);
        for (uint32_t first = 0, end = 0; first < n; first = end) {
            while (end < n && compare_ids(uses[first].id, uses[end].id) == 0)
                end++;
            number_uses(uses + first, end - first, numbers);
        }
    }
    free(uses);
    return numbers;
}

void call_ids_write(struct edge_writer *w, yyjson_val *id, uint32_t number)
{
    if (number == 0)
        edge_write(w, "%v", id);
    else
        edge_write(w, "'" MADE "%d'", (int64_t)number);
}
