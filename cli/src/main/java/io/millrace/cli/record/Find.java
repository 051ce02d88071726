package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.record.NewestRecord;
import io.millrace.ops.record.RecordPrinter;
import io.millrace.schema.Decoded;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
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

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  @Override
  public int run(Client client, PrintWriter out) throws IOException {
    OutputStream line = new BufferedOutputStream(stdout());
    RecordPrinter printer;
    try {
      printer = new RecordPrinter(line, output, isShownOnTerminal(), decoding);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    RecordDecoder decoder = RecordDecoder.of(this, client, registry, decoding);
    Optional<StoredRecord<byte[], byte[]>> found;
    AtomicLong searched = new AtomicLong();
    try (var _ =
        new ProgressLine(terminal(), () -> "%,d records searched".formatted(searched.get()))) {
      found = NewestRecord.find(client, topic, hasKey(decoder), searched);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    if (found.isPresent()) {
      printer.print(decoder.decode(found.get()));
      printer.end();
      line.flush();
      return OK;
    }
    say("topic '" + topic + "' has no record with key '" + key + "'");
    return NOT_FOUND;
  }

  /// A key with a schema is matched by its decoded form.
  private Predicate<StoredRecord<byte[], byte[]>> hasKey(RecordDecoder decoder) {
    byte[] wanted = key.getBytes(StandardCharsets.UTF_8);
    return record -> {
      try {
        Decoded decoded = decoder.key(record);
        return decoded == null
            ? Arrays.equals(record.key(), wanted)
            : key.equals(decoded.json()) || key.equals(decoded.text());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }
}
