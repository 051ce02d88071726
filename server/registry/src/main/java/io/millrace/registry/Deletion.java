package io.millrace.registry;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.StoreRecord;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import io.millrace.schema.model.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The calls that delete versions and subjects: first softly, and then for good.
final class Deletion {
  private Deletion() {}

  static Outcome version(Call call) {
    Subject subject = call.subject(SubjectAccess.Action.DELETE);
    call.requireWritable(subject);
    boolean isPermanent = call.target().flag("permanent");
    Version version = call.version(subject, isPermanent || call.versionNumber() > 0);
    if (version.isDeleted() != isPermanent) {
      throw isPermanent
          ? RegistryError.VERSION_NOT_SOFT_DELETED.because(
              "The " + version.key() + " must be soft-deleted first: leave out permanent=true.")
          : RegistryError.VERSION_SOFT_DELETED.because(
              "The "
                  + version.key()
                  + " is soft-deleted. Set permanent=true to delete it for good.");
    }
    return Outcome.of(
        IntNode.valueOf(version.number()),
        records(call, List.of(version), StoreRecord.of(version.softDeleted())));
  }

  static Outcome subject(Call call) {
    Subject subject = call.subject(SubjectAccess.Action.DELETE);
    call.requireWritable(subject);
    boolean isPermanent = call.target().flag("permanent");
    List<Version> all = call.versions(subject, true);
    List<Version> live = call.catalog().of(subject, false);
    if (live.isEmpty() != isPermanent) {
      throw isPermanent
          ? RegistryError.SUBJECT_NOT_SOFT_DELETED.because(
              "Subject '" + subject + "' must be soft-deleted first: leave out permanent=true.")
          : RegistryError.SUBJECT_SOFT_DELETED.because(
              "Subject '"
                  + subject
                  + "' is soft-deleted. Set permanent=true to delete it for good.");
    }
    List<Version> versions = isPermanent ? all : live;
    ArrayNode numbers = JsonNodeFactory.instance.arrayNode();
    versions.forEach(each -> numbers.add(each.number()));
    // Compaction keeps only the last deletion, so it also covers the versions of earlier ones.
    return Outcome.of(
        numbers, records(call, versions, StoreRecord.subjectDeletion(all.getLast().key())));
  }

  /// Returns the records that delete versions of one subject: for good if they are soft-deleted,
  /// and otherwise by `soft`. The subject's settings go with its last live version.
  private static List<StoreRecord> records(Call call, List<Version> versions, StoreRecord soft) {
    Subject subject = versions.getFirst().subject();
    boolean isPermanent = versions.getFirst().isDeleted();
    requireUnreferenced(call, versions, isPermanent);
    List<StoreRecord> records = new ArrayList<>();
    if (isPermanent) {
      records.addAll(keepHighestId(call.state(), subject.context(), versions));
      versions.forEach(each -> records.add(StoreRecord.removal(each.key())));
      return records;
    }
    records.add(soft);
    if (versions.size() == call.catalog().of(subject, false).size()) {
      if (call.state().configs().containsKey(subject)) {
        records.add(StoreRecord.config(subject, null));
      }
      if (call.state().modes().containsKey(subject)) {
        records.add(StoreRecord.mode(subject, null));
      }
    }
    return records;
  }

  /// A soft-deleted schema still decodes old records, so it keeps its references from being
  /// removed.
  private static void requireUnreferenced(Call call, List<Version> versions, boolean isPermanent) {
    Set<Version.Key> going = versions.stream().map(Version::key).collect(Collectors.toSet());
    for (Version version : versions) {
      List<Integer> ids =
          call.catalog().referringTo(version.key()).stream()
              .filter(each -> (isPermanent || !each.isDeleted()) && !going.contains(each.key()))
              .map(Version::id)
              .distinct()
              .toList();
      if (!ids.isEmpty()) {
        throw RegistryError.REFERENCED.because(
            "The schemas with the IDs %s refer to %s. Delete them first."
                .formatted(Json.excerpt(ids.toString()), version.key()));
      }
    }
  }

  /// Returns the record that keeps the highest ID of a context, if no schema will have that ID.
  /// Without it, compaction would let the ID be given again.
  static List<StoreRecord> keepHighestId(
      RegistryState state, String context, List<Version> removed) {
    RegistryState.Ids ids = state.ids(context);
    boolean isAtRisk =
        ids.marked() < ids.highest()
            && removed.containsAll(state.catalog().withId(context, ids.highest()));
    return isAtRisk ? List.of(StoreRecord.highestId(context, ids.highest())) : List.of();
  }
}
