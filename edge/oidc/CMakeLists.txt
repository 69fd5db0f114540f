# SPDX-License-Identifier: Apache-2.0
target_sources(holdfast_edge PRIVATE oidc.c sso_config.c sso_rules.c)
