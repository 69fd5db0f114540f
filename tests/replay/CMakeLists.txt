# SPDX-License-Identifier: Apache-2.0
# replay-fixture writes a data directory as a node would; the tests run holdfast-replay on it and on
# damaged copies. (Under AddressSanitizer a fault of LMDB on damaged pages is a report and exit 1.)
add_library(replay_fixture STATIC fixture.c)
target_link_libraries(replay_fixture PUBLIC holdfast_copy)
add_executable(replay-fixture fixture_main.c)
target_link_libraries(replay-fixture PRIVATE replay_fixture)
add_library(replay_rig STATIC damage.c rig.c)
target_link_libraries(replay_rig PUBLIC replay_fixture hf::cmocka PRIVATE hf::lmdb)
# Each also with next to no memory (.scratch): the machine's records then go through a file.
foreach(noun replay replay_damage)
    add_executable(test_${noun} test_${noun}.c)
    target_link_libraries(test_${noun} PRIVATE replay_rig)
    string(REPLACE "_" "." name ${noun})
    foreach(test ${name} ${name}.scratch)
        add_test(NAME ${test}
                 COMMAND test_${noun} $<TARGET_FILE:holdfast-replay> ${CMAKE_CURRENT_BINARY_DIR})
        set_tests_properties(${test} PROPERTIES TIMEOUT 300)
    endforeach()
    set_tests_properties(${name}.scratch PROPERTIES ENVIRONMENT REPLAY_MEMORY=1)
endforeach()
target_link_libraries(test_replay PRIVATE hf::yyjson)
add_executable(test_replay_backups test_replay_backups.c)
target_link_libraries(test_replay_backups PRIVATE replay_rig hf::yyjson)
add_test(NAME replay.backups
         COMMAND test_replay_backups $<TARGET_FILE:holdfast-replay> ${CMAKE_CURRENT_BINARY_DIR})
set_tests_properties(replay.backups PROPERTIES TIMEOUT 300)
add_executable(test_rates test_rates.c ${PROJECT_SOURCE_DIR}/tools/replay/rates.c)
target_link_libraries(test_rates PRIVATE holdfast_core hf::cmocka)
add_test(NAME replay.rates COMMAND test_rates)
# holdfast-bench on the mock and on a ledger of one node: its record against replay's log.
add_test(NAME replay.bench
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/bench_smoke.sh ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
set_tests_properties(replay.bench PROPERTIES TIMEOUT 120)
