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
    name: ${{ matrix.part || 'default' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: ["", interop, integrations, deploy, chaos, long]
    env:
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - if: matrix.part != 'deploy'
        run: build/test ${PART:+"$PART"}
      # These tests use namespaces, and are skipped without root.
      - if: matrix.part == 'deploy'
        run: sudo --preserve-env=HOME,JAVA_HOME env "PATH=$PATH" build/test deploy
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part || 'default' }}
          path: |
            target/test-logs
            **/target/surefire-reports
