# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_certs STATIC context.c error.c issue.c layout.c names.c read.c renew.c revoke.c show.c store.c)
target_link_libraries(holdfast_certs PUBLIC hf::crypto hf::bearssl PRIVATE holdfast_net holdfast_proto)
