package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.formats.ClusterRegistry;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.record.NewestRecord;
import io.millrace.ops.record.RecordPrinter;
import io.millrace.schema.Schemas;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

  @Option(names = "--decode", paramLabel = "HOW", description = RecordPrinter.DECODE_HELP)
  private RecordPrinter.@Nullable Decoding decoding;

  @Mixin private final FormatOptions formats = new FormatOptions();

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  @Override
  public int run(Client client, PrintWriter out) throws IOException {
    OutputStream line = new BufferedOutputStream(stdout());
    RecordPrinter printer;
    try {
      printer = new RecordPrinter(line, output, isShownOnTerminal(), decoding);
      var _ = formats.key.matcher(key);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    RecordDecoder decoder = RecordDecoder.of(this, client, registry, decoding);
    Optional<StoredRecord<byte[], byte[]>> found;
    AtomicLong searched = new AtomicLong();
    try (var _ =
        new ProgressLine(terminal(), () -> "%,d records searched".formatted(searched.get()))) {
      found =
          NewestRecord.find(
              client,
              Partitions.of(client.describe(topic)),
              key,
              formats.key,
              keys(client, decoder),
              searched::set);
    }
    if (found.isPresent()) {
      printer.print(formats.apply(found.get(), decoder));
      printer.end();
      line.flush();
      return OK;
    }
    say("topic '" + topic + "' has no record with key '" + key + "'");
    return NOT_FOUND;
  }

  /// The cluster's own registry decodes keys for the search even if the output is not decoded.
  private NewestRecord.Keys keys(Client client, RecordDecoder decoder) {
    if (decoding != null || !registry.usesBuiltIn(this, client)) {
      return decoder::key;
    }
    NewestRecord.Keys keys = NewestRecord.Keys.of(new Schemas(ClusterRegistry.of(client)));
    AtomicBoolean hasFailed = new AtomicBoolean();
    return record -> {
      try {
        return hasFailed.get() ? null : keys.decode(record);
      } catch (IOException e) {
        // A binary key may only seem to have a schema.
        hasFailed.set(true);
        say("keys are compared without their schemas: " + e.getMessage());
        return null;
      }
    };
  }
}
