# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE cors.c door.c health.c key_info.c model_facts.c models.c
    paths.c reply.c)
