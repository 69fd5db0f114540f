# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE advice.c count.c count_hold.c count_state.c deadline.c
    extend_command.c lease.c others.c provisional.c strict_limit.c topup.c wait.c)
