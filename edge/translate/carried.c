/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/carried.h"

#include "proto/text/each.h"

enum {
    GAP_BYTES = sizeof CARRIED_GAP - 1,
    SPARE_TEXTS = 8, /* An order may cut so many more texts than its message has other blocks. */
};

/* ---- phases ---- */

static const char *const phase_names[] = {
    [CARRIED_COMMENTARY] = "commentary", [CARRIED_FINAL] = "final_answer"};
static const char phase_letters[] = {
    [CARRIED_NO_PHASE] = 't', [CARRIED_COMMENTARY] = 'm', [CARRIED_FINAL] = 'f'};

enum carried_phase carried_phase_of(yyjson_val *item)
{
    yyjson_val *phase = yyjson_obj_get(item, "phase");
    if (yyjson_equals_str(phase, phase_names[CARRIED_COMMENTARY]))
        return CARRIED_COMMENTARY;
    if (yyjson_equals_str(phase, phase_names[CARRIED_FINAL]))
        return CARRIED_FINAL;
    return CARRIED_NO_PHASE;
}

void carried_put_phase(struct edge_writer *w, enum carried_phase phase)
{
    if (phase != CARRIED_NO_PHASE)
        edge_write(w, ",'phase':'%r'", proto_str_of(phase_names[phase]));
}

/* Only a model of responses writes a remark and an answer as two texts. */
enum carried_phase carried_phase_at(struct carried_place place)
{
    if (place.call_follows || (place.by_responses && place.text_follows))
        return CARRIED_COMMENTARY;
    if (place.by_responses && place.text_precedes)
        return CARRIED_FINAL;
    return CARRIED_NO_PHASE;
}

/* ---- seals ---- */

struct carried_seal carried_seal_read(yyjson_val *string)
{
    struct proto_str rest;
    if (yyjson_equals_str(string, EDGE_UNSIGNED))
        return (struct carried_seal){.kind = CARRIED_UNSIGNED};
    if (yyjson_equals_str(string, CARRIED_REMARK))
        return (struct carried_seal){.kind = CARRIED_REMARKED};
    if (edge_seal_untag(string, EDGE_TAG_THINKING, &rest))
        return (struct carried_seal){.kind = CARRIED_THINKING, .text = rest};
    if (edge_seal_untag(string, EDGE_TAG_REDACTED, &rest))
        return (struct carried_seal){.kind = CARRIED_REDACTED, .text = rest};
    if (edge_seal_untag(string, EDGE_TAG_REASONING, &rest)) {
        const char *colon = memchr(rest.p, ':', rest.n);
        /* With an id alone, the provider would look the item up, and it could be anybody's. */
        if (colon != NULL && colon + 1 < rest.p + rest.n) {
            const struct proto_str id = {rest.p, (uint32_t)(colon - rest.p)};
            return (struct carried_seal){CARRIED_REASONING, id, {colon + 1, rest.n - id.n - 1}};
        }
    }
    return (struct carried_seal){.kind = CARRIED_FOREIGN, .text = edge_json_str(string)};
}

struct carried_seal carried_seal_of_thought(yyjson_val *block)
{
    if (edge_json_is(block, "redacted_thinking"))
        return (struct carried_seal){CARRIED_REDACTED, .text = edge_json_text(block, "data")};
    struct carried_seal seal = carried_seal_read(yyjson_obj_get(block, "signature"));
    if (edge_json_is(block, "thinking") && !edge_is_translated(block))
        seal.kind = CARRIED_THINKING;
    return seal;
}

void carried_put_seal(struct edge_writer *w, const struct carried_seal *seal)
{
    static const char *const tags[] = {
        [CARRIED_FOREIGN] = "",
        [CARRIED_UNSIGNED] = EDGE_UNSIGNED,
        [CARRIED_THINKING] = EDGE_TAG_THINKING,
        [CARRIED_REDACTED] = EDGE_TAG_REDACTED,
        [CARRIED_REASONING] = EDGE_TAG_REASONING,
        [CARRIED_REMARKED] = (CARRIED_REMARK),
    };
    edge_write(w, "'%r", proto_str_of(tags[seal->kind]));
    if (seal->kind == CARRIED_REASONING)
        edge_write(w, "%e:", seal->id);
    edge_write(w, "%e'", seal->text);
}

void carried_put_thought(struct edge_writer *w, struct proto_str text,
                         const struct carried_seal *seal)
{
    if (seal->kind == CARRIED_REDACTED) {
        edge_write(w, ",{'type':'redacted_thinking','data':%s}", seal->text);
        return;
    }
    edge_write(w, ",{'type':'thinking','thinking':%s,'signature':", text);
    if (seal->kind == CARRIED_THINKING)
        edge_write(w, "%s", seal->text);
    else
        carried_put_seal(w, seal);
    edge_write(w, "}");
}

/* ---- the order of a chat's message ---- */

struct letter {
    char name;
    uint64_t bytes; /* Of the content. */
    bool is_text;
    enum carried_phase phase;
};

/* Takes the first letter of an order that is not empty, with its number. */
static struct letter take_letter(struct proto_str *order)
{
    struct letter letter = {.name = order->p[0]};
    uint32_t n = 1;
    for (; n < order->n && order->p[n] >= '0' && order->p[n] <= '9'; n++)
        if (letter.bytes <= UINT32_MAX)
            letter.bytes = letter.bytes * 10 + (uint64_t)(order->p[n] - '0');
    *order = (struct proto_str){order->p + n, order->n - n};
    const char *phase = memchr(phase_letters, letter.name, sizeof phase_letters);
    letter.is_text = phase != NULL;
    if (letter.is_text)
        letter.phase = (enum carried_phase)(phase - phase_letters);
    else if (letter.name == 'g')
        letter.bytes = GAP_BYTES;
    else
        letter.bytes = 0;
    return letter;
}

