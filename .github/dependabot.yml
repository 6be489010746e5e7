version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # The modules of Pekko must have the same version.
      pekko:
        patterns:
          - "org.apache.pekko:*"
  - package-ecosystem: npm
    directories:
      - /.ci/eslint
      - /http-api/typescript
      - /samples/clients
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
