package io.millrace.cli.record;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.cli.client.RegistryOptions;
import io.millrace.cli.text.Summary;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Order;
import io.millrace.host.Deadline;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.record.DecodedRecord;
import io.millrace.ops.record.RecordFilter;
import io.millrace.ops.record.RecordPrinter;
import io.millrace.protocol.TopicPartition;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace consume`
@Command(name = "consume", description = Summary.CONSUME, mixinStandardHelpOptions = true)
public class Consume extends ClientCommand {
  private static final int POLL_MS = 200;
  private static final Duration HAND_OVER = Duration.ofSeconds(5);

  @Parameters(arity = "1..*", paramLabel = "TOPIC")
  private List<String> topics = new ArrayList<>();

  @Mixin final Selection selection = new Selection();

  @Option(
      names = "--where",
      paramLabel = "CONDITIONS",
      description =
          "Only records whose fields meet conditions, such as 'value.total >= 100 and header.source = web'.")
  private String where = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = RecordPrinter.HELP)
  private String output = "%v\\n";

  @Option(names = "--decode", paramLabel = "HOW", description = RecordPrinter.DECODE_HELP)
  private RecordPrinter.@Nullable Decoding decoding;

  @Mixin private final FormatOptions formats = new FormatOptions();

  @Mixin private final RegistryOptions registry = new RegistryOptions();

  @Option(names = "--count", description = "Only counts the records.")
  private boolean isCount;

  @Option(
      names = "-g",
      paramLabel = "GROUP",
      description =
          "Reads as a member of a consumer group, and commits the offsets of printed records.")
  private @Nullable String group;

  @Option(
      names = "--queue",
      paramLabel = "GROUP",
      description =
          "Reads as a member of a share group, and accepts the printed records. A new group starts at"
              + " the end, unless --from or its share.auto.offset.reset says otherwise.")
  @Nullable String queue;

  @Option(
      names = "--uncommitted",
      description = "Includes records of open and aborted transactions (read_uncommitted).")
  private boolean isUncommitted;

  @Option(
      names = "--committed",
      description =
          "Excludes records of open and aborted transactions (read_committed): the default.")
  private boolean isCommitted;

  @Override
  public ClientSettings settings(ClientSettings usual) {
    return usual.committedOnly(!isUncommitted);
  }

  @Override
  public boolean isEndless() {
    return selection.follows;
  }

  @Override
  public int run(Client client, PrintWriter out) throws Exception {
    OutputStream lines = new BufferedOutputStream(stdout(), 1 << 16);
    AtomicLong printed = new AtomicLong();
    try {
      check();
      RecordPrinter printer =
          new RecordPrinter(lines, output, isShownOnTerminal() && !isCount, decoding);
      Predicate<StoredRecord<byte[], byte[]>> filter = selection.filter();
      RecordFilter fields = new RecordFilter("", where);
      RecordDecoder decoder = RecordDecoder.of(this, client, registry, decoding);
      RecordSink sink =
          record -> {
            DecodedRecord decoded = formats.apply(record, decoder);
            if (filter.test(decoded.searched()) && (fields.isEmpty() || fields.test(decoded))) {
              print(decoded, printer, printed);
            }
          };
      if (queue != null) {
        new QueueReader(this, client, queue, selection)
            .run(
                Glob.topics(client, topics),
                record -> {
                  sink.accept(record);
                  lines.flush();
                });
      } else if (group == null) {
        read(client, sink, printed, lines);
      } else {
        join(client, group, sink, printed, lines);
      }
      if (!isCount) {
        printer.end();
      }
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    } finally {
      lines.flush();
    }
    if (isCount) {
      out.println(printed);
    }
    return OK;
  }

  private void check() {
    if (isCommitted && isUncommitted) {
      throw new IllegalArgumentException("--committed and --uncommitted are opposites: choose one");
    }
    if (isCount && selection.follows) {
      throw new IllegalArgumentException(
          "--count waits for the end of the topic, which -f never reaches");
    }
    boolean isEndless =
        selection.follows && selection.to == null && selection.count == Long.MAX_VALUE;
    if (isEndless && output.equals("json")) {
      throw new IllegalArgumentException("-o json is one array, which would never end: use jsonl");
    }
    if (queue != null) {
      checkQueue();
    }
    boolean isPart =
        selection.from != null || selection.to != null || !selection.partitions.isEmpty();
    if (group != null && (isPart || isCount)) {
      throw new IllegalArgumentException(
          "-g reads from the group's committed offsets, and commits what it prints: --from, --to,"
              + " -p and --count do not go with it");
    }
  }

  private void checkQueue() {
    if (group != null
        || isCount
        || selection.to != null
        || !selection.partitions.isEmpty()
        || selection.hasFilters()
        || !where.isEmpty()) {
      throw new IllegalArgumentException(
          "--queue prints and accepts every record that it gets: -g, --to, -p, --count, --key, --header, --grep, --contains and --where do not go with it");
    }
    if (isCommitted || isUncommitted) {
      throw new IllegalArgumentException(
          "with --queue, the group decides about transactions: set its share.isolation.level with 'group set'");
    }
  }

  private void read(Client client, RecordSink sink, AtomicLong printed, OutputStream lines)
      throws IOException {
    try (RecordStream records = selection.open(client, topics)) {
      Deadline now = new Deadline(System.nanoTime(), false);
      while (printed.get() < selection.count) {
        StoredRecord<byte[], byte[]> record = records.next(now);
        if (record == null) {
          // No record is available right now, so flush the output.
          lines.flush();
          record = records.next(Deadline.NEVER);
        }
        if (record == null) {
          return;
        }
        sink.accept(record);
      }
    }
  }

  private void print(DecodedRecord record, RecordPrinter printer, AtomicLong printed)
      throws IOException {
    printed.incrementAndGet();
    if (!isCount) {
      printer.print(record);
    }
  }

  /// Without `--follow`, ends once the records that existed at the start are consumed.
  private void join(
      Client client, String groupId, RecordSink sink, AtomicLong printed, OutputStream lines)
      throws Exception {
    List<TopicPartition> partitions = new ArrayList<>();
    List<Topic<byte[], byte[]>> sources = new ArrayList<>();
    for (TopicView topic : Glob.topics(client, topics)) {
      partitions.addAll(Partitions.of(topic));
      sources.add(client.topic(topic.name(), Format.bytes(), Format.bytes()));
    }
    Map<TopicPartition, Long> ends = client.offsets().end(partitions);
    AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    Subscription subscription =
        client
            .consume(groupId, sources)
            .order(Order.PARTITION)
            .handOver(HAND_OVER)
            .start(
                record -> {
                  if (failure.get() != null || printed.get() >= selection.count) {
                    // So it is not committed, and the next member gets it.
                    throw new IllegalStateException("enough was printed");
                  }
                  try {
                    sink.accept(record);
                    lines.flush();
                  } catch (IOException e) {
                    failure.set(e);
                    throw e;
                  }
                });
    ReentrantLock ending = new ReentrantLock();
    Runnable leave =
        () -> {
          ending.lock();
          try {
            subscription.close();
          } finally {
            ending.unlock();
          }
        };
    // Ctrl-C must leave the group, or the other members would wait for this one. Returning from
    // this method ends the process, so it waits until the hook has finished.
    Runtime.getRuntime().addShutdownHook(new Thread(leave, "leave the group"));
    try {
      while (failure.get() == null
          && subscription.failure() == null
          && printed.get() < selection.count
          && (selection.follows || !isDone(client, groupId, ends))) {
        Thread.sleep(POLL_MS);
        subscription.commit();
      }
    } finally {
      leave.run();
    }
    IOException unwritten = failure.get();
    if (unwritten != null) {
      throw unwritten;
    }
    ClientException refusal = subscription.failure();
    if (refusal != null) {
      throw refusal;
    }
  }

  /// Records deleted before the group reached them count as consumed. That can happen at any time,
  /// so the start offsets are fetched on every call.
  private static boolean isDone(Client client, String groupId, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> done = client.admin().groups().offsets(groupId);
    Map<TopicPartition, Long> left = new TreeMap<>(ends);
    left.entrySet().removeIf(end -> done.getOrDefault(end.getKey(), 0L) >= end.getValue());
    Map<TopicPartition, Long> starts = client.offsets().start(left.keySet());
    return left.entrySet().stream()
        .allMatch(end -> starts.getOrDefault(end.getKey(), 0L) >= end.getValue());
  }
}
