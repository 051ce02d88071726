package io.millrace.cli.record;

import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/// `millrace tail`: follows a topic, as `tail -f` follows a file.
@Command(name = "tail", description = Summary.TAIL, mixinStandardHelpOptions = true)
public final class Tail extends Consume {
  @Override
  public boolean isEndless() {
    return selection.to == null;
  }

  @Override
  public int run(Client client, PrintWriter out) throws Exception {
    if (queue != null) {
      throw usageError("a queue has no last records to show: use consume --queue GROUP -f");
    }
    selection.follows = selection.to == null;
    if (selection.from == null) {
      selection.from = "-" + (selection.count == Long.MAX_VALUE ? 10 : selection.count);
      selection.count = Long.MAX_VALUE;
    }
    return super.run(client, out);
  }
}
