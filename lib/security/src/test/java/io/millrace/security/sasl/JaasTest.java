package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.security.ClientSecurity;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JaasTest {
  private static final List<String> GAPS =
      List.of(" ", "\n", "\t ", " /* user_x=\"y\"; */ ", " // user_x=\"y\";\n", "/**/", "\r\n");

  private static final List<String> PIECES =
      List.of(
          "a",
          "@",
          " ",
          ";",
          "=",
          "/*",
          "*/",
          "//",
          "\\\\",
          "\\\"",
          "\\'",
          "\\n",
          "\\101",
          "\\q",
          "\\477",
          "\u00e4",
          "}",
          "${java.version}",
          "${/}",
          "${{x}}");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "M required a=\"1\" /* b=\"2\" */ c='3'; // d=\"4\" | {a=1, c=3}",
        "M REQUIRED \"user_kim@example.com\"=\"x y\"; | {user_kim@example.com=x y}",
        "M optional a=\"/* not a comment */\" a2 = b; | {a=/* not a comment */, a2=b}",
        "M required a=\"user_b=\\\"c\\\"\"; | {a=user_b=\"c\"}",
        "M required a=\"1\" a=\"2\"; | {a=2}",
        "M required; | {}",
        "M a=1234, | {a=1234,}",
        "M required a=\"1\", b=p@ss/word;; | {a=1, b=p@ss/word}"
      })
  void readsOptions(String text, String options) {
    assertThat(JaasLine.parse(text).options()).hasToString(options);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "/* hush */ | a login module is missing",
        "M needed a=\"hush\"; | the flag must be one of",
        "M required a=\"hush; | a quotation mark is not closed at character 14",
        "M required a=\"hush\" /* b=\"c\"; | a comment is not closed",
        "M required hush; | '=' is expected",
        "M required a= b=\"hush\"; | needs quotation marks",
        "M required a=hush//more; | needs quotation marks",
        "M required #user_a=\"hush\"; | the name of an option is expected",
        "M required a=\"b\"; user_c=\"hush\"; | only one login module",
      })
  void namesMistakesAndNoSecret(String text, String mistake) {
    assertThatThrownBy(() -> JaasLine.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(mistake)
        .hasMessageNotContaining("hush");
  }

  @Test
  void aValueMayBeLong() {
    String value = "x\\\\".repeat(500_000);
    assertThat(JaasLine.parse("M required password=\"" + value + "\";").password())
        .hasSize(1_000_000);
  }

  @Test
  void aFileNamesTheLineOfAMistake() {
    assertThatThrownBy(() -> file("A { M required; };\nA { M required; };"))
        .hasMessageContaining("a second section A ends at line 2");
    assertThatThrownBy(() -> file("A {\n M required a=\"${hush}\"; };"))
        .hasMessageContaining("system property that is not set")
        .hasMessageNotContaining("hush");
    assertThatThrownBy(() -> file("A { M required;")).hasMessageContaining("'}' is expected");
  }

  private static JaasFile file(String text) {
    return JaasFile.parse(text, name -> Optional.ofNullable(System.getProperty(name)));
  }

  @Test
  void readsFilesAsTheJdkDoes(@TempDir Path directory) throws Exception {
    Path path = directory.resolve("jaas.conf");
    List<String> sections = List.of("KafkaServer", "sasl_ssl.KafkaServer");
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      StringBuilder text = new StringBuilder();
      sections.forEach(section -> text.append(section(random, section)));
      Files.writeString(path, text);
      Configuration jdk =
          Configuration.getInstance("JavaLoginConfig", new URIParameter(path.toUri()));
      for (String section : sections) {
        List<AppConfigurationEntry> expected = List.of(jdk.getAppConfigurationEntry(section));
        assertThat(file(text.toString()).section(section).stream().<Object>map(JaasLine::options))
            .as("seed %d: %s", seed, text)
            .containsExactlyElementsOf(
                expected.stream().map(AppConfigurationEntry::getOptions).toList());
      }
    }
  }

  private static String section(SplittableRandom random, String name) {
    StringBuilder text = new StringBuilder(name + any(random, GAPS) + "{");
    for (int entries = 1 + random.nextInt(2); entries > 0; entries--) {
      text.append(any(random, GAPS)).append("a.b.M required");
      for (int options = random.nextInt(4); options > 0; options--) {
        text.append(any(random, GAPS))
            .append(random.nextBoolean() ? "user_a-b." + options : "\"user_a@" + options + "\"")
            .append(random.nextBoolean() ? "=" : " = ")
            .append(value(random));
      }
      text.append(any(random, GAPS)).append(';');
    }
    return text.append("};").append(any(random, GAPS)).toString();
  }

  private static String value(SplittableRandom random) {
    String quote = any(random, List.of("\"", "\"", ""));
    StringBuilder value = new StringBuilder();
    for (int pieces = random.nextInt(6); pieces > 0; pieces--) {
      value.append(any(random, PIECES));
    }
    return quote.isEmpty() ? "word-1" : quote + value + quote;
  }

  private static String any(SplittableRandom random, List<String> all) {
    return all.get(random.nextInt(all.size()));
  }

  @Test
  void anyTextIsParsedOrRefused() {
    List<String> all =
        List.of("M", " required ", "\"", "'", "\\", "{", "${", "=", ";", "}", "/", "*", ",", "\n");
    for (int seed = 0; seed < 5000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      StringBuilder text = new StringBuilder(random.nextBoolean() ? "S{M required a=" : "");
      random.ints(random.nextInt(12)).forEach(_ -> text.append(any(random, all)));
      for (Runnable parse :
          List.<Runnable>of(() -> JaasLine.parse(text.toString()), () -> file(text.toString()))) {
        Throwable thrown = catchThrowable(parse::run);
        assertThat(thrown == null || thrown.getClass() == IllegalArgumentException.class)
            .as("seed %d: %s", seed, thrown)
            .isTrue();
      }
    }
  }

  @Test
  void aClientSaysThatItHasADelegationToken() {
    Credentials credentials =
        ClientSecurity.of(
                Map.of(
                    "security.protocol", "SASL_PLAINTEXT",
                    "sasl.mechanism", "SCRAM-SHA-256",
                    "sasl.jaas.config", "M required username=id password=hmac tokenauth=TRUE;"))
            .credentials()
            .orElseThrow();
    assertThat(new String(credentials.begin("nonce").first(), StandardCharsets.UTF_8))
        .isEqualTo("n,,n=id,r=nonce,tokenauth=true");
  }
}
