package io.millrace.host.jdk;

import io.millrace.host.store.S3Provider;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.locks.ReentrantLock;

/// Finds module `s3`: on the class path, or in the folder `s3` beside this module's jar. The
/// distribution has it there, because the JVM opens every jar of its class path at each start.
final class S3Library {
  private static final ReentrantLock LOCK = new ReentrantLock();
  private static Optional<S3Provider> found = Optional.empty();

  private S3Library() {}

  static Optional<S3Provider> find() throws IOException {
    LOCK.lock();
    try {
      ClassLoader own = S3Library.class.getClassLoader();
      if (found.isEmpty()) {
        found = ServiceLoader.load(S3Provider.class, own).findFirst();
      }
      if (found.isEmpty()) {
        ClassLoader folder = new URLClassLoader("s3", jars().toArray(URL[]::new), own);
        found = ServiceLoader.load(S3Provider.class, folder).findFirst();
      }
      return found;
    } finally {
      LOCK.unlock();
    }
  }

  private static List<URL> jars() throws IOException {
    List<URL> jars = new ArrayList<>();
    Optional<Path> folder =
        ownJar().map(jar -> jar.resolveSibling("s3")).filter(Files::isDirectory);
    if (folder.isPresent()) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.get(), "*.jar")) {
        for (Path file : files) {
          jars.add(file.toUri().toURL());
        }
      }
    }
    return jars;
  }

  private static Optional<Path> ownJar() {
    CodeSource source = S3Library.class.getProtectionDomain().getCodeSource();
    URL location = source == null ? null : source.getLocation();
    try {
      return location == null || !location.getProtocol().equals("file")
          ? Optional.empty()
          : Optional.of(Path.of(location.toURI()));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }
}
