# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE channel.c identity.c incumbent.c profile_file.c readiness.c
    signers.c successor.c unit_stop.c)
