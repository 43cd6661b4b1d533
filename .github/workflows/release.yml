# A tag such as v0.5.0 builds all packages, and keeps them as the run's artifacts. It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: The tag is the version of the program and of the Python packages
        run: |
          version=${GITHUB_REF_NAME#v}
          grep -xF "  <version>$version</version>" pom.xml
          for project in python/*/pyproject.toml; do grep -xF "version = \"$version\"" "$project"; done

  packages:
    needs: version
    uses: ./.github/workflows/packages.yml
