package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.SimulatedBroker;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Requests that the network delays. They reach the broker seconds later on connections of their
/// own, when the sender has long since retried, given up or died; or together with a later request
/// that they should have preceded.
final class LateRequests {
  private static final int MAX_RESPONSE = 16 << 20;

  /// The version of EndTxn and TxnOffsetCommit from which each transaction has its own epoch.
  static final int FIRST_OF_KIP_890 = 5;

  private final SimulatedHost limbo;
  private final ConnectionPool pool;
  private final int oneIn;
  private final int maxDelayMs;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition freed = lock.newCondition();
  private int frees;
  private int delivered;

  /// One in `oneIn` requests is late.
  LateRequests(SimulatedHost limbo, int oneIn, int maxDelayMs) {
    this.limbo = limbo;
    this.pool = new ConnectionPool(limbo, limbo.name(), MAX_RESPONSE);
    this.oneIn = oneIn;
    this.maxDelayMs = maxDelayMs;
  }

  /// The tap that delays some of a client's requests.
  Tap tap() {
    Set<String> cutOff = new HashSet<>();
    return exchange -> {
      switch (exchange.request()) {
        case ProduceRequest _ -> {
          // The late request is the original, or a duplicate.
          if (takes(exchange) && limbo.entropy().nextInt(2) == 0) {
            exchange.lose();
          }
        }
        case TxnOffsetCommitRequest commit -> delay(exchange, commit.transactionalId(), cutOff);
        case EndTxnRequest end -> {
          if (limbo.entropy().nextInt(2) == 0) {
            free();
          }
          delay(exchange, end.transactionalId(), cutOff);
        }
        case InitProducerIdRequest init -> cutOff.remove(init.transactionalId());
        default -> {}
      }
    };
  }

  /// Before KIP-890 a late request can enter the next transaction of the same epoch, and no broker
  /// can prevent that. So the retries are lost, too, until the client asks for a new epoch.
  ///
  /// @param cutOff the transactional ids whose retries are lost
  private void delay(Exchange exchange, String transactionalId, Set<String> cutOff) {
    if (cutOff.contains(transactionalId) || takes(exchange)) {
      exchange.lose();
      if (exchange.version() < FIRST_OF_KIP_890) {
        cutOff.add(transactionalId);
      }
    }
  }

  /// Returns whether the request will be delivered late.
  private boolean takes(Exchange exchange) {
    if (limbo.entropy().nextInt(oneIn) != 0) {
      return false;
    }
    limbo
        .tasks()
        .start(
            "late " + exchange.api(),
            () -> deliver(exchange.api(), exchange.version(), exchange.request()));
    return true;
  }

  /// How many have arrived.
  int delivered() {
    return delivered;
  }

  /// Releases all delayed requests, because a client is about to end a transaction.
  private void free() {
    lock.lock();
    try {
      frees++;
      freed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void deliver(ApiKey api, int version, ApiMessage request) throws InterruptedException {
    await(limbo.clock().deadlineIn(Duration.ofMillis(limbo.entropy().nextInt(maxDelayMs))));
    limbo.clock().sleep(Duration.ofNanos(limbo.entropy().nextInt(3_000_000)));
    try (ApiConnection connection = pool.connect(SimulatedBroker.ADDRESS, Deadline.NEVER)) {
      connection.call(api, (short) version, request, Deadline.NEVER);
      delivered++;
    } catch (IOException e) {
      // The broker is down: this request stays lost.
    }
  }

  private void await(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      int before = frees;
      while (frees == before && !limbo.clock().isPast(deadline)) {
        limbo.clock().await(lock, freed, deadline);
      }
    } finally {
      lock.unlock();
    }
  }
}
