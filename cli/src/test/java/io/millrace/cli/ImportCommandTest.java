package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The errors of `millrace import` for unusable directories. `interop` tests successful imports.
final class ImportCommandTest {
  @TempDir private Path folder;

  private String mistake(Path... from) {
    String[] arguments = new String[1 + 2 * from.length + 2];
    arguments[0] = "import";
    for (int i = 0; i < from.length; i++) {
      arguments[1 + 2 * i] = "--from";
      arguments[2 + 2 * i] = from[i].toString() + "/";
    }
    arguments[arguments.length - 2] = "--to";
    arguments[arguments.length - 1] = folder.resolve("new").toString();
    String mistake = mistake(arguments);
    assertThat(folder.resolve("new")).doesNotExist();
    return mistake;
  }

  private static String mistake(String... arguments) {
    StringWriter err = new StringWriter();
    CommandLine command = Millrace.commandLine(List.of("import")).setErr(new PrintWriter(err));
    command.setOut(new PrintWriter(new StringWriter()));
    assertThat(command.execute(arguments)).as(err.toString()).isEqualTo(1);
    return err.toString();
  }

  /// With `LANG=C`, that goes for every path with an umlaut.
  @Test
  void whatIsNoPathIsNamed() throws Exception {
    assertThat(mistake("import", "--from", "a\0b")).contains("is not a path").hasLineCount(1);
    String old = kafka("old", "version=1\nnode.id=1\ncluster.id=c\n").toString();
    assertThat(mistake("import", "--from", old, "--to", "a\0b"))
        .contains("is not a path")
        .hasLineCount(1);
  }

  private Path kafka(String name, String meta) throws IOException {
    Path directory = Files.createDirectories(folder.resolve(name));
    Files.writeString(directory.resolve("meta.properties"), meta);
    Files.createFile(directory.resolve(".lock"));
    Files.createFile(directory.resolve("cleaner-offset-checkpoint"));
    return directory;
  }

  /// A directory of `log.dirs` that holds the metadata, too, is named for both.
  @Test
  void aDirectoryMayBeNamedTwice() throws Exception {
    Path old = kafka("old", "version=1\nnode.id=1\ncluster.id=c\n");
    Files.createFile(
        Files.createDirectory(old.resolve("__cluster_metadata-0"))
            .resolve("00000000000000000000.log"));
    assertThat(mistake(old, old)).contains("before 3.7: start a newer one on it once");
  }

  @Test
  void aKafkaWithZooKeeperIsSentToTheMirror() throws Exception {
    assertThat(mistake(kafka("zk", "version=0\nbroker.id=1\ncluster.id=c\n")))
        .contains("If it uses ZooKeeper", "millrace mirror");
  }
}
