package io.millrace.broker.api.setting;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterImages;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.config.BrokerConfig;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.settings.BrokerSettings;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DescribeConfigsHandlerTest {
  private static final int MAX_BYTES = 1 << 20;
  private static final byte TOPIC = 2;
  private static final byte GROUP = 32;

  @ParameterizedTest
  @ValueSource(bytes = {TOPIC, GROUP})
  void resourcesBeyondTheSizeOfAResponseAreRefused(byte type) {
    ClusterImage growing = ClusterImage.EMPTY;
    List<DescribeConfigsResource> resources = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      growing = ClusterImages.withTopic(growing, "t" + i, 1);
      resources.add(
          DescribeConfigsResource.builder().resourceType(type).resourceName("t" + i).build());
    }
    ClusterImage image = growing;
    BrokerConfig config = InProcessBroker.config("localhost", 0, Path.of("/data"), Map.of());
    var handler =
        new DescribeConfigsHandler(
            ClusterImages.committed(() -> image),
            new ConfigDescriber(new BrokerSettings(1, config.settings()), config.node().budgets()),
            MAX_BYTES);

    Reply reply =
        handler.handle(
            DescribeConfigsRequest.builder()
                .resources(resources)
                .includeSynonyms(true)
                .includeDocumentation(true)
                .build(),
            new RequestContext((short) 4, "", Caller.unconnected("")));

    var response = (DescribeConfigsResponse) ((Reply.Now) reply).response();
    MessageWriter encoded = new MessageWriter();
    response.write(encoded, (short) 4);
    assertThat(encoded.size()).isBetween(MAX_BYTES / 2L, MAX_BYTES + 100L * resources.size());
    assertThat(response.results()).hasSameSizeAs(resources);
    assertThat(response.results().getFirst().configs()).isNotEmpty();
    assertThat(response.results().getLast().errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(response.results().getLast().errorMessage()).contains("1 MB");
  }
}
