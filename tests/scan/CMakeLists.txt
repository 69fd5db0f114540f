# SPDX-License-Identifier: Apache-2.0
# The detectors' accuracy and speed, and the trainer of the injection model: see README.md.
add_library(hf_scan_samples STATIC samples.c secrets.c)
target_link_libraries(hf_scan_samples PUBLIC holdfast_scan hf::yyjson)

add_executable(scan-train train.c)
target_compile_options(scan-train PRIVATE -ffp-contract=off)
target_link_libraries(scan-train PRIVATE hf_scan_samples)

add_executable(scan-speed speed.c)
target_link_libraries(scan-speed PRIVATE hf_scan_samples)

add_executable(scan-accuracy accuracy.c)
target_link_libraries(scan-accuracy PRIVATE hf_scan_samples)
add_test(NAME unit.scan_accuracy COMMAND scan-accuracy WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
set_tests_properties(unit.scan_accuracy PROPERTIES TIMEOUT 120)
