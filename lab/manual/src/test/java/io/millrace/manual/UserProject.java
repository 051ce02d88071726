package io.millrace.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A reader's Maven project, which gets Millrace only from what a page has installed. Each method
/// adds to it, and returns the command that tries the addition.
record UserProject(Path directory, int javaRelease) {
  /// The plugins are those of Millrace's own build, which need no download.
  private static final String POM =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
        <modelVersion>4.0.0</modelVersion>
        <groupId>org.example</groupId>
        <artifactId>shop</artifactId>
        <version>1</version>
        <properties><maven.compiler.release>@release</maven.compiler.release></properties>
        <dependencies>
          @dependency
          <dependency>
            <groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId>
            <version>@junit</version><scope>test</scope>
          </dependency>
          <dependency>
            <groupId>org.assertj</groupId><artifactId>assertj-core</artifactId>
            <version>@assertj</version><scope>test</scope>
          </dependency>
        </dependencies>
        <build>
          <plugins>
            <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
            <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
            <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
            <plugin><artifactId>maven-surefire-plugin</artifactId><version>@surefire</version></plugin>
          </plugins>
        </build>
      </project>
      """;

  String withDependency(String xml) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(
        directory.resolve("pom.xml"),
        POM.replace("@release", String.valueOf(javaRelease))
            .replace("@junit", Tools.property("junit.version"))
            .replace("@assertj", Tools.property("assertj.version"))
            .replace("@surefire", Tools.property("surefire.version"))
            .replace("@dependency", xml));
    return inProject("mvn -q dependency:copy-dependencies -DincludeScope=runtime");
  }

  String withProgram(String source) throws IOException {
    write("src/main/java", source);
    return inProject(
        "mvn -q compile >&2; java -cp 'target/classes:target/dependency/*' "
            + JavaExamples.className(source));
  }

  String withTests(String... sources) throws IOException {
    for (String source : sources) {
      write("src/test/java", source);
    }
    return inProject("mvn test");
  }

  private void write(String sourceRoot, String source) throws IOException {
    Path sources = Files.createDirectories(directory.resolve(sourceRoot));
    Files.writeString(sources.resolve(JavaExamples.className(source) + ".java"), source);
  }

  private String inProject(String commands) {
    return "(cd " + Shell.quote(directory) + "; " + commands + ")";
  }
}
