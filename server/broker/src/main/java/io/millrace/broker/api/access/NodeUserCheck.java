package io.millrace.broker.api.access;

import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.request.HandlerDecorator;
import io.millrace.broker.request.Reply;
import io.millrace.broker.request.RequestContext;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.Scram;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Rejects a different password for a user that the nodes authenticate as. Otherwise the nodes
/// would lock each other out, along with any operator who could undo the change.
public final class NodeUserCheck implements HandlerDecorator<AlterUserScramCredentialsRequest> {
  private final ApiHandler<AlterUserScramCredentialsRequest> handler;
  private final Map<String, String> passwords;

  private NodeUserCheck(
      ApiHandler<AlterUserScramCredentialsRequest> handler, Map<String, String> passwords) {
    this.handler = handler;
    this.passwords = passwords;
  }

  /// Wraps the handler of this API in the check. Returns any other handler unchanged.
  ///
  /// @param passwords the passwords of the nodes' users
  @SuppressWarnings("unchecked") // the requests of a handler are of the class of its API
  public static ApiHandler<?> over(ApiHandler<?> handler, Map<String, String> passwords) {
    return handler.api() == ApiKey.ALTER_USER_SCRAM_CREDENTIALS && !passwords.isEmpty()
        ? new NodeUserCheck((ApiHandler<AlterUserScramCredentialsRequest>) handler, passwords)
        : handler;
  }

  @Override
  public ApiHandler<AlterUserScramCredentialsRequest> handler() {
    return handler;
  }

  @Override
  public Reply handle(AlterUserScramCredentialsRequest request, RequestContext context)
      throws IOException, InterruptedException {
    List<String> refused =
        request.upsertions().stream()
            .filter(this::differs)
            .map(ScramCredentialUpsertion::name)
            .distinct()
            .toList();
    AlterUserScramCredentialsRequest rest =
        request.toBuilder()
            .upsertions(
                request.upsertions().stream()
                    .filter(each -> !refused.contains(each.name()))
                    .toList())
            .deletions(
                request.deletions().stream()
                    .filter(each -> !refused.contains(each.name()))
                    .toList())
            .build();
    return handler
        .handle(rest, context)
        .map(
            response -> {
              AlterUserScramCredentialsResponse done = (AlterUserScramCredentialsResponse) response;
              return done.toBuilder()
                  .results(
                      Stream.concat(
                              done.results().stream(), refused.stream().map(NodeUserCheck::refusal))
                          .toList())
                  .build();
            });
  }

  /// Leaves unknown mechanisms and iteration counts to the handler, which rejects them.
  private boolean differs(ScramCredentialUpsertion change) {
    String password = passwords.get(change.name());
    Optional<Scram> scram = Scram.forId(change.mechanism());
    if (password == null || scram.isEmpty() || change.iterations() > Scram.MAX_ITERATIONS) {
      return false;
    }
    byte[] salt = new byte[change.salt().remaining()];
    change.salt().duplicate().get(salt);
    return !ByteBuffer.wrap(scram.get().saltedPassword(password, salt, change.iterations()))
        .equals(change.saltedPassword());
  }

  private static AlterUserScramCredentialsResult refusal(String user) {
    return AlterUserScramCredentialsResult.builder()
        .user(user)
        .errorCode(ErrorCode.UNACCEPTABLE_CREDENTIAL.code())
        .errorMessage(
            "The nodes authenticate to each other as %s, with the password in sasl.jaas.config or the JAAS file, so no other can be set. Move the nodes to another user first"
                .formatted(user))
        .build();
  }
}
