/* SPDX-License-Identifier: Apache-2.0
 * Parses and matches the allowlists that restrict which models an API key may call. From the
 * feature level PROTO_LEVEL_ACCESS on, a list can apply to several API keys at once. The functions
 * are pure.
 *
 * An org has two lists: one that the operator sets, and one that the org sets itself. Each team,
 * each member (user) and each API key has one list. A call must be allowed by every list that
 * applies to its API key.
 *
 * A list is a string of comma-separated entries. An empty list allows all models. An entry with a
 * `*` is a wildcard pattern, matched as for budgets (proto_model_matches). Any other entry must
 * equal the whole name. Below PROTO_LEVEL_KEY_PATTERNS, the ledger admits no call by a pattern in
 * the list of an API key or a child key.
 *
 * A call has a model name, such as "gpt-4o". It is priced by a row of the price catalogue, whose
 * name may differ, such as "azure/gpt-4o". A list allows the call if it allows either name. In
 * command.h, these names are the fields `model` and `price`.
 */
#ifndef HOLDFAST_PROTO_RULES_ACCESS_H
#define HOLDFAST_PROTO_RULES_ACCESS_H

#include "proto/text/text.h"

enum {
    PROTO_LIST_MAX = 2048, /* One list has at most this many bytes, including its commas. */
    PROTO_LIST_ENTRIES = 128,
    PROTO_LIST_PATTERNS = 16, /* At most this many entries of a list may be patterns. */
    /* All lists that apply to one API key fit into this many bytes together, when encoded as
     * described at proto_lists_next. */
    PROTO_LISTS_MAX = 10400,
};
/* If the lists that apply to an API key have no model in common, this placeholder is reported as
 * the key's only allowed model. An empty list cannot express that, because it allows all models. */
#define PROTO_NO_MODEL "(none)"

/* A list's *owner* says what the list belongs to. The owners are given in the order in which their
 * lists are checked. Their numbers are stored in the log, so never reuse one. */
#define PROTO_LIST_OWNERS(X) X(1, key) X(2, member) X(3, team) X(4, org) X(5, operator)
#define X(number, name) PROTO_LIST_##name = (number),
enum proto_list_owner { PROTO_LIST_OWNERS(X) };
#undef X
/* Returns the owner's name, or "?" for an unknown number. */
const char *proto_list_owner_name(unsigned owner);

/* Moves the first entry of *list to *entry. Returns false if the list is empty. */
bool proto_list_next(struct proto_str *list, struct proto_str *entry);
/* Returns whether the list stays within PROTO_LIST_MAX, PROTO_LIST_ENTRIES and PROTO_LIST_PATTERNS,
 * and each entry has from 1 to PROTO_NAME_MAX bytes. */
bool proto_list_valid(struct proto_str list);
bool proto_entry_is_pattern(struct proto_str entry);
/* These return whether one entry, or a list, allows the model under either of its names. `price` is
 * the name of the model's price row, or is empty. An empty name matches no entry. */
bool proto_entry_allows(struct proto_str entry, struct proto_str model, struct proto_str price);
bool proto_list_allows(struct proto_str list, struct proto_str model, struct proto_str price);

/* Moves the first list of *lists to *list and returns its owner, or returns 0 if no list is left.
 * In *lists, each list is encoded as one byte for its owner, the list's text and a line feed. */
unsigned proto_lists_next(struct proto_str *lists, struct proto_str *list);
/* Returns the owner of the first list that forbids the model, or 0 if all lists allow it. */
unsigned proto_lists_refuse(struct proto_str lists, struct proto_str model, struct proto_str price);

/* This is the iterator for proto_lists_common. To start, set both `lists` and `rest` to the encoded
 * lists, and leave `list` empty. */
struct proto_lists_walk {
    struct proto_str lists, rest, list;
    /* This optional callback is called for each entry that some list forbids, unless the entry is a
     * pattern. If the callback returns true, proto_lists_common returns the entry anyway. */
    bool (*allows)(void *arg, struct proto_str name);
    void *arg;
};
/* Sets *entry to the next entry that all lists allow, skipping duplicates. Returns false if no
 * entry is left. */
bool proto_lists_common(struct proto_lists_walk *w, struct proto_str *entry);

#endif
