package io.millrace.mirror.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Features;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.FeatureLevelRecord;
import io.millrace.metadata.record.MembershipRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.RemoveAccessControlEntryRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Changes mirrors, their topics, and what they copy into the metadata. All changes are made, or
/// none. A mirror or a topic is changed only if it has the version that its proposal expects.
///
/// @param version the version that they get
public record ChangeMirrors(long version, List<MetadataRecord> changes)
    implements Command<ChangeMirrors.Result> {
  static final int MAX_MIRRORS = 32;

  /// The outcome of the command.
  ///
  /// @param offset the metadata offset from which the changes are visible
  public record Result(Outcome outcome, long offset) {}

  @Override
  public Decision<Result> decide(Situation situation) {
    ClusterImage image = situation.image();
    if (changes.stream().anyMatch(each -> currentVersion(image, each) == version)) {
      return Decision.unchanged(new Result(Outcome.DONE, image.offset()));
    }
    try {
      Optional<Integer> older =
          image.nodes().firstWithout(Mirrors.FEATURE, situation.started().get(BrokerKeys.NODE_ID));
      if (older.isPresent() && image.mirrors().byName().isEmpty()) {
        throw new Refusal("node %d runs a version without mirrors. Upgrade it first", older.get());
      }
      List<MetadataRecord> records = new ArrayList<>();
      Situation next = situation;
      for (MetadataRecord change : changes) {
        List<MetadataRecord> more = recordsFor(change, next);
        records.addAll(more);
        next = next.after(more);
      }
      return new Decision<>(records, new Result(Outcome.DONE, image.offset() + records.size()));
    } catch (Refusal e) {
      return Decision.unchanged(new Result(e.outcome(), -1));
    }
  }

  private static long currentVersion(ClusterImage image, MetadataRecord change) {
    if (change instanceof MirrorRecord mirror) {
      MirrorRecord known = image.mirrors().byName().get(mirror.name());
      return known == null ? 0 : known.version();
    }
    MirroredTopicRecord known =
        change instanceof MirroredTopicRecord topic
            ? TopicChange.current(image, topic.topicId())
            : null;
    return known == null ? 0 : known.version();
  }

  private List<MetadataRecord> recordsFor(MetadataRecord change, Situation situation)
      throws Refusal {
    ClusterImage image = situation.image();
    if (change instanceof MirrorRecord mirror) {
      requireVersion(image, mirror, mirror.version(), "mirror '" + mirror.name() + "'");
      check(mirror, image);
      return List.of(mirror.toBuilder().version(version).build());
    } else if (change instanceof MirroredTopicRecord topic) {
      requireVersion(image, topic, topic.version(), "topic '" + topic.name() + "'");
      if (MirrorStore.find(image, topic.mirror()).isStopped() && topic.version() == 0) {
        throw new Refusal("mirror '%s' takes no new topics", topic.mirror());
      }
      return new TopicChange(situation, topic.toBuilder().version(version).build()).records();
    } else if (change instanceof MirrorProgressRecord progress) {
      var _ = MirrorStore.find(image, progress.name());
      // Offsets of groups may already rely on the later progress of another steward.
      if (progress.settledMs() < image.mirrors().progressOf(progress.name()).settledMs()) {
        throw Refusal.conflict("the progress of mirror '" + progress.name() + "'");
      }
    } else if (change instanceof AccessControlEntryRecord acl
        && image.accessRules().byId().containsKey(acl.id())) {
      return List.of();
    } else if (!(change instanceof AccessControlEntryRecord
        || change instanceof RemoveAccessControlEntryRecord
        || change instanceof MembershipRecord
        || change instanceof ClientQuotaRecord
        || (change instanceof FeatureLevelRecord level
            && level.name().equals(Features.PRODUCER_ID_RANGE)))) {
      throw new Refusal("a mirror may not write %s", change.getClass().getSimpleName());
    }
    return List.of(change);
  }

  private static void requireVersion(
      ClusterImage image, MetadataRecord change, long expected, String subject) throws Refusal {
    if (currentVersion(image, change) != expected) {
      throw Refusal.conflict(subject);
    }
  }

  private static void check(MirrorRecord mirror, ClusterImage image) throws Refusal {
    Mirrors all = image.mirrors();
    if (mirror.version() == 0 && all.byName().size() >= MAX_MIRRORS) {
      throw new Refusal("a cluster can have %d mirrors. Remove one first", MAX_MIRRORS);
    }
    for (MirroredTopicRecord topic : all.topics().values()) {
      if (mirror.isRemoved()
          && topic.mirror().equals(mirror.name())
          && all.isMirrored(topic.topicId())) {
        if (image.topic(topic.topicId()).isEmpty()) {
          // Another topic may have its name by now.
          throw new Refusal(
              "a deleted topic is still mirrored. Undelete it, or run 'millrace topic delete %s --purge --id %s'",
              topic.name(), topic.topicId());
        }
        throw new Refusal(
            "topic '%s' is still mirrored. Run 'promote' or 'failover' to keep it, or 'pause' and then 'millrace topic delete --purge'",
            topic.name());
      }
    }
  }
}
