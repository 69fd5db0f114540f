# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE advice.c count.c deadline.c extend.c futile_counts.c lease.c
    others.c provisional.c strict_limit.c topup.c wait.c)
