name: Seeds

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/tools
      - run: build/test seeds 2h
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failed-seeds
          path: |
            lab/scenarios/src/test/resources/failed-seeds.txt
            lab/scenarios/target/surefire-reports
