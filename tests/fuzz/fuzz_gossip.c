/* SPDX-License-Identifier: Apache-2.0
 * Messages of gossip, which are also the content of the file `roster`. A message that decodes has
 * one encoding. Merging its roster comes to rest, and leaves a usable list of nodes.
 */
#include "tests/fuzz/fuzz.h"

#include "proto/client/cluster_conf.h"
#include "proto/client/gossip.h"

static void check_merge(const struct roster *from)
{
    struct roster roster = {0};
    struct cluster_conf conf = {.nodes = {{.id = 1}, {.id = 3}}, .n_nodes = 2};
    (void)roster_merge(&roster, from);
    FUZZ_HOLDS(!roster_merge(&roster, from));
    (void)cluster_conf_follow(&conf, &roster);
    FUZZ_HOLDS(conf.n_nodes >= 1 && conf.n_nodes <= LEDGER_NODES_MAX);
    for (unsigned i = 1; i < conf.n_nodes; i++)
        FUZZ_HOLDS(conf.nodes[i - 1].id < conf.nodes[i].id);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct gossip_message m;
    if (!gossip_decode(data, n, &m))
        return 0;
    struct net_frame *f = gossip_encode(&m);
    FUZZ_HOLDS(f && f->len <= n && memcmp(f->bytes, data, f->len) == 0);
    net_frame_free(f);
    check_merge(&m.roster);
    return 0;
}
