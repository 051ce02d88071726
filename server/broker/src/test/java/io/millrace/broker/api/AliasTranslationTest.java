package io.millrace.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ApiKey;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AliasTranslationTest {
  /// An API that gains a topic id needs a decision.
  @Test
  void onlyTheseApisHaveStoredIds() {
    assertThat(
            Stream.of(ApiKey.values()).filter(api -> hasIds(api) != AliasTranslation.covers(api)))
        .containsExactlyInAnyOrder(
            // Between nodes.
            ApiKey.ALTER_PARTITION,
            ApiKey.ASSIGN_REPLICAS_TO_DIRS,
            ApiKey.ALTER_TRASH,
            ApiKey.DESCRIBE_DELETED_LOGS,
            ApiKey.FETCH_SCHEMAS,
            ApiKey.PROBE_MIRROR,
            ApiKey.INITIALIZE_SHARE_GROUP_STATE,
            ApiKey.READ_SHARE_GROUP_STATE,
            ApiKey.READ_SHARE_GROUP_STATE_SUMMARY,
            ApiKey.WRITE_SHARE_GROUP_STATE,
            ApiKey.DELETE_SHARE_GROUP_STATE,
            // Their handlers accept both.
            ApiKey.UNDELETE_TOPIC,
            ApiKey.PURGE_TOPIC,
            // A new topic has no alias, and a table outlives its topic's.
            ApiKey.CREATE_TOPICS,
            ApiKey.DESCRIBE_TABLES);
  }

  private static boolean hasIds(ApiKey api) {
    String name =
        Stream.of(api.name().split("_"))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
    return hasIds(name + "Request") || hasIds(name + "Response");
  }

  private static boolean hasIds(String message) {
    try {
      return Arrays.stream(
              Class.forName(ApiKey.class.getPackageName() + "." + message).getDeclaredMethods())
          .anyMatch(method -> method.getName().equals("withTopicIds"));
    } catch (ClassNotFoundException e) {
      throw new AssertionError(e);
    }
  }
}
