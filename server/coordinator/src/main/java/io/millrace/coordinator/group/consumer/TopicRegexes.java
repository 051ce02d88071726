package io.millrace.coordinator.group.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.coordinator.ClientRegex;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import java.util.ArrayList;
import java.util.List;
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

  private final GroupContext<?> context;
  private final ConsumerSettings settings;

  /// The metadata log offset of the latest topic creation.
  private long newTopicsOffset = -1;

  TopicRegexes(GroupContext<?> context, ConsumerSettings settings) {
    this.context = context;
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
    if (!after.isEmpty() && !draft.group().regexes().containsKey(after)) {
      draft.cut();
      draft.write(ConsumerRecords.regex(draft.group().id(), after, resolve(after, sees, wallMs)));
      draft.cut();
    }
    return refresh(draft, after, sees, wallMs) || !before.equals(after);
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
      ConsumerGroupRegularExpressionValue after = resolve(regex, sees, wallMs);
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
      resolvedMs = Math.max(resolvedMs, regex.timestamp());
      version = Math.min(version, regex.version());
    }
    long sinceMs = wallMs - resolvedMs;
    return (version < newTopicsOffset && (sinceMs > MIN_REFRESH_MS || sinceMs < 0))
        || sinceMs > settings.regexRefreshIntervalMs();
  }

  /// Finds the topics whose names match as a whole.
  private ConsumerGroupRegularExpressionValue resolve(
      String regex, Predicate<String> sees, long wallMs) {
    ClusterImage image = context.image();
    Pattern pattern = Pattern.compile(regex);
    List<String> topics = new ArrayList<>();
    for (String name : image.topics().names()) {
      if (pattern.matches(name) && sees.test(name)) {
        topics.add(name);
      }
    }
    return ConsumerGroupRegularExpressionValue.builder()
        .topics(topics)
        .version(image.offset())
        .timestamp(wallMs)
        .build();
  }
}
