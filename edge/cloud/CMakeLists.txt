# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE answer.c google.c grant.c keys.c secret.c sigv4.c source.c)
