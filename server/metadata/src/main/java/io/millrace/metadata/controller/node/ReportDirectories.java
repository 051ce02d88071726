package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.partition.PartitionChange;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;

/// Records the log directory reports of brokers. Replicas in a newly impaired directory give up
/// leadership and leave the ISRs that they would stall, provided that other replicas are less
/// impaired ([PartitionChange]).
///
/// @param reports at most one per broker
public record ReportDirectories(List<Report> reports) implements UrgentCommand<Outcome> {
  /// The report of a broker. It is ignored if the broker has registered again since.
  public record Report(int brokerId, long brokerEpoch, List<DirectoryStatus> directories) {
    /// The statuses that add something to the image. A stamp never decreases, because heartbeats
    /// may be reordered.
    public List<DirectoryStatus> updates(ClusterImage image) {
      if (!BrokerEpoch.check(image, brokerId, brokerEpoch).isDone()) {
        return List.of();
      }
      BrokerStorage known = image.nodes().storageOf(brokerId);
      List<Uuid> online = image.broker(brokerId).orElseThrow().logDirs();
      List<DirectoryStatus> news = new ArrayList<>();
      for (DirectoryStatus each : directories) {
        long reported =
            each.stamp() == DirectoryStatus.TRUSTED ? DirectoryStatus.NO_STAMP : each.stamp();
        long stamp = Math.max(reported, known.stamp(each.id()));
        if (online.contains(each.id())
            && (stamp != known.stamp(each.id())
                || each.impairment() != known.impairment(each.id()))) {
          news.add(new DirectoryStatus(each.id(), stamp, each.impairment()));
        }
      }
      return news;
    }
  }

  @Override
  public Decision<Outcome> decide(Situation situation) {
    ClusterImage image = situation.image();
    List<MetadataRecord> records = new ArrayList<>();
    List<Integer> concerned = new ArrayList<>();
    for (Report report : reports) {
      List<DirectoryStatus> news = report.updates(image);
      if (!news.isEmpty()) {
        Broker broker = image.broker(report.brokerId()).orElseThrow();
        records.add(broker.change().directoryStates(DirectoryStatus.toMessages(news)).build());
        if (image.nodes().storageOf(broker.id()).differsInImpairment(news)) {
          concerned.add(broker.id());
        }
      }
    }
    if (!concerned.isEmpty()) {
      PartitionChanges changes = new PartitionChanges(situation.after(records));
      changes.all(
          partition ->
              partition.isr().size() > 1
                  && concerned.stream().anyMatch(partition::isLeaderOrInSync));
      records.addAll(changes.records());
    }
    return new Decision<>(records, Outcome.DONE);
  }
}
