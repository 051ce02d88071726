package io.millrace.cli.config;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.client.Client;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace config get`
@Command(
    name = "get",
    description = "Shows the settings of a broker, and where each comes from.",
    mixinStandardHelpOptions = true)
final class ConfigGet extends ClientCommand {
  @Parameters(index = "0", paramLabel = "BROKER", description = "The id of a broker.")
  private String broker = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PATTERN",
      description = "Only settings that match. Default: those that differ from their default.")
  private String pattern = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    Glob names = new Glob(pattern);
    Rows rows = new Rows("setting", "value", "from");
    for (Setting setting : client.admin().settings().of(SettingsOf.BROKER, broker)) {
      boolean isShown =
          pattern.isEmpty()
              ? setting.origin() != Setting.Origin.DEFAULT
              : names.matches(setting.name());
      if (isShown) {
        String value = setting.value();
        rows.add(
            setting.name(),
            setting.isSecret() ? "(secret)" : value == null ? "" : value,
            setting.origin().toString().toLowerCase(Locale.ROOT).replace('_', ' '));
      }
    }
    rows.print(out, output);
    return OK;
  }
}
