package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.samples.SecuritySamples;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DescribeAclsResponse;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeClientQuotasResponse;
import io.millrace.protocol.message.DescribeDelegationTokenResponse;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What tools see of ACLs, quotas and credentials when there are none.
@Timeout(300)
final class OpenClusterTest {
  @TempDir static Path directory;
  private static InProcessBroker broker;
  private static BrokerClient client;

  @BeforeAll
  static void start() throws Exception {
    broker = InProcessBroker.start(directory);
    client = broker.connect();
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    broker.close();
  }

  private static <T extends io.millrace.protocol.ApiMessage> T sample(Class<T> type, ApiKey api)
      throws Exception {
    return client.call(
        type,
        api,
        api.highestStableVersion(),
        Objects.requireNonNull(SecuritySamples.request(api)));
  }

  @Test
  void securityIsDisabled() throws Exception {
    assertThat(sample(DescribeAclsResponse.class, ApiKey.DESCRIBE_ACLS).errorCode())
        .isEqualTo(ErrorCode.SECURITY_DISABLED.code());
    assertThat(sample(CreateAclsResponse.class, ApiKey.CREATE_ACLS).results())
        .hasSize(2)
        .allMatch(result -> result.errorCode() == ErrorCode.SECURITY_DISABLED.code());
    assertThat(sample(DeleteAclsResponse.class, ApiKey.DELETE_ACLS).filterResults())
        .hasSize(1)
        .allMatch(result -> result.errorCode() == ErrorCode.SECURITY_DISABLED.code());
    assertThat(
            sample(DescribeDelegationTokenResponse.class, ApiKey.DESCRIBE_DELEGATION_TOKEN)
                .errorCode())
        .isEqualTo(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code());
  }

  private static DescribeClientQuotasResponse quotas(String type, int match, String name)
      throws Exception {
    return client.call(
        DescribeClientQuotasResponse.class,
        ApiKey.DESCRIBE_CLIENT_QUOTAS,
        1,
        DescribeClientQuotasRequest.builder()
            .components(
                List.of(
                    DescribeClientQuotasRequest.ComponentData.builder()
                        .entityType(type)
                        .matchType((byte) match)
                        .match(name.isEmpty() ? null : name)
                        .build()))
            .build());
  }

  @Test
  void thereAreNoQuotas() throws Exception {
    assertThat(quotas("user", 0, "me").entries()).isEmpty();
    assertThat(quotas("client-id", 2, "").entries()).isEmpty();
    assertThat(quotas("ip", 1, "").errorCode()).isZero();
    assertThat(quotas("user", 2, "me").errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
    assertThat(quotas("flock", 0, "me").errorCode())
        .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
  }

  @Test
  void nobodyHasCredentials() throws Exception {
    assertThat(
            sample(
                    DescribeUserScramCredentialsResponse.class,
                    ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS)
                .results())
        .isEmpty();
    DescribeUserScramCredentialsResponse named =
        client.call(
            DescribeUserScramCredentialsResponse.class,
            ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
            0,
            DescribeUserScramCredentialsRequest.builder()
                .users(List.of(user("twice"), user("once"), user("twice")))
                .build());
    assertThat(named.results())
        .extracting(result -> result.user() + " " + ErrorCode.forCode(result.errorCode()))
        .containsExactly("twice DUPLICATE_RESOURCE", "once RESOURCE_NOT_FOUND");
  }

  private static DescribeUserScramCredentialsRequest.UserName user(String name) {
    return DescribeUserScramCredentialsRequest.UserName.builder().name(name).build();
  }

  @Test
  void aCoordinatorIsFoundWithNoError() throws Exception {
    FindCoordinatorRequest request = FindCoordinatorRequest.builder().key("g").build();
    FindCoordinatorResponse found =
        client.call(FindCoordinatorResponse.class, ApiKey.FIND_COORDINATOR, 3, request);
    assertThat(found.errorCode()).isZero();
    assertThat(found.errorMessage()).isEqualTo("NONE");
  }
}
