# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE call.c check_guardrail.c check_sso_names.c checks.c
    cluster.c download.c edit_token.c heads.c input.c
    invitation.c operation.c port.c price_edit.c price_preview.c
    repeat.c session.c share.c stored_answer.c trial.c)
