package io.millrace.broker.api.access;

import io.millrace.config.BrokerConfig;
import io.millrace.config.SaslSettings;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.Scram;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Rejects a different password for a user that the nodes authenticate as. Otherwise the nodes
/// would lock each other out, along with any operator who could undo the change.
final class NodeUserCheck implements HandlerDecorator<AlterUserScramCredentialsRequest> {
  private final ApiHandler<AlterUserScramCredentialsRequest> handler;

  /// The passwords with which nodes authenticate to each other, by user.
  private final Map<String, String> passwords = new TreeMap<>();

  NodeUserCheck(ApiHandler<AlterUserScramCredentialsRequest> handler, BrokerConfig config) {
    this.handler = handler;
    for (SaslSettings logins : config.betweenNodes()) {
      logins
          .ownUser()
          .ifPresent(
              user ->
                  Optional.ofNullable(logins.users().passwords(true).get(user))
                      .ifPresent(password -> passwords.put(user, password)));
    }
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
