# The manual as a site: "mkdocs serve", with the theme mkdocs-material.
site_name: Parvi
docs_dir: docs
site_dir: target/site
strict: true
exclude_docs: |
  /site/
hooks:
  - docs/site/repository_links.py
extra:
  # Where the files of the repository can be read, for links that leave the manual.
  files_url: !ENV [PARVI_FILES_URL, ""]
theme:
  name: material
  font: false
  features: [navigation.sections, content.code.copy, search.highlight]
markdown_extensions:
  - toc:
      permalink: true
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn
nav:
  - README.md
  - The way in:
      - concepts.md
      - tutorial.md
      - entities.md
      - processes.md
      - testing.md
      - deployment.md
      - guarantees.md
  - Build:
      - project.md
      - consumers.md
      - process-details.md
      - recipes.md
      - changing-entities.md
      - retention.md
  - Call:
      - http.md
      - clients.md
  - Integrate:
      - spring.md
      - kafka.md
      - pekko-journal.md
  - Run:
      - cluster.md
      - security.md
      - storage.md
      - cassandra.md
  - Operate:
      - troubleshooting.md
      - monitoring.md
      - backup.md
      - restore.md
      - upgrade.md
  - Reference:
      - reference/settings.md
      - reference/advanced-settings.md
      - reference/commands.md
      - reference/routes.md
      - reference/problems.md
      - reference/conditions.md
      - reference/alerts.md
      - reference/metrics.md
      - reference/chart.md
  - For contributors:
      - contributing/architecture.md
      - contributing/evidence.md
      - contributing/benchmark.md
      - contributing/scale.md
