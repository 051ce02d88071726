package io.millrace.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs lines of a shell in which `millrace` is the command, and `$LAUNCHER` its path.
///
/// @param folder the working directory, where their output is kept
public record Shell(Path folder, String bootstrap) {
  public record Result(int exitCode, String out, String err) {
    public String good() {
      assertThat(exitCode).as(err).isZero();
      assertThat(err).isEmpty();
      return out;
    }
  }

  public Result run(String line) throws IOException, InterruptedException {
    Path launcher = Repository.find().root().resolve("bin/millrace");
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder shell =
        new ProcessBuilder(
                "bash",
                "-o",
                "pipefail",
                "-c",
                "millrace() { \"" + launcher + "\" \"$@\"; }; " + line)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    shell.environment().put("MILLRACE_BOOTSTRAP", bootstrap);
    shell.environment().put("LAUNCHER", launcher.toString());
    Process process = shell.start();
    process.getOutputStream().close();
    int exitCode = process.waitFor();
    return new Result(exitCode, Files.readString(out), Files.readString(err));
  }
}
