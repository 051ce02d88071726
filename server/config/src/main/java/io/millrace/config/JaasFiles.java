package io.millrace.config;

import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.sasl.JaasFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the JAAS file of this process.
final class JaasFiles {
  private static final Logger LOG = LoggerFactory.getLogger(JaasFiles.class);

  private JaasFiles() {}

  /// Reads the file that `java.security.auth.login.config` names, as a path or a `file` URL. Throws
  /// [InvalidConfigException].
  static Optional<JaasFile> read(Surroundings surroundings) {
    // The JDK accepts `-Dproperty==file`, meaning "only this file". Drop the extra equals sign.
    String name = surroundings.property(JaasFile.PROPERTY).orElse("").replaceFirst("^=", "");
    if (name.isBlank()) {
      return Optional.empty();
    }
    try {
      Path file =
          name.startsWith("file:/")
              ? Path.of(URI.create(name))
              : Path.of(name.replaceFirst("^file:", ""));
      try {
        return Optional.of(JaasFile.parse(surroundings.text(file), surroundings::property));
      } catch (IOException e) {
        throw new InvalidConfigException(
            "the JAAS file " + ConfigProviders.unreadable(file, e).getMessage());
      }
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigException("the JAAS file " + name + ": " + e.getMessage());
    }
  }

  /// Warns if the JAAS file is named only in `KAFKA_OPTS`, as Kafka's guides advise. Millrace does
  /// not read that variable.
  static void warnOfKafkaOptions(Surroundings surroundings) {
    if (surroundings.property(JaasFile.PROPERTY).isEmpty()
        && surroundings.variable("KAFKA_OPTS").orElse("").contains(JaasFile.PROPERTY)) {
      LOG.warn("The JAAS file in KAFKA_OPTS is not read: name it in MILLRACE_JAVA_OPTS");
    }
  }
}
