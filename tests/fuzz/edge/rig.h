/* SPDX-License-Identifier: Apache-2.0
 * A whole worker of an edge with its admin port, for fuzz_edge.c. Its loop runs on the caller's
 * thread, and its ledger is that of tests/unit/test_ledger.h. provider.c takes the place of libcurl,
 * so no input can open a connection.
 */
#ifndef HOLDFAST_TESTS_FUZZ_EDGE_RIG_H
#define HOLDFAST_TESTS_FUZZ_EDGE_RIG_H

#include "edge/exchange/context.h"
#include "proto/secret/key.h"

/* The worker sends this key to its default provider. */
#define RIG_PROVIDER_KEY "sk-of-the-operator-0123456789"

struct edge_rig {
    struct edge_context *ctx;
    struct http_server *api, *web;
    /* These credentials are new for each input. */
    char key[PROTO_KEY_TEXT_LEN + 1], admin_token[PROTO_KEY_TEXT_LEN + 1];
    char edit_token[PROTO_OPERATOR_TEXT_LEN + 1], operator_link[PROTO_OPERATOR_TEXT_LEN + 1];
};
extern struct edge_rig rig;

/* Makes a new ledger with one organisation. The first call also starts the worker. */
void rig_begin(void);
/* Runs the worker until it waits for a client or a timer. */
void rig_run(void);
/* Waits until every call has ended and is settled, and frees the ledger. */
void rig_end(void);

/* Makes the worker act as the other of two edges, which has its own bills and sizes. */
void rig_switch_edge(void);

/* Answers one request about turn notes. Returns false if none waits. */
bool rig_notes_answer(void);
/* Damages all later answers about notes. Each change has two bytes for a position, and one byte
 * with the bits to flip. The text must live until rig_end. */
void rig_notes_damage(struct proto_str changes);

/* Answers one call that waits for a provider. Returns false if none waits. */
bool rig_provider_answer(void);

/* Frees the copies that exact_head.c has handed out. No request may be under way. */
void rig_free_copies(void);

#endif
