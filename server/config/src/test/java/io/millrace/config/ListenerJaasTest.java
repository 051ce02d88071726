package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.security.sasl.JaasFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which JAAS configuration and which prefixes a listener uses.
class ListenerJaasTest {
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  private static final String SCRAM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required ";

  /// A JVM with a JAAS file, if `text` is not empty.
  private record WithFile(String name, String text) implements Surroundings {
    @Override
    public Optional<String> variable(String variable) {
      return Optional.empty();
    }

    @Override
    public Optional<String> property(String property) {
      return Optional.ofNullable(Map.of(JaasFile.PROPERTY, name, "pw", "expanded").get(property));
    }

    @Override
    public String text(Path file) throws IOException {
      if (!file.equals(Path.of("/jaas.conf"))) {
        throw new NoSuchFileException(file.toString());
      }
      return text;
    }
  }

  private static NetworkConfig network(Surroundings surroundings, String... settings) {
    ServerProperties.Builder builder =
        ServerProperties.builder(surroundings)
            .set("listeners=A://127.0.0.1:1,B://127.0.0.1:2")
            .set("listener.security.protocol.map=A:SASL_PLAINTEXT,B:SASL_PLAINTEXT,C:SSL,SSL:SSL")
            .set("sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512");
    for (String setting : settings) {
      builder.set(setting);
    }
    return BrokerConfig.of(builder.build(), new Machine(() -> "host", _ -> false, 1 << 28))
        .network();
  }

  private static SaslSettings logins(NetworkConfig network, int listener) {
    return network.listeners().get(listener).security().sasl().orElseThrow();
  }

  @Test
  void aLineComesBeforeTheListenersSectionAndThatBeforeKafkaServer() {
    String text =
        "KafkaServer { %s user_all=\"${pw}\"; %s username=node password=n user_idle=x; };\n"
                .formatted(PLAIN, SCRAM)
            + "b.KafkaServer { %s user_b=x; }; KafkaClient { %s user_client=x; };"
                .formatted(PLAIN, PLAIN);
    for (String name : new String[] {"/jaas.conf", "=/jaas.conf", "file:///jaas.conf"}) {
      NetworkConfig network = network(new WithFile(name, text));
      assertThat(logins(network, 0).users().passwords(false)).isEqualTo(Map.of("all", "expanded"));
      assertThat(logins(network, 0).users().passwords(true)).containsOnlyKeys("all", "node");
      assertThat(logins(network, 0).own().orElseThrow().mechanism()).isEqualTo("SCRAM-SHA-512");
      assertThat(logins(network, 1).users().passwords(true)).containsOnlyKeys("b");
    }
    NetworkConfig network =
        network(
            new WithFile("/jaas.conf", text),
            "listener.name.b.plain.sasl.jaas.config=" + PLAIN + "user_line=x;");
    assertThat(logins(network, 1).users().passwords(true)).containsOnlyKeys("line");
  }

  @Test
  void aFileThatCannotBeUsedStopsTheStart() {
    assertThatThrownBy(() -> network(new WithFile("/other.conf", "")))
        .hasMessage("the JAAS file cannot be read from /other.conf: there is no such file");
    assertThatThrownBy(() -> network(new WithFile("/jaas.conf", "Server { M required; };")))
        .hasMessageContaining("has no section a.KafkaServer or KafkaServer");
    assertThatThrownBy(
            () -> network(new WithFile("/jaas.conf", "KafkaServer {\n M required a=\"hush; };")))
        .hasMessage(
            "the JAAS file /jaas.conf: a quotation mark is not closed at line 2, character 15");
  }

  @Test
  void theLineWithoutAMechanismHasUsersForEveryListenerButNoneWithoutAPassword() {
    NetworkConfig network =
        network(
            Surroundings.NONE,
            "sasl.jaas.config=" + SCRAM + "username=node password=n user_a=x user_b=\"\";");
    assertThat(logins(network, 1).users().passwords(false)).containsOnlyKeys("node", "a");
    for (String options :
        new String[] {"username=node;", "username=id password=hmac tokenauth=true;"}) {
      network = network(Surroundings.NONE, "sasl.jaas.config=" + SCRAM + options);
      assertThat(logins(network, 0).users().passwords(true)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "listener.name.a.plain.sasl.jaas.config=com.example.PlainLoginModule required user_a=hush; | com.example.PlainLoginModule is none",
        "sasl.jaas.config=PlainLoginModule required hush; | sasl.jaas.config: '=' is expected",
        "listener.name.a.ssl.client.auth=required | listener A has the protocol SASL_PLAINTEXT",
        "listener.name.typo.ssl.client.auth=required | there is no listener TYPO",
        "listener.name.ssl.ssl.client.auth=required | there is no listener SSL",
        "listener.name.typo.oauthbearer.sasl.oauthbearer.expected.audience=a | there is no listener TYPO"
      })
  void whatCannotBeEnforcedIsRefused(String setting, String reason) {
    assertThatThrownBy(() -> network(Surroundings.NONE, setting))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hush")
        .hasMessageEndingWith("(--set)");
  }

  @Test
  void settingsForTheListenersOfOtherNodesAndLeftoverKeysAreAccepted() {
    assertThatCode(
            () ->
                network(
                    Surroundings.NONE,
                    "listener.name.c.ssl.client.auth=required",
                    "listener.name.controller.sasl.enabled.mechanisms=PLAIN",
                    "listener.name.old.ssl.keystore.location=/old.jks",
                    "listener.name.a.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required;"))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "unsecuredValidatorRequiredScope",
    "oauth.check.audience",
    "ssl.engine.factory.class"
  })
  void optionsThatWouldRestrictTokensAreRefused(String option) {
    assertThatThrownBy(
            () ->
                network(
                    Surroundings.NONE,
                    "sasl.enabled.mechanisms=OAUTHBEARER",
                    "sasl.oauthbearer.jwks.endpoint.url=file:/keys",
                    "sasl.oauthbearer.expected.issuer=a",
                    "sasl.oauthbearer.expected.audience=a",
                    "sasl.jaas.config=OAuthBearerLoginModule required " + option + "=x;"))
        .hasMessageStartingWith("sasl.jaas.config: option " + option);
  }
}
