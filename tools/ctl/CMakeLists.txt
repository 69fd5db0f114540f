# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_ctl STATIC
    warn.c attention.c courier.c delivery.c cmd_certs.c cmd_cluster.c cmd_heads.c cmd_hold.c cmd_import.c cmd_init.c cmd_outbox.c cmd_payment.c
    cmd_price.c cmd_service.c cmd_status.c cmd_forget.c cmd_token.c cmd_token_reset.c cmd_uuid.c cmd_web.c commands.c connect.c follow.c init_files.c
    child_tree.c init_plan.c nodes.c notice.c operations.c output.c own_edge.c print.c
    cmd_completion.c cmd_login.c cmd_vault.c session_file.c remote.c resolve.c rows.c suggest.c surplus.c)
target_compile_definitions(holdfast_ctl PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast_ctl PUBLIC holdfast_admin holdfast_args holdfast_prices holdfast_certs holdfast_client holdfast_vault
                                          holdfast_request hf::yyjson)

add_subdirectory(reconcile)
add_subdirectory(yaml)
add_subdirectory(litellm)
add_subdirectory(apply)
add_subdirectory(daily)
add_subdirectory(price)
add_subdirectory(provider)
add_subdirectory(setup)
add_subdirectory(terminal)

add_executable(holdfastctl main.c)
target_link_libraries(holdfastctl PRIVATE holdfast_ctl)
