package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.config.identity.ClaimPath;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class IdentitySettingsTest {
  private static final String JAAS = "sasl.jaas.config=OAuthBearerLoginModule required ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "allow.everyone.if.no.acl.found=true | every user of the provider",
        "authorizer.class.name= | every user of the provider",
        "console.sso.allowed.group=ops | console.sso.allowed.group",
        "console.sso.client.id=millrace | ID tokens would pass",
        "console.url= | needs console.url",
        "console.sso.issuer=http://login | must be an https URL",
        "sasl.oauthbearer.groups.claim.name=$.roles[?(@.id)] | must be a path of names",
        "sasl.oauthbearer.groups.claim.name=$..roles | must be a path of names",
        JAAS + "oauth.custom.claim.check=x; | oauth.custom.claim.check is not supported",
        JAAS + "oauth.check.audience=true; | needs oauth.client.id",
        JAAS + "oauth.check.issuer=ture; | must be true or false"
      })
  void whatWouldProtectLessThanItSaysIsRefused(String setting, String reason) {
    assertThatThrownBy(() -> config(setting)).hasMessageContaining(reason);
  }

  @Test
  void noListenerTakesTheSameUsersWithoutTheirGroups() {
    String groups = "listener.name.sasl_plaintext.sasl.oauthbearer.groups.claim.name=groups";
    String http = "http.bearer.tokens=own";

    assertThatThrownBy(() -> config(groups, http)).hasMessageContaining("and none at another");
    assertThat(config(groups).hasGroupClaims()).isTrue();
    assertThat(
            config(groups, http, "listener.name.sasl_plaintext.sasl.oauthbearer.user.prefix=a/")
                .hasGroupClaims())
        .isFalse();
  }

  @Test
  void kerberosSharesTheNamesOfTokensWithGroupsOnlyOnRequest() {
    String both = "sasl.enabled.mechanisms=OAUTHBEARER,GSSAPI";
    String login =
        "listener.name.sasl_plaintext.gssapi.sasl.jaas.config=Krb5LoginModule required useKeyTab=true principal=\"kafka/a@R\";";
    String groups = "sasl.oauthbearer.groups.claim.name=groups";

    assertThat(config(both, login).sasl()).isNotEmpty();
    assertThatThrownBy(() -> config(both, login, groups)).hasMessageContaining("only tokens bring");
    assertThat(config(both, login, groups, "sasl.kerberos.user.prefix=").sasl()).isNotEmpty();
  }

  @Test
  void theGroupsOfSingleSignOnDoNotStandForThoseOfTokens() {
    assertThat(config().hasGroupClaims()).isFalse();
  }

  private static BrokerConfig config(String... settings) {
    ServerProperties.Builder builder =
        ServerProperties.builder()
            .addFile(
                "base",
                """
    listeners=SASL_PLAINTEXT://127.0.0.1:1
    sasl.enabled.mechanisms=OAUTHBEARER
    sasl.oauthbearer.jwks.endpoint.url=file:/keys
    sasl.oauthbearer.expected.issuer=https://login
    sasl.oauthbearer.expected.audience=millrace
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    console.url=https://console
    console.sso.issuer=https://login
    console.sso.client.id=console
    """);

    for (String setting : settings) {
      builder = builder.set(setting);
    }
    return BrokerConfig.of(builder.build(), new Machine(() -> "host", _ -> false, 1 << 28));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://example.com/groups",
        "a.b",
        "$.a.b",
        "$.a.b[*]",
        "$['a']['c.d']",
        "[a].[c.d]",
        "$.['https://example.com/groups']"
      })
  void aClaimIsFoundByItsNameOrPath(String path) {
    assertThat(
            new ClaimPath(path)
                .find(Map.of("https://example.com/groups", 1, "a", Map.of("b", 1, "c.d", 1))))
        .isEqualTo(1);
  }
}
