# SPDX-License-Identifier: Apache-2.0
add_library(holdfast_certs STATIC error.c issue.c layout.c names.c renew.c revoke.c san.c show.c store.c write.c)
target_link_libraries(holdfast_certs PUBLIC hf::mbedtls hf::bearssl
                      PRIVATE holdfast_net)
