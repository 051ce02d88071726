package io.millrace.metadata.controller.node;

import io.millrace.metadata.Broker;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.Partition;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.controller.BrokerSessions;
import io.millrace.metadata.controller.config.IncrementalAlterConfigs;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.controller.partition.AssignReplicas;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Registers a new broker, or a new process of a known one, which has a different `incarnationId`.
/// The broker is fenced until [UnfenceBroker]. The caller has made sure that no other process runs
/// under its id ([BrokerSessions#register]).
///
/// @param features the feature levels that it supports, by name
/// @param proof evidence that its log directories are the ones that the cluster last saw
public record RegisterBroker(
    int brokerId,
    Uuid incarnationId,
    List<Broker.Endpoint> endpoints,
    Optional<String> rack,
    List<Uuid> logDirs,
    SortedMap<String, FeatureRange> features,
    StorageProof proof)
    implements UrgentCommand<RegisterBroker.Registration> {

  /// The epoch under which a broker is registered, -1 if it is not.
  ///
  /// @param rolledBack its log directories that are older than the state the cluster last saw
  public record Registration(Outcome outcome, long brokerEpoch, Set<Uuid> rolledBack) {
    public Registration(Outcome outcome, long brokerEpoch) {
      this(outcome, brokerEpoch, Set.of());
    }
  }

  /// For a broker that reports only the epoch of its last clean shutdown.
  public RegisterBroker(
      int brokerId,
      Uuid incarnationId,
      List<Broker.Endpoint> endpoints,
      Optional<String> rack,
      List<Uuid> logDirs,
      SortedMap<String, FeatureRange> features,
      long previousBrokerEpoch) {
    this(
        brokerId,
        incarnationId,
        endpoints,
        rack,
        logDirs,
        features,
        StorageProof.of(previousBrokerEpoch));
  }

  /// For a broker that reports neither features nor its last shutdown.
  public RegisterBroker(
      int brokerId,
      Uuid incarnationId,
      List<Broker.Endpoint> endpoints,
      Optional<String> rack,
      List<Uuid> logDirs) {
    this(
        brokerId,
        incarnationId,
        endpoints,
        rack,
        logDirs,
        Collections.unmodifiableSortedMap(new TreeMap<>()),
        -1);
  }

  @Override
  public Decision<Registration> decide(Situation situation) {
    ClusterImage image = situation.image();
    Optional<Broker> before = image.broker(brokerId);
    boolean isSame = before.isPresent() && before.get().incarnationId().equals(incarnationId);
    Broker broker =
        new Broker(
            brokerId,
            incarnationId,
            isSame ? before.get().epoch() : image.offset() + 1,
            List.copyOf(endpoints),
            rack,
            List.copyOf(logDirs),
            features,
            isSame
                ? before.get().state()
                : new Broker.State(
                    true, false, before.map(Broker::mode).orElse(BrokerMode.NORMAL)));
    Optional<Outcome> refusal =
        unsupportedFeature(image, broker)
            .or(() -> FeaturesInUse.refusal(image, brokerId, features))
            .or(() -> removal(image))
            .or(
                () ->
                    proof
                        .mismatch(brokerId, image)
                        .map(why -> Outcome.failed(ErrorCode.INVALID_REGISTRATION, why)));
    if (refusal.isPresent()) {
      return Decision.unchanged(new Registration(refusal.get(), -1));
    }
    BrokerStorage recorded = image.nodes().storageOf(brokerId);
    Set<Uuid> wentBack = proof.rolledBack(recorded);
    if (isSame && broker.equals(before.get())) {
      return Decision.unchanged(new Registration(Outcome.DONE, broker.epoch(), wentBack));
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        broker.toRecord(
            isSame ? recorded : proof.toRecord(recorded, id -> holdsReplicas(image, id))));
    if (!isSame) {
      records.addAll(SharedSettings.missing(situation.started(), situation.after(records).image()));
      records.addAll(restarted(situation.after(records), broker, before, wentBack));
      records.addAll(redeclared(situation.after(records), recorded));
      records.addAll(
          SkippedEpochs.above(
              proof.highestLeaderEpoch(), brokerId, situation.after(records).image()));
    }
    return new Decision<>(records, new Registration(Outcome.DONE, broker.epoch(), wentBack));
  }

  /// Changes shared settings as an operator would, with the consequences for elections.
  private static List<MetadataRecord> redeclared(Situation situation, BrokerStorage before) {
    List<IncrementalAlterConfigs.Edit> edits = new ArrayList<>();
    SharedSettings.redeclared(before.declared(), situation.image())
        .forEach(
            (name, value) ->
                edits.add(
                    new IncrementalAlterConfigs.Edit(
                        name, IncrementalAlterConfigs.EditKind.SET, value)));
    if (edits.isEmpty()) {
      return List.of();
    }
    var change = new IncrementalAlterConfigs.ConfigChange(ConfigResource.ALL_BROKERS, edits);
    return new IncrementalAlterConfigs(List.of(change), false).decide(situation).records();
  }

  /// Returns the refusal of a broker that has a directory of a removed one: it may have been down
  /// during its removal. With new directories, its id is free again.
  public Optional<Outcome> removal(ClusterImage image) {
    return Optional.ofNullable(image.nodes().removed().get(brokerId))
        .filter(last -> !Collections.disjoint(last.logDirs(), logDirs))
        .map(
            _ ->
                Outcome.failed(
                    ErrorCode.BROKER_ID_NOT_REGISTERED, "it was removed from the cluster"));
  }

  private boolean holdsReplicas(ClusterImage image, Uuid directory) {
    return image.topics().all().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .anyMatch(partition -> isIn(partition, Set.of(directory)));
  }

  private boolean isIn(Partition partition, Set<Uuid> directories) {
    Uuid named = partition.directory(brokerId);
    return directories.stream().anyMatch(id -> id.equals(named) || id.asUnusable().equals(named));
  }

  private static Optional<Outcome> unsupportedFeature(ClusterImage image, Broker broker) {
    for (Map.Entry<String, FeatureRange> feature : broker.features().entrySet()) {
      short level = image.features().level(feature.getKey());
      // A level below the range is accepted: the broker just supports more than the cluster uses.
      if (level > feature.getValue().max()) {
        return Optional.of(
            Outcome.failed(
                ErrorCode.UNSUPPORTED_VERSION,
                "Broker %d supports levels %s of %s, but the cluster uses level %d"
                    .formatted(broker.id(), feature.getValue(), feature.getKey(), level)));
      }
    }
    return Optional.empty();
  }

  /// Updates the partitions of a restarted broker. Its previous process may have lost records that
  /// were not on stable storage. So its replicas stay eligible to lead in only two cases: the
  /// broker's epoch proves a clean shutdown, or the topic acknowledges records only once they are
  /// on stable storage. Neither helps a replica in a directory that was rolled back: it leads again
  /// only after it has replicated the missing records.
  ///
  /// If only this broker holds a partition, no other broker can lead it, so its leadership and
  /// leader epoch continue, unless it may have lost records. A single-broker cluster thus restarts
  /// without a record per partition. Replicas in directories that the broker no longer lists are
  /// not active. The broker finds out whether these directories return or are gone for good
  /// ([AssignReplicas]).
  private List<MetadataRecord> restarted(
      Situation situation, Broker broker, Optional<Broker> before, Set<Uuid> wentBack) {
    long lastEpoch = before.map(Broker::epoch).orElse(-1L);
    long cleanEpoch = proof.previousBrokerEpoch();
    boolean isClean = before.isPresent() && lastEpoch == cleanEpoch;
    // The only sign of an old copy of a directory written by a version without stamps. It also
    // holds after a start that was interrupted before the registration response, so it counts only
    // where another replica has the records.
    boolean looksOld =
        cleanEpoch >= 0
            && cleanEpoch < lastEpoch
            && proof.storage().directories().stream()
                .anyMatch(each -> each.stamp() == DirectoryStatus.NO_STAMP);
    PartitionChanges changes = new PartitionChanges(situation);
    Predicate<Partition> isChanged =
        partition -> isIn(partition, wentBack) || isAffected(partition, broker, before);
    changes.all(
        isChanged,
        change -> {
          if (isIn(change.before(), wentBack)) {
            change.lost(brokerId);
          } else if ((!isClean && !change.rules().survivesCrashes())
              || (looksOld && change.before().isCompleteWithout(brokerId))) {
            change.suspect(brokerId);
          }
        });
    if (!isClean) {
      // Their last offsets may be assigned again. A new leader epoch shows that to consumers.
      changes.allOf(
          rules -> !rules.survivesCrashes(),
          partition -> partition.isOn(brokerId) && !isChanged.test(partition));
    }
    return changes.records();
  }

  private static boolean isAffected(Partition partition, Broker broker, Optional<Broker> before) {
    boolean wasFenced = before.isEmpty() || before.get().fenced();
    return partition.isOn(broker.id())
        && (wasFenced
            || !broker.isOnline(partition.directory(broker.id()))
            || !partition.replicas().equals(List.of(broker.id()))
            || !partition.isr().equals(partition.replicas()));
  }
}
