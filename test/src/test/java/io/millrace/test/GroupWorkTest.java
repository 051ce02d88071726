package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.fetch.FetchSettings;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.Reset;
import io.millrace.client.internal.group.FixedPartitions;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.Membership;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.internal.work.GroupWork;
import io.millrace.client.internal.work.Handler;
import io.millrace.client.internal.work.WorkSettings;
import io.millrace.client.produce.Acks;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Order;
import io.millrace.client.work.Retry;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.record.Compression;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The offsets committed for partitions that change while they are consumed. Nothing is committed
/// until a partition is revoked.
@MillraceTest
@Timeout(300)
final class GroupWorkTest {
  private static final TopicPartition NEWS = new TopicPartition("news", 0);
  private static final Duration LONG = Duration.ofMinutes(5);

  private final JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
  private final TestClock clock = new TestClock(host.clock());
  private final BlockingQueue<Long> handled = new LinkedBlockingQueue<>();
  private TestBroker broker;
  private Cluster cluster;
  private Fetcher fetcher;

  @BeforeEach
  void connect(TestBroker shared) {
    broker = shared;
    makeNews(5);
    cluster =
        new Cluster(
            host.with(clock),
            new ClusterSettings(
                List.of(Net.Endpoint.parse(broker.bootstrap())),
                "workers",
                LONG,
                false,
                ClientSecurity.NONE));
    fetcher = new Fetcher(cluster, new FetchSettings(true, 1 << 20, ""), Reset.START);
  }

  @AfterEach
  void disconnect() {
    cluster.close();
  }

  private void makeNews(int records) {
    broker.client().admin().topics().create(NewTopic.of("news"));
    try (Client client = Client.connect(broker.bootstrap())) {
      for (int i = 0; i < records; i++) {
        client.topic("news").send("key", "value");
      }
    }
  }

  /// Recreates the topic, and waits until the metadata shows it.
  private void makeNewsAnew() throws InterruptedException {
    Uuid old = cluster.metadata().view().topicId("news");
    broker.client().admin().topics().delete("news");
    makeNews(8);
    while (Set.of(old, Uuid.ZERO).contains(cluster.metadata().view().topicId("news"))) {
      cluster.metadata().refresh();
      host.clock().sleep(Duration.ofMillis(1));
    }
  }

  private GroupWork work(Handler handler) {
    return work(Set.of(NEWS), handler);
  }

  private GroupWork work(Set<TopicPartition> partitions, Handler handler) {
    Offsets offsets = new Offsets(cluster, true);
    GroupWork work =
        GroupWork.of(
            new GroupWork.Parts(
                cluster,
                fetcher,
                new GroupOffsets(cluster, "readers"),
                (fresh, deadline) -> offsets.onceUntil(deadline).start(fresh),
                (_, failure) -> failure.printStackTrace(),
                null),
            new WorkSettings(Order.KEY, 1, Retry.FOREVER, false, LONG, LONG),
            handler);
    work.join(owner -> new FixedPartitions(partitions, owner));
    return work;
  }

  private interface Task {
    void run(StoredRecord<byte[], byte[]> record) throws Exception;
  }

  private Handler handler(Task task) {
    return new Handler() {
      @Override
      public void handle(StoredRecord<byte[], byte[]> record) throws Exception {
        task.run(record);
        handled.add(record.offset());
      }

      @Override
      public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {}
    };
  }

  private Map<TopicPartition, Long> committed() {
    return broker.client().admin().groups().offsets("readers");
  }

  private void awaitHandled(long offset) throws InterruptedException {
    while (handled.take() != offset) {
      // Skip the earlier ones.
    }
  }

  /// Like a leader whose host has lost power but is still in the metadata.
  @Test
  void aLeaderThatHangsDoesNotHoldUpTheGroup() throws Exception {
    broker.delay(ApiKey.LIST_OFFSETS, LONG, 1);
    FutureTask<GroupWork> working = new FutureTask<>(() -> work(handler(_ -> {})));
    Thread.ofPlatform().daemon().start(working);
    while (broker.faultsLeft() > 0) {
      Thread.onSpinWait();
    }
    clock.advance(Duration.ofSeconds(2));
    try (GroupWork _ = working.get()) {
      awaitHandled(4);
    }
    broker.advance(LONG);
  }

