# SPDX-License-Identifier: Apache-2.0
# Data of the release b675346. tools/old-programs builds b675346/main.c, inside that release.
add_library(holdfast_migrate STATIC convert.c entries.c migrate.c old_machine.c prices.c prove.c)
target_link_libraries(holdfast_migrate PUBLIC holdfast_copy)
