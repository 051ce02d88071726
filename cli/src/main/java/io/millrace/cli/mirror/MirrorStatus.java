package io.millrace.cli.mirror;

import io.millrace.cli.cluster.AdminCommand;
import io.millrace.cli.text.Table;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace mirror status`
@Command(
    name = "status",
    description =
        "Shows the state and the lag of mirrored topics, and what is not copied. Exits with 1 if there is a problem.",
    mixinStandardHelpOptions = true)
final class MirrorStatus extends AdminCommand {
  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "The name of the mirror. Default: all.")
  private String name = "";

  private boolean hasProblems;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    List<DescribedMirror> mirrors = client.mirrors().describe(name);
    if (mirrors.isEmpty()) {
      out.println("This cluster has no mirrors.");
    }
    mirrors.forEach(mirror -> print(mirror, out));
  }

  private void print(DescribedMirror mirror, PrintWriter out) {
    out.println(
        Printable.text(
            "Mirror %s of cluster %s at %s"
                .formatted(mirror.name(), mirror.clusterId(), mirror.bootstrap())));
    List<List<String>> rows =
        new ArrayList<>(List.of(List.of("TOPIC", "PARTITIONS", "STATE", "LAG", "BEHIND")));
    List<String> problems = new ArrayList<>(mirror.problems());
    for (DescribedMirrorTopic topic : mirror.topics()) {
      rows.add(
          List.of(
              topic.name(),
              Integer.toString(topic.ends().size()),
              topic.state(),
              topic.lagOffsets() < 0 ? "-" : Long.toString(topic.lagOffsets()),
              seconds(topic.lagMs())));
      if (!topic.problem().isEmpty()) {
        problems.add("Topic '" + topic.name() + "': " + topic.problem());
      }
    }
    Table.print(out, rows);
    if (mirror.groupsAgeMs() >= 0) {
      out.println("The offsets of groups are " + seconds(mirror.groupsAgeMs()) + " old.");
    }
    mirror.notes().forEach(each -> out.println("note: " + Printable.text(each)));
    problems.forEach(each -> out.println("problem: " + Printable.text(each)));
    hasProblems |= !problems.isEmpty();
  }

  private static String seconds(long ms) {
    return ms < 0 ? "-" : String.format(Locale.ROOT, "%.1f s", ms / 1e3);
  }

  @Override
  protected int exitCode() {
    return hasProblems ? MirrorCommand.FAILED : 0;
  }
}
