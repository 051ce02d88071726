package io.millrace.coordinator;

import io.millrace.host.Backoff;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The machines of all partitions of an internal topic that this node leads.
///
/// Each request to a coordinator has a key: a group id or a transactional id. The hash of the key
/// selects the partition.
public final class Coordinator<M extends Machine> implements Closeable, ImageListener {
  private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

  /// The delays before a failed partition is reloaded. A shard that has served for longer than the
  /// maximum begins with the first again.
  private static final Backoff.Pauses RELOAD_PAUSES =
      new Backoff.Pauses(Duration.ofSeconds(1), Duration.ofMinutes(5));

  /// How soon machines are asked to evict state once the budget is tight.
  private static final Duration MAKE_ROOM_DELAY = Duration.ofMillis(50);

  private final StateBudget budget = new StateBudget();
  private final AtomicBoolean isMakingRoom = new AtomicBoolean();
  private final Host host;
  private final String topic;
  private final RecordSchemas schemas;
  private final CommittedMetadata metadata;
  private final MachineFactory<M> factory;
  private final TimerQueue timers;
  private final ConcurrentSkipListMap<Integer, Shard<M>> shards = new ConcurrentSkipListMap<>();
  private Tasks.@Nullable Task timerTask;

  public Coordinator(
      Host host,
      String topic,
      RecordSchemas schemas,
      CommittedMetadata metadata,
      MachineFactory<M> factory) {
    this.host = host;
    this.topic = topic;
    this.schemas = schemas;
    this.metadata = metadata;
    this.factory = factory;
    this.timers = new TimerQueue(host.clock());
  }

  /// The internal topic.
  public String topic() {
    return topic;
  }

  /// The heap budget shared by all machines. Unlimited until a limit is set.
  public StateBudget budget() {
    return budget;
  }

  private Shard<M> newShard(LedPartition partition) {
    return new Shard<>(host, partition, schemas, timers, factory, budget, this::makeRoomSoon);
  }

  /// Asks all machines, because the one that needs memory may have nothing to evict.
  private void makeRoomSoon() {
    if (isMakingRoom.compareAndSet(false, true)) {
      timers.add(
          new TimerQueue.Entry(this::makeRoom), host.clock().nanos() + MAKE_ROOM_DELAY.toNanos());
    }
  }

  private void makeRoom() {
    isMakingRoom.set(false);
    for (Shard<M> shard : shards.values()) {
      try {
        if (budget.isTight()) {
          shard.decide((machine, now) -> machine.makeRoom(now));
        }
      } catch (CoordinatorException e) {
        LOG.debug("A partition of {} cannot evict state: {}", topic, e.getMessage());
      }
    }
  }

  /// The partitions that this node leads, in order.
  public List<Integer> partitions() {
    return List.copyOf(shards.keySet());
  }

  /// Starts firing timers.
  public void start() {
    timerTask = host.tasks().startDedicated("timers-" + topic, this::runTimers);
  }

  private void runTimers() throws InterruptedException {
    while (true) {
      timers.takeDue().fire();
    }
  }

  /// Called when this node becomes the leader of a partition; loads its state in the background.
  public void lead(LedPartition partition) {
    Shard<M> shard = newShard(partition);
    Shard<M> before = shards.put(partition.name().partition(), shard);
    if (before != null) {
      before.close();
    }
    start(shard, partition, false, 0);
  }

  private void start(Shard<M> shard, LedPartition partition, boolean isRepeated, int failures) {
    long startedNanos = host.clock().nanos();
    shard.start(
        isRepeated,
        () -> {
          boolean isNew = host.clock().nanos() - startedNanos > RELOAD_PAUSES.max().toNanos();
          int next = isNew ? 1 : failures + 1;
          host.tasks().start("reload-" + partition.name(), () -> reload(shard, partition, next));
        });
  }

  /// Reloads a partition after a delay. Unreadable data may have been repaired from another replica
  /// by then. If an append failed, the state in memory was ahead of the log.
  private void reload(Shard<M> failed, LedPartition partition, int failures)
      throws InterruptedException {
    host.clock().sleep(RELOAD_PAUSES.after(failures));
    Shard<M> next = newShard(partition);
    if (shards.replace(partition.name().partition(), failed, next)) {
      failed.close();
      start(next, partition, !failed.wasLoaded(), failures);
    }
  }

