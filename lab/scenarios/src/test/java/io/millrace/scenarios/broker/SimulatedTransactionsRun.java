package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.client.Client;
import io.millrace.client.record.StoredRecord;
import io.millrace.cluster.topics.StateTopics;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.replication.LedPartition;
import io.millrace.scenarios.workload.ProductOffsets;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.workloads.ProductPipeline;
import io.millrace.workloads.ProductPipeline.Flaw;
import io.millrace.workloads.ProductPipeline.Output;
import io.millrace.workloads.ProductProducer;
import io.millrace.workloads.ProductReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// Applications that read, process and write exactly once, while they die and are replaced, their
/// requests arrive late, coordinators move, and the broker stops and loses power.
///
/// Checks the broker's guarantees: idempotent producers' order, committed offsets, transactions
/// that end, exactly-once results; and no transaction is torn by a late request. The expected
/// output follows from the input log; the actual output is what a `read_committed` consumer gets.
public final class SimulatedTransactionsRun {
  private static final String INPUT = "input";
  private static final String OUTPUT = "output";
  private static final String AUDIT = "audit";
  private static final String GROUP = "pipeline";
  private static final int PARTITIONS = 2;

  /// The maximum delay of a request.
  private static final int LATEST_MS = 6_000;

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Ends a run that makes no progress.
  private static final long MAX_STEPS = 3_000_000;

  /// How long after its timeout a transaction may keep readers waiting.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Simulation simulation;
  private final SplittableRandom random;
  private final SimulatedBroker broker;
  private final SimulatedHost auditor;
  private final LateRequests late;
  private final CommitLedger ledger = new CommitLedger(GROUP);
  private final PartitionOwners owners;
  private final ClusterHistory history;
  private final ProductPipeline pipeline;
  private final Protocol protocol;
  private final boolean isVersion2;

  /// Two workers for each application. The first is the newest; the other may not know yet that it
  /// is replaced.
  private final List<List<SimulatedProgram>> applications = new ArrayList<>();

  /// The longest timeout that a worker has asked for.
  private int maxTimeoutMs;

  /// How applications share the input.
  private enum Protocol {
    NONE,
    CLASSIC,
    CONSUMER
  }

  private SimulatedTransactionsRun(Simulation simulation, Flaw flaw) {
    this.simulation = simulation;
    this.random = new SplittableRandom(simulation.seed());
    this.auditor = simulation.host("auditor");
    this.protocol = Protocol.values()[Math.floorMod(simulation.seed(), Protocol.values().length)];
    this.owners = new PartitionOwners(simulation);
    this.broker = SimulatedBroker.ofGroups(simulation, random.split(), PARTITIONS);
    this.late = new LateRequests(simulation.host("limbo"), 15, LATEST_MS);
    this.isVersion2 = simulation.seed() % 4 != 1;
    this.history = new ClusterHistory(simulation, List.of(INPUT), PARTITIONS);
    // All workers write to one partition of the audit, so their transactions interleave there.
    List<Output> outputs = List.of(new Output(OUTPUT, PARTITIONS), new Output(AUDIT, 1));
    this.pipeline = new ProductPipeline(GROUP, INPUT, history, outputs, flaw);
    for (int i = 0; i < PARTITIONS; i++) {
      applications.add(Arrays.asList(worker(i, "a"), worker(i, "b")));
    }
  }

  /// Runs seeds, one or a range: `1 5 100-200`.
  public static void main(String[] seeds) {
    SimulatedSeeds.run(seeds, SimulatedTransactionsRun::run);
  }

  /// Runs a seed and says what happened.
  public static SimulatedSeeds.Result run(long seed) {
    return run(seed, Flaw.NONE);
  }

  /// Runs a seed with applications that have a bug.
  public static SimulatedSeeds.Result run(long seed, Flaw flaw) {
    return SimulatedSeeds.replayable(
        SimulatedTransactionsTest.class,
        seed,
        () -> {
          try (Simulation simulation = new Simulation(seed).limitSteps(MAX_STEPS)) {
            return new SimulatedTransactionsRun(simulation, flaw).run();
          }
        });
  }

  private SimulatedSeeds.Result run() {
    broker.start();
    broker.create(auditor, GROUP, INPUT, OUTPUT, AUDIT);
    SimulatedProgram producer = new SimulatedProgram(simulation, "producer", this::produce);
    producer.start();
    applications.forEach(this::replaceWorker);
    int turns = 12 + random.nextInt(12);
    for (int turn = 0; turn < turns; turn++) {
      broker.pause(1_500);
      disturb();
    }
    stop(List.of(producer));
    finish();
    int operations = history.check();
    broker.moveAllCoordinators();
    broker.stop();
    return new SimulatedSeeds.Result(
        simulation.traceHash(),
        "%s v%d, %d operations, %d commits, %d states compared, %d late requests"
            .formatted(
                protocol,
                isVersion2 ? 2 : 1,
                operations,
                ledger.acknowledgedCommits(),
                broker.comparedStates(),
                late.delivered()));
  }

