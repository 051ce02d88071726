package io.millrace.metadata.controller.archive;

import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The changes that a broker may make to the state of the archive. It sends each as an
/// `ArchiveRecord` with only the fields that the change needs.
public final class StateChange {
  private static final int MAX_LOSSES = 100;

  private StateChange() {}

  /// Begins the archive.
  public static ArchiveRecord begin(Uuid id) {
    return ArchiveRecord.builder().id(id).build();
  }

  /// Notes the time up to which a stored manifest restores everything. It is refused after a later
  /// ticket, whose manifest would not know that time.
  ///
  /// @param sequence that of the manifest's ticket; 0 if it has none
  public static ArchiveRecord saved(Uuid id, long sequence, long savedMs) {
    return ArchiveRecord.builder().id(id).sequence(sequence).savedMs(savedMs).build();
  }

  /// Takes the ticket after those of `state`.
  public static ArchiveRecord ticket(
      ArchiveRecord state, long ticket, List<ArchiveRecord.TopicDefault> defaults) {
    return ArchiveRecord.builder()
        .id(state.id())
        .sequence(state.sequence() + 1)
        .tickets(List.of(ticket))
        .defaults(defaults)
        .build();
  }

  /// Leaves the archive at `url` to another history, and continues in a new one. The objects so far
  /// are borrowed from then on.
  public static ArchiveRecord branch(Uuid left, String url, Uuid id) {
    return ArchiveRecord.builder()
        .id(id)
        .sources(List.of(ArchiveRecord.Source.builder().id(left).url(url).isOrigin(true).build()))
        .build();
  }

  /// Notes losses, or gives up known ones.
  public static ArchiveRecord lose(Uuid id, List<ArchiveRecord.LogLoss> losses) {
    return ArchiveRecord.builder().id(id).losses(losses).build();
  }

  /// Whether two entries are about the same records.
  public static boolean isSame(ArchiveRecord.LogLoss one, ArchiveRecord.LogLoss other) {
    return one.topicId().equals(other.topicId())
        && one.partitionId() == other.partitionId()
        && one.firstOffset() == other.firstOffset()
        && one.lastOffset() == other.lastOffset();
  }

  /// Returns the state after a change; empty if another change has come first.
  static Optional<ArchiveRecord> apply(Archive archive, ArchiveRecord change) {
    ArchiveRecord state = archive.state();
    if (!change.sources().isEmpty()) {
      return Optional.of(state)
          .filter(_ -> change.sources().getFirst().id().equals(state.id()))
          .map(_ -> branched(state, change));
    } else if (archive.hasBegun() && !state.id().equals(change.id())) {
      return Optional.empty();
    } else if (!change.losses().isEmpty()) {
      return Optional.of(state.toBuilder().losses(merged(state.losses(), change.losses())).build());
    } else if (change.tickets().isEmpty()) {
      return Optional.of(state.toBuilder().id(change.id()).savedMs(change.savedMs()).build())
          .filter(_ -> change.sequence() == 0 || change.sequence() == state.sequence());
    } else if (change.sequence() != state.sequence() + 1) {
      return Optional.empty();
    }
    List<Long> tickets = new ArrayList<>(state.tickets());
    tickets.add(change.tickets().getFirst());
    return Optional.of(
        state.toBuilder()
            .sequence(change.sequence())
            .tickets(
                List.copyOf(
                    tickets.subList(Math.max(0, tickets.size() - Archive.TICKETS), tickets.size())))
            .defaults(change.defaults())
            .build());
  }

  /// Beyond the limit, losses that were given up leave first, and then the newest ones. The oldest
  /// keeps a state that has the records of all later ones.
  private static List<ArchiveRecord.LogLoss> merged(
      List<ArchiveRecord.LogLoss> known, List<ArchiveRecord.LogLoss> changed) {
    List<ArchiveRecord.LogLoss> all = new ArrayList<>(known);
    for (ArchiveRecord.LogLoss each : changed) {
      all.removeIf(other -> isSame(each, other));
      all.add(each);
    }
    while (all.size() > MAX_LOSSES) {
      all.remove(
          all.stream().filter(ArchiveRecord.LogLoss::isGivenUp).findFirst().orElse(all.getLast()));
    }
    return all;
  }

  private static ArchiveRecord branched(ArchiveRecord state, ArchiveRecord change) {
    List<ArchiveRecord.Source> sources = new ArrayList<>(state.sources());
    sources.add(change.sources().getFirst());
    return state.toBuilder()
        .id(change.id())
        .sources(sources)
        .savedMs(-1)
        .sequence(0)
        .tickets(List.of())
        .build();
  }
}
