package io.millrace.coordinator.group.consumer;

import com.google.re2j.PatternSyntaxException;
import io.millrace.coordinator.ClientRegex;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import io.millrace.metadata.ImageDelta;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the topics that match the regular expressions of members, and keeps the results up to
/// date. The expressions are RE2's, which are matched in linear time whatever a client sends.
final class TopicRegexes {
  private static final Logger LOG = LoggerFactory.getLogger(TopicRegexes.class);

  /// The minimum time between two searches for new topics.
  private static final long MIN_REFRESH_MS = 10_000;

  /// Stands for the topics of an expression until its first search has finished.
  private static final ConsumerGroupRegularExpressionValue PENDING =
      ConsumerGroupRegularExpressionValue.builder()
          .topics(List.of())
          .version(-1)
          .timestamp(0)
          .build();

  private final GroupContext<?> context;
  private final TopicSearches searches;
  private final ConsumerSettings settings;

  /// The metadata log offset of the latest topic creation.
  private long newTopicsOffset = -1;

  TopicRegexes(GroupContext<?> context, ConsumerSettings settings, TopicSearches searches) {
    this.context = context;
    this.searches = searches;
    this.settings = settings;
  }

  void begin() {
    newTopicsOffset = context.image().offset();
  }

  void onMetadata(ImageDelta delta) {
    if (!delta.createdTopics().isEmpty()) {
      newTopicsOffset = delta.after().offset();
    }
  }

  /// Returns an error message if the expression is invalid, else null.
  static @Nullable String check(String regex) {
    try {
      ClientRegex.compile(regex);
      return null;
    } catch (PatternSyntaxException e) {
      return String.format(
          "SubscribedTopicRegex `%s` is not a valid regular expression: %s.",
          regex, e.getDescription());
    }
  }

  /// Resolves the expression of a member if the group does not have it yet, and those of the whole
  /// group if that is due. Returns whether the topics of a member may have changed.
  ///
  /// The records that this writes are valid without the following ones: an unused expression is
  /// harmless.
  ///
  /// @param sees which topics the member is authorized to describe; the others are left out, as in
  ///   Kafka
  boolean resolve(
      GroupDraft<ConsumerGroup> draft,
      String before,
      String after,
      Predicate<String> sees,
      long wallMs) {
    boolean isFound = !after.isEmpty() && resolveFirst(draft, after, sees, wallMs);
    return refresh(draft, after, sees, wallMs) || isFound || !before.equals(after);
  }

  /// Whether the group waits for the first topics of an expression.
  static boolean isPending(ConsumerGroup group, String regex) {
    return PENDING.equals(group.regexes().get(regex));
  }

  /// Returns whether a pending expression has got topics.
  private boolean resolveFirst(
      GroupDraft<ConsumerGroup> draft, String regex, Predicate<String> sees, long wallMs) {
    boolean wasPending = isPending(draft.group(), regex);
    if (!wasPending && draft.group().regexes().containsKey(regex)) {
      return false;
    }
    Optional<ConsumerGroupRegularExpressionValue> found =
        searches.find(draft, regex, 1).map(search -> resolved(search, sees, wallMs));
    if (found.isPresent() || !wasPending) {
      draft.cut();
      draft.write(ConsumerRecords.regex(draft.group().id(), regex, found.orElse(PENDING)));
      draft.cut();
    }
    return wasPending && found.filter(each -> !each.topics().isEmpty()).isPresent();
  }

  /// Removes an expression that no member uses any more.
  void forget(GroupDraft<ConsumerGroup> draft, String regex) {
    if (draft.group().regexes().containsKey(regex) && draft.group().subscribersOf(regex) == 0) {
      draft.write(ConsumerRecords.noRegex(draft.group().id(), regex));
    }
  }

  /// Resolves all expressions of the group again if there are new topics, or if the refresh
  /// interval is over.
  ///
  /// @param joining the expression of a member that may not be in the group yet
  private boolean refresh(
      GroupDraft<ConsumerGroup> draft, String joining, Predicate<String> sees, long wallMs) {
    if (draft.group().regexes().isEmpty() || !isDue(draft.group(), wallMs)) {
      return false;
    }
    boolean isChanged = false;
    for (String regex : List.copyOf(draft.group().regexes().keySet())) {
      draft.cut();
      if (!regex.equals(joining) && draft.group().subscribersOf(regex) == 0) {
        forget(draft, regex);
        continue;
      }
      ConsumerGroupRegularExpressionValue before = draft.group().regexes().get(regex);
      // The heartbeat of a subscriber takes the first result, and is refused if that is too large.
      Optional<TopicSearch> search =
          isPending(draft.group(), regex)
              ? Optional.empty()
              : searches.find(draft, regex, draft.group().regexes().size());
      if (search.isEmpty()) {
        continue;
      }
      ConsumerGroupRegularExpressionValue after = resolved(search.get(), sees, wallMs);
      if (before != null && !fits(draft.group().id(), regex, after)) {
        LOG.warn(
            "The regular expression {} of group {} matches {} topics, more than max.message.bytes of"
                + " __consumer_offsets allows: the group keeps its previous {}",
            regex,
            draft.group().id(),
            after.topics().size(),
            before.topics().size());
        after = after.toBuilder().topics(before.topics()).build();
      }
      isChanged = isChanged || before == null || !before.topics().equals(after.topics());
      draft.write(ConsumerRecords.regex(draft.group().id(), regex, after));
    }
    draft.cut();
    return isChanged;
  }

  private boolean fits(String group, String regex, ConsumerGroupRegularExpressionValue resolved) {
    return context.limit().fits(List.of(ConsumerRecords.regex(group, regex, resolved)));
  }

  private boolean isDue(ConsumerGroup group, long wallMs) {
    long resolvedMs = 0;
    long version = Long.MAX_VALUE;
    for (ConsumerGroupRegularExpressionValue regex : group.regexes().values()) {
      if (!regex.equals(PENDING)) {
        resolvedMs = Math.max(resolvedMs, regex.timestamp());
        version = Math.min(version, regex.version());
      }
    }
    long sinceMs = wallMs - resolvedMs;
    return (version < newTopicsOffset && (sinceMs > MIN_REFRESH_MS || sinceMs < 0))
        || sinceMs > settings.regexRefreshIntervalMs();
  }

  private static ConsumerGroupRegularExpressionValue resolved(
      TopicSearch search, Predicate<String> sees, long wallMs) {
    return ConsumerGroupRegularExpressionValue.builder()
        .topics(search.matches().stream().filter(sees).toList())
        .version(search.version())
        .timestamp(wallMs)
        .build();
  }
}
