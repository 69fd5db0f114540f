# SPDX-License-Identifier: Apache-2.0
add_subdirectory(scan)

# One request's life and the calls to providers: everything of the edge but its main.
add_library(holdfast_edge STATIC recovery.c reload.c worker.c)
foreach(folder admin audio base batch billing cloud cost courier dialect exchange fetch guard handover hold
        journal litellm mirror money oidc people probe providers report scim serve service settle shared stage target tls trace translate)
    add_subdirectory(${folder})
endforeach()
target_link_libraries(holdfast_edge PUBLIC holdfast_admin holdfast_https holdfast_client holdfast_metrics holdfast_proto holdfast_vault hf::curl
                                           holdfast_provider holdfast_prices holdfast_scan holdfast_url hf::sodium hf::utf8proc hf::yyjson hf::uv)

add_subdirectory(web)
target_link_libraries(holdfast_edge PUBLIC holdfast_web)

add_executable(holdfast-edge cmd_scan.c main.c)
target_compile_definitions(holdfast-edge PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-edge PRIVATE holdfast_args holdfast_edge)
