# SPDX-License-Identifier: Apache-2.0
# The manual as a site: `mkdocs build --strict -f docs/site/mkdocs.yml` writes it to build/site.
# It must work with mkdocs 1.4 and mkdocs-material 8.2 (Debian 12), and with 1.6 and 9.6 (Debian 13).
# mkdocs does not allow this file in the folder of the pages.
site_name: Holdfast
docs_dir: ..
site_dir: ../../build/site
use_directory_urls: false # so that links work from file://
hooks: [hooks.py]
extra_css: [site/extra.css]
extra: {generator: false}

theme:
  name: material
  font: false # web fonts would come from another host
  features: [content.code.copy, navigation.footer] # version 8 always has these
  logo: site/logo.svg # a copy of the dashboard's
  favicon: site/logo.svg
  palette: {primary: teal, accent: teal}

markdown_extensions:
  - toc: {permalink: true, toc_depth: 3}
  - pymdownx.highlight
  - pymdownx.superfences

# tests/e2e/manual.test.mjs names each page that is missing here.
nav:
  - Home: index.md
  - Start:
      - start/install.md
      - start/first-call.md
      - start/concepts.md
      - start/glossary.md
      - start/by-hand.md
  - Guides:
      - guides/dashboard.md
      - guides/budgets.md
      - guides/developers.md
      - guides/agents.md
      - guides/rate-limits.md
      - guides/org-file.md
      - guides/alerts.md
      - guides/webhooks.md
      - guides/people.md
      - guides/sign-in.md
      - guides/scim.md
      - guides/reports.md
      - guides/export.md
      - guides/statements.md
      - guides/reconcile.md
      - guides/audit.md
      - guides/proofs.md
      - guides/selling-access.md
      - guides/payments.md
      - guides/guardrails.md
      - guides/detectors.md
      - guides/batches.md
      - guides/direct-clients.md
      - guides/from-litellm.md
  - Providers:
      - providers/routes.md
      - providers/failover.md
      - providers/probe.md
      - providers/prices.md
      - providers/catalogues.md
      - providers/azure.md
      - providers/bedrock.md
      - providers/vertex.md
      - providers/identity.md
      - providers/gemini.md
      - providers/own-server.md
      - providers/translation.md
      - providers/media.md
  - Clients:
      - clients/README.md
      - clients/sdks.md
      - clients/claude-code.md
      - clients/codex.md
      - clients/gemini.md
      - clients/cline.md
      - clients/opencode.md
      - clients/cursor.md
      - clients/azure.md
      - clients/langchain.md
      - clients/vercel-ai-sdk.md
      - clients/librechat.md
      - clients/open-webui.md
  - Operate:
      - operate/three-machines.md
      - operate/add-edge.md
      - operate/autoscale.md
      - operate/containers.md
      - operate/tls.md
      - operate/reload.md
      - operate/monitoring.md
      - operate/tracing.md
      - operate/backup.md
      - operate/upgrade.md
      - operate/upgrade-early.md
      - operate/migrate.md
      - operate/security.md
      - operate/stolen-secrets.md
      - operate/troubleshooting.md
      - SECURITY.md
  - Reference:
      - reference/commands.md
      - reference/options.md
      - reference/configuration.md
      - reference/api.md
      - reference/admin-api.md
      - reference/admin-paths.md
      - reference/errors.md
      - reference/states.md
      - reference/metrics.md
      - reference/alert-rules.md
      - reference/log-events.md
      - reference/limits.md
      - reference/charging.md
      - reference/special-cases.md
      - reference/guarantees.md
      - reference/performance.md
      - reference/changelog.md
  - Develop:
      - develop/contributing.md
      - develop/architecture.md
      - develop/levels.md
      - develop/log-format.md
      - develop/features.md
      - develop/benchmarks.md
      - develop/usable-budget.md
