# SPDX-License-Identifier: Apache-2.0
# The command provider.
target_sources(holdfast_ctl PRIVATE cmd_keys.c cmd_provider.c)
target_link_libraries(holdfast_ctl PUBLIC holdfast_provider)
