package io.millrace.cli.client;

import io.millrace.cli.text.Printable;
import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Summary;
import io.millrace.cli.text.Terminal;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.record.Format;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.protocol.record.Compression;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace produce`
@Command(name = "produce", description = Summary.PRODUCE, mixinStandardHelpOptions = true)
public final class Produce extends ClientCommand {
  /// The format of records in the input.
  enum Input {
    text,
    jsonl,
    raw
  }

  @Parameters(index = "0", paramLabel = "TOPIC")
  private String topic = "";

  @Parameters(index = "1..*", paramLabel = "FILE", arity = "0..*")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "-i",
      paramLabel = "FORMAT",
      description = {
        "text: a line is a value. jsonl: a line is a record, as consume -o jsonl prints it.",
        "raw: a file is a value."
      })
  private Input input = Input.text;

  @Option(names = "-k", paramLabel = "KEY", description = "The key of all records.")
  private @Nullable String key;

  @Option(
      names = "-s",
      paramLabel = "SEPARATOR",
      description = "What stands between key and value in a line, such as : or \\t.")
  private @Nullable String separator;

  @Option(names = "-H", paramLabel = "NAME=VALUE", description = "A header of all records.")
  private List<String> headers = new ArrayList<>();

  @Option(names = "-p", paramLabel = "N", description = "The partition. Default: by key.")
  private @Nullable Integer partition;

  @Option(
      names = "--by-key",
      description = "Chooses partitions by key, also where lines of JSON name one.")
  private boolean isByKey;

  @Option(names = "--at", paramLabel = "TIME", description = "The time of all records.")
  private @Nullable String time;

  @Option(
      names = "--null",
      description = "An empty value is none, which deletes the key from a compacted topic.")
  private boolean hasTombstones;

  @Option(names = "-z", paramLabel = "CODEC", description = "none, gzip, snappy, lz4 or zstd.")
  private String codec = "none";

  @Option(
      names = "--rate",
      paramLabel = "N",
      converter = Amounts.PerSecond.class,
      description = "At most so many records a second.")
  private int rate = Integer.MAX_VALUE;

  @Option(names = "--transaction", description = "All of them, or none.")
  private boolean isTransaction;

  @Option(names = "-v", description = "Prints where each record is.")
  private boolean isVerbose;

  @Option(
      names = "--schema",
      paramLabel = "latest|ID",
      description =
          "Values are JSON, and are encoded with this schema of a registry. latest is the newest of"
              + " the subject TOPIC-value.")
  private @Nullable String schema;

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  private final RecordEncoder encoder = new RecordEncoder(need -> registry.required(this, need));

  /// Sends a record somewhere.
  private interface Target {
    CompletableFuture<Receipt> send(NewRecord<byte[], byte[]> record);
  }

  @Override
  ClientSettings settings(ClientSettings usual) {
    try {
      return usual
          .compression(Compression.valueOf(codec.toUpperCase(Locale.ROOT)))
          .createTopics(true);
    } catch (IllegalArgumentException e) {
      throw mistake("-z: '" + codec + "' is none of none, gzip, snappy, lz4, zstd");
    }
  }

  @Override
  int run(Client client, PrintWriter out) throws Exception {
    check();
    if (schema != null) {
      encoder.choose(schema, topic);
    }
    Topic<byte[], byte[]> target = client.topic(topic, Format.bytes(), Format.bytes());
    if (isTransaction) {
      String id = "millrace-cli-" + Long.toHexString(System.nanoTime());
      try (Transactions transactions = client.transactions(id)) {
        transactions.run(transaction -> sendAll(record -> transaction.send(target, record), out));
      }
    } else {
      sendAll(target::post, out);
    }
    return OK;
  }

  private void check() {
    if (key != null && separator != null) {
      throw mistake("-k gives all records one key, and -s each its own: choose one");
    }
    if (partition != null && partition < 0) {
      throw mistake("-p: partitions begin with 0; " + partition + " is none");
    }
    if (rate < 1) {
      throw mistake("--rate: " + rate + " records a second would never end");
    }
    if (schema != null && !schema.equals("latest") && !isId(schema)) {
      throw mistake("--schema: '" + schema + "' is neither latest nor the ID of a schema");
    }
    if (schema == null && input != Input.jsonl && registry.isGiven()) {
      throw mistake("--registry is for --schema: add --schema latest, or an ID");
    }
    commonHeaders();
    commonTime();
  }

  private static boolean isId(String text) {
    return text.matches("[1-9][0-9]{0,9}") && Long.parseLong(text) <= Integer.MAX_VALUE;
  }

  private List<Header> commonHeaders() {
    try {
      return Assignments.pairs(headers).stream()
          .map(pair -> Header.of(pair.getKey(), pair.getValue()))
          .toList();
    } catch (IllegalArgumentException e) {
      throw mistake("-H: " + e.getMessage());
    }
  }

  private @Nullable Instant commonTime() {
    return time == null
        ? null
        : Position.time(time, Instant.now(), ZoneId.systemDefault())
            .orElseThrow(
                () ->
                    mistake(
                        "--at: '"
                            + time
                            + "' is no time, such as 2026-12-24T18:00, milliseconds since 1970 or"
                            + " -1h"));
  }

  private void sendAll(Target target, PrintWriter out) throws Exception {
    Underway underway = new Underway();
    AtomicLong stored = new AtomicLong();
    Pace pace = new Pace(rate);
    Sink sink =
        record -> {
          pace.await();
          underway.add(
              target.send(record), isVerbose ? out::println : _ -> stored.incrementAndGet());
          underway.check();
        };
    // The line would overwrite typed input and printed receipts.
    boolean isTyped = (files.isEmpty() || files.contains(Path.of("-"))) && Terminal.hasInput();
    try (var _ =
        new ProgressLine(
            isVerbose || isTyped ? null : terminal(),
            () -> "%,d records stored".formatted(stored.get()))) {
      readAll(sink);
      underway.await();
    }
  }

  private void readAll(Sink sink) throws Exception {
    if (files.isEmpty()) {
      read(System.in, "standard input", sink);
    }
    for (Path file : files) {
      if (file.toString().equals("-")) {
        read(System.in, "standard input", sink);
      } else if (Files.isDirectory(file)) {
        throw new IOException("'" + file + "' is a directory");
      } else {
        try (InputStream in = Files.newInputStream(file)) {
          read(in, file.toString(), sink);
        }
      }
    }
  }

  private interface Sink {
    void accept(NewRecord<byte[], byte[]> record) throws Exception;
  }

  private void read(InputStream in, String name, Sink sink) throws Exception {
    if (input == Input.raw) {
      byte[] all = in.readAllBytes();
      NewRecord<byte[], byte[]> record;
      try {
        record = complete(bytes(key), all);
      } catch (IOException e) {
        throw new IOException(name + ": " + e.getMessage(), e);
      }
      sink.accept(record);
      return;
    }
    // An empty line is no JSON, but it may be a tombstone.
    boolean takesEmpty = input == Input.text && (schema == null || hasTombstones);
    ByteLines lines = new ByteLines(in);
    int number = 0;
    for (byte[] line = lines.next(); line != null; line = lines.next()) {
      number++;
      if (line.length > 0 || takesEmpty) {
        sink.accept(record(line, number, name));
      }
    }
  }

  private NewRecord<byte[], byte[]> record(byte[] line, int number, String name)
      throws IOException {
    try {
      return input == Input.text ? text(line) : json(line);
    } catch (IOException e) {
      throw new IOException("line " + number + " of " + name + ": " + e.getMessage(), e);
    }
  }

  private NewRecord<byte[], byte[]> json(byte[] line) throws IOException {
    JsonRecords.Line parsed =
        JsonRecords.parseWithSchemas(
            Printable.utf8(ByteBuffer.wrap(line))
                .orElseThrow(() -> new IOException("it is not in UTF-8, as JSON is")));
    NewRecord<byte[], byte[]> record = parsed.record();
    List<Header> all = new ArrayList<>(record.headers());
    all.addAll(commonHeaders());
    Instant at = commonTime();
    return new NewRecord<>(
        key == null ? encoder.key(record.key(), parsed.keySchema()) : bytes(key),
        encoder.value(orTombstone(record.value()), parsed.valueSchema()),
        all,
        partition != null ? partition : isByKey ? null : record.partition(),
        at == null ? record.time() : at);
  }

  private NewRecord<byte[], byte[]> text(byte[] line) throws IOException {
    byte[] between = bytes(separator == null ? null : separator.replace("\\t", "\t"));
    int at = between == null ? -1 : ByteLines.indexOf(line, between);
    return at < 0 || between == null
        ? complete(bytes(key), line)
        : complete(
            Arrays.copyOf(line, at), Arrays.copyOfRange(line, at + between.length, line.length));
  }

  private NewRecord<byte[], byte[]> complete(byte @Nullable [] ofKey, byte @Nullable [] ofValue)
      throws IOException {
    return new NewRecord<>(
        ofKey, encoder.value(orTombstone(ofValue), 0), commonHeaders(), partition, commonTime());
  }

  private byte @Nullable [] orTombstone(byte @Nullable [] value) {
    return hasTombstones && value != null && value.length == 0 ? null : value;
  }

  private static byte @Nullable [] bytes(@Nullable String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }

  /// Spreads records over time.
  private static final class Pace {
    private final long intervalNs;
    private long nextNs = System.nanoTime();

    Pace(int perSecond) {
      this.intervalNs = Duration.ofSeconds(1).toNanos() / perSecond;
    }

    void await() throws InterruptedException {
      if (intervalNs > 0) {
        long leftNs = nextNs - System.nanoTime();
        if (leftNs > 0) {
          Thread.sleep(Duration.ofNanos(leftNs));
        }
        nextNs += intervalNs;
      }
    }
  }
}
