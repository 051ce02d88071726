package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.InProcessBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.DelegationTokenAuthorizationException;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.DelegationTokenOwnerMismatchException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Delegation tokens, as Kafka's client creates and uses them.
@Timeout(300)
final class DelegationTokenTest {
  @TempDir static Path directory;
  private static InProcessBroker broker;
  private static Admin root;

  @BeforeAll
  static void start() throws Exception {
    broker = open();
    root = admin("root", "secret", "");
    root.alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "pass")))
        .all()
        .get();
  }

  private static InProcessBroker open() throws Exception {
    return InProcessBroker.start(
        directory,
        "listeners",
        "SASL_PLAINTEXT://127.0.0.1:0",
        "sasl.enabled.mechanisms",
        "SCRAM-SHA-256,SCRAM-SHA-512",
        "initial.administrator",
        "root:secret",
        "super.users",
        "User:root",
        "authorizer.class.name",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "delegation.token.secret.key",
        "of the nodes");
  }

  @AfterAll
  static void stop() throws Exception {
    root.close();
    broker.close();
  }

  private static Admin admin(String user, String password, String more) {
    Map<String, Object> settings = new TreeMap<>();
    settings.put("bootstrap.servers", broker.endpoint().toString());
    settings.put("security.protocol", "SASL_PLAINTEXT");
    settings.put("sasl.mechanism", "SCRAM-SHA-512");
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\"%s;"
            .formatted(user, password, more));
    return Admin.create(settings);
  }

  private static Admin admin(DelegationToken token) {
    return admin(token.tokenInfo().tokenId(), token.hmacAsBase64String(), " tokenauth=\"true\"");
  }

  private static DelegationToken token(Admin owner, KafkaPrincipal... renewers) throws Exception {
    return owner
        .createDelegationToken(new CreateDelegationTokenOptions().renewers(List.of(renewers)))
        .delegationToken()
        .get();
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  @Test
  void aTokenLetsOthersWorkInTheNameOfItsOwner() throws Exception {
    DelegationToken token = token(root);
    assertThat(token.tokenInfo().owner()).isEqualTo(user("root"));
    try (Admin lent = admin(token)) {
      // Only root may do this.
      assertThat(lent.describeUserScramCredentials().users().get()).contains("alice", "root");
      assertThatThrownBy(() -> token(lent))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
    }
    assertThat(root.describeDelegationToken().delegationTokens().get())
        .anyMatch(each -> each.equals(token));
    assertThat(
            root.expireDelegationToken(
                    token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
                .expiryTimestamp()
                .get())
        .isPositive();
    try (Admin late = admin(token)) {
      assertThatThrownBy(() -> late.listTopics().names().get())
          .hasCauseInstanceOf(SaslAuthenticationException.class);
    }
  }

  @Test
  void onlyOwnersAndRenewersChangeTokens() throws Exception {
    DelegationToken own = token(root);
    DelegationToken shared = token(root, user("alice"));
    try (Admin alice = admin("alice", "pass", "")) {
      assertThat(alice.describeDelegationToken().delegationTokens().get())
          .extracting(DelegationToken::tokenInfo)
          .contains(shared.tokenInfo())
          .doesNotContain(own.tokenInfo());
      long before = shared.tokenInfo().expiryTimestamp();
      assertThat(
              alice
                  .renewDelegationToken(
                      shared.hmac(),
                      new RenewDelegationTokenOptions()
                          .renewTimePeriodMs(Duration.ofMinutes(5).toMillis()))
                  .expiryTimestamp()
                  .get())
          .isLessThan(before);
      assertThatThrownBy(() -> alice.renewDelegationToken(own.hmac()).expiryTimestamp().get())
          .hasCauseInstanceOf(DelegationTokenOwnerMismatchException.class);
      assertThatThrownBy(() -> alice.renewDelegationToken(new byte[64]).expiryTimestamp().get())
          .hasCauseInstanceOf(DelegationTokenNotFoundException.class);
      assertThatThrownBy(
              () ->
                  alice
                      .createDelegationToken(new CreateDelegationTokenOptions().owner(user("root")))
                      .delegationToken()
                      .get())
          .hasCauseInstanceOf(DelegationTokenAuthorizationException.class);
    }
    DelegationToken forAlice =
        root.createDelegationToken(new CreateDelegationTokenOptions().owner(user("alice")))
            .delegationToken()
            .get();
    assertThat(forAlice.tokenInfo().tokenRequester()).isEqualTo(user("root"));
    try (Admin alice = admin(forAlice)) {
      assertThat(alice.listTopics().names().get()).isEmpty();
    }
  }

  @Test
  void tokensOutliveARestart() throws Exception {
    DelegationToken token = token(root);
    root.close();
    broker.close();
    broker = open();
    root = admin("root", "secret", "");
    try (Admin lent = admin(token)) {
      assertThat(lent.describeUserScramCredentials().users().get()).contains("root");
    }
  }
}
