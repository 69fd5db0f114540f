# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE document.c inbox.c loader.c merge.c)
