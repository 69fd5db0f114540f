# SPDX-License-Identifier: Apache-2.0
# Who spent what: facts from the log, kept in SQLite. Begin with keeper.h and store.h.
add_library(holdfast_usage STATIC blocks.c bundle.c compare.c db.c fact.c inspector.c keeper.c packer.c page.c provisional.c ranking.c report.c requests.c rollup.c search.c snapshot.c spool.c store.c sum.c table.c)
target_link_libraries(holdfast_usage PUBLIC holdfast_core holdfast_store holdfast_proto hf::sqlite hf::zstd)
