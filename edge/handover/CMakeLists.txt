# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE channel.c identity.c incumbent.c profile_file.c readiness.c
    successor.c)
