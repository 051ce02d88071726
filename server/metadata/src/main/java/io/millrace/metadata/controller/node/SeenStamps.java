package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.protocol.message.RecordedStamp;
import java.util.List;

/// The stamps of a running broker that it has seen in the metadata. They never decrease during one
/// registration, so metadata that lack them come from a backup, however far their log has grown
/// since. As a command, it returns [#areMissingIn] for the controller's metadata.
public record SeenStamps(int brokerId, long brokerEpoch, List<RecordedStamp> stamps)
    implements UrgentCommand<Boolean> {
  /// Has no stamps unless the image has that registration.
  public static SeenStamps in(ClusterImage image, int brokerId, long brokerEpoch) {
    boolean isCurrent =
        image.broker(brokerId).filter(each -> each.epoch() == brokerEpoch).isPresent();
    List<DirectoryStatus> directories =
        isCurrent ? image.nodes().storageOf(brokerId).directories() : List.of();
    return new SeenStamps(
        brokerId,
        brokerEpoch,
        directories.stream().map(each -> new RecordedStamp(each.id(), each.stamp())).toList());
  }

  public boolean areMissingIn(ClusterImage image) {
    BrokerStorage recorded = image.nodes().storageOf(brokerId);
    Broker removed = image.nodes().removed().get(brokerId);
    // The snapshot of an earlier version may have no stamps.
    boolean areReplaced =
        (removed != null && removed.epoch() >= brokerEpoch)
            || image
                .broker(brokerId)
                .filter(now -> now.epoch() > brokerEpoch || recorded.directories().isEmpty())
                .isPresent();
    return !areReplaced
        && stamps.stream().anyMatch(each -> each.stamp() > recorded.stamp(each.directory()));
  }

  @Override
  public Decision<Boolean> decide(Situation situation) {
    return Decision.unchanged(areMissingIn(situation.image()));
  }
}
