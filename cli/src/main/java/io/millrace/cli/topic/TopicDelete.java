package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic delete`
@Command(
    name = "delete",
    aliases = "rm",
    description = "Deletes topics with all their records.",
    mixinStandardHelpOptions = true)
public final class TopicDelete extends ClientCommand {
  @Parameters(arity = "1..*", paramLabel = "NAME")
  private List<String> names = new ArrayList<>();

  @Option(names = "--yes", description = "Skips the confirmation.")
  private boolean isSure;

  @Override
  public int run(Client client, PrintWriter out) {
    List<String> all = Glob.topics(client, names).stream().map(TopicView::name).toList();
    String what = "delete " + String.join(", ", all) + " with all records";
    if (!confirm(isSure, what)) {
      return FAILED;
    }
    for (String name : all) {
      client.admin().topics().delete(name);
      out.println("deleted " + name);
    }
    return OK;
  }
}
