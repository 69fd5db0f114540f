# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE cache_terms.c follow.c job.c kept.c poller.c remote.c
    results.c search.c skim.c)
