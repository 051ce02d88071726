package io.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ValueProvidersTest {
  private static final Map<String, String> VARIABLES =
      Map.of("STORE", "store", "MS_A", "${env:STORE}", "OTHER", "x");
  private static final Map<String, String> FILES =
      Map.of("/etc/kafka/s.properties", "rack = b1\n", "/run/secrets/rack", "b2");

  private static final Surroundings SURROUNDINGS =
      new Surroundings() {
        @Override
        public Optional<String> variable(String name) {
          return Optional.ofNullable(VARIABLES.get(name));
        }

        @Override
        public String text(Path file) throws IOException {
          String text = FILES.get(file.toString());
          if (text == null) {
            throw new NoSuchFileException(file.toString());
          }
          return text;
        }
      };

  private static final String PROVIDERS =
      """
      config.providers=env, file, dir, limited, vault
      config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
      config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
      config.providers.file.param.allowed.paths=/etc/kafka,/opt
      config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
      config.providers.limited.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
      config.providers.limited.param.allowlist.pattern=MS_.*
      config.providers.vault.class=com.example.VaultConfigProvider
      """;

  @ParameterizedTest
  @CsvSource({
    "a-${env:STORE}/${env:OTHER}-z, a-store/x-z",
    "${env::STORE}, store",
    "${file:/etc/kafka/s.properties:rack}, b1",
    "${dir:/run/secrets:rack}, b2",
    "${limited:MS_A}, ${env:STORE}"
  })
  void valuesArePutInOnce(String given, String value) {
    assertThat(rack(PROVIDERS, given)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "${env:NONE} | an environment variable that is not set",
        "${env:a:STORE} | must be the name of a variable alone",
        "${limited:STORE} | allowlist.pattern",
        "${file:/etc/kafka/s.properties:none} | is not in that file",
        "${file:/etc/kafka/../passwd:rack} | outside of allowed.paths",
        "${file:rack} | must name a path and a key",
        "${dir:/run/secrets:none} | cannot be read from /run/secrets/none",
        "${dir:/run/secrets:../x} | must name a file of the directory",
        "${vault:a:b} | com.example.VaultConfigProvider",
        "${aws:a:b} | config.providers.aws.class",
        "${HOME}/data | is not replaced by anything",
      })
  void whatCannotBePutInIsRefused(String given, String reason) {
    assertThatThrownBy(() -> rack(PROVIDERS, given))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageStartingWith("broker.rack: '${")
        .hasMessageContaining(reason)
        .hasMessageEndingWith("(f:9)");
  }

  @Test
  void withoutProvidersNothingIsPutIn() {
    assertThatThrownBy(() -> rack("", "${env:STORE}")).hasMessageContaining("config.providers=env");
  }

  /// As distributions write them for plug-ins that Millrace does not load.
  @ParameterizedTest
  @ValueSource(
      strings = {"confluent.license=${securepass:/s:license}", "rsm.config.secret=${vault:a:b}"})
  void whatNobodyReadsNeedsNoProvider(String setting) {
    assertThatCode(() -> ServerProperties.builder(SURROUNDINGS).set(setting).build())
        .doesNotThrowAnyException();
  }

  @Test
  void aPartOfAPasswordIsNotShown() {
    String setting = "ssl.keystore.password=se${cr}et";
    assertThatThrownBy(() -> ServerProperties.builder(SURROUNDINGS).set(setting).build())
        .hasMessageStartingWith("ssl.keystore.password: '${...}' is not replaced")
        .hasMessageNotContaining("cr}");
  }

  private static String rack(String providers, String value) {
    return ServerProperties.builder(SURROUNDINGS)
        .addFile("f", providers + "broker.rack=" + value)
        .build()
        .config()
        .get(BrokerKeys.BROKER_RACK);
  }
}
