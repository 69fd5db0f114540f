# SPDX-License-Identifier: Apache-2.0
# A node's disk: log, vote, state, and the two threads that write. holdfast_term_runs is apart
# because the consensus pump needs it without LMDB.
add_library(holdfast_term_runs STATIC log_recovered.c term_runs.c)
target_link_libraries(holdfast_term_runs PUBLIC holdfast_base)

add_library(holdfast_store STATIC
    checkpoint_thread.c checksum.c data_dir.c data_dir_create.c data_dir_probe.c diverged.c
    entry_codec.c env.c files.c log_preallocate.c log_read.c log_segment.c log_store.c log_thread.c
    log_write.c origin.c reader_id.c state_changes.c state_store.c state_sweep.c thread.c vote_store.c why.c
    ahead_file.c ahead_frame.c log_ahead.c log_page.c
    log_prepend.c state_sums.c witness.c)
target_link_libraries(holdfast_store PUBLIC holdfast_term_runs holdfast_proto hf::lmdb
                                            Threads::Threads)
target_sources(holdfast_store PRIVATE crash_mark.c log_cut.c log_damage.c log_mark.c repairs.c)
target_sources(holdfast_store PRIVATE env_meta.c env_pages.c flipped_bits.c log_kept.c)

# The log as files: archives and backups.
add_library(holdfast_archive STATIC
    archive.c archive_history.c archive_mark.c archive_thread.c
    log_file_codec.c log_file_read.c log_file_write.c)
target_link_libraries(holdfast_archive PUBLIC holdfast_store holdfast_proto PRIVATE hf::zstd)
