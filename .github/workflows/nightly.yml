name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        include:
          - { part: long, time: "" }
          - { part: seeds, time: 2h }
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: build/test ${{ matrix.part }} ${{ matrix.time }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: |
            lab/scenarios/src/test/resources/failed-seeds.txt
            target/test-logs
