package io.millrace.host.jdk;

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
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Finds a module that few nodes need: on the class path, or in a folder beside this module's jar.
/// The distribution has it there, because the JVM opens every jar of its class path at each start.
public final class OptionalLibrary<S> {
  private final Class<S> service;
  private final String folder;
  private final AtomicReference<@Nullable S> found = new AtomicReference<>();

  public OptionalLibrary(Class<S> service, String folder) {
    this.service = service;
    this.folder = folder;
  }

  /// Returns the module's implementation of the service, which is the same for all callers.
  public Optional<S> find() throws IOException {
    // No lock: all nodes in a JVM share this, and one simulation must not wake another's task.
    if (found.get() == null) {
      ClassLoader own = service.getClassLoader();
      Optional<S> loaded = ServiceLoader.load(service, own).findFirst();
      if (loaded.isEmpty()) {
        ClassLoader beside = new URLClassLoader(folder, jars(folder).toArray(URL[]::new), own);
        loaded = ServiceLoader.load(service, beside).findFirst();
      }
      loaded.ifPresent(each -> found.compareAndSet(null, each));
    }
    return Optional.ofNullable(found.get());
  }

  private static List<URL> jars(String name) throws IOException {
    List<URL> jars = new ArrayList<>();
    Optional<Path> folder =
        ownJar().map(jar -> jar.resolveSibling(name)).filter(Files::isDirectory);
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
    CodeSource source = OptionalLibrary.class.getProtectionDomain().getCodeSource();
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
