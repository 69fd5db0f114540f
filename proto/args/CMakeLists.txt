# SPDX-License-Identifier: Apache-2.0
# The command lines of all programs.
add_library(holdfast_args STATIC completion.c date.c help.c man.c near.c read.c types.c)
target_link_libraries(holdfast_args PUBLIC holdfast_proto)
