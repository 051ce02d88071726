package io.millrace.manual;

import static io.millrace.manual.Shell.quote;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/// Sets up the programs that the pages call, apart from the developer's own configuration.
final class Tools {
  /// For processes that live too briefly to gain from the optimizing compiler.
  static final String JVM_FLAGS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  private Tools() {}

  /// Returns a value that Maven has written into `build.properties`.
  static String property(String name) throws IOException {
    Properties values = new Properties();
    values.load(
        new StringReader(Files.readString(Path.of("target/test-classes/build.properties"))));
    return Objects.requireNonNull(values.getProperty(name), name);
  }

  /// Writes scripts and configuration files to a directory, and returns the environment for them.
  static Map<String, String> install(Path directory, Path mavenRepository, Path kafkaJars)
      throws IOException {
    Path bin = Files.createDirectories(directory.resolve("bin"));
    // An argument wins over a repository that a mavenrc, MAVEN_OPTS or the settings name.
    Path settings = Path.of(property("maven.settings"));
    script(
        bin.resolve("mvn"),
        "%s -B -Dmaven.repo.local=%s %s"
            .formatted(
                quote(property("maven.home") + "/bin/mvn"),
                quote(mavenRepository),
                Files.exists(settings) ? "-s " + quote(settings) : ""));
    script(
        bin.resolve("kafka-configs.sh"),
        "java %s -cp %s org.apache.kafka.tools.ConfigCommand"
            .formatted(JVM_FLAGS, quote(kafkaJars + "/*")));
    // By default, curl ends with exit code 0 whatever the status of the response.
    Files.writeString(
        directory.resolve(".curlrc"), "fail-with-body\nsilent\nshow-error\nnoproxy = \"*\"\n");

    Map<String, String> environment = new HashMap<>(System.getenv());
    // These, and the profiles under XDG_CONFIG_HOME, could name a real cluster or another project.
    environment
        .keySet()
        .removeIf(name -> name.matches("(MILLRACE|KAFKA)_.*|MAVEN_(ARGS|BASEDIR)|BASH_ENV"));
    environment.put("XDG_CONFIG_HOME", directory.toString());
    environment.put("CURL_HOME", directory.toString());
    environment.put("KCAT_CONFIG", Files.createFile(directory.resolve("kcat.conf")).toString());
    String jdk = System.getProperty("java.home");
    environment.put("JAVA_HOME", jdk);
    environment.put("PATH", bin + ":" + jdk + "/bin:" + System.getenv("PATH"));
    environment.put("MILLRACE_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    environment.merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    return environment;
  }

  private static void script(Path file, String command) throws IOException {
    Files.writeString(file, "#!/bin/sh\nexec " + command + " \"$@\"\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
