# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_direct STATIC direct.c)
target_link_libraries(holdfast_direct PUBLIC holdfast_client)

add_library(holdfast_job STATIC job.c)
target_link_libraries(holdfast_job PUBLIC holdfast_args)

add_executable(holdfast-hold main.c)
target_compile_definitions(holdfast-hold PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-hold PRIVATE holdfast_job holdfast_direct)
