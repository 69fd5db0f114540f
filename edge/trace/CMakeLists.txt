# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE ../base/otel_config.c ../exchange/span_names.c
    ../exchange/spans.c exporter.c otlp.c parent.c)
set_source_files_properties(otlp.c TARGET_DIRECTORY holdfast_edge
                            PROPERTIES COMPILE_DEFINITIONS HOLDFAST_VERSION="${PROJECT_VERSION}")
