package io.millrace.mirror.copy;

import io.millrace.connection.ApiConnection;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.FetchResponse.FetchableTopicResponse;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.log.DeferredFlushes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the partitions that one broker of the source leads, as an ordinary consumer that reads
/// uncommitted records too. It is one task with one connection.
final class SourceFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(SourceFetcher.class);
  private static final int MAX_WAIT_MS = 200;
  private static final int SHORT_WAIT_MS = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final MirrorServices services;
  private final Clock clock;
  private final String mirror;
  private final int broker;
  private final Runnable onStaleMetadata;
  private final StopSignal stop;
  private final CopySession session = new CopySession();
  private final DuePartitions<Assigned> due = new DuePartitions<>();
  private final DeferredFlushes flushes = new DeferredFlushes();
  private final Map<PartitionCopy, Retry> retries = new HashMap<>();

  /// The partitions that were fetched on this connection, without a pause or an error since. Any
  /// other may have been recreated, which a source without topic ids does not tell.
  private final Set<PartitionCopy> seen = new HashSet<>();

  /// The source's leader epochs in which logs were compared, on this connection.
  private final Map<PartitionCopy, Integer> compared = new HashMap<>();

  private volatile List<Assigned> assigned = List.of();
  private volatile @Nullable ApiConnection connection;
  private int fetches;

  /// The last fetch whose response was current, and when it began.
  private @Nullable Round lastRound;

  private long lastAskedNanos;

  /// Whether the last round has sent no request, so that the session lacks its changes.
  private boolean isSessionBehind;

  /// A partition, and the epoch of its leader at the source.
  record Assigned(PartitionCopy copy, int sourceEpoch) {}

  /// The partitions that one fetch has looked at.
  private record Round(List<CopySession.Asked> asked, Set<PartitionCopy> leftOut) {
    boolean lacksTopicIds() {
      return asked.stream().anyMatch(each -> each.sourceId().isZero());
    }
  }

  private record Retry(Backoff backoff, Deadline due) {}

  private interface Step {
    void run() throws IOException, InterruptedException, HaltException;
  }

  SourceFetcher(MirrorServices services, String mirror, int broker, Runnable onStaleMetadata) {
    this.services = services;
    this.clock = services.clock();
    this.mirror = mirror;
    this.broker = broker;
    this.onStaleMetadata = onStaleMetadata;
    this.stop = new StopSignal(clock);
  }

  void assign(List<Assigned> partitions) {
    assigned = partitions;
  }

  void stop() {
    stop.give();
    disconnect();
  }

  void run() throws InterruptedException {
    Backoff backoff =
        services.backoff(
            LOG, "fetch from broker %d of the source of mirror '%s'".formatted(broker, mirror));
    try {
      while (!stop.isGiven()) {
        try {
          fetch();
          backoff.succeed();
        } catch (IOException | RuntimeException e) {
          disconnect();
          if (!stop.isGiven()) {
            String reason = MirrorServices.reason(e);
            assigned.forEach(each -> each.copy.noteProblem(reason));
            onStaleMetadata.run();
            stop.await(backoff.fail(reason));
          }
        }
      }
    } finally {
      disconnect();
    }
  }

  private void fetch() throws IOException, InterruptedException {
    ApiConnection open = connection;
    if (open == null) {
      open = services.sources().of(mirror).connect(broker, true);
      connection = open;
      session.reset();
      compared.clear();
      seen.clear();
    }
    Deadline deadline = clock.deadlineIn(TIMEOUT);
    short version =
        open.versions(deadline).newest(ApiKey.FETCH, CopySession.FIRST_VERSION_WITH_IDS);
    List<Assigned> all = assigned;
    ClusterImage image = services.image();
    boolean isFull =
        isSessionBehind || !session.isOpen() || due.areAllDue(all, image, clock.nanos());
    if (isFull) {
      forgetEnded();
    }
    Round round = look(isFull ? due.takeAll(all, image, clock.nanos()) : due.takeActive(), version);
    if (round.lacksTopicIds()) {
      version = (short) Math.min(version, CopySession.FIRST_VERSION_WITH_IDS - 1);
    }
    isSessionBehind =
        round.leftOut.size() == all.size() || (!isFull && version < session.version());
    if (isSessionBehind) {
      stop.await(Duration.ofMillis(retries.isEmpty() ? SHORT_WAIT_MS : MAX_WAIT_MS));
      return;
    }
    int waitMs = round.leftOut.size() > retries.size() ? SHORT_WAIT_MS : MAX_WAIT_MS;
    // Without a session, the first partitions could fill every response.
    Collections.rotate(round.asked, fetches++);
    FetchRequest request =
        isFull
            ? session.request(round.asked, version, waitMs)
            : session.update(round.asked, round.leftOut, waitMs);
    long askedNanos = clock.nanos();
    Source source = services.sources().of(mirror);
    var response = open.call(ApiKey.FETCH, session.version(), source.translate(request), deadline);
    settle((FetchResponse) source.translate(response), round, askedNanos);
  }

  private void settle(FetchResponse response, Round round, long askedNanos)
      throws IOException, InterruptedException {
    if (!session.accept(response)) {
      throw new IOException(
          "the source has ended the fetch session: " + ErrorCode.forCode(response.errorCode()));
    }
    Set<CopySession.Asked> asked = new LinkedHashSet<>(round.asked);
    Set<PartitionCopy> failed = takeAll(response, asked);
    long now = clock.nanos();
    // A throttled response is empty, whatever the source has.
    boolean isCurrent = response.throttleTimeMs() == 0 || !response.responses().isEmpty();
    for (CopySession.Asked each : asked) {
      if (isCurrent
          && !failed.contains(each.copy())
          && attempt(each.copy(), () -> noteFetched(each, askedNanos, now))) {
        Optional.ofNullable(retries.remove(each.copy()))
            .ifPresent(retry -> retry.backoff.succeed());
      }
      if (!isCurrent
          || retries.containsKey(each.copy())
          || !each.position().equals(each.copy().position())) {
        due.markActive(new Assigned(each.copy(), each.sourceEpoch()));
      }
    }
    if (isCurrent) {
      lastRound = round;
      lastAskedNanos = askedNanos;
    }
    if (response.throttleTimeMs() > 0) {
      stop.await(Duration.ofMillis(response.throttleTimeMs()));
    }
  }

  private void noteFetched(CopySession.Asked asked, long askedNanos, long now)
      throws IOException, InterruptedException, HaltException {
    asked.copy().noteFetched(askedNanos, now);
    long sourceEnd = asked.copy().noteStall(now);
    if (sourceEnd >= 0) {
      try {
        discontinuities().passCompactedEnd(asked, sourceEnd, flushes);
      } finally {
        flushes.handOver();
      }
    }
  }

  private void forgetEnded() {
    retries.keySet().removeIf(copy -> copy.copying() == null);
    seen.removeIf(copy -> copy.copying() == null);
    compared.keySet().retainAll(seen);
  }

  private Round look(List<Assigned> partitions, short version) throws InterruptedException {
    Round round = new Round(new ArrayList<>(partitions.size()), new LinkedHashSet<>());
    for (Assigned each : partitions) {
      CopySession.Asked asked = prepare(each, version);
      if (asked != null) {
        round.asked.add(asked);
      } else {
        round.leftOut.add(each.copy);
        due.markActive(each);
      }
    }
    return round;
  }

  /// Returns null if the partition has to wait.
  private CopySession.@Nullable Asked prepare(Assigned each, short version)
      throws InterruptedException {
    MirroredTopicRecord topic = each.copy.copying();
    Retry retry = retries.get(each.copy);
    if (topic == null || (retry != null && !clock.isPast(retry.due)) || each.copy.isAhead()) {
      return null;
    }
    if (seen.add(each.copy)) {
      compared.remove(each.copy);
      each.copy.doubt();
    }
    var asked =
        new CopySession.Asked(each.copy, topic.sourceId(), each.copy.position(), each.sourceEpoch);
    return version >= CopySession.FIRST_VERSION_WITH_DIVERGENCE
            || attempt(each.copy, () -> compare(asked))
        ? asked
        : null;
  }

  private void compare(CopySession.Asked asked)
      throws IOException, InterruptedException, HaltException {
    if (!Objects.equals(compared.get(asked.copy()), asked.sourceEpoch())) {
      discontinuities().compare(asked);
      compared.put(asked.copy(), asked.sourceEpoch());
    }
  }

  /// Adds the partitions of a response to `fetched`. Returns those that have made no progress.
  private Set<PartitionCopy> takeAll(FetchResponse response, Set<CopySession.Asked> fetched)
      throws InterruptedException {
    Set<PartitionCopy> failed = new HashSet<>();
    try {
      for (FetchableTopicResponse topic : response.responses()) {
        for (PartitionData data : topic.partitions()) {
          CopySession.Asked asked = session.find(topic, data);
          if (asked == null) {
            continue;
          }
          if (lastRound != null
              && !lastRound.leftOut.contains(asked.copy())
              && !retries.containsKey(asked.copy())) {
            asked.copy().noteEarlierFetch(lastAskedNanos);
          }
          fetched.add(asked);
          due.markActive(new Assigned(asked.copy(), asked.sourceEpoch()));
          if (!attempt(asked.copy(), () -> take(asked, data)) || isDiscontinuous(data)) {
            failed.add(asked.copy());
          }
        }
      }
    } finally {
      flushes.handOver();
    }
    return failed;
  }

  private static boolean isDiscontinuous(PartitionData data) {
    return data.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()
        || data.divergingEpoch().epoch() >= 0;
  }

  private void take(CopySession.Asked asked, PartitionData data)
      throws IOException, InterruptedException, HaltException {
    if (isDiscontinuous(data)) {
      flushes.handOver();
      session.reset();
      discontinuities().resolve(asked, data.divergingEpoch().endOffset());
    } else if (data.errorCode() != ErrorCode.NONE.code()) {
      throw new IOException("the source answers " + ErrorCode.forCode(data.errorCode()));
    } else {
      Optional<MarkerCheck.Gap> gap = asked.copy().gapIn(asked.position(), data);
      if (gap.isPresent()) {
        flushes.handOver();
        new MarkerCheck(new LogQueries(services.sources().of(mirror))).run(asked, gap.get());
      }
      asked.copy().take(asked.position(), data, flushes);
    }
  }

  private Discontinuities discontinuities() throws IOException {
    return new Discontinuities(services.store(), new LogQueries(services.sources().of(mirror)));
  }

  /// Returns false if the step has failed. That delays only its own partition.
  private boolean attempt(PartitionCopy copy, Step step) throws InterruptedException {
    try {
      try {
        step.run();
        return true;
      } catch (HaltException e) {
        MirroredTopicRecord topic = copy.copying();
        if (topic != null) {
          services.store().halt(topic, String.valueOf(e.getMessage()));
        }
      }
    } catch (IOException | InvalidBatchException e) {
      seen.remove(copy);
      Retry last = retries.get(copy);
      Backoff backoff =
          last != null ? last.backoff : services.backoff(LOG, "mirror " + copy.name());
      copy.noteProblem(String.valueOf(e.getMessage()));
      retries.put(
          copy, new Retry(backoff, clock.deadlineIn(backoff.fail(String.valueOf(e.getMessage())))));
      onStaleMetadata.run();
    }
    return false;
  }

  private void disconnect() {
    ApiConnection open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }
}
