package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.nodes.NodeAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of `docs/security.md` as they are printed, apart from the port.
@Timeout(600)
@Tag("interop")
final class SecurityDocTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\\n(.*?)```");
  private static final String SERVER = "bin/millrace server --config server.properties\n";

  @TempDir Path folder;

  @Test
  void theCommandsWorkAsPrinted() throws Exception {
    Repository repository = Repository.find();
    String port = String.valueOf(NodeAddress.free(1).getFirst().port());
    List<String> script = new ArrayList<>();
    script.add("set -e; bin/millrace() { \"" + repository.launcher() + "\" \"$@\"; }");
    Matcher block = BLOCK.matcher(Files.readString(repository.root().resolve("docs/security.md")));
    while (block.find()) {
      String commands = block.group(1).replace("9092", port);
      script.add(
          commands.equals(SERVER)
              ? """
                bin/millrace server --config server.properties > log 2>&1 &
                trap 'pkill -P $!; wait' EXIT
                until grep -q 'is ready' log; do sleep 0.1; kill -0 $!; done
                export MILLRACE_BOOTSTRAP=localhost:%s
                """
                  .formatted(port)
              : commands.replace("user add alice ", "user add alice <<< alice-secret "));
    }
    Path file = Files.write(folder.resolve("script"), script);
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder("bash", file.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    int exitCode = process.waitFor();
    String printed = Files.readString(output);
    assertThat(exitCode).as(printed).isZero();
    assertThat(printed)
        .contains(
            "alice can authenticate",
            "User:alice may not delete topic:orders: no ACL allows it",
            "deleted User:alice may read topic:logs-*");
  }
}
