/* SPDX-License-Identifier: Apache-2.0
 * Prints what the lists in the headers say about messages and records, for layouts.sh. That script
 * defines MESSAGES, and reads structs and enums from this program's debug information.
 */
#include "edge/journal/record.h"
#include "ledger/copy/seed_messages.h"
#include "ledger/core/migration.h"
#include "ledger/core/record.h"
#include "ledger/usage/fact.h"
#include "proto/message/batch.h"
#include "proto/message/edge_settings.h"
#include "proto/message/envelope.h"
#include "proto/message/guard_offer.h"
#include "proto/message/lone.h"
#include "proto/message/query.h"
#include "proto/message/recount.h"
#include "proto/message/result.h"
#include "proto/message/role.h"
#include "proto/message/turns.h"
#include "proto/rules/alert_share.h"

#include <stdio.h>

#ifndef MESSAGES
#define MESSAGES X(command_head)
#endif

struct message {
    const char *name;
    unsigned place, level;
};

/* element: of a list, else "". */
static void field(struct message *m, const char *type, const char *name, const char *element,
                  unsigned bound)
{
    if (strcmp(type, "LEVEL") == 0)
        m->level = bound;
    else
        printf("field %s %u %s %s%s bound %u level %u\n", m->name, m->place++, name, type, element,
               bound, m->level);
}

/* The bound of a LIST is the name of its element. */
#define IS_LIST ~, OF_LIST
#define OF_LIST(element) ":" #element, PROTO_MAX_##element
#define OF_OTHER(bound) "", bound
#define FIELD(type, name, bound)                                                                   \
    field(&m, #type, #name, PROTO_SORT_(IS_##type, OF_OTHER, ~)(bound));

static void print_messages(void)
{
    struct message m;
#define X(name)                                                                                    \
    m = (struct message){#name, 0, PROTO_LEVEL_FIRST};                                             \
    puts("message " #name);                                                                        \
    PROTO_FIELDS_##name(FIELD)
    MESSAGES
#undef X
}

int main(void)
{
    printf("latest %u\n", (unsigned)proto_level_known());
#define X(table, type, level, before) printf("grown %s %d %d\n", #type, level, before);
    CORE_GROWN(X)
#undef X
    print_messages();
#define X(number, name, hot, ...)                                                                  \
    printf("command %d %s hot %d level %u\n", number, #name, hot, (unsigned)proto_level_of(number));
    PROTO_COMMANDS(X)
#undef X
#define X(number, name, row, ...) printf("query %d %s row %s\n", number, #name, #row);
    PROTO_QUERIES(X)
#undef X
#define X(number, name, fallback, is_input)                                                        \
    printf("unit %d %s fallback %s input %d\n", number, #name, #fallback, is_input);
    PROTO_UNITS(X)
#undef X
    return 0;
}
