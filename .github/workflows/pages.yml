# Publishes the site of each release, with its binaries. A manual run on a branch publishes a site without them.
# docs/design/recipes.md lists the settings that the repository needs.
name: Pages

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions: {}

# A deployment is never interrupted. Of the runs that wait for it, only the latest is kept.
concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # GoReleaser reads the tags.
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - if: github.ref_type == 'tag'
        run: make dist && echo RELEASE=dist >>"$GITHUB_ENV"
      - run: make site
      - uses: actions/upload-pages-artifact@v4
        with:
          path: out/site

  deploy:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
