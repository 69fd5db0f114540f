# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE advice.c call.c document.c download.c heads.c import.c input.c
    invitation.c operation.c port.c report.c session.c share.c)
