package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerPropertiesTest {
  @Test
  void whatIsGivenLaterWins() {
    ServerProperties properties =
        ServerProperties.builder()
            .addFile("f", "num.partitions=2\nnum.partitions=3\n")
            .set("num.partitions=4")
            .build();
    assertThat(properties.config().get(BrokerKeys.NUM_PARTITIONS)).isEqualTo(4);
  }

  @Test
  void theFileIsAJavaPropertiesFile() {
    ServerProperties properties =
        ServerProperties.builder()
            .addFile(
                "f",
                """
                # a comment that ends in a backslash \\
                ! another

                num.partitions : 2
                  message.max.bytes   77
                process.roles = broker,\\
                    controller
                broker.rack=r\\u0061ck
                """)
            .build();
    assertThat(properties.config().get(BrokerKeys.NUM_PARTITIONS)).isEqualTo(2);
    assertThat(properties.config().findText("message.max.bytes")).contains("77");
    assertThat(properties.config().get(BrokerKeys.PROCESS_ROLES))
        .containsExactly("broker", "controller");
    assertThat(properties.config().get(BrokerKeys.BROKER_RACK)).isEqualTo("rack");
  }

  @Test
  void anUnknownNameIsAnErrorWithTheNearestKnownOneAndThePlace() {
    assertMistake(
        () -> ServerProperties.builder().addFile("server.properties", "\n\nlisteners1=x").build(),
        "unknown broker setting 'listeners1'; did you mean 'listeners'? (server.properties:3)");
  }

  @ParameterizedTest
  @CsvSource({
    "num.partiton, num.partitions",
    "log.retention.hour, log.retention.hours",
    "defualt.replication.factor, default.replication.factor",
    "auto.create.topics, auto.create.topics.enable",
    "NUM_PARTITIONS, num.partitions",
    "log-dirs, log.dirs",
    "listner, listeners",
    "listener.name.inside.max.conections, listener.name.inside.max.connections"
  })
  void aSlipOfTheFingerIsRefused(String slip, String meant) {
    assertMistake(
        () -> ServerProperties.builder().put(slip, "1", "f:1").build(),
        "unknown broker setting '" + slip + "'; did you mean '" + meant + "'? (f:1)");
  }

  /// Whether such a name stops the start or is ignored, the hint keeps the value from being copied.
  @ParameterizedTest
  @CsvSource({
    "log.retention.days, log.retention.ms, milliseconds",
    "log.retention.seconds, log.retention.ms, milliseconds",
    "log.retention.gb, log.retention.bytes, bytes",
    "log.segment.mb, log.segment.bytes, bytes",
    "connections.max.idle.s, connections.max.idle.ms, milliseconds",
    "offsets.retention.ms, offsets.retention.minutes, minutes"
  })
  void aHintAtAnotherUnitNamesIt(String name, String meant, String unit) {
    String told;
    try {
      told = ServerProperties.builder().put(name, "1", "f:1").build().ignored().getFirst();
    } catch (InvalidConfigException e) {
      told = e.getMessage();
    }
    String hint = "did you mean '" + meant + "'? Its value is in " + unit;
    assertThat(told).contains(hint);
    assertThat(BrokerConfigs.table().unknown(name)).hasMessageEndingWith(hint);
  }

  /// Names from older versions of Kafka, its clients, its container images, and common add-ons.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "advertised.host.name advertised.port auto.include.jmx.reporter broker.id.generation.enable",
        "control.plane.listener.name controlled.shutdown.max.retries host.name port list home",
        "controlled.shutdown.retry.backoff.ms delegation.token.master.key group.share.max.groups",
        "eligible.leader.replicas.enable inter.broker.protocol.version log.message.format.version",
        "leader.imbalance.per.broker.percentage log.message.downconversion.enable",
        "log.message.timestamp.difference.max.ms offsets.commit.required.acks",
        "password.encoder.cipher.algorithm password.encoder.iterations password.encoder.key.length",
        "password.encoder.keyfactory.algorithm password.encoder.old.secret password.encoder.secret",
        "quota.consumer.default quota.producer.default reserved.broker.max.id zookeeper.connect",
        "zookeeper.connection.timeout.ms zookeeper.session.timeout.ms zookeeper.set.acl",
        "zookeeper.ssl.keystore.location zookeeper.ssl.client.enable zookeeper.sync.time.ms",
        "logs.dir create.topics service.port",
        "confluent.license.topic.replication.factor confluent.balancer.enable confluent.log.dir",
        "cruise.control.metrics.reporter.bootstrap.servers client.quota.callback.static.produce",
        "bootstrap.servers client.id fetch.max.wait.ms fetch.min.bytes group.id group.protocol",
        "linger.ms state.dir transaction.timeout.ms key.deserializer offsets.storage retention.ms",
        "broker.quota max.message.bytes cleanup.policy schema.registry.url port.9092.tcp.addr"
      })
  void whatBelongsToSomethingElseIsIgnoredAndTold(String names) {
    ServerProperties.Builder builder = ServerProperties.builder();
    List<String> all = List.of(names.split(" "));
    all.forEach(name -> builder.put(name, "1", "f"));
    ServerProperties properties = builder.build();
    assertThat(properties.ignored()).hasSameSizeAs(all);
    assertThat(properties.config().given()).isEmpty();
  }

  @Test
  void aSettingOfTopicsIsIgnoredWithTheNameThatItHasHere() {
    assertThat(ServerProperties.builder().set("retention.ms=1").build().ignored())
        .containsExactly("retention.ms (a topic setting; the broker setting is log.retention.ms)");
  }

  @ParameterizedTest
  @CsvSource({
    "create.topic.policy.class.name, a.B, a policy for new topics",
    "alter.config.policy.class.name, a.B, a policy for settings",
    "client.quota.callback.class, a.B, quotas",
    "ssl.engine.factory.class, a.B, encryption",
    "listener.name.outside.ssl.provider, a.B, encryption",
    "security.protocol, SASL_SSL, encryption or authentication",
    "ssl.keymanager.algorithm, Other, encryption",
    "listener.name.outside.ssl.unheard.of, 1, encryption",
    "sasl.login.callback.handler.class, a.B, authentication",
    "sasl.plain.password, secret, authentication"
  })
  void whatAsksForProtectionIsNeverIgnored(String name, String value, String asked) {
    assertThatThrownBy(() -> ServerProperties.builder().put(name, value, "f:1").build())
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageStartingWith(name + ": ")
        .hasMessageContaining("asks for " + asked + " in a way that this version does not have")
        .hasMessageEndingWith("(f:1)")
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "authorizer.class.name=",
        "ssl.client.auth=none",
        "ssl.protocol=TLS",
        "ssl.enabled.protocols=TLSv1.2, TLSv1.3",
        "ssl.keystore.location=",
        "ssl.endpoint.identification.algorithm=",
        "sasl.enabled.mechanisms=GSSAPI",
        "security.inter.broker.protocol=PLAINTEXT",
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL"
      })
  void defaultsThatWereWrittenOutAskForNothing(String setting) {
    assertThat(ServerProperties.builder().set(setting).build().config().given()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ssl.keymanager.algorithm=PKIX",
        "ssl.trustmanager.algorithm=SunX509",
        "ssl.keystore.filename=broker.jks",
        "sasl.kerberos.kinit.cmd=kinit",
        "sasl.login.read.timeout.ms=5000",
        "listener.name.a.oauthbearer.sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
        "listener.name.a.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
        "security.protocol=SASL_SSL",
        "sasl.mechanism=PLAIN"
      })
  void whatTheBrokerDoesAnywayIsAcceptedAndListed(String setting) {
    ServerProperties properties =
        ServerProperties.builder()
            .set("listeners=A://:1")
            .set("listener.security.protocol.map=A:SASL_SSL")
            .set("listener.name.a.sasl.enabled.mechanisms=PLAIN")
            .set(setting)
            .build();
    assertThat(
            Stream.concat(properties.namesWithoutEffect().stream(), properties.ignored().stream()))
        .containsExactly(setting.substring(0, setting.indexOf('=')));
  }

  @Test
  void aBadValueIsAnErrorWithThePlaceWhereItsLineBegins() {
    assertMistake(
        () ->
            ServerProperties.builder()
                .addFile("dir/f.properties", "# c\nbroker.rack=a\\\n  b\nnum.partitions=\\\n  0\n")
                .build(),
        "num.partitions: '0' must be at least 1 (dir/f.properties:4)");
    assertMistake(
        () -> ServerProperties.builder().put("num.partitions", "many", "--set").build(),
        "num.partitions: 'many' is not a whole number of 32 bits (--set)");
  }

  @Test
  void aValueThatWasReplacedIsNotLookedAt() {
    ServerProperties properties =
        ServerProperties.builder().addFile("f", "num.partitions=0").set("num.partitions=1").build();
    assertThat(properties.config().get(BrokerKeys.NUM_PARTITIONS)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"num.partitions", "=3", "''"})
  void anAssignmentHasANameAndAnEqualsSign(String assignment) {
    assertMistake(
        () -> ServerProperties.builder().set(assignment),
        "--set takes a setting as name=value, not '" + assignment + "'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "log.dirs=\"/data\" | the quotation marks",
        "broker.rack='a' | the quotation marks",
        "node.id=1   # must be unique | a comment needs a line of its own",
        "log.dirs=/data // on the large disk | a comment needs a line of its own",
      })
  void whatOtherFormatsAllowIsNotPartOfAValue(String line, String reason) {
    assertThatThrownBy(() -> ServerProperties.builder().addFile("f", line).build())
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(reason)
        .hasMessageEndingWith("(f:1)");
  }

  /// They may be secrets, and quotation marks may belong to them.
  @Test
  void valuesOfPluginsAreNotLookedAt() {
    String setting = "config.providers.vault.param.token=\"secret\" #";
    assertThatCode(() -> ServerProperties.builder().set(setting).build())
        .doesNotThrowAnyException();
  }

  @Test
  void settingsOfListenersAndPluginsAreKnown() {
    ServerProperties properties =
        ServerProperties.builder()
            .set("listener.name.plaintext.max.connections=7")
            .set("rsm.config.anything=x")
            .build();
    assertThat(properties.namesWithoutEffect()).contains("rsm.config.anything");
  }

  @Test
  void knownSettingsWithoutEffectAreKeptAndTold() {
    ServerProperties properties =
        ServerProperties.builder().set("num.network.threads=3").set("num.partitions=2").build();
    assertThat(properties.namesWithoutEffect()).containsExactly("num.network.threads");
    assertThat(properties.config().given()).containsEntry("num.network.threads", "3");
  }

  @Test
  void secretsAreNotShown() {
    ServerProperties properties =
        ServerProperties.builder().set("delegation.token.secret.key=hunter2").build();
    assertThat(properties.toString()).doesNotContain("hunter2");
  }

  private static void assertMistake(
      org.assertj.core.api.ThrowableAssert.ThrowingCallable call, String message) {
    assertThatThrownBy(call).isInstanceOf(InvalidConfigException.class).hasMessage(message);
  }

  @Test
  void aClientsMechanismIsIgnoredAsInKafka() {
    assertThat(ServerProperties.builder().set("sasl.mechanism=PLAIN").build().ignored())
        .containsExactly("sasl.mechanism");
  }
}
