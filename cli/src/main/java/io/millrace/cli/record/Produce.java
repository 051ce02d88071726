package io.millrace.cli.record;

import io.millrace.cli.client.Amounts;
import io.millrace.cli.client.ByteLines;
import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.KeyValues;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.cli.record.SentLines.Place;
import io.millrace.cli.text.ProgressLine;
import io.millrace.cli.text.Summary;
import io.millrace.cli.text.Terminal;
import io.millrace.cli.text.Trouble;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Topic;
import io.millrace.client.Transactions;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.ops.record.JsonRecords;
import io.millrace.ops.record.RetentionWarning;
import io.millrace.ops.text.Times;
import io.millrace.protocol.record.Compression;
import io.millrace.schema.SchemaId;
import io.millrace.schema.text.Printable;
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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace produce`
@Command(name = "produce", description = Summary.PRODUCE, mixinStandardHelpOptions = true)
public final class Produce extends ClientCommand {
  private static final Path STANDARD_INPUT = Path.of("-");

  /// The format of records in the input.
  enum Input {
    text,
    jsonl,
    json,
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
        "json: the same, also in an array. raw: a file is a value."
      })
  private Input input = Input.text;

  @Option(names = "-k", paramLabel = "KEY", description = "The key of all records.")
  private @Nullable String key;

  @Option(
      names = "-s",
      paramLabel = "SEPARATOR",
      description = "The separator between key and value, such as : or \\t.")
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
      names = "--deliver-at",
      paramLabel = "TIME",
      description =
          "Queues deliver the records no earlier than this: a time, or how long from now (+90s, +2h). Other consumers get them at once.")
  private @Nullable String deliveryTime;

  @Option(
      names = "--null",
      description =
          "Sends an empty value as a tombstone, which deletes the key from a compacted topic.")
  private boolean hasTombstones;

  @Option(names = "-z", paramLabel = "CODEC", description = "none, gzip, snappy, lz4 or zstd.")
  private String codec = "none";

  @Option(
      names = "--rate",
      paramLabel = "N",
      converter = Amounts.PerSecond.class,
      description = "Maximum records per second.")
  private int rate = Integer.MAX_VALUE;

  @Option(
      names = "--transaction",
      description = "Sends all records in one transaction: all or none.")
  private boolean isTransaction;

  @Option(names = "-v", description = "Prints the partition and offset of each record.")
  private boolean isVerbose;

  @Option(
      names = "--schema",
      paramLabel = "latest|ID|none",
      description =
          "Values are JSON, and are encoded with this schema of a registry. latest is the newest of"
              + " the subject TOPIC-value, and the default for lines if the cluster's own registry has it.")
  private @Nullable String schema;

  @Option(
      names = "--key-schema",
      paramLabel = "latest|ID",
      description = "The same for keys, with the subject TOPIC-key.")
  private @Nullable String keySchema;

  @Option(
      names = "--message",
      paramLabel = "NAME",
      description = "The full name of the Protobuf message of values. Default: the first.")
  private String message = "";

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  /// Sends a record somewhere.
  private interface Target {
    CompletableFuture<Receipt> send(NewRecord<byte[], byte[]> record);
  }

  @Override
  public ClientSettings settings(ClientSettings usual) {
    try {
      return usual
          .compression(Compression.valueOf(codec.toUpperCase(Locale.ROOT)))
          .createTopics(true);
    } catch (IllegalArgumentException e) {
      throw usageError("-z: '" + codec + "' is none of none, gzip, snappy, lz4, zstd");
    }
  }

  @Override
  public int run(Client client, PrintWriter out) throws Exception {
    check();
    if (deliveryTime != null && !client.admin().queues().hasExtensions()) {
      say(
          "--deliver-at: this cluster would deliver the records at once; only Millrace with share groups waits");
      return FAILED;
    }
    RecordEncoder encoder = encoder(client);
    Topic<byte[], byte[]> target = client.topic(topic, Format.bytes(), Format.bytes());
    SentLines sent = new SentLines(isVerbose ? out::println : _ -> {});
    Sending sending = new Sending(client, encoder, sent);
    try {
      if (isTransaction) {
        String id = "millrace-cli-" + Long.toHexString(System.nanoTime());
        try (Transactions transactions = client.transactions(id)) {
          new StoppableTransaction(this::say)
              .run(
                  transactions,
                  transaction -> sending.all(record -> transaction.send(target, record)));
        }
      } else {
        sending.all(target::post);
      }
      return OK;
    } catch (IOException e) {
      say(sent.report(describe(e), isTransaction));
      return FAILED;
    } catch (ClientException e) {
      // A commit that was not answered may have succeeded.
      say(
          sending.isComplete
              ? Trouble.describe(e)
              : sent.report(Trouble.describe(e), isTransaction));
      return exitCode(e);
    }
  }

  private void check() {
    if (key != null && separator != null) {
      throw usageError("-k gives all records one key, and -s each its own: choose one");
    }
    if (partition != null && partition < 0) {
      throw usageError("-p: partitions begin with 0; " + partition + " is none");
    }
    if (rate < 1) {
      throw usageError("--rate: " + rate + " records a second would never end");
    }
    if (keySchema != null && !keySchema.equals("latest") && !isId(keySchema)) {
      throw usageError(
          "--key-schema: '" + keySchema + "' is neither latest nor the ID of a schema");
    }
    if (schema != null && !List.of("latest", "none").contains(schema) && !isId(schema)) {
      throw usageError("--schema: '" + schema + "' is neither latest nor the ID of a schema");
    }
    if (schema == null && keySchema == null && !isJson() && registry.isGiven()) {
      throw usageError(registry.given() + " is for --schema: add --schema latest, or an ID");
    }
    commonHeaders();
    commonTime();
    var _ = scheduled(NewRecord.of(null, null));
  }

  private RecordEncoder encoder(Client client) throws IOException {
    RecordEncoder encoder = new RecordEncoder(this, client, registry, topic);
    if (keySchema != null) {
      encoder.choose(false, keySchema, "");
    }
    if (schema == null && !isJson() && input != Input.raw) {
      encoder.chooseAutomatically(message);
    } else if (schema != null && !schema.equals("none")) {
      encoder.choose(true, schema, message);
    }
    if (!message.isEmpty() && !encoder.encodesValues()) {
      throw usageError("--message is for --schema: add --schema latest, or an ID");
    }
    return encoder;
  }

  /// Applies `--deliver-at`. A time from now counts from when the record is sent.
  private NewRecord<byte[], byte[]> scheduled(NewRecord<byte[], byte[]> record) {
    if (deliveryTime == null) {
      return record;
    }
    String problem =
        "--deliver-at: '"
            + deliveryTime
            + "' is no time, such as 2026-12-24T18:00, milliseconds since 1970 or +10m";
    Instant due =
        Times.parseFuture(deliveryTime, Instant.now(), ZoneId.systemDefault())
            .orElseThrow(() -> usageError(problem));
    try {
      return record.withDeliveryTime(due);
    } catch (IllegalArgumentException e) {
      throw usageError("--deliver-at: " + e.getMessage());
    }
  }

  private boolean isJson() {
    return input == Input.jsonl || input == Input.json;
  }

  private static boolean isId(String text) {
    return text.matches("[1-9][0-9]{0,9}") && Long.parseLong(text) <= Integer.MAX_VALUE;
  }

  private List<Header> commonHeaders() {
    try {
      return KeyValues.pairs(headers).stream()
          .map(pair -> Header.of(pair.getKey(), pair.getValue()))
          .toList();
    } catch (IllegalArgumentException e) {
      throw usageError("-H: " + e.getMessage());
    }
  }

  private @Nullable Instant commonTime() {
    return time == null
        ? null
        : Times.parse(time, Instant.now(), ZoneId.systemDefault())
            .orElseThrow(
                () ->
                    usageError(
                        "--at: '"
                            + time
                            + "' is no time, such as 2026-12-24T18:00, milliseconds since 1970 or"
                            + " -1h"));
  }

  /// Turns the input into records, and sends them.
  private final class Sending {
    private final RecordEncoder encoder;
    private final SentLines sent;
    private final ReadPartitions partitions;
    private final RetentionWarning retention;

    /// Scripts that restore old records may treat any line on standard error as a failure.
    private final boolean warnsOfRetention = terminal() != null;

    private final Pace pace = new Pace(rate);
    private volatile boolean isComplete;

    Sending(Client client, RecordEncoder encoder, SentLines sent) {
      this.encoder = encoder;
      this.sent = sent;
      this.partitions = new ReadPartitions(client, topic, Produce.this::say);
      this.retention = new RetentionWarning(client, topic, "--at now", Produce.this::say);
    }

    void all(Target target) throws IOException, InterruptedException {
      List<Path> all = files.isEmpty() ? List.of(STANDARD_INPUT) : files;
      // The line would overwrite typed input and printed receipts.
      boolean isTyped = all.contains(STANDARD_INPUT) && Terminal.hasInput();
      try (var _ =
          new ProgressLine(
              isVerbose || isTyped ? null : terminal(),
              () -> "%,d records stored".formatted(sent.stored()))) {
        for (Path file : all) {
          if (file.equals(STANDARD_INPUT)) {
            read(stdin(), "standard input", target);
          } else if (Files.isDirectory(file)) {
            throw new IOException("'" + file + "' is a directory");
          } else {
            try (InputStream in = Files.newInputStream(file)) {
              read(in, file.toString(), target);
            }
          }
        }
        sent.await();
      }
      isComplete = true;
    }

    private void read(InputStream in, String name, Target target)
        throws IOException, InterruptedException {
      if (input == Input.raw) {
        send(new Place(name, 0), in.readAllBytes(), target);
      } else if (isJson()) {
        JsonItems items = new JsonItems(new ByteLines(in), name);
        for (JsonItems.Item item = items.next(); item != null; item = items.next()) {
          send(new Place(name, item.line()), item.json(), target);
        }
      } else {
        // An empty line is no JSON, but it may be a tombstone.
        boolean takesEmpty = !encoder.encodesValues() || hasTombstones;
        ByteLines lines = new ByteLines(in);
        int number = 0;
        for (byte[] line = lines.next(); line != null; line = lines.next()) {
          number++;
          if (line.length > 0 || takesEmpty) {
            send(new Place(name, number), line, target);
          }
        }
      }
    }

    private void send(Place place, byte[] bytes, Target target)
        throws IOException, InterruptedException {
      NewRecord<byte[], byte[]> record;
      try {
        record = isJson() ? json(bytes) : text(bytes);
      } catch (IOException e) {
        throw new IOException(place + ": " + e.getMessage(), e);
      }
      pace.await();
      sent.send(place, () -> target.send(scheduled(record)));
    }

    private NewRecord<byte[], byte[]> json(byte[] line) throws IOException {
      JsonRecords.Line parsed =
          JsonRecords.parse(
              Printable.utf8(ByteBuffer.wrap(line))
                  .orElseThrow(() -> new IOException("it is not in UTF-8, as JSON is")),
              ZoneId.systemDefault());
      NewRecord<byte[], byte[]> record = parsed.record();
      List<Header> all = new ArrayList<>(record.headers());
      if (key != null) {
        all.removeIf(header -> header.name().equals(SchemaId.header(false)));
      }
      all.addAll(commonHeaders());
      Instant at = commonTime();
      if (at == null) {
        at = record.time();
        if (warnsOfRetention) {
          retention.check(at);
        }
      }
      byte[] ofKey = key == null ? record.key() : bytes(key);
      return encoder.encode(
          new NewRecord<>(
              ofKey, orTombstone(record.value()), all, partition(parsed, ofKey != null), at),
          key == null ? parsed.keySchema() : null,
          parsed.valueSchema());
    }

    private @Nullable Integer partition(JsonRecords.Line line, boolean hasKey) {
      Integer named = line.record().partition();
      if (partition != null || isByKey) {
        return partition;
      }
      return named != null && line.wasStored() ? partitions.choose(named, hasKey) : named;
    }

    private NewRecord<byte[], byte[]> text(byte[] line) throws IOException {
      byte[] between =
          bytes(separator == null || input == Input.raw ? null : separator.replace("\\t", "\t"));
      int at = between == null ? -1 : ByteLines.indexOf(line, between);
      return at < 0 || between == null
          ? complete(bytes(key), line)
          : complete(
              Arrays.copyOf(line, at), Arrays.copyOfRange(line, at + between.length, line.length));
    }

    private NewRecord<byte[], byte[]> complete(byte @Nullable [] ofKey, byte[] ofValue)
        throws IOException {
      return encoder.encode(
          new NewRecord<>(ofKey, orTombstone(ofValue), commonHeaders(), partition, commonTime()),
          null,
          null);
    }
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
