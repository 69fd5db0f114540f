# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_ctl PRIVATE ask.c caller.c child.c disk.c edit_token.c ini.c landlock.c own_edge.c own_node.c
    needrestart.c own_outbound.c owner.c place.c reach.c rights.c sandbox.c units.c)
