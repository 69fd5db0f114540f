# SPDX-License-Identifier: Apache-2.0
# hf_fuzz(NAME libs...): fuzz_NAME.c as fuzzcase-NAME, which ctest runs over corpus/NAME and some
# mutations of each input, with any compiler and sanitizer; and, with HOLDFAST_FUZZ (clang), as
# fuzz-NAME with libFuzzer. tests/fuzz/run builds and runs those.
option(HOLDFAST_FUZZ "Build the libFuzzer targets (clang)" OFF)
set(HOLDFAST_FUZZ_ROUNDS 200 CACHE STRING "Mutations of each kept input that ctest runs")
if(HOLDFAST_FUZZ AND NOT CMAKE_C_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "HOLDFAST_FUZZ needs clang: tests/fuzz/run configures it")
endif()
if(HOLDFAST_FUZZ)
    set_property(SOURCE ${CMAKE_SOURCE_DIR}/proto/base/buf.c TARGET_DIRECTORY holdfast_base
                 PROPERTY COMPILE_DEFINITIONS HOLDFAST_EXACT_BUFFERS)
endif()

# Every build compiles the mutator, so that the compiler and the linters check it.
add_library(fuzz_mutator OBJECT mutator.c)
target_link_libraries(fuzz_mutator PUBLIC hf::yyjson)
target_compile_options(fuzz_mutator PRIVATE -fno-sanitize=all)

function(hf_fuzz name)
    add_executable(fuzzcase-${name} fuzz_${name}.c main.c)
    target_link_libraries(fuzzcase-${name} PRIVATE ${ARGN})
    add_test(NAME fuzz.${name}
             COMMAND fuzzcase-${name} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}
                     ${HOLDFAST_FUZZ_ROUNDS})
    set_tests_properties(fuzz.${name} PROPERTIES TIMEOUT 120)
    if(HOLDFAST_FUZZ)
        add_executable(fuzz-${name} fuzz_${name}.c)
        target_link_libraries(fuzz-${name} PRIVATE fuzz_mutator ${ARGN})
        target_link_options(fuzz-${name} PRIVATE -fsanitize=fuzzer)
    endif()
endfunction()

hf_fuzz(command holdfast_proto)
hf_fuzz(envelope holdfast_proto)
hf_fuzz(serve holdfast_node)
hf_fuzz(peer fuzz_large_blocks holdfast_raft)
hf_fuzz(report holdfast_attention)
hf_fuzz(gemini holdfast_edge)
hf_fuzz(interactions holdfast_edge)
hf_fuzz(conf holdfast_edge holdfast_node)
hf_fuzz(sse holdfast_edge)
hf_fuzz(bedrock holdfast_edge)
hf_fuzz(body holdfast_edge)
hf_fuzz(media holdfast_edge)
hf_fuzz(batch holdfast_edge)
hf_fuzz(grant holdfast_edge)
hf_fuzz(letter holdfast_edge)
hf_fuzz(dump holdfast_dump)
hf_fuzz(org holdfast_org_file)
hf_fuzz(terminal holdfast_terminal)
hf_fuzz(sheet holdfast_admin)
hf_fuzz(bill holdfast_bill)
hf_fuzz(cloud holdfast_edge)
hf_fuzz(models holdfast_edge)
hf_fuzz(trace holdfast_edge)
hf_fuzz(litellm holdfast_edge)
hf_fuzz(scim holdfast_edge)
hf_fuzz(order holdfast_edge)
hf_fuzz(prices holdfast_prices holdfast_edge)
hf_fuzz(net holdfast_net)
hf_fuzz(data holdfast_copy holdfast_net)
hf_fuzz(seed replay_fixture)
hf_fuzz(history holdfast_copy)
hf_fuzz(ahead holdfast_store)
hf_fuzz(proof holdfast_proof)

# hf_fuzz_wrap(NAME functions...): the target replaces these functions (wrap.h).
function(hf_fuzz_wrap name)
    list(TRANSFORM ARGN PREPEND -Wl,--wrap= OUTPUT_VARIABLE options)
    target_link_options(fuzzcase-${name} PRIVATE ${options})
    if(HOLDFAST_FUZZ)
        target_link_options(fuzz-${name} PRIVATE ${options})
    endif()
endfunction()

hf_fuzz_wrap(ahead files_path pread __pread_chk)
hf_fuzz(handover holdfast_edge)
hf_fuzz_wrap(handover usleep base_log http_listeners_inherit http_listeners_copy)
hf_fuzz(stripe holdfast_edge)
hf_fuzz_wrap(stripe http_request_body http_request_header admin_call_reply admin_call_fail
             billing_wake stripe_send)
