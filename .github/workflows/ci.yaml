# Runs .ci/run on every change. A tag such as v0.8.0 also publishes a release under the repository's owner.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The suites install Debian's packages, and mount small file systems.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # The suite earlier-releases checks out their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version: "1.27"
          cache: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v2
      - run: apt-get update -qq && apt-get install -qq --yes iproute2 maven
      # The runner's user owns both. Git, and the tests that run without privileges, need them to be ours.
      - run: chown -R root:root . "$HOME"
      - run: .ci/run

  publish:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
        id: buildx
      - run: echo "REGISTRY=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" >>"$GITHUB_ENV"
      - run: npm run release -- --tag "$GITHUB_REF_NAME" --registry "$REGISTRY"
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      # An image of two platforms isn't stored locally, so the build itself pushes it.
      - run: npm run images -- --registry "$REGISTRY" --platform linux/amd64,linux/arm64 -- --push
        env:
          BUILDX_BUILDER: ${{ steps.buildx.outputs.name }}
      # Argo CD and Flux read charts from a registry. An image is named signaldb too, so the chart has a path of its own.
      - uses: azure/setup-helm@v4
      - run: helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
      - run: helm push dist/release/signaldb-chart-*.tgz "oci://$REGISTRY/charts"
      - run: gh release create "$GITHUB_REF_NAME" dist/release/* --verify-tag --notes-file dist/release/CHANGELOG.md
