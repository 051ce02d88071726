package io.millrace.broker.api.access;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.access.AlterScramCredentials;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.record.UserScramCredentialRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramCredential;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Adds, changes and removes users and their SCRAM credentials (KIP-554). The client sends a salted
/// password; only the keys needed to verify it are stored.
final class AlterUsersHandler implements ApiHandler<AlterUserScramCredentialsRequest> {
  private final ControllerReply replies;

  AlterUsersHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.ALTER_USER_SCRAM_CREDENTIALS;
  }

  @Override
  public Reply handle(AlterUserScramCredentialsRequest request, RequestContext context) {
    TreeMap<String, Outcome> refused = new TreeMap<>();
    List<AlterScramCredentials.Removal> removals = new ArrayList<>();
    List<UserScramCredentialRecord> changes = new ArrayList<>();
    for (ScramCredentialDeletion deletion : request.deletions()) {
      violation(deletion.name(), Scram.forId(deletion.mechanism()), Scram.MIN_ITERATIONS)
          .ifPresentOrElse(
              outcome -> refused.put(deletion.name(), outcome),
              () ->
                  removals.add(
                      new AlterScramCredentials.Removal(deletion.name(), deletion.mechanism())));
    }
    for (ScramCredentialUpsertion change : request.upsertions()) {
      Optional<Scram> scram = Scram.forId(change.mechanism());
      violation(change.name(), scram, change.iterations())
          .ifPresentOrElse(
              outcome -> refused.put(change.name(), outcome),
              () -> changes.add(record(change, scram.orElseThrow())));
    }
    Set<String> users = new LinkedHashSet<>();
    request.deletions().forEach(deletion -> users.add(deletion.name()));
    request.upsertions().forEach(change -> users.add(change.name()));
    return replies.propose(
        new AlterScramCredentials(removals, changes, refused),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        outcomes -> response(users, outcomes),
        failure -> response(users, all(users, failure)));
  }

  private static SortedMap<String, Outcome> all(Set<String> users, Outcome outcome) {
    TreeMap<String, Outcome> outcomes = new TreeMap<>();
    users.forEach(user -> outcomes.put(user, outcome));
    return outcomes;
  }

  private static Optional<Outcome> violation(String user, Optional<Scram> scram, int iterations) {
    if (user.isEmpty()) {
      return refused(ErrorCode.UNACCEPTABLE_CREDENTIAL, "A user needs a name");
    }
    if (scram.isEmpty()) {
      return refused(
          ErrorCode.UNSUPPORTED_SASL_MECHANISM, "The mechanism is neither SCRAM-SHA-256 nor -512");
    }
    return iterations < Scram.MIN_ITERATIONS || iterations > Scram.MAX_ITERATIONS
        ? refused(
            ErrorCode.UNACCEPTABLE_CREDENTIAL,
            "%d iterations; allowed are %d to %d"
                .formatted(iterations, Scram.MIN_ITERATIONS, Scram.MAX_ITERATIONS))
        : Optional.empty();
  }

  private static Optional<Outcome> refused(ErrorCode error, String message) {
    return Optional.of(new Outcome(error, message));
  }

  private static UserScramCredentialRecord record(ScramCredentialUpsertion change, Scram scram) {
    ScramCredential credential =
        ScramCredential.of(
            scram, bytes(change.saltedPassword()), bytes(change.salt()), change.iterations());
    return UserScramCredentialRecord.builder()
        .name(change.name())
        .mechanism(change.mechanism())
        .salt(ByteBuffer.wrap(credential.salt()))
        .storedKey(ByteBuffer.wrap(credential.storedKey()))
        .serverKey(ByteBuffer.wrap(credential.serverKey()))
        .iterations(change.iterations())
        .build();
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private static ApiMessage response(Set<String> users, SortedMap<String, Outcome> outcomes) {
    return AlterUserScramCredentialsResponse.builder()
        .results(
            users.stream()
                .map(user -> result(user, outcomes.getOrDefault(user, Outcome.DONE)))
                .toList())
        .build();
  }

  private static AlterUserScramCredentialsResult result(String user, Outcome outcome) {
    return AlterUserScramCredentialsResult.builder()
        .user(user)
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
