/* SPDX-License-Identifier: Apache-2.0
 * What strangers send for a sign-in from a terminal: names, device codes, tickets and user codes.
 */
#include "edge/people/grant.h"
#include "tests/fuzz/fuzz.h"

#include <stdlib.h>

static const struct vault vault = {{1}};

static void check_round_trip(const struct grant *g)
{
    char ticket[GRANT_TEXT], code[GRANT_CODE_TEXT];
    struct grant again;
    grant_seal(g, &vault, GRANT_TICKET, ticket);
    grant_user_code(g, &vault, code);
    FUZZ_HOLDS(grant_open(ticket, &vault, GRANT_DEVICE_CODE, 0, &again) == GRANT_INVALID);
    FUZZ_HOLDS(grant_open(ticket, &vault, GRANT_TICKET, 0, &again) == GRANT_OPEN);
    FUZZ_HOLDS(strcmp(again.ip, g->ip) == 0);
    FUZZ_HOLDS(strcmp(again.client, g->client) == 0 && strcmp(again.device, g->device) == 0);
    FUZZ_HOLDS(grant_user_code_is(&again, &vault, code));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct grant g;
    char *text = calloc(1, n + 1);
    FUZZ_HOLDS(text != NULL);
    if (n > 0)
        memcpy(text, data, n);
    FUZZ_HOLDS(grant_open(text, &vault, GRANT_TICKET, 0, &g) == GRANT_INVALID);
    grant_start(&g, (struct proto_str){text, n >= 16 ? 16 : 0}, text, text + n / 2, 0);
    g.seed = (struct proto_uuid){{1}}; /* A run must be repeatable. */
    check_round_trip(&g);
    FUZZ_HOLDS(!grant_user_code_is(&g, &vault, text) || n >= strlen("BCDFGHJK"));
    free(text);
    return 0;
}
