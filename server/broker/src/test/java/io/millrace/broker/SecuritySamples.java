package io.millrace.broker;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateDelegationTokenRequest;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DescribeAclsRequest;
import io.millrace.protocol.message.DescribeClientQuotasRequest;
import io.millrace.protocol.message.DescribeDelegationTokenRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.ExpireDelegationTokenRequest;
import io.millrace.protocol.message.RenewDelegationTokenRequest;
import io.millrace.protocol.message.SaslAuthenticateRequest;
import io.millrace.protocol.message.SaslHandshakeRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Valid requests about ACLs, quotas and credentials.
final class SecuritySamples {
  /// The ANY code of resource patterns, operations and permissions.
  static final byte ANY = 1;

  private SecuritySamples() {}

  static @Nullable ApiMessage request(ApiKey api) {
    return switch (api) {
      case DESCRIBE_ACLS ->
          DescribeAclsRequest.builder()
              .resourceTypeFilter(ANY)
              .patternTypeFilter(ANY)
              .operation(ANY)
              .permissionType(ANY)
              .build();
      case CREATE_ACLS ->
          CreateAclsRequest.builder().creations(List.of(creation("a"), creation("b"))).build();
      case DELETE_ACLS ->
          DeleteAclsRequest.builder()
              .filters(
                  List.of(
                      DeleteAclsRequest.DeleteAclsFilter.builder()
                          .resourceTypeFilter(ANY)
                          .patternTypeFilter(ANY)
                          .operation(ANY)
                          .permissionType(ANY)
                          .build()))
              .build();
      case SASL_HANDSHAKE -> SaslHandshakeRequest.builder().mechanism("PLAIN").build();
      case SASL_AUTHENTICATE ->
          SaslAuthenticateRequest.builder().authBytes(ByteBuffer.allocate(4)).build();
      case DESCRIBE_CLIENT_QUOTAS -> DescribeClientQuotasRequest.builder().build();
      case ALTER_CLIENT_QUOTAS -> AlterClientQuotasRequest.builder().build();
      case DESCRIBE_USER_SCRAM_CREDENTIALS ->
          DescribeUserScramCredentialsRequest.builder().users(null).build();
      case ALTER_USER_SCRAM_CREDENTIALS -> AlterUserScramCredentialsRequest.builder().build();
      case CREATE_DELEGATION_TOKEN -> CreateDelegationTokenRequest.builder().build();
      case RENEW_DELEGATION_TOKEN ->
          RenewDelegationTokenRequest.builder().hmac(ByteBuffer.allocate(4)).build();
      case EXPIRE_DELEGATION_TOKEN ->
          ExpireDelegationTokenRequest.builder().hmac(ByteBuffer.allocate(4)).build();
      case DESCRIBE_DELEGATION_TOKEN ->
          DescribeDelegationTokenRequest.builder().owners(null).build();
      default -> null;
    };
  }

  private static CreateAclsRequest.AclCreation creation(String topic) {
    return CreateAclsRequest.AclCreation.builder()
        .resourceType((byte) 2)
        .resourceName(topic)
        .resourcePatternType((byte) 3)
        .principal("User:anybody")
        .host("*")
        .operation((byte) 3)
        .permissionType((byte) 3)
        .build();
  }
}
