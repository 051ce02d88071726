name: Tools
description: Installs the JDK, Maven, Node.js and micromamba, and restores Maven's cache
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    # The runner's Maven may be older than the build needs. It only fetches the newer one.
    - shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory=. \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin"
        tar xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
    - uses: actions/setup-node@v5
      with:
        node-version: "26"
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
