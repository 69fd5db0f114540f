# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE counter.c section.c service.c token.c)
