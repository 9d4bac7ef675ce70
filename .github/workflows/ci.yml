# Runs the steps of .ci/run as parallel jobs, and `.ci/run periodic` and `make long` once a week.
# If all steps pass on main, it publishes the site that they tested.
# To enable that: Settings > Pages > Source: GitHub Actions.
# If they pass on a tag such as v1.2.3, it publishes the tested wheel and the book as a release.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]*"]
  pull_request:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    strategy:
      fail-fast: false
      matrix:
        step: >-
          ${{ fromJSON(github.event_name == 'schedule' && '["periodic", "long"]' ||
          '["test", "faults", "oracle", "slow", "packaging", "browser"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 45 }}
    container:
      image: node:26-bookworm # Debian 12, which has etcd 3.4
      options: --init --privileged --shm-size=2g # for orphaned processes, bubblewrap and Chromium
    permissions:
      contents: read
      pages: read # for the site's address
    outputs:
      site: ${{ steps.upload.outputs.artifact_id }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
      - id: pages
        if: matrix.step == 'browser' && github.ref == 'refs/heads/main'
        uses: actions/configure-pages@v6
        continue-on-error: true # without Pages, the site is only tested
      - run: .ci/run ${{ matrix.step }}
        env:
          BASE_URL: ${{ steps.pages.outputs.base_url || 'https://example.org/etcd' }}
          SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}
      - id: upload
        if: steps.pages.outcome == 'success'
        uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
      - if: matrix.step == 'packaging' && github.ref_type == 'tag'
        uses: actions/upload-artifact@v7
        with:
          name: release
          path: |
            build/wheel/*.whl
            book/how-etcd-works.pdf
          if-no-files-found: error

  # The TUI, one notebook, exercise checks and a vote. The site does not wait for these jobs.
  platform:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: python -m pip install -e ".[lab]" pytest
      - run: python -m pytest --noconftest tests/platforms/portable.py -k "not kernel or 3"

  deploy:
    needs: check
    if: needs.check.outputs.site
    runs-on: ubuntu-latest
    timeout-minutes: 15
    # A deployment that has started is allowed to finish.
    concurrency:
      group: pages
      cancel-in-progress: false
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5

  # The only job that may write to the repository, so it runs none of the repository's code.
  release:
    needs: check
    if: github.event_name == 'push' && github.ref_type == 'tag'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      # The wheel's name contains the version, so a tag that differs from it publishes nothing.
      # Versions before 1.0 are betas.
      - run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag
          --prerelease=${{ startsWith(github.ref_name, 'v0.') }}
          --title "learnetcd ${GITHUB_REF_NAME#v}" --notes "CHANGELOG.md lists the changes."
          "build/wheel/learnetcd-${GITHUB_REF_NAME#v}-py3-none-any.whl" book/how-etcd-works.pdf
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
