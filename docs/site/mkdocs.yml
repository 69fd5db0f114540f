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
  - Install: start/install.md
  - Your first week: start/first-week.md
  - Dashboard: guides/dashboard.md
  - Budgets: guides/budgets.md
  - People: guides/people.md
  - Clients: clients/README.md
  - Agents: guides/agents.md
  - Providers: providers/routes.md
  - Reports: guides/reports.md
  - Troubleshooting: operate/troubleshooting.md
  - Questions: start/questions.md
  - Background:
      - start/concepts.md
      - start/glossary.md
      - guides/from-litellm.md
  - Policies:
      - guides/alerts.md
      - guides/webhooks.md
      - guides/rate-limits.md
      - guides/guardrails.md
      - guides/detectors.md
      - guides/org-file.md
      - guides/sign-in.md
      - guides/scim.md
  - More on clients:
      - clients/sdks.md
      - clients/script.md
      - clients/claude-code.md
      - clients/codex.md
      - clients/gemini.md
      - clients/other-tools.md
      - guides/direct-clients.md
  - More on providers:
      - providers/failover.md
      - providers/probe.md
      - providers/prices.md
      - providers/costs.md
      - providers/catalogues.md
      - providers/azure.md
      - providers/bedrock.md
      - providers/vertex.md
      - providers/identity.md
      - providers/gemini.md
      - providers/openrouter.md
      - providers/own-server.md
      - providers/translation.md
      - providers/media.md
      - guides/batches.md
  - Accounting:
      - guides/statements.md
      - guides/reconcile.md
      - guides/audit.md
  - Operate:
      - operate/tls.md
      - operate/monitoring.md
      - operate/tracing.md
      - operate/backup.md
      - operate/recovery.md
      - operate/reload.md
      - operate/upgrade.md
      - operate/upgrade-notes.md
      - operate/migrate.md
      - operate/security.md
      - operate/stolen-secrets.md
      - SECURITY.md
  - Scale:
      - operate/three-machines.md
      - operate/add-edge.md
      - operate/autoscale.md
      - operate/containers.md
      - start/by-hand.md
  - Sell access:
      - guides/your-product.md
      - guides/selling-access.md
      - guides/payments.md
      - guides/proofs.md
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
      - reference/holds.md
      - reference/budget-rules.md
      - reference/guarantees.md
      - reference/performance.md
      - reference/changelog.md
  - Develop:
      - develop/contributing.md
      - develop/architecture.md
      - develop/levels.md
      - develop/log-format.md
      - develop/benchmarks.md
