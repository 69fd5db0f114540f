# SPDX-License-Identifier: Apache-2.0
# The detectors of the guardrails. Other folders of the edge include only scan.h.
add_library(holdfast_scan STATIC
    address.c command.c concepts.c decode.c example.c feature.c fold.c hidden.c injection.c mailbox.c
    manifest.c number.c patterns.c report.c scan.c secret.c secret_formats.c secret_value.c
    token.c view.c weights.c words.c)
target_link_libraries(holdfast_scan PUBLIC holdfast_base hf::vectorscan hf::pcre2 hf::utf8proc
                                           hf::sodium Threads::Threads m)
# Every byte of every prompt passes these loops. -O3 unrolls and vectorizes them.
target_compile_options(holdfast_scan PRIVATE $<$<CONFIG:RelWithDebInfo>:-O3>)