  private void produce(SimulatedHost host, BooleanSupplier stopped) throws InterruptedException {
    Client client = SimulatedBroker.CLIENTS.connect(host, new ProduceAudit(), late.tap());
    new ProductProducer(client, host, history).run(stopped, 400);
  }

  private SimulatedProgram worker(int index, String suffix) {
    List<Integer> partitions = protocol == Protocol.NONE ? List.of(index) : List.of();
    return new SimulatedProgram(
        simulation,
        "worker-" + index + suffix,
        (host, stopped) -> pipeline.run(connectWorker(host), host, partitions, stopped));
  }

  private Client connectWorker(SimulatedHost host) {
    return SimulatedBroker.CLIENTS.connect(
        host,
        ledger,
        owners.tap(host),
        new ProduceAudit(),
        this::watch,
        this::chooseProtocols,
        late.tap());
  }

  private void chooseProtocols(Exchange exchange) {
    if (protocol == Protocol.CLASSIC) {
      ProductClients.CLASSIC_GROUPS.sending(exchange);
    }
    if (!isVersion2) {
      ProductClients.TRANSACTIONS_V1.sending(exchange);
    }
  }

  private void watch(Exchange exchange) {
    if (exchange.request() instanceof InitProducerIdRequest init
        && init.transactionalId() != null) {
      maxTimeoutMs = Math.max(maxTimeoutMs, init.transactionTimeoutMs());
    }
    if (exchange.api() == ApiKey.END_TXN
        && (exchange.version() >= LateRequests.FIRST_OF_KIP_890) != isVersion2) {
      throw new AssertionError("the client uses the other version of transactions");
    }
  }

  /// Starts a worker. The previous one keeps running for a while, and competes with it.
  private void replaceWorker(List<SimulatedProgram> application) {
    application.getFirst().stopIn(Duration.ofMillis(random.nextInt(4_000)));
    Collections.reverse(application);
    application.getFirst().start();
  }

  private void disturb() {
    List<SimulatedProgram> application = applications.get(random.nextInt(applications.size()));
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5, 6, 7 -> {
        broker.moveCoordinator();
        fetchCommitted();
      }
      case 8, 9, 10, 11 -> {
        application.getFirst().kill();
        replaceWorker(application);
      }
      case 12, 13 -> replaceWorker(application);
      case 14, 15 -> broker.restart(random.nextBoolean());
      case 16 -> application.getFirst().suspend();
      case 17 -> pipeline.stall();
      default -> {}
    }
  }

  /// Lets the ledger check the committed offsets.
  private void fetchCommitted() {
    broker.audit(auditor, pipeline::committed, ProductOffsets.naming(history.partitions()), ledger);
  }

  private void stop(List<SimulatedProgram> programs) {
    programs.forEach(SimulatedProgram::stop);
    simulation.runUntil(() -> SimulatedProgram.haveEnded(programs), PATIENCE);
  }

  /// However the applications ended, no transaction blocks readers after the longest timeout. A
  /// transaction may begin as late as the last delayed request arrives.
  private void checkEverythingEnds() {
    simulation.runFor(GRACE.plusMillis(LATEST_MS).plusMillis(maxTimeoutMs));
    for (String topic : List.of(OUTPUT, AUDIT, StateTopics.OFFSETS)) {
      for (int index = 0; index < PARTITIONS; index++) {
        LedPartition partition = broker.partition(topic, index);
        if (partition.lastStableOffset() != partition.highWatermark()) {
          throw new AssertionError(
              "a transaction does not end: the last stable offset of %s is %d, its end %d"
                  .formatted(
                      partition.name(), partition.lastStableOffset(), partition.highWatermark()));
        }
      }
    }
  }

  /// All workers die, and new ones have to finish the input.
  private void finish() {
    List<SimulatedProgram> workers = applications.stream().flatMap(List::stream).toList();
    workers.forEach(SimulatedProgram::kill);
    checkEverythingEnds();
    applications.forEach(this::replaceWorker);
    List<StoredRecord<byte[], byte[]>> input = new ArrayList<>();
    broker.audit(
        auditor,
        client -> {
          input.addAll(new ProductReader(client, auditor, history, true).readAll());
          pipeline.awaitCommitted(client, auditor, input);
        },
        ledger);
    stop(workers);
    checkEverythingEnds();
    fetchCommitted();
    broker.audit(
        auditor,
        client -> {
          pipeline.check(client, auditor, input);
          for (String topic : List.of(INPUT, OUTPUT, AUDIT)) {
            LogAudit.check(auditor, topic, PARTITIONS);
          }
        });
    if (protocol != Protocol.NONE) {
      owners.requireProtocol(protocol == Protocol.CLASSIC);
    }
  }
}
