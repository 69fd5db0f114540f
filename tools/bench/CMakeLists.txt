# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_load STATIC histogram.c load.c)
target_link_libraries(holdfast_load PRIVATE m)
add_executable(holdfast-bench
    conversation.c crew.c cycle.c figures.c http_count.c http_plain.c http_request.c http_tls.c main.c
    mode_http.c mode_ledger.c options.c population.c price.c stamp.c watch.c)
target_compile_definitions(holdfast-bench PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-bench PRIVATE holdfast_args holdfast_load holdfast_client holdfast_url hf::curl hf::llhttp
                                             hf::openssl hf::yyjson Threads::Threads)
