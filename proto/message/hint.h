/* SPDX-License-Identifier: Apache-2.0
 * The *hints* of a query say which rows the asker needs, so that the ledger can skip the others.
 * The ledger may ignore a hint, and a client drops all hints below PROTO_LEVEL_MANY_KEYS. So the
 * asker must still check each row. With or without hints, rows come in the order of their numbers.
 *
 *   rows     A page needs no more rows than this. It applies to every list by number.
 *   label    Keys and budgets: those that this text can stand for (proto/admin/lookup.h).
 *   search   Keys: those whose label, public part, environment, customer or team's name contains
 *            this text.
 *   scope, subject, selector
 *            Budgets, rate limits, bindings and prompts: those of this subject, and the wider ones
 *            that can apply to it. Those are the org's, its team's, and the defaults.
 *            Keys: for a team, its keys and those of its members. For a member, the shared keys
 *            that the member has made.
 *
 * A query for budgets with a label and a subject gets the rows of both.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_HINT_H
#define HOLDFAST_PROTO_MESSAGE_HINT_H

#include "proto/message/query.h"

/* Returns `text` in a form that fits a hint. A text that has to be cut is too long for a name. */
struct proto_str proto_hint_text(struct proto_str text);

/* Returns a query for the record with this number. If there is none, it gets the next one. */
struct proto_query_head proto_query_numbered(uint8_t kind, uint32_t number);
/* Returns a query for the rules of a subject. The subject `*` concerns all rules, so has no hint. */
struct proto_query_head proto_query_about(uint8_t kind, uint8_t scope, uint32_t subject,
                                          struct proto_str selector);
void proto_query_drop_hints(struct proto_query_head *head);

/* Returns whether `text` contains `search`, whatever the case of their ASCII letters. */
bool proto_hint_finds(struct proto_str search, struct proto_str text);

#endif