hf_fuzz(masking holdfast_edge)
hf_fuzz(detector holdfast_edge)
hf_fuzz(headers holdfast_edge)
hf_fuzz_wrap(headers curl_easy_setopt curl_easy_getinfo fetch_connect_prepare)
hf_fuzz(smtp holdfast_edge)
hf_fuzz_wrap(smtp curl_easy_setopt curl_easy_perform uv_thread_create uv_thread_join)
hf_fuzz(probe holdfast_edge)
hf_fuzz_wrap(probe edge_provider_fetch fetch_free)
hf_fuzz(remote holdfast_edge)
hf_fuzz_wrap(remote poller_job_fetch poller_job_send poller_job_ask poller_job_fail
             poller_job_settle http_request_header)

# These targets have many seeds, so ctest runs fewer mutations of each.
function(hf_fuzz_wide)
    math(EXPR HOLDFAST_FUZZ_ROUNDS "${HOLDFAST_FUZZ_ROUNDS} / 4")
    hf_fuzz(${ARGN})
endfunction()
hf_fuzz_wide(admin holdfast_admin)
hf_fuzz_wide(http holdfast_http)
hf_fuzz_wide(redact holdfast_edge)
hf_fuzz_wide(scan holdfast_scan)
hf_fuzz_wide(translate holdfast_edge)
hf_fuzz_wide(repair holdfast_edge)
hf_fuzz_wide(usage holdfast_edge)
hf_fuzz_wide(relay holdfast_edge)
hf_fuzz_wrap(relay http_begin http_write http_end http_abort http_reply http_reply_buf
             http_request_header ledger_client_level exchange_has_room edge_prices_version
             exchange_has_other_target exchange_seek_larger_model exchange_seek_paused_target
             exchange_skip_unsuited fetch_was_sent)

# A whole worker, with the tests' ledger and without outbound connections: edge/rig.h.
add_library(fuzz_edge_rig OBJECT edge/exact_head.c edge/notes.c edge/provider.c edge/rig.c
                                 ../unit/test_ledger.c)
target_link_libraries(fuzz_edge_rig PUBLIC holdfast_edge holdfast_attention holdfast_core)

# An input of these targets takes milliseconds, so ctest runs fewer mutations.
function(hf_fuzz_slow)
    math(EXPR HOLDFAST_FUZZ_ROUNDS "${HOLDFAST_FUZZ_ROUNDS} / 40")
    hf_fuzz(${ARGN})
endfunction()
hf_fuzz_slow(edge fuzz_edge_rig)
hf_fuzz_wrap(edge fetch_start fetch_free fetch_call_withdraw fetch_pause fetch_silent_ms
             fetch_was_sent fetch_body_sent http_server_new http_request_path http_request_query
             http_request_header http_request_header_at edge_memo_scan ledger_client_query)
hf_fuzz_slow(tls holdfast_https holdfast_certs hf::openssl)

add_library(fuzz_message_json STATIC message_json.c)
target_link_libraries(fuzz_message_json PUBLIC holdfast_proto hf::yyjson)
hf_fuzz(spend fuzz_message_json holdfast_usage holdfast_admin)

add_library(fuzz_large_blocks STATIC large_blocks.c)
target_link_libraries(fuzz_large_blocks PUBLIC holdfast_base)
target_link_options(fuzz_large_blocks INTERFACE -Wl,--wrap=malloc,--wrap=calloc,--wrap=realloc,--wrap=free)

add_library(fuzz_machine STATIC machine.c)
target_link_libraries(fuzz_machine PUBLIC fuzz_message_json holdfast_core fuzz_large_blocks)
hf_fuzz(core fuzz_machine holdfast_node holdfast_admin)

add_library(fuzz_identity_edge STATIC identity_edge.c)
target_link_libraries(fuzz_identity_edge PUBLIC fuzz_machine holdfast_edge)
hf_fuzz(identity fuzz_identity_edge)
hf_fuzz_wrap(identity http_request_method http_request_method_name http_request_path
             http_request_query http_request_body http_request_header http_request_peer
             http_request_is_gone http_request_note_field http_reply http_abort ledger_client_submit
             ledger_client_query ledger_client_level people_prover_add fetch_whole fetch_free
             http_server_new ledger_client_new)

hf_fuzz(replies fuzz_message_json holdfast_client)
hf_fuzz_wrap(replies ledger_channel_new ledger_channel_point ledger_channel_connected
             ledger_channel_cause ledger_channel_address ledger_channel_send ledger_channel_redial
             ledger_channel_wake ledger_channel_close)

hf_fuzz(certificate holdfast_net)
hf_fuzz_wrap(certificate net_keyring_take net_keys_release net_revoked_has)

add_library(fuzz_server STATIC ${PROJECT_SOURCE_DIR}/ledger/server/claims.c
                               ${PROJECT_SOURCE_DIR}/ledger/server/retirement.c)
target_link_libraries(fuzz_server PUBLIC holdfast_node holdfast_client)
hf_fuzz(gossip fuzz_server)
hf_fuzz_wrap(gossip net_conn_send net_keyring_take net_keys_release peers_has_process
             peers_answered_ms peers_alive_us)
