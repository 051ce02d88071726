package io.millrace.cli.completion;

import io.millrace.cli.text.Summary;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `millrace completion`: prints a shell script that completes commands and options.
@Command(name = "completion", description = Summary.COMPLETION, mixinStandardHelpOptions = true)
public final class Completion implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  /// The shells that have a script.
  enum Shell {
    bash,
    zsh,
    fish
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "SHELL",
      description =
          "${COMPLETION-CANDIDATES}. Default: bash. In fish: millrace completion fish | source")
  private Shell shell = Shell.bash;

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    out.print(
        switch (shell) {
          case bash, zsh -> AutoComplete.bash("millrace", spec.root().commandLine());
          case fish -> FishCompletion.script(spec.root());
        });
    out.flush();
    return 0;
  }
}
