# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_admin PRIVATE all.c compare.c compare_period.c document.c head.c invoice.c
    org.c paper.c rows.c statement.c totals.c)
