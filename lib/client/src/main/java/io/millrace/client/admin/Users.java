package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.AlterMembershipsRequest;
import io.millrace.protocol.message.AlterMembershipsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeCallerRequest;
import io.millrace.protocol.message.DescribeCallerResponse;
import io.millrace.protocol.message.DescribeMembershipsRequest;
import io.millrace.protocol.message.DescribeMembershipsResponse;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.Scram;
import io.millrace.security.sasl.ScramSalt;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Lists, creates and deletes SCRAM users, and manages the groups of all users.
public final class Users {
  private final Cluster cluster;

  public Users(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Returns each user's SCRAM mechanisms, by user name.
  public Map<String, List<String>> list() {
    String what = "listing users";
    DescribeUserScramCredentialsResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(
                ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
                0,
                DescribeUserScramCredentialsRequest.builder().users(null).build()),
            DescribeUserScramCredentialsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    Map<String, List<String>> users = new TreeMap<>();
    response
        .results()
        .forEach(
            user ->
                users.put(
                    user.user(),
                    user.credentialInfos().stream()
                        .flatMap(info -> Scram.forId(info.mechanism()).stream())
                        .map(Scram::mechanism)
                        .toList()));
    return users;
  }

  /// Creates a user or changes its password, for every SCRAM mechanism. The protocol allows only
  /// one change per user in a request, so repeat the call if it fails: a mechanism may still have
  /// the old password.
  public void set(String user, String password) {
    for (Scram scram : Scram.values()) {
      byte[] salt = ScramSalt.random(cluster.host().entropy()::nextLong);
      ScramCredentialUpsertion change =
          ScramCredentialUpsertion.builder()
              .name(user)
              .mechanism(scram.id())
              .iterations(Scram.MIN_ITERATIONS)
              .salt(ByteBuffer.wrap(salt))
              .saltedPassword(
                  ByteBuffer.wrap(scram.saltedPassword(password, salt, Scram.MIN_ITERATIONS)))
              .build();
      alter(
          "setting the password of user '" + user + "' for " + scram.mechanism(),
          AlterUserScramCredentialsRequest.builder().upsertions(List.of(change)).build());
    }
  }

  /// Deletes a user's credentials, one mechanism at a time.
  public void delete(String user) {
    String what = "deleting user '" + user + "'";
    List<String> known = list().getOrDefault(user, List.of());
    if (known.isEmpty()) {
      throw ClientException.Refused.because(
          what, ErrorCode.RESOURCE_NOT_FOUND, "there is no such user");
    }
    for (Scram scram : Scram.values()) {
      if (known.contains(scram.mechanism())) {
        ScramCredentialDeletion deletion =
            ScramCredentialDeletion.builder().name(user).mechanism(scram.id()).build();
        alter(
            what, AlterUserScramCredentialsRequest.builder().deletions(List.of(deletion)).build());
      }
    }
  }

  /// Returns the groups that are stored for users, by user name. Apache Kafka has none.
  public Map<String, List<String>> groups() {
    String what = "listing the groups of users";
    Map<String, List<String>> groups = new TreeMap<>();
    try {
      var response =
          cluster.atAny(
              what,
              VersionedRequest.of(
                  ApiKey.DESCRIBE_MEMBERSHIPS, 0, DescribeMembershipsRequest.builder().build()),
              DescribeMembershipsResponse.class,
              answer -> ErrorCode.forCode(answer.errorCode()));
      ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
      response.users().forEach(each -> groups.put(each.user(), each.groups()));
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
        throw e;
      }
    }
    return groups;
  }

  /// Adds a user to groups, which ACLs name as `Group:NAME`. The user needs no password here.
  public void join(String user, List<String> groups) {
    alterGroups(user, groups, false);
  }

  /// Removes a user from stored groups. Those that it is not in are ignored.
  public void leave(String user, List<String> groups) {
    alterGroups(user, groups, true);
  }

  private void alterGroups(String user, List<String> groups, boolean isRemoved) {
    String what = "changing the groups of user '" + user + "'";
    var request =
        AlterMembershipsRequest.builder().user(user).groups(groups).isRemoved(isRemoved).build();
    var response =
        cluster.atAny(
            what,
            VersionedRequest.of(ApiKey.ALTER_MEMBERSHIPS, 0, request),
            AlterMembershipsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
  }

  /// Returns who the cluster takes this client for. Apache Kafka refuses this.
  public Caller whoAmI() {
    String what = "asking for the own user";
    var response =
        cluster.atAny(
            what,
            VersionedRequest.of(ApiKey.DESCRIBE_CALLER, 0, DescribeCallerRequest.builder().build()),
            DescribeCallerResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    return new Caller(
        response.user(),
        response.address(),
        response.claimedGroups(),
        response.storedGroups(),
        response.hasAuthorizer(),
        Optional.of(response.superUser()).filter(name -> !name.isEmpty()),
        response.acls());
  }

  private void alter(String what, AlterUserScramCredentialsRequest request) {
    var answer =
        cluster.changeAtAny(
            what,
            VersionedRequest.of(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, 0, request),
            AlterUserScramCredentialsResponse.class,
            response -> ErrorCode.forCode(response.results().getFirst().errorCode()));
    var result = answer.response().results().getFirst();
    if (result.errorCode() == ErrorCode.RESOURCE_NOT_FOUND.code() && answer.isRepeated()) {
      return; // The user existed, so an earlier attempt deleted it.
    }
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
  }
}
