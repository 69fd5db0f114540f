# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_client PRIVATE survey.c survey_bill.c survey_clocks.c survey_daily.c
    survey_health.c survey_history.c survey_last_copy.c survey_lines.c survey_machines.c
    survey_restores.c survey_risks.c)
