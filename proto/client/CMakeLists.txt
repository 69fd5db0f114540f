# SPDX-License-Identifier: Apache-2.0
# The ledger client, cluster.conf and ctl.conf.
add_library(holdfast_client STATIC channel.c client.c cluster_conf.c ctl_conf.c deadline.c dispatch.c doubt.c item.c leader.c
                                   former.c
                                   gossip.c recall.c roster.c survey_bill.c survey_daily.c
                                   learn.c new_id.c reply.c survey.c survey_clocks.c survey_health.c
                                   survey_history.c survey_last_copy.c survey_restores.c survey_lines.c
                                   survey_machines.c survey_risks.c)
target_link_libraries(holdfast_client PUBLIC holdfast_net_nng holdfast_proto Threads::Threads)
