package io.millrace.broker.transactions;

import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Clock;
import io.millrace.protocol.message.AllocateProducerIdsRequest;
import io.millrace.protocol.message.AllocateProducerIdsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reserves blocks of producer ids at the controller.
public final class ControllerProducerIds implements ProducerIds.BlockSource {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerProducerIds.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final int nodeId;
  private final LongSupplier brokerEpoch;
  private final ControllerChannel controller;
  private final Clock clock;

  /// @param brokerEpoch the epoch of this broker's registration, which may change
  public ControllerProducerIds(
      int nodeId, LongSupplier brokerEpoch, ControllerChannel controller, Clock clock) {
    this.nodeId = nodeId;
    this.brokerEpoch = brokerEpoch;
    this.controller = controller;
    this.clock = clock;
  }

  /// Every failure becomes the error that makes clients retry soon.
  @Override
  public ProducerIds.Reserved reserve() throws InterruptedException {
    AllocateProducerIdsRequest request =
        AllocateProducerIdsRequest.builder()
            .brokerId(nodeId)
            .brokerEpoch(brokerEpoch.getAsLong())
            .build();
    try {
      AllocateProducerIdsResponse response =
          (AllocateProducerIdsResponse)
              controller.send(
                  ApiKey.ALLOCATE_PRODUCER_IDS,
                  ApiKey.ALLOCATE_PRODUCER_IDS.highestStableVersion(),
                  request,
                  clock.deadlineIn(TIMEOUT));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error == ErrorCode.NONE && response.producerIdLen() > 0) {
        return new ProducerIds.Reserved.Block(response.producerIdStart(), response.producerIdLen());
      }
      LOG.warn("Cannot reserve producer ids: {}", error);
    } catch (ControllerUnavailableException e) {
      LOG.warn("Cannot reserve producer ids: {}", e.getMessage());
    }
    return new ProducerIds.Reserved.Failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  }
}
