# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_ctl PRIVATE certificate.c cmd_expose.c nginx.c plan.c)
