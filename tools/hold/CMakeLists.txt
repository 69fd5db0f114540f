# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_direct STATIC direct.c)
target_link_libraries(holdfast_direct PUBLIC holdfast_client hf::nng)

add_executable(holdfast-hold job.c main.c)
target_compile_definitions(holdfast-hold PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-hold PRIVATE holdfast_args holdfast_direct)

add_executable(holdfast-run job.c run.c)
target_compile_definitions(holdfast-run PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-run PRIVATE holdfast_args holdfast_base hf::yyjson)
