# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_proof STATIC proof_check.c proof_text.c)
target_link_libraries(holdfast_proof PUBLIC holdfast_proto)

# holdfastctl replay takes the same options.
add_library(holdfast_replay_options STATIC options.c)
target_link_libraries(holdfast_replay_options PUBLIC holdfast_args)

add_executable(holdfast-replay
    backup.c books.c committed.c compare.c digest.c dump.c execute.c judge.c leaders.c lines.c
    main.c old_log.c proof_command.c prove.c rates.c report.c reports.c reports_print.c restores.c
    run.c scope.c scratch.c source.c spend.c spend_print.c start.c tracer.c usage.c verdict.c)
target_compile_definitions(holdfast-replay PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-replay PRIVATE holdfast_replay_options holdfast_migrate holdfast_proof holdfast_usage)
