package io.millrace.interop.tools;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.bench.Tool;
import io.millrace.bench.peer.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Runs the scripts of `lab/interop/console`, which do in Chromium what a user would.
public final class Browser {
  private static final Path INTEROP = Repository.find().root().resolve("lab/interop");
  private static final Path SCRIPTS = INTEROP.resolve("target/console");
  private static boolean isInstalled;

  private Browser() {}

  private static synchronized void install() throws Exception {
    if (isInstalled) {
      return;
    }
    Files.createDirectories(SCRIPTS);
    try (Stream<Path> files = Files.list(INTEROP.resolve("console"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, SCRIPTS.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    Tool.run(
            List.of(
                "npm",
                "ci",
                "--prefix",
                SCRIPTS.toString(),
                "--prefer-offline",
                "--ignore-scripts",
                "--no-audit",
                "--no-fund"))
        .orFail();
    isInstalled = true;
  }

  /// Returns what the script has printed.
  @CanIgnoreReturnValue
  public static String play(String script, String... arguments) throws Exception {
    install();
    List<String> command = new ArrayList<>(List.of("node", SCRIPTS.resolve(script).toString()));
    command.addAll(List.of(arguments));
    return Tool.run(command).orFail().output();
  }
}
