# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_ctl PRIVATE price_built_in.c price_change.c price_diff.c price_download.c
    price_history.c price_ledger.c price_notes.c price_openrouter.c price_provisional.c
    price_rebate.c price_remote.c price_set.c price_update.c price_use.c price_versions.c
    price_providers.c price_automatic.c displace.c settings.c surplus.c update_report.c
    update_rows.c urgency.c wrong_figures.c)
