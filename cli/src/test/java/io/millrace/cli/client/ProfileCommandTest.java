package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Profiles, and which cluster a command chooses. Nothing connects.
final class ProfileCommandTest {
  @TempDir private Path home;

  private String profile(String... arguments) {
    CommandLine command = new CommandLine(new ProfileCommand());
    ProfileCommand.addSubcommands(command, Map.of("HOME", home.toString()));
    StringWriter said = new StringWriter();
    command.setOut(new PrintWriter(said)).setErr(new PrintWriter(said)).execute(arguments);
    return said.toString();
  }

  private Profile chosen(Map<String, String> variables, String... arguments) {
    Map<String, String> environment = new TreeMap<>(variables);
    environment.put("HOME", home.toString());
    return CommandLine.populateCommand(new ClusterOptions(), arguments).choose(environment);
  }

  @Test
  void aLoginStaysWithItsCluster() throws Exception {
    String login = Files.writeString(home.resolve("login"), "security.protocol=SSL").toString();
    Profile local = new Profile("127.0.0.1:9092", null);
    Profile live = new Profile("live:1", login);
    profile("add", "live", "--bootstrap", "live:1", "--config", login);
    profile("add", "stage", "--bootstrap", "stage:1");
    assertThat(chosen(Map.of())).isEqualTo(local);
    profile("use", "live");
    assertThat(profile("list")).containsPattern("live +yes +live:1 .*login\nstage +no +stage:1");
    assertThat(chosen(Map.of())).isEqualTo(live);
    assertThat(chosen(Map.of(), "--bootstrap", "b:1")).isEqualTo(new Profile("b:1", null));
    assertThat(chosen(Map.of(), "--config", "mine")).isEqualTo(new Profile("live:1", "mine"));
    Map<String, String> set = Map.of("MILLRACE_BOOTSTRAP", "b:1", "MILLRACE_CONFIG", "other");
    assertThat(chosen(set)).isEqualTo(new Profile("b:1", "other"));
    assertThat(chosen(set, "--profile", "stage")).isEqualTo(new Profile("stage:1", null));
    profile("delete", "live");
    assertThat(chosen(Map.of())).isEqualTo(local);
  }

  @Test
  void mistakesChangeNothing() {
    profile("add", "live", "--bootstrap", "live:1");
    String before = profile("list");
    assertThat(profile("add", "live", "--bootstrap", "b:1")).contains("'live' exists");
    assertThat(profile("add", "a b", "--bootstrap", "b:1")).contains("no name for a profile");
    assertThat(profile("add", "b", "--bootstrap", "b")).contains("not an address");
    assertThat(profile("add", "b", "--bootstrap", "b:1", "--config", "none")).contains("no file");
    assertThat(profile("use", "b")).contains("no profile 'b'");
    assertThatIllegalArgumentException().isThrownBy(() -> chosen(Map.of(), "--profile", "b"));
    assertThat(profile("list")).isEqualTo(before);
  }
}
