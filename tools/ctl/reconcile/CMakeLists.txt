# SPDX-License-Identifier: Apache-2.0
# The command reconcile. The readers of exports and the judgement of a fetched bill need no ledger,
# so tests can link them alone.
add_library(holdfast_bill STATIC bill.c bill_csv.c bill_json.c bill_page.c bill_read.c cell.c
                                 correction.c judge.c tally.c)
target_link_libraries(holdfast_bill PUBLIC holdfast_admin holdfast_prices)

target_sources(holdfast_ctl PRIVATE books.c calls.c causes.c cmd_reconcile.c facts.c fresh.c
               report.c surplus.c)
target_sources(holdfast_ctl PRIVATE account.c charges.c connect.c download.c fetch.c findings.c
               settings.c)
target_link_libraries(holdfast_ctl PUBLIC holdfast_bill)
