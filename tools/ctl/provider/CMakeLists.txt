# SPDX-License-Identifier: Apache-2.0
# The command provider.
target_sources(holdfast_ctl PRIVATE cmd_adopt.c cmd_change.c cmd_init.c cmd_keys.c cmd_provider.c
                                    cmd_read.c cmd_rollback.c movable.c request.c)
target_link_libraries(holdfast_ctl PUBLIC holdfast_provider)
