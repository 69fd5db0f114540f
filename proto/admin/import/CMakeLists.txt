# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_admin PRIVATE csv.c import.c sheet.c sheet_words.c)
