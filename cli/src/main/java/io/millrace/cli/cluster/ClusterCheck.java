package io.millrace.cli.cluster;

import io.millrace.cli.client.ClientCommand.Output;
import io.millrace.cli.client.ClientCommand.Rows;
import io.millrace.ops.check.Check;
import io.millrace.ops.check.Checklist;
import io.millrace.ops.check.Finding;
import io.millrace.ops.check.Survey;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster check`
@Command(
    name = "check",
    description =
        "Runs the checklist for production, and says what to change. Exits with 1 if a critical check fails or cannot be made.",
    mixinStandardHelpOptions = true)
final class ClusterCheck extends AdminCommand {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String ROW = "%-13s%-19s%s%n";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Option(names = "--json", description = "The same as -o json.")
  private boolean isJson;

  @Option(names = "--strict", description = "Exits with 1 on warnings too.")
  private boolean isStrict;

  private List<Finding> findings = List.of();

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    if (isJson && output != Output.table && output != Output.json) {
      throw usageError("--json", "cannot be combined with -o " + output);
    }
    findings = Checklist.judge(Survey.of(client, PATIENCE));
    Output format = isJson ? Output.json : output;
    if (format == Output.table) {
      printText(out);
    } else {
      rows().print(out, format);
    }
  }

  private Rows rows() {
    Rows rows = new Rows("check", "severity", "status", "found", "remedy", "docs");
    for (Finding finding : findings) {
      Check check = finding.check();
      rows.add(
          check.id(),
          word(check.severity()),
          word(finding.status()),
          finding.found(),
          check.remedy(),
          check.docs());
    }
    return rows;
  }

  private void printText(PrintWriter out) {
    for (Finding finding : findings) {
      Check check = finding.check();
      String label =
          switch (finding.status()) {
            case PASSED -> "ok";
            case FAILED -> check.severity().name();
            case NOT_CHECKED -> "not checked";
          };
      out.printf(ROW, label, check.id(), Printable.message(finding.found()));
      if (finding.status() == Finding.Status.FAILED) {
        out.printf(ROW, "", "", check.remedy());
      }
      if (finding.status() != Finding.Status.PASSED) {
        out.printf(ROW, "", "", check.docs());
      }
    }
    out.printf(
        "%n%d passed, %d failed, %d not checked%n",
        count(Finding.Status.PASSED),
        count(Finding.Status.FAILED),
        count(Finding.Status.NOT_CHECKED));
  }

  private long count(Finding.Status status) {
    return findings.stream().filter(each -> each.status() == status).count();
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  protected int exitCode() {
    boolean fails =
        findings.stream().anyMatch(Finding::isBlocking)
            || (isStrict && count(Finding.Status.FAILED) > 0);
    return fails ? ClusterCommand.FAILED : 0;
  }
}
