/* SPDX-License-Identifier: Apache-2.0
 * Sends a letter by the mail server of [courier]. It knows nothing of the outbox, so any part of the
 * edge can use it, on the thread of its own loop.
 *
 * `done` comes once, from the loop, unless the mail is stopped before. Each mail has a thread, so the
 * owner limits how many run at once.
 */
#ifndef HOLDFAST_EDGE_COURIER_SMTP_H
#define HOLDFAST_EDGE_COURIER_SMTP_H

#include "edge/courier/config.h"
#include "edge/courier/letter.h"
#include "edge/courier/verdict.h"

struct smtp_order {
    uv_loop_t *loop;
    const struct courier_config *config; /* with a mail server. It outlives the mail */
    const char *password;                /* of its smtp_user */
    const char *to;
    const char *id; /* the part of the Message-ID before the @. A repetition has the same */
    const struct letter *letter;
    void (*done)(void *arg, const struct verdict *how); /* it calls smtp_free */
    void *arg;
};

struct smtp_mail;

/* Copies the texts and the letter. 0 or a negative errno. `done` is not called before this returns. */
__attribute__((warn_unused_result)) int smtp_send(const struct smtp_order *order,
                                                  struct smtp_mail **out);
/* Stops the mail if it runs. NULL is allowed. */
void smtp_free(struct smtp_mail *m);

#endif
