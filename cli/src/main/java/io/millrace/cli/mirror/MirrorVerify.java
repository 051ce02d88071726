package io.millrace.cli.mirror;

import io.millrace.cli.client.Glob;
import io.millrace.cli.cluster.AdminCommand;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.MirrorOperations;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace mirror verify`
@Command(
    name = "verify",
    description =
        "Reads all copied records from both clusters, and compares them. Exits with 1 if they differ.",
    mixinStandardHelpOptions = true)
final class MirrorVerify extends AdminCommand {
  @Mixin private final TopicChoice choice = new TopicChoice();

  private boolean differs;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    for (DescribedMirrorTopic topic : chosen(client)) {
      MirrorOperations.Comparison result;
      try {
        result = client.mirrors().verify(topic);
      } catch (IOException e) {
        out.println(Printable.text(topic.name() + " cannot be compared: " + e.getMessage()));
        out.flush();
        differs = true;
        continue;
      }
      out.printf(
          Locale.ROOT,
          "%s: %,d batches with %,d bytes are equal%s%n",
          topic.name(),
          result.batches(),
          result.bytes(),
          result.compacted() == 0
              ? ""
              : "; one side has compacted " + result.compacted() + " more records");
      result.differences().forEach(each -> out.println("difference: " + Printable.text(each)));
      differs |= !result.differences().isEmpty();
      out.flush();
    }
  }

  private Collection<DescribedMirrorTopic> chosen(ClusterOperations client) throws IOException {
    AlterMirrorRequest wanted = choice.request().build();
    List<DescribedMirrorTopic> all =
        client.mirrors().describe(wanted.name()).stream()
            .flatMap(each -> each.topics().stream())
            .toList();
    Set<DescribedMirrorTopic> chosen = new LinkedHashSet<>();
    for (String pattern : wanted.topics().isEmpty() ? List.of("*") : wanted.topics()) {
      Glob glob = new Glob(pattern);
      List<DescribedMirrorTopic> found =
          all.stream().filter(each -> glob.matches(each.name())).toList();
      if (found.isEmpty()) {
        throw new IOException("mirror '%s' has no topic '%s'".formatted(wanted.name(), pattern));
      }
      chosen.addAll(found);
    }
    return chosen;
  }

  @Override
  protected int exitCode() {
    return differs ? MirrorCommand.FAILED : 0;
  }
}
