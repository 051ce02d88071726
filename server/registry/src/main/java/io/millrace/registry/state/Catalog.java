package io.millrace.registry.state;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/// All versions of all subjects, soft-deleted ones included. Immutable.
public final class Catalog {
  static final Catalog EMPTY =
      new Catalog(TreePMap.empty(), Index.empty(), Index.empty(), Index.empty(), Index.empty(), 0);

  private record Id(String context, int number) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      return number != other.number
          ? Integer.compare(number, other.number)
          : context.compareTo(other.context);
    }
  }

  private final TreePMap<Version.Key, Version> versions;
  private final Index<Id> byId;
  private final Index<UUID> byGuid;

  /// By the hash of the schema's text.
  private final Index<Integer> byText;

  private final Index<Version.Key> byTarget;
  private final long heapBytes;

  private Catalog(
      TreePMap<Version.Key, Version> versions,
      Index<Id> byId,
      Index<UUID> byGuid,
      Index<Integer> byText,
      Index<Version.Key> byTarget,
      long heapBytes) {
    this.versions = versions;
    this.byId = byId;
    this.byGuid = byGuid;
    this.byText = byText;
    this.byTarget = byTarget;
    this.heapBytes = heapBytes;
  }

  Catalog with(Version version) {
    return without(version.key()).changed(version, true);
  }

  Catalog without(Version.Key key) {
    return find(key).map(version -> changed(version, false)).orElse(this);
  }

  private Catalog changed(Version version, boolean isPresent) {
    Version.Key key = version.key();
    Index<Version.Key> targets = byTarget;
    for (Version.Key target : version.targets()) {
      targets = targets.with(target, key, isPresent);
    }
    return new Catalog(
        isPresent ? versions.plus(key, version) : versions.minus(key),
        byId.with(new Id(key.subject().context(), version.id()), key, isPresent),
        byGuid.with(version.guid(), key, isPresent),
        byText.with(version.definition().text().hashCode(), key, isPresent),
        targets,
        heapBytes + (isPresent ? version.heapBytes() : -version.heapBytes()));
  }

  long heapBytes() {
    return heapBytes;
  }

  /// How much a catalog has that is not deleted.
  ///
  /// @param schemas versions of several subjects may share one
  public record Size(int subjects, int versions, int schemas) {}

  /// Counts by visiting every version.
  public Size size() {
    Set<Subject> subjects = new HashSet<>();
    Set<Id> ids = new HashSet<>();
    int count = 0;
    for (Version version : versions.values()) {
      if (!version.isDeleted()) {
        subjects.add(version.subject());
        ids.add(new Id(version.subject().context(), version.id()));
        count++;
      }
    }
    return new Size(subjects.size(), count, ids.size());
  }

  public Optional<Version> find(Version.Key key) {
    return Optional.ofNullable(versions.get(key));
  }

  /// The versions of a subject, oldest first.
  public List<Version> of(Subject subject, boolean withDeleted) {
    return versions
        .subMap(
            new Version.Key(subject, 0), true, new Version.Key(subject, Integer.MAX_VALUE), true)
        .values()
        .stream()
        .filter(version -> withDeleted || !version.isDeleted())
        .toList();
  }

  /// The versions whose subjects begin with a prefix, in order. Its context may be
  /// [Subject#ANY_CONTEXT].
  public Stream<Version> startingWith(Subject prefix) {
    if (prefix.context().equals(Subject.ANY_CONTEXT)) {
      return versions.values().stream()
          .filter(each -> each.subject().name().startsWith(prefix.name()));
    }
    return versions.tailMap(new Version.Key(prefix, 0), true).values().stream()
        .takeWhile(
            each ->
                each.subject().context().equals(prefix.context())
                    && each.subject().name().startsWith(prefix.name()));
  }

  public List<Version> withId(String context, int id) {
    return resolve(byId.get(new Id(context, id)));
  }

  /// The versions with this ID in any context.
  public List<Version> withId(int id) {
    return byId
        .entries()
        .subMap(new Id("", id), new Id(String.valueOf(Character.MAX_VALUE), id))
        .values()
        .stream()
        .flatMap(keys -> resolve(keys).stream())
        .toList();
  }

  public List<Version> withGuid(UUID guid) {
    return resolve(byGuid.get(guid));
  }

  /// A version in a context that has this very definition.
  public Optional<Version> withDefinition(String context, Definition definition) {
    return resolve(byText.get(definition.text().hashCode())).stream()
        .filter(
            each ->
                each.subject().context().equals(context) && each.definition().equals(definition))
        .findFirst();
  }

  /// The versions that refer to one.
  public List<Version> referringTo(Version.Key target) {
    return resolve(byTarget.get(target));
  }

  private List<Version> resolve(Set<Version.Key> keys) {
    List<Version> found = new ArrayList<>(keys.size());
    keys.forEach(key -> found.add(Objects.requireNonNull(versions.get(key))));
    return found;
  }
}
