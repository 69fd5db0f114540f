/* SPDX-License-Identifier: Apache-2.0
 * How a client carries a model's turn from an answer into its next request, so that the edge needs
 * no state. Each carrier stands in a field that clients send back unchanged. This code does no I/O.
 *
 *   client      order                  seal                  phase of a text
 *   responses   that of the items      `encrypted_content`   `phase`
 *   messages    that of the blocks     `signature`           carried_phase_at
 *   chat        an order block         `thinking_blocks`     an order block, or carried_phase_at
 *
 * A seal has the tag of its API (edge/dialect/unsigned.h). Only in a chat, Claude's blocks stand as
 * Claude wrote them. The text beside a seal is Claude's thinking, or the summary of GPT's reasoning.
 *
 * A chat's message means: all thinking, one text, all calls. After any other turn, `thinking_blocks`
 * ends with an order block. Its signature is CARRIED_ORDER and one letter for each block of the turn:
 * `r` for the next thinking block and `c` for the next call. A text is `t`, `m` (commentary) or `f`
 * (final answer), with its number of bytes in `content`. `g` stands for CARRIED_GAP between texts.
 *
 * With an output format, a remark must stay out of the content of a chat or a message. It travels as
 * a thinking block with the signature CARRIED_REMARK, and goes back as commentary.
 *
 * Both signatures begin with EDGE_UNSIGNED. So guardrails check such blocks, and no edge forwards
 * them to Claude.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_CARRIED_H
#define HOLDFAST_EDGE_TRANSLATE_CARRIED_H

#include "edge/dialect/unsigned.h"
#include "edge/translate/writer.h"

#define CARRIED_ORDER EDGE_UNSIGNED ":order:"
#define CARRIED_REMARK EDGE_UNSIGNED ":remark"
#define CARRIED_GAP "\n\n"

/* ---- phases ---- */

enum carried_phase { CARRIED_NO_PHASE, CARRIED_COMMENTARY, CARRIED_FINAL };

/* Returns the `phase` of a message item of responses. */
enum carried_phase carried_phase_of(yyjson_val *item);
/* Appends the field `phase`, if there is a phase. */
void carried_put_phase(struct edge_writer *w, enum carried_phase phase);

/* This is what surrounds a text in its turn. */
struct carried_place {
    bool call_follows, text_follows, text_precedes;
    bool by_responses; /* The turn has a CARRIED_REASONING seal, or a remark. */
};
/* Returns the phase of a text that carries none. A model takes a text without one for an answer. */
enum carried_phase carried_phase_at(struct carried_place place);

/* ---- seals ---- */

struct carried_seal {
    enum carried_seal_kind {
        CARRIED_FOREIGN,   /* The edge has not written it. `text` has all of it. */
        CARRIED_UNSIGNED,  /* A chat model has reasoned. */
        CARRIED_THINKING,  /* `text` is the signature of Claude's `thinking`. */
        CARRIED_REDACTED,  /* `text` is the data of Claude's `redacted_thinking`. */
        CARRIED_REASONING, /* `text` is the ciphertext of the item `id`, whose id may be empty. */
        CARRIED_REMARKED,  /* The text beside the seal is commentary, and no reasoning. */
    } kind;
    struct proto_str id, text;
};

/* Reads a `signature` of messages, or an `encrypted_content` of responses. */
struct carried_seal carried_seal_read(yyjson_val *string);
/* Reads the seal of one of a chat's `thinking_blocks`. */
struct carried_seal carried_seal_of_thought(yyjson_val *block);
/* Writes the JSON string that carried_seal_read reads. */
void carried_put_seal(struct edge_writer *w, const struct carried_seal *seal);
/* Appends one of a chat's `thinking_blocks`. */
void carried_put_thought(struct edge_writer *w, struct proto_str text,
                         const struct carried_seal *seal);

/* ---- the order of a chat's message ---- */

struct carried_step {
    enum carried_step_kind {
        CARRIED_THOUGHT, /* `value` is one of `thinking_blocks`, but no order block. */
        CARRIED_CALL,    /* `value` is one of `tool_calls`. */
        CARRIED_TEXT,    /* `text` is a part of the string `content`. */
        CARRIED_CONTENT, /* `value` is all of `content`: a string, a list, null or NULL. */
    } kind;
    yyjson_val *value;
    struct proto_str text;
    enum carried_phase phase; /* Only a CARRIED_TEXT may have one. */
    bool after_gap;           /* CARRIED_GAP stands before this text. */
};

struct carried_turn {
    yyjson_arr_iter thoughts, calls;
    yyjson_val *content;
    struct proto_str order, text; /* What is left of them. */
    bool cuts;                    /* The order's numbers fit the content. */
    bool content_given;
};

/* Walks an assistant's message in the model's order. Each thinking block and each call comes once,
 * whatever the order block says. A content that the client or a guardrail has changed comes whole. */
void carried_turn_open(struct carried_turn *turn, yyjson_val *message);
bool carried_turn_next(struct carried_turn *turn, struct carried_step *step);

/* Adds a step to the letters of an order block. */
void carried_order_add(struct edge_writer *letters, const struct carried_step *step);
/* Appends the order block to `thinking_blocks`, unless the message means that order without one. */
void carried_put_order(struct edge_writer *w, struct proto_str letters);

#endif
