/* SPDX-License-Identifier: Apache-2.0
 * replay-fixture DIR [ROUNDS [PER_ENTRY [TAIL [PER_DAY]]]]: makes a data directory to try
 * holdfast-replay on. With many rounds it is large enough to measure the speed. PER_DAY rounds then
 * take a day, and the backups DIR.0 and DIR.1 are taken before and after the last day.
 */
#include "proto/text/text.h"
#include "tests/replay/fixture.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
    struct fixture_options o = {.rounds = 300, .per_entry = 4, .tail = 5};
    struct fixture f;
    if (argc < 2 || argc > 6) {
        (void)fputs("usage: replay-fixture DIR [ROUNDS [PER_ENTRY [TAIL [PER_DAY]]]]\n", stderr);
        return 2;
    }
    if (argc > 2)
        o.rounds = (unsigned)strtoul(argv[2], NULL, 10);
    if (argc > 3)
        o.per_entry = (unsigned)strtoul(argv[3], NULL, 10);
    if (argc > 4)
        o.tail = (unsigned)strtoul(argv[4], NULL, 10);
    if (argc > 5) {
        o.per_day = (unsigned)strtoul(argv[5], NULL, 10);
        o.sweeps = true;
        o.backup_after[0] = o.rounds - o.per_day;
        o.backup_after[1] = o.rounds;
    }
    o.scale = 1 + o.rounds * (int64_t)o.per_entry / 1000; /* enough money for all rounds */
    if (o.per_day > 0) /* Refusals would make the live state of a long history smaller. */
        o.scale *= 100;
    fixture_make(argv[1], &o, &f);
    char hash[PROTO_HASH_TEXT];
    struct proto_text t = proto_text_over(hash, sizeof hash);
    proto_text_hex(&t, f.last_chain.b, sizeof f.last_chain.b);
    (void)printf("%" PRIu64 " entries, %" PRIu64 " commands, head %" PRIu64 ":%s\n", f.last,
                 f.commands, f.last, hash);
    return 0;
}
