# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_admin PRIVATE org_zone.c period.c tzif.c zone_data.c)
