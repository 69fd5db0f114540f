# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE grant.c grant_confirm.c letters.c link.c oauth.c password.c
    people.c prover.c service.c sign_up.c sso.c sso_flow.c sso_use.c sso_visit.c throttle.c ticket.c)
