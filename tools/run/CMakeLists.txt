# SPDX-License-Identifier: Apache-2.0
add_executable(holdfast-run address.c admin_key.c api.c ca_bundle.c child_key.c claude_code.c codex.c
    command.c cost.c environment.c holdfastctl.c main.c stored_key.c)
target_compile_definitions(holdfast-run PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-run PRIVATE holdfast_ctl holdfast_job)
