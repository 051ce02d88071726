name: Tools
description: Installs the JDK and micromamba, and restores Maven's cache
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
