package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.offset.Position;
import io.millrace.ops.queue.Redrive;
import io.millrace.ops.queue.RedriveOptions;
import io.millrace.ops.queue.RedriveTally;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group redrive`
@Command(
    name = "redrive",
    description = {
      "Delivers the records of a queue's dead letters to that group again. No other group notices.",
      "It resumes where the last redrive ended, which the consumer group GROUP.redrive remembers. A dry run, --from, --key and --only-gone leave that position as it is."
    },
    mixinStandardHelpOptions = true)
final class GroupRedrive extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String id = "";

  @Option(names = "--dry-run", description = "Only counts what would happen.")
  private boolean isDryRun;

  @Option(
      names = "--dead-letters",
      paramLabel = "TOPIC",
      description = "Default: the dead-letter topic in the settings of the group.")
  private @Nullable String topic;

  @Option(
      names = "--from",
      paramLabel = "POSITION",
      description =
          "Where to begin in the dead-letter topic, also among letters that were redriven before: "
              + Position.HELP
              + ".")
  private @Nullable String from;

  @Option(
      names = "--key",
      paramLabel = "PATTERN",
      description = "Only letters whose key matches; * is a wildcard.")
  private @Nullable String key;

  @Option(
      names = "--copy-gone",
      description =
          "If a topic no longer has a record, produces the copy in its letter there. Other share"
              + " groups skip that copy, but ordinary consumers see it as a new record. A compacted topic gets no copies.")
  private boolean copiesGone;

  @Option(names = "--only-gone", description = "Only records that their topic no longer has.")
  private boolean isGoneOnly;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) throws InterruptedException {
    RedriveOptions options =
        new RedriveOptions(id, topic, position(), filter(), copiesGone, isGoneOnly, isDryRun);
    RedriveTally tally = new RedriveTally();
    try {
      new Redrive(client, options, tally).run();
    } catch (IllegalArgumentException e) {
      say(e.getMessage() + "; name one with --dead-letters");
      return FAILED;
    } catch (ClientException e) {
      if (!tally.results().isEmpty()) {
        print(tally, out);
      }
      throw e;
    }
    print(tally, out);
    if (output == Output.table) {
      out.println(conclusion(options, tally));
    }
    out.flush();
    tally.firstGone().ifPresent(time -> say(remedy(options, time)));
    return tally.hasFailures() && !isDryRun ? FAILED : OK;
  }

  private @Nullable Position position() {
    try {
      return from == null ? null : Position.parse(from, Instant.now(), ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw usageError("--from: " + e.getMessage());
    }
  }

  private @Nullable Predicate<StoredRecord<byte[], byte[]>> filter() {
    if (key == null) {
      return null;
    }
    Glob wanted = new Glob(key);
    return letter ->
        letter.key() != null && wanted.matches(new String(letter.key(), StandardCharsets.UTF_8));
  }

  private void print(RedriveTally tally, PrintWriter out) {
    Rows rows = new Rows("result", "letters", "first", "meaning");
    tally
        .results()
        .forEach(
            result ->
                rows.add(
                    result.label(),
                    tally.count(result),
                    tally.example(result),
                    result.meaning(isDryRun)));
    if (output != Output.table || !tally.results().isEmpty()) {
      rows.print(out, output);
    }
  }

  private String conclusion(RedriveOptions options, RedriveTally tally) {
    long count =
        tally.count(RedriveTally.Result.REDRIVEN) + tally.count(RedriveTally.Result.COPIED);
    String records = "%,d record%s".formatted(count, count == 1 ? "" : "s");
    if (isDryRun) {
      return "would redrive " + records + "; nothing was changed";
    }
    return "redrove "
        + records
        + (options.movesPosition() || count == 0
            ? ""
            : "; the position has not moved, so a redrive without filters may send them again");
  }

  /// A later redrive without `--from` would begin after the letters that this one has passed.
  private static String remedy(RedriveOptions options, Instant firstGone) {
    String flags =
        options.isDryRun() ? "--copy-gone" : "--from " + firstGone + " --only-gone --copy-gone";
    return "some records are no longer in their topic. A redrive with '%s' produces their copies to it, where ordinary consumers see them too"
        .formatted(flags);
  }
}
