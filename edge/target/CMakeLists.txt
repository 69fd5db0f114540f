# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE breaker.c connection.c credential.c errors.c extras.c gemini.c
    kind.c cause.c masking.c outcomes.c passed.c path.c provider.c renewal.c renewer.c request.c secret.c
    apis.c known.c source.c stopping.c targets.c)