  /// The group may revoke a partition before its fetcher learns that the topic was recreated.
  @Test
  void offsetsOfADeletedTopicAreNotCommittedForTheNextOne() throws Exception {
    try (GroupWork work = work(handler(_ -> {}))) {
      awaitHandled(4);
      fetcher.close();
      broker.client().admin().topics().delete("news");
      makeNews(8);
      work.revoked(Set.of(NEWS));
      assertThat(committed()).doesNotContainEntry(NEWS, 5L);
    }
  }

  /// Without an offset, the next owner might start at the end.
  @Test
  void whoGivesBackATopicThatWasMadeAnewHasTheNextOwnerBeginAtItsStart() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (GroupWork work =
        work(
            handler(
                record -> {
                  if (record.offset() == 4) {
                    begun.countDown();
                    end.await();
                  }
                }))) {
      begun.await();
      makeNewsAnew();
      Thread giving = Thread.ofPlatform().start(() -> work.revoked(Set.of(NEWS)));
      while (!work.partitions().isEmpty()) {
        Thread.onSpinWait();
      }
      end.countDown();
      giving.join();
      assertThat(committed()).containsEntry(NEWS, 0L);
    }
  }

  /// The recreated topic's position needs an offset fetch. The other partitions must be committed
  /// even if that fails, because their next owner starts at the committed offset.
  @Test
  void whatIsDoneIsCommittedAlthoughTheGroupDoesNotSayWhereAnotherPartitionBegins()
      throws Exception {
    TopicPartition other = new TopicPartition("other", 0);
    broker.client().topic("other").send("key", "value");
    try (GroupWork work = work(Set.of(NEWS, other), handler(_ -> {}))) {
      for (int i = 0; i < 6; i++) {
        assertThat(handled.take()).isNotNull();
      }
      fetcher.close();
      makeNewsAnew();
      broker.delay(ApiKey.OFFSET_FETCH, LONG, 1);
      Thread giving = Thread.ofPlatform().daemon().start(() -> work.revoked(Set.of(NEWS, other)));
      while (broker.faultsLeft() > 0) {
        Thread.onSpinWait();
      }
      clock.advance(LONG.multipliedBy(2));
      giving.join();
      assertThat(committed()).containsEntry(other, 1L);
    }
    broker.advance(LONG);
  }

  /// The previous owner may have committed more after this one fetched its start offset.
  @Test
  void whatWasDeletedIsNotCommittedBehindWhatIsDone() throws Exception {
    broker.client().admin().groups().seek("exact", Map.of(NEWS, 2L));
    broker.client().admin().topics().trim(Map.of(NEWS, 4L));
    broker.delay(ApiKey.INIT_PRODUCER_ID, LONG, 1);
    BlockingQueue<Map<TopicPartition, Long>> seen = new LinkedBlockingQueue<>();
    try (Client client = Client.connect(broker.bootstrap());
        Subscription _ =
            exactly(
                client,
                (record, _) -> {
                  handled.add(record.offset());
                  seen.add(client.admin().groups().offsets("exact"));
                })) {
      while (broker.faultsLeft() > 0) {
        Thread.onSpinWait();
      }
      broker.client().admin().groups().seek("exact", Map.of(NEWS, 5L));
      broker.advance(LONG);
      client.topic("news").send("key", "value");
      assertThat(handled.take()).isEqualTo(5);
      assertThat(seen.take()).as("the commit before the new record").containsEntry(NEWS, 5L);
    }
  }

  private Subscription exactly(
      Client client, Consumption.TransactionalHandler<String, String> how) {
    return client.topic("news").consume("exact").partitions(List.of(0)).startExactlyOnce(how);
  }

  /// The crash is between the offset commit and the end of its transaction. The coordinator
  /// withholds the offset while that is open.
  @Test
  void whoTakesOverFromACrashEndsItsTransaction() throws Exception {
    ProduceSettings settings =
        new ProduceSettings(Acks.ALL, Compression.NONE, 1 << 14, 1 << 20, LONG);
    try (TransactionalProducer crashed =
            new TransactionalProducer(cluster, settings, "exact-" + NEWS, LONG);
        Client client = Client.connect(broker.bootstrap())) {
      crashed.begin();
      crashed.commitOffsets("exact", Membership.Member.NONE, Map.of(NEWS, 3L));
      try (Subscription _ = exactly(client, (record, _) -> handled.add(record.offset()))) {
        assertThat(handled.take()).isZero();
        awaitHandled(4);
      }
    }
  }

  @Test
  void readersWaitNoLongerThanTenSecondsForWhatACrashLeavesOpen() throws Exception {
    CountDownLatch isOpen = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (Client client = Client.connect(broker.bootstrap())) {
      Topic<String, String> ledger = client.topic("ledger");
      try (Subscription _ =
          exactly(
              client,
              (_, transaction) -> {
                transaction.send(ledger, "a", "left open").join();
                isOpen.countDown();
                end.await();
              })) {
        isOpen.await();
        try {
          ledger.send("a", "after it");
          broker.advance(Duration.ofSeconds(10));
          assertThat(broker.records("ledger", 1)).extracting("value").containsExactly("after it");
        } finally {
          end.countDown();
        }
      }
    }
  }

  /// The first transaction is aborted, and the retry gets a longer timeout.
  @Test
  void aSlowHandlerGetsTheTimeThatItNeeds() throws Exception {
    ClientSettings settings = ClientSettings.of(broker.bootstrap()).requestTimeout(LONG);
    try (Client client = Client.on(host.with(clock), settings)) {
      Topic<String, String> ledger = client.topic("ledger");
      try (Subscription _ =
          client
              .topic("news")
              .consume("exact")
              .partitions(List.of(0))
              .retry(Retry.FOREVER.times(1))
              .leaveOut()
              .startExactlyOnce(
                  (record, transaction) -> {
                    if (record.offset() == 4) {
                      transaction.send(ledger, "a", "slow").join();
                      clock.advance(Duration.ofSeconds(35));
                      broker.advance(Duration.ofSeconds(35));
                    }
                  })) {
        assertThat(broker.records("ledger", 1)).extracting("value").containsExactly("slow");
      }
    }
  }

  /// The retry backoff can last a minute.
  @Test
  void whoIsClosedDoesNotWaitToTryAgain() throws Exception {
    CountDownLatch hasFailed = new CountDownLatch(1);
    long begun;
    try (Client client = Client.on(host.with(clock), ClientSettings.of(broker.bootstrap()));
        Subscription _ =
            client
                .topic("news")
                .consume("exact")
                .partitions(List.of(0))
                .retry(Retry.exponential(LONG, LONG))
                .startExactlyOnce(
                    (_, _) -> {
                      hasFailed.countDown();
                      throw new IllegalStateException("not now");
                    })) {
      hasFailed.await();
      begun = System.nanoTime();
    }
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(30));
  }

  /// Starts groups at an offset that does not exist, and waits until they have committed
  /// everything. Returns the offsets that each has handled.
  private List<List<Long>> readFrom(long offset) {
    List<String> groups = List.of("readers", "exact");
    groups.forEach(group -> broker.client().admin().groups().seek(group, Map.of(NEWS, offset)));
    List<Long> exact = new CopyOnWriteArrayList<>();
    try (Client client = Client.connect(broker.bootstrap());
        GroupWork work = work(handler(_ -> {}));
        Subscription _ =
            client
                .topic("news")
                .consume("exact")
                .partitions(List.of(0))
                .startExactlyOnce((record, _) -> exact.add(record.offset()))) {
      while (!groups.stream()
          .allMatch(group -> broker.client().admin().groups().offsets(group).containsValue(5L))) {
        work.commitDone();
      }
    }
    return List.of(List.copyOf(handled), exact);
  }

  /// As after the election of a leader that lacks some records.
  @Test
  void whatTakesThePlaceOfALostEndIsHandledAndCommitted() {
    assertThat(readFrom(8)).containsOnly(List.of(0L, 1L, 2L, 3L, 4L));
  }

  /// Otherwise the deleted records would count as lag until the next record arrives.
  @Test
  void whatWasDeletedBeforeItWasReadCountsAsDone() {
    broker.client().admin().topics().trim(Map.of(NEWS, 5L));
    assertThat(readFrom(2)).containsOnly(List.of());
  }
}
