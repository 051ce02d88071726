package io.millrace.cli.kafka;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramSalt;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The users of `kafka-configs`. Unlike the admin API, it sets each SCRAM mechanism separately.
final class ScramUsers {
  private static final Pattern CREDENTIAL =
      Pattern.compile("(?:iterations=(\\d+),)?password=(.+?)(?:,iterations=(\\d+))?");

  private ScramUsers() {}

  /// Returns one request per mechanism, because a request may change a user only once.
  static List<AlterUserScramCredentialsRequest> requests(
      String user, Map<String, Optional<String>> changes) {
    List<AlterUserScramCredentialsRequest> requests = new ArrayList<>();
    changes.forEach(
        (name, value) -> {
          Scram scram =
              Scram.forMechanism(name)
                  .orElseThrow(() -> Flags.unsupported("the user setting " + name));
          var request = AlterUserScramCredentialsRequest.builder();
          if (value.isPresent()) {
            request.upsertions(List.of(upsertion(user, scram, value.get())));
          } else {
            request.deletions(
                List.of(
                    AlterUserScramCredentialsRequest.ScramCredentialDeletion.builder()
                        .name(user)
                        .mechanism(scram.id())
                        .build()));
          }
          requests.add(request.build());
        });
    return requests;
  }

  private static AlterUserScramCredentialsRequest.ScramCredentialUpsertion upsertion(
      String user, Scram scram, String credential) {
    Matcher parts = CREDENTIAL.matcher(credential);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          scram.mechanism()
              + " needs the form [password=SECRET] or [iterations=N,password=SECRET]");
    }
    String count = parts.group(1) == null ? parts.group(3) : parts.group(1);
    int iterations =
        count == null
            ? Scram.MIN_ITERATIONS
            : (int) Flags.number("iterations", count, Scram.MIN_ITERATIONS, Scram.MAX_ITERATIONS);
    byte[] salt = ScramSalt.random(new SecureRandom()::nextLong);
    return AlterUserScramCredentialsRequest.ScramCredentialUpsertion.builder()
        .name(user)
        .mechanism(scram.id())
        .iterations(iterations)
        .salt(ByteBuffer.wrap(salt))
        .saltedPassword(ByteBuffer.wrap(scram.saltedPassword(parts.group(2), salt, iterations)))
        .build();
  }

  static void alter(Cluster cluster, String user, AlterUserScramCredentialsRequest request) {
    String what = "changing the credentials of user '" + user + "'";
    var result =
        cluster
            .atAny(
                what,
                VersionedRequest.of(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, 0, request),
                AlterUserScramCredentialsResponse.class,
                answer -> ErrorCode.forCode(answer.results().getFirst().errorCode()))
            .results()
            .getFirst();
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
  }

  /// Prints the credentials of one user, or of all if `name` is empty.
  static void describe(Cluster cluster, String name, PrintStream out) {
    String what = "describing users";
    var request = DescribeUserScramCredentialsRequest.builder().users(null).build();
    var response =
        cluster.atAny(
            what,
            VersionedRequest.of(ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, request),
            DescribeUserScramCredentialsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    for (var user : response.results()) {
      if (name.isEmpty() || user.user().equals(name)) {
        out.printf(
            "SCRAM credential configs for user-principal '%s' are %s%n",
            Printable.text(user.user()),
            user.credentialInfos().stream()
                .map(
                    info ->
                        Scram.forId(info.mechanism()).map(Scram::mechanism).orElse("UNKNOWN")
                            + "=iterations="
                            + info.iterations())
                .collect(Collectors.joining(", ")));
      }
    }
  }
}
