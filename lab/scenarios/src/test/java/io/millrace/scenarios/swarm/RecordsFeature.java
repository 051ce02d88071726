package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.metadata.ConfigResource;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Entry;
import io.millrace.scenarios.oracle.Ledger;
import io.millrace.scenarios.oracle.ReplicaStart;
import io.millrace.scenarios.oracle.TopicAudit;
import io.millrace.scenarios.oracle.TopicKind;
import io.millrace.simulator.SimulatedHost;
import io.millrace.workloads.Calls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plain, compacted and transactional records, and the audit of every topic in the [Ledger].
final class RecordsFeature implements Feature {
  private static final long OLD_MS = Duration.ofDays(6).toMillis();
  private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(3);
  private static final int KEYS = 8;

  private final World world;
  private final Dice dice;
  private final List<String> names = new ArrayList<>(List.of("plain0"));
  private final boolean hasTransactions;

  /// The age of the records of this shift, if the run fills its topics with old data.
  private Duration age;

  /// A transaction that is aborted on purpose.
  private static final class GivenUp extends Exception {
    private static final long serialVersionUID = 1;
  }

  RecordsFeature(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.hasTransactions = dice.percent(50);
    this.age = Duration.ofDays(dice.percent(50) ? 6 : 0);
    Stream.of("plain1", "keyed0", "keyed1").filter(_ -> dice.percent(45)).forEach(names::add);
  }

  @Override
  public void setUp() {
    names.forEach(name -> world.ensure(name, dice));
  }

  @Override
  public SortedMap<String, SimulatedProgram.Body> programs() {
    SortedMap<String, SimulatedProgram.Body> programs = new TreeMap<>();
    programs.put("producer", this::produce);
    if (hasTransactions) {
      programs.put("transactions1", this::transact);
      programs.put("transactions2", this::transact);
    }
    return programs;
  }

  /// Old records let a retention of days remove some records, and no others.
  private Entry newEntry(String topic, List<Entry> together) {
    long timestampMs = world.wallMs() - (dice.percent(2) ? OLD_MS : age.toMillis());
    boolean isKeyed = TopicKind.of(topic).orElseThrow() == TopicKind.KEYED;
    boolean sharesKey =
        isKeyed || (TopicKind.of(topic).orElseThrow() == TopicKind.JOBS && dice.percent(50));
    // Keys change over time, so that the last word on some is a tombstone.
    String key = "k" + (dice.between(0, KEYS) + world.nanos() / 1_000_000_000);
    return world
        .ledger()
        .add(sharesKey ? key : null, isKeyed && dice.percent(25), timestampMs, together);
  }

  private NewRecord<String, String> toRecord(String topic, Entry entry) {
    boolean isScheduled = TopicKind.of(topic).orElseThrow() == TopicKind.JOBS && dice.percent(10);
    if (!isScheduled) {
      return entry.toRecord();
    }
    entry.deliveryMs = world.wallMs() + dice.between(0, 4_000);
    return entry.toRecord().withDeliveryTime(Instant.ofEpochMilli(entry.deliveryMs));
  }

  private void produce(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    Set<Entry> withoutResult = new LinkedHashSet<>();
    try (Client client = world.site().connect(host, world.ledger().tap(), world.lostResponses())) {
      while (!stopped.getAsBoolean()) {
        for (String topic : dice.tryPick(world.topics("")).stream().toList()) {
          for (int i = dice.between(1, 4); i > 0; i--) {
            Entry entry = newEntry(topic, new ArrayList<>());
            withoutResult.add(entry);
            client
                .topic(topic)
                .sendAsync(
                    toRecord(topic, entry),
                    (receipt, failure) -> {
                      withoutResult.remove(entry);
                      entry.isRefused = provesAbsence(failure);
                      acknowledge(host, client, entry, receipt);
                    });
          }
        }
        host.clock().sleep(dice.millis(0, 100));
      }
    }
    Checks.require(
        withoutResult.isEmpty(), () -> "a closed client has run no callback for " + withoutResult);
  }

