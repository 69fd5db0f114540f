# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE document.c encoded.c guard.c marks.c memo.c moderator.c
    passages.c placeholders.c policy.c presidio.c prompt.c recall.c stream.c texts.c)