static bool read_order(yyjson_val *block, struct proto_str *order)
{
    return edge_seal_untag(yyjson_obj_get(block, "signature"), CARRIED_ORDER, order);
}

/* Returns whether the letters cut all of the text, and only between its characters. A model's texts
 * are apart. So each further block costs the client bytes, which the hold counts. `most_texts` ties
 * the number of blocks to that of the request's JSON values, by which its memory is claimed. */
static bool order_fits(struct proto_str order, struct proto_str text, size_t most_texts)
{
    uint64_t at = 0;
    size_t texts = 0;
    bool needs_gap = false;
    while (order.n > 0) {
        const struct letter letter = take_letter(&order);
        if (letter.bytes > text.n - at || (letter.is_text && (needs_gap || letter.bytes == 0)))
            return false;
        if (letter.name == 'g' && memcmp(text.p + at, CARRIED_GAP, GAP_BYTES) != 0)
            return false;
        if (letter.bytes > 0)
            needs_gap = letter.is_text;
        at += letter.bytes;
        texts += letter.is_text;
    }
    return at == text.n && at > 0 && texts <= most_texts;
}

void carried_turn_open(struct carried_turn *turn, yyjson_val *message)
{
    yyjson_val *thoughts = yyjson_obj_get(message, "thinking_blocks");
    yyjson_val *calls = yyjson_obj_get(message, "tool_calls");
    const size_t most_texts = yyjson_arr_size(thoughts) + yyjson_arr_size(calls) + SPARE_TEXTS;
    *turn = (struct carried_turn){
        .thoughts = yyjson_arr_iter_with(thoughts),
        .calls = yyjson_arr_iter_with(calls),
        .content = yyjson_obj_get(message, "content"),
    };
    turn->text = edge_json_str(turn->content);
    JSON_EACH_ITEM (block, thoughts)
        (void)read_order(block, &turn->order);
    turn->cuts = order_fits(turn->order, turn->text, most_texts);
    turn->content_given = turn->cuts;
}

static bool next_thought(struct carried_turn *turn, struct carried_step *step)
{
    struct proto_str order;
    *step = (struct carried_step){.kind = CARRIED_THOUGHT};
    do
        step->value = yyjson_arr_iter_next(&turn->thoughts);
    while (read_order(step->value, &order));
    return step->value != NULL;
}

static bool next_call(struct carried_turn *turn, struct carried_step *step)
{
    *step = (struct carried_step){CARRIED_CALL, .value = yyjson_arr_iter_next(&turn->calls)};
    return step->value != NULL;
}

static bool next_content(struct carried_turn *turn, struct carried_step *step)
{
    const bool is_due = !turn->content_given;
    *step = (struct carried_step){CARRIED_CONTENT, .value = turn->content};
    turn->content_given = true;
    return is_due;
}

bool carried_turn_next(struct carried_turn *turn, struct carried_step *step)
{
    while (turn->order.n > 0) {
        const struct letter letter = take_letter(&turn->order);
        if ((letter.name == 'r' && next_thought(turn, step)) ||
            (letter.name == 'c' && next_call(turn, step)) ||
            (letter.is_text && next_content(turn, step)))
            return true;
        if (!turn->cuts)
            continue;
        const struct proto_str text = {turn->text.p, (uint32_t)letter.bytes};
        turn->text = (struct proto_str){text.p + text.n, turn->text.n - text.n};
        *step = (struct carried_step){CARRIED_TEXT, .text = text, .phase = letter.phase};
        if (letter.is_text)
            return true;
    }
    return next_thought(turn, step) || next_content(turn, step) || next_call(turn, step);
}

void carried_order_add(struct edge_writer *letters, const struct carried_step *step)
{
    if (step->after_gap)
        edge_write(letters, "g");
    if (step->kind == CARRIED_THOUGHT)
        edge_write(letters, "r");
    else if (step->kind == CARRIED_CALL)
        edge_write(letters, "c");
    else
        edge_write(letters, "%r%d", (struct proto_str){&phase_letters[step->phase], 1},
                   (int64_t)step->text.n);
}

/* Returns whether the order is thinking, a text and calls, and the text's place tells its phase. */
static bool is_plain(struct proto_str order)
{
    enum carried_phase phase = CARRIED_NO_PHASE;
    bool has_text = false, has_call = false;
    while (order.n > 0) {
        const struct letter letter = take_letter(&order);
        if (letter.name != 'c' && (has_text || has_call))
            return false;
        if (letter.is_text)
            phase = letter.phase;
        has_text |= letter.is_text;
        has_call |= letter.name == 'c';
    }
    return phase == CARRIED_NO_PHASE || (phase == CARRIED_COMMENTARY) == has_call;
}

/* The stream builder of many LiteLLM releases drops a thinking block whose text is empty. */
void carried_put_order(struct edge_writer *w, struct proto_str letters)
{
    if (!is_plain(letters))
        edge_write(w, ",{'type':'thinking','thinking':' ','signature':'" CARRIED_ORDER "%r'}",
                   letters);
}
