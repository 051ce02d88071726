package io.millrace.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// External sources of setting values: environment variables, system properties and files.
public interface Surroundings {
  /// None at all.
  Surroundings NONE =
      new Surroundings() {
        @Override
        public Optional<String> variable(String name) {
          return Optional.empty();
        }

        @Override
        public Optional<String> property(String name) {
          return Optional.empty();
        }

        @Override
        public String text(Path file) throws IOException {
          throw new IOException("no files are read here");
        }
      };

  /// An environment variable; empty if it is not set.
  Optional<String> variable(String name);

  /// A system property of the JVM; empty if it is not set.
  default Optional<String> property(String name) {
    return Optional.ofNullable(System.getProperty(name));
  }

  /// The content of a file.
  String text(Path file) throws IOException;
}
