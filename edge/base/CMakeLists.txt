# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE batches_config.c billing_config.c config.c guard_config.c
    metrics.c metrics_print.c novelty.c origins.c people_config.c sender.c
    sign_in_log.c web_config.c)
