name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [default, checks, interop, integrations, deploy, chaos, manual, long, seeds]
        # The nightly workflow runs all of long, and more seeds.
        include:
          - { part: long, time: 15m }
          - { part: seeds, time: 5m }
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - if: matrix.part != 'deploy' && matrix.part != 'chaos'
        run: |
          tree=$(git rev-parse 'HEAD^{tree}')
          build/test ${{ matrix.part }} ${{ matrix.time }} "-Dmillrace.start=$((16#${tree:0:8}))"
      # These tests use namespaces, and are skipped without root.
      - if: matrix.part == 'deploy' || matrix.part == 'chaos'
        run: sudo --preserve-env=HOME,JAVA_HOME env "PATH=$PATH" build/test ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: target/test-logs
