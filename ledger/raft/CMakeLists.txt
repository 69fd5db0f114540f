# SPDX-License-Identifier: Apache-2.0
# Consensus: the driver of libraft. No threads, clocks or I/O: the simulators run the same code.
add_library(holdfast_raft STATIC
    configuration.c engine_heap.c entry_cache.c guard.c message.c notice.c pump.c pump_gone_back.c pump_receive.c
    pump_send.c pump_start.c pump_state.c pump_status.c pump_step.c pump_witness.c)
target_link_libraries(holdfast_raft PUBLIC holdfast_term_runs holdfast_proto hf::raft)
