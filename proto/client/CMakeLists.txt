# SPDX-License-Identifier: Apache-2.0
# The ledger client, cluster.conf and ctl.conf.
add_library(holdfast_client STATIC channel.c client.c cluster_conf.c ctl_conf.c deadline.c
    dispatch.c doubt.c former.c gossip.c item.c leader.c learn.c new_id.c recall.c reply.c roster.c)
target_link_libraries(holdfast_client PUBLIC holdfast_net_nng holdfast_proto Threads::Threads)
