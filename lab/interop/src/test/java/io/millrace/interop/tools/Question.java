package io.millrace.interop.tools;

import io.millrace.interop.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/// Runs a command at a pseudo-terminal, and changes the cluster while its question is open.
final class Question {
  private Question() {}

  /// Starts `millrace` with these arguments, calls `meanwhile` once it has asked, and confirms. It
  /// declines a second question.
  static Shell.Result confirmAfter(Shell shell, String arguments, Callable<?> meanwhile)
      throws Exception {
    Path folder = Files.createTempDirectory(shell.folder(), "question");
    String line =
        """
        { until [ -e confirm ]; do sleep 0.1; done; echo y; echo n; } |
          { SHELL=/bin/bash script -qec '"$LAUNCHER" %s' /dev/null; code=$?; touch confirm; exit $code; }
        """
            .formatted(arguments);
    var command = new FutureTask<>(() -> new Shell(folder, shell.bootstrap()).run(line));
    Thread.startVirtualThread(command);
    try {
      Path out = folder.resolve("out");
      while (!Files.exists(out) || !Files.readString(out).contains("[y/N]")) {
        if (command.isDone()) {
          throw new AssertionError("the command did not ask: " + command.get());
        }
        Thread.sleep(100);
      }
      meanwhile.call();
    } finally {
      Files.writeString(folder.resolve("confirm"), "");
    }
    return command.get();
  }
}
