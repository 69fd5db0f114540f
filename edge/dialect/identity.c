/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/identity.h"

bool edge_identity_read(const struct ledger_answer *a, struct proto_identity *who,
                        struct edge_error *error)
{
    struct proto_str bytes;
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL) {
        edge_error_of_ledger(error, a->outcome);
    } else if (a->answer->code != PROTO_OK) {
        edge_error_of_answer(error, a->answer);
    } else if (!proto_answer_row(a->answer, &bytes)) {
        edge_error_of_code(error, PROTO_UNAUTHENTICATED);
    } else {
        struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
        if (proto_identity_get(&r, who))
            return true;
        edge_error_of_ledger(error, LEDGER_REFUSED);
    }
    return false;
}
