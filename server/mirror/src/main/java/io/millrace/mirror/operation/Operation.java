package io.millrace.mirror.operation;

import io.millrace.host.Backoff;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Patterns;
import io.millrace.mirror.state.Refusal;
import io.millrace.protocol.message.AlterMirrorRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One command of an operator, while a broker carries it out.
final class Operation {
  private static final Logger LOG = LoggerFactory.getLogger(Operation.class);
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Backoff.Pauses PAUSES =
      new Backoff.Pauses(Duration.ofMillis(10), Duration.ofMillis(300));

  final MirrorServices services;
  final AlterMirrorRequest request;
  final String name;
  final List<String> lines = new ArrayList<>();
  final List<String> warnings = new ArrayList<>();

  interface Attempt<T> {
    T run() throws IOException, InterruptedException;
  }

  Operation(MirrorServices services, AlterMirrorRequest request) {
    this.services = services;
    this.request = request;
    this.name = request.name();
  }

  MirrorStore store() {
    return services.store();
  }

  MirrorRecord mirror() throws Refusal {
    return store().mirror(name);
  }

  Source source() throws IOException {
    return services.sources().of(name);
  }

  /// The topics that the request names, or all, as far as they are in one of these states.
  List<MirroredTopicRecord> topics(Predicate<MirrorState> states) throws Refusal {
    List<MirroredTopicRecord> all = store().topics(mirror().name(), _ -> true);
    for (String pattern : request.topics()) {
      if (all.stream().noneMatch(each -> Patterns.matches(pattern, each.name()))) {
        throw new Refusal("mirror '%s' has no topic '%s'", name, pattern);
      }
    }
    return all.stream()
        .filter(
            each ->
                states.test(MirrorState.of(each))
                    && (isForAll() || Patterns.anyMatches(request.topics(), each.name())))
        .toList();
  }

  boolean isForAll() {
    return request.topics().isEmpty();
  }

  /// Stops or starts the copying of new topics, if the request is for the whole mirror.
  void setStopped(boolean isStopped) throws IOException, InterruptedException {
    if (isForAll() && mirror().isStopped() != isStopped) {
      store().write(List.of(mirror().toBuilder().isStopped(isStopped).build()));
    }
  }

  void insist(Tasks.Body step) throws IOException, InterruptedException {
    var _ =
        retry(
            LIMIT,
            () -> {
              step.run();
              return true;
            });
  }

  /// Repeats an attempt until it succeeds or is refused. After `limit`, throws its last failure.
  <T> T retry(Duration limit, Attempt<T> attempt) throws IOException, InterruptedException {
    Deadline deadline = services.clock().deadlineIn(limit);
    for (int failures = 1; ; failures++) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (services.clock().isPast(deadline)
            || (e instanceof Refusal refusal && !refusal.isConflict())) {
          throw e;
        }
        LOG.debug(
            "Retrying a step of '{}' for mirror '{}': {}", request.action(), name, e.getMessage());
        services.clock().sleep(PAUSES.after(failures));
      }
    }
  }

  static String count(long number, String thing) {
    return number + " " + thing + (number == 1 ? "" : "s");
  }

  static String count(List<MirroredTopicRecord> topics) {
    return count(topics.size(), "topic")
        + " with "
        + count(MirrorStore.partitions(topics).size(), "partition");
  }
}
