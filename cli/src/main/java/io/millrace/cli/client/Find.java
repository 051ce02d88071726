package io.millrace.cli.client;

import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Summary;
import io.millrace.cli.text.Terminal;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace find`
@Command(name = "find", description = Summary.FIND, mixinStandardHelpOptions = true)
public final class Find extends ClientCommand {
  @Parameters(paramLabel = "TOPIC")
  private String topic = "";

  @Option(names = "--key", paramLabel = "KEY", required = true)
  private String key = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = RecordPrinter.HELP)
  private String output = "%v\\n";

  @Override
  int run(Client client, PrintWriter out) throws IOException {
    OutputStream line = new BufferedOutputStream(stdout());
    RecordPrinter printer;
    try {
      printer = new RecordPrinter(line, output, Terminal.isPresent());
    } catch (IllegalArgumentException e) {
      throw mistake(String.valueOf(e.getMessage()));
    }
    Optional<StoredRecord<byte[], byte[]>> found;
    AtomicLong searched = new AtomicLong();
    try (var _ =
        new ProgressLine(terminal(), () -> "%,d records searched".formatted(searched.get()))) {
      found = NewestRecord.find(client, topic, key, searched);
    }
    if (found.isPresent()) {
      printer.print(found.get());
      printer.end();
      line.flush();
      return OK;
    }
    say("topic '" + topic + "' has no record with key '" + key + "'");
    return NOT_FOUND;
  }
}