  /// Called when this node stops leading a partition; does nothing if it was not the leader.
  public void resign(int partition) {
    Shard<M> shard = shards.remove(partition);
    if (shard != null) {
      shard.close();
    }
  }

  /// The partition that `key` belongs to, by Kafka's rule.
  ///
  /// Throws [CoordinatorException] with `COORDINATOR_NOT_AVAILABLE` if the topic does not exist.
  public int partitionFor(String key) throws CoordinatorException {
    int count =
        metadata
            .committed()
            .topic(topic)
            .map(found -> found.partitions().size())
            .orElseThrow(
                () ->
                    new CoordinatorException(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE,
                        "there is no topic " + topic + " yet"));
    return partitionFor(key, count);
  }

  /// The partition that `key` belongs to in a topic with `count` partitions.
  public static int partitionFor(String key, int count) {
    int hash = key.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % count;
  }

  /// Submits a command to the partition of `key`. Blocks only if many records are uncommitted.
  ///
  /// Throws [CoordinatorException] if this node does not lead that partition, or if it is loading
  /// or has failed.
  public <A> Answer<A> submit(String key, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    return submitTo(partitionFor(key), command);
  }

  /// Like [#submit], for a partition.
  public <A> Answer<A> submitTo(int partition, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    Shard<M> shard = shards.get(partition);
    if (shard == null) {
      throw new CoordinatorException(
          ErrorCode.NOT_COORDINATOR, topic + "-" + partition + " is not led by this broker");
    }
    return shard.submit(command);
  }

  /// Like [#submit], for a read-only command. If this broker has lost contact with the controller,
  /// another one may lead and the state here may be stale, so this throws [CoordinatorException]
  /// with `NOT_COORDINATOR`.
  public <A> Answer<A> ask(String key, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    return ask(partitionFor(key), command);
  }

  /// Like [#ask(String, Command)], for a partition.
  public <A> Answer<A> ask(int partition, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    if (!confirmLeadership(partition)) {
      throw new CoordinatorException(
          ErrorCode.NOT_COORDINATOR, topic + "-" + partition + " may be led by another broker");
    }
    return submitTo(partition, command);
  }

  private boolean confirmLeadership(int partition) throws InterruptedException {
    Shard<M> shard = shards.get(partition);
    return shard == null || shard.confirmLeadership();
  }

  /// Returns the error to send for a request about `key` that was rejected with `error`. That is
  /// `NOT_COORDINATOR` if another broker may have taken over, and have newer state.
  public ErrorCode refusal(String key, ErrorCode error)
      throws CoordinatorException, InterruptedException {
    return confirmLeadership(partitionFor(key)) ? error : ErrorCode.NOT_COORDINATOR;
  }

  /// Submits a command to every partition that this node leads, in partition order.
  public <A> List<Answer<A>> submitToAll(Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    // Skip partitions that have moved: the client asks their new leader too.
    return submitToAll(command, error -> error == ErrorCode.NOT_COORDINATOR);
  }

  /// Like [#submitToAll], but skips partitions that are loading.
  public <A> List<Answer<A>> submitToLoaded(Command<M, A> command) throws InterruptedException {
    try {
      return submitToAll(command, _ -> true);
    } catch (CoordinatorException e) {
      throw new IllegalStateException(e); // every error is skipped
    }
  }

  private <A> List<Answer<A>> submitToAll(Command<M, A> command, Predicate<ErrorCode> isLeftOut)
      throws CoordinatorException, InterruptedException {
    List<Answer<A>> answers = new ArrayList<>();
    for (Shard<M> shard : shards.values()) {
      try {
        answers.add(shard.submit(command));
      } catch (CoordinatorException e) {
        if (!isLeftOut.test(e.error())) {
          throw e;
        }
      }
    }
    return answers;
  }

  @Override
  public void onImage(ImageDelta delta) {
    for (Shard<M> shard : shards.values()) {
      try {
        shard.decide((machine, now) -> machine.onMetadata(delta, now));
      } catch (CoordinatorException e) {
        // A shard that is still loading reads the metadata when it begins.
        LOG.debug("{} is not notified of a metadata change: {}", topic, e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    if (timerTask != null) {
      timerTask.cancel();
    }
    shards.values().forEach(Shard::close);
    shards.clear();
  }
}
