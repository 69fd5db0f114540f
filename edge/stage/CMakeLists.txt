# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE attribution.c conversation.c idempotency.c key.c model.c
    stage.c)
