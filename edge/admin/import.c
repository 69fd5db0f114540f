/* SPDX-License-Identifier: Apache-2.0
 * Sends the steps of `member import` (proto/admin/import.h) to the ledger, one at a time. Once the
 * first invitation is sent, the status is 200 and each row tells its own end.
 */
#include "edge/admin/call.h"

enum { COMMAND_MS = 10000 };

static void go_on(struct admin_call *c);

static void on_rows(struct admin_call *c, const struct ledger_answer *a)
{
    struct proto_str row;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        if (!proto_answer_row(a->answer, &row) || !admin_import_row(&c->import, row)) {
            admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
            return;
        }
    }
    if (a->answer->next > c->query.head.after) {
        c->query.head.after = a->answer->next;
        admin_call_ask(c, on_rows);
    } else {
        go_on(c);
    }
}

static void on_result(void *arg, const struct ledger_answer *a)
{
    struct admin_call *c = arg;
    admin_import_result(&c->import, a->outcome == LEDGER_ANSWERED ? a->result : NULL);
    go_on(c);
}

static void go_on(struct admin_call *c)
{
    const struct admin_advice_step step = admin_import_next(&c->import);
    if (step.query) {
        c->query = *step.query;
        admin_call_ask(c, on_rows);
    } else if (!step.command) {
        admin_call_reply(c, 200);
    } else if (ledger_client_submit(c->port->ledger, step.command, COMMAND_MS, false, on_result,
                                    c) < 0) {
        on_result(c, &(struct ledger_answer){.outcome = LEDGER_UNAVAILABLE});
    }
}

void admin_import_run(struct admin_call *c)
{
    admin_import_begin(&c->import, &c->reader, &c->command, ledger_new_id, c->out);
    go_on(c);
}
