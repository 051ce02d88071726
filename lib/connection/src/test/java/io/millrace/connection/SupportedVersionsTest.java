package io.millrace.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class SupportedVersionsTest {
  private static ApiVersionsResponse.ApiVersion range(ApiKey api, int min, int max) {
    return ApiVersionsResponse.ApiVersion.builder()
        .apiKey(api.id())
        .minVersion((short) min)
        .maxVersion((short) max)
        .build();
  }

  private static final ApiVersionsResponse ANSWER =
      ApiVersionsResponse.builder()
          .apiKeys(
              List.of(
                  range(ApiKey.API_VERSIONS, 0, 3),
                  range(ApiKey.FETCH, 4, 11),
                  range(ApiKey.PRODUCE, 90, 99)))
          .build();

  /// A node that supports ApiVersions up to version `newest`, and responds with an error above
  /// that.
  private static FakeNode.Behaviour node(
      int newest, ApiVersionsResponse refusal, List<Integer> asked) {
    return (request, clock) -> {
      asked.add((int) request.version());
      return request.version() <= newest
          ? request.answer(ANSWER)
          : request.answer(
              request.correlationId(),
              refusal.toBuilder().errorCode(ErrorCode.UNSUPPORTED_VERSION.code()).build(),
              0);
    };
  }

  private static void negotiate(FakeNode.Behaviour behaviour) {
    FakeNode.simulate(
        1,
        behaviour,
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          SupportedVersions versions = SupportedVersions.of(connection, Deadline.NEVER);
          assertThat(versions.newest(ApiKey.FETCH, 18)).isEqualTo((short) 11);
          assertThat(versions.newest(ApiKey.FETCH, 10)).isEqualTo((short) 10);
          assertThatIOException()
              .isThrownBy(() -> versions.newest(ApiKey.METADATA, 12))
              .withMessage("node:9092 does not support METADATA");
          assertThatIOException()
              .isThrownBy(() -> versions.newest(ApiKey.PRODUCE, 13))
              .withMessage(
                  "node:9092 supports versions 90 to 99 of PRODUCE, none of which this client supports");
        });
  }

  @Test
  void aNodeSaysWhatItSupports() {
    List<Integer> asked = new ArrayList<>();
    negotiate(node(9, ANSWER, asked));
    assertThat(asked).containsExactly(5);
  }

  /// KIP-511.
  @Test
  void aNodeSaysInWhichVersionsItCanBeAsked() {
    List<Integer> asked = new ArrayList<>();
    negotiate(node(3, ANSWER, asked));
    assertThat(asked).containsExactly(5, 3);
  }

  @Test
  void aNodeFromBeforeThatIsAskedInTheFirstVersion() {
    List<Integer> asked = new ArrayList<>();
    negotiate(node(2, ApiVersionsResponse.builder().build(), asked));
    assertThat(asked).containsExactly(5, 0);
  }
}
