/* SPDX-License-Identifier: Apache-2.0
 * Where the ids of a stored response and of its items stand, in answers and in requests. A client
 * knows them with a tail: edge/exchange/stored.c. Pure; any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_IDS_H
#define HOLDFAST_EDGE_DIALECT_IDS_H

#include "edge/dialect/edit.h"

#define EDGE_STORED_MARK "_hf" /* begins a tail; hex digits follow */
enum { EDGE_STORED_TAIL = 35 };

/* NULL: the id has none. */
const char *edge_id_tail(struct proto_str id);
/* Whether an item of the input comes without its content, so that the provider looks it up. */
bool edge_item_is_kept(yyjson_val *item);
/* Returns the id of the container in which the item's tool has run, or NULL. */
yyjson_val *edge_item_container(yyjson_val *item);
/* Returns whether an item is a stored call that names its container. Only the item's id shows whose
 * it is. So it counts as kept, and edge_ids_strip replaces it with a reference to that id. */
bool edge_item_has_stored_container(yyjson_val *item);

/* In these functions the text is an object that has passed edge_json_read. */

/* id: its place in the text, without the quotes. */
typedef void edge_id_found(void *arg, const char *text, struct edge_span id);
/* Finds the ids that the provider has made, in a response or in an event of its stream. */
void edge_ids_of_answer(const char *text, size_t n, bool event, edge_id_found *found, void *arg);
/* Finds there the id of the response that it goes on from, which is in `field`. */
void edge_previous_of_answer(const char *field, const char *text, size_t n, bool event,
                             edge_id_found *found, void *arg);
/* Finds there the id of the response with which its use of the cache was compared. */
void edge_compared_of_answer(const char *text, size_t n, bool event, edge_id_found *found,
                             void *arg);
/* Finds there the ids of the containers in which its tools have run. */
void edge_containers_of_answer(const char *text, size_t n, bool event, edge_id_found *found,
                               void *arg);
/* Finds the ids that a request names. */
void edge_ids_of_request(const char *text, size_t n, edge_id_found *found, void *arg);
/* Adds the edits that take the tails off a request's ids. root: of the text's document. */
void edge_ids_strip(yyjson_val *root, const char *text, size_t n, struct edge_edits *edits);

#endif
