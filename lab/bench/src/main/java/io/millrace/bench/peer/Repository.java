package io.millrace.bench.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The checked-out project, with the launcher and Apache Kafka's jars.
///
/// @param peer the module that has Apache Kafka's jars
public record Repository(Path root, String peer) {
  /// The repository in which this class was built.
  public static Repository find() {
    Path built;
    try {
      built = Path.of(Repository.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
    for (Path folder = built.toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.exists(folder.resolve("lab/peer/pom.xml"))) {
        return new Repository(folder, "lab/peer");
      }
    }
    throw new IllegalStateException(built + " is not inside a Millrace repository");
  }

  /// The same with the broker of Kafka 3.9, and without tools.
  public Repository withOldKafka() {
    return new Repository(root, "lab/peer/old");
  }

  /// Another checkout of the project.
  public Repository at(Path otherRoot) {
    return new Repository(otherRoot.toAbsolutePath(), peer);
  }

  /// The `millrace` command.
  public Path launcher() {
    return root.resolve("bin/millrace");
  }

  /// The class path of Apache Kafka's jars, as a single wildcard.
  public String kafkaClassPath() {
    Path jars = kafkaJars();
    if (!Files.isDirectory(jars)) {
      throw new IllegalStateException(
          jars
              + " does not exist: `mvn -pl "
              + peer
              + " process-resources` puts Apache Kafka there");
    }
    return jars + "/*";
  }

  /// The version of Apache Kafka that Millrace is compared with.
  public String kafkaVersion() {
    try (var files = Files.list(kafkaJars())) {
      Optional<String> jar =
          files
              .map(path -> path.getFileName().toString())
              .filter(name -> name.startsWith("kafka_2.13-"))
              .findFirst();
      return jar.orElseThrow().replaceFirst("kafka_2.13-", "").replaceFirst("[.]jar$", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path kafkaJars() {
    return root.resolve(peer).resolve("target/kafka");
  }

  /// The `java` command of this program's JDK.
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /// The command that starts a main class with this class path.
  public static List<String> javaCommand(String classPath, List<String> flags, String mainClass) {
    var command = new ArrayList<String>();
    command.add(java());
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath, mainClass));
    return command;
  }
}
