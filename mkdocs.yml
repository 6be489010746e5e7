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
      - recipes.md
  - Build:
      - project.md
      - consumers.md
      - twins.md
      - steps.md
      - process-reference.md
      - tasks.md
      - limits.md
      - lists.md
      - changing-entities.md
      - retention.md
      - deletion.md
      - samples.md
  - Integrate:
      - embedding.md
      - spring.md
      - kafka.md
      - webhooks.md
      - pekko-journal.md
  - Call:
      - http.md
      - batches.md
      - streams.md
      - grpc.md
      - java-client.md
      - typescript.md
  - Test:
      - simulation.md
      - failure-testing.md
  - Run:
      - install.md
      - containers.md
      - kubernetes.md
      - cluster.md
      - storage.md
      - postgresql.md
      - cassandra.md
      - security.md
      - configuration.md
      - advanced-settings.md
      - sizing.md
  - Operate:
      - conditions.md
      - runbook.md
      - risks.md
      - explain.md
      - monitoring.md
      - overload.md
      - backup.md
      - restore.md
      - upgrade.md
  - Judge:
      - comparison.md
      - evidence.md
      - benchmark.md
      - architecture.md
