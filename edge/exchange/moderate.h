/* SPDX-License-Identifier: Apache-2.0
 * The questions to the guardrails' moderators, about the request and about the answer.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_MODERATE_H
#define HOLDFAST_EDGE_EXCHANGE_MODERATE_H

#include "edge/exchange/step.h"
#include "edge/guard/policy.h"
#include "edge/guard/texts.h"

/* question.c */
/* The texts of the request. The caller frees them, and closes x->request.call. False: refused. */
bool exchange_find_texts(struct edge_exchange *x, struct edge_texts *texts);
/* True: x->question is under way. False: there is nothing to ask, or the guard has refused. */
bool exchange_ask(struct edge_exchange *x, const struct edge_guardrail *rail,
                  fetch_progress *on_reply);
/* After on_reply. True: the question has ended, and the guard has acted on it. */
bool exchange_take_reply(struct edge_exchange *x);
void exchange_forget_question(struct edge_exchange *x);

/* moderate.c. It runs again after each question, and after an extend. */
enum exchange_state exchange_moderate(struct edge_exchange *x, fetch_progress *on_reply);

/* reply/kept.c */
/* A moderator may redact or block the answer, so its events wait. */
bool exchange_holds_stream(const struct edge_exchange *x);
/* True: x->reply.answer waits for moderators, and has not passed the guard. */
bool exchange_keep_answer(struct edge_exchange *x);
/* Keeps x->reply.out for moderators. Takes it away if it has to wait for them. */
void exchange_keep_events(struct edge_exchange *x);
/* Puts the events that have waited into x->reply.out. False: there are none to pass on. */
bool exchange_free_events(struct edge_exchange *x);

/* reply/review.c */
enum exchange_state exchange_review(struct edge_exchange *x, fetch_progress *on_reply);
/* After a question has ended, or the guard has refused. */
enum exchange_state exchange_review_next(struct edge_exchange *x, fetch_progress *on_reply);

#endif
