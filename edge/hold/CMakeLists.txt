# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE refusal.c reserve.c)