  private static boolean provesAbsence(@Nullable ClientException failure) {
    return failure instanceof ClientException.Refused
        || (failure instanceof ClientException.TimedOut late && !late.mayHaveHappened());
  }

  private void acknowledge(
      SimulatedHost host, Client client, Entry entry, @Nullable Receipt receipt) {
    if (receipt != null) {
      Calls.judge(host, () -> world.ledger().acknowledge(entry, receipt, client));
    }
  }

  private void transact(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    Tap protocol = dice.percent(30) ? ProductClients.TRANSACTIONS_V1 : ProductClients.NEWEST;
    List<Entry> sent = new ArrayList<>();
    try (Client client = world.site().connect(host, protocol, world.ledger().tap())) {
      while (!stopped.getAsBoolean()) {
        try (Transactions transactions = client.transactions(host.name(), TRANSACTION_TIMEOUT)) {
          while (!stopped.getAsBoolean()) {
            transact(host, client, transactions, sent);
            host.clock().sleep(dice.millis(0, 400));
          }
        } catch (ClientException e) {
          host.clock().sleep(dice.millis(0, 200));
        }
      }
    }
  }

  /// @param sent the records of this producer, to which those of this transaction are added
  private void transact(
      SimulatedHost host, Client client, Transactions transactions, List<Entry> sent)
      throws InterruptedException {
    List<Entry> previous = List.copyOf(sent);
    List<Entry> together = new ArrayList<>();
    List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
    try {
      transactions.run(
          transaction -> {
            for (int i = dice.between(1, 4); i > 0 && !world.topics("").isEmpty(); i--) {
              String topic = dice.pick(world.topics(""));
              Entry entry = newEntry(topic, together);
              world.ledger().noteTransactional(entry, topic);
              sent.add(entry);
              receipts.add(transaction.send(client.topic(topic), toRecord(topic, entry)));
              var _ =
                  receipts
                      .getLast()
                      .thenAccept(receipt -> onWritten(host, entry, receipt, previous));
            }
            host.clock().sleep(dice.percent(10) ? dice.millis(0, 2_000) : dice.millis(0, 30));
            if (dice.percent(20)) {
              throw new GivenUp();
            }
          });
    } catch (GivenUp | ClientException.Aborted e) {
      together.forEach(each -> each.isAborted = true);
      return;
    } catch (InterruptedException | ClientException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError("a transaction failed in a way that no fault explains", e);
    }
    for (int i = 0; i < together.size(); i++) {
      world.ledger().acknowledge(together.get(i), receipts.get(i).join(), client);
    }
  }

  private void onWritten(SimulatedHost host, Entry entry, Receipt receipt, List<Entry> previous) {
    // A transaction gets no record in before the previous ones have their markers.
    world.ledger().noteMarkers(previous);
    Calls.judge(host, () -> world.ledger().locate(entry, receipt));
  }

  @Override
  public void audit() {
    age = age.isZero() ? age : age.minusDays(2);
    checkRecords();
  }

  private void checkRecords() {
    List<ReplicaStart> starts = ReplicaStart.allOf(world.site().cluster());
    List<TopicAudit> audits =
        world.topics("").stream().map(name -> TopicReader.read(world, world.site(), name)).toList();
    world.attend();
    world.ledger().settle(audits);
    audits.forEach(audit -> starts.forEach(audit::checkReplica));
  }

  @Override
  public Runnable beforeRestart() {
    Runnable isSame = Feature.super.beforeRestart();
    return () -> {
      isSame.run();
      checkRecords();
    };
  }

  @Override
  public String observe() {
    return world.ask(
        "describe the topics",
        client -> {
          StringBuilder text = new StringBuilder();
          for (String name : world.topics("")) {
            TopicView topic = client.describe(name);
            text.append(topic.id())
                .append(topic.partitions().size())
                .append(world.image().config(ConfigResource.topic(name)));
          }
          return text.toString();
        });
  }
}
