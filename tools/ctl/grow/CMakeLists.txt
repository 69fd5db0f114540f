# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_ctl PRIVATE cmd_add_edge.c cmd_grow.c edge_folder.c handover.c known_edges.c
    node_plan.c ssh.c ssh_edge.c ssh_grow.c ssh_local.c ssh_machine.c superseded.c)
