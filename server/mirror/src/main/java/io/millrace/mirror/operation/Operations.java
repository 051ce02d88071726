package io.millrace.mirror.operation;

import io.millrace.broker.api.LatestMetadata;
import io.millrace.metadata.Partition;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.copy.HaltException;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.state.Refusal;
import io.millrace.mirror.sync.Probe;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.AlterMirrorResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out an operator's commands. Each can be repeated.
public final class Operations {
  private static final Logger LOG = LoggerFactory.getLogger(Operations.class);

  /// More than one, so that a failover need not wait for a command that waits for the source.
  private static final int MAX_RUNNING = 4;

  /// Long enough for an election.
  private static final Duration CONTROLLER_TIMEOUT = Duration.ofSeconds(10);

  private final MirrorServices services;
  private final AtomicInteger running = new AtomicInteger();

  public Operations(MirrorServices services) {
    this.services = services;
  }

  public AlterMirrorResponse run(AlterMirrorRequest request) throws InterruptedException {
    var response = AlterMirrorResponse.builder();
    Operation operation = new Operation(services, request);
    try {
      if (running.incrementAndGet() > MAX_RUNNING) {
        throw new Refusal(
            "this broker is busy with %d other mirror commands. Wait for them", MAX_RUNNING);
      }
      var controller = services.broker().controller();
      if (!new LatestMetadata(controller)
          .await(controller.clock().deadlineIn(CONTROLLER_TIMEOUT))) {
        throw new IOException("this broker cannot reach the controller");
      }
      run(operation);
    } catch (IOException e) {
      response
          .errorCode(
              (e instanceof Refusal ? ErrorCode.POLICY_VIOLATION : ErrorCode.REQUEST_TIMED_OUT)
                  .code())
          .errorMessage(e.getMessage());
    } finally {
      running.decrementAndGet();
    }
    if (!request.action().equals("check")) {
      // The report must outlive a connection that has broken meanwhile.
      operation.lines.forEach(line -> LOG.info("Mirror '{}': {}", request.name(), line));
      operation.warnings.forEach(line -> LOG.warn("Mirror '{}': {}", request.name(), line));
    }
    return response
        .lines(operation.lines)
        .warnings(operation.warnings.stream().distinct().toList())
        .build();
  }

  private static void run(Operation operation) throws IOException, InterruptedException {
    switch (operation.request.action()) {
      case "check" -> new Setup(operation).check();
      case "add" -> new Setup(operation).add();
      case "reverse" -> new Setup(operation).reverse();
      case "pause" -> operation.insist(() -> pause(operation));
      case "resume" -> operation.insist(() -> resume(operation));
      case "promote" -> {
        new Promotion(operation).run();
        new RegistryHandover(operation).finish(true);
      }
      case "failover" -> {
        new Failover(operation).run();
        new RegistryHandover(operation).finish(false);
      }
      case "remove" -> remove(operation);
      default -> throw new Refusal("this version has no action '%s'", operation.request.action());
    }
  }

  private static void remove(Operation operation) throws IOException, InterruptedException {
    new RegistryHandover(operation).finish(false);
    operation
        .store()
        .write(
            List.of(
                MirrorRecord.builder()
                    .name(operation.name)
                    .version(operation.mirror().version())
                    .isRemoved(true)
                    .build()));
    operation.lines.add("The mirror is removed. Its topics, ACLs and quotas stay.");
  }

  private static void pause(Operation operation) throws IOException, InterruptedException {
    operation.setStopped(true);
    int count =
        operation.store().move(operation.topics(MirrorState::isCopying), MirrorState.PAUSED).size();
    // Leaders answer when they have stopped.
    var _ = Probe.of(operation.services, operation.name);
    operation.lines.add(
        "Paused " + Operation.count(count, "topic") + ". Producers that have moved here wait.");
  }

  private static void resume(Operation operation) throws IOException, InterruptedException {
    List<MirroredTopicRecord> halted = operation.topics(MirrorState.HALTED::equals);
    List<MirroredTopicRecord> topics =
        new ArrayList<>(
            operation.topics(
                state -> state == MirrorState.PAUSED || state == MirrorState.FAILING_OVER));
    // A failover may have ended a truncation without the replicas that are away.
    for (TopicPartition name :
        MirrorStore.partitions(operation.topics(MirrorState.FAILING_OVER::equals))) {
      if (operation.services.image().partition(name).filter(Partition::isFullyInSync).isEmpty()) {
        throw new IOException(
            name + " is failing over, and can resume only when all its replicas are in sync");
      }
    }
    int count = topics.size() + halted.size();
    if (operation.request.truncates()) {
      new Realignment(operation).run(halted);
    } else {
      for (MirroredTopicRecord topic : halted) {
        if (topic.reason().equals(Setup.REVERSING)
            || HaltException.isMissedMarker(topic.reason())) {
          throw new Refusal("topic '%s' is halted: %s", topic.name(), topic.reason());
        }
        topics.add(topic.toBuilder().completeMs(operation.services.clock().wallMs()).build());
      }
    }
    operation.store().move(topics, MirrorState.MIRRORING);
    // After a promotion or a failover, the source must not bring back old ACLs or topics.
    if (count > 0 || operation.topics(MirrorState::isOwn).isEmpty()) {
      operation.setStopped(false);
    }
    operation.lines.add("Resumed " + Operation.count(count, "topic") + ".");
  }
}
