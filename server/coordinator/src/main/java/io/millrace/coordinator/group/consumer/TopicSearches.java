package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.metadata.ClusterImage;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs the searches of a shard. One that takes too long for a command continues in a task, so that
/// other groups do not wait for it. These searches take turns, one slice at a time. The fields are
/// soft state.
final class TopicSearches {
  /// The steps of a search are an upper bound, and ordinary expressions take far fewer.
  private static final int STEPS_PER_COMMAND_STEP = 100;

  private static final long SLICE_STEPS = 50_000_000;

  private final GroupContext<ConsumerTimeout> context;

  /// The unfinished searches, and the finished ones that no heartbeat has taken yet, by group and
  /// expression.
  private final Map<String, Map<String, TopicSearch>> searches = new HashMap<>();

  private final ArrayDeque<TopicSearch> waiting = new ArrayDeque<>();
  private @Nullable TopicSearch running;
  private long namesOffset = -1;
  private List<String> names = List.of();

  TopicSearches(GroupContext<ConsumerTimeout> context) {
    this.context = context;
  }

  /// Returns the finished search for an expression. If there is none yet, a later call gets it.
  ///
  /// @param count how many searches share the time of this command
  Optional<TopicSearch> find(GroupDraft<ConsumerGroup> draft, String regex, int count) {
    String groupId = draft.group().id();
    TopicSearch known = searches.getOrDefault(groupId, Map.of()).get(regex);
    if (known != null && known.isDone()) {
      draft.afterwards(() -> forget(groupId, regex));
      return Optional.of(known);
    } else if (known != null) {
      return Optional.empty();
    }
    TopicSearch begun =
        begin(groupId, regex)
            .advance(STEPS_PER_COMMAND_STEP * context.settings().maxCommandSteps() / count);
    if (!begun.isDone()) {
      draft.afterwards(() -> keep(begun));
    }
    return Optional.of(begun).filter(TopicSearch::isDone);
  }

  private TopicSearch begin(String groupId, String regex) {
    ClusterImage image = context.image();
    if (namesOffset != image.offset()) {
      namesOffset = image.offset();
      names = List.copyOf(image.topics().names());
    }
    return new TopicSearch(groupId, regex, namesOffset, names, 0, List.of());
  }

  /// Takes the result of a slice.
  @SuppressWarnings("ReferenceEquality") // it may be a slice from before a reload of the machine
  Decision<Void> take(ConsumerTimeout.Searched slice) {
    return slice.before() != running
        ? Decision.none()
        : Decision.none()
            .changing(
                () -> {
                  running = null;
                  if (isWanted(slice.before())) {
                    keep(slice.after());
                  }
                  startNext();
                });
  }

  private void keep(TopicSearch search) {
    searches.computeIfAbsent(search.groupId(), _ -> new HashMap<>()).put(search.regex(), search);
    if (!search.isDone()) {
      waiting.add(search);
      startNext();
    }
  }

  private void startNext() {
    if (running == null && !waiting.isEmpty()) {
      TopicSearch next = waiting.remove();
      running = next;
      context
          .computations()
          .start(() -> new ConsumerTimeout.Searched(next, next.advance(SLICE_STEPS)));
    }
  }

  @SuppressWarnings("ReferenceEquality") // a later search may have the same group and expression
  private boolean isWanted(TopicSearch search) {
    return searches.getOrDefault(search.groupId(), Map.of()).get(search.regex()) == search;
  }

  void forget(String groupId, String regex) {
    Map<String, TopicSearch> ofGroup = searches.get(groupId);
    if (ofGroup != null && ofGroup.remove(regex) != null) {
      waiting.removeIf(each -> !isWanted(each));
    }
  }

  void forget(String groupId) {
    if (searches.remove(groupId) != null) {
      waiting.removeIf(each -> !isWanted(each));
    }
  }
}
