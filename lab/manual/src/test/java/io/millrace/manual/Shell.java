package io.millrace.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The reader's shell. Each command is a [Job], so that it has its own output and exit code.
/// Variables and the working directory carry over from one to the next.
final class Shell implements AutoCloseable {
  private final Map<String, String> environment;
  private final Path scratch;
  private final Path state;
  private final List<Job> jobs = new ArrayList<>();

  Shell(Path directory, Map<String, String> environment, Path scratch) throws IOException {
    this.environment = environment;
    this.scratch = scratch;
    state = Files.writeString(scratch.resolve("state"), "cd " + quote(directory));
  }

  static String quote(Object word) {
    return "'" + word.toString().replace("'", "'\\''") + "'";
  }

  Job start(String command, String input) throws IOException {
    // `set -e` overlooks a failure before `&&`, hence the test of the exit code. The traps find one
    // in `echo "$(command)"`. Before `&&` there is no ERR trap, so each subshell gets an EXIT trap.
    // It cannot see that a failure is handled, and so also fails `x=$(false) || true`.
    String script =
        """
        source %1$s
        set -aeETo pipefail
        trap 'exit 1' USR1
        trap '((BASH_SUBSHELL == 0)) || kill -USR1 $$' ERR
        trap '((BASH_SUBSHELL == 0)) || trap "((\\$? == 0)) || kill -USR1 $$" EXIT' DEBUG
        %2$s
        (exit $?)
        { export -p; printf 'cd %%q' "$PWD"; } >%1$s
        """
            .formatted(quote(state), command);
    Job job = new Job(script, input, environment, Files.createTempDirectory(scratch, "job"));
    jobs.add(job);
    return job;
  }

  @Override
  public void close() throws IOException {
    for (Job job : jobs) {
      job.kill();
    }
  }
}
