# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_proto PRIVATE plain.c)
