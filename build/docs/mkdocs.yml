site_name: Signalbox
docs_dir: ../../docs
site_dir: ../../target/site
use_directory_urls: false # Pages also open from the disk.
hooks: [repository_links.py, github_markdown.py, search_ranking.py]
extra_css: [site.css]

theme:
  name: material
  font: false # The site loads nothing from other hosts.
  logo: repository/web/src/logo.svg
  favicon: repository/web/src/logo.svg
  features: [navigation.tabs, navigation.sections, navigation.footer, search.highlight, content.code.copy]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: custom}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: custom}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # The same anchors as on GitHub.

# With --strict, each warning fails the build.
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: |
  /adr/0*
  /repository/

nav:
  - Start:
      - Overview: README.md
      - getting-started.md
      - concepts.md
      - Tutorials:
          - A first pipeline: guides/first-pipeline.md
          - A project from git: guides/project.md
          - guides/python-project.md
          - Moving from Airflow: guides/from-airflow.md
  - Guides:
      - Write jobs:
          - guides/jobs.md
          - guides/graphs.md
          - guides/groups.md
          - guides/scripts.md
          - guides/parameters.md
          - guides/task-outputs.md
          - guides/expressions.md
          - guides/outcomes.md
          - guides/waiting.md
          - guides/connections.md
          - guides/remote-files.md
          - guides/http.md
          - guides/notifications.md
          - guides/approvals.md
          - guides/state.md
          - guides/testing.md
      - Files and settings:
          - Assets: guides/assets.md
          - Artifacts: guides/artifacts.md
          - guides/variables.md
          - guides/secrets.md
          - guides/identity.md
      - Start runs:
          - guides/schedules.md
          - guides/datasets.md
          - guides/checks.md
          - guides/polling.md
          - guides/webhooks.md
          - guides/limits.md
          - guides/resources.md
      - Watch and repair:
          - guides/web-ui.md
          - guides/logs.md
          - Retries: guides/retries.md
          - guides/alerts.md
          - guides/lineage.md
      - Python and projects:
          - guides/python-jobs.md
          - guides/python-tasks.md
          - guides/dbt.md
          - guides/git.md
          - guides/python.md
          - guides/notebooks.md
      - SQL:
          - guides/sql.md
          - guides/data-sources.md
          - guides/copying.md
          - guides/replication.md
          - guides/arrow.md
      - Models in SQL:
          - guides/models.md
          - guides/evaluating-models.md
          - guides/clustering.md
          - guides/optimization.md
          - guides/to-run.md
      - Containers:
          - guides/containers.md
          - guides/kubernetes.md
          - guides/argo.md
      - Migration and integrations:
          - guides/migrating.md
          - guides/airflow.md
          - guides/optimus.md
          - guides/openlineage.md
          - guides/sqlflow.md
          - guides/armada.md
  - Operations:
      - Deploy:
          - operations/install.md
          - operations/production.md
          - operations/sizing.md
          - operations/systemd.md
          - operations/kubernetes.md
          - operations/compose.md
          - operations/load-balancer.md
      - Operate:
          - operations/cluster.md
          - operations/workers.md
          - operations/cluster-file.md
          - operations/monitoring.md
          - operations/opentelemetry.md
          - operations/troubleshooting.md
          - operations/backup.md
          - operations/retention.md
          - operations/object-storage.md
          - operations/upgrade.md
      - Secure:
          - operations/security.md
          - operations/roles.md
          - operations/sso.md
          - operations/certificates.md
          - operations/policies.md
          - operations/quotas.md
          - operations/audit.md
          - Threat model: repository/SECURITY.md
      - Evaluate:
          - operations/guarantees.md
          - operations/performance.md
  - Reference:
      - Jobs:
          - reference/job-file.md
          - reference/job-versions.md
          - reference/test-file.md
          - reference/values.md
          - reference/job-rules.md
          - reference/retries.md
          - reference/datasets.md
          - reference/dataset-details.md
          - reference/schedules.md
          - reference/webhooks.md
          - reference/copying.md
          - reference/loading.md
          - reference/dbt.md
          - reference/git.md
          - reference/files.md
          - reference/secrets.md
          - reference/identity.md
          - reference/resources.md
          - reference/containers.md
          - reference/python.md
          - reference/airflow-import.md
      - Command line and server:
          - reference/cli.md
          - reference/commands.md
          - reference/configuration.md
          - reference/metrics.md
          - reference/alerts.md
          - reference/errors.md
          - reference/checkout.md
          - reference/packages.md
      - API:
          - reference/api.md
          - reference/logs.md
          - reference/rpcs.md
      - SQL and models:
          - reference/types.md
          - reference/databases.md
          - reference/extended-sql.md
          - reference/model-features.md
          - reference/model-tables.md
          - reference/networks-and-metrics.md
  - Development:
      - repository/CONTRIBUTING.md
      - repository/ARCHITECTURE.md
      - adr/README.md
      - development/subsystems.md
      - development/simulation.md
      - development/fuzzing.md
      - development/argo.md
      - development/private-apis.md
  - Changelog: repository/CHANGELOG.md
