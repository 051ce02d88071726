package io.millrace.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The calls that read subjects and their versions. Lists have only what the caller may read.
final class Listings {
  /// A list with more schema text is refused.
  private static final int MAX_LIST_CHARS = 8 << 20;

  private Listings() {}

  static Outcome types(Call call) {
    return Outcome.of(call.page(Stream.of("JSON", "PROTOBUF", "AVRO"), TextNode::valueOf));
  }

  static Outcome contexts(Call call) {
    Stream<String> used =
        call.state().ids().keySet().stream()
            .filter(
                context ->
                    call.access().equals(SubjectAccess.ALL)
                        || readable(call, new Subject(context, "")).findAny().isPresent());
    return Outcome.of(
        call.page(
            Stream.concat(Stream.of(Subject.DEFAULT_CONTEXT), used).distinct(), TextNode::valueOf));
  }

  private static Stream<Version> readable(Call call, Subject prefix) {
    return call.catalog()
        .startingWith(prefix)
        .filter(each -> call.access().allows(SubjectAccess.Action.READ, each.subject()));
  }

  /// The versions that `subjectPrefix` selects, by subject. Without it, those of all contexts.
  private static Stream<List<Version>> bySubject(Call call) {
    boolean isEverywhere =
        !call.target().query().containsKey("subjectPrefix")
            && call.context().equals(Subject.DEFAULT_CONTEXT);
    Subject prefix =
        Subject.parse(
            call.target().text("subjectPrefix", ""),
            isEverywhere ? Subject.ANY_CONTEXT : call.context());
    return readable(call, prefix)
        .collect(Collectors.groupingBy(Version::subject, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream();
  }

  private static boolean isSelected(Call call, boolean isDeleted) {
    return call.target().flag("deletedOnly")
        ? isDeleted
        : !isDeleted || call.target().flag("deleted");
  }

  static Outcome subjects(Call call) {
    Stream<List<Version>> subjects =
        bySubject(call).filter(all -> isSelected(call, all.stream().allMatch(Version::isDeleted)));
    return Outcome.of(
        call.page(subjects, all -> TextNode.valueOf(all.getFirst().subject().toString())));
  }

  static Outcome schemas(Call call) {
    Stream<Version> versions =
        bySubject(call)
            .map(all -> all.stream().filter(each -> isSelected(call, each.isDeleted())).toList())
            .flatMap(
                all ->
                    all.stream()
                        .skip(call.target().flag("latestOnly") ? Math.max(0, all.size() - 1) : 0));
    AtomicLong chars = new AtomicLong();
    return Outcome.of(
        call.page(
            versions,
            version -> {
              if (chars.addAndGet(version.definition().text().length()) > MAX_LIST_CHARS) {
                throw RegistryError.TOO_LARGE.because(
                    "The list has more than "
                        + MAX_LIST_CHARS
                        + " characters. Read it in pages, with offset and limit.");
              }
              return call.show(version);
            }));
  }

  static Outcome versions(Call call) {
    boolean withDeleted = call.target().flag("deleted") || call.target().flag("deletedOnly");
    Stream<Version> versions =
        call.versions(call.subject(SubjectAccess.Action.READ), withDeleted).stream();
    return Outcome.of(
        call.page(
            versions.filter(each -> isSelected(call, each.isDeleted())),
            each -> IntNode.valueOf(each.number())));
  }

  private static Version named(Call call, boolean withDeleted) {
    Subject subject = call.subject();
    if (call.catalog()
        .find(new Version.Key(subject, call.versionNumber()))
        .filter(call::mayRead)
        .isEmpty()) {
      call.access().require(SubjectAccess.Action.READ, subject);
    }
    return call.version(subject, withDeleted);
  }

  static Outcome version(Call call) {
    return Outcome.of(call.show(named(call, call.target().flag("deleted"))));
  }

  static Outcome text(Call call) {
    return new Outcome(
        call.show(named(call, call.target().flag("deleted"))).get("schema").asText(), List.of());
  }

  static Outcome referrers(Call call) {
    Stream<Version> referrers = call.catalog().referringTo(named(call, true).key()).stream();
    return Outcome.of(
        call.page(
            referrers.filter(each -> !each.isDeleted()).map(Version::id).distinct().sorted(),
            IntNode::valueOf));
  }

  /// The latest version whose metadata has all the properties that `key` and `value` list.
  static Outcome withMetadata(Call call) {
    List<String> keys = call.target().all("key");
    List<String> values = call.target().all("value");
    Subject subject = call.subject(SubjectAccess.Action.READ);
    for (Version version : call.versions(subject, call.target().flag("deleted")).reversed()) {
      JsonNode properties = version.definition().metadata().path("properties");
      if (keys.size() == values.size()
          && IntStream.range(0, keys.size())
              .allMatch(i -> values.get(i).equals(properties.path(keys.get(i)).textValue()))) {
        return Outcome.of(call.show(version));
      }
    }
    throw RegistryError.NO_SCHEMA.because("Schema not found");
  }
}
