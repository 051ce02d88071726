package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of `docs/concepts.md` as they are printed.
@Timeout(600)
@Tag("interop")
final class ConceptsDocTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\\n(.*?)```");

  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.with();

  @Test
  void theCommandsWorkAsPrinted(@TempDir Path folder) throws Exception {
    String page = Files.readString(Repository.find().root().resolve("docs/concepts.md"));
    String script =
        BLOCK.matcher(page).results().map(block -> block.group(1)).collect(Collectors.joining());

    Shell.Result result =
        new Shell(folder, BROKER.bootstrap())
            .run("set -e\n" + script.replace("bin/millrace", "millrace"));

    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out())
        .contains(
            "partition 0 offset 0 eva=placed",
            "partition 1 offset 2 anna=shipped",
            "partition 2 offset 0 max=placed");
  }
}
