# SPDX-License-Identifier: Apache-2.0
# Figures for Prometheus: the text, a histogram, and the port that serves them.
add_library(holdfast_metrics STATIC histogram.c port.c process.c prometheus.c reloads.c)
target_link_libraries(holdfast_metrics PUBLIC holdfast_base holdfast_http)
