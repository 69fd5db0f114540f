# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE authorities.c call.c choice.c findings.c fix.c print.c probe.c
               courier.c names.c quote.c shared.c sso.c stripe.c test_mail.c trial.c)
