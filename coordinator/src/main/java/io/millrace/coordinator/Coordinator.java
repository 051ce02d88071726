package io.millrace.coordinator;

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

  /// After this time, a partition that failed is loaded again. The time doubles with each failure.
  private static final Duration RELOAD_PAUSE = Duration.ofSeconds(1);

  /// The longest of these times. Whoever was in service for longer has got over earlier failures.
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  /// How soon machines are asked to make room once the budget is tight.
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

  /// The heap that all machines may take. It has no limit until one is set.
  public StateBudget budget() {
    return budget;
  }

  private Shard<M> newShard(LedPartition partition) {
    return new Shard<>(host, partition, schemas, timers, factory, budget, this::makeRoomSoon);
  }

  /// All machines are asked, because the one that needs room may have nothing to give.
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
        LOG.debug("A partition of {} makes no room: {}", topic, e.getMessage());
      }
    }
  }

  /// The partitions that are led here, in order.
  public List<Integer> partitions() {
    return List.copyOf(shards.keySet());
  }

  /// Begins to let timers fire.
  public void start() {
    timerTask = host.tasks().start("timers-" + topic, this::runTimers);
  }

  private void runTimers() throws InterruptedException {
    while (true) {
      timers.takeDue().fire();
    }
  }

  /// This node leads a partition of the topic: its state is loaded, in the background.
  public void lead(LedPartition partition) {
    Shard<M> shard = newShard(partition);
    Shard<M> before = shards.put(partition.name().partition(), shard);
    if (before != null) {
      before.close();
    }
    start(shard, partition, false, RELOAD_PAUSE);
  }

  private void start(Shard<M> shard, LedPartition partition, boolean isRepeated, Duration pause) {
    long startedNanos = host.clock().nanos();
    shard.start(
        isRepeated,
        () -> {
          boolean isNew = host.clock().nanos() - startedNanos > LONGEST_PAUSE.toNanos();
          Duration next = isNew ? RELOAD_PAUSE : pause;
          host.tasks().start("reload-" + partition.name(), () -> reload(shard, partition, next));
        });
  }

  /// Loads a partition again after a pause. What could not be read may have been repaired from
  /// another replica. If an append failed, the state in memory was ahead of the log.
  private void reload(Shard<M> failed, LedPartition partition, Duration pause)
      throws InterruptedException {
    host.clock().sleep(pause);
    Shard<M> next = newShard(partition);
    if (shards.replace(partition.name().partition(), failed, next)) {
      failed.close();
      Duration longer = pause.multipliedBy(2);
      start(
          next,
          partition,
          !failed.wasLoaded(),
          longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE);
    }
  }

  /// This node does not lead a partition any more; nothing happens if it did not.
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
    int hash = key.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % count;
  }

  /// Has a command decided that is about `key`. Waits only if much waits to be committed.
  ///
  /// Throws [CoordinatorException] if that partition is not led here, is being loaded or has
  /// failed.
  public <A> Answer<A> submit(String key, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    return submitTo(partitionFor(key), command);
  }

  /// As [#submit], for a partition.
  public <A> Answer<A> submitTo(int partition, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    Shard<M> shard = shards.get(partition);
    if (shard == null) {
      throw new CoordinatorException(
          ErrorCode.NOT_COORDINATOR, topic + "-" + partition + " is not led by this broker");
    }
    return shard.submit(command);
  }

  /// As [#submit], for a command that only asks. Others may have changed the answer if the
  /// controller does not hear of this broker: then another may lead, and [CoordinatorException]
  /// says `NOT_COORDINATOR`.
  public <A> Answer<A> ask(String key, Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    int partition = partitionFor(key);
    if (!isCurrent(partition)) {
      throw new CoordinatorException(
          ErrorCode.NOT_COORDINATOR, topic + "-" + partition + " may be led by another broker");
    }
    return submitTo(partition, command);
  }

  private boolean isCurrent(int partition) {
    Shard<M> shard = shards.get(partition);
    return shard == null || shard.isCurrent();
  }

  /// What to tell somebody whose request about `key` was refused with `error`: that another broker
  /// may know better, if the controller does not hear of this one.
  public ErrorCode refusal(String key, ErrorCode error) throws CoordinatorException {
    return isCurrent(partitionFor(key)) ? error : ErrorCode.NOT_COORDINATOR;
  }

  /// Has a command decided by every partition that is led here, in the order of their numbers.
  public <A> List<Answer<A>> submitToAll(Command<M, A> command)
      throws CoordinatorException, InterruptedException {
    // What another broker has by now, it is asked for as well.
    return submitToAll(command, error -> error == ErrorCode.NOT_COORDINATOR);
  }

  /// As [#submitToAll], without the partitions that are being loaded.
  public <A> List<Answer<A>> submitToLoaded(Command<M, A> command) throws InterruptedException {
    try {
      return submitToAll(command, _ -> true);
    } catch (CoordinatorException e) {
      throw new IllegalStateException(e); // every error is left out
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
        // One that is being loaded looks at the metadata when it begins.
        LOG.debug("{} is not told of a change of the metadata: {}", topic, e.getMessage());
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
